package gitops_test

import (
	"testing"

	"github.com/google/cel-go/cel"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/testing/manual"
)

func TestTheHealthCheckForFluxAcceptsOnlyAWaitForAWindowOrApproval(t *testing.T) {
	var kustomization struct {
		Spec struct {
			HealthCheckExprs []struct{ Failed, Current string }
		}
	}
	example := manual.Example(t, "../../docs/operator/flux-and-argocd.md", "Kustomization")
	if err := yaml.Unmarshal([]byte(example), &kustomization); err != nil {
		t.Fatal(err)
	}
	check := kustomization.Spec.HealthCheckExprs[0]

	tests := []struct {
		name        string
		ends        outcome.Outcome
		unavailable bool
		wantCurrent bool
		wantFailed  bool
	}{
		{name: "ready", ends: outcome.Continue{}, wantCurrent: true},
		{name: "waits for its window", ends: outcome.Wait{Reason: "WaitingForWindow"}, wantCurrent: true},
		{name: "waits for approval", ends: outcome.Wait{Reason: "WaitingForApproval"}, wantCurrent: true},
		{name: "is down during the wait", ends: outcome.Wait{Reason: "WaitingForWindow"}, unavailable: true},
		{name: "has no status yet", unavailable: true},
		{name: "upgrades", ends: outcome.Wait{Reason: "Upgrading"}},
		{name: "is stalled", ends: outcome.Refuse{Reason: "RenderFailed"}, wantFailed: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			core := resource(t, tt.ends, 2, false)
			if !tt.unavailable {
				addCondition(t, core, "Available", "")
			}

			if got := evaluate(t, check.Current, core); got != tt.wantCurrent {
				t.Errorf("current = %t, want %t", got, tt.wantCurrent)
			}
			if got := evaluate(t, check.Failed, core); got != tt.wantFailed {
				t.Errorf("failed = %t, want %t", got, tt.wantFailed)
			}
		})
	}
}

// evaluate runs an expression as Flux does: unchecked, with the fields of the resource as its variables.
func evaluate(t *testing.T, expression string, core *unstructured.Unstructured) bool {
	t.Helper()
	env, err := cel.NewEnv()
	if err != nil {
		t.Fatal(err)
	}
	parsed, issues := env.Parse(expression)
	if issues.Err() != nil {
		t.Fatal(issues.Err())
	}
	program, err := env.Program(parsed)
	if err != nil {
		t.Fatal(err)
	}

	result, _, err := program.Eval(core.Object)
	if err != nil {
		t.Fatalf("evaluate %s: %v", expression, err)
	}
	return result.Value() == true
}
