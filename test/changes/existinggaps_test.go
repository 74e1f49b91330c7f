package changes

import (
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// wikiApplication is the Application that each app of apps of these tests declares.
const wikiApplication = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: wiki, namespace: argocd}
spec:
  project: default
  destination: {name: in-cluster, namespace: web}
  syncPolicy: {automated: {prune: true}, syncOptions: [CreateNamespace=true]}
  source:
    repoURL: https://git.example.com/fleet.git
    path: charts/wiki
    helm: {valueFiles: [../../overrides/wiki.yaml]}
`

func wikiChart() Files {
	return Files{
		"charts/wiki/Chart.yaml":           "{apiVersion: v2, name: wiki, version: 1.0.0}",
		"charts/wiki/values.yaml":          "claim: pages",
		"charts/wiki/templates/claim.yaml": Claim("'{{ .Values.claim }}'", "1Gi", ""),
		"overrides/wiki.yaml":              "{}",
	}
}

// rootChart returns an app of apps that fails to render unless its values have the key "wiki".
func rootChart() Files {
	return Files{
		"root/Chart.yaml":          "{apiVersion: v2, name: root, version: 1.0.0}",
		"root/templates/wiki.yaml": "{{ if .Values.wiki.enabled }}\n" + wikiApplication + "{{ end }}",
	}
}

// undeclaredRoots returns the repositories that only need a .portcullis.yaml.
func undeclaredRoots() map[string]Files {
	return map[string]Files{
		"a root chart whose values are elsewhere": rootChart().With(Files{
			"settings/prod.yaml": "wiki: {enabled: true}",
		}),
		"a root chart whose defaults install nothing": rootChart().With(Files{
			"root/values.yaml":   "wiki: {enabled: false}",
			"settings/prod.yaml": "{wiki: {enabled: true}, region: north}",
		}),
		"a root chart with shared values": rootChart().With(Files{
			"root/templates/region.yaml": "# {{ .Values.region.name }}",
			"root/values-common.yaml":    "region: {name: north}",
			"root/values-prod.yaml":      "wiki: {enabled: true}",
		}),
		"a root chart that is declared for another environment": rootChart().With(Files{
			"root/values-dev.yaml":  "wiki: {enabled: false}",
			"root/values-prod.yaml": "wiki: {enabled: true}",
			".portcullis.yaml": `version: 1
clusters: [{name: dev, rootCharts: [{path: root, valuesFiles: [root/values-dev.yaml]}]}]`,
		}),
		"a root chart with unused values files": rootChart().With(Files{
			"root/values.yaml":      "wiki: {enabled: false}",
			"root/values-dev.yaml":  "wiki: {enabled: false}",
			"root/values-prod.yaml": "wiki: {enabled: true}",
		}),
	}
}

// unknownAppsOfApps returns a repository for each reason why the Application wiki is unknown in both revisions.
func unknownAppsOfApps() map[string]Files {
	const source = "{repoURL: '" + ownURL + "', path: 'charts/wiki', helm: {valueFiles: ['../../overrides/wiki.yaml']}}"

	repositories := undeclaredRoots()
	repositories["a declared root chart that fails"] = rootChart().With(Files{
		".portcullis.yaml": "{version: 1, clusters: [{name: prod, rootCharts: [{path: root}]}]}",
	})
	repositories["an installed chart that fails"] = rootChart().With(Files{
		"root.yaml": Application("root", "root", prune),
	})
	repositories["a dependency that is not available"] = rootChart().With(Files{
		"root.yaml": Application("root", "root", prune),
		"root/Chart.yaml": `{apiVersion: v2, name: root, version: 1.0.0,
  dependencies: [{name: common, version: 1.0.0, repository: "https://charts.example.com"}]}`,
	})
	repositories["a chart that is not available"] = Files{
		"root.yaml": Object("argoproj.io/v1alpha1", "Application", "root, namespace: argocd", `spec:
  project: default
  destination: {name: in-cluster, namespace: argocd}
  source:
    repoURL: https://charts.example.com
    chart: argocd-apps
    targetRevision: 2.0.0
    helm: {valuesObject: {applications: {wiki: {source: `+source+`}}}}`),
	}
	repositories["a plugin"] = Files{
		"root.yaml":     Application("root", "root, plugin: {name: cue}", prune),
		"root/wiki.cue": "spec: source: " + source,
	}
	repositories["Jsonnet"] = Files{
		"root.yaml":         Application("root", "root", prune),
		"root/wiki.jsonnet": "{spec: {source: " + source + "}}",
	}

	return repositories
}

func TestAnEditBelowAnUnknownAppOfAppsDoesNotPass(t *testing.T) {
	edits := map[string]Files{
		"a default":          {"charts/wiki/values.yaml": "claim: <<pages|files>>"},
		"a deleted template": {"charts/wiki/templates/cache.yaml": "<<" + Claim("cache", "1Gi", "") + "|>>"},
		"a values file":      {"overrides/wiki.yaml": "claim: <<pages|files>>"},
	}

	for reason, repository := range unknownAppsOfApps() {
		for name, edit := range edits {
			t.Run(reason+"/"+name, verdict{
				files: repository.With(wikiChart()).With(edit),
				code:  cli.ExitFailure,
				has:   "changed, but not compared: ",
			}.check)
		}
	}
}

func TestAnUnrelatedEditBesideAnUnknownAppOfAppsPasses(t *testing.T) {
	edits := Files{
		"charts/wiki/README.md":    "<<old|new>>",
		"charts/wiki/values.yaml":  "claim: pages # <<old|new>>",
		"charts/wiki/tests/a.yaml": "suite: <<old|new>>",
		"ansible/hosts.yaml":       "all: <<old|new>>",
		"tools/settings.yaml":      InWeb("ConfigMap", "settings", "data: {color: <<red|blue>>}"),
	}

	for reason, repository := range unknownAppsOfApps() {
		t.Run(reason, verdict{files: repository.With(wikiChart()).With(edits), code: cli.ExitOK}.check)
	}
}

func TestAnEditOfTheValuesOfAnUndeclaredRootChartDoesNotPass(t *testing.T) {
	files := rootChart().With(wikiChart()).With(Files{"settings/prod.yaml": "wiki: {enabled: <<true|false>>}"})

	verdict{files: files, code: cli.ExitFailure, has: "not compared: new/settings/prod.yaml"}.check(t)
}

func TestThePrintedConfigurationRevealsALossBelowARootChart(t *testing.T) {
	for name, repository := range undeclaredRoots() {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			files := repository.With(wikiChart()).With(Files{"charts/wiki/values.yaml": "claim: <<pages|files>>"})
			advice, _ := Run(t, files.Write(t), "validate")
			files[".portcullis.yaml"] = regexp.MustCompile(`\{version: 1.*\}`).FindString(advice)

			out, code := Run(t, files.Write(t), "validate")

			g.Expect(Findings(out)).To(Equal("error DataLoss"), advice+out)
			g.Expect(code).To(Equal(1))
		})
	}
}

func TestAnEditOfAPartThatNeitherRevisionChecksDoesNotPass(t *testing.T) {
	const locked = "\x00GITCRYPT\x00<<a|b>>"
	claim := Claim("<<pages|files>>, namespace: web", "1Gi", "")

	for name, files := range map[string]Files{
		"a locked manifest": Manifests(Files{"apps/secret.yaml": locked}),
		"a locked values file": Chart(ConfigMap("a: b")).With(Files{
			"web.yaml":               Application("web", "charts/web, helm: {valueFiles: [secret.yaml]}", prune),
			"charts/web/secret.yaml": locked,
		}),
		"an unknown kind of Flux": Manifests(Files{
			"apps/a.yaml": Object("source.toolkit.fluxcd.io/v1", "Mirror", "a, namespace: web", "spec: {url: <<a|b>>}"),
		}),
		"a file that is too large": Manifests(Files{
			"apps/kustomization.yaml": "resources: [all.yaml]",
			"apps/all.yaml":           claim + "# " + strings.Repeat("x", 16<<20),
		}),
		"the input of a Kustomize plugin": Manifests(Files{
			"apps/kustomization.yaml": "generators: [plugin.yaml]",
			"apps/plugin.yaml":        Object("example.com/v1", "Claims", "claims", "file: claims.txt"),
			"apps/claims.txt":         "<<pages|files>>",
		}),
		"a patch of a remote file": Manifests(Files{
			"apps/kustomization.yaml": "{resources: ['https://example.com/all.yaml'], patches: [{path: patch.yaml}]}",
			"apps/patch.yaml":         Claim("pages", "<<2Gi|1Gi>>", ""),
		}),
		"a patch of a chart that is not available": {
			"web.yaml": Application("web", "apps", prune),
			"apps/kustomization.yaml": "helmCharts: [{name: wiki, repo: 'https://charts.example.com', version: 1.0.0}]\n" +
				"patches: [{path: patch.yaml}]",
			"apps/patch.yaml": Claim("pages", "<<2Gi|1Gi>>", ""),
		},
		"a folder whose path has a variable": {
			"clusters/prod/sync.yaml": Cluster("prod") + Kustomization("apps", "'./apps/${STAGE}'", "prune: true"),
			"apps/prod/claim.yaml":    claim,
		},
		"a folder with other YAML": Manifests(Files{"apps/notes.yaml": "owner: web", "apps/claim.yaml": claim}),
		"a build that fails": Manifests(Files{
			"apps/kustomization.yaml": "{resources: [claim.yaml], patches: [{path: patch.yaml}]}",
			"apps/patch.yaml":         ConfigMap("a: b"),
			"apps/claim.yaml":         claim,
		}),
		"a chart below a build that fails": ChartInCluster(claim, "").With(Files{
			"apps/kustomization.yaml": "{resources: [web.yaml], patches: [{path: patch.yaml}]}",
			"apps/patch.yaml":         ConfigMap("a: b"),
		}),
		"a chart whose path has a variable": Chart(claim).With(Files{
			"clusters/prod/sync.yaml": Cluster("prod") +
				Kustomization("apps", "./apps", "prune: true, postBuild: {substituteFrom: [{kind: Secret, name: vars}]}"),
			"apps/web.yaml": strings.Replace(HelmRelease("web", ""), "./charts/web", "'./charts/${APP}'", 1),
		}),
		"a chart that needs lookup": ChartInCluster(`{{ (lookup "v1" "Secret" "web" "db").data.key | b64dec }}`+"\n"+claim, ""),
		"a chart that needs unknown values": ChartInCluster(
			`# {{ required "set it" .Values.key }}`+"\n"+claim, "valuesFrom: [{kind: Secret, name: values}]"),
		"a chart of a helmfile": Chart(claim).With(Files{
			"helmfile.yaml": "releases:\n  - name: web\n    chart: ./charts/web\n",
		}),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := NewWithT(t)

			out, code := Run(t, files.Write(t), "validate")

			g.Expect(code).NotTo(Equal(cli.ExitOK), out)
			g.Expect(out).NotTo(ContainSubstring("without a visible effect"))
		})
	}
}

func TestAPathThatIsOnlyAVariableBlocksNoOtherEdit(t *testing.T) {
	files := Files{
		"clusters/prod/sync.yaml": Cluster("prod") + Kustomization("apps", "'${FOLDER}'", "prune: true"),
		"scripts/deploy.sh":       "echo <<old|new>>",
	}

	verdict{files: files, code: cli.ExitOK}.check(t)
}
