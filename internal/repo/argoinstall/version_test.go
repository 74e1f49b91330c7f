package argoinstall_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/repo/argoinstall"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestTheHelmOfArgoCD(t *testing.T) {
	const early = "{resources: ['https://raw.githubusercontent.com/argoproj/argo-cd/v3.4.2/manifests/install.yaml']}"
	for objects, helm3 := range map[string]bool{
		early: true,
		"{resources: ['github.com/argoproj/argo-cd//manifests/cluster-install?ref=v2.14.0']}":                                                           true,
		"{resources: ['github.com/argoproj/argo-cd//manifests/cluster-install?ref=v3.5.0']}":                                                            false,
		"{kind: Deployment, metadata: {name: argocd-repo-server}, spec: {template: {spec: {containers: [{image: 'quay.io/argoproj/argocd:v3.1.0'}]}}}}": true,
		"{dependencies: [{name: argo-cd, version: 9.5.12}]}":                                                                                            true,
		"{dependencies: [{name: argo-cd, version: 11.0.0}]}":                                                                                            false,
		"{kind: Application, spec: {sources: [{chart: argo-cd, targetRevision: 8.x}]}}":                                                                 true,
		"{kind: Application, spec: {source: {chart: argo-cd, targetRevision: '>=8'}}}":                                                                  false,
		"{helmCharts: [{name: argo-cd, version: 9.0.0, valuesInline: {global: {image: {tag: v3.5.1}}}}]}":                                               false,
		"{kind: ArgoCD, spec: {version: v2.13.1}}":                                                                                                      true,
		early + "\n{images: [{name: quay.io/argoproj/argocd, newTag: v3.5.1}]}":                                                                         false,
		"{kind: ConfigMap}": false,
	} {
		var found argoinstall.Helm
		for line := range strings.Lines(objects) {
			object, err := values.Decode([]byte(line))
			if err != nil {
				t.Fatal(err)
			}
			found |= argoinstall.HelmOf(object)
		}
		if (found == argoinstall.Helm3) != helm3 {
			t.Errorf("%s: Helm 3 is %t", objects, !helm3)
		}
	}
}
