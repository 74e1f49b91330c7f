package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestFluxOldSpec(t *testing.T) {
	claim, keeps := dataClaim(""), ", annotations: {kustomize.toolkit.fluxcd.io/prune: disabled}"
	named := Claim("'<<prod|${ENV:=dev}>>', namespace: web", "1Gi", "")
	variables := func(spec string) Files {
		return fluxApps("prune: true, postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}]}"+spec, named).With(Files{
			"clusters/prod/vars.yaml": Object("v1", "ConfigMap", "vars, namespace: flux-system", "data: {A: b<<|, ENV: prod>>}"),
		})
	}
	runStepCases(t, map[string]outcome{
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
		}), lost, "waits for its dependencies"},
		"root applies itself": {Files{
			"clusters/prod/sync.yaml": strings.Replace(Cluster("prod"), "prune: true", "prune: <<true|false>>", 1), "clusters/prod/data.yaml": removed(claim),
		}, lost, "flux-system/flux-system"},
		"release name in a patch": {Flux(claim, "<<releaseName: shop|>>").With(Files{"clusters/prod/apps.yaml": Kustomization("apps", "./apps",
			"prune: true"+added(", patches: [{target: {kind: HelmRelease}, patch: '- {op: add, path: /spec/releaseName, value: shop}'}]")),
		}), lost, "uninstalls the release"},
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
		"variable in a ConfigMap": {variables(""), lost, `vars.yaml:5:(?s:.*)ConfigMap flux-system/vars first`},
		"variable, after parent":  {variables(afterParent), "", ""},
		"forced in the step": {fluxApps("prune: true, force: true, postBuild: {substitute: {A: b<<|, CLASS: fast>>}}",
			Claim("data, namespace: web", "1Gi", "storageClassName: '<<fast|${CLASS:=slow}>>'")), lost, "replaces it by force"},
		"removed without its annotation": {fluxApps("", dataClaim(removed(keeps))).With(Files{
			"clusters/prod/apps.yaml": removed(Kustomization("apps", "./apps", "prune: true")),
		}), lost, "removes the setting"},
		"removed with a new annotation": {fluxApps("", dataClaim(added(keeps))).With(Files{
			"clusters/prod/apps.yaml": removed(Kustomization("apps", "./apps", "prune: true")),
		}), lost, "nothing ensures that .* applies the new setting"},
	})
}

func TestArgoSteps(t *testing.T) {
	claim := dataClaim("")
	child := func(applications, manifests string) Files {
		return Files{
			"root.yaml": Application("root", "apps", prune), "apps/all.yaml": filler("root") + applications, "web/all.yaml": filler("web") + manifests,
		}
	}
	pruneOff := Application("web", "web", "syncPolicy: {automated: {prune: <<true|false>>}}")
	move := func(receiver string) Files {
		return child(Application("web", "web", prune)+receiver, removed(claim)).With(Files{"db/all.yaml": filler("db") + added(claim)})
	}
	rendered := func(applications, manifests string) Files {
		return child("", manifests).With(Files{
			"root.yaml": Application("root", "charts/root", prune), "charts/root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n",
			"charts/root/templates/all.yaml": filler("root") + applications,
		})
	}
	set := func(spec, manifests string) Files {
		return child(Object("argoproj.io/v1alpha1", "ApplicationSet", "all, namespace: argocd", "spec: {generators: [{list: {elements: [{id: web}, {id: db}]}}], "+
			"template: {metadata: {name: '{{id}}'}, spec: "+ApplicationSpec("'{{id}}'", prune)+"}, "+spec+"}"), "").With(Files{
			"web/all.yaml": manifests, "web/README.md": "web", "db/all.yaml": filler("db"),
		})
	}
	runStepCases(t, map[string]outcome{
		"folder of a rendered one, prune off": {rendered(pruneOff, removed(claim)), lost, "templates/all.yaml"},
		"folder of a rendered one, pruned":    {rendered(Application("web", "web", prune), removed(claim)), lost, "web/all.yaml"},
		"folder of a rendered one, cascade":   {rendered(removed(Application("web"+finalizer, "web", prune)), claim), lost, "no longer renders Application"},
		"folder of a rendered one, moved":     {rendered(Application("web", "<<a|b>>", prune), "").With(Files{"<<a|b>>/all.yaml": filler("a") + claim}), "", ""},
		"left behind without its folder": {child(removed(Application("team", "team", prune)), "").With(Files{
			"<<team|a>>/all.yaml": removed(Application("db", "db", prune)), "<<db|b>>/all.yaml": removed(filler("db")),
		}), "warning SpecNotApplied", "argocd/db is removed from the repository"},
		"generated one becomes empty": {set("", removed(claim)), atRisk, "allowEmpty"},
		"create-only still prunes":    {set("syncPolicy: {applicationsSync: create-only}", filler("web")+removed(claim)), lost, ""},
		"prune off":                   {child(pruneOff, removed(claim)), lost, "spec.syncPolicy.automated first"},
		"no auto-sync":                {child(Application("web", "web", "<<|syncPolicy: {syncOptions: [Prune=false]}>>"), removed(claim)), "", ""},
		"applied by hand":             {Files{"app.yaml": pruneOff, "web/all.yaml": filler("web") + removed(claim)}, atRisk, ""},
		"last object": {child(Application("web", "<<web|db>>", prune), "").With(Files{
			"web/all.yaml": removed(claim), "web/README.md": "moved", "db/all.yaml": added(claim),
		}), "", ""},
		"last object, allowed": {child(Application("web", "<<web|db>>", "syncPolicy: {automated: {prune: true, allowEmpty: true}}"), "").With(Files{
			"web/all.yaml": removed(claim), "web/README.md": "moved", "db/all.yaml": added(claim),
		}), lost, ""},
		"removed with its folder": {child(removed(Application("web", "web", prune)), "").With(Files{
			"web/all.yaml": "", "<<web|other>>/claim.yaml": removed(filler("web") + claim),
		}), "", ""},
		"rendered Application": {Chart(filler("web") + "{{ if .Values.<<old|new>> }}\n" + claim + "{{ end }}").With(Files{
			"root.yaml": Application("root", "charts/root", prune), "charts/root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n",
			"charts/root/templates/web.yaml": Application("web", "charts/web, helm: {valuesObject: {<<old|new>>: true} }", prune),
		}), lost, "templates/web.yaml"},
		"move to a sibling": {move(Application("db", "db", prune)), lost, "takes it over first"},
		"move to a new one": {move(added(Application("db", "db", prune))), lost, "does not exist yet"},
	})
}

// The law: whichever owners have applied the commit, the values that a resource reads at that moment keep its data.
func TestValuesThatMoveBetweenOwners(t *testing.T) {
	const watched, afterA, afterB = ", labels: {reconcile.fluxcd.io/watch: Enabled}", "dependsOn: [{name: a}]", "dependsOn: [{name: b}]"
	source := func(name, value string) string { return InWeb("ConfigMap", name, "data: {values.yaml: '{"+value+"}'}") }
	gives, takes := source("one"+watched, removed("data: true")), source("two"+watched, added("data: true"))
	release := func(specA, specB, a, b, spec string) Files {
		return Layers(specA, specB, a, b).With(Chart(filler("web") + onlyIf(".Values.data", dataClaim("")))).With(Files{"clusters/prod/web.yaml": HelmRelease("web", spec)})
	}
	const both = "valuesFrom: [{kind: ConfigMap, name: one}, {kind: ConfigMap, name: two}]"
	const optional = "valuesFrom: [{kind: ConfigMap, name: one}, {kind: ConfigMap, name: two, optional: true}]"
	variable := func(name, entry string) string {
		return Object("v1", "ConfigMap", name+", namespace: flux-system", "data: {A: b, "+entry+"}")
	}
	variables := func(spec string) Files {
		return Layers("", "", variable("one", removed("ENV: prod")), variable("two", added("ENV: prod"))).With(Files{
			"apps/all.yaml": Claim("'${ENV:=dev}', namespace: web", "1Gi", ""),
			"clusters/prod/web.yaml": Kustomization("apps", "./apps",
				"prune: true, postBuild: {substituteFrom: [{kind: ConfigMap, name: one}, {kind: ConfigMap, name: two}]}, "+spec),
		})
	}
	runStepCases(t, map[string]outcome{
		"siblings":             {release("", "", gives, takes, both), lost, `a/all.yaml:\d+:.*commit the change to ConfigMap web/two first`},
		"receiver comes first": {release(afterB, "", gives, takes, both), "", ""},
		"giver comes first":    {release("", afterA, gives, takes, both), lost, ""},
		"one owner":            {release("", "", gives+takes, "", both), "", ""},
		"copied":               {release("", "", source("one"+watched, "data: true<<|, a: 1>>"), takes, both), "", ""},
		"not watched":          {release("", "", source("one", removed("data: true")), takes, both), atRisk, "next reconciled"},
		"new optional source":  {release("", "", gives, added(source("two", "data: true")), optional), atRisk, "values of ConfigMap two"},
		"into the spec":        {release("", "", gives, "", "valuesFrom: [{kind: ConfigMap, name: one}]\n  "+added("values: {data: true}")), lost, "without that to its spec"},
		"out of the spec":      {release("", "", "", takes, "valuesFrom: [{kind: ConfigMap, name: two}]\n  "+removed("values: {data: true}")), lost, "ConfigMap web/two first"},
		"into a new source":    {release("", "", "", added(source("two", "data: true")), "<<values: {data: true}|valuesFrom: [{kind: ConfigMap, name: two}]>>"), "", ""},
		"variable":             {variables(""), lost, ""},
		"variable, waiting":    {variables(afterB), "", ""},
	})
}

func TestHowAStepDestroys(t *testing.T) {
	class := func(force, metadata, final string) Files {
		return fluxApps("prune: true, force: "+force+", postBuild: {substitute: {A: b"+added(", CLASS: "+final)+"}}",
			Claim("data, namespace: web"+metadata, "1Gi", "storageClassName: '<<fast|${CLASS:=slow}>>'"))
	}
	const pruneOff = "prune: <<true|false>>"
	patched := Kustomization("apps", "./apps", "prune: true"+added(", patches: [{target: {kind: HelmRelease}, patch: '- {op: add, path: /spec/values, value: {data: true}}'}]"))
	runStepCases(t, map[string]outcome{
		"without force":         {class("false", "", "fast"), "", ""},
		"force goes too late":   {class("<<true|false>>", "", "fast"), lost, "replaces it by force"},
		"only created":          {class("true", createOnly, "fast"), "", ""},
		"forced in the end too": {class("true", "", "other"), lost, "the force setting then deletes it"},
		"the claim itself":      {fluxApps(pruneOff, removed(dataClaim(""))), lost, ", and deletes it;"},
		"its release":           {fluxApps(pruneOff, removed("---\n"+HelmRelease("web", ""))).With(Chart(dataClaim(""))), lost, ", and deletes HelmRelease web/web;"},
		"values in a patch":     {Flux(filler("web")+onlyIf(".Values.data", dataClaim("")), removed("values: {data: true}")).With(Files{"clusters/prod/apps.yaml": patched}), lost, "spec.patches"},
		"handed over first":     {Layers("dependsOn: [{name: b}]"+added(", commonMetadata: {labels: {a: b}}"), "", removed(dataClaim("")), added(dataClaim(""))), "", ""},
	})
}
