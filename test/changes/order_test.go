package changes

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// expectOfFiles checks each repository without a base.
func expectOfFiles(t *testing.T, cases map[string]expectation) {
	t.Helper()
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := filepath.Join(c.files.Write(t), "new")
			var out strings.Builder
			cli.Run(t.Context(), cli.Env{
				Name: "portcullis", Stdout: &out, Stderr: &out, WorkingDir: dir, Lookup: func(string) (string, bool) { return "", false },
				DirFS: func(name string) fs.FS {
					if !filepath.IsAbs(name) {
						name = filepath.Join(dir, name)
					}
					return os.DirFS(name)
				},
			}, []string{"validate", "."})
			c.check(t, out.String())
		})
	}
}

// podOf returns a Deployment or a Job with further fields of its pod.
func podOf(kind, metadata, pod string) string {
	if kind == "Job" {
		return Object("batch/v1", kind, metadata, "spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: 'a:1'}], "+pod+"}}}")
	}
	return Object("apps/v1", kind, metadata, "spec: {strategy: {type: Recreate}, selector: {matchLabels: {app: a}}, template: {metadata: {labels: {app: a}}, "+
		"spec: {containers: [{name: a, image: 'a:1'}], "+pod+"}}}")
}

func inWeb(kind, name, rest string) string { return Object("v1", kind, name+", namespace: web", rest) }

func helmHook(events, weight string) string {
	return ", annotations: {helm.sh/hook: '" + events + "', helm.sh/hook-weight: '" + weight + "'}"
}

func inWave(number string) string {
	return ", annotations: {argocd.argoproj.io/sync-wave: '" + number + "'}"
}

// layers returns a cluster with the Kustomizations a and b.
func layers(specA, specB, a, b string) Files {
	return Files{
		"clusters/prod/sync.yaml": Cluster("prod") + Object("v1", "Namespace", "web", ""),
		"clusters/prod/apps.yaml": Kustomization("a", "./a", "prune: true, "+specA) + Kustomization("b", "./b", "prune: true, "+specB),
		"a/all.yaml":              inWeb("ConfigMap", "first", "") + a, "b/all.yaml": inWeb("ConfigMap", "second", "") + b,
	}
}

func chartInCluster(template, spec string) Files {
	return manifests(Chart(template).With(Files{"apps/web.yaml": HelmRelease("web", spec)}))
}

func synced(all, options string) Files {
	return Files{"root.yaml": application("web", "apps", "syncPolicy: {automated: {prune: true}, syncOptions: [CreateNamespace=true, "+options+"]}"), "apps/all.yaml": all}
}

func TestOrder(t *testing.T) {
	const late, afterA, runsAs = "warning AppliedTooLate", "dependsOn: [{name: a}]", "serviceAccountName: runner"
	crd, disk := CRD("example.com", ""), Object("example.com/v1", "Disk", "one, namespace: web", "spec: {}")
	account, server := inWeb("ServiceAccount", "runner", ""), podOf("Deployment", "server, namespace: web", runsAs)
	checks := func(apiVersion, kind, name, namespace string) string {
		return "healthChecks: [{apiVersion: " + apiVersion + ", kind: " + kind + ", name: " + name + ", namespace: " + namespace + "}]"
	}
	checksLayer := func(name string) string {
		return checks("kustomize.toolkit.fluxcd.io/v1", "Kustomization", name, "flux-system")
	}
	shop, inShop := Object("v1", "Namespace", "shop", ""), Object("v1", "ConfigMap", "c, namespace: shop", "")
	pending := Object("storage.k8s.io/v1", "StorageClass", "late", "provisioner: a.example.com\nvolumeBindingMode: WaitForFirstConsumer") +
		Claim("data, namespace: web", "1Gi", "storageClassName: late")
	mounts := podOf("Deployment", "server, namespace: web", "volumes: [{name: d, persistentVolumeClaim: {claimName: data}}]")
	operator := Chart(crd).With(synced(application("operator", "charts/web", prune)+disk, ""))
	children := func(settings string) Files {
		return Chart(crd).With(Files{"root.yaml": application("root", "apps", prune), "disks/all.yaml": disk, "apps/all.yaml": application("disks", "disks", prune) +
			application("operator"+inWave("1"), "charts/web", prune) + Object("v1", "ConfigMap", "argocd-cm, namespace: argocd", "data: {"+settings+"}")})
	}
	expectOfFiles(t, map[string]expectation{
		"CRD beside its resource":    {layers("", "", disk+crd, ""), "", ""},
		"Namespace of another group": {layers("", "", shop+Object("servicebus.azure.com/v1", "Namespace", "bus, namespace: shop", ""), ""), "", ""},
		"each needs the other": {layers("", "", disk+Kustomization("c", "./c", "prune: true"), inShop+Kustomization("d", "./d", "prune: true")).
			With(Files{"c/all.yaml": shop, "d/all.yaml": crd}), late + ", " + late, `in turn`},
		"CRD without an order":         {layers("", "", disk, crd), "", ""},
		"CRD later and earlier":        {layers("", afterA, disk+crd, crd), "", ""},
		"only the wrong need of two":   {layers("", afterA, inShop+crd, shop+disk), late, `a/all.yaml.*Namespace shop`},
		"pods wait without wait":       {layers("", afterA, server, account), "", ""},
		"pods wait with wait":          {layers("wait: true", afterA, server, account), late, `a new cluster fails`},
		"pods wait with a check":       {layers(checks("apps/v1", "Deployment", "server", "web"), afterA, server, account), late, ""},
		"check of a later object":      {layers(checks("v1", "ServiceAccount", "runner", "web"), afterA, "", account), late, `healthChecks`},
		"claim before its pod":         {layers("wait: true", afterA, pending, mounts), late, `pending`},
		"claim with its pod":           {layers("wait: true", afterA, pending+mounts, ""), "", ""},
		"source from a dependent":      {layers("", afterA, "", "").With(sourcedFromB()), late, `GitRepository flux-system/other`},
		"check of a dependent":         {layers(checksLayer("b"), afterA, "", ""), "error DependencyCycle", `has a health check`},
		"checks of each other":         {layers(checksLayer("b"), checksLayer("a"), "", ""), "error DependencyCycle, error DependencyCycle", ""},
		"depends on its child":         {layers("dependsOn: [{name: c}]", "", Kustomization("c", "./b", "prune: true"), ""), "warning DependencyCycle", `on a new cluster`},
		"child depends on its parent":  {layers("", "", Kustomization("c", "./c", "prune: true, "+afterA), "").With(Files{"c/all.yaml": shop}), "", ""},
		"dependency without a cluster": {Files{"ks.yaml": Kustomization("infra", "./a", "prune: true") + Kustomization("b", "./a", "prune: true, dependsOn: [{name: infar}]"), "a/all.yaml": shop}, "warning DependencyMissing", `did you mean "infra"`},
		"dependency in another build":  {Files{"ks.yaml": Kustomization("a", "./a", "prune: true") + Kustomization("b", "./b", "prune: true, dependsOn: [{name: c}]"), "a/all.yaml": Kustomization("c", "./b", "prune: true"), "b/all.yaml": shop}, "", ""},
		"check in another namespace":   {layers(checks("apps/v1", "Deployment", "server", "shop"), "", server+account, ""), "warning DependencyMissing", `in namespace web`},
		"check of another kind":        {layers(checks("apps/v1", "StatefulSet", "server", "web"), "", server+account, ""), "warning DependencyMissing", `is a Deployment`},
		"check of an operator's pods":  {layers(checks("apps/v1", "StatefulSet", "one", "web"), "", crd+disk, ""), "", ""},
		"check of the distribution":    {layers(checks("apps/v1", "Deployment", "coredns", "kube-system"), "", "", ""), "", ""},
		"hook of a higher weight":      {chartInCluster(podOf("Job", "job"+helmHook("pre-install", "0"), runsAs)+inWeb("ServiceAccount", "runner"+helmHook("pre-install", "1"), ""), ""), late, ""},
		"hook with a later name":       {chartInCluster(podOf("Job", "job"+helmHook("pre-install", "0"), runsAs)+inWeb("ServiceAccount", "runner"+helmHook("pre-install", "0"), ""), ""), late, `by its name`},
		"hook with an earlier name":    {chartInCluster(podOf("Job", "task"+helmHook("pre-install", "0"), runsAs)+inWeb("ServiceAccount", "runner"+helmHook("pre-install", "0"), ""), ""), "", ""},
		"hook after the templates":     {chartInCluster(podOf("Job", "job"+helmHook("post-install", "0"), runsAs)+account, ""), "", ""},
		"hooks disabled":               {chartInCluster(podOf("Job", "job"+helmHook("pre-install", "0"), runsAs)+account, "install: {disableHooks: true}"), "", ""},
		"pods need a later hook":       {chartInCluster(server+inWeb("ServiceAccount", "runner"+helmHook("post-install", "0"), ""), ""), late, ""},
		"later hook without waiting":   {chartInCluster(server+inWeb("ServiceAccount", "runner"+helmHook("post-install", "0"), ""), "install: {disableWait: true}"), "", ""},
		"resource as a later hook":     {chartInCluster(crd+Object("example.com/v1", "Disk", "one"+helmHook("post-install", "0"), "spec: {}"), ""), "", ""},
		"same wave":                    {synced(server+account, ""), "", ""},
		"CronJob in an earlier wave":   {synced(Object("batch/v1", "CronJob", "c"+inWave("-1"), "spec: {schedule: '@daily', jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a}], "+runsAs+"}}}}}")+account, ""), "", ""},
		"CRD in a later wave":          {synced(disk+strings.Replace(crd, "disks.example.com", "disks.example.com"+inWave("5"), 1), ""), "", ""},
		"Helm hook under Argo CD":      {synced(podOf("Job", "job"+helmHook("pre-upgrade", "0"), runsAs)+account, ""), late, `PreSync`},
		"CRD of a later Application":   {children(""), "", ""},
		"and waves wait for them":      {children("resource.customizations.health.argoproj.io_Application: 'return hs'"), late, `disks/all.yaml`},
		"CRD of a child Application":   {operator, late, `Application argocd/operator`},
		"dry run skipped for that CRD": {operator.With(synced(operator["apps/all.yaml"], "SkipDryRunOnMissingResource=true")), "", ""},
	})
}

// sourcedFromB has a Kustomization below a that a waits for, and whose source comes from b.
func sourcedFromB() Files {
	return Files{
		"clusters/prod/apps.yaml": strings.Replace(Kustomization("a", "./a", "prune: true"), "name: flux-system}", "name: other}", 1) +
			Kustomization("b", "./b", "prune: true, dependsOn: [{name: a}]"),
		"b/source.yaml": Object("source.toolkit.fluxcd.io/v1", "GitRepository", "other, namespace: flux-system",
			"spec: {interval: 1m, url: https://git.example.com/fleet.git, ref: {branch: main}}"),
	}
}

func TestBrokenReferences(t *testing.T) {
	const missing, late = "warning ReferenceMissing", "warning AppliedTooLate"
	service := func(name, port string) string { return inWeb("Service", name, "spec:\n  ports:\n    - port: "+port) }
	ingress := func(name string) string {
		return Object("networking.k8s.io/v1", "Ingress", name+", namespace: web", "spec: {defaultBackend: {service: {name: front, port: {number: 80}}}}")
	}
	reads := func(kind, metadata string) string {
		return podOf(kind, metadata, "volumes: [{name: s, configMap: {name: settings, items: [{key: mode, path: m}]}}]")
	}
	reader, settings := reads("Deployment", "server, namespace: web"), inWeb("ConfigMap", "settings", "data: {mode: a}")
	released := chartInCluster(service("'{{ .Values.name }}'", "80")+inWeb("ConfigMap", "c", "data: {a: '{{ .Values.other }}'}"), "values:\n    other: <<1|2>>\n    name: <<front|gate>>").With(Files{"apps/ingress.yaml": ingress("a") + ingress("b")})
	selecting := inWeb("Service", "front", "spec: {selector: {app: a}, ports: [{port: 80}]}")
	twoApps := func(a, source string) Files {
		return Files{"root.yaml": application("a", "a", prune) + application("b", source, prune), "a/kustomization.yaml": "resources: [all.yaml]", "a/all.yaml": inWeb("ConfigMap", "first", "") + a}
	}
	versioned := func(template string) Files {
		return chartInCluster(template, "").With(Files{"charts/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.<<0|1>>\n"})
	}
	expectOfChanges(t, map[string]expectation{
		"value renames a Service": {released, missing, `apps/web.yaml:9:.*Ingress web/a \(new/apps/ingress.yaml:5\).*also breaks Ingress web/b`},
		"bump renames a Service":  {versioned(service("<<front|gate>>", "80")).With(Files{"apps/ingress.yaml": ingress("a")}), missing, `templates/all.yaml:4:`},
		"port changed":            {layers("", "", service("front", "<<80|8080>>"), ingress("a")), missing, `a/all.yaml:12:.*port 80`},
		"port changed in both":    {layers("", "", service("front", "<<80|8080>>"), strings.Replace(ingress("a"), "80", "<<80|8080>>", 1)), "", ""},
		"object removed":          {layers("", "", removed(settings), reader), missing, `a/all.yaml.*breaks Deployment web/server`},
		"both removed":            {layers("", "", removed(settings), removed(reader)), "", ""},
		"object moved":            {layers("", "dependsOn: [{name: a}]", "<<|"+settings+">>", reader+removed(settings)), "", ""},
		"object kept":             {layers("", "", removed(inWeb("ConfigMap", "settings, annotations: {kustomize.toolkit.fluxcd.io/prune: disabled}", "")), reader), "", ""},
		"key renamed":             {layers("", "", inWeb("ConfigMap", "settings", "data:\n  a: <<b|c>>\n  <<mode|style>>: a"), reader), missing, `a/all.yaml:1[02]:.*key "mode"`},
		"Secret now generated": {layers("", "", "<<"+inWeb("Secret", "login", "")+"|"+Object("bitnami.com/v1alpha1", "SealedSecret", "login, namespace: web", "spec: {}")+">>",
			podOf("Deployment", "server, namespace: web", "volumes: [{name: s, secret: {secretName: login}}]")), "", ""},
		"pods removed":         {layers("", "", removed(podOf("Deployment", "server, namespace: web", "")), selecting), "warning SelectorUnmatched", `a/all.yaml.*Service web/front`},
		"variables removed":    {layers("", "postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}]}", removed(Object("v1", "ConfigMap", "vars, namespace: flux-system", "")), ""), missing, `Kustomization flux-system/b`},
		"dependency renamed":   {layers("", "dependsOn: [{name: c}]", Kustomization("<<c|d>>", "./c", "prune: false"), "").With(Files{"c/all.yaml": settings}), "error DependencyMissing", `a/all.yaml:9:`},
		"another Application":  {twoApps(removed(settings), "b").With(Files{"b/kustomization.yaml": "resources: [all.yaml]", "b/all.yaml": reader}), missing, ""},
		"another one's chart":  {twoApps(removed(settings), "charts/web").With(Chart(reader)), missing, `of Application argocd/b`},
		"upgrade hook":         {versioned(inWeb("ConfigMap", "first", "") + "<<|" + settings + reads("Job", "job"+helmHook("pre-upgrade", "0")) + ">>"), late, `never finishes`},
		"upgrade hook, before": {versioned(settings + "<<|" + reads("Job", "job"+helmHook("pre-upgrade", "0")) + ">>"), "", ""},
		"new key for a hook": {versioned(inWeb("ConfigMap", "settings", "data: {a: b<<|, mode: a>>}") + "<<|" + reads("Job", "job"+helmHook("pre-upgrade", "0")) + ">>"),
			late, `key "mode"`},
		"new object for a wave": {synced(inWeb("ConfigMap", "first", "")+"<<|"+settings+reads("Job", "job"+inWave("-1"))+">>", ""), late, `never finishes`},
	})
}
