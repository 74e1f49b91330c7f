package platform_test

import (
	"os"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/webhooktest"
)

const wrongGitLab = `
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab, namespace: default}
spec:
  version: {type: Static, version: 10.3.0}
  hostname: gitlab.example.com
  postgresql: {host: postgresql, passwordSecretRef: {name: postgresql, key: password}}
  redis: {host: redis, passwordSecretRef: {name: redis, key: password}}
  objectStorage: {connectionSecretRef: {name: storage, key: connection}}
  chart: {values: {global: {ingress: {enabled: true, class: NGINX}}}}`

func TestAWrongGitLabIsRefused(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	env := &envtest.Environment{}
	config, err := env.Start()
	must(err)
	defer env.Stop()
	stop, err := webhooktest.Start(t.Context(), env, webhooktest.Options{Charts: os.DirFS("testdata/charts")})
	must(err)
	defer stop()

	k8s, err := client.New(config, client.Options{})
	must(err)
	gitlab := &unstructured.Unstructured{}
	must(yaml.Unmarshal([]byte(wrongGitLab), gitlab))
	err = k8s.Create(t.Context(), gitlab)
	if err == nil || !strings.Contains(err.Error(), "spec.chart.values.global.ingress.class") {
		t.Errorf("got %v", err)
	}
}
