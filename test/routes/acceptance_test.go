package routes_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// An edit that separates GitLab from its data is refused, until the user sets the annotation that the error advises.
func TestTheAcceptAnnotationCoversOnlyTheChangeItWasAdvisedFor(t *testing.T) {
	reviewer := newReviewer(t, standInCharts(t))
	runningWithA := runningCore(t, "10.4.1", railsSecret("a"))
	refused := reviewUpdate(t, reviewer, runningWithA, gitLabCore(t, "10.4.1", railsSecret("b")))
	acceptsAToB := advisedAcceptance(t, dataFindings(refused))

	tests := []struct {
		name        string
		oldSecret   string
		newSecret   string
		wantRefused bool
	}{
		{
			name:      "accepts the same change",
			oldSecret: "a",
			newSecret: "b",
		},
		{
			name:        "refuses another destination",
			oldSecret:   "a",
			newSecret:   "c",
			wantRefused: true,
		},
		{
			name:        "refuses the way back",
			oldSecret:   "b",
			newSecret:   "a",
			wantRefused: true,
		},
		{
			name:        "refuses another origin",
			oldSecret:   "c",
			newSecret:   "b",
			wantRefused: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			stored := runningCore(t, "10.4.1", railsSecret(tt.oldSecret))
			updated := gitLabCore(t, "10.4.1", railsSecret(tt.newSecret))
			// The bare entry "rails-keys" must not accept every change of the keys.
			updated.SetAnnotations(map[string]string{binding.AnnotationAccept: acceptsAToB + ",rails-keys"})

			review := reviewUpdate(t, reviewer, stored, updated)

			if got := review.Verdict.Refused(); got != tt.wantRefused {
				t.Errorf("refused = %t, want %t; findings: %v", got, tt.wantRefused, review.Verdict.Faults)
			}
		})
	}

	t.Run("is not needed by an instance that never ran", func(t *testing.T) {
		neverInstalled := gitLabCore(t, "10.4.1", railsSecret("a"))

		review := reviewUpdate(t, reviewer, neverInstalled, gitLabCore(t, "10.4.1", railsSecret("b")))

		expectNoFindings(t, dataFindings(review))
	})
}

func TestTheAdvisedAnnotationRevealsNothingOfAReferencedConfigMap(t *testing.T) {
	configMap := plan.Content{
		Presence: plan.Present,
		Labels:   map[string]string{"operator.gitlab.com/config-source": "true"},
		Data:     map[string]string{"values.yaml": "global: {railsSecrets: {secret: hidden-name}}"},
	}
	webhook := asWebhook(newReviewer(t, standInCharts(t)), func(facts *build.Facts) {
		facts.Objects = map[string]plan.Content{"ConfigMap more": configMap}
	})
	updated := gitLabCore(t, "10.4.1", `chart: {valuesFrom: [{kind: ConfigMap, name: more}]}`)

	faults := dataFindings(reviewUpdate(t, webhook, runningCore(t, "10.4.1"), updated))

	expectFindings(t, faults, "error DataDetached spec.chart.valuesFrom[0]")
	expectNoFindingText(t, faults, "hidden-name")
	if got, want := advisedAcceptance(t, faults), "rails-keys"; got != want {
		t.Errorf("advised annotation = %q, want %q, which does not depend on the ConfigMap", got, want)
	}

	updated.SetAnnotations(map[string]string{binding.AnnotationAccept: "rails-keys"})
	annotated := reviewUpdate(t, webhook, runningCore(t, "10.4.1"), updated)

	expectAdmitted(t, annotated)
}

func TestARenamedGitalyIsOneErrorWithOneAcceptance(t *testing.T) {
	reviewer := newReviewer(t, publishedCharts(t))
	before := reviewCreate(t, reviewer, gitLabCore(t, "10.3.0", backupStorage, nginxIngress)).Plan
	renamedGitaly := chartValues("gitlab: {gitaly: {nameOverride: git}}")
	updated := runningCore(t, "10.3.0", backupStorage, nginxIngress, renamedGitaly)
	request := admit.Request{New: updated, Baseline: admit.Planned(func() *plan.Plan { return &before })}

	refusals := reviewRequest(t, reviewer, request).Verdict.Errors()

	if len(refusals) != 1 || refusals[0].Code != finding.DataDetached {
		t.Fatalf("errors = %v, want one DataDetached", refusals)
	}
	if got := refusals[0].RemedyText(); !strings.Contains(got, binding.AnnotationAccept) {
		t.Errorf("remedy = %q, want it to advise %s", got, binding.AnnotationAccept)
	}

	updated.SetAnnotations(map[string]string{binding.AnnotationAccept: advisedAcceptance(t, refusals)})
	annotated := reviewRequest(t, reviewer, request)

	expectAdmitted(t, annotated)
}

// railsSecret returns a part of a spec that names the Secret with the Rails keys.
func railsSecret(name string) string {
	return chartValues("global: {railsSecrets: {secret: " + name + "}}")
}

// advisedAcceptance returns the first value of the accept annotation that the findings advise.
func advisedAcceptance(t *testing.T, faults []finding.Fault) string {
	t.Helper()

	advice := regexp.MustCompile(binding.AnnotationAccept + `: ([\w.-]+)`)
	match := advice.FindStringSubmatch(fmt.Sprint(faults))
	if match == nil {
		t.Fatalf("findings = %v, want them to advise %s", faults, binding.AnnotationAccept)
	}
	return match[1]
}
