package lint

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Gap is a part of a cluster whose objects are unknown, such as a failed Kustomize build or a release that the
// files do not assign to a cluster. Checks do not report an object as missing if a gap may provide it.
type Gap struct {
	*references.Gap
	// APIServer names the API server that receives the unknown objects, unless Anywhere is set.
	APIServer string
	// Anywhere is true if the objects may go to any API server.
	Anywhere bool
	// Applier is the resource that applies the objects, if one is known.
	Applier object.ID
}

// GapMayProvide reports whether a missing object may come from a gap, and if so records that for the summary.
// The evidence describes a similar known object, which suggests that the reference is a mistake instead.
func (x *Index) GapMayProvide(missing object.ID, evidence references.Evidence) bool {
	gap := x.Gaps.FindPossibleProvider(missing, evidence)
	if gap == nil {
		return false
	}

	x.cluster.RecordGapAssumption(gap, missing.String())
	return true
}

// OwnerOf returns the resource that applies the objects of a gap, or nil.
func (x *Index) OwnerOf(gap *references.Gap) *Owner { return x.gapOwners[gap] }

// addEntryGaps adds a gap for each incomplete release and each unreadable document of an API server.
func (x *Index) addEntryGaps(server *APIServer) {
	cluster := x.cluster
	for _, entry := range cluster.Entries {
		switch {
		case hasIncompleteRelease(entry) && cluster.APIServerOfRelease(entry) == server:
			x.addGap(releaseGap(entry), cluster.Owners.OfRelease(entry))
		case cluster.APIServerOfDocument(entry) == server && cluster.isUnreadableManifest(entry.Document):
			x.addGap(documentGap(entry.Document), cluster.Owners.OfDocument(entry))
		}
	}
}

// addClusterGaps adds the gaps that have no entry, if their objects may go to an API server.
func (x *Index) addClusterGaps(server *APIServer) {
	cluster := x.cluster
	ownersByID := map[object.ID]*Owner{}
	for _, owner := range cluster.Owners.All {
		ownersByID[references.IDOf(owner.Object.Unstructured, "")] = owner
	}

	for _, gap := range cluster.Gaps {
		if gap.Anywhere || cluster.Snapshot.Cluster(cluster.Name).APIServer(gap.APIServer) == server.Name {
			x.addGap(gap.Gap, ownersByID[gap.Applier])
		}
	}
}

func (x *Index) addGap(gap *references.Gap, owner *Owner) {
	x.Gaps = append(x.Gaps, gap)
	x.gapOwners[gap] = owner
}

// hasIncompleteRelease reports whether an entry's release was not rendered, or was rendered without values
// that can change its objects.
func hasIncompleteRelease(entry *Entry) bool {
	if entry.Release == nil {
		return false
	}

	return entry.Release.Rendered == nil || len(entry.Release.DecisiveSources) > 0
}

// isUnreadableManifest reports whether a document is meant for the cluster and could not be understood.
func (c *Cluster) isUnreadableManifest(doc *repo.Document) bool {
	// Failed builds and the releases of other tools are in Cluster.Gaps already.
	hasOwnGap := doc.FailedBuild != "" || doc.OtherRelease != nil
	if doc.Problem == nil || hasOwnGap {
		return false
	}

	mayBeAppliedByHand := !c.Layout.Managed && !IsSample(doc.File)
	return doc.Built != nil || doc.AppliedBy() != nil || mayBeAppliedByHand
}

// documentGap returns the gap of a document that could not be understood.
func documentGap(doc *repo.Document) *references.Gap {
	if doc.Problem.Unchecked != repo.CauseOtherTool {
		return &references.Gap{Owner: doc.Problem.File}
	}

	// The resource of an unsupported tool may still name its chart and namespace, which narrows the gap.
	spec := doc.Object["spec"]
	namespace := cmp.Or(values.StringAt(spec, "targetNamespace"), doc.GetNamespace())
	names := []string{doc.GetName(), path.Base(values.StringAt(spec, "chart"))}
	return references.ReleaseGap(object.RefOf(&doc.Unstructured).String(), namespace, names, doc.Object)
}

// releaseGap returns the gap of an incomplete release. Its objects are likely named after the release or the chart.
func releaseGap(entry *Entry) *references.Gap {
	release := entry.Release
	installer := entry.Installer()

	names := []string{release.Key.Name, installer.GetName()}
	if release.GitOps != nil {
		names = append(names, release.GitOps.Chart.Name)
	}

	// The values hint at further names, unless a render has already shown which objects they produce.
	var settings any
	if release.Rendered == nil {
		settings = []any{release.Effective.Values(), installer.Object["spec"]}
	}

	namespace := cmp.Or(release.Key.Namespace, entry.Object.GetNamespace())
	return references.ReleaseGap(object.RefOf(installer).String(), namespace, names, settings)
}

// gapAssumptions collects the missing objects that were not reported because a gap may provide them.
type gapAssumptions struct {
	mu sync.Mutex
	// byGap maps the display name of a gap to the objects that are assumed to come from it.
	byGap map[string][]string
}

// RecordGapAssumption records that a missing object is assumed to come from a gap. It is safe for concurrent use.
func (c *Cluster) RecordGapAssumption(gap *references.Gap, missing string) {
	assumptions := &c.gapAssumptions
	assumptions.mu.Lock()
	defer assumptions.mu.Unlock()

	if assumptions.byGap == nil {
		assumptions.byGap = map[string][]string{}
	}
	assumptions.byGap[gap.Owner] = append(assumptions.byGap[gap.Owner], missing)
}

// GapNotes returns a summary line for each gap that has suppressed a finding. Call it after the checks have ended.
func (c *Cluster) GapNotes() []string {
	const maxListed = 5

	byGap := c.gapAssumptions.byGap
	if len(byGap) == 0 {
		return nil
	}

	notes := make([]string, 0, len(byGap))
	for _, gap := range slices.Sorted(maps.Keys(byGap)) {
		missing := slices.Sorted(slices.Values(byGap[gap]))
		list := finding.List(slices.Compact(missing), maxListed)
		notes = append(notes, fmt.Sprintf("assumed to come from %s, whose objects are not all known: %s", gap, list))
	}

	return notes
}
