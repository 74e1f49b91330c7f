package argocdchecks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// SyncFailures reports the objects that fail every sync because of how Argo CD sends them.
func SyncFailures(_ context.Context, c *lint.Cluster) error {
	for o := range c.Objects() {
		if deploy.KindOf(o.Owner) != argocd.KindApplication {
			continue
		}
		if p, fails := syncFailure(o); fails {
			o.Report(p)
		}
	}
	return nil
}

func syncFailure(o lint.Object) (objectcheck.Problem, bool) {
	h := argocd.HookOf(o.Unstructured)
	s := tools.ForOwner(o.Owner).Apply(o.DeployObject(), nil)
	isHook := h.Annotation != ""
	switch {
	case isHook && !h.OnUpdate:
		return objectcheck.Problem{}, false
	case s.Force && s.ServerSide:
		return objectcheck.Problem{
			Code:   finding.FieldInvalid,
			Path:   values.Path{"metadata", "annotations", argocd.AnnotationSyncOptions},
			Local:  true,
			Rule:   "has Force=true, which Argo CD cannot use with ServerSideApply=true, so every sync fails",
			Remedy: "remove Force=true",
			Fixes:  []finding.Fix{{Do: "add ServerSideApply=false to the annotation"}},
		}, true
	case o.GetName() == "":
		// With Replace it is created, which takes a generated name.
		return objectcheck.Problem{
			Code:   finding.FieldInvalid,
			Path:   values.Path{"metadata", "generateName"},
			Local:  true,
			Rule:   "cannot be applied, so every sync fails",
			Remedy: "set metadata.name",
			Fixes:  []finding.Fix{{Do: "make the object a hook with " + argocd.AnnotationHook}},
		}, o.GetGenerateName() != "" && !isHook && !s.Replace
	}

	refusal, refused := hazard.SyncRefusal(o.Unstructured, s)
	neverUpdated := h.DeletedOnUpdate()
	if !isHook {
		neverUpdated = s.OnlyChanged
	}
	if !refused || neverUpdated || refusal.Unless != "" {
		return objectcheck.Problem{}, false
	}

	return objectcheck.Problem{
		Severity: finding.Warning,
		Code:     finding.UpdateRefused,
		Path:     values.Path{"metadata", "name"},
		Remedy:   refusal.Remedy,
		Rule:     "names an object that fails every sync after the first: " + refusal.Field + ": " + refusal.Detail,
	}, true
}
