package argocd

import (
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Settings are what the ConfigMap argocd-cm says about applying objects. The zero value stands for the defaults.
type Settings struct {
	// Namespace is Argo CD's own. Applications in any other have theirs in front of their name.
	Namespace                                     string
	TrackingMethod, InstanceLabel, InstallationID string
	// CustomHealth has the kinds whose health check is replaced.
	CustomHealth map[string]bool
}

// ReadSettings reads argocd-cm. It reports false for any other object.
func ReadSettings(u *unstructured.Unstructured) (Settings, bool) {
	if u.GetKind() != "ConfigMap" || u.GetName() != "argocd-cm" {
		return Settings{}, false
	}

	data, _ := u.Object["data"].(map[string]any)
	s := Settings{
		Namespace:      u.GetNamespace(),
		TrackingMethod: values.StringAt(data, "application.resourceTrackingMethod"),
		InstanceLabel:  values.StringAt(data, "application.instanceLabelKey"),
		InstallationID: values.StringAt(data, "installationID"),
		CustomHealth:   map[string]bool{},
	}
	if strings.Contains(values.StringAt(data, "resource.customizations"), Group+"/Application:") {
		s.CustomHealth[KindApplication.Name()] = true
	}

	for key := range data {
		if kind, found := strings.CutPrefix(key, "resource.customizations.health."); found {
			s.CustomHealth[kind[strings.LastIndex(kind, "_")+1:]] = true
		}
	}

	return s, true
}
