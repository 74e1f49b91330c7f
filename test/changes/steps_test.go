package changes

import (
	"regexp"
	"strings"
	"testing"
)

type stepCase struct {
	files Files
	// want lists the findings about data and charts, and text is a pattern for the output.
	want, text string
}

const (
	lost, atRisk, notDeployed = "error DataLoss", "warning DataLoss", "warning ChartNotDeployed"
	afterParent               = ", dependsOn: [{name: flux-system}]"
)

func runStepCases(t *testing.T, cases map[string]stepCase) {
	t.Helper()
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			out, _ := Run(t, c.files.Write(t), "validate")
			var got []string
			for _, found := range regexp.MustCompile(`(?m): (error|warning): .* \[(DataLoss|UpdateRefused|ChartNotDeployed|SpecNotApplied|SchemaViolation)\]$`).FindAllStringSubmatch(out, -1) {
				got = append(got, found[1]+" "+found[2])
			}
			if strings.Join(got, ", ") != c.want || !regexp.MustCompile(c.text).MatchString(out) {
				t.Errorf("want %q with %q:\n%s", c.want, c.text, out)
			}
		})
	}
}

func added(text string) string { return "<<|" + text + ">>" }

func dataClaim(metadata string) string { return Claim("data, namespace: web"+metadata, "1Gi", "") }

func filler(name string) string { return Object("v1", "ConfigMap", name+", namespace: web", "") }

// fluxApps returns a cluster whose Kustomization apps applies some manifests.
func fluxApps(spec, manifests string) Files {
	return Files{
		"clusters/prod/sync.yaml": Cluster("prod") + Object("v1", "Namespace", "web", ""),
		"clusters/prod/apps.yaml": Kustomization("apps", "./apps", spec), "apps/all.yaml": filler("apps") + manifests,
	}
}

func TestFluxOldSpec(t *testing.T) {
	claim, keeps := dataClaim(""), ", annotations: {kustomize.toolkit.fluxcd.io/prune: disabled}"
	named := Claim("'<<prod|${ENV:=dev}>>', namespace: web", "1Gi", "")
	variables := func(spec string) Files {
		return fluxApps("prune: true, postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}]}"+spec, named).With(Files{
			"clusters/prod/vars.yaml": Object("v1", "ConfigMap", "vars, namespace: flux-system", "data: {A: b<<|, ENV: prod>>}"),
		})
	}
	namespaceMoves := func(written string) Files {
		return fluxApps("prune: true<<|, targetNamespace: web>>", Claim("data"+written, "1Gi", "")).With(Files{
			"apps/kustomization.yaml": "resources: [all.yaml]\n<<namespace: web|>>",
		})
	}
	runStepCases(t, map[string]stepCase{
		"prune off":               {fluxApps("prune: <<true|false>>", removed(claim)), lost, `apps.yaml:5:(?s:.*)commit the change to spec.prune first`},
		"prune off, after parent": {fluxApps("prune: <<true|false>>"+afterParent, removed(claim)), "", ""},
		"dependsOn comes late":    {fluxApps("prune: <<true|false"+afterParent+">>", removed(claim)), lost, ""},
		"prune off, suspended":    {fluxApps("prune: <<true, suspend: true|false>>", removed(claim)), "", ""},
		"suspended too late":      {fluxApps("prune: true<<|, suspend: true>>", removed(claim)), lost, "spec.suspend"},
		"prune off earlier":       {fluxApps("prune: false", removed(claim)), "", ""},
		"prune on":                {fluxApps("prune: <<false|true>>", removed(claim)), atRisk, "old spec, which does not prune"},
		"prune on, after parent":  {fluxApps("prune: <<false|true>>"+afterParent, removed(claim)), lost, ""},
		"waits for a sibling": {fluxApps("prune: <<true|false>>, dependsOn: [{name: base}]", removed(claim)).With(Files{
			"clusters/prod/base.yaml": Kustomization("base", "./base", "prune: true"), "base/all.yaml": filler("base"),
		}), atRisk, "waits for its dependencies"},
		"root applies itself": {Files{
			"clusters/prod/sync.yaml": strings.Replace(Cluster("prod"), "prune: true", "prune: <<true|false>>", 1), "clusters/prod/data.yaml": removed(claim),
		}, lost, "flux-system/flux-system"},
		"root moves its own folder": {Files{"clusters/<<a|b>>/sync.yaml": Cluster("<<a|b>>")}, "warning SpecNotApplied", "spec.path"},
		"release name in a patch": {Flux(claim, "<<releaseName: shop|>>").With(Files{"clusters/prod/apps.yaml": Kustomization("apps", "./apps",
			"prune: true"+added(", patches: [{target: {kind: HelmRelease}, patch: '- {op: add, path: /spec/releaseName, value: shop}'}]")),
		}), lost, "uninstalls the release"},
		"created with a default": {fluxApps("prune: true, postBuild: {substitute: {A: b<<|, CLASS: fast>>}}",
			added(Claim("data, namespace: web", "1Gi", "storageClassName: '${CLASS:=slow}'"))), "warning UpdateRefused", "spec.postBuild.substitute first"},
		"release of a suspended owner": {Flux(filler("web")+"{{ if .Values.data }}\n"+claim+"{{ end }}", "values: {data: <<true|false>>}").With(Files{
			"clusters/prod/apps.yaml": Kustomization("apps", "./apps", "prune: true, suspend: true"),
		}), atRisk, "stays suspended"},
		"removed beside a part that is not built": {fluxApps("", claim).With(Files{
			"clusters/prod/apps.yaml": removed(Kustomization("apps", "./apps", "prune: true")),
			"clusters/prod/blog.yaml": Kustomization("blog", "./blog", "prune: true"), "<<blog|moved>>/all.yaml": filler("blog"),
		}), lost, ""},
		"StatefulSet renamed without pruning": {fluxApps("prune: false", Database("db, namespace: web", "pg", "1Gi", "")).With(Files{
			"apps/kustomization.yaml": "resources: [all.yaml]\n" + added("namePrefix: prod-"),
		}), atRisk, "kustomization.yaml:2"},
		"old path is gone": {fluxApps("", "").With(Files{
			"clusters/prod/apps.yaml": Kustomization("apps", "./<<a|b>>", "prune: true"), "<<a|b>>/all.yaml": claim,
		}), "", ""},
		"variable in a ConfigMap":   {variables(""), lost, `vars.yaml:5:(?s:.*)ConfigMap flux-system/vars first`},
		"variable, after parent":    {variables(afterParent), "", ""},
		"variable is not replaced":  {fluxApps("prune: true<<|, postBuild: {substitute: {ENV: prod}}>>", named), "", ""},
		"no namespace in the step":  {namespaceMoves(""), "", ""},
		"unknown namespace in step": {namespaceMoves(", namespace: other"), atRisk, `"other" does not exist`},
		"forced in the step": {fluxApps("prune: true, force: true, postBuild: {substitute: {A: b<<|, CLASS: fast>>}}",
			Claim("data, namespace: web", "1Gi", "storageClassName: '<<fast|${CLASS:=slow}>>'")), lost, "replaces it by force"},
		"removed without its annotation": {fluxApps("", dataClaim(removed(keeps))).With(Files{
			"clusters/prod/apps.yaml": removed(Kustomization("apps", "./apps", "prune: true")),
		}), lost, "removes the setting"},
		"removed with a new annotation": {fluxApps("", dataClaim(added(keeps))).With(Files{
			"clusters/prod/apps.yaml": removed(Kustomization("apps", "./apps", "prune: true")),
		}), atRisk, ""},
	})
}

func TestFluxMoves(t *testing.T) {
	move := func(giver, receiver string) Files {
		return fluxApps("prune: true"+giver, removed(dataClaim(""))).With(Files{
			"clusters/prod/storage.yaml": receiver, "storage/all.yaml": filler("storage") + added(dataClaim("")),
		})
	}
	storage := func(spec string) string { return Kustomization("storage", "./storage", "prune: true"+spec) }
	const afterStorage = ", dependsOn: [{name: storage}]"
	runStepCases(t, map[string]stepCase{
		"to a sibling":            {move("", storage("")), atRisk, "takes it over first"},
		"to a dependency":         {move(afterStorage, storage("")), "", ""},
		"to a late dependency":    {move(added(afterStorage), storage("")), atRisk, ""},
		"to a dependent":          {move("", storage(", dependsOn: [{name: apps}]")), lost, "depends on the old one"},
		"to a suspended one":      {move("", storage(", suspend: true")), lost, "by itself"},
		"to a new one":            {move("", added(storage(""))), lost, "does not exist yet"},
		"to a new one, but later": {move(afterParent, added(storage(""))), atRisk, ""},
		"to a new path": {move("", Kustomization("storage", "./<<empty|storage>>", "prune: true")).With(Files{"empty/all.yaml": filler("storage")}),
			lost, "new spec"},
	})
}

func TestGitCharts(t *testing.T) {
	optional := func(condition string) string {
		return filler("web") + "{{ if " + condition + " }}\n" + dataClaim("") + "{{ end }}"
	}
	release := func(template, values, version string) Files {
		files := Flux(template, "values: "+values)
		return files.With(Files{
			"apps/web.yaml":         strings.Replace(files["apps/web.yaml"], "reconcileStrategy: Revision, ", "", 1),
			"charts/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: " + version + "\n",
		})
	}
	const same, raised = "1.0.0", "<<1.0.0|1.1.0>>"
	renamedKey := optional(".Values.<<old|new>>")
	runStepCases(t, map[string]stepCase{
		"not bumped":             {release(configMap("a: <<b|c>>"), "{}", same), notDeployed, "Chart.yaml:3"},
		"only a comment":         {release("{{/* <<a|b>> */}}\n"+configMap("a: b"), "{}", same), "", ""},
		"loss waits for a bump":  {release(filler("web")+removed(dataClaim("")), "{}", same), atRisk + ", " + notDeployed, "once the chart is deployed"},
		"new values, old chart":  {release(renamedKey, "{<<old|new>>: true}", same), lost + ", " + notDeployed, ""},
		"key renamed":            {release(renamedKey, "{<<old|new>>: true}", raised), lost, "before the new chart arrives(?s:.*)first deploy the annotation"},
		"chart takes both keys":  {release(optional("<<.Values.old|or .Values.old .Values.new>>"), "{<<old|new>>: true}", raised), lost, "commit the chart first"},
		"values have both keys":  {release(renamedKey, "{old: true<<|, new: true>>}", raised), atRisk, "commit the new values first"},
		"unrelated value":        {release(optional(".Values.old")+"<<|\n# b>>", "{old: true, a: <<1|2>>}", raised), "", ""},
		"every revision, racing": {Flux(renamedKey, "values: {<<old|new>>: true}"), atRisk, ""},
	})

	out, _ := Run(t, release(configMap("a: <<before|after>>, b: '{{ .Values.b }}'"), "{b: <<one|two>>}", same).Write(t), "diff")
	if strings.Contains(out, "data.a") || !strings.Contains(out, "data.b") {
		t.Errorf("want the change of the value, and not that of the chart:\n%s", out)
	}
}

func TestArgoSteps(t *testing.T) {
	claim := dataClaim("")
	child := func(applications, manifests string) Files {
		return Files{
			"root.yaml": application("root", "apps", prune), "apps/all.yaml": filler("root") + applications, "web/all.yaml": filler("web") + manifests,
		}
	}
	pruneOff := application("web", "web", "syncPolicy: {automated: {prune: <<true|false>>}}")
	move := func(receiver string) Files {
		return child(application("web", "web", prune)+receiver, removed(claim)).With(Files{"db/all.yaml": filler("db") + added(claim)})
	}
	rendered := func(applications, manifests string) Files {
		return child("", manifests).With(Files{
			"root.yaml": application("root", "charts/root", prune), "charts/root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n",
			"charts/root/templates/all.yaml": filler("root") + applications,
		})
	}
	set := func(spec, manifests string) Files {
		return child(Object("argoproj.io/v1alpha1", "ApplicationSet", "all, namespace: argocd", "spec: {generators: [{list: {elements: [{id: web}, {id: db}]}}], "+
			"template: {metadata: {name: '{{id}}'}, spec: "+applicationSpec("'{{id}}'", prune)+"}, "+spec+"}"), "").With(Files{
			"web/all.yaml": manifests, "web/README.md": "web", "db/all.yaml": filler("db"),
		})
	}
	runStepCases(t, map[string]stepCase{
		"folder of a rendered one, prune off": {rendered(pruneOff, removed(claim)), lost, "templates/all.yaml"},
		"folder of a rendered one, pruned":    {rendered(application("web", "web", prune), removed(claim)), lost, "web/all.yaml"},
		"folder of a rendered one, cascade":   {rendered(removed(application("web"+finalizer, "web", prune)), claim), lost, "no longer renders Application"},
		"folder of a rendered one, moved":     {rendered(application("web", "<<a|b>>", prune), "").With(Files{"<<a|b>>/all.yaml": filler("a") + claim}), "", ""},
		"left behind without its folder": {child(removed(application("team", "team", prune)), "").With(Files{
			"<<team|a>>/all.yaml": removed(application("db", "db", prune)), "<<db|b>>/all.yaml": removed(filler("db")),
		}), "warning SpecNotApplied", "argocd/db is removed from the repository"},
		"generated one becomes empty": {set("", removed(claim)), atRisk, "allowEmpty"},
		"create-only still prunes":    {set("syncPolicy: {applicationsSync: create-only}", filler("web")+removed(claim)), lost, ""},
		"prune off":                   {child(pruneOff, removed(claim)), lost, "spec.syncPolicy.automated first"},
		"no auto-sync":                {child(application("web", "web", "<<|syncPolicy: {syncOptions: [Prune=false]}>>"), removed(claim)), "", ""},
		"applied by hand":             {Files{"app.yaml": pruneOff, "web/all.yaml": filler("web") + removed(claim)}, atRisk, ""},
		"last object": {child(application("web", "<<web|db>>", prune), "").With(Files{
			"web/all.yaml": removed(claim), "web/README.md": "moved", "db/all.yaml": added(claim),
		}), "", ""},
		"last object, allowed": {child(application("web", "<<web|db>>", "syncPolicy: {automated: {prune: true, allowEmpty: true}}"), "").With(Files{
			"web/all.yaml": removed(claim), "web/README.md": "moved", "db/all.yaml": added(claim),
		}), lost, ""},
		"removed with its folder": {child(removed(application("web", "web", prune)), "").With(Files{
			"web/all.yaml": "", "<<web|other>>/claim.yaml": removed(filler("web") + claim),
		}), "", ""},
		"rendered Application": {Chart(filler("web") + "{{ if .Values.<<old|new>> }}\n" + claim + "{{ end }}").With(Files{
			"root.yaml": application("root", "charts/root", prune), "charts/root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n",
			"charts/root/templates/web.yaml": application("web", "charts/web, helm: {valuesObject: {<<old|new>>: true} }", prune),
		}), lost, "templates/web.yaml"},
		"move to a sibling": {move(application("db", "db", prune)), atRisk, "takes it over first"},
		"move to a new one": {move(added(application("db", "db", prune))), lost, "does not exist yet"},
	})
}
