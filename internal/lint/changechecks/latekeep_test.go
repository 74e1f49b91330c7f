package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func common(field, entry string) string { return "commonMetadata: {" + field + ": {" + entry + "}}" }

// Each setting makes an owner annotate its objects so that they stay. It protects only the objects that it has reached.
func TestAKeepAnnotationMustArriveBeforeTheRemoval(t *testing.T) {
	const noPrune = "kustomize.toolkit.fluxcd.io/prune: disabled"
	// Without dependsOn, the step with the old spec would lose the claim anyway.
	kustomization := func(setting, claim string) Files { return fluxApps("prune: true"+afterParent+", "+setting, claim) }
	release := func(setting, claim string) Files {
		template := filler("web") + onlyIf(".Values.store", dataClaim(""))
		store := map[bool]string{true: "true", false: "<<true|false>>"}[claim == dataClaim("")]
		return ChartInCluster(template, "values: {store: "+store+"}\n  "+setting)
	}
	set := func(setting, claim string) Files {
		claim = strings.Replace(claim, dataClaim(""), inlineClaim("", ""), 1)
		return fluxApps("prune: true", strings.Replace(resourceSet(claim), "]}\n", "], "+setting+"}\n", 1))
	}
	application := func(setting, claim string) Files {
		return Files{
			"root.yaml":               strings.Replace(Application("web", "apps", prune), "path: apps", "path: apps, "+setting, 1),
			"apps/kustomization.yaml": "resources: [all.yaml]", "apps/all.yaml": filler("web") + claim,
		}
	}
	patch := func(annotation string) string {
		return `patches: [{target: {kind: PersistentVolumeClaim}, patch: '[{"op": "add", "path": "/metadata/annotations", "value": {` + annotation + `}}]'}]`
	}

	cases := map[string]outcome{}
	for name, c := range map[string]struct {
		files   func(setting, claim string) Files
		setting string
	}{
		"Kustomization, annotation": {kustomization, common("annotations", noPrune)},
		"Kustomization, label":      {kustomization, common("labels", noPrune)},
		"Kustomization, patch":      {kustomization, patch(`"kustomize.toolkit.fluxcd.io/prune": "disabled"`)},
		"HelmRelease":               {release, common("annotations", "helm.sh/resource-policy: keep")},
		"HelmRelease, patch":        {release, "postRenderers: [{kustomize: {" + patch(`"helm.sh/resource-policy": "keep"`) + "}}]"},
		"ResourceSet":               {set, common("annotations", "fluxcd.controlplane.io/prune: disabled")},
		"Application":               {application, "kustomize: {commonAnnotations: {argocd.argoproj.io/sync-options: Prune=false}}"},
	} {
		claim := dataClaim("")
		cases[name+", one commit"] = outcome{c.files(added(c.setting), removed(claim)), lost, "first deploy this annotation on PersistentVolumeClaim web/data"}
		cases[name+", first commit"] = outcome{c.files(added(c.setting), claim), "", ""}
		cases[name+", second commit"] = outcome{c.files(c.setting, removed(claim)), "", ""}
	}
	for _, option := range []string{"reconcile: disabled", "ssa: Ignore"} {
		setting := common("annotations", "kustomize.toolkit.fluxcd.io/"+option)
		cases[option] = outcome{kustomization(added(setting), removed(dataClaim(""))), lost, ""}
	}
	runStepCases(t, cases)
}

// An owner can read the commit before it gets the spec that stops its deletions.
func TestAnOwnerThatStopsDeletingInTheSameCommit(t *testing.T) {
	application := func(metadata, spec string) Files {
		return Argo(filler("web")+removed(dataClaim("")), "web"+metadata, spec)
	}
	neverUpdated := strings.Replace(Kustomization("apps", "./apps", "prune: <<true|false>>"), "flux-system}", "flux-system"+added(createOnly)+"}", 1)
	runStepCases(t, map[string]outcome{
		"suspended":               {fluxApps("prune: true"+added(", suspend: true"), removed(dataClaim(""))), lost, ""},
		"never updated":           {fluxApps("", removed(dataClaim(""))).With(Files{"clusters/prod/apps.yaml": neverUpdated}), lost, ""},
		"Prune=false":             {application("", "syncPolicy: {automated: {prune: true}"+added(", syncOptions: [Prune=false]")+"}"), lost, ""},
		"Prune=confirm":           {application("", "syncPolicy: {automated: {prune: true}"+added(", syncOptions: [Prune=confirm]")+"}"), lost, ""},
		"no auto-prune":           {application("", "syncPolicy: {automated: {prune: <<true|false>>}}"), lost, ""},
		"no auto-sync":            {application("", removed(prune)), lost, ""},
		"Helm, new chart":         {ChartInCluster(filler("web")+removed(dataClaim("")), added("suspend: true")), lost, "commit the change to spec.suspend first"},
		"Helm, suspended earlier": {ChartInCluster(filler("web")+removed(dataClaim("")), "suspend: true"), atRisk, "stays suspended"},
	})
}

func TestAnObjectThatFluxNeverUpdatesIsAnnotatedByHand(t *testing.T) {
	const (
		command = "kubectl annotate persistentvolumeclaim data -n web kustomize.toolkit.fluxcd.io/prune=disabled"
		both    = "kustomize.toolkit.fluxcd.io/ssa: IfNotPresent, kustomize.toolkit.fluxcd.io/prune: disabled"
	)
	runStepCases(t, map[string]outcome{
		"removed":         {fluxApps("prune: true", removed(dataClaim(createOnly))), lost, `set it by hand too[^;]*` + command},
		"advice followed": {fluxApps("prune: true", removed(dataClaim(annotations(both)))), "", ""},
	})
}

func TestCommonMetadataCanForceAnUpdate(t *testing.T) {
	force := common("annotations", "kustomize.toolkit.fluxcd.io/force: enabled")
	claim := Claim("data, namespace: web", "1Gi", "storageClassName: <<a|b>>")
	runStepCases(t, map[string]outcome{"claim": {fluxApps("prune: true, "+force, claim), lost, "the force setting"}})
}
