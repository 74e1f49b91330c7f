package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func setOf(name, elements string) string {
	return Object("argoproj.io/v1alpha1", "ApplicationSet", name+", namespace: argocd", "spec: {generators: [{list: {elements: ["+elements+"]}}], "+
		"template: {metadata: {name: '{{id}}'}, spec: "+ApplicationSpec("'{{id}}'", prune)+"}}")
}

// belowRoot returns a root Application that applies some manifests, and the folders web, with a claim, and other.
func belowRoot(spec, manifests string) Files {
	return Files{
		"root.yaml": Application("root", "apps", spec), "apps/all.yaml": filler("root") + manifests,
		"web/all.yaml": filler("web") + dataClaim(""), "other/all.yaml": filler("other"),
	}
}

func TestTheOrderOfAHandover(t *testing.T) {
	const afterStorage, afterApps = "dependsOn: [{name: storage}]", "dependsOn: [{name: apps}]"
	storage := func(path, spec string) string { return Kustomization("storage", path, "prune: true, "+spec) }
	move := func(giver, receiver string) Files {
		return fluxApps("prune: true, "+giver, removed(dataClaim(""))).With(Files{
			"clusters/prod/storage.yaml": receiver, "storage/all.yaml": filler("storage") + added(dataClaim("")), "empty/all.yaml": filler("storage"),
		})
	}
	// The giver lets go only with its new spec, because its old folder keeps the claim.
	moveWithSpec := func(giver, receiver string) Files {
		return move("", receiver).With(Files{
			"clusters/prod/apps.yaml": Kustomization("apps", "./<<apps|next>>", "prune: true, "+giver),
			"apps/all.yaml":           filler("apps") + dataClaim(""), "next/all.yaml": filler("apps"),
		})
	}
	giverRemoved := func(receiver string) Files {
		return move("", receiver).With(Files{"clusters/prod/apps.yaml": removed(Kustomization("apps", "./apps", "prune: true")), "apps/all.yaml": dataClaim("")})
	}
	const samePath, newPath = "./storage", "./<<empty|storage>>"
	runStepCases(t, map[string]outcome{
		"the old spec receives it":        {move(afterStorage, storage(samePath, "timeout: <<1m|2m>>")), "", ""},
		"ready with its old path":         {move(afterStorage, storage(newPath, "")), lost, "takes it over first"},
		"never runs with its old path":    {move(afterStorage, storage(newPath, "dependsOn: [{name: flux-system}]")), "", ""},
		"let go with the new dependency":  {moveWithSpec(added(afterStorage), storage(samePath, "")), "", ""},
		"let go with the new spec":        {moveWithSpec("", added(storage(samePath, ""))), lost, "takes it over first"},
		"suspended too late":              {move("", storage(samePath, added("suspend: true"))), lost, "takes it over first"},
		"still waits for the giver":       {move("", storage(samePath, removed(afterApps))), lost, "depends on the old one"},
		"waits for the giver only later":  {move("", storage(samePath, added(afterApps))), lost, "takes it over first"},
		"a new one waits for the giver":   {move("", added(storage(samePath, afterApps))), lost, "depends on the old one"},
		"the giver goes":                  {giverRemoved(storage(samePath, "")), lost, "flux-system/apps is removed.*storage takes it over first"},
		"the giver goes before a new one": {giverRemoved(added(storage(samePath, ""))), lost, "is replaced by Kustomization flux-system/storage; to keep"},
		"the giver applies the receiver": {moveWithSpec("", "").With(Files{"next/storage.yaml": storage(samePath, "")}), lost,
			"it moves from Kustomization flux-system/apps, which prunes it, to Kustomization flux-system/storage; the new owner does not exist yet"},
	})
}

func TestHandoversInArgoCD(t *testing.T) {
	const web, other = "{id: web}, ", "{id: other}, "
	between := func(receiver string) Files {
		return belowRoot(prune, Application("web", "web", prune)+receiver).With(Files{
			"web/all.yaml": filler("web") + removed(dataClaim("")), "other/all.yaml": filler("other") + added(dataClaim("")),
		})
	}
	receiver := Application("other", "other", prune)
	runStepCases(t, map[string]outcome{
		"to an Application": {between(receiver), lost, "argocd/other takes it over first"},
		"to another server": {between(strings.Replace(receiver, "in-cluster", "edge", 1)), lost, "it is removed"},
		"to another set":    {belowRoot(prune, setOf("a", other+removed(web))+setOf("b", added(web))), lost, "does not take over the Application of another"},
		"out of a set":      {belowRoot(prune, setOf("a", other+removed(web))+added(Application("web", "web", prune))), lost, "whatever else applies them"},
		"into a set":        {belowRoot(prune, setOf("a", other+added(web))+removed(Application("web"+finalizer, "web", prune))), lost, "does not have its new spec yet"},
		"to a new root": {Files{
			"root.yaml": Application("<<a|b>>", "<<a|b>>", prune), "a/all.yaml": filler("a") + removed(dataClaim("")), "b/all.yaml": added(dataClaim("")),
		}, atRisk, "argocd/a applies this commit before it is removed"},
		"a loose copy goes": {Synced(dataClaim(""), "").With(Files{"claim.yaml": removed(dataClaim(""))}), atRisk, "does not prune"},
	})
}

func TestSuspendedAncestors(t *testing.T) {
	const suspended, dropsClaim = "suspend: true", "./<<old|new>>"
	chain := func(top, parent, path string) Files {
		return fluxApps("prune: true, "+top, Kustomization("parent", "./parent", "prune: true, "+parent)).With(Files{
			"parent/all.yaml": Kustomization("child", path, "prune: true"), "old/all.yaml": filler("a") + dataClaim(""), "new/all.yaml": filler("a"),
		})
	}
	inFiles := Files{"old/all.yaml": filler("a") + removed(dataClaim(""))}
	runStepCases(t, map[string]outcome{
		"holds back the new path":       {chain("", suspended, dropsClaim), atRisk, "parent stays suspended"},
		"is resumed":                    {chain("", removed(suspended), dropsClaim), lost, ""},
		"is suspended too late":         {chain("", added(suspended), dropsClaim), lost, ""},
		"holds back a resumption":       {chain(suspended, removed(suspended), dropsClaim), atRisk, "apps stays suspended"},
		"has nothing to hold back":      {chain(suspended, "", dropsClaim), lost, ""},
		"does not hold back files":      {chain("", suspended, "./old").With(inFiles), lost, ""},
		"the old path has lost it too":  {chain("", suspended, dropsClaim).With(inFiles), lost, ""},
		"holds back a new release name": {Flux(dataClaim(""), added("releaseName: shop")).With(Files{"clusters/prod/apps.yaml": Kustomization("apps", "./apps", "prune: true, "+suspended)}), atRisk, "apps stays suspended"},
	})
}

func TestWhatReplacesAnObject(t *testing.T) {
	claim := func(name string) string { return Claim(name+", namespace: web", "1Gi", "") }
	apps := func(manifests string) Files { return fluxApps("prune: true", manifests) }
	owner := func(name, path string) string { return Kustomization(name, path, "prune: true") }
	const isRemoved = "it is removed"
	runStepCases(t, map[string]outcome{
		"a claim in its place":      {apps(claim("<<data|files>>")), lost, "it is replaced by PersistentVolumeClaim web/files"},
		"another kind in its place": {apps(removed(claim("data")) + added(filler("a"))), lost, isRemoved},
		"an old claim moves up":     {apps(removed(claim("data")) + claim("files")), lost, isRemoved},
		"a claim in another file":   {apps(removed(claim("data"))).With(Files{"apps/more.yaml": added(claim("files"))}), lost, isRemoved},
		"an owner in another file":  {apps(claim("data")).With(Files{"clusters/prod/<<apps|all>>.yaml": owner("<<apps|all>>", "./apps"), "clusters/prod/apps.yaml": ""}), lost, "replaced by Kustomization flux-system/all"},
		"another owner is renamed":  {apps(claim("data")).With(Files{"clusters/prod/apps.yaml": removed(owner("apps", "./apps")), "clusters/prod/b.yaml": owner("<<b|c>>", "./b"), "b/all.yaml": filler("b")}), lost, "flux-system/apps is removed"},
		"another cluster gets a file": {apps(removed(claim("data"))).With(Files{
			"clusters/test/sync.yaml": Cluster("test") + added(Kustomization("apps", "./apps", "prune: true")), "apps/all.yaml": filler("apps") + claim("<<data|files>>"),
			"clusters/prod/apps.yaml": Kustomization("apps", "./apps", "prune: true, "+added(`patches: [{patch: '{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: files, namespace: web}, $patch: delete}'}]`)),
		}), lost, isRemoved},
	})
}

func TestHowFarADeletionReaches(t *testing.T) {
	const orphaning = "syncPolicy: {automated: {prune: true}, syncOptions: [PrunePropagationPolicy=orphan]}"
	const keepsIt = ", annotations: {kustomize.toolkit.fluxcd.io/prune: disabled}"
	ownerRemoved := Files{"clusters/prod/apps.yaml": removed(Kustomization("apps", "./apps", "prune: true"))}
	runStepCases(t, map[string]outcome{
		"an Application that is a hook": {belowRoot(prune, removed(Application("web"+finalizer+annotations("argocd.argoproj.io/hook: PostSync"), "web", prune))), "", ""},
		"orphans only one level": {belowRoot(orphaning, removed(Application("sets"+finalizer, "sets", prune))).With(Files{
			"sets/all.yaml": setOf("a", "{id: web}"),
		}), lost, ""},
		"through a release":        {Flux(dataClaim(""), "").With(ownerRemoved), lost, "on HelmRelease web/web: [^;]*prune: disabled"},
		"marked in the same merge": {fluxApps("", dataClaim(added(keepsIt))).With(ownerRemoved), lost, "applies the new setting that keeps it first"},
		"an owner is left behind": {fluxApps("", removed(dataClaim(""))).With(Files{
			"clusters/prod/apps.yaml": removed(Kustomization("apps"+keepsIt, "./apps", "prune: true")),
		}), lost, ""},
		"pruning starts with the removal": {fluxApps("prune: <<false|true>>", removed(dataClaim(""))), atRisk, "its old spec, which does not prune"},
		"marked in the folder it leaves": {fluxApps("", dataClaim(added(keepsIt))).With(Files{
			"clusters/prod/apps.yaml": Kustomization("apps", "./<<apps|next>>", "prune: true"), "next/all.yaml": filler("apps"),
		}), lost, "applies the new setting that keeps it first"},
		"a loose file gets an owner": {Synced(filler("a")+added(dataClaim("")), "").With(Files{"claim.yaml": removed(dataClaim(""))}), "", ""},
	})
}

func TestWhenARootCannotPruneItself(t *testing.T) {
	cluster := func(listing string, more Files) Files {
		return Files{
			"clusters/prod/flux-system/gotk-sync.yaml": Cluster("prod"), "clusters/prod/flux-system/kustomization.yaml": "resources: [gotk-sync.yaml]",
			"clusters/prod/kustomization.yaml": listing, "clusters/prod/data.yaml": dataClaim(""),
		}.With(more)
	}
	instance := func(apiVersion, kind string) string {
		return Object(apiVersion, kind, "flux, namespace: flux-system", "spec: {distribution: {version: 2.x}, sync: {kind: GitRepository, "+
			"url: https://git.example.com/fleet.git, ref: refs/heads/main, path: clusters/test}}")
	}
	const unlisted, unlistedWithMore = "resources: [<<flux-system, |>>data.yaml]", "resources: [<<flux-system, |>>data.yaml<<|, more.yaml>>]"
	runStepCases(t, map[string]outcome{
		"a patch fails":                {cluster(unlisted+added(badPatch), nil), "", "patch"},
		"a file is unreadable":         {cluster(unlistedWithMore, Files{"clusters/prod/more.yaml": added("a: [")}), "", "ManifestInvalid"},
		"an operator elsewhere":        {cluster(unlisted, Files{"clusters/test/flux.yaml": instance("fluxcd.controlplane.io/v1", "FluxInstance")}), lost, ""},
		"a namesake of the operator's": {cluster(unlistedWithMore, Files{"clusters/prod/more.yaml": added(instance("example.com/v1", "FluxInstance"))}), lost, ""},
		"its folder is gone": {Files{
			"apps/all.yaml": removed(Application("root"+finalizer, "apps", "") + dataClaim("")), "README.md": "Fleet",
		}, "", ""},
	})
}

func TestWhoseSettingsDecideALoss(t *testing.T) {
	const uninstalls = "upgrade: {remediation: {strategy: uninstall, remediateLastFailure: true}}\n  values: {claim: true, a: <<1|2>>}"
	const keepsIt = ", annotations: {kustomize.toolkit.fluxcd.io/prune: disabled}"
	ofWeb := func(spec string, more Files) Files {
		return Flux(onlyIf(".Values.claim", dataClaim("")), spec).With(more)
	}
	leftBehind := func(more Files) Files {
		return fluxApps("", "").With(Files{
			"clusters/prod/apps.yaml": removed(Kustomization("apps"+keepsIt, "./apps", "prune: true")), "apps/all.yaml": "", "<<apps|new>>/all.yaml": filler("a"),
			"apps/kustomization.yaml": "resources: [all.yaml]",
		}).With(more)
	}
	runStepCases(t, map[string]outcome{
		"Force on the live claim": {Synced(Claim("data"+removed(SyncOptions("Force=true")), "1Gi", "storageClassName: <<a|b>>"), ""), lost, "force"},
		"a claim becomes a hook that stays": {
			Synced(filler("a")+dataClaim(added(annotations("argocd.argoproj.io/hook: Sync, argocd.argoproj.io/hook-delete-policy: HookFailed"))), ""), "", "",
		},
		"a hook with a new name each time": {
			Flux(Claim("'data-{{ .Release.Revision }}'"+annotations("helm.sh/hook: 'pre-install,pre-upgrade'"), "1Gi", ""), "values: {a: <<1|2>>}"), "", "",
		},
		"an old resource takes a release": {
			ofWeb("suspend: true\n  values: {claim: true}", Files{"apps/next.yaml": HelmRelease("next", added("releaseName: web"))}), lost, "replaces that release",
		},
		"a removed release is taken": {
			ofWeb("", Files{"apps/web.yaml": removed(HelmRelease("web", "values: {claim: true}")), "apps/next.yaml": added(HelmRelease("next", "releaseName: web"))}), lost, "",
		},
		"another release fails": {ofWeb(uninstalls, Files{
			"charts/web/templates/job.yaml": onlyIf(".Values.job", Job("j", "")), "apps/next.yaml": HelmRelease("next", "values: {job: true}"),
		}), "error UpdateRefused", ""},
		"a Kustomization is left without its files": {leftBehind(nil), "warning SpecNotApplied", "flux-system/apps is removed from the repository"},
	})
}

func TestAnOwnerThatGoesWithItsFiles(t *testing.T) {
	const warned, kept = "warning SpecNotApplied", ", annotations: {kustomize.toolkit.fluxcd.io/prune: disabled}"
	gone := Files{"<<old|new>>/all.yaml": filler("a")}
	runStepCases(t, map[string]outcome{
		"a kept Application":       {belowRoot(prune, removed(Application("old"+SyncOptions("Prune=false"), "old", prune))).With(gone), warned, ""},
		"a pruned Kustomization":   {fluxApps("prune: true", removed(Kustomization("old", "./old", "prune: true"))).With(gone), "", ""},
		"one that another applies": {Layers("", "", removed(Kustomization("old"+kept, "./old", "prune: true")), added(Kustomization("old"+kept, "./new", "prune: true"))).With(gone), "", ""},
	})
}
