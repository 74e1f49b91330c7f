package judge

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/flux"
)

func decode(t *testing.T, text string) object {
	t.Helper()
	o, err := values.Decode([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func TestTheVerdictNoticesEachDisagreement(t *testing.T) {
	loss := func(severity, kind, namespace, name string) []Finding {
		return []Finding{{Severity: severity, Code: "DataLoss", Resource: Subject{kind, namespace, name}}}
	}
	refusal := func(name string) []Finding {
		return []Finding{{Severity: "error", Code: "UpdateRefused", File: "apps/a.yaml", Message: "field is immutable", Resource: Subject{"Deployment", "shop", name}}}
	}
	failure := func(message string) Outcome {
		return Outcome{New: State{Failures: []string{"Kustomization flux-system/apps: " + message}}}
	}
	const data = claimKind + " shop/data"
	lost, failed := Outcome{Lost: []string{data}}, failure("Deployment/shop/web dry-run failed (Invalid)")
	gone := failure(`namespaces "shop" not found`)
	s := Scenario{Old: flux.Files{"a.yaml": "{kind: Kustomization, metadata: {name: apps}, spec: {path: ./apps}}"}}
	for name, c := range map[string]struct {
		findings            []Finding
		outcome             Outcome
		falseErrors, silent int
		failed, reported    bool
	}{
		"a predicted loss":                 {findings: loss("error", claimKind, "shop", "data"), outcome: lost},
		"a warning of a loss":              {findings: loss("warning", claimKind, "shop", "data"), outcome: lost},
		"a silent loss":                    {outcome: lost, silent: 1},
		"the loss of another claim":        {findings: loss("error", claimKind, "shop", "logs"), outcome: lost, falseErrors: 1, silent: 1},
		"a claim of another namespace":     {findings: loss("error", claimKind, "blog", "data"), outcome: lost, falseErrors: 1, silent: 1},
		"another kind of that name":        {findings: loss("error", "HelmRelease", "shop", "data"), outcome: lost, falseErrors: 1, silent: 1},
		"a Namespace":                      {findings: loss("error", claimKind, "shop", "data"), outcome: Outcome{Lost: []string{"Namespace shop", data}}, silent: 1},
		"a claim that is not mounted":      {outcome: Outcome{Unmounted: []string{data}}, silent: 1},
		"a loss instead of a refusal":      {findings: refusal("web"), outcome: lost, falseErrors: 1, silent: 1},
		"a refusal in a lost Namespace":    {findings: refusal("web"), outcome: Outcome{Lost: []string{"Namespace shop"}}, silent: 1},
		"an error on a harmless edit":      {findings: refusal("web"), falseErrors: 1},
		"a warning on a harmless edit":     {findings: loss("warning", claimKind, "shop", "data")},
		"a predicted failure":              {findings: refusal("web"), outcome: failed, failed: true, reported: true},
		"the refusal of another object":    {findings: refusal("api"), outcome: failed, failed: true},
		"a file of a build that fails":     {findings: refusal("api"), outcome: failure("kustomize build failed"), failed: true, reported: true},
		"a loss tells of no failure":       {findings: loss("error", claimKind, "shop", "data"), outcome: failed, failed: true},
		"a failure that a loss causes":     {findings: loss("error", "Namespace", "", "shop"), outcome: Outcome{Lost: []string{"Namespace shop"}, New: gone.New}, failed: true, reported: true},
		"a Namespace that was never there": {findings: loss("error", claimKind, "shop", "data"), outcome: Outcome{Lost: []string{data}, New: gone.New}, failed: true},
		"only a new cluster fails":         {findings: refusal("web"), outcome: Outcome{Installed: &failed.New}},
		"it fails on another object":       {findings: refusal("api"), outcome: Outcome{Installed: &failed.New}, falseErrors: 1},
		"a time-out decides nothing":       {findings: refusal("web"), outcome: failure("health check failed after 30s: timeout waiting for: [Deployment/shop/web]")},
		"a loss counts after a time-out":   {outcome: Outcome{Lost: []string{data}, New: State{Failures: []string{stuck + data}}}, silent: 1},
	} {
		v := Judge(s, c.findings, &c.outcome)
		if len(v.FalseErrors) != c.falseErrors || len(v.SilentLosses) != c.silent || v.Failed != c.failed || v.Reported != c.reported {
			t.Errorf("%s: %+v", name, v)
		}
	}
}

func TestAClaimIsAbandonedOnlyByAWorkloadThatGoesOn(t *testing.T) {
	web := func(name, claim string) object {
		return decode(t, `{kind: Deployment, metadata: {name: `+name+`, namespace: shop}, spec: {template: {spec: {
  containers: [{image: "web:1", volumeMounts: [{name: v}]}], volumes: [{name: v, persistentVolumeClaim: {claimName: `+claim+`}}]}}}}`)
	}
	for name, c := range map[string]struct {
		after []object
		want  bool
	}{
		"unchanged": {[]object{web("web", "data")}, false}, "another claim": {[]object{web("web", "files")}, true},
		"renamed": {[]object{web("site", "data")}, false}, "both renamed": {[]object{web("site", "files")}, true}, "removed": {nil, false},
	} {
		if got := abandoned(claimKind+" shop/data", snapshot{workloads: []object{web("web", "data")}}, snapshot{workloads: c.after}); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func TestPlansFollowEachAlternative(t *testing.T) {
	const job = "{kind: Job, metadata: {name: migrate}}"
	s := Scenario{Old: flux.Files{"a.yaml": job}, New: flux.Files{"a.yaml": job + "\n"}}
	advise := func(remedy string) ([]Plan, bool, error) {
		return Plans(s, []Finding{{Severity: "error", Code: "UpdateRefused", Remedy: remedy}})
	}
	const replace = "replace it by hand: (1) merge the change, and wait until the update has failed; " +
		"(2) delete the object (it runs again): kubectl delete job migrate -n shop; (3) retry the update: "
	plans, complete, err := advise("revert the change, or " + replace + "argocd app sync argocd/shop" +
		"; or to keep it, first deploy this annotation on Job shop/migrate: a/b: c")
	if err != nil || !complete || len(plans) != 2 || len(plans[0].After) != 2 || plans[0].First != nil || !strings.Contains(plans[1].First["a.yaml"], "a/b: c") {
		t.Errorf("plans %v, complete %t, error %v", plans, complete, err)
	}
	if plans, complete, _ := advise("revert the change"); complete || len(plans) > 0 {
		t.Errorf("a withdrawal gives the plans %v", plans)
	}
	for _, remedy := range []string{"restart it", replace + "helm rollback", "remove its annotation a/b"} {
		if _, _, err := advise(remedy); !errors.Is(err, ErrUnknownAdvice) {
			t.Errorf("%s: %v", remedy, err)
		}
	}
}

func TestBuiltObjectsAreComparedInBothDirections(t *testing.T) {
	live := decode(t, `
kind: Deployment
metadata:
  name: web
  managedFields:
  - {manager: kustomize-controller, operation: Apply, fieldsV1: {"f:spec": {"f:paused": {}, "f:containers": {'k:{"name":"main"}': {".": {}, "f:name": {}, "f:image": {}}}}}}
spec: {paused: true, replicas: 1, containers: [{name: main, image: "web:1", imagePullPolicy: Always}, {name: injected}]}`)
	fields, err := sent(live, "kustomize-controller")
	if err != nil {
		t.Fatal(err)
	}
	for built, want := range map[string]string{
		`{name: web}, spec: {paused: true, containers: [{name: main, image: "web:1"}]}`:              "",
		`{name: web}, spec: {paused: true, containers: [{name: main, image: "web:2"}]}`:              ".spec.containers[0].image",
		`{name: web}, spec: {containers: [{name: main, image: "web:1"}]}`:                            ".spec.paused",
		`{name: web}, spec: {paused: true, replicas: 1, containers: [{name: main, image: "web:1"}]}`: ".spec.replicas",
		`{name: shop}`: "web was applied, but is not built",
	} {
		got := strings.Join(Differences([]map[string]any{decode(t, "{kind: Deployment, metadata: "+built+"}")}, map[string]map[string]any{live.id(): fields}), "\n")
		if (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("%s: differences %q, want %q", built, got, want)
		}
	}
}

func TestIsolationTagsGlobalNames(t *testing.T) {
	s := Scenario{Old: flux.Files{"shop/all.yaml": `{kind: Namespace, metadata: {name: shop}}
---
{kind: Application, metadata: {name: shopping, namespace: argocd, finalizers: [resources-finalizer.argocd.argoproj.io]}}`}}
	i := isolate(s, "q1")
	want := strings.NewReplacer("shop}", "shopq1}", "argocd,", "argocdq1,").Replace(s.Old["shop/all.yaml"])
	if got := i.files(s.Old, strings.NewReplacer()); got["shopq1/all.yaml"] != want || !slices.Equal(i.assumed, []string{"argocdq1"}) {
		t.Errorf("files %q, assumed namespaces %q", got, i.assumed)
	}
}

func TestChildrenAndGiversComeFirst(t *testing.T) {
	const claim = "{kind: PersistentVolumeClaim, metadata: {name: data}}"
	named := func(name string) object { return reference("v1", "Kustomization", "", name).Object }
	rounds := (&trial{old: flux.Files{"giver/a.yaml": claim}, new: flux.Files{"receiver/a.yaml": claim}}).rounds([]applier{
		{named("root"), "Kustomization root", []string{"./clusters"}},
		{named("receiver"), "Kustomization root", []string{"./receiver"}},
		{named("giver"), "Kustomization root", []string{"./giver"}},
	})
	if len(rounds) != 3 || rounds[0][0].name() != "giver" || rounds[1][0].name() != "receiver" {
		t.Errorf("rounds: %v", rounds)
	}
}
