package argocd

import (
	"math/rand/v2"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestLeftOutOfRollout(t *testing.T) {
	step := func(key, operator, value string) string {
		return "{matchExpressions: [{key: " + key + ", operator: " + operator + ", values: ['" + value + "']}]},"
	}
	application := manifest.Of(t, "metadata: {labels: {env: prod}}").Object
	for steps, want := range map[string]bool{
		"":                       false,
		"{}":                     false,
		step("env", "In", "dev"): true,
		step("env", "In", "dev") + step("env", "In", "prod"): false,
		step("env", "In", "${ENV}"):                          false,
		step("tier", "In", "prod"):                           true,
		step("env", "NotIn", "prod"):                         true,
		step("env", "NotIn", "dev"):                          false,
		step("tier", "NotIn", "prod"):                        false,
		step("env", "Exists", ""):                            true,
		step("tier", "Exists", ""):                           false,
	} {
		for strategy, rolls := range map[string]bool{"RollingSync": true, "AllAtOnce": false} {
			set := manifest.Of(t, "spec: {strategy: {type: "+strategy+", rollingSync: {steps: ["+steps+"]}}}").Object
			if got := LeftOutOfRollout(set, application); got != (want && rolls) {
				t.Errorf("%s with %s: got %v", strategy, steps, got)
			}
		}
	}
}

// With the operators In and NotIn, Argo CD reads a step as Kubernetes reads a label selector.
func TestStepsAreLabelSelectors(t *testing.T) {
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		pick := func(options ...string) string { return options[random.IntN(len(options))] }
		key, value := pick("env", "tier"), pick("a", "b", "c")
		want, steps := true, make([]any, 1+random.IntN(3))
		for i := range steps {
			var selector metav1.LabelSelector
			expressions := make([]any, random.IntN(3))
			for j := range expressions {
				on, operator, first, second := pick("env", "tier"), pick("In", "NotIn"), pick("a", "b", "c"), pick("a", "b", "c")
				expressions[j] = map[string]any{"key": on, "operator": operator, "values": []any{first, second}}
				selector.MatchExpressions = append(selector.MatchExpressions,
					metav1.LabelSelectorRequirement{Key: on, Operator: metav1.LabelSelectorOperator(operator), Values: []string{first, second}})
			}
			compiled, err := metav1.LabelSelectorAsSelector(&selector)
			if err != nil {
				t.Fatal(err)
			}
			steps[i], want = map[string]any{"matchExpressions": expressions}, want && !compiled.Matches(labels.Set{key: value})
		}
		set := map[string]any{"spec": map[string]any{"strategy": map[string]any{"type": "RollingSync", "rollingSync": map[string]any{"steps": steps}}}}
		if got := LeftOutOfRollout(set, manifest.Of(t, "metadata: {labels: {"+key+": "+value+"}}").Object); got != want {
			t.Errorf("seed %d: got %v for %s=%s and %v", seed, got, key, value, steps)
		}
	}
}
