// Package routes_test reviews the same GitLabCores on the stand-in charts and on GitLab's published charts, whose
// archives are in the folder that PUBLISHED_CHARTS names.
package routes_test

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// These parts of a spec are merged by gitLabCore.
const (
	backupStorage = `
chart:
  values:
    gitlab:
      toolbox:
        backups:
          objectStorage: {config: {secret: storage, key: s3cfg}}`

	nginxIngress = `
chart:
  values:
    global:
      ingress: {enabled: true, class: nginx, tls: {secretName: tls}}`

	// sharedGateway attaches the routes to a Gateway that the user created.
	sharedGateway = `networking: {gateway: {name: shared}}`
	// chartGateway has the chart render its own Gateway, "gitlab-gw", as a Helm release of chart 10 does.
	chartGateway = `chart: {values: {global: {gatewayApi: {enabled: true}}}}`

	noSSHRoute          = `chart: {values: {gitlab: {gitlab-shell: {gatewayRoute: {enabled: false}}}}}`
	sshLoadBalancer     = `chart: {values: {gitlab: {gitlab-shell: {service: {type: LoadBalancer}}}}}`
	registryWithStorage = `chart: {values: {registry: {enabled: true, storage: {secret: images, key: config}}}}`
)

// These parts of a spec are for the tests of OpenBao.
const (
	openBao = `
openbao:
  postgresql: {host: bao-db, passwordSecretRef: {name: bao, key: password}}
  serviceAccount: {name: bao}`

	openBaoPort   = `openbao: {postgresql: {port: 25060}}`
	nightlyBackup = `chart: {values: {gitlab: {toolbox: {backups: {cron: {enabled: true}}}}}}`

	workhorseTLS = `
chart:
  values:
    global: {workhorse: {tls: {enabled: true}}}
    gitlab: {webservice: {workhorse: {tls: {secretName: tls}}}}`

	auditTimeout = `chart: {values: {openbao: {config: {audit: {http: {requestTimeout: 5s}}}}}}`
)

// gitLabCore returns the GitLabCore prod/gitlab with external servers. The parts are YAML that is merged into its spec.
func gitLabCore(t *testing.T, version string, parts ...string) *unstructured.Unstructured {
	t.Helper()

	base := `
version: {type: Static, version: ` + version + `}
hostname: gitlab.example.com
postgresql: {host: postgresql, passwordSecretRef: {name: postgresql, key: password}}
redis: {host: redis, passwordSecretRef: {name: redis, key: password}}
objectStorage: {connectionSecretRef: {name: storage, key: connection}}`

	layers := make([]values.Layer, 0, 1+len(parts))
	for _, part := range append([]string{base}, parts...) {
		layers = append(layers, values.Tree(values.FreeForm, "spec", parseYAML(t, part)))
	}

	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "apps.gitlab.com/v2alpha1",
		"kind":       "GitLabCore",
		"metadata":   map[string]any{"name": "gitlab", "namespace": "prod"},
		"spec":       values.Merge(layers...).Values(),
	}}
}

// runningCore is like gitLabCore, with a status that says that the version is installed.
func runningCore(t *testing.T, version string, parts ...string) *unstructured.Unstructured {
	t.Helper()

	instance := gitLabCore(t, version, parts...)
	instance.Object["status"] = map[string]any{"version": version}
	return instance
}

// setStaticVersion replaces spec.version with one version of the chart.
func setStaticVersion(t *testing.T, instance *unstructured.Unstructured, version string) {
	t.Helper()

	static := map[string]string{"type": "Static", "version": version}
	if err := unstructured.SetNestedStringMap(instance.Object, static, "spec", "version"); err != nil {
		t.Fatalf("setting spec.version: %v", err)
	}
}

// withOpenBao adds parts to those of an instance with OpenBao.
func withOpenBao(parts ...string) []string {
	return append([]string{backupStorage, sshLoadBalancer, openBao}, parts...)
}

// chartValues returns a part of a spec with chart values, given as a YAML flow mapping without its outer braces.
func chartValues(text string) string { return "chart: {values: {" + text + "}}" }

// withChartValue returns a part of a spec that sets one chart value.
func withChartValue(path, value string) string {
	for _, key := range slices.Backward(strings.Split("chart.values."+path, ".")) {
		value = "{" + key + ": " + value + "}"
	}
	return value
}

// parseObject returns the Kubernetes object of a manifest.
func parseObject(t *testing.T, manifest string) *unstructured.Unstructured {
	t.Helper()

	return &unstructured.Unstructured{Object: parseYAML(t, manifest)}
}

// parseYAML returns the content of a YAML mapping.
func parseYAML(t *testing.T, text string) map[string]any {
	t.Helper()

	var tree map[string]any
	if err := yaml.Unmarshal([]byte(text), &tree); err != nil {
		t.Fatalf("parsing %s: %v", text, err)
	}
	return tree
}
