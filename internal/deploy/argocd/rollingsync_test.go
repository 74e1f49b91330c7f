package argocd

import (
	"testing"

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
