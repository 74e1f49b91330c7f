package checks

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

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

// checkRecreatedObjects reports the objects with data that every upgrade or sync deletes and creates again, such as
// a PersistentVolumeClaim that is a pre-upgrade hook.
//
// The first install loses nothing, so this is a warning, and the error comes from the comparison of a later change.
// For the operator's own kinds it is an error at once, because no webhook can refuse the deletion later.
func checkRecreatedObjects(_ context.Context, cluster *lint.Cluster) error {
	for obj := range cluster.Objects() {
		problem, isRecreated := findRecreation(obj)
		if !isRecreated || obj.GetName() == "" {
			continue
		}

		if repo.IsOperatorResource(obj.Unstructured) {
			reportRecreatedOperatorResource(obj, problem)
			continue
		}

		if data := hazard.DescribeData(obj.Unstructured); data != "" {
			obj.Report(objectcheck.Problem{
				Severity: finding.Warning,
				Code:     problem.Code,
				Path:     problem.Path,
				Rule:     problem.Rule + ", with " + data,
				Remedy:   problem.Remedy,
				Fixes:    problem.Fixes,
			})
		}
	}

	return nil
}

// reportRecreatedOperatorResource adds an error in place of any warning that the resource's own check has given.
func reportRecreatedOperatorResource(obj lint.Object, problem objectcheck.Problem) {
	obj.Entry.Hide(lint.Replaced, func(_ int, f lint.Finding) bool {
		return !obj.Rendered && f.Code == problem.Code && f.Severity == finding.Warning
	})

	problem.Rule += ", and no webhook can prevent that"
	obj.Report(problem)
}

// findRecreation returns a problem at the annotation that makes Helm or Argo CD delete an object on every run.
func findRecreation(obj lint.Object) (objectcheck.Problem, bool) {
	if obj.Rendered && obj.Entry.Release.Applier.RunsHelm() {
		return findRecreationByHelm(obj)
	}
	if deploy.KindOf(obj.Owner) == argocd.KindApplication {
		return findRecreationByArgoCD(obj, obj.Owner)
	}

	// Without a known owner, the tool that applies the object may be Argo CD.
	if obj.Owner == nil {
		return findRecreationByArgoCD(obj, nil)
	}

	return objectcheck.Problem{}, false
}

func findRecreationByHelm(obj lint.Object) (objectcheck.Problem, bool) {
	hook := helm.HookOf(obj.Unstructured, obj.Entry.Release.Check.SkippedHooks)
	if !isRecreatedHook(hook) {
		return objectcheck.Problem{}, false
	}

	return objectcheck.Problem{
		Code:   finding.RecreatedOnSync,
		Path:   annotationPath(hook.Annotation),
		Rule:   "makes Helm delete the object in every upgrade",
		Remedy: "remove pre-upgrade and post-upgrade from it",
	}, true
}

// findRecreationByArgoCD checks the hook annotations and sync options of an object. The Application may be nil.
func findRecreationByArgoCD(obj lint.Object, application *unstructured.Unstructured) (objectcheck.Problem, bool) {
	// Argo CD also runs Helm hooks, but only its own annotation shows that an object is meant for Argo CD.
	hook := argocd.HookOf(obj.Unstructured)
	isForArgoCD := application != nil || hook.Annotation == argocd.AnnotationHook
	if isForArgoCD && isRecreatedHook(hook) {
		return objectcheck.Problem{
			Code:   finding.RecreatedOnSync,
			Path:   annotationPath(hook.Annotation),
			Rule:   "makes Argo CD delete the object in every sync",
			Remedy: "remove the annotation (a sync wave orders an object without deleting it)",
		}, true
	}

	apply := argocd.Application{Resource: application}.Apply(obj.DeployObject(), nil)
	isTemporaryHook := hook.Annotation != "" && !hook.PersistsBetweenRuns()
	if !apply.Recreates || isTemporaryHook {
		return objectcheck.Problem{}, false
	}

	frequency := "in every sync"
	if apply.OnlyChanged {
		frequency = "whenever it changes"
	}

	return objectcheck.Problem{
		Code:  finding.RecreatedOnSync,
		Path:  annotationPath(argocd.AnnotationSyncOptions),
		Rule:  "has Force=true, which with Replace=true makes Argo CD delete the object " + frequency,
		Fixes: []finding.Fix{argocd.StopRecreationFix()},
	}, true
}

// isRecreatedHook reports whether a hook stays in the cluster, where it can gather data, until the next run deletes it.
func isRecreatedHook(hook deploy.HookRun) bool {
	return hook.PersistsBetweenRuns() && hook.DeletedOnUpdate()
}

func annotationPath(key string) values.Path {
	return values.Path{"metadata", "annotations", key}
}
