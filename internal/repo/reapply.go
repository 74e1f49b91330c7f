package repo

import (
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// Reapply builds a single resource, such as a Flux Kustomization, from the files of this snapshot. It returns a
// snapshot with that resource and the objects that it applies.
//
// The resource may come from another revision. That simulates the moment of a rollout in which a Kustomization
// still has its old spec but already reads the new commit. The pinned documents are ConfigMaps and Secrets that
// take precedence over their namesakes in this snapshot. Reapply is not safe for concurrent use.
func (r *Snapshot) Reapply(ctx context.Context, resource build.Resource, pinned []*Document) (*Snapshot, error) {
	return r.reapply(ctx, resource, pinned, nil)
}

// HasReapplied reports, for a result of Reapply, whether the resource applies its own manifest, as the
// Kustomization flux-system does.
func (r *Snapshot) HasReapplied() bool {
	return r.built.HasReapplied
}

// reapply implements Reapply. It also builds the sources of the Applications in rendered, which come from charts.
func (r *Snapshot) reapply(
	ctx context.Context,
	resource build.Resource,
	pinned []*Document,
	rendered []build.Rendered,
) (*Snapshot, error) {
	pinnedObjects := make([]map[string]any, len(pinned))
	for i, doc := range pinned {
		pinnedObjects[i] = doc.Object
	}

	built, err := r.built.Reapply(ctx, resource, pinnedObjects, rendered)
	if err != nil {
		return nil, fmt.Errorf("build a resource from another revision: %w", err)
	}

	partial := r.newPartialSnapshot(built)
	partial.inheritReferences(r, pinned)
	partial.reload = func(ctx context.Context, extra extraInputs) (*Snapshot, error) {
		return r.reapply(ctx, resource, pinned, extra.rendered)
	}

	return partial, nil
}

// newPartialSnapshot returns a snapshot with only the documents of one build result.
// It shares the files of this snapshot, and all facts about the repository as a whole.
func (r *Snapshot) newPartialSnapshot(built *build.Result) *Snapshot {
	partial := &Snapshot{
		built:    built,
		consumed: built.Consumed,

		Location:           r.Location,
		Files:              r.Files,
		options:            r.options,
		secrets:            r.secrets,
		fluxSources:        r.fluxSources,
		fluxKustomizations: r.fluxKustomizations,
		helmVersions:       r.helmVersions,
		argoController:     r.argoController,
		terraformObjects:   r.terraformObjects,
	}

	partial.Documents = partial.builtDocuments()
	partial.reportRefusedFiles()
	partial.lowerGitCryptProblems()
	partial.indexApplications()
	partial.indexClusters()

	return partial
}

// inheritReferences lets a partial snapshot resolve references to objects outside its build.
// The pinned documents are searched before the documents of the full snapshot.
func (r *Snapshot) inheritReferences(full *Snapshot, pinned []*Document) {
	r.generators = full.generators

	pinnedStore := store{}
	for _, doc := range pinned {
		pinnedStore.add(doc)
	}

	for name, cluster := range r.clusters {
		fullCluster := full.Cluster(name)
		cluster.fallbacks = slices.Concat(
			[]store{pinnedStore},
			cluster.fallbacks,
			[]store{fullCluster.own},
			fullCluster.fallbacks,
		)
	}
}
