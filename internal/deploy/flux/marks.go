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

// HasLabelOrAnnotation reports whether an object sets a key to a value. Flux accepts its options both as labels and
// as annotations, and ignores the case of the value.
func HasLabelOrAnnotation(obj *unstructured.Unstructured, key, value string) bool {
	return strings.EqualFold(deploy.Annotation(obj, key), value) || strings.EqualFold(labelOf(obj, key), value)
}

func labelOf(obj *unstructured.Unstructured, key string) string {
	return values.StringAt(obj.Object, "metadata", "labels", key)
}

// Substitutes reports whether a Kustomization replaces the variables in an object. Unlike the other options, the
// value "disabled" must be in lower case here.
func Substitutes(obj *unstructured.Unstructured) bool {
	return deploy.Annotation(obj, KeySubstitute) != "disabled" && labelOf(obj, KeySubstitute) != "disabled"
}

// AllowsDecryption reports whether an object lets its Kustomization decrypt it with SOPS.
func AllowsDecryption(obj *unstructured.Unstructured) bool {
	return !strings.EqualFold(deploy.Annotation(obj, KeyDecrypt), "disabled")
}

// HasMergePolicy reports whether a manifest is meant to add to an object of another owner.
func HasMergePolicy(obj *unstructured.Unstructured) bool {
	return HasLabelOrAnnotation(obj, KeySSA, "merge")
}

// IsCreateOnly reports whether a Kustomization leaves an object alone once it exists.
func IsCreateOnly(obj *unstructured.Unstructured) bool {
	return HasLabelOrAnnotation(obj, KeySSA, "IfNotPresent")
}

// IsWatched reports whether Flux watches a ConfigMap or Secret, so that a change reconciles its users at once.
func IsWatched(obj *unstructured.Unstructured) bool {
	return obj.GetLabels()["reconcile.fluxcd.io/watch"] == "Enabled"
}

func ownerLabels(prefix string, owner *unstructured.Unstructured) map[string]string {
	return map[string]string{
		prefix + "/name":      owner.GetName(),
		prefix + "/namespace": cmp.Or(owner.GetNamespace(), "default"),
	}
}

// apiServerOf names the remote cluster in a resource's spec.kubeConfig, or returns "" if there is none.
// The name is the reference to the kubeconfig, so it is unique only within the resource's own cluster.
func apiServerOf(owner *unstructured.Unstructured) string {
	kubeConfig := values.At(owner.Object, "spec", "kubeConfig")
	if kubeConfig == nil {
		return ""
	}

	// A valid resource sets only one of the two.
	secretName := values.StringAt(kubeConfig, "secretRef", "name")
	configMapName := values.StringAt(kubeConfig, "configMapRef", "name")
	return owner.GetNamespace() + "/" + secretName + configMapName
}
