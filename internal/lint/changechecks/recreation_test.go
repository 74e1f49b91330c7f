package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestHelmRecreates(t *testing.T) {
	const (
		changed = "values: {a: <<1|2>>}"
		loss    = "error DataLoss"
	)
	hookClaim := func(more string) string {
		return Claim("data"+annotations("helm.sh/hook: 'pre-install,pre-upgrade'"+more), "1Gi", "")
	}
	expectOutcomes(t, map[string]outcome{
		"claim named by revision":    {Flux(Claim("'data-{{ .Release.Revision }}'", "1Gi", ""), changed), loss, "name differs"},
		"hook claim":                 {Flux(hookClaim(""), changed), loss, "its volume: it is a hook that Helm deletes in every upgrade"},
		"install hook of a new name": {Flux(Claim("data"+annotations("helm.sh/hook: pre-install"), "1Gi", ""), "<<|releaseName: shop>>"), loss, "deletes in an install"},
		"new hook claim":             {Flux("<<|"+hookClaim("")+">>", ""), "warning RecreatedOnSync", ""},
		"scratch hook claim":         {Flux(hookClaim(", helm.sh/hook-delete-policy: 'before-hook-creation,hook-succeeded'"), changed), "", ""},
		"upgrade hooks disabled":     {Flux(hookClaim(""), "upgrade: {disableHooks: true}\n  "+changed), "", ""},
		"Helm keeps a hook CRD":      {Flux(strings.Replace(CRD("example.com", ""), "disks.example.com", "disks.example.com"+annotations("helm.sh/hook: 'pre-install,pre-upgrade'"), 1), changed), "", ""},
	})
}

func TestWhenHelmRunsAHookAgain(t *testing.T) {
	hook := func(events, more string) string {
		return dataClaim(annotations("helm.sh/hook: '" + events + "'" + more))
	}
	const always, changed, renamed = "pre-install,pre-upgrade", "values: {a: <<1|2>>}", "<<|releaseName: shop>>"
	byVersion := func(spec string) Files {
		release := strings.Replace(HelmRelease("web", spec), "reconcileStrategy: Revision, ", "", 1)
		return Flux(hook(always, ""), "").With(Files{"apps/web.yaml": release, "apps/more.yaml": filler("<<a|b>>")})
	}
	runStepCases(t, map[string]outcome{
		"every commit":                  {Flux(hook(always, ""), "").With(Files{"apps/more.yaml": filler("<<a|b>>")}), lost, ""},
		"no upgrade":                    {byVersion(""), "", ""},
		"upgrade":                       {byVersion(changed), lost, ""},
		"suspended":                     {Flux(hook(always, ""), "suspend: true\n  "+changed), "", ""},
		"perhaps never run":             {Flux(hook("pre-upgrade", ""), changed), atRisk, "first upgrade"},
		"becomes a hook":                {Flux("<<"+dataClaim("")+"|"+hook(always, "")+">>", ""), lost, ""},
		"kept at install":               {Flux(hook("pre-install", ", helm.sh/hook-delete-policy: hook-failed"), renamed), "", ""},
		"not run by an install":         {Flux(hook("pre-upgrade", ""), renamed), "", ""},
		"a kept claim becomes a hook":   {Flux("<<"+dataClaim(keep)+"|"+hook(always, "")+">>", ""), lost, "every upgrade"},
		"installed by another resource": {Flux(hook("pre-install", ""), "").With(Files{"apps/web.yaml": HelmRelease("<<web|shop>>", "")}), lost, "deletes in an install"},
		"a random name at install":      {Flux(Claim("'data-{{ randNumeric 9 }}'"+annotations("helm.sh/hook: pre-install"), "1Gi", ""), renamed), "", ""},
		"the base does not render": {Flux(removed(`{{ fail "no" }}`)+hook(always, ""), "").With(Files{
			"apps/data.yaml": removed(dataClaim(annotations("kustomize.toolkit.fluxcd.io/prune: disabled"))),
		}), "", "NotCompared"},
		"deleted after an install": {Flux("<<"+dataClaim(keep)+"|"+hook("pre-install", ", helm.sh/hook-delete-policy: hook-succeeded")+">>", renamed), lost, "deletes in an install"},
	})
}

func TestACommitDoesNotUpgradeAChartFromElsewhere(t *testing.T) {
	files := Manifests(Files{
		"vendor/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n", "vendor/web/templates/all.yaml": dataClaim(annotations("helm.sh/hook: 'pre-install,pre-upgrade'")),
		"apps/web.yaml":  strings.NewReplacer("./charts/web", "web, version: 1.0.0", "GitRepository", "HelmRepository").Replace(HelmRelease("web", "")),
		"apps/more.yaml": filler("<<a|b>>"),
	})
	if out, _ := Run(t, files.Write(t), "validate", "--charts", "new/vendor"); strings.Contains(out, "DataLoss") || !strings.Contains(out, "1 unchanged") {
		t.Errorf("want the release unchanged:\n%s", out)
	}
}

func TestWhichObjectASyncRecreates(t *testing.T) {
	hook, other := dataClaim(HelmHook("pre-install,pre-upgrade", "0")), ConfigMap("a: <<b|c>>")
	// Two roots have a claim of one name, and only the live object of the second has the options.
	namesakes := Files{
		"a.yaml": Application("a", "a", prune), "a/all.yaml": dataClaim("") + filler("a"),
		"b.yaml": Application("b", "b", prune), "b/all.yaml": dataClaim(removed(SyncOptions("Force=true,Replace=true"))) + other,
	}
	runStepCases(t, map[string]outcome{
		"only a hook changes": {Argo(hook+Job("j"+HelmHook("pre-upgrade", "0"), ""), "web", prune), lost, "it is a hook"},
		"a generated name":    {Argo(strings.Replace(hook, "{name: data", "{generateName: data-", 1)+other, "web", prune), "", ""},
		"a new Application": {Argo(hook+other, "web", prune).With(Files{
			"apps/web.yaml": filler("root") + removed(dataClaim(SyncOptions("Prune=false"))) + added(Application("web", "charts/web", prune)),
		}), lost, "a hook that Argo CD deletes"},
		"one of two namesakes": {namesakes, lost, "b/all.yaml:.*Force=true with Replace=true"},
	})
}
