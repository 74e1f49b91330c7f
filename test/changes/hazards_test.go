package changes

import (
	"regexp"
	"strings"
	"testing"
)

const (
	prune     = "syncPolicy: {automated: {prune: true}}"
	finalizer = ", finalizers: [resources-finalizer.argocd.argoproj.io]"
	keep      = ", annotations: {helm.sh/resource-policy: keep}"
)

func application(metadata, source, spec string) string {
	return Object("argoproj.io/v1alpha1", "Application", metadata+", namespace: argocd", "spec: "+applicationSpec(source, spec))
}

func applicationSpec(source, spec string) string {
	return "{project: default, destination: {name: in-cluster, namespace: web}, source: {repoURL: https://git.example.com/fleet.git, path: " + source + "}, " + spec + "}"
}

// argo returns an Application of a template, below a root Application that prunes.
func argo(template, metadata, spec string) Files {
	return Chart(template).With(Files{"root.yaml": application("root", "apps", prune), "apps/web.yaml": application(metadata, "charts/web", spec)})
}

func plain(manifest, spec string) Files {
	return Flux("", "").With(Files{"apps/plain.yaml": manifest, "clusters/prod/apps.yaml": Kustomization("apps", "./apps", spec)})
}

func bumped(files Files, defaults string) Files {
	return files.With(Files{"charts/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: <<1.0.0|2.0.0>>\n", "charts/web/values.yaml": defaults})
}

func removed(text string) string   { return "<<" + text + "|>>" }
func configMap(data string) string { return Object("v1", "ConfigMap", "settings", "data: {"+data+"}") }
func syncOptions(o string) string {
	return ", annotations: {argocd.argoproj.io/sync-options: '" + o + "'}"
}

func TestHazards(t *testing.T) {
	claim, namespace := Claim("data, namespace: web", "1Gi", ""), Object("v1", "Namespace", "shop", "")
	renamed := func(spec string) Files {
		return Flux(claim, "").With(Files{"clusters/prod/apps.yaml": Kustomization("<<apps|all>>", "./apps", spec)})
	}
	set := func(spec string) Files {
		return Chart(Claim("'{{ .Release.Name }}'", "1Gi", "")).With(Files{"set.yaml": Object("argoproj.io/v1alpha1", "ApplicationSet", "web, namespace: argocd",
			"spec: {generators: [{list: {elements: [{id: a}<<, {id: b}|>>]}}], template: {metadata: {name: '{{id}}'}, spec: "+applicationSpec("charts/web", "")+"}, "+spec+"}")})
	}
	pullPolicy := Workload("Deployment", "web", "a", "a:{{ .Values.tag }}', imagePullPolicy: '{{ .Values.policy }}", "")
	const loss, mayLose, refused, mayRefuse = "error DataLoss", "warning DataLoss", "error UpdateRefused", "warning UpdateRefused"
	for name, c := range map[string]struct {
		files      Files
		want, text string
	}{
		"release removed":           {Flux(claim, "").With(Files{"apps/web.yaml": removed(HelmRelease("web", "")), "apps/ns.yaml": namespace}), loss, `.portcullis.yaml`},
		"suspended release removed": {Flux(claim, "").With(Files{"apps/web.yaml": removed(HelmRelease("web", "suspend: true")), "apps/ns.yaml": namespace}), "", ""},
		"release renamed":           {Flux(claim, "").With(Files{"apps/web.yaml": HelmRelease("<<web|shop>>", "releaseName: web")}), loss, "apps/web.yaml:3"},
		"release unlisted": {Flux(claim, "").With(Files{
			"apps/ns.yaml": namespace, "apps/kustomization.yaml": "resources:\n- ns.yaml\n<<|# >>- web.yaml\n",
		}), loss, "apps/kustomization.yaml:3"},
		"release listed":          {Flux(claim, "").With(Files{"apps/ns.yaml": Object("v1", "Namespace", "web", ""), "apps/kustomization.yaml": "resources:\n- ns.yaml\n<<# |>>- web.yaml\n"}), "", ""},
		"storage namespace":       {Flux(claim, "<<|storageNamespace: other>>"), loss, "apps/web.yaml:7"},
		"chart renamed":           {Flux(claim, "").With(Files{"charts/web/Chart.yaml": "apiVersion: v2\nname: <<web|shop>>\nversion: 1.0.0\n"}), loss, "uninstalls"},
		"keep comes too late":     {Flux(Claim("data<<|"+keep+">>", "1Gi", ""), "<<|releaseName: shop>>"), loss, "first deploy the annotation helm.sh/resource-policy"},
		"loss accepted":           {Flux(claim, "<<|releaseName: shop # portcullis:ignore DataLoss only a cache>>"), "", ""},
		"removal accepted":        {plain(removed(namespace), "prune: true").With(Files{".portcullis.yaml": `<<|{version: 1, ignores: [{code: DataLoss, resource: "Namespace shop", reason: unused}]}>>`}), "", ""},
		"unknown values":          {Flux(removed(claim), "valuesFrom: [{kind: Secret, name: more}]"), mayLose, "Secret more"},
		"static volume":           {Flux(removed(Claim("data", "1Gi", "volumeName: nfs")), ""), mayLose, ""},
		"namespace spelled":       {Flux(Claim("data<<|, namespace: web>>", "1Gi", ""), ""), "", ""},
		"render breaks":           {Flux(claim+`<<|{{ fail "no" }}>>`, ""), "error RenderFailed", ""},
		"render is fixed":         {Flux(claim+`<<{{ fail "no" }}|>>`, ""), "warning NotCompared", ""},
		"build breaks":            {Flux(claim, "").With(Files{"apps/kustomization.yaml": "resources: [web.yaml<<|, gone.yaml>>]\n"}), "error ManifestInvalid", ""},
		"namespace pruned":        {plain(removed(namespace), "prune: true"), loss, "kustomize.toolkit.fluxcd.io/prune: disabled"},
		"pruning turned off":      {plain(removed(namespace), "prune: <<true|false>>"), loss, "spec.prune first"},
		"pruning disabled":        {plain(removed(Object("v1", "Namespace", "shop, labels: {kustomize.toolkit.fluxcd.io/prune: disabled}", "")), "prune: true"), "", ""},
		"renamed":                 {renamed("prune: true"), loss, "clusters/prod/apps.yaml:4"},
		"renamed, no prune":       {renamed("prune: false"), "", ""},
		"renamed, orphaning":      {renamed("prune: true, deletionPolicy: Orphan"), "", ""},
		"renamed, prune late":     {renamed("prune: <<true|false>>"), loss, ""},
		"moved to another":        {plain(removed(namespace), "prune: true").With(Files{"clusters/prod/ns.yaml": "<<|" + namespace + ">>"}), mayLose, "takes it over"},
		"no known owner":          {Files{"a.yaml": namespace + removed(claim)}, mayLose, ""},
		"plain Job":               {plain(Job("j, namespace: web", ""), "prune: true"), refused, "apps/plain.yaml:5"},
		"forced Job":              {plain(Job("j, namespace: web", ""), "prune: true, force: true"), "", ""},
		"forced claim":            {plain(Claim("data, namespace: web", "1Gi", "storageClassName: <<a|b>>"), "prune: true, force: true"), loss, "storageClassName"},
		"invalid Job repaired":    {Flux(strings.Replace(Job("j", ""), "Never", "<<never|Never>>", 1), ""), "", ""},
		"shell variable in a Job": {Flux(strings.Replace(Job("j", ""), "'a:<<1|2>>'", "a, args: ['${HOME}/<<a|b>>']", 1), ""), refused, ""},
		"expiring Job":            {Flux(Job("j", "ttlSecondsAfterFinished: 60"), ""), mayRefuse, ""},
		"Job with random name":    {Flux(Job("'j-{{ lower (randAlpha 12) }}'", ""), ""), "", ""},
		"default class named":     {Flux(Claim("data", "1Gi", "<<|storageClassName: a>>"), ""), mayRefuse, ""},
		"StatefulSet renamed":     {Flux(Database("'{{ .Values.name }}'", "pg", "1Gi", ""), "values: {name: <<a|b>>}"), loss, "apps/web.yaml:7"},
		"another StatefulSet":     {Flux(Database("<<a|b>>", "<<pg|redis>>", "1Gi", ""), ""), "", ""},
		"claims go with it":       {Flux(removed(Database("a", "pg", "1Gi", "persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}")), ""), loss, ""},
		"claims scale away":       {Flux(Database("a", "pg", "1Gi", "replicas: <<3|1>>, persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}"), ""), mayLose, ""},
		"CRD of an unchanged release": {Flux(CRD("example.com", ""), "").With(Files{
			"apps/disk.yaml": Object("example.com/v1", "Disk", "d, namespace: web", "spec: {zone: <<a|b>>}"),
		}), refused, "zone is immutable"},
		"cluster folder renamed": {Chart(claim).With(Files{"clusters/<<a|b>>/sync.yaml": Cluster("<<a|b>>"), "clusters/<<a|b>>/web.yaml": HelmRelease("web", "")}), "warning SpecNotApplied", ""},

		"Argo prunes":            {argo(configMap("")+removed(claim), "web", prune), loss, "Prune=false"},
		"Argo prunes by hand":    {argo(removed(claim), "web", ""), mayLose, ""},
		"Argo Prune=false":       {argo(removed(Claim("data"+syncOptions("Prune=false"), "1Gi", "")), "web", prune), "", ""},
		"Argo prunes kept":       {argo(configMap("")+removed(Claim("data"+keep, "1Gi", "")), "web", prune), loss, ""},
		"Argo keeps CRDs":        {argo(removed(CRD("example.com", "")), "web", prune), "", ""},
		"Argo cascades":          {argo(claim, "<<web|shop>>"+finalizer, prune), loss, "apps/web.yaml:4"},
		"Argo without finalizer": {argo(claim, "<<web|shop>>", prune), "", ""},
		"Argo Replace":           {argo(Job("j"+syncOptions("Replace=true"), ""), "web", prune), refused, "Force=true"},
		"Argo Force":             {argo(Job("j"+syncOptions("Force=true,Replace=true"), ""), "web", prune), "", ""},
		"Argo hook":              {argo(Job("j, annotations: {argocd.argoproj.io/hook: PreSync}", ""), "web", prune), "", ""},
		"Argo ignores the field": {argo(Database("a", "pg", "<<1|2>>Gi", ""), "web", "syncPolicy: {syncOptions: [RespectIgnoreDifferences=true]}, "+
			"ignoreDifferences: [{group: apps, kind: StatefulSet, jsonPointers: [/spec/volumeClaimTemplates]}]"), "", ""},
		"Argo folder moves":    {Files{"app.yaml": application("web", "<<a|b>>", prune), "<<a|b>>/claim.yaml": claim, "<<a|b>>/kustomization.yaml": "resources: [claim.yaml]"}, "", ""},
		"Argo directory":       {Files{"app.yaml": application("web", "a", prune), "a/all.yaml": namespace + removed(claim)}, loss, ""},
		"Argo folder to chart": {Chart(claim).With(Files{"app.yaml": application("web", "<<a|charts/web>>", prune), "a/all.yaml": removed(claim)}), "", ""},
		"element removed":      {set(""), loss, "set.yaml:5"},
		"resources preserved":  {set("syncPolicy: {preserveResourcesOnDeletion: true}"), "", ""},
		"rendered Application leaves its chart": {Chart(claim).With(Files{
			"root.yaml": application("root", "charts/root", prune), "charts/root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n",
			"charts/root/templates/web.yaml": application("web", "<<charts/web|a>>", prune), "a/claim.yaml": "<<|" + claim + ">>",
		}), "", ""},
		"below an unchanged app of apps": {Chart(configMap("") + removed(claim)).With(Files{
			"root.yaml": application("root", "charts/root", prune), "charts/root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n",
			"charts/root/templates/web.yaml": application("web", "charts/web", prune),
		}), loss, ""},

		"value moved": {bumped(Flux(configMap("a: '{{ .Values.<<|server.>>port }}'"), "values: {port: 81}"), "<<port: 80|server: {port: 80}>>"),
			"warning ValueDropped", "probably server.port"},
		"value lost its default": {bumped(Flux(configMap("a: '{{ default 81 .Values.port }}'"), "values: {port: 81}"), "<<port: 80|{}>>"), "", ""},
		"own default changed":    {bumped(Flux(configMap("a: '{{ .Values.port }}'"), ""), "port: <<80|81>>\nidle: <<1|2>>"), "", ""},
		"default changed": {Flux("", "").With(Files{
			"charts/web/Chart.yaml":                   "apiVersion: v2\nname: web\nversion: 1.0.0\ndependencies: [{name: db, version: <<1.0.0|2.0.0>>}]\n",
			"charts/web/charts/db/Chart.yaml":         "apiVersion: v2\nname: db\nversion: <<1.0.0|2.0.0>>\n",
			"charts/web/charts/db/values.yaml":        "port: <<80|81>>\nidle: <<1|2>>",
			"charts/web/charts/db/templates/all.yaml": configMap("a: '{{ .Values.port }}'"),
		}), "warning DefaultChanged", "uses: db.port (80 -> 81);"},
		"default overridden": {bumped(Flux(configMap("a: '{{ .Values.port }}'"), "values: {port: 1}"), "port: <<80|81>>"), "", ""},
		"downgrade":          {Flux("", "").With(Files{"charts/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.<<10|9>>.0\n"}), "warning ChartDowngrade", "Chart.yaml:3"},
		"CRDs replaced":      {Flux("", "upgrade: {crds: CreateReplace}").With(Files{"charts/web/crds/a.yaml": CRD("example.com", "<<|a: {type: string}>>")}), "", ""},

		"old finding":       {bumped(Flux(pullPolicy, "<<|# moved\n  >>values: {tag: <<a|b>>, policy: always}"), "{tag: a, policy: Always}"), "", ""},
		"another bad value": {bumped(Flux(pullPolicy, "values: {policy: <<always|never>>}"), "{tag: a, policy: Always}"), "error ObjectInvalid", ""},
	} {
		t.Run(name, func(t *testing.T) {
			out, code := Run(t, c.files.Write(t), "validate")
			var got []string
			for _, found := range regexp.MustCompile(`(?ms): (error|warning): .*? \[(\w+)\]$`).FindAllStringSubmatch(out, -1) {
				got = append(got, found[1]+" "+found[2])
			}
			if strings.Join(got, ", ") != c.want || !strings.Contains(out, c.text) || code != strings.Count(c.want, "error") {
				t.Errorf("want %q with %q; exit code %d:\n%s", c.want, c.text, code, out)
			}
		})
	}
}
