package hazard

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// SyncRefusal reports whether Argo CD's sync option Replace=true fails on an existing object, and why.
func SyncRefusal(obj *unstructured.Unstructured, options deploy.Apply) (Refusal, bool) {
	if !options.Replace {
		return Refusal{}, false
	}
	// Force recreates the object instead. With KeepsIgnored, the immutable fields may keep their live values.
	if options.Force || options.KeepsIgnored {
		return Refusal{}, false
	}

	refusal, refused := ReplaceRefusal(obj, "Replace=true")
	refusal.Remedy = "set Replace=true only on the objects that need it"
	if isKind(obj, "Job.batch") {
		refusal.Remedy += ", or annotate the Job with " + argocd.AnnotationSyncOptions +
			": Force=true,Replace=true to run it in every sync"
	}
	return refusal, refused
}

// ReplaceRefusal reports whether replacing an existing object with a PUT request fails, and why.
//
// A PUT removes the fields that the cluster has added, and some of these are immutable. It can therefore fail even
// if the manifest has not changed. The message names the setting that causes the PUT, such as "Replace=true".
func ReplaceRefusal(obj *unstructured.Unstructured, setting string) (Refusal, bool) {
	switch {
	case isKind(obj, kindClaim) && values.StringAt(obj.Object, "spec", "volumeName") == "":
		return Refusal{
			Field:  "spec.volumeName",
			Detail: setting + " would remove it from the bound claim, and it is immutable",
		}, true

	case isKind(obj, "Job.batch") && values.At(obj.Object, "spec", "manualSelector") != true:
		return Refusal{
			Field:  "spec.selector",
			Detail: setting + " would remove the generated selector, and it is immutable",
			Unless: jobExpiredCondition(obj),
		}, true

	case isKind(obj, "Pod"):
		return Refusal{
			Field:  "spec",
			Detail: setting + " would remove what the cluster has added to it, and it is immutable",
		}, true
	}

	return Refusal{}, false
}
