package argocd

import (
	"cmp"
	"fmt"
	"maps"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// AnnotationTrackingID names the Application that an object belongs to.
const AnnotationTrackingID = "argocd.argoproj.io/tracking-id"

// The name and the address of the cluster that Argo CD runs in.
const (
	LocalName   = "in-cluster"
	LocalServer = "https://kubernetes.default.svc"
)

// Application predicts how Argo CD syncs the objects of one Application. It implements deploy.Tool.
type Application struct {
	Resource *unstructured.Unstructured
	Settings Settings
}

// Role goes by the object's annotations alone, because Argo CD applies a chart's crds folder like any template.
func (Application) Role(obj deploy.Object) deploy.Role { return RoleOf(obj.Unstructured) }

// DestinationOf returns an Application's spec.destination. It is empty for a nil Application.
func DestinationOf(application *unstructured.Unstructured) Destination {
	if application == nil {
		return Destination{}
	}

	destination := values.At(application.Object, "spec", "destination")
	return Destination{
		Server:    values.StringAt(destination, "server"),
		Name:      values.StringAt(destination, "name"),
		Namespace: values.StringAt(destination, "namespace"),
	}
}

// APIServer returns the name or URL of the destination's cluster, or "" for the cluster that Argo CD runs in.
func (d Destination) APIServer() string {
	if d.Name == LocalName || strings.HasPrefix(d.Server, LocalServer) {
		return ""
	}
	return cmp.Or(d.Name, d.Server)
}

// Destination returns spec.destination, together with the Namespace that CreateNamespace=true creates.
func (a Application) Destination() deploy.Destination {
	declared := DestinationOf(a.Resource)
	destination := deploy.Destination{APIServer: declared.APIServer(), Namespace: declared.Namespace}
	if declared.Namespace == "" || !SyncOptions(a.Resource).Has("CreateNamespace=true") {
		return destination
	}

	managed, _ := values.At(a.Resource.Object, "spec", "syncPolicy", "managedNamespaceMetadata").(map[string]any)
	metadata := map[string]any{}
	maps.Copy(metadata, managed)
	metadata["name"] = declared.Namespace

	destination.Created = deploy.NewNamespace(metadata)
	return destination
}

// IsTracked reports whether an Application claims an object. Two Applications that apply the same tracked object
// take it from each other.
func IsTracked(obj *unstructured.Unstructured) bool {
	return obj.GetName() != "" && RoleOf(obj) == deploy.Regular && deploy.KindOf(obj) != deploy.KindCRD
}

// Marks returns the label or annotation by which Argo CD tracks an object. A CRD gets neither.
func (a Application) Marks(obj deploy.Object) deploy.Marks {
	if deploy.KindOf(obj.Unstructured) == deploy.KindCRD {
		return deploy.Marks{}
	}

	name := a.instanceName()
	labelKey := cmp.Or(a.Settings.InstanceLabel, "app.kubernetes.io/instance")

	switch a.Settings.TrackingMethod {
	case "label":
		return deploy.Marks{Labels: map[string]string{labelKey: name}}
	case "annotation+label":
		// The annotation has the full name, so Argo CD may shorten the label.
		shortName := name[:min(len(name), validation.LabelValueMaxLength)]
		labels := map[string]string{labelKey: strings.TrimRight(shortName, "-_.")}
		return deploy.Marks{Labels: labels, Annotations: a.trackingAnnotations(obj)}
	default:
		return deploy.Marks{Annotations: a.trackingAnnotations(obj)}
	}
}

// instanceName returns the Application's name, or "namespace_name" if it is outside Argo CD's own namespace.
func (a Application) instanceName() string {
	namespace := a.Resource.GetNamespace()
	bothKnown := namespace != "" && a.Settings.Namespace != ""
	if bothKnown && namespace != a.Settings.Namespace {
		return namespace + "_" + a.Resource.GetName()
	}
	return a.Resource.GetName()
}

// trackingAnnotations returns the tracking ID, such as "shop:apps/Deployment:prod/web", and the installation's ID.
func (a Application) trackingAnnotations(obj deploy.Object) map[string]string {
	group := obj.GroupVersionKind().Group
	namespace := cmp.Or(obj.GetNamespace(), DestinationOf(a.Resource).Namespace)
	trackingID := fmt.Sprintf("%s:%s/%s:%s/%s", a.instanceName(), group, obj.GetKind(), namespace, obj.GetName())

	annotations := map[string]string{AnnotationTrackingID: trackingID}
	if a.Settings.InstallationID != "" {
		annotations["argocd.argoproj.io/installation-id"] = a.Settings.InstallationID
	}
	return annotations
}

// ApplicationSet predicts how an ApplicationSet manages its Applications. It implements deploy.Tool.
type ApplicationSet struct{ Resource *unstructured.Unstructured }

// Role is regular for every Application.
func (ApplicationSet) Role(deploy.Object) deploy.Role { return deploy.Regular }

// Destination returns the ApplicationSet's own namespace, in which it creates the Applications.
func (s ApplicationSet) Destination() deploy.Destination {
	return deploy.Destination{Namespace: s.Resource.GetNamespace()}
}

// Marks returns nothing, because the Applications get an owner reference instead.
func (ApplicationSet) Marks(deploy.Object) deploy.Marks { return deploy.Marks{} }

// Stages returns nothing, because an ApplicationSet creates its Applications in no order.
func (ApplicationSet) Stages([]deploy.Object) deploy.Order { return deploy.Order{} }
