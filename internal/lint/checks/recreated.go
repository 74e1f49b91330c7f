package checks

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// recreatedObjects warns of objects with data that each upgrade or sync deletes and creates again.
// The first one loses nothing, so the error comes from the comparison of a later change. For our
// own kinds it is an error now, since no webhook can refuse it then.
func recreatedObjects(_ context.Context, c *lint.Cluster) error {
	for o := range c.Objects() {
		p, recreated := recreation(o)
		if !recreated || o.GetName() == "" {
			continue
		}

		own := repo.IsOperatorResource(o.Unstructured)
		data := hazard.DescribeData(o.Unstructured)
		if !own && data == "" {
			continue
		}

		p.Code = finding.RecreatedOnSync
		if own {
			p.Rule += ", and no webhook can prevent that"
			o.Entry.Hide(lint.Replaced, func(_ int, f lint.Finding) bool {
				return f.Code == p.Code && f.Severity == finding.Warning && !o.Rendered
			})
		} else {
			p = objectcheck.Problem{
				Severity: finding.Warning,
				Code:     p.Code,
				Path:     p.Path,
				Rule:     p.Rule + ", with " + data,
				Remedy:   p.Remedy,
				Fixes:    p.Fixes,
			}
		}

		o.Report(p)
	}

	return nil
}

// recreation returns the annotation that has an object deleted whenever its applier runs.
func recreation(o lint.Object) (objectcheck.Problem, bool) {
	at := func(annotation string) values.Path { return values.Path{"metadata", "annotations", annotation} }
	if o.Rendered && o.Entry.Release.Applier.RunsHelm() {
		h := helm.HookOf(o.Unstructured, o.Entry.Release.Check.SkippedHooks)
		return objectcheck.Problem{
			Path:   at(h.Annotation),
			Rule:   "makes Helm delete the object in every upgrade",
			Remedy: "remove pre-upgrade and post-upgrade from it",
		}, h.PersistsBetweenRuns() && h.DeletedOnUpdate()
	}

	application, mayBeArgo := applicationOf(o)
	if !mayBeArgo {
		return objectcheck.Problem{}, false
	}

	h := argocd.HookOf(o.Unstructured)
	if h.PersistsBetweenRuns() && h.DeletedOnUpdate() && (application != nil || h.Annotation == argocd.AnnotationHook) {
		return objectcheck.Problem{
			Path:   at(h.Annotation),
			Rule:   "makes Argo CD delete the object in every sync",
			Remedy: "remove the annotation (a sync wave orders an object without deleting it)",
		}, true
	}

	s := argocd.Application{Resource: application}.Apply(o.DeployObject(), nil)
	when := "in every sync"
	if s.OnlyChanged {
		when = "whenever it changes"
	}

	return objectcheck.Problem{
		Path:  at(argocd.AnnotationSyncOptions),
		Rule:  "has Force=true, which with Replace=true makes Argo CD delete the object " + when,
		Fixes: []finding.Fix{argocd.StopRecreationFix()},
	}, s.Recreates && (h.Annotation == "" || h.PersistsBetweenRuns())
}

// applicationOf returns the Application that applies an object. Where the files name no applier, it may be Argo CD.
func applicationOf(o lint.Object) (application *unstructured.Unstructured, mayBeArgo bool) {
	switch {
	case o.Owner == nil:
		return nil, true
	case deploy.KindOf(o.Owner) == argocd.KindApplication:
		return o.Owner, true
	}
	return nil, o.Rendered && o.Entry.Release.Applier == chartcheck.Kustomize
}
