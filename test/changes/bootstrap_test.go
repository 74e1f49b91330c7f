package changes

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// bootstrapped returns the cluster prod, which applies the folder db.
func bootstrapped(db string) Files {
	return Files{
		"clusters/prod/flux-system/gotk-sync.yaml": Cluster("prod"),
		"clusters/prod/db.yaml":                    Kustomization("db", "./db", "prune: true"),
		"db/all.yaml":                              Object("v1", "Namespace", "web", "") + db,
	}
}

func TestABootstrappedFolderIsAClusterWhateverPointsAtIt(t *testing.T) {
	points := func(at string) string { return Kustomization("to-"+at, "./clusters/"+at, "prune: true") }
	for name, c := range map[string]struct {
		files Files
		// want are the clusters that get the claim.
		want string
	}{
		"a copy that sorts first": {Files{"clusters/dev/flux-system/gotk-sync.yaml": Cluster("prod")}, "clusters/dev, clusters/prod"},
		"a copy with a Kustomization of the same name": {Files{
			"clusters/stage/flux-system/gotk-sync.yaml": Cluster("prod"), "clusters/stage/flux-system/kustomization.yaml": "resources: [gotk-sync.yaml]\n",
			"clusters/stage/db.yaml": Kustomization("db", "./other", "prune: true"), "other/a.yaml": InWeb("ConfigMap", "a", ""),
		}, "clusters/prod"},
		"a bootstrap of the folder above": {Files{"clusters/sync.yaml": Cluster("")}, "clusters, clusters/prod"},
		"a cluster that applies it too":   {Files{"clusters/hub/sync.yaml": Cluster("hub") + points("prod")}, "clusters/hub, clusters/prod"},
		"a chain of clusters": {Files{
			"clusters/a/sync.yaml": Cluster("a") + points("b"), "clusters/b/sync.yaml": Cluster("b") + points("prod"),
		}, "clusters/a, clusters/b, clusters/prod"},
		"two clusters that apply each other": {Files{
			"clusters/hub/sync.yaml": Cluster("hub") + points("prod"), "clusters/prod/hub.yaml": points("hub"),
		}, "clusters/hub, clusters/prod"},
		"a declared cluster is not found again": {Files{
			"clusters/hub/sync.yaml": Cluster("hub") + points("prod"), ".portcullis.yaml": "version: 1\nclusters: [{name: live, paths: [clusters/prod]}]\n",
		}, "clusters/hub, live"},
		"a shared folder without a bootstrap is no cluster": {Files{
			"clusters/prod/flux-system/gotk-sync.yaml": "", "clusters/prod/self.yaml": Kustomization("shared", "./clusters/prod", "prune: true"),
			"clusters/hub/sync.yaml": Cluster("hub") + Kustomization("shared", "./clusters/prod", "prune: true"),
		}, "clusters/hub"},
		"a base whose path an overlay patches is no cluster": {Files{
			"clusters/prod/kustomization.yaml": "resources: [flux-system/gotk-sync.yaml, db.yaml]\n",
			"clusters/eu/kustomization.yaml": "resources: [../prod]\npatches:\n- target: {kind: Kustomization, name: flux-system}\n" +
				"  patch: '- {op: replace, path: /spec/path, value: ./clusters/eu}'\n",
		}, "clusters/eu"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out := runOnNew(t, bootstrapped(pgClaim()).With(c.files), nil, "build", ".")
			var got []string
			for _, found := range regexp.MustCompile(`# Cluster: (.*)\n(?:#.*\n)*apiVersion: v1\nkind: PersistentVolumeClaim`).FindAllStringSubmatch(out, -1) {
				got = append(got, found[1])
			}
			if slices.Sort(got); strings.Join(got, ", ") != c.want {
				t.Errorf("want the claim in %s, got it in %q\n%s", c.want, got, out)
			}
		})
	}
}

func TestChangesOfAClusterThatAnotherPointsAt(t *testing.T) {
	const remote = "prune: true, kubeConfig: {secretRef: {name: prod}}"
	stage := Files{
		"clusters/stage/flux-system/gotk-sync.yaml": Cluster("prod"),
		"clusters/stage/db.yaml":                    Kustomization("db", "./other", "prune: true"), "other/a.yaml": InWeb("ConfigMap", "a", ""),
	}
	copied := Files{}
	for name, text := range stage {
		copied[name] = "<<|" + text + ">>"
	}
	removed := Files{"install/sync.yaml": "<<" + Cluster("prod") + "|>>"}
	corrected := Files{"clusters/stage/flux-system/gotk-sync.yaml": "<<" + Cluster("prod") + "|" + Cluster("stage") + ">>"}
	unbootstrapped := Files{"clusters/prod/flux-system/gotk-sync.yaml": "<<" + Cluster("prod") + "|>>"}
	hub := Files{"clusters/hub/sync.yaml": Cluster("hub") + Kustomization("prod", "./clusters/prod", remote)}
	for name, v := range map[string]verdict{
		"the copy is added":                     {bootstrapped(pgClaim()).With(copied), 0, "", anyFinding},
		"a claim goes beside the copy":          {bootstrapped("<<" + pgClaim() + "|>>").With(stage), 1, `error: .*web/pg is deleted`, ""},
		"the copy is removed":                   {bootstrapped(pgClaim()).With(removed), 0, "", anyFinding},
		"the copy is corrected":                 {bootstrapped(pgClaim()).With(corrected), 0, "", anyFinding},
		"a claim goes with the copy":            {bootstrapped("<<" + pgClaim() + "|>>").With(removed), 1, `error: .*web/pg is deleted.*it is removed`, "prunes itself"},
		"a claim goes as the copy is corrected": {bootstrapped("<<" + pgClaim() + "|>>").With(corrected), 1, `error: .*web/pg is deleted.*it is removed`, "prunes itself"},
		"the original goes and the copy stays":  {bootstrapped(pgClaim()).With(stage).With(unbootstrapped), 1, `error: .*web/pg is deleted.*prunes itself`, ""},
		"both go":                               {bootstrapped(pgClaim()).With(removed).With(unbootstrapped), 1, `error: .*web/pg is deleted.*prunes itself`, ""},
		"a hub applies the folder":              {bootstrapped(pgClaim() + "<<|" + InWeb("ConfigMap", "a", "") + ">>").With(hub), 0, "", anyFinding},
		"a claim goes below a hub":              {bootstrapped("<<" + pgClaim() + "|>>").With(hub), 1, `error: .*web/pg is deleted`, ""},
	} {
		t.Run(name, v.check)
	}
}

func TestARootThatMovesToAnotherFolder(t *testing.T) {
	const sync = "clusters/prod/flux-system/gotk-sync.yaml"
	live := func(db string) Files {
		return Files{
			"clusters/live/flux-system/gotk-sync.yaml": "<<|" + Cluster("live") + ">>",
			"clusters/live/db.yaml":                    "<<|" + Kustomization("db", db, "prune: true") + ">>",
			"other/all.yaml":                           Object("v1", "Namespace", "web", ""),
		}
	}
	edited := Files{sync: "<<" + Cluster("prod") + "|" + Cluster("live") + ">>"}
	patched := Files{"clusters/prod/flux-system/kustomization.yaml": "resources: [gotk-sync.yaml]\n<<|patches:\n" +
		"- target: {kind: Kustomization, name: flux-system}\n  patch: '- {op: replace, path: /spec/path, value: ./clusters/live}'\n>>"}
	renamed := Files{sync: "<<" + Cluster("prod") + "|>>", "clusters/prod/sync.yaml": "<<|" + Cluster("prod") + ">>", "install/sync.yaml": "<<" + Cluster("prod") + "|>>"}
	swapped := Files{
		sync: "<<" + Cluster("prod") + "|" + Cluster("live") + ">>",
		"clusters/live/flux-system/gotk-sync.yaml": "<<" + Cluster("live") + "|" + Cluster("prod") + ">>",
		"clusters/live/db.yaml":                    Kustomization("db", "./other", "prune: true"), "other/all.yaml": Object("v1", "Namespace", "web", ""),
	}
	declared := Files{".portcullis.yaml": "version: 1\nclusters: [{name: prod, paths: [clusters/prod]}]\n"}
	invalid := Files{sync: "<<" + Cluster("prod") + "|" + strings.Replace(Cluster("live"), "prune: true", "prune: 'yes'", 1) + ">>"}
	broken := Files{"clusters/prod/kustomization.yaml": "<<|resources: [flux-system/gotk-sync.yaml, db.yaml, gone.yaml]>>"}
	release := Object("helm.toolkit.fluxcd.io/v2", "HelmRelease", "web, namespace: default",
		"spec: {interval: 1h, chart: {spec: {chart: ./chart, sourceRef: {kind: GitRepository, name: flux-system, namespace: flux-system}}}}")
	const listed = "resources: [flux-system/gotk-sync.yaml, db.yaml, web.yaml]\n" +
		"patches:\n- target: {kind: HelmRelease}\n  patch: '- {op: add, path: /spec/values, value: {host: a}}'\n"
	completed := Files{
		"chart/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n", "chart/templates/all.yaml": `# {{ required "set host" .Values.host }}`,
		"clusters/prod/web.yaml": release, "clusters/prod/kustomization.yaml": listed,
		"clusters/live/web.yaml": "<<|" + release + ">>", "clusters/live/kustomization.yaml": "<<|" + listed + ">>",
	}
	slower := Files{"clusters/live/db.yaml": "<<|" + Kustomization("db", "./db", "prune: true, timeout: 5m") + ">>"}
	sourceless := Files{sync: "<<" + Cluster("prod") + "|" + Kustomization("flux-system", "./clusters/live", "prune: true") + ">>"}
	named := func(claim string) Files {
		db := func(name string) string {
			return Object("v1", "ConfigMap", "settings, namespace: flux-system", "data: {claim: "+name+"}") +
				Kustomization("db", "./db", "prune: true, postBuild: {substituteFrom: [{kind: ConfigMap, name: settings}]}")
		}
		return bootstrapped(strings.Replace(pgClaim(), "name: pg", "name: '${claim}'", 1)).With(live("./db")).With(Files{
			"clusters/prod/db.yaml": db("pg"), "clusters/live/db.yaml": "<<|" + db(claim) + ">>",
		})
	}
	prod := bootstrapped(pgClaim())
	for name, v := range map[string]verdict{
		"the old files are kept":                   {prod.With(live("./db")).With(edited), 0, "", anyFinding},
		"the new folder lacks the claim":           {prod.With(live("./other")).With(edited), 1, `error: .*web/pg is deleted`, "prunes itself"},
		"a declared cluster moves":                 {prod.With(live("./db")).With(edited).With(declared), 0, "", anyFinding},
		"it moves away from the claim":             {prod.With(live("./other")).With(edited).With(declared), 1, `error: .*web/pg is deleted`, "prunes itself"},
		"the old folder is invalid":                {prod.With(live("./db")).With(invalid), 1, `prod/flux-system/gotk-sync.yaml.*error: .*spec.prune`, ""},
		"the old folder does not build":            {prod.With(live("./db")).With(edited).With(broken), 1, `error: .*"gone.yaml" not found`, ""},
		"a patch completes a release":              {prod.With(live("./db")).With(edited).With(completed), 0, "", anyFinding},
		"a child differs harmlessly":               {prod.With(live("./db")).With(edited).With(slower), 0, "", anyFinding},
		"the variables are the same":               {named("pg").With(edited), 0, "", anyFinding},
		"the variables rename the claim":           {named("other").With(edited), 1, `error: .*web/pg is deleted.*replaced by`, ""},
		"the old folder drops the source":          {prod.With(live("./db")).With(sourceless), 1, `error: .*prunes GitRepository.*SpecNotApplied`, ""},
		"a patch names a folder that is missing":   {prod.With(patched), 2, `"clusters/live" not found`, ""},
		"two roots swap their folders":             {prod.With(swapped), 1, `error: .*web/pg is deleted`, ""},
		"a patch moves it":                         {prod.With(live("./db")).With(patched), 0, "", anyFinding},
		"a patch moves it away from the claim":     {prod.With(live("./other")).With(patched), 1, `error: .*web/pg is deleted`, ""},
		"its file is renamed as a copy is removed": {prod.With(renamed), 0, "", anyFinding},
	} {
		t.Run(name, v.check)
	}
}
