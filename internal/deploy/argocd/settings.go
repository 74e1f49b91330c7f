package argocd

import (
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Settings holds the options in the ConfigMap argocd-cm that affect a sync. The zero value means Argo CD's defaults.
type Settings struct {
	// Namespace is the namespace that Argo CD runs in.
	Namespace string
	// TrackingMethod is "label", "annotation" or "annotation+label".
	TrackingMethod string
	// InstanceLabel replaces app.kubernetes.io/instance as the tracking label.
	InstanceLabel string
	// InstallationID tells several installations of Argo CD in one cluster apart.
	InstallationID string
	// CustomHealth contains the kinds that have a custom health check.
	CustomHealth map[string]bool
}

// ReadSettings reads argocd-cm. It reports false for any other object.
func ReadSettings(obj *unstructured.Unstructured) (Settings, bool) {
	if obj.GetKind() != "ConfigMap" || obj.GetName() != "argocd-cm" {
		return Settings{}, false
	}

	data, _ := obj.Object["data"].(map[string]any)
	return Settings{
		Namespace:      obj.GetNamespace(),
		TrackingMethod: values.StringAt(data, "application.resourceTrackingMethod"),
		InstanceLabel:  values.StringAt(data, "application.instanceLabelKey"),
		InstallationID: values.StringAt(data, "installationID"),
		CustomHealth:   kindsWithCustomHealth(data),
	}, true
}

// kindsWithCustomHealth reads keys such as resource.customizations.health.argoproj.io_Application.
func kindsWithCustomHealth(data map[string]any) map[string]bool {
	kinds := map[string]bool{}
	for key := range data {
		if groupAndKind, found := strings.CutPrefix(key, "resource.customizations.health."); found {
			kindStart := strings.LastIndex(groupAndKind, "_") + 1
			kinds[groupAndKind[kindStart:]] = true
		}
	}

	// The older format has all kinds in one YAML string. Only the entry for Applications is looked for there.
	if strings.Contains(values.StringAt(data, "resource.customizations"), Group+"/Application:") {
		kinds[KindApplication.Name()] = true
	}
	return kinds
}
