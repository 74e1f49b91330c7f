package plan_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

func TestPoliciesAreAboutTheKindsWithARelease(t *testing.T) {
	if diff := cmp.Diff(kinds.Checked(), policy.Resources()); diff != "" {
		t.Errorf("-kinds +policies:\n%s", diff)
	}
}

// ruled returns the policies with one rule about every release.
func ruled(t *testing.T, expression string, change func(*v1alpha1.ReleasePolicySpec)) policy.Set {
	t.Helper()
	p := v1alpha1.ReleasePolicy{}
	p.Name = "house"
	p.Spec.MatchConstraints.ResourceRules = []v1alpha1.ResourceRule{{APIGroups: []string{"*"}, APIVersions: []string{"*"}, Resources: []string{"*"}}}
	p.Spec.ValidationActions = []v1alpha1.ValidationAction{v1alpha1.Deny}
	p.Spec.Validations = []v1alpha1.Validation{{Expression: expression, Message: "not so"}}
	if change != nil {
		change(&p.Spec)
	}
	compiled, err := policy.NewCache().Compile([]v1alpha1.ReleasePolicy{p})
	if err != nil || len(compiled[0].Faults()) > 0 {
		t.Fatal(err, compiled[0].Faults())
	}
	return policy.Set{Policies: compiled}
}

// judged returns what the policies say of a resource, one line for each fault.
func judged(t *testing.T, facts build.Facts, core *v2alpha1.GitLabCore) []string {
	t.Helper()
	tools := build.Tools(render.Render)
	p, err := plan.Compose(t.Context(), tools, gather(t, facts, core), plan.Options{Render: true})
	if err != nil {
		t.Fatal(err)
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(core)
	if err != nil {
		t.Fatal(err)
	}
	object := &unstructured.Unstructured{Object: content}
	object.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabCore))
	var out []string
	for _, f := range p.CheckPolicies(t.Context(), tools, object, nil) {
		out = append(out, f.Severity.String()+" "+f.Line())
	}
	return out
}

// TestABrokenPolicyStandsAtTheFieldThatSetTheValue, in each layer that can.
func TestABrokenPolicyStandsAtTheFieldThatSetTheValue(t *testing.T) {
	reader := plan.AnyCaller
	configMap := map[string]plan.Content{"ConfigMap more": holding("gitlab: {webservice: {minReplicas: 1}}", "1")}
	replicas := "values.gitlab.webservice.minReplicas >= 2"
	for name, c := range map[string]struct {
		rule   string
		core   *v2alpha1.GitLabCore
		facts  build.Facts
		want   string
		change func(*v1alpha1.ReleasePolicySpec)
	}{
		"the free-form values": {
			rule: replicas, core: instance(`{"gitlab":{"webservice":{"minReplicas":1}}}`),
			want: "error spec.chart.values.gitlab.webservice.minReplicas: not so (found 1, ReleasePolicy house) [PolicyViolated]",
		},
		"the default of the chart": {
			rule: replicas, core: instance(""),
			want: "error spec.chart.values.gitlab.webservice.minReplicas: not so (found 1, the default of chart gitlab 10.4.1, ReleasePolicy house) [PolicyViolated]",
		},
		"a structured field": {
			rule: "values.global.edition == 'ee'", core: build.GitLabCore(func(c *v2alpha1.GitLabCore) { c.Spec.Edition = "ce" }),
			want: `error spec.edition: not so (found "ce", ReleasePolicy house) [PolicyViolated]`,
		},
		"a ConfigMap": {
			rule: replicas, core: instance("", from(v2alpha1.ValuesReferenceConfigMap)), facts: build.Facts{Objects: configMap},
			want: "error spec.chart.valuesFrom[0] (ConfigMap more, gitlab.webservice.minReplicas): not so (found 1, ReleasePolicy house) [PolicyViolated]",
		},
		"a ConfigMap that the reader may not read": {
			rule: replicas, core: instance("", from(v2alpha1.ValuesReferenceConfigMap)), facts: build.Facts{Objects: configMap, Reader: &reader},
			want: "error spec.chart.valuesFrom[0]: not so (ReleasePolicy house) [PolicyViolated]",
		},
		"a ConfigMap that is not there yet": {
			rule: replicas, core: instance("", from(v2alpha1.ValuesReferenceConfigMap)),
			want: "warning spec: this rule cannot be decided yet: not so; " +
				"not checked until the missing values of spec.chart.valuesFrom are known (ReleasePolicy house) [PolicyUndecided]",
		},
		"the resource itself": {
			rule: "object.metadata.name != 'instance'", core: instance(""),
			want: "error metadata.name: not so (ReleasePolicy house) [PolicyViolated]",
		},
		"a rendered object": {
			rule: "objects.filter(o, o.kind == 'Deployment' && o.metadata.name.endsWith('shell')).all(o, has(o.spec.paused))", core: build.GitLabCore(),
			want: "error spec: not so (Deployment gitlab-gitlab-shell: spec.paused, gitlab/charts/gitlab/charts/gitlab-shell/templates/gitlab-shell.yaml, ReleasePolicy house) [PolicyViolated]",
		},
		"a warning": {
			rule: "values.global.hosts.https == false", core: instance(""),
			change: func(s *v1alpha1.ReleasePolicySpec) { s.ValidationActions = []v1alpha1.ValidationAction{v1alpha1.Warn} },
			want:   "warning spec.chart.values.global.hosts.https: not so; the policy does not deny it (found true, the default of chart gitlab 10.4.1, ReleasePolicy house) [PolicyViolated]",
		},
		"a message with a secret": {
			rule: "false", core: build.GitLabCore(func(c *v2alpha1.GitLabCore) {
				c.Spec.Chart = &v2alpha1.Chart{Values: build.Values(`{"global":{"extraEnv":{"SMTP_PASSWORD":"correct-horse"}}}`)}
			}),
			change: func(s *v1alpha1.ReleasePolicySpec) {
				s.Validations[0].MessageExpression = "'found ' + values.global.extraEnv.SMTP_PASSWORD + ' and ' + " +
					"objects.filter(o, o.metadata.name.contains('sidekiq') && o.kind == 'Deployment')[0].spec.template.spec.containers[0].env.filter(e, e.name == 'SMTP_PASSWORD')[0].value"
			},
			want: "error spec: found [masked] and [masked] (ReleasePolicy house) [PolicyViolated]",
		},
		"a rule that cannot be evaluated": {
			rule: "values.none.below", core: instance(""),
			want: "error spec: cannot be evaluated: no such key: none (ReleasePolicy house, spec.validations[0]) [PolicyViolated]",
		},
		"a namespace that is not known": {
			rule: "false", core: instance(""),
			change: func(s *v1alpha1.ReleasePolicySpec) {
				s.MatchConditions = []v1alpha1.MatchCondition{{Name: "a", Expression: "namespaceObject.metadata.name == 'a'"}}
			},
			want: "warning spec: not so; the policy may not apply here: the labels of the namespace, or a condition, are not known (ReleasePolicy house) [PolicyViolated]",
		},
	} {
		t.Run(name, func(t *testing.T) {
			c.facts.Charts, c.facts.Rules = catalogue(t), ruled(t, c.rule, c.change)
			if got := strings.Join(judged(t, c.facts, c.core), "\n"); got != c.want {
				t.Errorf("\n got %s\nwant %s", got, c.want)
			}
		})
	}
}
