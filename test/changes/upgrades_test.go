package changes

import (
	"regexp"
	"strings"
	"testing"
)

type outcome struct {
	files Files
	// want lists the severity and code of each finding, and text is a part of the output.
	want, text string
}

func expectOutcomes(t *testing.T, cases map[string]outcome) {
	t.Helper()
	line := regexp.MustCompile(`(?m): (error|warning): .*\[(\w+)\]$`)
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out, _ := Run(t, c.files.Write(t), "validate")
			var got []string
			for _, m := range line.FindAllStringSubmatch(out, -1) {
				// Most cases start an upgrade with a value that no template reads, and none creates its namespace.
				if m[2] != "UnknownValue" && m[2] != "NamespaceMissing" {
					got = append(got, m[1]+" "+m[2])
				}
			}
			if strings.Join(got, ", ") != c.want || !strings.Contains(out, c.text) {
				t.Errorf("want %q with %q, got:\n%s", c.want, c.text, out)
			}
		})
	}
}

func onlyIf(condition, manifest string) string {
	return "{{- if " + condition + " }}\n" + manifest + "{{- end }}\n"
}
func annotations(entries string) string { return ", annotations: {" + entries + "}" }

// fixedJob returns a Job that the change leaves as it is.
func fixedJob(metadata string) string { return strings.Replace(Job(metadata, ""), "<<1|2>>", "1", 1) }

func TestUpgrades(t *testing.T) {
	const (
		changed                              = "values: {a: <<1|2>>}"
		loss, mayLose, refused, mayBeRefused = "error DataLoss", "warning DataLoss", "error UpdateRefused", "warning UpdateRefused"
		ownSecret                            = `{{ $old := lookup "v1" "Secret" .Release.Namespace "auth" }}`
	)
	claim := Claim("data", "1Gi", "")
	hookClaim := func(more string) string {
		return Claim("data"+annotations("helm.sh/hook: 'pre-install,pre-upgrade'"+more), "1Gi", "")
	}
	jobHook := func(more string) string {
		return Job("j"+annotations("helm.sh/hook: 'pre-install,pre-upgrade'"+more), "")
	}
	invalid := func(metadata string) string { return strings.Replace(fixedJob(metadata), "Never", "never", 1) }
	selector := Workload("Deployment", "web", "<<a|b>>", "a", "")
	remediation := func(settings string) string { return "upgrade: {remediation: {" + settings + "}}" }
	schema := Files{"charts/web/values.schema.json": `{"properties": {"a": {"type": "integer"}}}`}
	expectOutcomes(t, map[string]outcome{
		"claim at install":            {Flux(onlyIf(".Release.IsInstall", claim), changed), loss, "apps/web.yaml:7"},
		"claim at revision 1":         {Flux(onlyIf("eq .Release.Revision 1", claim), changed), loss, ""},
		"claim unless it exists":      {Flux(onlyIf(`not (lookup "v1" "PersistentVolumeClaim" "web" "data")`, claim), changed), mayLose, ""},
		"interval starts no upgrade":  {Flux(onlyIf(".Release.IsInstall", claim), "timeout: <<1m|2m>>"), "", ""},
		"suspended":                   {Flux(onlyIf(".Release.IsInstall", claim), "suspend: true\n  "+changed), "", ""},
		"claim at upgrade stays":      {Flux(onlyIf(".Release.IsUpgrade", claim), changed), "", ""},
		"claim at upgrade removed":    {Flux(onlyIf(".Release.IsUpgrade", removed(claim)), ""), mayLose, "first upgrade"},
		"claim named by revision":     {Flux(Claim("'data-{{ .Release.Revision }}'", "1Gi", ""), changed), loss, "name differs"},
		"Argo CD only installs":       {argo(onlyIf(".Release.IsInstall", claim)+configMap("a: <<b|c>>"), "web", prune), "", ""},
		"Argo CD keeps revision 1":    {argo(Job("'j-{{ .Release.Revision }}'", ""), "web", prune), refused, ""},
		"revision inside a name":      {Flux(Job("'db-r{{ .Release.Revision }}-migrate-job'", ""), ""), "", ""},
		"date inside a name":          {Flux(Job(`'db-{{ date "20060102" now }}-migrate-job'`, ""), ""), "", ""},
		"revision in a Job":           {Flux(strings.Replace(fixedJob("j"), "a:1", "a:{{ .Release.Revision }}", 1), changed), refused, ""},
		"clock in a Job":              {Flux(strings.Replace(fixedJob("j"), "a:1", `a:{{ date "20060102" now }}`, 1), changed), refused, ""},
		"revision in a Deployment":    {Flux(Workload("Deployment", "web", "a", "a:{{ .Release.Revision }}", ""), changed), "", ""},
		"Job of upgrades":             {Flux(onlyIf(".Release.IsUpgrade", Job("j", "")), ""), mayBeRefused, "first upgrade"},
		"invalid on upgrade":          {Flux(onlyIf(".Release.IsUpgrade", invalid("j")), changed), "error ObjectInvalid", "apps/web.yaml:7"},
		"invalid on install":          {Flux("<<|"+invalid("j"+annotations("helm.sh/hook: pre-install"))+">>", ""), "warning ObjectInvalid", "new cluster"},
		"install fails":               {Flux(claim+onlyIf("and .Release.IsInstall (eq (int .Values.a) 2)", `{{ fail "no" }}`), changed), "warning RenderFailed", "new cluster"},
		"upgrade finds its Secret":    {Flux(ownSecret+onlyIf("and .Release.IsUpgrade (not $old.data)", `{{ fail "no" }}`)+Object("v1", "Secret", "auth", "stringData: {a: b}"), changed), "", ""},
		"upgrade needs a live Secret": {Flux(ownSecret+onlyIf("and .Release.IsUpgrade (not $old)", `{{ fail "no" }}`), changed), "", "compared as installs"},
		"upgrade with unknown values": {Flux(onlyIf(".Release.IsUpgrade", `{{ fail "no" }}`), changed+"\n  valuesFrom: [{kind: Secret, name: more}]"), "warning RenderFailed", ""},

		"hook claim":                 {Flux(hookClaim(""), changed), loss, "every upgrade"},
		"install hook of a new name": {Flux(Claim("data"+annotations("helm.sh/hook: pre-install"), "1Gi", ""), "<<|releaseName: shop>>"), loss, "installs the release"},
		"new hook claim":             {Flux("<<|"+hookClaim("")+">>", ""), "warning RecreatedOnSync", ""},
		"scratch hook claim":         {Flux(hookClaim(", helm.sh/hook-delete-policy: 'before-hook-creation,hook-succeeded'"), changed), "", ""},
		"upgrade hooks disabled":     {Flux(hookClaim(""), "upgrade: {disableHooks: true}\n  "+changed), "", ""},
		"Helm keeps a hook CRD":      {Flux(strings.Replace(CRD("example.com", ""), "disks.example.com", "disks.example.com"+annotations("helm.sh/hook: 'pre-install,pre-upgrade'"), 1), changed), "", ""},
		"hook that is not deleted":   {Flux(jobHook(", helm.sh/hook-delete-policy: hook-failed"), ""), refused, ""},
		"hook that is deleted":       {Flux(jobHook(""), ""), "", ""},
		"hooks share a name":         {Flux(fixedJob("j")+"<<|"+fixedJob("j"+annotations("helm.sh/hook: pre-delete"))+">>", "postRenderStrategy: combined"), "error PostRenderFailed", ""},
		"hooks kept apart":           {Flux(fixedJob("j")+"<<|"+fixedJob("j"+annotations("helm.sh/hook: pre-delete"))+">>", "postRenderStrategy: separate"), "", ""},

		"force, client-side":          {Flux(claim, "upgrade: {force: true, serverSideApply: disabled}\n  "+changed), refused, "volumeName"},
		"force, server-side":          {Flux(claim, "upgrade: {force: true, serverSideApply: enabled}\n  "+changed), "", ""},
		"preserved value":             {Flux(onlyIf(".Values.claim", claim), "upgrade: {preserveValues: true}\n  <<values: {claim: true}|>>"), "", ""},
		"preserved value turned off":  {Flux(onlyIf(".Values.claim", claim), "upgrade: {preserveValues: true}\n  values: {claim: <<true|false>>}"), mayLose, ""},
		"remediation without retries": {Flux(claim+selector, remediation("strategy: uninstall")), refused, ""},
		"remediation without data":    {Flux(Claim("data"+keep, "1Gi", "")+selector, remediation("strategy: uninstall, retries: 1")), mayBeRefused, "installs it again"},
		"last failure remediated":     {Flux(claim+selector, remediation("strategy: uninstall, remediateLastFailure: true")), loss + ", " + refused, ""},
		"remediation turned on":       {Flux(claim, remediation("strategy: <<rollback|uninstall>>, retries: 1")), mayLose, "apps/web.yaml:7"},
		"schema off for upgrades":     {Flux(claim, "upgrade: {disableSchemaValidation: true}\n  values: {a: <<1|x>>}").With(schema), "warning SchemaViolation", ""},
		"schema on for the install": {Flux(claim, "").With(schema).With(Files{
			"apps/ns.yaml": Object("v1", "Namespace", "web", ""), "apps/web.yaml": "<<|" + HelmRelease("web", "upgrade: {disableSchemaValidation: true}\n  values: {a: x}") + ">>",
		}), "error SchemaViolation", ""},
		"release handed over": {Flux(onlyIf(".Values.claim", claim), "suspend: true\n  values: {claim: true}").With(Files{
			"apps/next.yaml": "<<|" + HelmRelease("next", "releaseName: web") + ">>",
		}), loss, "apps/next.yaml:7"},
	})
}

func TestUpdates(t *testing.T) {
	class := func(metadata, rest string) string {
		return Object("storage.k8s.io/v1", "StorageClass", metadata, "provisioner: example.com/disk\n"+rest)
	}
	growing := func(spec string) string { return Claim("data, namespace: web", "<<1Gi|2Gi>>", spec) }
	recreate := Workload("Deployment", "web, namespace: web", "a", "a", "<<|strategy: {type: Recreate}>>")
	scope := strings.Replace(CRD("example.com", ""), "Namespaced", "<<Namespaced|Cluster>>", 1)
	expectOutcomes(t, map[string]outcome{
		"invalid release under force": {Flux(growing(""), "<<|driftDetection: {mode: sometimes}>>").With(Files{
			"clusters/prod/apps.yaml": Kustomization("apps", "./apps", "prune: true, force: true"),
		}), "error FieldInvalid, warning DataLoss", ""},
		"crds folder":             {Flux("", "").With(Files{"charts/web/crds/a.yaml": scope, ".portcullis.yaml": "{version: 1, fluxVersion: '2.9'}"}), "error UpdateRefused", ""},
		"crds folder, skipped":    {Flux("", "upgrade: {crds: Skip}").With(Files{"charts/web/crds/a.yaml": scope}), "", ""},
		"class expands":           {plain(class("disk", "allowVolumeExpansion: true")+growing("storageClassName: disk"), "prune: true"), "", ""},
		"force keeps the claim":   {plain(class("disk", "")+growing("storageClassName: disk"), "prune: true, force: true"), "error UpdateRefused", "allowVolumeExpansion"},
		"default class":           {plain(class("disk"+annotations("storageclass.kubernetes.io/is-default-class: 'true'"), "")+growing(""), "prune: true"), "warning UpdateRefused", ""},
		"claim without a class":   {plain(growing("storageClassName: ''"), "prune: true"), "error UpdateRefused", ""},
		"Recreate, client-side":   {argo(recreate, "web", prune), "", ""},
		"Recreate, under Helm":    {Flux(recreate, ""), "warning UpdateRefused", ""},
		"CRD of a chart":          {Flux(scope, ""), "error UpdateRefused", "spec.scope"},
		"CRD under force":         {plain(scope, "prune: true, force: true"), "error DataLoss", "spec.scope"},
		"stored version in chart": {argo(strings.Replace(CRD("example.com", ""), "name: v1,", "name: <<v1|v2>>,", 1), "web", prune), "error UpdateRefused", "v1"},
	})
}

func TestSyncs(t *testing.T) {
	const loss, refused = "error DataLoss", "error UpdateRefused"
	other, forced := configMap("a: <<b|c>>"), syncOptions("Force=true,Replace=true")
	options := func(o string) string { return "syncPolicy: {automated: {prune: true}, syncOptions: [" + o + "]}" }
	claim := func(metadata string) string { return Claim("data"+metadata, "1Gi", "") }
	written := func(manifests, spec string) Files {
		return Files{"root.yaml": application("root", "apps", spec), "apps/all.yaml": manifests + other}
	}
	connection := func(metadata string) string {
		return Object("v1", "Secret", "admin, namespace: web", "stringData: {password: example}") +
			Object("harbor.harbor-operator.io/v1alpha1", "HarborConnection", "harbor, namespace: web"+metadata,
				"spec: {baseURL: https://harbor.example.com, credentials: {username: admin, passwordSecretRef: {name: admin, key: password}}}")
	}
	namespace := Object("v1", "Namespace", "shop"+forced, "")
	expectOutcomes(t, map[string]outcome{
		"own kind gets the options":   {written(connection("<<|"+forced+">>"), prune), "error RecreatedOnSync", "apps/all.yaml:9"},
		"own kind has the options":    {written(connection(syncOptions("Force=true")), options("Replace=true")), "error RecreatedOnSync", "apps/all.yaml:9"},
		"own kind with Force alone":   {written(connection(syncOptions("Force=true")), prune), "", ""},
		"no sync":                     {argo(claim(forced)+Job("j"+annotations("argocd.argoproj.io/hook: PreSync"), ""), "web", prune), "", ""},
		"manual sync":                 {argo(claim(forced)+other, "web", ""), "warning DataLoss", ""},
		"Replace of the Application":  {argo(claim(syncOptions("Force=true"))+other, "web", options("Replace=true")), loss, ""},
		"only changed objects":        {argo(claim(forced)+other, "web", options("ApplyOutOfSyncOnly=true")), "", ""},
		"live annotation counts":      {argo(claim("<<"+forced+"|>>"), "web", prune), loss, "live object"},
		"new claim":                   {argo("<<|"+claim(forced)+">>"+other, "web", prune), "warning RecreatedOnSync", ""},
		"Namespaces are updated":      {argo(namespace+other, "web", prune), "", ""},
		"child with a finalizer":      {argo(claim(""), "web"+finalizer+forced, prune).With(Files{"apps/other.yaml": other}), loss, "takes it along"},
		"child without a finalizer":   {argo(claim(""), "web"+forced, prune).With(Files{"apps/other.yaml": other}), "", ""},
		"Helm's install hook":         {argo(claim(annotations("helm.sh/hook: post-install"))+other, "web", prune), loss, ""},
		"hook deleted on failure":     {argo(claim(annotations("argocd.argoproj.io/hook: Sync, argocd.argoproj.io/hook-delete-policy: HookFailed"))+other, "web", prune), "", ""},
		"scratch hook":                {argo(claim(annotations("argocd.argoproj.io/hook: Sync, argocd.argoproj.io/hook-delete-policy: HookSucceeded"))+other, "web", prune), "", ""},
		"skipped":                     {argo(claim(annotations("argocd.argoproj.io/hook: Skip"))+other, "web", prune), "", ""},
		"Replace of a named volume":   {argo(Claim("data", "1Gi", "volumeName: nfs")+other, "web", options("Replace=true")), "", ""},
		"Replace of changed objects":  {argo(claim("")+other, "web", options("Replace=true, ApplyOutOfSyncOnly=true")), "", ""},
		"Replace on the claim":        {argo(claim(syncOptions("Replace=true"))+other, "web", prune), refused, "volumeName"},
		"Replace turned on":           {argo(claim(""), "web", options("<<|Replace=true>>")), "warning UpdateRefused", ""},
		"Replace with Force on a Job": {argo(fixedJob("j"+syncOptions("Force=true"))+other, "web", options("Replace=true")), "", ""},
		"Force, server-side":          {argo(Object("v1", "ConfigMap", "a<<|"+syncOptions("Force=true")+">>", ""), "web", options("ServerSideApply=true")), "error ObjectInvalid", ""},
		"Force, Replace, server-side": {argo("<<|"+fixedJob("j"+forced)+">>", "web", options("ServerSideApply=true")), "", ""},
		"generated name of a hook":    {argo("<<|"+strings.Replace(fixedJob("j-"+annotations("argocd.argoproj.io/hook: Sync")), "{name: j-", "{generateName: j-", 1)+">>", "web", prune), "", ""},
	})
}
