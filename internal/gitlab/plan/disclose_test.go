package plan_test

import (
	"context"
	"encoding/hex"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// hidden is what a reference holds. The chart's own encodings of it are what a mask cannot know.
const hidden = "correct-horse-battery"

// says returns what a plan says with one code to an audience, and the plan.
func says(t *testing.T, audience plan.Audience, core *v2alpha1.GitLabCore, referenced string, code finding.Code) (string, plan.Plan) {
	t.Helper()
	facts := &build.Facts{Charts: catalogue(t), Reader: &audience, Objects: map[string]plan.Content{
		"ConfigMap more": holding(referenced, "1"), "Secret more": holding(referenced, "1"),
		"ConfigMap versions": {Presence: plan.Present, Data: map[string]string{"chart": "7.7.7"}},
	}}
	p, err := plan.Compose(t.Context(), build.Tools(render.Render), gather(t, facts, core), plan.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range append(p.Faults, p.Render(t.Context(), build.Tools(render.Render))...) {
		if f.Code == code {
			return f.Field + ": " + f.Text(), p
		}
	}
	t.Fatalf("no fault %s among %+v", code, p.Faults)
	return "", p
}

// TestAMessageDependsOnNothingItsAudienceMayNotRead goes through the ways in which a value gets into a message.
func TestAMessageDependsOnNothingItsAudienceMayNotRead(t *testing.T) {
	const store = "global: {appConfig: {object_store: {enabled: true, connection: {secret: s, key: k}}}}"
	withStore := func(global string) string { return strings.Replace(store, "global: {", "global: {"+global+", ", 1) }
	const fails = `"extraEnvTpl":"{{ fail (printf \"%x\" .Values.global.extraEnv.A) }}"`
	encoded := hex.EncodeToString([]byte(hidden))
	for name, c := range map[string]struct {
		written, referenced string
		code                finding.Code
		leak, withheld      string
	}{
		"a text of the chart that encodes it": {
			written: `{"global":{` + fails + `}}`, referenced: withStore("extraEnv: {A: " + hidden + "}"),
			code: finding.RenderFailed, leak: encoded, withheld: "spec: RenderFailed in gitlab/charts/",
		},
		"the name of a rendered object": {
			written:    `{}`,
			referenced: store + "\nextraResources: [{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: r" + encoded + "}}]",
			code:       finding.ObjectSkipped, leak: encoded, withheld: "spec: ObjectSkipped, caused by referenced values",
		},
		"the path of a value the schema refuses": {
			written: `{}`, referenced: withStore("k" + encoded + ": 1"),
			code: finding.SchemaViolation, leak: encoded, withheld: "spec.chart.valuesFrom[0]: SchemaViolation, caused by referenced values",
		},
	} {
		for _, kind := range []v2alpha1.ValuesReferenceKind{v2alpha1.ValuesReferenceConfigMap, v2alpha1.ValuesReferenceSecret} {
			t.Run(name+", from a "+string(kind), func(t *testing.T) {
				object := strings.ToLower(string(kind)) + "/more"
				for audience, command := range map[plan.Audience]string{
					plan.AnyCaller:       " (FILE is this manifest): kubectl get -n gitlab " + object + " -o yaml | portcullis validate --pull -n gitlab FILE -",
					plan.ResourceReaders: ": kubectl get -n gitlab gitlabcore/instance " + object + " -o yaml | portcullis validate --pull -n gitlab -",
				} {
					if audience == plan.ResourceReaders && kind == v2alpha1.ValuesReferenceConfigMap {
						command = "" // Who reads the conditions of a resource may read the ConfigMaps beside it.
					}
					got, p := says(t, audience, instance(c.written, from(kind)), c.referenced, c.code)
					if told := strings.Contains(got, c.leak); told != (command == "") {
						t.Errorf("audience %d is told: %s", audience, got)
					}
					if command != "" && (!strings.HasPrefix(got, c.withheld) || !strings.HasSuffix(got, "; for details, run"+command)) {
						t.Errorf("audience %d is told: %s", audience, got)
					}
					if command != "" && p.RenderErr != nil && strings.Contains(p.RenderErr.Error(), c.leak) {
						t.Errorf("the error of the render tells it: %v", p.RenderErr)
					}
				}
				if got, _ := says(t, plan.FileOwner, instance(c.written, from(kind)), c.referenced, c.code); strings.Contains(got, "for details, run") {
					t.Errorf("who has the files is told: %s", got)
				}
			})
		}
	}
}

// TestWhatAChartSaysWithoutReferencedValuesIsRepeated: an ordinary mistake is explained, whatever else is referenced.
func TestWhatAChartSaysWithoutReferencedValuesIsRepeated(t *testing.T) {
	for name, c := range map[string]struct {
		written string
		code    finding.Code
		want    string
	}{
		"a text of the chart":                 {`{}`, finding.RenderFailed, "the connection property can not be empty"},
		"a value the schema refuses":          {`{"global":{"hosts":{"https":"yes"}}}`, finding.SchemaViolation, "must be a boolean or null, not a string"},
		"a value the Operator sets otherwise": {`{"installCertmanager":true}`, finding.OverriddenValue, "has no effect"},
	} {
		t.Run(name, func(t *testing.T) {
			got, _ := says(t, plan.AnyCaller, instance(c.written, from(v2alpha1.ValuesReferenceConfigMap)), "global: {time_zone: UTC}", c.code)
			if !strings.Contains(got, c.want) {
				t.Errorf("got %s", got)
			}
		})
	}
}

func TestAReferencedVersionWithoutAChartIsNotToldToAnyone(t *testing.T) {
	core := instance("")
	core.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, VersionRef: &v2alpha1.VersionReference{
		Kind: v2alpha1.VersionReferenceConfigMap, Name: "versions", Key: "chart",
	}}
	got, p := says(t, plan.AnyCaller, core, "", finding.VersionUnavailable)
	if want := "spec.version.versionRef: chart gitlab not found in the version that key chart of ConfigMap versions holds"; got != want {
		t.Errorf("got %s", got)
	}
	ran := core.DeepCopy()
	ran.Status.Version = target
	if faults := p.Rules(ran); len(faults) > 0 {
		t.Errorf("it is compared with what ran: %+v", faults)
	}
	if got, _ := says(t, plan.ResourceReaders, core, "", finding.VersionUnavailable); !strings.Contains(got, "7.7.7") {
		t.Errorf("who may read the ConfigMap is told: %s", got)
	}
}

// TestANeighbourIsNotToldToAnyone: an add-on takes values from the resources it names.
func TestANeighbourIsNotToldToAnyone(t *testing.T) {
	for audience, told := range map[plan.Audience]bool{plan.AnyCaller: false, plan.ResourceReaders: true} {
		facts := around(gitLab(func(c *v2alpha1.GitLabCore) { c.Spec.Hostname = hidden + ".example.com" }), events(nil))
		facts.Charts, facts.Reader = small(t), &audience
		p := composed(t, gathered(t, facts, graphWith(`{"email":"a"}`)))
		if len(p.Faults) == 0 || p.Faults[0].Code != finding.SchemaViolation || strings.Contains(p.Faults[0].Text(), hidden) != told {
			t.Errorf("audience %d is told %+v", audience, p.Faults)
		}
	}
}

// TestWhenAChartIsRenderedAgain: a second render tells whether a text depends on what is referenced. One that passed a
// limit takes its time twice, and one that was stopped says nothing of its values.
func TestWhenAChartIsRenderedAgain(t *testing.T) {
	for name, c := range map[string]struct {
		kind    render.ErrorKind
		renders int
		told    bool
	}{
		"a chart that refuses is":         {render.Failed, 2 + 7, true}, // with trials to find the field or the value, of which the second has one less
		"one that passes a limit is not":  {render.Limit, 1, false},
		"one that was interrupted is not": {render.Canceled, 1, true},
	} {
		t.Run(name, func(t *testing.T) {
			audience := plan.AnyCaller
			facts := &build.Facts{Charts: small(t), Reader: &audience, Objects: map[string]plan.Content{"ConfigMap more": holding("a: 1", "1")}}
			renders := 0
			tools := build.Tools(func(context.Context, render.Request) (render.Result, error) {
				renders++
				return render.Result{}, &render.Error{Kind: c.kind, Text: "these words"}
			})
			p, err := plan.Compose(t.Context(), tools, gather(t, facts, instance(`{"email":"a"}`, from(v2alpha1.ValuesReferenceConfigMap))), plan.Options{})
			if err != nil {
				t.Fatal(err)
			}
			faults := p.Render(t.Context(), tools)
			if len(faults) != 1 || strings.Contains(faults[0].Text(), "these words") != c.told || renders != c.renders {
				t.Errorf("%d renders: %+v", renders, faults)
			}
		})
	}
}

// echoing is a renderer of a chart that puts an object into the namespace that a referenced value names, in its own way.
func echoing(_ context.Context, req render.Request) (render.Result, error) {
	release := render.Result{}
	if name, referenced := req.Values["name"].(string); referenced {
		o := &unstructured.Unstructured{}
		o.SetAPIVersion("v1")
		o.SetKind("ConfigMap")
		o.SetName("x")
		o.SetNamespace(strings.ToLower(name))
		release.Objects = append(release.Objects, o)
	}
	return release, nil
}

// TestAFieldDoesNotTellWhichGuessIsRight: a fault is reported where a person wrote the text at fault.
func TestAFieldDoesNotTellWhichGuessIsRight(t *testing.T) {
	for audience, want := range map[plan.Audience]string{plan.FileOwner: "spec.chart.values.guesses[1]", plan.AnyCaller: "spec"} {
		facts := &build.Facts{Charts: small(t), Reader: &audience, Objects: map[string]plan.Content{"ConfigMap more": holding("name: SECOND", "1")}}
		tools := build.Tools(echoing)
		core := instance(`{"email":"a","guesses":["first","second","third"]}`, from(v2alpha1.ValuesReferenceConfigMap))
		p, err := plan.Compose(t.Context(), tools, gather(t, facts, core), plan.Options{})
		if err != nil {
			t.Fatal(err)
		}
		faults := p.Render(t.Context(), tools)
		if len(faults) != 1 || faults[0].Code != finding.ObjectRefused || faults[0].Field != want {
			t.Errorf("audience %d is told %+v, want the field %s", audience, faults, want)
		}
	}
}
