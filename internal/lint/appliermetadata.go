package lint

import (
	"cmp"
	"fmt"
	"maps"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// addApplierMetadata sets the labels and annotations by which an applier recognizes its objects.
func addApplierMetadata(sent *unstructured.Unstructured, o Object, by *unstructured.Unstructured, part releasePart, tracking argoTracking) {
	if by == nil {
		return
	}
	switch by.GroupVersionKind().GroupKind().String() {
	case "Kustomization.kustomize.toolkit.fluxcd.io":
		addOriginLabels(sent, "kustomize.toolkit.fluxcd.io", by)
	case "ResourceSet.fluxcd.controlplane.io":
		addOriginLabels(sent, "resourceset.fluxcd.controlplane.io", by)
	case "HelmRelease.helm.toolkit.fluxcd.io":
		if part.hook == "" || !o.Entry.Release.GitOps.PostRender.SkipsHooks { // A post-renderer sets them.
			addOriginLabels(sent, "helm.toolkit.fluxcd.io", by)
		}
	case "Application.argoproj.io":
		tracking.add(sent, by)
	}
	if !o.Rendered || part != (releasePart{}) {
		return
	}
	if r := o.Entry.Release; r.Applier == chartcheck.Flux || r.Applier == chartcheck.Helm {
		setMetadata(sent, "labels", "app.kubernetes.io/managed-by", "Helm")
		setMetadata(sent, "annotations", "meta.helm.sh/release-name", r.Key.Name)
		setMetadata(sent, "annotations", "meta.helm.sh/release-namespace", r.Key.Namespace)
	}
}

func addOriginLabels(sent *unstructured.Unstructured, group string, by *unstructured.Unstructured) {
	setMetadata(sent, "labels", group+"/name", by.GetName())
	setMetadata(sent, "labels", group+"/namespace", NamespaceOf(by, ""))
}

// setMetadata replaces the map of labels or annotations, which other objects share. Values of the wrong type stay as they are.
func setMetadata(sent *unstructured.Unstructured, field, key, value string) {
	metadata, ok := sent.Object["metadata"].(map[string]any)
	if !ok {
		return
	}
	written, _ := metadata[field].(map[string]any)
	pairs := make(map[string]any, len(written)+1)
	maps.Copy(pairs, written)
	pairs[key] = value
	metadata[field] = pairs
}

// argoTracking is how Argo CD marks its objects. The zero value stands for its defaults.
type argoTracking struct {
	method, label, installation string
	// namespace is Argo CD's own. Applications in any other have it in front of their name.
	namespace string
}

// argoTracking reads argocd-cm, if the cluster gets one.
func (c *Cluster) argoTracking() argoTracking {
	own := c.Sites[""]
	if own == nil {
		return argoTracking{}
	}
	for _, o := range own.Objects {
		if o.GetKind() == "ConfigMap" && o.GetName() == "argocd-cm" {
			setting := func(key string) string { return values.StringAt(o.Object, "data", key) }
			return argoTracking{
				method: setting("application.resourceTrackingMethod"), label: setting("application.instanceLabelKey"),
				installation: setting("installationID"), namespace: o.GetNamespace(),
			}
		}
	}
	return argoTracking{}
}

func (t argoTracking) add(sent, application *unstructured.Unstructured) {
	if sent.GetKind() == "CustomResourceDefinition" {
		return
	}
	name := application.GetName()
	if namespace := application.GetNamespace(); t.namespace != "" && namespace != "" && namespace != t.namespace {
		name = namespace + "_" + name
	}
	label := cmp.Or(t.label, "app.kubernetes.io/instance")
	switch t.method {
	case "label":
		setMetadata(sent, "labels", label, name)
		return
	case "annotation+label":
		setMetadata(sent, "labels", label, strings.TrimRight(name[:min(len(name), validation.LabelValueMaxLength)], "-_."))
	}
	namespace := cmp.Or(sent.GetNamespace(), DestinationOf(application).Namespace)
	setMetadata(sent, "annotations", "argocd.argoproj.io/tracking-id",
		fmt.Sprintf("%s:%s/%s:%s/%s", name, sent.GroupVersionKind().Group, sent.GetKind(), namespace, sent.GetName()))
	if t.installation != "" {
		setMetadata(sent, "annotations", "argocd.argoproj.io/installation-id", t.installation)
	}
}
