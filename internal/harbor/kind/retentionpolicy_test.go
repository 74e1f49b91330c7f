package kind

import (
	"net/http"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// ten keeps ten tags of a project.
func ten(t *testing.T, project, cron string) retentionBody {
	t.Helper()
	rules, o := retentionRules([]v1alpha1.RetentionRule{{
		Template: "latestPushedK", Params: map[string]apiextensionsv1.JSON{"latestPushedK": {Raw: []byte(`{"value": 10}`)}},
	}, {Template: "always"}})
	if o.Stops() {
		t.Fatal(o)
	}
	return retentionBody{Algorithm: "or", Rules: rules, Trigger: scheduled(cron), Scope: retentionScopeBody{Level: "project", Ref: number(project)}, project: project}
}

func TestARetentionPolicyIsTakenOverWithEveryTrigger(t *testing.T) {
	const daily = "0 0 0 * * *"
	for name, trigger := range map[string]fakeharbor.Object{
		"a schedule":                      {"kind": "Schedule", "settings": fakeharbor.Object{"cron": "0 0 1 * * *"}},
		"an empty schedule":               {"kind": "Schedule", "settings": fakeharbor.Object{"cron": ""}},
		"a schedule without the key cron": {"kind": "Schedule", "settings": fakeharbor.Object{}},
		"by hand":                         {"kind": "Manual"},
	} {
		for _, cron := range []string{"", daily} {
			t.Run(name+" to "+cron, func(t *testing.T) {
				h := fakeharbor.Start(t)
				alpha := alpha(t, h)
				h.Add("retentions", fakeharbor.Object{
					"project": float64(number(alpha)), "scope": fakeharbor.Object{"level": "project", "ref": float64(number(alpha))}, "trigger": trigger, "rules": []any{},
				})
				a := adapterOf[retentionP, retentionBody](t, retentionPolicy(), h)
				settle(t, a, "", ten(t, alpha, cron))
				settle(t, a, "", ten(t, alpha, daily))
				settle(t, a, "", ten(t, alpha, ""))

				if err := adapterOf[projectP, projectBody](t, project(), h).Delete(t.Context(), alpha); err != nil {
					t.Fatal(err)
				}
				if err := dial(t, h).CheckLogin(t.Context()); err != nil {
					t.Errorf("after the project was deleted: %v", err)
				}
			})
		}
	}
}

func TestARetentionPolicyThatCannotBeReadIsNotTakenForMissing(t *testing.T) {
	h := fakeharbor.Start(t)
	project := alpha(t, h)
	a, want := adapterOf[retentionP, retentionBody](t, retentionPolicy(), h), ten(t, project, "")
	id, _ := settle(t, a, "", want)
	h.Fail(fakeharbor.Fault{Method: http.MethodGet, Path: "/retentions/" + id[len(project)+1:], Status: http.StatusInternalServerError})
	if _, _, err := a.Find(t.Context(), id, want); !harborclient.Is(err, harborclient.Unavailable) {
		t.Errorf("got %v, want an error of class Unavailable", err)
	}
	h.Heal()
	h.Remove("retentions")
	if _, _, err := a.Find(t.Context(), id, want); !harborclient.Is(err, harborclient.NotFound) {
		t.Errorf("when it is missing: got %v, want an error of class NotFound", err)
	}
	if err := a.Delete(t.Context(), id); err != nil {
		t.Errorf("delete it when it is missing: %v", err)
	}
}

func TestANumberForAnotherTemplateIsRefused(t *testing.T) {
	_, o := retentionRules([]v1alpha1.RetentionRule{{Template: "latestPushedK", Params: map[string]apiextensionsv1.JSON{"latestPulledN": {Raw: []byte("10")}}}})
	if _, refused := o.(outcome.Refuse); !refused {
		t.Errorf("got %+v, want a refusal", o)
	}
}
