package cli_test

import (
	"cmp"
	"fmt"
	"strings"
)

// webChart returns the chart in the folder web. Its only value is the integer replicas.
func webChart() repoFiles {
	return repoFiles{
		"web/Chart.yaml":         "apiVersion: v2\nname: web\nversion: 1.0.0\n",
		"web/values.yaml":        "replicas: 1\n",
		"web/values.schema.json": `{"properties": {"replicas": {"type": "integer"}}}`,
		"web/templates/all.yaml": `apiVersion: v1
kind: ConfigMap
metadata: {name: {{ .Release.Name }}}
data: {replicas: '{{ .Values.replicas }}', kube: '{{ .Capabilities.KubeVersion.Version }}'}
`,
	}
}

// argoApp is an Argo CD Application that installs a chart of the repository in the namespace apps.
type argoApp struct {
	name string
	// path is the chart's folder. It defaults to web.
	path string
	// helm is the YAML of spec.source.helm, which stands on line 10.
	helm string
}

func (a argoApp) yaml() string {
	return fmt.Sprintf(`apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: '%s', namespace: argocd}
spec:
  project: default
  destination: {name: in-cluster, namespace: apps}
  source:
    repoURL: https://git.example.com/fleet
    path: %s
    helm: %s
`, a.name, cmp.Or(a.path, "web"), cmp.Or(a.helm, "{}"))
}

// fluxKustomization returns a Flux Kustomization that applies and prunes the folder of its name.
// Each further field of its spec is an entry of a flow map, such as "suspend: true".
func fluxKustomization(name string, fields ...string) string {
	return fmt.Sprintf(`apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: %[1]s, namespace: flux-system}
spec: {%[2]s, prune: true, path: ./%[1]s, sourceRef: {kind: GitRepository, name: flux-system}}
`, name, strings.Join(append(fields, "interval: 1m"), ", "))
}

// fluxApplyingApps returns a cluster whose Flux Kustomization applies the folder apps, with further fields.
func fluxApplyingApps(cluster string, fields ...string) repoFiles {
	return repoFiles{"clusters/" + cluster + "/apps.yaml": fluxKustomization("apps", fields...)}
}

// webHelmRelease returns a HelmRelease of webChart, with further lines of its spec.
func webHelmRelease(fields ...string) string {
	return `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: default}
spec:
  interval: 1h
  chart: {spec: {chart: ./web, sourceRef: {kind: GitRepository, name: flux-system, namespace: flux-system}}}
  ` + strings.Join(fields, "\n  ") + "\n"
}

// configMapWithoutNamespace returns an empty ConfigMap without a namespace.
func configMapWithoutNamespace(name string) string {
	return "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: " + name + "\n"
}

// configMapInDefault returns an empty ConfigMap in the namespace default.
func configMapInDefault(name string) string {
	return configMapWithoutNamespace(name) + "  namespace: default\n"
}

// volumeClaimYAML is an object whose deletion loses data.
const volumeClaimYAML = `apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: db}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`
