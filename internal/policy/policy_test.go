package policy

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/runtime/turns"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// written is a policy about GitLabCores with the given rules.
func written(expressions ...string) *v1alpha1.ReleasePolicy {
	p := &v1alpha1.ReleasePolicy{ObjectMeta: metav1.ObjectMeta{Name: "production"}}
	p.Spec.MatchConstraints.ResourceRules = []v1alpha1.ResourceRule{{
		APIGroups: []string{"apps.gitlab.com"}, APIVersions: []string{"*"}, Resources: []string{"gitlabcores"},
	}}
	p.Spec.ValidationActions = []v1alpha1.ValidationAction{v1alpha1.Deny}
	for _, e := range expressions {
		p.Spec.Validations = append(p.Spec.Validations, v1alpha1.Validation{Expression: e})
	}
	return p
}

func workload(kind, name string, containers ...any) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "apps/v1", "kind": kind, "metadata": map[string]any{"name": name},
		"spec": map[string]any{"template": map[string]any{"spec": map[string]any{"containers": containers}}},
	}}
}

// release is what the rules of these tests look at.
func release() Input {
	limited := map[string]any{"name": "a", "resources": map[string]any{"limits": map[string]any{"memory": "1Gi"}}}
	return Input{
		ChartName: "gitlab", ChartVersion: "10.5.0",
		Object: &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "apps.gitlab.com/v2alpha1", "kind": "GitLabCore",
			"metadata": map[string]any{"name": "gitlab", "namespace": "team", "labels": map[string]any{"tier": "gold"}},
			"spec":     map[string]any{"edition": "ee"},
		}},
		Values: map[string]any{
			"replicas": 1.0, "share": 0.5, "https": true, "name": "gitlab", "password": "correct-horse",
			"hosts": []any{map[string]any{"name": "a.example.com"}, map[string]any{"name": "b"}},
			"web":   map[string]any{"enabled": true, "min": 1.0, "max": 3.0},
		},
		Objects: []*unstructured.Unstructured{
			workload("Deployment", "web", limited), workload("Deployment", "shell", limited, map[string]any{"name": "b"}),
			{Object: map[string]any{"kind": "Secret", "metadata": map[string]any{"name": "s"}, "data": map[string]any{"key": "cGFzcw=="}}},
		},
	}
}

// judge returns what a policy says of a release.
func judge(t *testing.T, p *v1alpha1.ReleasePolicy, in Input, namespace map[string]any) []Violation {
	t.Helper()
	compiled, err := NewCompiler().Compile(p)
	if err != nil {
		t.Fatal(err)
	}
	found, err := Set{Policies: []*Policy{compiled}, Namespace: namespace}.Evaluate(t.Context(), in)
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestARuleThatHoldsSaysNothing(t *testing.T) {
	for _, rule := range []string{
		"values.replicas == 1 && type(values.replicas) == int && values.share < 1", "values.replicas >= 1 && values.web.max - values.web.min == 2",
		"values['web'].enabled", "has(values.web.min) && !has(values.web.none)", "'web' in values && size(values.hosts) == 2", "values.hosts.exists(h, h.name == 'b')",
		"values.web == {'enabled': dyn(true), 'min': dyn(1), 'max': dyn(3)}", "values.hosts.map(h, h.name).join(',') == 'a.example.com,b'",
		"(values.hosts + [{'name': 'c'}]).size() == 3", "values.web.all(k, k != 'none')", "values.?web.?none.orValue(7) == 7",
		"objects.exists_one(o, o.kind == 'Secret')", "objects.filter(o, o.kind == 'Deployment').size() == 2", "object.spec.edition == 'ee'", "oldObject == null",
		"chart.name == 'gitlab' && semver(chart.version).isGreaterThan(semver('10.4.9'))", "namespaceObject.metadata.labels.tier == 'production'",
	} {
		namespace := map[string]any{"metadata": map[string]any{"name": "team", "labels": map[string]any{"tier": "production"}}}
		if found := judge(t, written(rule), release(), namespace); len(found) > 0 {
			t.Errorf("%s: %+v", rule, found[0])
		}
	}
}

// place is a cause without its value.
func placeIn(c *Cause) string {
	if c == nil {
		return ""
	}
	return strings.TrimSpace(c.Variable + " " + c.Object + " " + c.Path.String())
}

func TestABrokenRuleNamesTheValueBehindIt(t *testing.T) {
	for rule, want := range map[string]string{
		"values.replicas >= 2":                                 "values  replicas",
		"2 <= values.replicas":                                 "values  replicas",
		"!values.https || values.web.min >= 2":                 "values  https",
		"values.https && values.web.min >= 2":                  "values  web.min",
		"!(values.https && values.web.enabled)":                "values  https",
		"values.web.enabled ? values.web.min > 1 : true":       "values  web.min",
		"has(values.web.none)":                                 "values  web.none",
		"has(values.web.none) && values.web.none.below":        "values  web.none",
		"values['web']['min'] > 1":                             "values  web.min",
		"values.?web.?none.orValue(1) > 1":                     "values  web.none",
		"values.hosts.all(h, h.name.endsWith('.example.com'))": "values  hosts[1].name",
		"values.hosts.exists(h, h.name == 'c')":                "values  hosts",
		"!values.hosts.exists(h, h.name == 'b')":               "values  hosts[1].name",
		"values.hosts.map(h, h.name).all(n, n != 'b')":         "values  hosts[1].name",
		"size(values.hosts) > 2":                               "values  hosts",
		"values.name.startsWith('x')":                          "values  name",
		"objects.filter(o, o.kind == 'Secret').size() == 0":    "objects Secret s kind",
		"!objects.exists(o, o.kind == 'Secret')":               "objects Secret s kind",
		"object.spec.edition == 'ce'":                          "object  spec.edition",
		"1 > 2":                                                "",
		"objects.filter(o, o.kind == 'Deployment').all(o, o.spec.template.spec.containers.all(c, has(c.resources)))": "objects Deployment shell spec.template.spec.containers[1].resources",
	} {
		found := judge(t, written(rule), release(), nil)
		if len(found) != 1 || found[0].State != Broken {
			t.Errorf("%s: %+v", rule, found)
			continue
		}
		if got := placeIn(found[0].Cause); got != strings.TrimSpace(want) {
			t.Errorf("%s: the cause is %q, want %q", rule, got, want)
		}
	}
}

func TestAVariableLeadsToTheValueBehindIt(t *testing.T) {
	p := written("variables.enough", "variables.min > 1", "variables.deployments.all(o, o.metadata.name != 'shell')")
	p.Spec.Variables = []v1alpha1.Variable{
		{Name: "min", Expression: "values.web.min"}, {Name: "enough", Expression: "variables.min >= 2"},
		{Name: "deployments", Expression: "objects.filter(o, o.kind == 'Deployment')"},
	}
	var got []string
	for _, v := range judge(t, p, release(), nil) {
		got = append(got, placeIn(v.Cause))
	}
	if diff := cmp.Diff([]string{"values  web.min", "values  web.min", "objects Deployment shell metadata.name"}, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestWhatIsNotKnownYetDecidesNothing(t *testing.T) {
	in := release()
	in.Unknown = func(at values.Path, found bool) bool { return !found || at.String() == "web.min" }
	for rule, want := range map[string][]State{
		"values.web.min >= 2":                      {Undecided},
		"values.web.none == 1":                     {Undecided},
		"has(values.web.none)":                     {Undecided},
		"values.web.min >= 2 || values.https":      nil,
		"values.web.min >= 2 && !values.https":     {Broken},
		"values.web.all(k, k != 'max')":            {Broken},
		"values.web.all(k, k != 'x')":              {Undecided},
		"size(values.web) > 3":                     {Undecided},
		"values.replicas >= 2":                     {Broken},
		"namespaceObject.metadata.name == 'team'":  {Undecided},
		"values.hosts.all(h, size(h.name) < 1000)": nil,
	} {
		var got []State
		for _, v := range judge(t, written(rule), in, nil) {
			got = append(got, v.State)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", rule, diff)
		}
	}
}

func TestEveryWrongExpressionIsNamedAtItsFieldWithItsPosition(t *testing.T) {
	p := written("value.replicas >= 2", "values.replicas >=", "values.replicas + 1", "variables.none", "chart.vresion == ''", "objects.all(a, objects.all(b, objects.all(c, a.kind != c.kind)))")
	p.Spec.MatchConditions = []v1alpha1.MatchCondition{{Name: "a", Expression: "'text'"}}
	p.Spec.Validations[0].MessageExpression = "1"
	p.Spec.MatchConstraints.ResourceRules[0].Resources = []string{"gitlabcore"}
	p.Spec.MatchConstraints.NamespaceSelector = &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{{Key: "a", Operator: "Near"}}}
	faults, err := NewCompiler().Check(p)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, f := range faults {
		if f.Code != finding.ExpressionInvalid || f.Value == "" {
			t.Errorf("%+v", f)
		}
		got = append(got, f.Field+": "+f.Message)
	}
	if diff := cmp.Diff([]string{
		`spec.matchConstraints.namespaceSelector: "Near" is not a valid label selector operator`,
		"spec.matchConstraints.resourceRules[0]: matches no resource that has a release; these are gitlabcores, siphons, orbits of apps.gitlab.com/v2alpha1, " +
			"helmreleases of helm.toolkit.fluxcd.io/v2 and applications of argoproj.io/v1alpha1",
		"spec.matchConditions[0].expression: must give bool, not string",
		"spec.validations[0].expression: undeclared reference to 'value' (line 1, column 1)",
		"spec.validations[0].messageExpression: must give string, not int",
		"spec.validations[1].expression: Syntax error: mismatched input '<EOF>' (line 1, column 19)",
		"spec.validations[2].expression: must give bool, not int",
		"spec.validations[3].expression: undeclared reference to 'variables' (line 1, column 1)",
		"spec.validations[4].expression: undefined field 'vresion' (line 1, column 6)",
		"spec.validations[5].expression: may cost up to 189451502 for a release of 300 objects whose lists and maps have 15 entries, " +
			"and at most 1000000 is allowed; nest fewer loops, or filter first",
	}, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestAPolicyIsAboutWhatItSelects(t *testing.T) {
	team := func(tier string) map[string]any {
		return map[string]any{"metadata": map[string]any{"name": "team", "labels": map[string]any{"tier": tier}}}
	}
	selector := &metav1.LabelSelector{MatchLabels: map[string]string{"tier": "production"}}
	for name, c := range map[string]struct {
		change    func(*v1alpha1.ReleasePolicySpec)
		namespace map[string]any
		want      int
		unsure    bool
	}{
		"by kind": {change: func(*v1alpha1.ReleasePolicySpec) {}, want: 1},
		"not another kind": {change: func(s *v1alpha1.ReleasePolicySpec) {
			s.MatchConstraints.ResourceRules[0].Resources = []string{"siphons"}
		}},
		"not another name": {change: func(s *v1alpha1.ReleasePolicySpec) { s.MatchConstraints.ResourceRules[0].ResourceNames = []string{"b"} }},
		"not what is excluded": {change: func(s *v1alpha1.ReleasePolicySpec) {
			s.MatchConstraints.ExcludeResourceRules = s.MatchConstraints.ResourceRules
		}},
		"by the labels of the namespace":    {change: func(s *v1alpha1.ReleasePolicySpec) { s.MatchConstraints.NamespaceSelector = selector }, namespace: team("production"), want: 1},
		"not in another namespace":          {change: func(s *v1alpha1.ReleasePolicySpec) { s.MatchConstraints.NamespaceSelector = selector }, namespace: team("test")},
		"maybe where the labels are hidden": {change: func(s *v1alpha1.ReleasePolicySpec) { s.MatchConstraints.NamespaceSelector = selector }, want: 1, unsure: true},
		"not with other labels":             {change: func(s *v1alpha1.ReleasePolicySpec) { s.MatchConstraints.ObjectSelector = selector }},
		"on a condition": {change: func(s *v1alpha1.ReleasePolicySpec) {
			s.MatchConditions = []v1alpha1.MatchCondition{{Name: "ee", Expression: "object.spec.edition == 'ee'"}}
		}, want: 1},
		"not without its condition": {change: func(s *v1alpha1.ReleasePolicySpec) {
			s.MatchConditions = []v1alpha1.MatchCondition{{Name: "ce", Expression: "object.spec.edition == 'ce'"}}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			p := written("false")
			c.change(&p.Spec)
			found := judge(t, p, release(), c.namespace)
			if len(found) != c.want || c.want > 0 && found[0].Unsure != c.unsure {
				t.Errorf("found %+v", found)
			}
		})
	}
}

func TestARuleThatFailsCountsAsItsPolicySays(t *testing.T) {
	for policy, want := range map[v1alpha1.FailurePolicy]int{"": 1, v1alpha1.Fail: 1, v1alpha1.Ignore: 0} {
		p := written("values.none.below > 1")
		p.Spec.FailurePolicy = policy
		found := judge(t, p, release(), nil)
		if len(found) != want || want > 0 && (found[0].State != Failed || found[0].Message != "cannot be evaluated: no such key: none") {
			t.Errorf("%q: %+v", policy, found)
		}
	}
}

func TestAMessageHoldsNoSecret(t *testing.T) {
	p := written("false", "false", "false", "false", "false")
	for i, text := range []string{
		"'uses ' + values.password", "'has ' + string(size(objects.filter(o, o.kind == 'Secret' && has(o.data))))", "values.password.charAt(0)", "' '", "'two\\nlines'",
	} {
		p.Spec.Validations[i].Message, p.Spec.Validations[i].MessageExpression = "constant", text
	}
	in := release()
	in.Reader.Shown = values.Concealed
	var got []string
	for _, v := range judge(t, p, in, nil) {
		got = append(got, v.Message)
	}
	if diff := cmp.Diff([]string{"uses [masked]", "has 0", "[", "constant", "constant"}, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// A rule that only what is hidden breaks has its constant message and nothing else.
func TestAMessageDependsOnNothingThatItsReaderMayNotRead(t *testing.T) {
	p := written("values.web.min >= 2", "values.replicas >= 2", "objects.all(o, o.kind != 'Secret')")
	for i := range p.Spec.Validations {
		p.Spec.Validations[i].Message = "constant"
	}
	p.Spec.Validations[0].MessageExpression = "'found ' + string(values.web.min)"
	p.Spec.Validations[1].MessageExpression = "'found ' + string(values.replicas)"
	p.Spec.Validations[2].MessageExpression = "'found ' + objects[0].metadata.name"
	in := release()
	in.Reader = Reader{Hidden: func(at values.Path, _ bool) bool { return at.String() == "web.min" }, Shown: values.Concealed}
	var got []string
	for _, v := range judge(t, p, in, nil) {
		got = append(got, fmt.Sprint(v.Message, " ", v.Hidden))
	}
	if diff := cmp.Diff([]string{"constant true", "found 1 false", "constant true"}, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// many are workloads with so many containers each.
func many(workloads, containers int) []*unstructured.Unstructured {
	of := make([]any, containers)
	for i := range of {
		of[i] = map[string]any{"name": "a"}
	}
	out := make([]*unstructured.Unstructured, workloads)
	for i := range out {
		out[i] = workload("Deployment", "web", of...)
	}
	return out
}

// An expression that passed its estimate can still meet more than was assumed.
func TestAReviewEndsAtItsLimits(t *testing.T) {
	heavy := "objects.all(o, o.spec.template.spec.containers.all(c, [1,2,3,4,5,6,7,8,9,10].all(i, c.name != string(i))))"
	for name, c := range map[string]struct {
		objects []*unstructured.Unstructured
		left    uint64
		want    error
	}{
		"of cost for a rule":    {many(400, 60), maxReviewCost, errCost},
		"of cost for all rules": {many(1, 1), 0, errBudget},
		"of time":               {many(20000, 1), maxReviewCost, errTime},
	} {
		t.Run(name, func(t *testing.T) {
			p, err := NewCompiler().Compile(written(heavy))
			if err != nil {
				t.Fatal(err)
			}
			in := release()
			in.Objects = c.objects
			ctx, cancel := context.WithCancelCause(t.Context())
			defer cancel(nil)
			if errors.Is(c.want, errTime) {
				in.Placeholder = func(string) bool { cancel(errTime); return false } // Time runs out in the middle of the loop.
			}
			found := (&review{Input: in, rules: budget{c.left}}).evaluate(ctx, p)
			if len(found) != 1 || found[0].Message != "cannot be evaluated: "+c.want.Error() {
				t.Errorf("says %+v, want %q", found, c.want)
			}
		})
	}
}

func TestAnEvaluationEndsWithItsContext(t *testing.T) {
	compiled, err := NewCompiler().Compile(written("values.https"))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := (Set{Policies: []*Policy{compiled}}).Evaluate(ctx, release()); !errors.Is(err, context.Canceled) {
		t.Errorf("the error is %v", err)
	}
}

func TestAPolicyIsCompiledOnce(t *testing.T) {
	c, stored := NewCache(), []v1alpha1.ReleasePolicy{*written("true")}
	first, err := c.Compile(stored)
	if err != nil {
		t.Fatal(err)
	}
	second, err := c.Compile(stored)
	if err != nil || first[0] != second[0] {
		t.Errorf("it is compiled again: %v", err)
	}
	stored[0].Generation = 2
	if third, err := c.Compile(stored); err != nil || third[0] == first[0] {
		t.Errorf("a change is not compiled: %v", err)
	}
}

// TestASlowReviewOfOneNamespaceHoldsUpNoOther: with two processors one namespace gets one of them, however much it sends.
func TestASlowReviewOfOneNamespaceHoldsUpNoOther(t *testing.T) {
	policy, err := NewCompiler().Compile(written("true"))
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		set := Set{Policies: []*Policy{policy}, Turns: turns.NewQueue(turns.Limits{Slots: 2}, nil)}
		busy, other := release(), release()
		other.Object = other.Object.DeepCopy()
		other.Object.SetNamespace("other")
		// The slot stands for a review that does not end.
		slow, err := set.Turns.Take(t.Context(), busy.Object.GetNamespace(), turns.Urgent)
		if err != nil {
			t.Fatal(err)
		}
		var reviews sync.WaitGroup
		var ended atomic.Int32
		for range 20 {
			reviews.Go(func() {
				if _, err := set.Evaluate(t.Context(), busy); err != nil {
					t.Error(err)
				}
				ended.Add(1)
			})
		}
		synctest.Wait()
		// If it had to wait, synctest would report a deadlock.
		if found, err := set.Evaluate(t.Context(), other); err != nil || len(found) > 0 {
			t.Errorf("found %+v, %v", found, err)
		}
		if count := ended.Load(); count > 0 {
			t.Errorf("%d reviews of the busy namespace took the second slot", count)
		}
		slow.Release()
		reviews.Wait()
	})
}
