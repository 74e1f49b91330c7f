package judge

import (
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
	loss := func(severity, name string) Finding {
		return Finding{Severity: severity, Code: "DataLoss", Resource: Subject{claimKind, "shop", name}}
	}
	refusal := Finding{Severity: "error", Code: "UpdateRefused", Message: "field is immutable", Resource: Subject{"Deployment", "shop", "web"}}
	lost, failed := Outcome{Lost: []string{claimKind + " shop/data"}}, Outcome{New: State{Failures: []string{"Kustomization flux-system/apps: dry-run failed"}}}
	for name, c := range map[string]struct {
		findings            []Finding
		outcome             Outcome
		falseErrors, silent int
		reported            bool
	}{
		"a predicted loss":             {findings: []Finding{loss("error", "data")}, outcome: lost},
		"a warning of a loss":          {findings: []Finding{loss("warning", "data")}, outcome: lost},
		"a silent loss":                {outcome: lost, silent: 1},
		"the loss of another claim":    {findings: []Finding{loss("error", "logs")}, outcome: lost, falseErrors: 1, silent: 1},
		"a loss instead of a refusal":  {findings: []Finding{refusal}, outcome: lost, falseErrors: 1, silent: 1},
		"an error on a harmless edit":  {findings: []Finding{refusal}, falseErrors: 1},
		"a warning on a harmless edit": {findings: []Finding{loss("warning", "data")}},
		"a predicted failure":          {findings: []Finding{refusal}, outcome: failed, reported: true},
		"a loss tells of no failure":   {findings: []Finding{loss("error", "data")}, outcome: failed},
	} {
		if v := Judge(c.findings, &c.outcome); len(v.FalseErrors) != c.falseErrors || len(v.SilentLosses) != c.silent || v.Reported != c.reported {
			t.Errorf("%s: %+v", name, v)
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
