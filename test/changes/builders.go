package changes

import (
	"regexp"
	"strings"
)

// The builders take fragments of YAML flow maps. A metadata argument is a name and any further entries, such as
// "web, namespace: shop". A source argument is a path and any further entries. Tests use the builders through
// test/changes/fixture, which names these arguments.

// Manifests returns a cluster whose Kustomization apps applies some files.
func Manifests(files Files) Files {
	namespace := Object("v1", "Namespace", "web", "")
	apps := Kustomization("apps", "./apps", "prune: true")

	return files.With(Files{"clusters/prod/sync.yaml": Cluster("prod") + namespace + apps})
}

// Application returns an Application of a path, with further fields of its spec.
func Application(metadata, source, spec string) string {
	body := "spec: " + ApplicationSpec(source, spec)

	return Object("argoproj.io/v1alpha1", "Application", metadata+", namespace: argocd", body)
}

// ApplicationSpec returns the spec of an Application.
func ApplicationSpec(source, spec string) string {
	return "{project: default, destination: {name: in-cluster, namespace: web}, " +
		"source: {repoURL: https://git.example.com/fleet.git, path: " + source + "}, " + spec + "}"
}

// Argo returns an Application of a template, below a root Application that prunes.
func Argo(template, metadata, spec string) Files {
	return Chart(template).With(Files{
		"root.yaml":     Application("root", "apps", "syncPolicy: {automated: {prune: true}}"),
		"apps/web.yaml": Application(metadata, "charts/web", spec),
	})
}

// Bumped gives charts/web a new major version and some defaults.
func Bumped(files Files, defaults string) Files {
	return files.With(Files{
		"charts/web/Chart.yaml":  "apiVersion: v2\nname: web\nversion: <<1.0.0|2.0.0>>\n",
		"charts/web/values.yaml": defaults,
	})
}

// ConfigMap returns the ConfigMap settings.
func ConfigMap(data string) string { return Object("v1", "ConfigMap", "settings", "data: {"+data+"}") }

// SyncOptions returns the metadata with Argo CD's options for one object.
func SyncOptions(options string) string {
	return ", annotations: {argocd.argoproj.io/sync-options: '" + options + "'}"
}

// PodOf returns a Deployment or a Job with further fields of its pod.
func PodOf(kind, metadata, pod string) string {
	podSpec := "containers: [{name: a, image: 'a:1'}], " + pod
	if kind == "Job" {
		return Object("batch/v1", kind, metadata, "spec: {template: {spec: {restartPolicy: Never, "+podSpec+"}}}")
	}

	body := "spec: {strategy: {type: Recreate}, selector: {matchLabels: {app: a}}, " +
		"template: {metadata: {labels: {app: a}}, spec: {" + podSpec + "}}}"

	return Object("apps/v1", kind, metadata, body)
}

// InWeb returns an object of the core group in the namespace web.
func InWeb(kind, name, rest string) string { return Object("v1", kind, name+", namespace: web", rest) }

// HelmHook returns the metadata of a hook.
func HelmHook(events, weight string) string {
	return ", annotations: {helm.sh/hook: '" + events + "', helm.sh/hook-weight: '" + weight + "'}"
}

// InWave returns the metadata of an object in a sync wave.
func InWave(number string) string {
	return ", annotations: {argocd.argoproj.io/sync-wave: '" + number + "'}"
}

// Layers returns a cluster with the Kustomizations a and b.
func Layers(specA, specB, manifestsA, manifestsB string) Files {
	return Files{
		"clusters/prod/sync.yaml": Cluster("prod") + Object("v1", "Namespace", "web", ""),
		"clusters/prod/apps.yaml": Kustomization("a", "./a", "prune: true, "+specA) +
			Kustomization("b", "./b", "prune: true, "+specB),
		"a/all.yaml": InWeb("ConfigMap", "first", "") + manifestsA,
		"b/all.yaml": InWeb("ConfigMap", "second", "") + manifestsB,
	}
}

// ChartInCluster returns a cluster with one release of a template, and its namespace.
func ChartInCluster(template, spec string) Files {
	return Manifests(Chart(template).With(Files{"apps/web.yaml": HelmRelease("web", spec)}))
}

// Synced returns an Application of some manifests, with further sync options.
func Synced(manifests, options string) Files {
	policy := "syncPolicy: {automated: {prune: true}, syncOptions: [CreateNamespace=true, " + options + "]}"

	return Files{
		"root.yaml":     Application("web", "apps", policy),
		"apps/all.yaml": manifests,
	}
}

var severityAndCode = regexp.MustCompile(`(?m): (error|warning): .*\[(\w+)\]$`)

// Findings lists the severity and code of each finding in an output, in their order:
// "error DataLoss, warning NotBuilt".
func Findings(output string) string {
	found := severityAndCode.FindAllStringSubmatch(output, -1)
	names := make([]string, len(found))
	for i, match := range found {
		names[i] = match[1] + " " + match[2]
	}
	return strings.Join(names, ", ")
}
