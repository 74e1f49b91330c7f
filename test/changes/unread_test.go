package changes

import (
	"strings"
	"testing"
)

// The search for manifests leaves out charts and hidden folders, but Argo CD reads any folder that an Application names.
func TestAFolderOfAnApplicationIsReadWhereverItIs(t *testing.T) {
	for _, folder := range []string{"apps/web", "charts/web/extra", "charts/web/extra/deep", ".deploy/web", ".web"} {
		files := Chart(ConfigMap("a: b")).With(Files{
			"root.yaml":            Application("web", folder, "syncPolicy: {automated: {prune: true}}"),
			folder + "/claim.yaml": Claim("<<data|other>>", "1Gi", ""),
		})
		t.Run(folder, verdict{files, 1, `error: .*web/data .*\[DataLoss\]`, ""}.check)
	}
}

func TestAnEditDoesNotReachTheSamePathOfAnotherRepository(t *testing.T) {
	for url, want := range map[string]int{"https://git.example.com/team/other.git": 0, "https://mirror.example.com/fleet.git": 2} {
		t.Run(url, func(t *testing.T) {
			t.Parallel()
			tenant := Object("source.toolkit.fluxcd.io/v1", "GitRepository", "tenant, namespace: flux-system", "spec: {interval: 1m, url: '"+url+"'}") +
				strings.Replace(Kustomization("tenant", "./deploy", "prune: true"), "name: flux-system}", "name: tenant}", 1)
			out, code := Run(t, Files{
				".git/HEAD": "ref: refs/heads/main\n", ".git/config": "[remote \"origin\"]\nurl = https://git.example.com/fleet.git\n",
				"clusters/prod/sync.yaml": Cluster("prod") + Object("v1", "Namespace", "web", "") + Kustomization("own", "./deploy/own", "prune: true") + tenant,
				"deploy/own/a.yaml":       InWeb("ConfigMap", "a", "data: {a: <<b|c>>}"),
			}.Write(t), "validate")
			if code != want {
				t.Errorf("exit code %d, want %d:\n%s", code, want, out)
			}
		})
	}
}
