package hazard

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// SyncRefusal returns why Argo CD's Replace=true fails on an existing object.
func SyncRefusal(u *unstructured.Unstructured, s deploy.Apply) (Refusal, bool) {
	if !s.Replace || s.Force || s.KeepsIgnored {
		return Refusal{}, false
	}
	r, refused := ReplaceRefusal(u, "Replace=true")
	r.Remedy = "set Replace=true only on the objects that need it"
	if is(u, "Job.batch") {
		r.Remedy += ", or annotate the Job with " + argocd.AnnotationSyncOptions + ": Force=true,Replace=true to run it in every sync"
	}
	return r, refused
}

// ReplaceRefusal returns why the PUT of an object fails even if its manifest has not changed: it
// would remove what the cluster added. The setting is the one that asks for a PUT.
func ReplaceRefusal(u *unstructured.Unstructured, setting string) (Refusal, bool) {
	switch {
	case is(u, kindClaim) && values.StringAt(u.Object, "spec", "volumeName") == "":
		return Refusal{
			Field:  "spec.volumeName",
			Detail: setting + " would remove it from the bound claim, and it is immutable",
		}, true
	case is(u, "Job.batch") && values.At(u.Object, "spec", "manualSelector") != true:
		return Refusal{
			Field:  "spec.selector",
			Detail: setting + " would remove the generated selector, and it is immutable",
			Unless: expires(u),
		}, true
	case is(u, "Pod"):
		return Refusal{
			Field:  "spec",
			Detail: setting + " would remove what the cluster has added to it, and it is immutable",
		}, true
	}

	return Refusal{}, false
}
