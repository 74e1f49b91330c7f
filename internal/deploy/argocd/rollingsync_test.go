package argocd

import (
	"math/rand/v2"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestRollingSyncLeavesOutAnApplicationThatNoStepSelects(t *testing.T) {
	application := manifest.Of(t, "metadata: {labels: {env: prod}}").Object

	tests := []struct {
		name        string
		steps       string
		wantLeftOut bool
	}{
		{name: "nothing is left out without steps"},
		{
			name:  "an empty step selects everything",
			steps: "{}",
		},
		{
			name:        "In does not select another value",
			steps:       "{matchExpressions: [{key: env, operator: In, values: ['dev']}]}",
			wantLeftOut: true,
		},
		{
			name: "a later step may select it",
			steps: "{matchExpressions: [{key: env, operator: In, values: ['dev']}]}, " +
				"{matchExpressions: [{key: env, operator: In, values: ['prod']}]}",
		},
		{
			name:  "a variable may select it",
			steps: "{matchExpressions: [{key: env, operator: In, values: ['${ENV}']}]}",
		},
		{
			name:        "In does not select a missing label",
			steps:       "{matchExpressions: [{key: tier, operator: In, values: ['prod']}]}",
			wantLeftOut: true,
		},
		{
			name:        "NotIn does not select a listed value",
			steps:       "{matchExpressions: [{key: env, operator: NotIn, values: ['prod']}]}",
			wantLeftOut: true,
		},
		{
			name:  "NotIn selects another value",
			steps: "{matchExpressions: [{key: env, operator: NotIn, values: ['dev']}]}",
		},
		{
			name:  "NotIn selects a missing label",
			steps: "{matchExpressions: [{key: tier, operator: NotIn, values: ['prod']}]}",
		},
		{
			name:        "an unsupported operator does not select a present label",
			steps:       "{matchExpressions: [{key: env, operator: Exists, values: ['']}]}",
			wantLeftOut: true,
		},
		{
			name:  "an unsupported operator selects a missing label",
			steps: "{matchExpressions: [{key: tier, operator: Exists, values: ['']}]}",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			setWith := func(strategy string) map[string]any {
				spec := "spec: {strategy: {type: " + strategy + ", rollingSync: {steps: [" + tt.steps + "]}}}"
				return manifest.Of(t, spec).Object
			}

			if got := LeftOutOfRollout(setWith("RollingSync"), application); got != tt.wantLeftOut {
				t.Errorf("left out of a RollingSync = %v, want %v", got, tt.wantLeftOut)
			}
			if LeftOutOfRollout(setWith("AllAtOnce"), application) {
				t.Error("left out with the strategy AllAtOnce, want the steps ignored")
			}
		})
	}
}

// With the operators In and NotIn, Argo CD reads a step as Kubernetes reads a label selector.
func TestRandomStepsSelectWhatLabelSelectorsSelect(t *testing.T) {
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		key, value := pick(random, "env", "tier"), pick(random, "a", "b", "c")
		application := manifest.Of(t, "metadata: {labels: {"+key+": "+value+"}}").Object

		wantLeftOut := true
		steps := make([]any, 1+random.IntN(3))
		for i := range steps {
			step, selector := randomStep(t, random)
			steps[i] = step
			if selector.Matches(labels.Set{key: value}) {
				wantLeftOut = false
			}
		}
		strategy := map[string]any{"type": "RollingSync", "rollingSync": map[string]any{"steps": steps}}
		set := map[string]any{"spec": map[string]any{"strategy": strategy}}

		if got := LeftOutOfRollout(set, application); got != wantLeftOut {
			t.Errorf("seed %d: %s=%s left out of %v = %t, want %t", seed, key, value, steps, got, wantLeftOut)
		}
	}
}

// randomStep returns a step of a RollingSync, and the Kubernetes selector with the same expressions.
func randomStep(t *testing.T, random *rand.Rand) (map[string]any, labels.Selector) {
	t.Helper()

	var selector metav1.LabelSelector
	expressions := make([]any, random.IntN(3))
	for i := range expressions {
		key := pick(random, "env", "tier")
		operator := pick(random, "In", "NotIn")
		first, second := pick(random, "a", "b", "c"), pick(random, "a", "b", "c")

		expressions[i] = map[string]any{"key": key, "operator": operator, "values": []any{first, second}}
		selector.MatchExpressions = append(selector.MatchExpressions, metav1.LabelSelectorRequirement{
			Key:      key,
			Operator: metav1.LabelSelectorOperator(operator),
			Values:   []string{first, second},
		})
	}

	compiled, err := metav1.LabelSelectorAsSelector(&selector)
	if err != nil {
		t.Fatalf("compiling the selector: %v", err)
	}

	return map[string]any{"matchExpressions": expressions}, compiled
}

// pick returns one of the options.
func pick(random *rand.Rand, options ...string) string {
	return options[random.IntN(len(options))]
}
