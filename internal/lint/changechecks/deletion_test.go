package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

// resourceSet returns a ResourceSet of some manifests, each on one line.
func resourceSet(resources ...string) string {
	return Object("fluxcd.controlplane.io/v1", "ResourceSet", "tenant, namespace: web", "spec: {resources: ["+strings.Join(resources, "")+"]}")
}

func inlineClaim(metadata, spec string) string {
	return "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: web" + metadata + "}, " + ClaimSpec("1Gi", spec) + "}, "
}

func TestDeletions(t *testing.T) {
	claim, namespace := Claim("data, namespace: web", "1Gi", ""), Object("v1", "Namespace", "shop", "")
	renamed := func(spec string) Files {
		return Flux(claim, "").With(Files{"clusters/prod/apps.yaml": Kustomization("<<apps|all>>", "./apps", spec)})
	}
	set := func(spec string) Files {
		return Chart(Claim("'{{ .Release.Name }}'", "1Gi", "")).With(Files{"set.yaml": Object("argoproj.io/v1alpha1", "ApplicationSet", "web, namespace: argocd",
			"spec: {generators: [{list: {elements: [{id: a}<<, {id: b}|>>]}}], template: {metadata: {name: '{{id}}'}, spec: "+ApplicationSpec("charts/web", "")+"}, "+spec+"}")})
	}
	const loss, mayLose = "error DataLoss", "warning DataLoss"
	expectExactly(t, map[string]outcome{
		"release removed":           {Flux(claim, "").With(Files{"apps/web.yaml": removed(HelmRelease("web", "")), "apps/ns.yaml": namespace}), loss, `.portcullis.yaml`},
		"suspended release removed": {Flux(claim, "").With(Files{"apps/web.yaml": removed(HelmRelease("web", "suspend: true")), "apps/ns.yaml": namespace}), "", ""},
		"release renamed":           {Flux(claim, "").With(Files{"apps/web.yaml": HelmRelease("<<web|shop>>", "releaseName: web")}), loss, "apps/web.yaml:3"},
		"release unlisted": {Flux(claim, "").With(Files{
			"apps/ns.yaml": namespace, "apps/kustomization.yaml": "resources:\n- ns.yaml\n<<|# >>- web.yaml\n",
		}), loss, "apps/kustomization.yaml:3"},
		"release listed":         {Flux(claim, "").With(Files{"apps/ns.yaml": Object("v1", "Namespace", "web", ""), "apps/kustomization.yaml": "resources:\n- ns.yaml\n<<# |>>- web.yaml\n"}), "", ""},
		"storage namespace":      {Flux(claim, "<<|storageNamespace: other>>"), loss, "apps/web.yaml:7"},
		"chart renamed":          {Flux(claim, "").With(Files{"charts/web/Chart.yaml": "apiVersion: v2\nname: <<web|shop>>\nversion: 1.0.0\n"}), loss, "uninstalls"},
		"keep comes too late":    {Flux(Claim("data<<|"+keep+">>", "1Gi", ""), "<<|releaseName: shop>>"), loss, "first deploy this annotation on PersistentVolumeClaim web/data: helm.sh/resource-policy"},
		"loss accepted":          {Flux(claim, "<<|releaseName: shop # portcullis:ignore DataLoss only a cache>>"), "", ""},
		"removal accepted":       {plain(removed(namespace), "prune: true").With(Files{".portcullis.yaml": `<<|{version: 1, ignores: [{code: DataLoss, resource: "Namespace shop", reason: unused}]}>>`}), "", ""},
		"unknown values":         {Flux(removed(claim), "valuesFrom: [{kind: Secret, name: more}]"), mayLose, "Secret more"},
		"static volume":          {Flux(removed(Claim("data", "1Gi", "volumeName: nfs")), ""), mayLose, ""},
		"namespace spelled":      {Flux(Claim("data<<|, namespace: web>>", "1Gi", ""), ""), "", ""},
		"namespace pruned":       {plain(removed(namespace), "prune: true"), loss, "kustomize.toolkit.fluxcd.io/prune: disabled"},
		"pruning turned off":     {plain(removed(namespace), "prune: <<true|false>>"), loss, "spec.prune first"},
		"pruning disabled":       {plain(removed(Object("v1", "Namespace", "shop, labels: {kustomize.toolkit.fluxcd.io/prune: disabled}", "")), "prune: true"), "", ""},
		"renamed":                {renamed("prune: true"), loss, "clusters/prod/apps.yaml:4"},
		"renamed, no prune":      {renamed("prune: false"), "", ""},
		"renamed, orphaning":     {renamed("prune: true, deletionPolicy: Orphan"), "", ""},
		"renamed, prune late":    {renamed("prune: <<true|false>>"), loss, ""},
		"moved to another":       {plain(removed(namespace), "prune: true").With(Files{"clusters/prod/ns.yaml": "<<|" + namespace + ">>"}), loss, "nothing ensures that Kustomization flux-system/flux-system takes it over"},
		"no known owner":         {Files{"a.yaml": namespace + removed(claim)}, mayLose, ""},
		"claims go with it":      {Flux(removed(Database("a", "pg", "1Gi", "persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}")), ""), loss, ""},
		"Argo prunes":            {Argo(ConfigMap("")+removed(claim), "web", prune), loss, "Prune=false"},
		"Argo prunes by hand":    {Argo(removed(claim), "web", ""), mayLose, ""},
		"Argo Prune=false":       {Argo(removed(Claim("data"+SyncOptions("Prune=false"), "1Gi", "")), "web", prune), "", ""},
		"Argo prunes kept":       {Argo(ConfigMap("")+removed(Claim("data"+keep, "1Gi", "")), "web", prune), loss, ""},
		"Argo keeps CRDs":        {Argo(removed(CRD("example.com", "")), "web", prune), "", ""},
		"Argo cascades":          {Argo(claim, "<<web|shop>>"+finalizer, prune), loss, "apps/web.yaml:4"},
		"Argo without finalizer": {Argo(claim, "<<web|shop>>", prune), "", ""},
		"Argo folder moves":      {Files{"app.yaml": Application("web", "<<a|b>>", prune), "<<a|b>>/claim.yaml": claim, "<<a|b>>/kustomization.yaml": "resources: [claim.yaml]"}, "", ""},
		"Argo directory":         {Files{"app.yaml": Application("web", "a", prune), "a/all.yaml": namespace + removed(claim)}, loss, ""},
		"Argo folder to chart":   {Chart(claim).With(Files{"app.yaml": Application("web", "<<a|charts/web>>", prune), "a/all.yaml": removed(claim)}), "", ""},
		"element removed":        {set(""), loss, "set.yaml:5"},
		"resources preserved":    {set("syncPolicy: {preserveResourcesOnDeletion: true}"), "", ""},
		"rendered Application leaves its chart": {Chart(claim).With(Files{
			"root.yaml": Application("root", "charts/root", prune), "charts/root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n",
			"charts/root/templates/web.yaml": Application("web", "<<charts/web|a>>", prune), "a/claim.yaml": "<<|" + claim + ">>",
		}), "", ""},
		"below an unchanged app of apps": {Chart(ConfigMap("") + removed(claim)).With(Files{
			"root.yaml": Application("root", "charts/root", prune), "charts/root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n",
			"charts/root/templates/web.yaml": Application("web", "charts/web", prune),
		}), loss, ""},
	})
}

func TestOperatorData(t *testing.T) {
	gone := func(apiVersion, kind, rest string) Files {
		return Manifests(Files{"apps/all.yaml": Object("v1", "ConfigMap", "a, namespace: web", "") + removed(Object(apiVersion, kind, "db, namespace: web", rest))})
	}
	database := func(ensure, owner string) Files {
		return Manifests(Files{"apps/all.yaml": Object("postgresql.cnpg.io/v1", "Database", "db, namespace: web", "spec: {ensure: "+ensure+", owner: "+owner+"}")})
	}
	const kafka = "kafka.strimzi.io/v1"
	expectOfChanges(t, map[string]expectation{
		"CloudNativePG":        {gone("postgresql.cnpg.io/v1", "Cluster", "spec: {instances: 1}"), "error DataLoss", `Cluster web/db is deleted with the volumes`},
		"another Cluster kind": {gone("example.com/v1", "Cluster", "spec: {}"), "", ""},
		"Kafka deletes claims": {gone(kafka, "KafkaNodePool", "spec: {storage: {type: persistent-claim, deleteClaim: true}}"), "error DataLoss", ""},
		"unknown kind":         {gone("example.com/v1", "Ledger", "spec: {storage: {size: 1Gi}}"), "warning DataLoss", "the storage that it asks for"},
		"told to drop":         {database("<<present|absent>>", "a"), "error DataLoss", `all.yaml:5:.*tells its operator to delete its database`},
		"dropped earlier":      {database("absent", "<<a|b>>"), "", ""},
		"Kafka keeps claims":   {gone(kafka, "KafkaNodePool", "spec: {storage: {type: persistent-claim}}"), "", ""},
		"managed bucket":       {gone("s3.aws.upbound.io/v1beta1", "Bucket", "spec: {forProvider: {region: a}}"), "warning DataLoss", ""},
		"orphaned bucket":      {gone("s3.aws.upbound.io/v1beta1", "Bucket", "spec: {deletionPolicy: Orphan, forProvider: {region: a}}"), "", ""},
	})
}

func TestResourceSetDeletions(t *testing.T) {
	const settings = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: web}}, "
	const keeps, forces = ", annotations: {fluxcd.controlplane.io/prune: disabled}", ", annotations: {fluxcd.controlplane.io/force: enabled}"
	const otherClass = "storageClassName: <<a|b>>"
	applied := func(set string) Files { return fluxApps("prune: true", set) }
	runStepCases(t, map[string]outcome{
		"prunes a claim":         {applied(resourceSet(settings, removed(inlineClaim("", "")))), lost, "fluxcd.controlplane.io/prune: disabled"},
		"keeps a marked claim":   {applied(resourceSet(settings, removed(inlineClaim(keeps, "")))), "", ""},
		"takes its claim along":  {applied(removed(resourceSet(inlineClaim("", "")))), lost, "ResourceSet web/tenant is removed"},
		"leaves a marked claim":  {applied(removed(resourceSet(inlineClaim(keeps, "")))), "", ""},
		"forces a marked claim":  {applied(resourceSet(inlineClaim(forces, otherClass))), lost, "the force setting"},
		"forces no other claims": {applied(resourceSet(inlineClaim("", otherClass))), "error UpdateRefused", ""},
	})
}

func TestDeletionPolicy(t *testing.T) {
	gone := func(spec string) Files {
		return fluxApps("", dataClaim("")).With(Files{"clusters/prod/apps.yaml": removed(Kustomization("apps", "./apps", spec))})
	}
	runStepCases(t, map[string]outcome{
		"Delete without pruning":             {gone("prune: false, deletionPolicy: Delete"), lost, "Kustomization flux-system/apps is removed"},
		"WaitForTermination without pruning": {gone("prune: false, deletionPolicy: WaitForTermination"), lost, ""},
		"MirrorPrune without pruning":        {gone("prune: false, deletionPolicy: MirrorPrune"), "", ""},
		"Delete while suspended":             {gone("prune: true, deletionPolicy: Delete, suspend: true"), "", ""},
	})
}

func TestRetention(t *testing.T) {
	class := func(name, policy string) string {
		return Object("storage.k8s.io/v1", "StorageClass", name, "provisioner: example.com/disk\n"+policy)
	}
	pruned := func(classes string) Files {
		return fluxApps("prune: true", classes+removed(Claim("data, namespace: web", "1Gi", "storageClassName: fast")))
	}
	const retain = "reclaimPolicy: Retain"
	runStepCases(t, map[string]outcome{
		"class retains":          {pruned(class("fast", retain)), atRisk, "as its class says"},
		"class deletes":          {pruned(class("fast", "reclaimPolicy: Delete")), lost, ""},
		"class without a policy": {pruned(class("fast", "")), lost, ""},
		"another class retains":  {pruned(class("slow", retain)), lost, ""},
		"class of another cluster retains": {pruned("").With(Files{
			"clusters/test/sync.yaml": Cluster("test") + class("fast", retain),
		}), lost, ""},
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
	runStepCases(t, map[string]outcome{
		"to a sibling":            {move("", storage("")), lost, "to Kustomization flux-system/storage; nothing ensures that .* takes it over first"},
		"to a dependency":         {move(afterStorage, storage("")), "", ""},
		"to a late dependency":    {move(added(afterStorage), storage("")), lost, "nothing ensures"},
		"to a dependent":          {move("", storage(", dependsOn: [{name: apps}]")), lost, "depends on the old one"},
		"to a suspended one":      {move("", storage(", suspend: true")), lost, "by itself"},
		"to a new one":            {move("", added(storage(""))), lost, "does not exist yet"},
		"to a new one, but later": {move(afterParent, added(storage(""))), lost, "nothing ensures"},
		"to a new path": {move("", Kustomization("storage", "./<<empty|storage>>", "prune: true")).With(Files{"empty/all.yaml": filler("storage")}),
			lost, "new spec"},
	})
}

func TestARootThatLeavesItsSource(t *testing.T) {
	const unlisted = "resources: [<<flux-system, |>>apps.yaml]"
	cluster := func(sync, listing string) Files {
		return Files{
			"clusters/prod/flux-system/gotk-sync.yaml": sync, "clusters/prod/flux-system/kustomization.yaml": "resources: [gotk-sync.yaml]",
			"clusters/prod/kustomization.yaml": listing, "clusters/prod/apps.yaml": Kustomization("apps", "./apps", "prune: true"), "apps/all.yaml": dataClaim(""),
		}
	}
	root := func(old, replacement string) string { return strings.Replace(Cluster("prod"), old, replacement, 1) }
	instance := func(spec string) Files {
		return cluster(Cluster("prod"), "resources: [<<flux-system, |>>apps.yaml, flux.yaml]").With(Files{
			"clusters/prod/flux.yaml": Object("fluxcd.controlplane.io/v1", "FluxInstance", "flux, namespace: flux-system", "spec: {distribution: {version: 2.x}, "+spec+"}"),
		})
	}
	argoRoot := func(metadata, spec string) Files {
		return Files{"apps/root.yaml": removed(Application("root"+metadata, "apps", spec)), "apps/all.yaml": dataClaim("")}
	}
	runStepCases(t, map[string]outcome{
		"unlisted":             {cluster(Cluster("prod"), unlisted), lost, `prod/kustomization.yaml:1:.*prunes itself; keep that resource`},
		"listed":               {cluster(Cluster("prod"), "resources: [flux-system, apps.yaml]<<|\n# a>>"), "", ""},
		"without pruning":      {cluster(root("prune: true", "prune: false"), unlisted), "", ""},
		"pruning goes off too": {cluster(root("prune: true", "prune: <<true|false>>"), unlisted), lost, ""},
		"orphans its objects":  {cluster(root("prune: true", "prune: true, deletionPolicy: Orphan"), unlisted), "", ""},
		"suspended":            {cluster(root("prune: true", "prune: true, suspend: true"), unlisted), "", ""},
		"marked to be kept":    {cluster(strings.ReplaceAll(Cluster("prod"), "namespace: flux-system", "namespace: flux-system, labels: {kustomize.toolkit.fluxcd.io/prune: disabled}"), unlisted), "", ""},
		"build fails":          {cluster(Cluster("prod"), "resources: [<<flux-system|gone.yaml>>, apps.yaml]"), "", "ManifestInvalid"},
		"gets another spec":    {cluster(root("prune: true", "prune: true, timeout: <<1m|2m>>"), "resources: [flux-system, apps.yaml]"), "", ""},
		"a child fails": {cluster(Cluster("prod"), "resources: [<<flux-system, |>>apps.yaml, more.yaml]").With(Files{
			"clusters/prod/more.yaml": Kustomization("more", "./gone", "prune: true"),
		}), lost, ""},
		"renamed":                {cluster(root("Kustomization\nmetadata: {name: flux-system", "Kustomization\nmetadata: {name: <<flux-system|root>>"), "resources: [flux-system, apps.yaml]"), lost, ""},
		"the operator took over": {instance("sync: {kind: GitRepository, url: https://git.example.com/fleet.git, ref: refs/heads/main, path: clusters/prod}"), atRisk + ", " + atRisk, "FluxInstance flux-system/flux takes it over"},
		"operator without sync":  {instance(""), lost + ", " + lost, "web/data is deleted"},
		"moves out of its path": {Files{
			"clusters/<<a|b>>/sync.yaml": Cluster("<<a|b>>"), "clusters/<<a|b>>/data.yaml": dataClaim(""), "clusters/a/rest.yaml": filler("rest"),
		}, lost, "prunes itself"},
		"whole cluster removed": {Files{"clusters/<<prod|gone>>/sync.yaml": removed(Cluster("prod") + dataClaim("")), "clusters/test/sync.yaml": Cluster("test")}, "", ""},

		"Argo CD":                   {argoRoot(finalizer, prune), lost, "Application argocd/root applies itself"},
		"Argo CD without finalizer": {argoRoot("", prune), "", ""},
		"Argo CD by hand":           {argoRoot(finalizer, ""), atRisk, "manual prune"},
	})
}

func TestWhatIsNeverDeleted(t *testing.T) {
	named := func(kind, name string) string { return Object("v1", kind, name, "") }
	hook := annotations("helm.sh/hook: pre-install")
	runStepCases(t, map[string]outcome{
		"system namespace":                {fluxApps("prune: true", removed(named("Namespace", "default"))), "", ""},
		"claim named default":             {fluxApps("prune: true", removed(Claim("default, namespace: web", "1Gi", ""))), lost, ""},
		"hook of Argo CD":                 {Synced(filler("a")+removed(dataClaim(hook)), ""), "", ""},
		"kept in a reinstall":             {Flux(dataClaim(keep), "<<|releaseName: shop>>"), "", ""},
		"another release name in Argo CD": {Argo(dataClaim(""), "web", prune).With(Files{"apps/web.yaml": Application("web", "charts/web"+added(", helm: {releaseName: shop}"), prune)}), "", ""},
	})
}

func TestDeletionsThroughAnApplicationSet(t *testing.T) {
	set := func(generated, path, spec string) string {
		return Object("argoproj.io/v1alpha1", "ApplicationSet", "all, namespace: argocd", "spec: {generators: [{list: {elements: ["+generated+"]}}], "+
			"template: {metadata: {name: '{{id}}'}, spec: "+ApplicationSpec(path, prune)+"}, "+spec+"}")
	}
	below := func(root, applications string) Files {
		return Files{
			"root.yaml": Application("root", "apps", root), "apps/all.yaml": filler("root") + applications,
			"web/all.yaml": filler("web") + dataClaim(""), "other/all.yaml": filler("other"),
		}
	}
	const orphaning, createOnly = "syncPolicy: {automated: {prune: true}, syncOptions: [PrunePropagationPolicy=orphan]}", "syncPolicy: {applicationsSync: create-only}"
	runStepCases(t, map[string]outcome{
		"set removed":                  {below(prune, removed(set("{id: web}", "web", ""))), lost, "on PersistentVolumeClaim web/data: [^;]*Delete=false"},
		"set orphans its Applications": {below(orphaning, removed(set("{id: web}", "web", ""))), "", ""},
		"a finalizer orphans nothing":  {below(orphaning, removed(Application("web"+finalizer, "web", prune))), lost, ""},
		"create-only set removed":      {below(prune, removed(set("{id: web}", "web", createOnly))), lost, "releases Application argocd/web first"},
		"create-only keeps the path":   {below(prune, set("{id: web}", "<<web|other>>", createOnly)), "", ""},
	})
}

func TestMovesThatCannotSucceed(t *testing.T) {
	toChart := Flux(filler("chart")+added(dataClaim("")), "").With(Files{"apps/claim.yaml": removed(dataClaim(""))})
	fromChart := Flux(filler("chart")+removed(dataClaim("")), "").With(Files{"apps/claim.yaml": added(dataClaim(""))})
	const failsOnShared = "syncPolicy: {automated: {prune: true}, syncOptions: [FailOnSharedResource=true]}"
	runStepCases(t, map[string]outcome{
		"into a chart":   {toChart, lost, "it moves out of .*Helm leaves the labels"},
		"out of a chart": {fromChart, lost, "no longer renders it; to keep it"},
		"to an Application that shares nothing": {Files{
			"root.yaml":  Application("a", "a", prune) + Application("b", "b", failsOnShared),
			"a/all.yaml": filler("a") + removed(dataClaim("")), "b/all.yaml": filler("b") + added(dataClaim("")),
		}, lost, "FailOnSharedResource"},
		"to a suspended dependency": {fluxApps("prune: true, dependsOn: [{name: storage}]", removed(dataClaim(""))).With(Files{
			"clusters/prod/storage.yaml": Kustomization("storage", "./storage", "prune: true, suspend: true"), "storage/all.yaml": filler("b") + added(dataClaim("")),
		}), lost, ""},
		"to another cluster": {fluxApps("prune: true", removed(dataClaim(""))).With(Files{
			"clusters/test/sync.yaml": Cluster("test") + added(dataClaim("")),
		}), lost, "it is removed"},
		"from one of two owners":         {Layers("", "", removed(dataClaim("")), dataClaim("")), lost, "nothing ensures that Kustomization flux-system/b takes it over first"},
		"from a chart to an Application": {Argo(filler("chart")+removed(dataClaim("")), "web", prune).With(Files{"apps/claim.yaml": added(dataClaim(""))}), lost, "no longer renders it"},
	})
}

func TestWhyAClaimGoes(t *testing.T) {
	inflated := Chart(filler("a") + removed(dataClaim(""))).With(Files{"kustomization.yaml": "helmCharts: [{name: web, releaseName: web}]"})
	sources := Object("argoproj.io/v1alpha1", "Application", "web, namespace: argocd", "spec: {project: default, destination: {name: in-cluster, namespace: web}, "+prune+", sources: ["+
		removed("{repoURL: https://git.example.com/fleet.git, path: charts/web}, ")+"{repoURL: https://git.example.com/fleet.git, path: apps}]}")
	runStepCases(t, map[string]outcome{
		"only an install has it":     {Flux(onlyIf(".Release.IsInstall", dataClaim(""))+filler("<<a|b>>"), ""), lost, "only at install, and this change upgrades.*kubectl annotate"},
		"a chart of a kustomization": {inflated, atRisk, "does not prune; to keep it, first deploy a setting that turns pruning off"},
		"its source is removed":      {Chart(dataClaim("")).With(Files{"root.yaml": sources, "apps/all.yaml": filler("a")}), lost, ""},
	})
}
