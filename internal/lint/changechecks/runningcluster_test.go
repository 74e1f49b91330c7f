package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

// The law of these tests: a change is judged by what the running cluster has, and fails for good if its failure holds the cure back.

func disk(version, spec string) string {
	return Object("example.com/"+version, "Disk", "a, namespace: web", "spec: {"+spec+"}")
}

func TestResourcesMeetTheRunningCRD(t *testing.T) {
	const late = "error AppliedTooLate"
	crd := func(fields string) string { return strings.ReplaceAll(CRD("example.com", fields), "{{", "{ {") }
	// The values of the release turn a field of its CRD on.
	chart := Chart(crd("{{ if .Values.next }}size: {type: string}{{ end }}"))
	chart["charts/web/templates/all.yaml"] = strings.ReplaceAll(chart["charts/web/templates/all.yaml"], "{ {", "{{")
	bumped, grown := "---\n"+HelmRelease("web", "values: {next: <<false|true>>}"), disk("v1", "zone: a<<|, size: b>>")
	newRelease, newDisk := added("---\n"+HelmRelease("web", "")), added(disk("v1", "zone: a"))
	layers := func(specA, specB, a, b string) Files { return Layers(specA, specB, a, b).With(chart) }
	const afterA = "dependsOn: [{name: a}]"
	operator := added(Application("operator", "charts/web", prune))
	expectOfChanges(t, map[string]expectation{
		"field with its operator":   {layers("", "", bumped+grown, ""), late, `refuses spec.size; .* HelmRelease web/web is never applied`},
		"operator alone":            {layers("", "", bumped+disk("v1", "zone: a"), ""), "", ""},
		"field that both have":      {layers("", "", bumped+disk("v1", added("zone: a")), ""), "", ""},
		"operator in a sibling":     {layers("", "", grown, bumped), "", ""},
		"operator in a dependency":  {layers("", afterA, bumped, grown), "", ""},
		"operator in a dependent":   {layers("", afterA, grown, bumped), late, ""},
		"dependsOn comes late":      {layers("", added(afterA), grown, bumped), "warning AppliedTooLate", "a new cluster fails"},
		"plain CRD beside it":       {Layers("", "", crd(added("size: {type: string}"))+grown, ""), "", ""},
		"plain CRD in a dependent":  {Layers("", afterA, grown, crd(added("size: {type: string}"))), late, ""},
		"chart arrives by itself":   {Layers("", "", "---\n"+HelmRelease("web", "")+grown, "").With(Chart(crd(added("size: {type: string}")))), "", ""},
		"kind with its operator":    {layers("", "", newRelease+newDisk, ""), late, "does not have the kind Disk.example.com"},
		"kind that the cluster has": {layers("", "", newRelease+disk("v1", "<<|zone: a>>"), ""), "warning AppliedTooLate", "a new cluster fails"},
		"kind in one chart":         {ChartInCluster(filler("a")+added(crd(""))+newDisk, ""), late, ""},
		"kind with its Application": {Synced(filler("a")+operator+newDisk, "").With(chart), late, "Application argocd/operator is never applied"},
		"dry run skipped":           {Synced(filler("a")+operator+newDisk, "SkipDryRunOnMissingResource=true").With(chart), "", ""},
		"Argo CD syncs CRDs first":  {Synced(filler("a")+added(crd(""))+newDisk, ""), "", ""},
	})
}

func TestStoredResources(t *testing.T) {
	stricter := CRD("example.com", "tier: {type: string, enum: [a, b<<, c, d|>>]}")
	versions := func(conversion string) string {
		return CRD("example.com", "") + `    - {name: v2, served: true, storage: false, schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {
        zone: {type: string}, size: {type: string} } } } } } }
  ` + conversion + "\n"
	}
	const webhook = "conversion: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: {url: 'https://convert.example.com'}}}"
	apps := func(manifests string) Files { return fluxApps("prune: true", manifests) }
	moved := disk("<<v1|v2>>", "zone: a<<|, size: b>>")
	expectOfChanges(t, map[string]expectation{
		"unchanged":           {apps(stricter + disk("v1", "tier: c")), "warning FieldInvalid", "a new cluster fails"},
		"other field changes": {apps(stricter + disk("v1", "tier: c<<|, zone: a>>")), "warning FieldInvalid", ""},
		"rendered":            {ChartInCluster(disk("v1", "tier: c"), "").With(Files{"clusters/prod/crd.yaml": stricter}), "warning ObjectInvalid", "a new cluster fails"},
		"field changes":       {apps(stricter + disk("v1", "tier: <<c|d>>")), "error FieldInvalid", ""},
		"type changes":        {apps(CRD("example.com", "tier: {type: <<string|integer>>}") + disk("v1", "tier: c")), "error FieldInvalid", ""},
		"field is required": {apps(strings.Replace(CRD("example.com", "tier: {type: string}"), "spec: {type: object,", "spec: {type: object, "+added("required: [tier],"), 1) +
			disk("v1", "zone: a")), "warning FieldInvalid", "a new cluster fails"},
		"new resource":     {apps(stricter + added(disk("v1", "tier: c"))), "error FieldInvalid", ""},
		"old Kubernetes":   {apps(stricter + disk("v1", "tier: c")).With(Files{".portcullis.yaml": "{version: 1, kubeVersion: '1.29'}"}), "error FieldInvalid", ""},
		"field is dropped": {apps(CRD("example.com", removed("tier: {type: string}")) + disk("v1", "tier: c")), "error FieldUnknown", ""},

		"version and field":   {apps(versions("") + moved), "error UpdateRefused", "has no field spec.size"},
		"version alone":       {apps(versions("") + disk("<<v1|v2>>", "zone: a")), "", ""},
		"conversion webhook":  {apps(versions(webhook) + moved), "", ""},
		"client-side":         {Synced(versions("")+moved, ""), "", ""},
		"Argo CD server-side": {Synced(versions("")+moved, "ServerSideApply=true"), "error UpdateRefused", ""},
	})
}

func TestNodePorts(t *testing.T) {
	const refused = "error UpdateRefused"
	service := func(name, port string) string {
		return InWeb("Service", name, "spec: {type: NodePort, ports: [{port: 80, nodePort: "+port+"}]}")
	}
	renamed, old, next := service("<<a|b>>", "30080"), service("a", "30080"), added(service("b", "30080"))
	swapped := service("a", "<<30080|30081>>") + service("b", "<<30081|30080>>")
	runStepCases(t, map[string]outcome{
		"renamed":                {fluxApps("prune: true", renamed), refused, "nodePort 30080 is taken by Service web/a, which is deleted only after"},
		"renamed, another port":  {fluxApps("prune: true", service("<<a|b>>", "<<30080|30081>>")), "", ""},
		"renamed, no pruning":    {fluxApps("prune: false", renamed), "warning UpdateRefused", "not pruned"},
		"handed on":              {fluxApps("prune: true", service("a", "<<30080|30081>>")+next), refused, "is not updated"},
		"kept by the other":      {Layers("", "", old, next), refused, "which keeps it"},
		"both are new":           {Layers("", "", added(old), next), refused, "which keeps it"},
		"pruned by a sibling":    {Layers("", "", removed(old), next), "", ""},
		"pruned by a dependent":  {Layers("dependsOn: [{name: b}]", "", removed(old), next), refused, ""},
		"in another cluster":     {fluxApps("prune: true", old).With(Files{"clusters/test/sync.yaml": Cluster("test") + next}), "", ""},
		"renamed in a chart":     {Flux(renamed, ""), refused, ""},
		"release is reinstalled": {Flux(service("'{{ .Release.Name }}'", "30080"), added("releaseName: shop")), "", ""},
		"out of a release":       {Flux(old, "").With(Files{"apps/web.yaml": "<<" + HelmRelease("web", "") + "|" + service("b", "30080") + ">>"}), refused, ""},
		"swapped":                {fluxApps("prune: true", swapped), refused + ", " + refused, "moves one of the two to a free port"},
		"swapped in a chart":     {Flux(swapped, ""), refused + ", " + refused, ""},
		"swapped under Argo CD":  {Synced(swapped, ""), refused + ", " + refused, ""},
		"Argo CD hands it on":    {Synced(service("a", "<<30080|30082>>")+service("b", "<<30081|30080>>"), ""), "", ""},
		"Argo CD prunes first":   {Synced(renamed, ""), "", ""},
		"Argo CD prunes last":    {Synced(renamed, "PruneLast=true"), refused, ""},
	})
}

func TestRefusedTakeovers(t *testing.T) {
	workload := func(label string) string { return Workload("Deployment", "web, namespace: web", label, "a:1", "") }
	release := "---\n" + HelmRelease("web", "")
	layers := func(specA, a, b string) Files { return Layers(specA, "", a, b).With(Chart(workload("chart"))) }
	runStepCases(t, map[string]outcome{
		"another selector":    {layers("", removed(release)+added(workload("plain")), ""), "error UpdateRefused", "keep spec.selector as HelmRelease web/web has it"},
		"the same selector":   {layers("", removed(release)+added(workload("chart")), ""), "", ""},
		"another image":       {layers("", removed(release)+added(Workload("Deployment", "web, namespace: web", "chart", "a:2", "")), ""), "", ""},
		"only created":        {layers("", removed(release)+added(Workload("Deployment", "web, namespace: web"+createOnly, "plain", "a:1", "")), ""), "", ""},
		"forced":              {layers("force: true", removed(release)+added(workload("plain")), ""), "", ""},
		"in a sibling":        {layers("", removed(release), added(workload("plain"))), "", ""},
		"in a dependency":     {layers("dependsOn: [{name: b}]", removed(release), added(workload("plain"))), "error UpdateRefused", ""},
		"pruned for a chart":  {layers("", removed(workload("plain"))+added(release), ""), "", ""},
		"turned off by value": {Layers("", "", "---\n"+HelmRelease("web", "values: {own: <<true|false>>}")+added(workload("plain")), "").With(Chart(filler("a") + onlyIf(".Values.own", workload("chart")))), "error UpdateRefused", ""},
	})
}

func TestCommitsInChartVersions(t *testing.T) {
	const version = `'{{ .Chart.Version | replace "+" "-" | replace "." "-" }}'`
	labelled := strings.Replace(Database("db", "pg", "1Gi", ""), "{name: data}", "{name: data, labels: {chart: "+version+"} }", 1)
	unrelated := func(template, spec string) Files {
		return Flux(template, spec).With(Files{"apps/other.yaml": InWeb("ConfigMap", "other", "data: {a: <<b|c>>}")})
	}
	byVersion := strings.Replace(HelmRelease("web", ""), "reconcileStrategy: Revision, ", "", 1)
	runStepCases(t, map[string]outcome{
		"claim template": {unrelated(labelled, ""), "error UpdateRefused", `web.yaml:6:.*every commit changes .Chart.Version`},
		"name of claim":  {unrelated(Claim(version, "1Gi", ""), ""), lost, "a part of its name"},
		"label":          {unrelated(Database("db, labels: {chart: "+version+"} ", "pg", "1Gi", ""), ""), "", ""},
		"suspended":      {unrelated(labelled, "suspend: true"), "", ""},
		"by version":     {unrelated(labelled, "").With(Files{"apps/web.yaml": byVersion}), "", ""},
		"new release":    {unrelated(labelled, "").With(Files{"apps/web.yaml": added(HelmRelease("web", ""))}), "warning UpdateRefused", ""},
		"bumped too":     {Bumped(unrelated(labelled, ""), "{}"), "error UpdateRefused", ""},
	})
}

func TestInstallHooks(t *testing.T) {
	const missing = "warning ReferenceMissing"
	const volume = "volumes: [{name: s, configMap: {name: settings, items: [{key: mode, path: m}]}}]"
	hook := func(events, data string) string {
		return InWeb("ConfigMap", "settings"+HelmHook(events, "0"), "data: {"+data+"}")
	}
	user := PodOf("Deployment", "web", added(volume))
	expectOfChanges(t, map[string]expectation{
		"new hook":         {ChartInCluster(added(hook("pre-install", "mode: a"))+user, ""), missing, "is an install hook"},
		"new key":          {ChartInCluster(hook("pre-install", "a: b<<|, mode: a>>")+user, ""), missing, `its new key "mode"`},
		"becomes a hook":   {ChartInCluster(InWeb("ConfigMap", "settings"+added(HelmHook("pre-install", "0")), "data: {mode: a}")+user, ""), missing, ""},
		"has run":          {ChartInCluster(hook("pre-install", "mode: <<a|b>>")+user, ""), "", ""},
		"runs on upgrades": {ChartInCluster(added(hook("pre-install,pre-upgrade", "mode: a"))+user, ""), "", ""},
		"Argo CD runs it":  {Argo(added(hook("pre-install", "mode: a"))+user, "web", prune), "", ""},
	})
}
