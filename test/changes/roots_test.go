package changes

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// runOnNew runs a command in the new revision, without a base. Git is taken to ignore some names.
func runOnNew(t *testing.T, files Files, ignored []string, args ...string) string {
	t.Helper()
	dir := filepath.Join(files.With(Files{".git/HEAD": "ref: refs/heads/main\n"}).Write(t), "new")
	var out strings.Builder
	cli.Run(t.Context(), cli.Env{
		Name: "portcullis", Stdout: &out, Stderr: &out, WorkingDir: dir, Lookup: func(string) (string, bool) { return "", false },
		DirFS:   func(name string) fs.FS { return os.DirFS(filepath.Join(dir, strings.TrimPrefix(name, dir))) },
		Ignored: func(context.Context, string) []string { return ignored },
	}, args)
	return out.String()
}

func pgClaim() string { return Claim("pg, namespace: web", "1Gi", "") }

func TestInitListsTheClustersOfALayout(t *testing.T) {
	app := func(name, dir string) string { return Application(name, dir, prune) }
	ks := func(name, dir string) string { return Kustomization(name, "./"+dir, "prune: true") }
	workloads := Files{
		"w/a/all.yaml": pgClaim() + ConfigMap(""), "w/copy/all.yaml": pgClaim() + ConfigMap(""),
		"w/b/all.yaml": pgClaim() + InWeb("ConfigMap", "b", "") + InWeb("ConfigMap", "c", ""),
	}
	const listed = "resources: [app.yaml]\n"
	for name, c := range map[string]struct {
		files     Files
		want      string
		conflicts int
	}{
		"Applications in several folders": {Files{"a/app.yaml": app("a", "w/a"), "b/app.yaml": app("b", "w/b")}, "", 1},
		"Applications in overlays": {Files{
			"argo/a/app.yaml": app("a", "w/a"), "argo/a/kustomization.yaml": listed, "argo/b/app.yaml": app("b", "w/b"), "argo/b/kustomization.yaml": listed,
		}, "argo [argo/a, argo/b]", 1},
		"two apps of apps": {Files{
			"argo/infra/root.yaml": app("infra", "x"), "x/a.yaml": app("a", "w/a"), "argo/teams/root.yaml": app("teams", "z"), "z/b.yaml": app("b", "w/b"),
		}, "argo [argo/infra/root.yaml, argo/teams/root.yaml]", 1},
		"a leftover beside an app of apps": {Files{"boot/root.yaml": app("root", "x"), "x/a.yaml": app("a", "w/a"), "old/b.yaml": app("b", "w/b")}, "x [boot/root.yaml]", 0},
		"folders that repeat a name": {Files{
			"eu/x/a.yaml": app("a", "w/a"), "eu/y/b.yaml": app("b", "w/b"), "us/x/a.yaml": app("a", "w/a"),
		}, "eu [eu/x/a.yaml, eu/y/b.yaml]; us/x [us/x]", 1},
		"folders that repeat their objects": {Files{"eu/a.yaml": app("a-eu", "w/a"), "us/a.yaml": app("a-us", "w/copy")}, "eu [eu]; us [us]", 0},
		"folders named like environments":   {Files{"prod/a.yaml": app("a", "w/a"), "stage/b.yaml": app("b", "w/b")}, "prod [prod]; stage [stage]", 0},
		"a chart of Applications":           {Chart(app("a", "w/a")), "charts/web charts/web", 0},
		"Flux in subfolders of environments": {Files{
			"envs/eu/x/a.yaml": ks("a", "w/a"), "envs/eu/y/b.yaml": ks("b", "w/b"),
		}, "envs/eu [envs/eu]", 1},
		"Flux in subfolders that repeat a name": {Files{
			"eu/x/a.yaml": ks("a", "w/a"), "eu/y/b.yaml": ks("b", "w/b"), "us/x/a.yaml": ks("a", "w/a"), "us/y/b.yaml": ks("b", "w/b"),
		}, "eu [eu]; us [us]", 1},
		"Flux in environments of a region": {Files{
			"clusters/eu/prod/a.yaml": ks("a-prod", "w/a"), "clusters/eu/stage/a.yaml": ks("a-stage", "w/copy"),
		}, "clusters/eu/prod [clusters/eu/prod]; clusters/eu/stage [clusters/eu/stage]", 0},
		"Flux in overlays of one base": {Files{
			"clusters/eu/base/app.yaml": ks("a", "w/a"), "clusters/eu/base/kustomization.yaml": listed,
			"clusters/eu/00/kustomization.yaml": "resources: [../base]\n", "clusters/eu/01/kustomization.yaml": "resources: [../base]\n",
		}, "clusters/eu/00 [clusters/eu/00]; clusters/eu/01 [clusters/eu/01]", 0},
		"Flux in layers": {Files{
			"flux/live/apps/a.yaml": ks("a", "w/a"), "flux/live/infra/b.yaml": ks("b", "w/c"), "w/c/all.yaml": InWeb("ConfigMap", "c", ""),
		}, "flux/live [flux/live]", 0},
		"a folder that is no environment": {Files{"argo/dev-portal/a.yaml": app("a", "w/a"), "argo/shop/b.yaml": app("b", "w/b")}, "", 1},
		"environments with longer names":  {Files{"eu-prod/a.yaml": app("a", "w/a"), "eu-stage/b.yaml": app("b", "w/b")}, "eu-prod [eu-prod]; eu-stage [eu-stage]", 0},
		"a Kustomization that is switched off": {Files{
			"clusters/eu/sync.yaml": Cluster("eu") + ks("apps", "apps"), "apps/kustomization.yaml": listed, "apps/app.yaml": InWeb("ConfigMap", "on", ""),
			"apps/dev-tools/app.yaml": ks("a", "w/a"), "apps/dev-tools/kustomization.yaml": listed,
		}, "clusters/eu [clusters/eu]", 0},
		"a flat cluster beside a bootstrapped one": {Files{
			"clusters/eu/sync.yaml": Cluster("eu"), "flux/edge/a.yaml": ks("a", "w/a"),
		}, "clusters/eu [clusters/eu]; flux/edge [flux/edge]", 0},
		"layers beside another cluster": {Files{
			"flux/apps/a.yaml": ks("a", "w/a"), "flux/infra/b.yaml": ks("b", "w/b"), "flux/edge/c.yaml": ks("c", "w/copy"),
		}, "flux/apps [flux/apps]; flux/edge [flux/edge]; flux/infra [flux/infra]", 0},
		"one environment":                          {Files{"argo/eu-staging/a.yaml": app("a", "w/a"), "argo/live/b.yaml": app("b", "w/b")}, "argo/eu-staging [argo/eu-staging]; argo/live [argo/live]", 0},
		"a file with a comment like that of build": {Files{"clusters/eu/eu_db_ks.yaml": "# Cluster: eu\n" + ks("a", "w/a")}, "clusters/eu [clusters/eu]", 0},
		"the output of build": {Files{
			"clusters/eu/sync.yaml": Cluster("eu"), "built/clusters_eu/flux-system_kustomization_flux-system.yaml": "# Cluster: clusters/eu\n" + Cluster("eu"),
		}, "clusters/eu [clusters/eu]", 0},
		"a cluster named like a sample": {Files{"clusters/docs/sync.yaml": Cluster("docs")}, "clusters/docs [clusters/docs]", 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			files := workloads.With(c.files)
			config := runOnNew(t, files, nil, "init", "--dry-run")
			var got []string
			for _, found := range regexp.MustCompile(`- name: (.*)\n(?s:.*?)paths?: (.*)`).FindAllStringSubmatch(config, -1) {
				got = append(got, found[1]+" "+found[2])
			}
			if strings.Join(got, "; ") != c.want {
				t.Errorf("want %q, got\n%s", c.want, config)
			}
			for _, text := range []string{"", config} {
				if out := runOnNew(t, files.With(Files{".portcullis.yaml": text}), nil, "validate", "."); strings.Count(out, "[OwnerConflict]") != c.conflicts {
					t.Errorf("want %d conflicts with the configuration %q, got\n%s", c.conflicts, text, out)
				}
			}
		})
	}
}

func TestARootThatNoFileHas(t *testing.T) {
	db := Files{"apps/db/pvc.yaml": pgClaim()}
	for name, v := range map[string]verdict{
		"a chart drops an Application": {
			db.With(Chart(Application("web", "apps/web", prune) + "<<" + Application("db"+finalizer, "apps/db", prune) + "|>>")).With(Files{"apps/web/a.yaml": ConfigMap("")}),
			0, `web/pg is deleted.*no longer renders Application argocd/db`, "",
		},
		"a chart beside another app of apps is named": {
			db.With(Chart(Application("web", "apps/web", prune) + "<<" + Application("db"+finalizer, "apps/db", prune) + "|>>")).
				With(Files{"apps/web/a.yaml": ConfigMap(""), "argo/root.yaml": Application("root", "argo", prune)}),
			0, `charts whose Applications are not followed.*: 1 \(charts/web\)`, anyFinding,
		},
		"the Application of a chart goes, and the chart stays": {
			db.With(Chart(Application("db"+finalizer, "apps/db", prune))).
				With(Files{"argo/all.yaml": Application("root", "argo", prune) + "<<" + Application("apps"+finalizer, "charts/web", prune) + "|>>"}),
			1, `argo/all.yaml:.*error: .*web/pg is deleted.*argocd/apps is removed`, "",
		},
		"a copied Application is taken for another cluster": {
			db.With(Files{"apps/db/a.yaml": ConfigMap(""), "a/app.yaml": Application("a", "apps/db", prune), "b/app.yaml": "<<|" + Application("b", "apps/db", prune) + ">>"}),
			0, `taken for different clusters.*: a, b;`, "",
		},
		"an Application beside an app of apps is named": {
			db.With(Files{"boot/root.yaml": Application("root", "argo", prune), "argo/a.yaml": Application("a", "apps/db", prune),
				"extra/b.yaml": "<<|" + Application("b", "apps/db", prune) + ">>"}),
			0, `checked apart from the app of apps.*: extra/b.yaml;`, "",
		},
		"a variable from a file that has a sample renames a claim": {
			Files{
				"clusters/eu/sync.yaml": Cluster("eu") + Kustomization("db", "./db", "prune: true, postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}]}"),
				"db/pvc.yaml":           Claim("'${CLAIM}', namespace: web", "1Gi", ""),
				"setup/vars.yaml":       Object("v1", "ConfigMap", "vars, namespace: flux-system", "data: {CLAIM: <<pg|other>>}"),
				"examples/vars.yaml":    Object("v1", "ConfigMap", "vars, namespace: flux-system", "data: {CLAIM: sample}"),
				"tests/vars.yaml":       Object("v1", "ConfigMap", "vars, namespace: flux-system", "data: {CLAIM: sample}"),
			},
			1, `error: .*web/pg is deleted`, "",
		},
		"Terraform's root loses its last Kustomization": {
			db.With(Files{"clusters/eu/db.yaml": "<<" + Kustomization("db", "./apps/db", "prune: true") + "|>>", "clusters/eu/own.yaml": Claim("own, namespace: web", "1Gi", "")}),
			1, `error: .*web/pg is deleted`, `web/own|flux-system/flux-system is removed`,
		},
		"a new kustomization file forgets it": {
			db.With(Files{
				"envs/eu/db.yaml": Kustomization("db", "./apps/db", "prune: true"), "envs/eu/a.yaml": ConfigMap(""), "envs/eu/kustomization.yaml": "<<|resources: [a.yaml]>>",
			}),
			1, `error: .*web/pg is deleted`, "",
		},
		"an overlay installs the root that drops itself": {
			db.With(Files{
				"boot/kustomization.yaml": "resources: [../clusters/eu/flux-system]", "clusters/eu/kustomization.yaml": "resources: [db.yaml<<, flux-system|>>]",
				"clusters/eu/flux-system/kustomization.yaml": "resources: [sync.yaml]", "clusters/eu/flux-system/sync.yaml": Cluster("eu"),
				"clusters/eu/db.yaml": Kustomization("db", "./apps/db", "prune: true"),
			}),
			1, `error: .*web/pg is deleted`, "",
		},
		"its folder is renamed": {db.With(Files{"clusters/<<eu|west>>/db.yaml": Kustomization("db", "./apps/db", "prune: true")}), 0, "", anyFinding},
	} {
		t.Run(name, v.check)
	}
}

func TestEachClusterHasTheHelmOfItsArgoCD(t *testing.T) {
	server := func(version string) string {
		return Workload("Deployment", "argocd-repo-server, namespace: argocd", "repo", "quay.io/argoproj/argocd:v"+version, "")
	}
	chart := Chart("{{ if semverCompare \"<4.0.0-0\" .Capabilities.HelmVersion.Version }}\n" + pgClaim() + "{{ end }}\n" + ConfigMap(""))
	fleet := func(prod, stage string) Files {
		files := chart.With(nil)
		for name, version := range map[string]string{"prod": prod, "stage": stage} {
			files["clusters/"+name+"/all.yaml"] = Application("root", "clusters/"+name, prune) + Application("web", "charts/web", prune) + server(version)
		}
		return files
	}
	for name, v := range map[string]verdict{
		"the first upgrade":  {fleet("3.4.6", "<<3.4.6|3.5.1>>"), 1, `clusters/stage/all.yaml.*web/pg is deleted`, "prod"},
		"the second upgrade": {fleet("<<3.4.6|3.5.1>>", "3.5.1"), 1, `clusters/prod/all.yaml.*web/pg is deleted`, "stage"},
		"an unapplied copy":  {fleet("3.4.6", "3.4.6").With(Files{"next/server.yaml": "<<|" + server("3.5.1") + ">>"}), 0, "", anyFinding},
		"files that disagree": {
			chart.With(Files{"web.yaml": Application("web", "charts/web", prune), "a/server.yaml": server("<<3.4.6|3.4.7>>"), "b/server.yaml": server("3.5.1")}),
			0, "Helm 4 is assumed", "in the base",
		},
	} {
		t.Run(name, v.check)
	}
}

func TestOfWhatGitIgnoresOnlyChartsAreRead(t *testing.T) {
	files := Flux(ConfigMap(""), "").With(Files{
		"charts/web/Chart.yaml":                  "apiVersion: v2\nname: web\nversion: 1.0.0\ndependencies: [{name: db, version: 1.0.0}]\n",
		"charts/web/charts/db/Chart.yaml":        "apiVersion: v2\nname: db\nversion: 1.0.0\n",
		"charts/web/charts/db/templates/pg.yaml": pgClaim(),
		"apps/charts/local.yaml":                 InWeb("ConfigMap", "local", ""),
	})
	out := runOnNew(t, files, []string{"apps/charts", "charts/web/charts"}, "build", ".")
	if !strings.Contains(out, "name: pg") || strings.Contains(out, "name: local") {
		t.Errorf("want the claim of the subchart and not the ignored ConfigMap, got\n%s", out)
	}
}
