package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestOldFindings(t *testing.T) {
	pullPolicy := Workload("Deployment", "web", "a", "a:{{ .Values.tag }}', imagePullPolicy: '{{ .Values.policy }}", "")
	expectExactly(t, map[string]outcome{
		"old finding":       {Bumped(Flux(pullPolicy, "<<|# moved\n  >>values: {tag: <<a|b>>, policy: always}"), "{tag: a, policy: Always}"), "", ""},
		"another bad value": {Bumped(Flux(pullPolicy, "values: {policy: <<always|never>>}"), "{tag: a, policy: Always}"), "error ObjectInvalid", ""},
	})
}

func TestOldGapsAndWarningsStayOld(t *testing.T) {
	const lookup = `{{ if not (lookup "v1" "Secret" "web" "a") }}{{ fail "no" }}{{ end }}`
	newCRD := Files{"apps/crd.yaml": added(CRD("example.com", ""))}
	moved := func(template, values string) Files {
		return ChartInCluster(template, "<<values: "+values+"|valuesFrom: [{kind: ConfigMap, name: values}]>>").With(Files{
			"apps/values.yaml": added(InWeb("ConfigMap", "values", "data: {values.yaml: '"+values+"'}")), "charts/web/values.yaml": "policy: Always\n",
		})
	}
	server := Workload("Deployment", "web", "a", "a:1', imagePullPolicy: '{{ .Values.policy }}", "")
	for name, v := range map[string]verdict{
		"gap beside a new CRD":   {ChartInCluster(lookup, "").With(newCRD), 0, "not checked in the base either", anyFinding},
		"gap of an edited one":   {ChartInCluster(lookup, "values: {a: <<1|2>>}").With(newCRD), 2, "RenderSkipped", ""},
		"error from a new CRD":   {ChartInCluster(`{{ if .Capabilities.APIVersions.Has "example.com/v1" }}{{ fail "no" }}{{ end }}`, "").With(newCRD), 1, "RenderFailed", ""},
		"rendered problem moves": {moved(server, "{policy: always}"), 0, "1 existing", anyFinding},
		"unknown value moves":    {moved(server, "{polcy: Never}"), 0, "1 existing", anyFinding},
	} {
		t.Run(name, v.check)
	}
}

func TestOnlyANewWrongOrderIsReported(t *testing.T) {
	const afterA, late = "dependsOn: [{name: a}]", `\[AppliedTooLate\]`
	crd, shop := CRD("example.com", ""), Object("v1", "Namespace", "shop", "")
	disk := func(name string) string { return Object("example.com/v1", "Disk", name+", namespace: web", "spec: {}") }
	inShop := Object("v1", "ConfigMap", "c, namespace: shop", "")
	hook := func(name, image string) string {
		return strings.Replace(PodOf("Job", name+HelmHook("pre-install", "0"), "serviceAccountName: runner"), "a:1", image, 1) + InWeb("ServiceAccount", "runner", "")
	}
	for name, v := range map[string]verdict{
		"unrelated edit":         {Layers("", afterA, disk("one")+filler("<<c|d>>"), crd), 0, "1 existing", late},
		"another object waits":   {Layers("", afterA, added(disk("first"))+disk("one"), crd), 0, "1 existing", late},
		"the object is renamed":  {Layers("", afterA, disk("<<one|two>>"), crd), 0, "1 existing", late},
		"the object moves":       {Layers("", afterA, "", crd).With(Files{"a/<<x|y>>.yaml": disk("one")}), 0, "1 existing", late},
		"the hook is edited":     {ChartInCluster(hook("<<job|task>>", "a:<<1|2>>"), ""), 0, "1 existing", late},
		"the order is added":     {Layers("", added(afterA), disk("one"), crd), 0, late, "existing"},
		"the need is added":      {Layers("", afterA, added(disk("one")), crd), 0, late, "existing"},
		"a second need is added": {Layers("", afterA, disk("one")+added(inShop), crd+shop), 0, "Namespace shop.*" + late, "Disk"},
	} {
		t.Run(name, v.check)
	}
}

func TestAnOldMissingKeyStaysOld(t *testing.T) {
	user := strings.Replace(PodOf("Deployment", "web, namespace: web", ""), "image:", "env: [{name: A, valueFrom: {configMapKeyRef: {name: settings, key: gone}}}], image:", 1)
	verdict{Manifests(Files{"apps/all.yaml": user + InWeb("ConfigMap", "settings", "data: {a: b<<|, c: d>>}")}), 0, "1 existing", anyFinding}.check(t)
}

func TestAWrongOrderIsNotNewBecauseTheBaseLacksAChart(t *testing.T) {
	const late = `\[AppliedTooLate\]`
	disk := Object("example.com/v1", "Disk", "one, namespace: web", "spec: {}")
	bumped := func(manifests string) Files {
		files := ChartInCluster(CRD("example.com", ""), "").With(Files{"apps/disk.yaml": manifests})
		files["charts/web/templates/old.yaml"] = removed(`{{ if not (lookup "v1" "Secret" "web" "a") }}{{ fail "no" }}{{ end }}`)
		return files
	}
	for name, v := range map[string]verdict{
		"an old object": {bumped(disk), 2, "NotCompared", late},
		"a new object":  {bumped(added(disk)), 2, late, ""},
	} {
		t.Run(name, v.check)
	}
}

// The second cluster is checked only if the change reaches it, which must not decide whether its finding is old.
func TestAFindingStaysOldWhenAWordOfItBecomesAPassword(t *testing.T) {
	const word = "x7Kq92LmPz4Rt8"
	for name, edit := range map[string]string{"not reached": "", "reached": added("# a comment\n")} {
		t.Run(name, verdict{files: Files{
			"clusters/a/sync.yaml": Cluster("a"), "clusters/b/sync.yaml": Cluster("b") + edit, "clusters/b/gone.yaml": Kustomization("gone", "./"+word, "prune: true"),
			"clusters/a/secret.yaml": Object("v1", "Secret", "db, namespace: flux-system", "stringData: {password: <<p4Wn83KdXc1Vb6|"+word+">>}"),
		}, has: "1 existing", lacks: anyFinding + "|" + word}.check)
	}
}

// The password is known only from a cluster that the edit does not reach. The finding is printed because it hides that edit.
func TestAPrintedFindingOfAClusterThatIsNotReachedIsMasked(t *testing.T) {
	const password = "x7Kq92LmPz4Rt8"
	verdict{files: Files{
		"clusters/a/sync.yaml":     Cluster("a") + Object("v1", "Secret", "db, namespace: flux-system", "stringData: {password: "+password+"}"),
		"loose/kustomization.yaml": "resources: [https://git.example.com/" + password + ".git//base]\npatches: [{path: patch.yaml}]\n",
		"loose/patch.yaml":         Object("v1", "ConfigMap", "remote", "data: {mode: <<a|b>>}"),
	}, code: 2, has: `\[masked\]`, lacks: password}.check(t)
}
