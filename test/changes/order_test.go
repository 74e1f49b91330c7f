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

// sourcedFromB has a Kustomization below a that a waits for, and whose source comes from b.
func sourcedFromB() Files {
	return Files{
		"clusters/prod/apps.yaml": strings.Replace(Kustomization("a", "./a", "prune: true"), "name: flux-system}", "name: other}", 1) +
			Kustomization("b", "./b", "prune: true, dependsOn: [{name: a}]"),
		"b/source.yaml": Object("source.toolkit.fluxcd.io/v1", "GitRepository", "other, namespace: flux-system",
			"spec: {interval: 1m, url: https://git.example.com/fleet.git, ref: {branch: main}}"),
	}
}

func TestOrder(t *testing.T) {
	const late, afterA, runsAs = "warning AppliedTooLate", "dependsOn: [{name: a}]", "serviceAccountName: runner"
	crd, disk := CRD("example.com", ""), Object("example.com/v1", "Disk", "one, namespace: web", "spec: {}")
	account, server := InWeb("ServiceAccount", "runner", ""), PodOf("Deployment", "server, namespace: web", runsAs)
	checks := func(apiVersion, kind, name, namespace string) string {
		return "healthChecks: [{apiVersion: " + apiVersion + ", kind: " + kind + ", name: " + name + ", namespace: " + namespace + "}]"
	}
	checksLayer := func(name string) string {
		return checks("kustomize.toolkit.fluxcd.io/v1", "Kustomization", name, "flux-system")
	}
	shop, inShop := Object("v1", "Namespace", "shop", ""), Object("v1", "ConfigMap", "c, namespace: shop", "")
	pending := Object("storage.k8s.io/v1", "StorageClass", "late", "provisioner: a.example.com\nvolumeBindingMode: WaitForFirstConsumer") +
		Claim("data, namespace: web", "1Gi", "storageClassName: late")
	mounts := PodOf("Deployment", "server, namespace: web", "volumes: [{name: d, persistentVolumeClaim: {claimName: data}}]")
	operator := Chart(crd).With(Synced(Application("operator", "charts/web", prune)+disk, ""))
	children := func(settings string) Files {
		return Chart(crd).With(Files{"root.yaml": Application("root", "apps", prune), "disks/all.yaml": disk, "apps/all.yaml": Application("disks", "disks", prune) +
			Application("operator"+InWave("1"), "charts/web", prune) + Object("v1", "ConfigMap", "argocd-cm, namespace: argocd", "data: {"+settings+"}")})
	}
	expectOfFiles(t, map[string]expectation{
		"CRD beside its resource":    {Layers("", "", disk+crd, ""), "", ""},
		"Namespace of another group": {Layers("", "", shop+Object("servicebus.azure.com/v1", "Namespace", "bus, namespace: shop", ""), ""), "", ""},
		"each needs the other": {Layers("", "", disk+Kustomization("c", "./c", "prune: true"), inShop+Kustomization("d", "./d", "prune: true")).
			With(Files{"c/all.yaml": shop, "d/all.yaml": crd}), late + ", " + late, `in turn`},
		"CRD without an order":         {Layers("", "", disk, crd), "", ""},
		"CRD later and earlier":        {Layers("", afterA, disk+crd, crd), "", ""},
		"only the wrong need of two":   {Layers("", afterA, inShop+crd, shop+disk), late, `a/all.yaml.*Namespace shop`},
		"pods wait without wait":       {Layers("", afterA, server, account), "", ""},
		"pods wait with wait":          {Layers("wait: true", afterA, server, account), late, `a new cluster fails`},
		"pods wait with a check":       {Layers(checks("apps/v1", "Deployment", "server", "web"), afterA, server, account), late, ""},
		"check of a later object":      {Layers(checks("v1", "ServiceAccount", "runner", "web"), afterA, "", account), late, `healthChecks`},
		"claim before its pod":         {Layers("wait: true", afterA, pending, mounts), late, `pending`},
		"claim with its pod":           {Layers("wait: true", afterA, pending+mounts, ""), "", ""},
		"source from a dependent":      {Layers("", afterA, "", "").With(sourcedFromB()), late, `GitRepository flux-system/other`},
		"check of a dependent":         {Layers(checksLayer("b"), afterA, "", ""), "error DependencyCycle", `has a health check`},
		"checks of each other":         {Layers(checksLayer("b"), checksLayer("a"), "", ""), "error DependencyCycle, error DependencyCycle", ""},
		"depends on its child":         {Layers("dependsOn: [{name: c}]", "", Kustomization("c", "./b", "prune: true"), ""), "warning DependencyCycle", `on a new cluster`},
		"child depends on its parent":  {Layers("", "", Kustomization("c", "./c", "prune: true, "+afterA), "").With(Files{"c/all.yaml": shop}), "", ""},
		"dependency without a cluster": {Files{"ks.yaml": Kustomization("infra", "./a", "prune: true") + Kustomization("b", "./a", "prune: true, dependsOn: [{name: infar}]"), "a/all.yaml": shop}, "warning DependencyMissing", `did you mean "infra"`},
		"dependency in another build":  {Files{"ks.yaml": Kustomization("a", "./a", "prune: true") + Kustomization("b", "./b", "prune: true, dependsOn: [{name: c}]"), "a/all.yaml": Kustomization("c", "./b", "prune: true"), "b/all.yaml": shop}, "", ""},
		"check in another namespace":   {Layers(checks("apps/v1", "Deployment", "server", "shop"), "", server+account, ""), "warning DependencyMissing", `in namespace web`},
		"check of another kind":        {Layers(checks("apps/v1", "StatefulSet", "server", "web"), "", server+account, ""), "warning DependencyMissing", `is a Deployment`},
		"check of an operator's pods":  {Layers(checks("apps/v1", "StatefulSet", "one", "web"), "", crd+disk, ""), "", ""},
		"check of the distribution":    {Layers(checks("apps/v1", "Deployment", "coredns", "kube-system"), "", "", ""), "", ""},
		"hook of a higher weight":      {ChartInCluster(PodOf("Job", "job"+HelmHook("pre-install", "0"), runsAs)+InWeb("ServiceAccount", "runner"+HelmHook("pre-install", "1"), ""), ""), late, ""},
		"hook with a later name":       {ChartInCluster(PodOf("Job", "job"+HelmHook("pre-install", "0"), runsAs)+InWeb("ServiceAccount", "runner"+HelmHook("pre-install", "0"), ""), ""), late, `by its name`},
		"hook with an earlier name":    {ChartInCluster(PodOf("Job", "task"+HelmHook("pre-install", "0"), runsAs)+InWeb("ServiceAccount", "runner"+HelmHook("pre-install", "0"), ""), ""), "", ""},
		"hook after the templates":     {ChartInCluster(PodOf("Job", "job"+HelmHook("post-install", "0"), runsAs)+account, ""), "", ""},
		"hooks disabled":               {ChartInCluster(PodOf("Job", "job"+HelmHook("pre-install", "0"), runsAs)+account, "install: {disableHooks: true}"), "", ""},
		"pods need a later hook":       {ChartInCluster(server+InWeb("ServiceAccount", "runner"+HelmHook("post-install", "0"), ""), ""), late, ""},
		"later hook without waiting":   {ChartInCluster(server+InWeb("ServiceAccount", "runner"+HelmHook("post-install", "0"), ""), "install: {disableWait: true}"), "", ""},
		"resource as a later hook":     {ChartInCluster(crd+Object("example.com/v1", "Disk", "one"+HelmHook("post-install", "0"), "spec: {}"), ""), "", ""},
		"same wave":                    {Synced(server+account, ""), "", ""},
		"CronJob in an earlier wave":   {Synced(Object("batch/v1", "CronJob", "c"+InWave("-1"), "spec: {schedule: '@daily', jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a}], "+runsAs+"}}}}}")+account, ""), "", ""},
		"CRD in a later wave":          {Synced(disk+strings.Replace(crd, "disks.example.com", "disks.example.com"+InWave("5"), 1), ""), "", ""},
		"Helm hook under Argo CD":      {Synced(PodOf("Job", "job"+HelmHook("pre-upgrade", "0"), runsAs)+account, ""), late, `PreSync`},
		"CRD of a later Application":   {children(""), "", ""},
		"and waves wait for them":      {children("resource.customizations.health.argoproj.io_Application: 'return hs'"), late, `disks/all.yaml`},
		"CRD of a child Application":   {operator, late, `Application argocd/operator`},
		"dry run skipped for that CRD": {operator.With(Synced(operator["apps/all.yaml"], "SkipDryRunOnMissingResource=true")), "", ""},
	})
}
