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

// SyncFailures reports valid objects that still fail every sync, because of the way in which Argo CD applies them.
func SyncFailures(_ context.Context, cluster *lint.Cluster) error {
	for obj := range cluster.Objects() {
		if deploy.KindOf(obj.Owner) == argocd.KindApplication {
			reportSyncFailure(obj)
		}
	}

	return nil
}

// reportSyncFailure reports the first reason for which Argo CD cannot sync an object, if there is any.
func reportSyncFailure(obj lint.Object) {
	hook := argocd.HookOf(obj.Unstructured)
	isHook := hook.Annotation != ""
	if isHook && !hook.OnUpdate {
		return // The hook does not run in a regular sync.
	}

	apply := tools.ForOwner(obj.Owner).Apply(obj.DeployObject(), nil)
	if apply.Force && apply.ServerSide {
		obj.Report(forcedServerSideApplyProblem())
		return
	}

	if obj.GetName() == "" {
		// A generated name works only for a hook, or with Replace=true, which creates the object.
		if obj.GetGenerateName() != "" && !isHook && !apply.Replace {
			obj.Report(generateNameProblem())
		}
		return
	}

	isUpdatedInEverySync := !apply.OnlyChanged
	if isHook {
		isUpdatedInEverySync = !hook.DeletedOnUpdate()
	}
	if isUpdatedInEverySync {
		reportRefusedUpdate(obj, apply)
	}
}

// reportRefusedUpdate warns if the API server certainly refuses to update an unchanged object,
// as it does for a Job with Replace=true.
func reportRefusedUpdate(obj lint.Object, apply deploy.Apply) {
	refusal, isRefused := hazard.SyncRefusal(obj.Unstructured, apply)
	if !isRefused || !refusal.IsCertain() {
		return
	}

	obj.Report(objectcheck.Problem{
		Severity: finding.Warning,
		Code:     finding.UpdateRefused,
		Path:     values.Path{"metadata", "name"},
		Rule:     "names an object that fails every sync after the first: " + refusal.Field + ": " + refusal.Detail,
		Remedy:   refusal.Remedy,
	})
}

func forcedServerSideApplyProblem() objectcheck.Problem {
	return objectcheck.Problem{
		Code:   finding.FieldInvalid,
		Path:   values.Path{"metadata", "annotations", argocd.AnnotationSyncOptions},
		Local:  true,
		Rule:   "has Force=true, which Argo CD cannot use with ServerSideApply=true, so every sync fails",
		Remedy: "remove Force=true",
		Fixes:  []finding.Fix{{Do: "add ServerSideApply=false to the annotation"}},
	}
}

func generateNameProblem() objectcheck.Problem {
	return objectcheck.Problem{
		Code:   finding.FieldInvalid,
		Path:   values.Path{"metadata", "generateName"},
		Local:  true,
		Rule:   "cannot be applied, so every sync fails",
		Remedy: "set metadata.name",
		Fixes:  []finding.Fix{{Do: "make the object a hook with " + argocd.AnnotationHook}},
	}
}
