package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestSyncs(t *testing.T) {
	const loss, refused = "error DataLoss", "error UpdateRefused"
	other, forced := ConfigMap("a: <<b|c>>"), SyncOptions("Force=true,Replace=true")
	options := func(o string) string { return "syncPolicy: {automated: {prune: true}, syncOptions: [" + o + "]}" }
	claim := func(metadata string) string { return Claim("data"+metadata, "1Gi", "") }
	written := func(manifests, spec string) Files {
		return Files{"root.yaml": Application("root", "apps", spec), "apps/all.yaml": manifests + other}
	}
	connection := func(metadata string) string {
		return Object("v1", "Secret", "admin, namespace: web", "stringData: {password: example}") +
			Object("harbor.harbor-operator.io/v1alpha1", "HarborConnection", "harbor, namespace: web"+metadata,
				"spec: {baseURL: https://harbor.example.com, credentials: {username: admin, passwordSecretRef: {name: admin, key: password}}}")
	}
	namespace := Object("v1", "Namespace", "shop"+forced, "")
	expectOutcomes(t, map[string]outcome{
		"own kind gets the options":   {written(connection("<<|"+forced+">>"), prune), "error RecreatedOnSync", "apps/all.yaml:9"},
		"own kind has the options":    {written(connection(SyncOptions("Force=true")), options("Replace=true")), "error RecreatedOnSync", "apps/all.yaml:9"},
		"own kind with Force alone":   {written(connection(SyncOptions("Force=true")), prune), "", ""},
		"a kind of GitLab's own":      {written(Object("apps.gitlab.com/v1beta2", "Runner", "a"+added(forced), "spec: {}"), prune), "", ""},
		"only a hook changes":         {Argo(claim(forced)+Job("j"+annotations("argocd.argoproj.io/hook: PreSync"), ""), "web", prune), loss, ""},
		"manual sync":                 {Argo(claim(forced)+other, "web", ""), "warning DataLoss", ""},
		"Replace of the Application":  {Argo(claim(SyncOptions("Force=true"))+other, "web", options("Replace=true")), loss, ""},
		"only changed objects":        {Argo(claim(forced)+other, "web", options("ApplyOutOfSyncOnly=true")), "", ""},
		"live annotation counts":      {Argo(claim("<<"+forced+"|>>"), "web", prune), loss, "kubectl annotate"},
		"new claim":                   {Argo("<<|"+claim(forced)+">>"+other, "web", prune), "warning RecreatedOnSync", ""},
		"Namespaces are updated":      {Argo(namespace+other, "web", prune), "", ""},
		"child with a finalizer":      {Argo(claim(""), "web"+finalizer+forced, prune).With(Files{"apps/other.yaml": other}), loss, "it goes with Application"},
		"child without a finalizer":   {Argo(claim(""), "web"+forced, prune).With(Files{"apps/other.yaml": other}), "", ""},
		"Helm's install hook":         {Argo(claim(annotations("helm.sh/hook: post-install"))+other, "web", prune), loss, ""},
		"hook deleted on failure":     {Argo(claim(annotations("argocd.argoproj.io/hook: Sync, argocd.argoproj.io/hook-delete-policy: HookFailed"))+other, "web", prune), "", ""},
		"scratch hook":                {Argo(claim(annotations("argocd.argoproj.io/hook: Sync, argocd.argoproj.io/hook-delete-policy: HookSucceeded"))+other, "web", prune), "", ""},
		"skipped":                     {Argo(claim(annotations("argocd.argoproj.io/hook: Skip"))+other, "web", prune), "", ""},
		"Replace of a named volume":   {Argo(Claim("data", "1Gi", "volumeName: nfs")+other, "web", options("Replace=true")), "", ""},
		"Replace of changed objects":  {Argo(claim("")+other, "web", options("Replace=true, ApplyOutOfSyncOnly=true")), "", ""},
		"Replace on the claim":        {Argo(claim(SyncOptions("Replace=true"))+other, "web", prune), refused, "volumeName"},
		"Replace turned on":           {Argo(claim(""), "web", options("<<|Replace=true>>")), "warning UpdateRefused", ""},
		"Replace with Force on a Job": {Argo(fixedJob("j"+SyncOptions("Force=true"))+other, "web", options("Replace=true")), "", ""},
		"Force, server-side":          {Argo(Object("v1", "ConfigMap", "a<<|"+SyncOptions("Force=true")+">>", ""), "web", options("ServerSideApply=true")), "error ObjectInvalid", ""},
		"Force, Replace, server-side": {Argo("<<|"+fixedJob("j"+forced)+">>", "web", options("ServerSideApply=true")), "", ""},
		"generated name of a hook":    {Argo("<<|"+strings.Replace(fixedJob("j-"+annotations("argocd.argoproj.io/hook: Sync")), "{name: j-", "{generateName: j-", 1)+">>", "web", prune), "", ""},
		"child with a skipped claim":  {Argo(claim(annotations("argocd.argoproj.io/hook: Skip")), "web"+finalizer+forced, prune).With(Files{"apps/other.yaml": other}), "", ""},
	})
}

func TestWhenASyncDeletesAClaim(t *testing.T) {
	other, forced, hook := ConfigMap("a: <<b|c>>"), SyncOptions("Force=true,Replace=true"), annotations("argocd.argoproj.io/hook: Sync")
	options := func(o string) string { return "syncPolicy: {automated: {prune: true}, syncOptions: [" + o + "]}" }
	onlyChanged, getsReplace := options("ApplyOutOfSyncOnly=true"), options(added("Replace=true"))
	random := func(metadata string) string { return Claim("'data-{{ randNumeric 9 }}'"+metadata, "1Gi", "") + other }
	onDeletion := annotations("argocd.argoproj.io/hook: PostDelete, argocd.argoproj.io/sync-options: 'Force=true,Replace=true'")
	runStepCases(t, map[string]outcome{
		"out of sync itself":        {Argo(dataClaim(forced+added(", labels: {a: b}")), "web", onlyChanged), lost, "Force=true with Replace=true"},
		"no longer a hook":          {Argo(dataClaim("<<"+hook+"|"+forced+">>"), "web", onlyChanged), lost, "Force=true with Replace=true"},
		"a hook that no sync runs":  {Argo(dataClaim("<<"+SyncOptions("Prune=false")+"|"+onDeletion+">>")+other, "web", prune), "", ""},
		"Replace comes with it":     {Argo(dataClaim(SyncOptions("Force=true"))+other, "web", getsReplace), lost, ""},
		"a hook needs no Replace":   {Argo(dataClaim(hook)+other, "web", getsReplace), lost, "it is a hook"},
		"of a renamed Application":  {Argo(dataClaim(forced)+other, "<<web|shop>>", prune), lost, "Force=true with Replace=true"},
		"random name":               {Argo(random(""), "web", prune), lost, "differs in every render"},
		"random name, never pruned": {Argo(random(SyncOptions("Prune=false")), "web", prune), "", ""},
		"random name of a hook":     {Argo(random(hook), "web", prune), "", ""},
	})
}

func TestTurningOffAutomatedSyncProtectsOnlyLaterCommits(t *testing.T) {
	forced, turnedOff := SyncOptions("Force=true,Replace=true"), "syncPolicy: {<<automated: {prune: true}|>>}"
	other := ConfigMap("a: <<b|c>>")
	byValues := Argo(dataClaim(forced)+ConfigMap("a: '{{ .Values.a }}'"), "web", turnedOff).
		With(Files{"apps/web.yaml": Application("web", "charts/web, helm: {valuesObject: {a: <<b|c>>}}", turnedOff)})
	byHand := Chart(dataClaim(forced) + other).With(Files{"web.yaml": Application("web", "charts/web", turnedOff)})
	hook := annotations("argocd.argoproj.io/hook: Sync")
	extraneous := removed(filler("a" + annotations("argocd.argoproj.io/compare-options: IgnoreExtraneous")))
	fewerPorts := Object("v1", "Service", "a"+SyncOptions("Replace=true"), "spec: {ports: [{name: a, port: 1}<<, {name: b, port: 2}|>>]}")
	emptied := "syncPolicy: {<<automated: {prune: true}, syncOptions: [Replace=true]|>>}"
	leftBehind := func(objects string) Files {
		return Files{
			"root.yaml": Application("root", "apps", prune), "apps/web.yaml": Application("web", "<<a|b>>", "syncPolicy: {automated: {} }"),
			"a/all.yaml": objects + other, "b/all.yaml": filler("b"),
		}
	}
	runStepCases(t, map[string]outcome{
		"with a new hook":                      {Argo(dataClaim(added(hook))+other, "web", turnedOff), lost, "it is a hook"},
		"with an extraneous object":            {Argo(dataClaim(forced)+extraneous, "web", turnedOff), lost, ""},
		"with a shorter list":                  {Argo(dataClaim(forced)+fewerPorts, "web", turnedOff), lost, ""},
		"with the Application's Replace":       {Argo(dataClaim(SyncOptions("Force=true"))+other, "web", emptied), lost, ""},
		"a Job in the former folder":           {leftBehind(fixedJob("j, namespace: web" + hook)), "", ""},
		"a claim in the former folder":         {leftBehind(dataClaim(SyncOptions("Force=true,Replace=true,Prune=false"))), lost, ""},
		"with only the removal of the options": {Argo(dataClaim(removed(forced)), "web", turnedOff), lost, ""},
		"with that and an edit":                {Argo(dataClaim(removed(forced))+other, "web", turnedOff), lost, "first deploy a commit that only turns off"},
		"with a pruned object":                 {Argo(dataClaim(forced)+removed(filler("a")), "web", turnedOff), lost, "Force=true with Replace=true"},
		"only pruning is turned off":           {Argo(dataClaim(forced)+removed(filler("a")), "web", "syncPolicy: {automated: {prune: <<true|false>>} }"), lost, ""},
		"without the options":                  {Argo(dataClaim("")+other+removed(filler("a")), "web", turnedOff), "", ""},
		"with an edit of another object":       {Argo(dataClaim(forced)+other, "web", turnedOff), lost, "Force=true with Replace=true"},
		"beside a hook":                        {Argo(dataClaim(hook)+other, "web", turnedOff), lost, "it is a hook"},
		"alone":                                {Argo(dataClaim(forced), "web", turnedOff), lost, "for these steps only, add"},
		"in an earlier commit":                 {Argo(dataClaim(removed(forced)), "web", ""), atRisk, "every manual sync"},
		"with values in the same spec":         {byValues, lost, ""},
		"applied by hand":                      {byHand, lost, ""},
	})
}

func TestWhichChangesReachAClaimThatEverySyncDeletes(t *testing.T) {
	const revision = ", helm: {parameters: [{name: commit, value: $ARGOCD_APP_REVISION}]}"
	const warned = "warning RecreatedOnSync"

	claim := dataClaim(SyncOptions("Force=true,Replace=true"))
	hook := dataClaim(annotations("argocd.argoproj.io/hook: Sync"))
	onlyChanged := "syncPolicy: {automated: {prune: true}, syncOptions: [ApplyOutOfSyncOnly=true]}"
	neverPrunes := "syncPolicy: {automated: {} }"

	besideEditedBlog := func(source, spec string) Files {
		return Argo(claim, "web", spec).With(Files{
			"apps/web.yaml":           Application("web", "charts/web"+source, spec),
			"apps/blog.yaml":          Application("blog", "blog", prune),
			"blog/kustomization.yaml": "resources: [all.yaml]\n",
			"blog/all.yaml":           ConfigMap("a: <<b|c>>"),
		})
	}
	leavesChart := func(template, spec string) Files {
		return Argo(template, "web", spec).With(Files{
			"apps/web.yaml": Application("web", "<<charts/web|next>>", spec),
			"next/all.yaml": filler("next"),
		})
	}

	expectOutcomes(t, map[string]outcome{
		"no change":                      {Argo(claim, "web", prune), "", ""},
		"a label of the Application":     {Argo(claim, "web"+added(", labels: {a: b}"), prune), lost, ""},
		"automated sync is turned on":    {Argo(claim, "web", added(prune)), lost, ""},
		"a new name, only out of sync":   {Argo(claim, "<<web|shop>>", onlyChanged), lost, ""},
		"another Application":            {besideEditedBlog("", prune), warned, "stays in sync"},
		"another, with manual sync":      {besideEditedBlog(revision, ""), "", ""},
		"another, with the revision":     {besideEditedBlog(revision, prune), lost, "uses $ARGOCD_APP_REVISION"},
		"a new path with a manual prune": {leavesChart(claim, neverPrunes), lost, "in every sync"},
		"a new path that prunes":         {leavesChart(claim, prune), lost, "to keep it"},
		"a new path without the hook":    {leavesChart(hook, neverPrunes), lost, "it is a hook"},
	})
}
