package argoinstall_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/repo/argoinstall"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Argo CD renders charts with Helm 3 up to version 3.4, and with Helm 4 from 3.5 on.
func TestHelm3IsAssumedOnlyIfTheObjectsInstallAnOlderArgoCD(t *testing.T) {
	const argo34 = "{resources: ['https://raw.githubusercontent.com/argoproj/argo-cd/v3.4.2/manifests/install.yaml']}"

	tests := []struct {
		name      string
		objects   []string
		wantHelm3 bool
	}{
		{
			name:      "the manifest of 3.4",
			objects:   []string{argo34},
			wantHelm3: true,
		},
		{
			name:      "a remote base of 2.14",
			objects:   []string{"{resources: ['github.com/argoproj/argo-cd//manifests/cluster-install?ref=v2.14.0']}"},
			wantHelm3: true,
		},
		{
			name:    "a remote base of 3.5",
			objects: []string{"{resources: ['github.com/argoproj/argo-cd//manifests/cluster-install?ref=v3.5.0']}"},
		},
		{
			name: "a repo server with the image of 3.1",
			objects: []string{`{kind: Deployment, metadata: {name: argocd-repo-server},
				spec: {template: {spec: {containers: [{image: 'quay.io/argoproj/argocd:v3.1.0'}]}}}}`},
			wantHelm3: true,
		},
		{
			name:      "a dependency on an older chart",
			objects:   []string{"{dependencies: [{name: argo-cd, version: 9.5.12}]}"},
			wantHelm3: true,
		},
		{
			name:    "a dependency on a newer chart",
			objects: []string{"{dependencies: [{name: argo-cd, version: 11.0.0}]}"},
		},
		{
			name:      "a range of older charts",
			objects:   []string{"{kind: Application, spec: {sources: [{chart: argo-cd, targetRevision: 8.x}]}}"},
			wantHelm3: true,
		},
		{
			name:    "an open range of charts",
			objects: []string{"{kind: Application, spec: {source: {chart: argo-cd, targetRevision: '>=8'}}}"},
		},
		{
			name: "an older chart with the image of 3.5",
			objects: []string{
				"{helmCharts: [{name: argo-cd, version: 9.0.0, valuesInline: {global: {image: {tag: v3.5.1}}}}]}",
			},
		},
		{
			name:      "the operator's resource for 2.13",
			objects:   []string{"{kind: ArgoCD, spec: {version: v2.13.1}}"},
			wantHelm3: true,
		},
		{
			name:    "the manifest of 3.4 with the image of 3.5",
			objects: []string{argo34, "{images: [{name: quay.io/argoproj/argocd, newTag: v3.5.1}]}"},
		},
		{
			name:    "no installation of Argo CD",
			objects: []string{"{kind: ConfigMap}"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var versions argoinstall.Helm // A bit set.
			for _, text := range tt.objects {
				object, err := values.Decode([]byte(text))
				if err != nil {
					t.Fatalf("parsing an object: %v", err)
				}
				versions |= argoinstall.HelmOf(object)
			}

			if got := versions == argoinstall.Helm3; got != tt.wantHelm3 {
				t.Errorf("only Helm 3 = %v, want %v", got, tt.wantHelm3)
			}
		})
	}
}
