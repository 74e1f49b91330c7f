package argocd

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestApplicationMarksObjectsAccordingToTheTrackingMethod(t *testing.T) {
	const trackingID = "team_shop:apps/Deployment:apps/web"
	resource := manifest.Of(t, "metadata: {name: shop, namespace: team}, spec: {destination: {namespace: apps}}")
	deployment := manifest.Deployed(t, "apps/v1 Deployment", "web", "")

	tests := []struct {
		name     string
		settings string // The data of the ConfigMap argocd-cm.
		want     deploy.Marks
	}{
		{
			name:     "uses annotations by default, with the installation ID",
			settings: "installationID: one",
			want: deploy.Marks{
				Annotations: map[string]string{
					AnnotationTrackingID:                 trackingID,
					"argocd.argoproj.io/installation-id": "one",
				},
			},
		},
		{
			name:     "uses only the instance label",
			settings: "application.resourceTrackingMethod: label",
			want:     deploy.Marks{Labels: map[string]string{"app.kubernetes.io/instance": "team_shop"}},
		},
		{
			name:     "uses both, with a custom label",
			settings: "application.resourceTrackingMethod: annotation+label, application.instanceLabelKey: app",
			want: deploy.Marks{
				Labels:      map[string]string{"app": "team_shop"},
				Annotations: map[string]string{AnnotationTrackingID: trackingID},
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			configMap := "kind: ConfigMap, metadata: {name: argocd-cm, namespace: argocd}, data: {" + tt.settings + "}"
			application := Application{Resource: resource, Settings: settingsOf(t, configMap)}

			if diff := cmp.Diff(tt.want, application.Marks(deployment)); diff != "" {
				t.Errorf("Marks() (-want +got):\n%s", diff)
			}
		})
	}
}

func TestOnlyNamedObjectsOtherThanHooksAndCRDsAreTracked(t *testing.T) {
	tests := []struct {
		name        string
		kind        string
		objectName  string
		annotations string
		want        bool
	}{
		{
			name:       "tracks a plain object",
			kind:       "v1 ConfigMap",
			objectName: "a",
			want:       true,
		},
		{
			name:        "tracks an object with Helm's obsolete crd-install hook",
			kind:        "v1 ConfigMap",
			objectName:  "a",
			annotations: "helm.sh/hook: crd-install",
			want:        true,
		},
		{
			name:        "does not track a hook",
			kind:        "v1 ConfigMap",
			objectName:  "a",
			annotations: AnnotationHook + ": Sync",
		},
		{
			name:       "does not track an object without a name",
			kind:       "v1 ConfigMap",
			objectName: "''",
		},
		{
			name:       "does not track a CRD",
			kind:       "apiextensions.k8s.io/v1 CustomResourceDefinition",
			objectName: "a",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			object := manifest.Deployed(t, tt.kind, tt.objectName, tt.annotations)

			if got := IsTracked(object.Unstructured); got != tt.want {
				t.Errorf("IsTracked() = %v, want %v", got, tt.want)
			}
		})
	}
}

func TestTrackingIDOmitsTheApplicationsNamespaceUnlessItDiffersFromArgoCDs(t *testing.T) {
	tests := []struct {
		name                 string
		argoCDNamespace      string
		applicationNamespace string
		kind                 string
		want                 string
	}{
		{
			name:                 "both are in one namespace",
			argoCDNamespace:      "argocd",
			applicationNamespace: "argocd",
			kind:                 "v1 Service",
			want:                 "shop:/Service:/web",
		},
		{
			name:                 "Argo CD's namespace is unknown",
			applicationNamespace: "team",
			kind:                 "v1 Service",
			want:                 "shop:/Service:/web",
		},
		{
			name:            "the Application's namespace is unknown",
			argoCDNamespace: "argocd",
			kind:            "v1 Service",
			want:            "shop:/Service:/web",
		},
		{
			name:                 "a CRD gets no ID at all",
			argoCDNamespace:      "argocd",
			applicationNamespace: "team",
			kind:                 "apiextensions.k8s.io/v1 CustomResourceDefinition",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			application := Application{
				Resource: manifest.Of(t, "metadata: {name: shop, namespace: '"+tt.applicationNamespace+"'}"),
				Settings: Settings{Namespace: tt.argoCDNamespace},
			}

			marks := application.Marks(manifest.Deployed(t, tt.kind, "web", ""))

			if got := marks.Annotations[AnnotationTrackingID]; got != tt.want {
				t.Errorf("tracking ID = %q, want %q", got, tt.want)
			}
		})
	}
}
