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

// Application is the deploy.Tool of an Application.
type Application struct {
	Resource *unstructured.Unstructured
	Settings Settings
}

// Role does not depend on where the object comes from: Argo CD applies a chart's crds folder like any template.
func (Application) Role(o deploy.Object) deploy.Role { return RoleOf(o.Unstructured) }

// DestinationOf returns spec.destination of an Application, which may be nil.
func DestinationOf(application *unstructured.Unstructured) Destination {
	if application == nil {
		return Destination{}
	}
	d := values.At(application.Object, "spec", "destination")
	return Destination{
		Server:    values.StringAt(d, "server"),
		Name:      values.StringAt(d, "name"),
		Namespace: values.StringAt(d, "namespace"),
	}
}

// APIServer names the cluster of a destination, and is empty for the one that Argo CD runs in.
func (d Destination) APIServer() string {
	if d.Name == LocalName || strings.HasPrefix(d.Server, LocalServer) {
		return ""
	}
	return cmp.Or(d.Name, d.Server)
}

// Destination has the Namespace that CreateNamespace=true asks for.
func (a Application) Destination() deploy.Destination {
	written := DestinationOf(a.Resource)
	d := deploy.Destination{APIServer: written.APIServer(), Namespace: written.Namespace}
	if d.Namespace != "" && SyncOptions(a.Resource).Has("CreateNamespace=true") {
		managed, _ := values.At(a.Resource.Object, "spec", "syncPolicy", "managedNamespaceMetadata").(map[string]any)
		metadata := map[string]any{}
		maps.Copy(metadata, managed)
		metadata["name"] = d.Namespace
		d.Created = deploy.NewNamespace(metadata)
	}
	return d
}

// IsTracked reports whether an Application takes an object for its own, so that two of them take it from each other.
func IsTracked(u *unstructured.Unstructured) bool {
	return u.GetName() != "" && RoleOf(u) == deploy.Regular && deploy.KindOf(u) != deploy.KindCRD
}

// Marks returns the label or the annotation of the tracking method. A CRD gets none.
func (a Application) Marks(o deploy.Object) deploy.Marks {
	if deploy.KindOf(o.Unstructured) == deploy.KindCRD {
		return deploy.Marks{}
	}

	name := a.Resource.GetName()
	namespace := a.Resource.GetNamespace()
	if own := a.Settings.Namespace; own != "" && namespace != "" && namespace != own {
		name = namespace + "_" + name
	}

	var marks deploy.Marks
	label := cmp.Or(a.Settings.InstanceLabel, "app.kubernetes.io/instance")
	switch a.Settings.TrackingMethod {
	case "label":
		return deploy.Marks{Labels: map[string]string{label: name}}
	case "annotation+label":
		marks.Labels = map[string]string{
			label: strings.TrimRight(name[:min(len(name), validation.LabelValueMaxLength)], "-_."),
		}
	}

	namespace = cmp.Or(o.GetNamespace(), DestinationOf(a.Resource).Namespace)
	marks.Annotations = map[string]string{
		AnnotationTrackingID: fmt.Sprintf(
			"%s:%s/%s:%s/%s",
			name,
			o.GroupVersionKind().Group,
			o.GetKind(),
			namespace,
			o.GetName(),
		),
	}
	if id := a.Settings.InstallationID; id != "" {
		marks.Annotations["argocd.argoproj.io/installation-id"] = id
	}

	return marks
}

// ApplicationSet is the deploy.Tool of an ApplicationSet, whose objects are its Applications.
type ApplicationSet struct{ Resource *unstructured.Unstructured }

// Role is regular for every Application.
func (ApplicationSet) Role(deploy.Object) deploy.Role { return deploy.Regular }

// Destination is the namespace of the set.
func (s ApplicationSet) Destination() deploy.Destination {
	return deploy.Destination{Namespace: s.Resource.GetNamespace()}
}

// Marks returns none: the Applications get an owner reference.
func (ApplicationSet) Marks(deploy.Object) deploy.Marks { return deploy.Marks{} }

// Stages returns no order.
func (ApplicationSet) Stages([]deploy.Object) deploy.Order { return deploy.Order{} }
