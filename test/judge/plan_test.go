package judge

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/flux"
)

// replaceAndRetryWith is the command's advice on an immutable Job, up to the command that retries the update.
const replaceAndRetryWith = "replace it by hand: " +
	"(1) merge the change, and wait until the update has failed; " +
	"(2) delete the object (it runs again): kubectl delete job migrate -n shop; " +
	"(3) retry the update: "

func TestPlansReturnsAPlanForEachAlternativeThatMakesTheChange(t *testing.T) {
	const remedy = "revert the change" +
		", or " + replaceAndRetryWith + "argocd app sync argocd/shop" +
		"; or to keep it, first deploy this annotation on Job shop/migrate: a/b: c"

	plans, complete, err := plansForJobRemedy(remedy)
	if err != nil {
		t.Fatalf("Plans() error = %v", err)
	}

	if !complete {
		t.Error("complete = false, want true, because the finding has a remedy")
	}
	if len(plans) != 2 {
		t.Fatalf("plans = %+v, want one that replaces the Job and one that annotates it", plans)
	}

	replace, annotate := plans[0], plans[1]
	wantCommands := []string{"kubectl delete job migrate -n shop", "argocd app sync argocd/shop"}
	if !slices.Equal(replace.After, wantCommands) {
		t.Errorf("replacing: commands after the merge = %q, want %q", replace.After, wantCommands)
	}
	if replace.First != nil {
		t.Errorf("replacing: commit before the change = %q, want none", replace.First)
	}
	if got, want := annotate.First["a.yaml"], "a/b: c"; !strings.Contains(got, want) {
		t.Errorf("annotating: commit before the change = %q, want it to contain %q", got, want)
	}
}

func TestPlansReturnsNoPlanIfTheOnlyAdviceIsToRevert(t *testing.T) {
	plans, complete, err := plansForJobRemedy("revert the change")
	if err != nil {
		t.Fatalf("Plans() error = %v", err)
	}

	if complete {
		t.Error("complete = true, want false, because no remedy makes the change")
	}
	if len(plans) > 0 {
		t.Errorf("plans = %+v, want none", plans)
	}
}

// Advice that the suite skipped in silence would never be tried on a real controller.
func TestPlansRefusesAdviceThatItCannotFollow(t *testing.T) {
	tests := []struct {
		name   string
		remedy string
	}{
		{name: "an unknown phrase", remedy: "restart it"},
		{name: "an unknown command", remedy: replaceAndRetryWith + "helm rollback"},
		{name: "an annotation that the Job does not have", remedy: "remove its annotation a/b"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, _, err := plansForJobRemedy(tt.remedy)

			if !errors.Is(err, ErrUnknownAdvice) {
				t.Errorf("Plans(%q) error = %v, want %v", tt.remedy, err, ErrUnknownAdvice)
			}
		})
	}
}

// plansForJobRemedy calls Plans for a change to the Job in a.yaml, which has one error with the given remedy.
func plansForJobRemedy(remedy string) (plans []Plan, complete bool, err error) {
	const job = "{kind: Job, metadata: {name: migrate}}"
	scenario := Scenario{
		Old: flux.Files{"a.yaml": job},
		New: flux.Files{"a.yaml": job + "\n"},
	}
	return Plans(scenario, []Finding{{Severity: "error", Code: "UpdateRefused", Remedy: remedy}})
}
