package flux

import (
	"cmp"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The keys with which an object tells kustomize-controller how to treat it.
const (
	KeySSA        = GroupKustomize + "/ssa"
	KeyDecrypt    = GroupKustomize + "/decrypt"
	KeySubstitute = GroupKustomize + "/substitute"
)

// The labels that name the owner of an object.
const (
	LabelKustomizationName      = GroupKustomize + "/name"
	LabelKustomizationNamespace = GroupKustomize + "/namespace"
	LabelHelmReleaseName        = GroupHelm + "/name"
	LabelHelmReleaseNamespace   = GroupHelm + "/namespace"
)

// HasLabelOrAnnotation reports whether a label or an annotation of an object has a value. Flux reads both, in any case.
func HasLabelOrAnnotation(u *unstructured.Unstructured, key, value string) bool {
	return strings.EqualFold(deploy.Annotation(u, key), value) ||
		strings.EqualFold(values.StringAt(u.Object, "metadata", "labels", key), value)
}

// Substitutes reports whether a Kustomization replaces the variables of an object. For this key the
// case of the value matters.
func Substitutes(u *unstructured.Unstructured) bool {
	return deploy.Annotation(u, KeySubstitute) != "disabled" &&
		values.StringAt(u.Object, "metadata", "labels", KeySubstitute) != "disabled"
}

// AllowsDecryption reports whether a Kustomization that has a key decrypts an object.
func AllowsDecryption(u *unstructured.Unstructured) bool {
	return !strings.EqualFold(deploy.Annotation(u, KeyDecrypt), "disabled")
}

// HasMergePolicy reports whether a manifest is meant to add to an object of another owner.
func HasMergePolicy(u *unstructured.Unstructured) bool {
	return HasLabelOrAnnotation(u, KeySSA, "merge")
}

// IsCreateOnly reports whether a Kustomization leaves an object alone once it exists.
func IsCreateOnly(u *unstructured.Unstructured) bool {
	return HasLabelOrAnnotation(u, KeySSA, "IfNotPresent")
}

// IsWatched reports whether a change of a ConfigMap or Secret reconciles the resources that refer to it at once.
func IsWatched(u *unstructured.Unstructured) bool {
	return u.GetLabels()["reconcile.fluxcd.io/watch"] == "Enabled"
}

func ownerLabels(prefix string, owner *unstructured.Unstructured) map[string]string {
	return map[string]string{
		prefix + "/name":      owner.GetName(),
		prefix + "/namespace": cmp.Or(owner.GetNamespace(), "default"),
	}
}

// apiServerOf names the other API server that a resource applies to by its kubeconfig. The name
// holds only within its cluster.
func apiServerOf(owner *unstructured.Unstructured) string {
	config := values.At(owner.Object, "spec", "kubeConfig")
	if config == nil {
		return ""
	}
	return owner.GetNamespace() + "/" + values.StringAt(
		config,
		"secretRef",
		"name",
	) + values.StringAt(
		config,
		"configMapRef",
		"name",
	)
}
