package fluxchecks

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// SharedReleaseNames reports two HelmReleases that manage one Helm release. Each upgrades it to its
// own chart and values.
func SharedReleaseNames(_ context.Context, c *lint.Cluster) error {
	type stored struct {
		server *lint.APIServer
		scope  string
		flux.Storage
	}
	managers := map[stored]*lint.Entry{}
	for _, e := range c.Releases() {
		if e.Release.Applier != chartcheck.Flux || suspended(e) {
			continue
		}

		key := stored{
			c.APIServerOfDocument(e.Root()),
			e.Scope(),
			flux.HelmRelease{Resource: e.Installer()}.Storage(e.Release.Key.Name),
		}
		first := managers[key]
		if first == nil {
			managers[key] = e
		}
		if first == nil || *first.Resource == *e.Resource || values.Unknown(fmt.Sprint(key.Storage)) {
			continue
		}

		f := finding.Fault{
			Code:   finding.OwnerConflict,
			Field:  "spec.releaseName",
			Remedy: "give it another spec.releaseName",
			Fixes:  []finding.Fix{{Do: "suspend the HelmRelease that hands the release over"}},
			Message: fmt.Sprintf(
				"%s has the release name %q in the storage namespace %q too, so each replaces the release of the other, and deletes its objects",
				first.Resource,
				key.Name,
				key.Namespace,
			),
		}
		if values.At(e.Installer().Object, "spec", "releaseName") == nil {
			f.Field = "metadata.name"
		}
		if e.Applier() == nil && e.Document.File != first.Document.File {
			f = f.Lower(finding.If("one cluster gets both"))
		}

		e.Add(f)
	}

	return nil
}

func suspended(e *lint.Entry) bool { return values.At(e.Installer().Object, "spec", "suspend") == true }

// RenderedAndApplied reports the objects that a HelmRelease renders and a Kustomization applies as
// well, once for each release.
func RenderedAndApplied(_ context.Context, c *lint.Cluster) error {
	type place struct {
		server *lint.APIServer
		object.ID
	}
	applied := map[place]lint.Object{}
	for o := range c.Objects() {
		if !o.Rendered && deploy.KindOf(o.Owner) == flux.KindKustomization && !sharesFields(o) {
			applied[place{c.APIServerOfDocument(o.Entry), references.IDOf(o.Unstructured, "")}] = o
		}
	}

	for _, e := range c.Releases() {
		if e.Release.Applier != chartcheck.Flux || e.Release.Rendered == nil || suspended(e) {
			continue
		}

		var first, written lint.Object
		var others []string
		for _, u := range e.Release.Rendered.Objects {
			id := references.IDOf(u, e.Release.Key.Namespace)
			if namespaced, known := c.Namespaced(u, c.APIServerOfRelease(e)); known && !namespaced {
				id = references.IDOf(u, "")
			}
			switch o, both := applied[place{c.APIServerOfRelease(e), id}]; {
			case !both || values.Unknown(id.String()):
			case first.Entry == nil:
				first = lint.Object{Unstructured: u, Entry: e, Rendered: true}
				written = o
			default:
				others = append(others, id.String())
			}
		}

		if first.Entry == nil {
			continue
		}

		p := sharedWith(c, written, e)
		if len(others) > 0 {
			const listed = 5
			p.Note += "; the same goes for " + finding.List(others, listed)
		}

		first.Report(p)
	}

	return nil
}

// sharesFields reports whether a manifest is meant to add to an object of another owner, or only to create it.
func sharesFields(o lint.Object) bool {
	return flux.HasMergePolicy(o.Unstructured) || flux.IsCreateOnly(o.Unstructured)
}

func sharedWith(c *lint.Cluster, written lint.Object, release *lint.Entry) objectcheck.Problem {
	pruning := flux.Kustomization{Resource: written.Owner}.Delete(written.DeployObject(), deploy.OwnerState{})
	p := objectcheck.Problem{
		Severity: finding.Warning,
		Code:     finding.OwnerConflict,
		Rule:     object.RefOf(written.Owner).String() + " applies too",
		Note:     "they overwrite each other, and removing either can delete it",
		Fixes: []finding.Fix{{Steps: []finding.Step{
			{Do: "give the manifest this annotation in a commit of its own:", Copy: pruning.KeepAnnotation},
			{Do: "remove the manifest"},
		}}},
	}
	labelled := deploy.Annotation(written.Unstructured, helm.AnnotationReleaseName) == release.Release.Key.Name
	refuses := func(action string) bool {
		return values.At(release.Installer().Object, "spec", action, "disableTakeOwnership") == true
	}
	if labelled || (!refuses("install") && !refuses("upgrade")) {
		return p
	}

	p.Note = "with disableTakeOwnership Helm fails if the object exists"
	p.Fixes = []finding.Fix{lint.SingleOwnerFix(written.Unstructured, written.Owner, release.Installer())}
	if refuses("install") && refuses("upgrade") && len(release.Release.DecisiveSources) == 0 &&
		c.Owners.OfRelease(release).StartsAfter(c.Owners.Of(written)) {
		p.Severity = finding.Error
	}

	return p
}
