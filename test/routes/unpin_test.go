package routes_test

import (
	"regexp"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

const (
	approvalGate = `upgrade: {requireApproval: true}`
	backupGate   = `upgrade: {backup: {enabled: true}}`
	windowGate   = `upgrade: {window: {schedule: "0 1 * * SAT", duration: 4h}}`
)

func TestTheAdviceToUnpinAnOlderMinorIsAdmittedAtEachStep(t *testing.T) {
	tests := []struct {
		name  string
		gates []string
	}{
		{name: "without a backup, window or approval"},
		{name: "with an approval", gates: []string{approvalGate}},
		{name: "with a backup", gates: []string{backupGate}},
		{name: "with a window", gates: []string{windowGate}},
		{name: "with all three", gates: []string{approvalGate, backupGate, windowGate}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			spec := append([]string{backupStorage, chartValues("global: {gitlabVersion: 19.1.2}")}, tt.gates...)
			gitlab := pinnedInstance{
				reviewer: newReviewer(t, standInCharts(t)),
				stored:   runningCore(t, "10.3.0", spec...),
				migrated: "19.1.2",
			}
			original := gitlab.stored.DeepCopy()
			advice := heldBackAdvice(t, gitlab.review(t, original))

			for _, step := range advice.Steps {
				gitlab.follow(t, step.Do, original)
			}

			final := gitlab.review(t, gitlab.stored)
			expectHasFinding(t, final, finding.ImagesHeldBack, false)
			if got, want := oldestImage(t, final), "19.3.0"; got != want {
				t.Errorf("oldest image after the advice = %s, want %s", got, want)
			}
			if got, _, _ := unstructured.NestedMap(gitlab.stored.Object, "spec", "upgrade"); len(got) != len(tt.gates) {
				t.Errorf("spec.upgrade after the advice = %v, want %v", got, tt.gates)
			}
		})
	}
}

func TestTheAdviceToUnpinAnOlderPatchIsAdmittedAtEachStep(t *testing.T) {
	for _, gate := range []string{approvalGate, backupGate} {
		t.Run(gate, func(t *testing.T) {
			gitlab := pinnedInstance{
				reviewer: newReviewer(t, standInCharts(t)),
				stored:   runningCore(t, "10.2.4", backupStorage, gate, chartValues("global: {gitlabVersion: 19.2.1}")),
				migrated: "19.2.1",
			}
			original := gitlab.stored.DeepCopy()
			unpinned := runningCore(t, "10.2.4", backupStorage, gate)
			expectHasFinding(t, gitlab.review(t, unpinned), finding.UpgradePathBroken, true)

			for _, step := range heldBackAdvice(t, gitlab.review(t, original)).Steps {
				gitlab.follow(t, step.Do, original)
			}

			expectHasFinding(t, gitlab.review(t, gitlab.stored), finding.ImagesHeldBack, false)
		})
	}
}

// The record can be behind the chart without a pin, for example after a restore.
func TestAnOlderRecordWithoutAPinStopsNoEdit(t *testing.T) {
	gitlab := pinnedInstance{
		reviewer: newReviewer(t, standInCharts(t)),
		stored:   runningCore(t, "10.2.4", backupStorage, approvalGate),
		migrated: "19.2.1",
	}

	expectHasFinding(t, gitlab.review(t, gitlab.stored), finding.UpgradePathBroken, false)
}

// Removing the approval would start the upgrade.
func TestTheAdviceToUnpinKeepsTheApprovalOfARequestedUpgrade(t *testing.T) {
	pin := chartValues("global: {gitlabVersion: 19.2.1}")
	gitlab := pinnedInstance{
		reviewer: newReviewer(t, standInCharts(t)),
		stored:   runningCore(t, "10.2.1", backupStorage, approvalGate, pin),
		migrated: "19.2.1",
	}

	advice := heldBackAdvice(t, gitlab.review(t, gitLabCore(t, "10.3.0", backupStorage, approvalGate, pin)))

	for _, step := range advice.Steps {
		if upgradeField.MatchString(step.Do) {
			t.Errorf("step = %q, want it to leave spec.upgrade alone", step.Do)
		}
	}
	expectAdmitted(t, gitlab.review(t, gitLabCore(t, "10.3.0", backupStorage, approvalGate)))
}

var upgradeField = regexp.MustCompile(`spec\.upgrade\.\w+`)

// pinnedInstance is a running GitLabCore whose values pin the GitLab version.
type pinnedInstance struct {
	reviewer *admit.Reviewer
	stored   *unstructured.Unstructured
	// migrated is the GitLab version in the instance's version record.
	migrated string
}

// follow makes the edits that a step of the advice names. It restores fields from the original.
func (p *pinnedInstance) follow(t *testing.T, step string, original *unstructured.Unstructured) {
	t.Helper()

	pin := []string{"spec", "chart", "values", "global", "gitlabVersion"}
	edited := p.stored.DeepCopy()
	switch {
	case strings.Contains(step, "one minor at a time"):
		setField(t, edited, "19.2.4", pin)
		p.apply(t, edited, "19.2.4")

	case strings.HasPrefix(step, "remove the version"):
		unstructured.RemoveNestedField(edited.Object, pin...)
		chartVersion, _, _ := unstructured.NestedString(edited.Object, "status", "version")
		p.apply(t, edited, "19"+strings.TrimPrefix(chartVersion, "10"))

	case strings.HasPrefix(step, "remove spec."):
		for _, field := range upgradeField.FindAllString(step, -1) {
			unstructured.RemoveNestedField(edited.Object, strings.Split(field, ".")...)
		}
		p.apply(t, edited, p.migrated)

	case strings.Contains(step, "restore spec."):
		for _, field := range upgradeField.FindAllString(step, -1) {
			path := strings.Split(field, ".")
			value, _, _ := unstructured.NestedFieldCopy(original.Object, path...)
			setField(t, edited, value, path)
		}
		p.apply(t, edited, p.migrated)

	case !strings.Contains(step, "make a backup"):
		t.Fatalf("this test cannot follow the step %q", step)
	}
}

// apply requires an edit to be admitted, and stores it with the version that the database then has.
func (p *pinnedInstance) apply(t *testing.T, edited *unstructured.Unstructured, migrated string) {
	t.Helper()

	expectAdmitted(t, p.review(t, edited))
	p.stored, p.migrated = edited, migrated
}

// review returns the webhook's answer to an edit. It adds a variable, because an unchanged spec is not checked.
func (p *pinnedInstance) review(t *testing.T, edited *unstructured.Unstructured) admit.Review {
	t.Helper()

	chartVersion, _, _ := unstructured.NestedString(p.stored.Object, "status", "version")
	webhook := asWebhook(p.reviewer, func(facts *build.Facts) {
		facts.Objects = map[string]plan.Content{"ConfigMap gitlab-version-record": {
			Presence: plan.Present,
			Data:     map[string]string{"version": chartVersion, "migratedGitLabVersion": p.migrated},
		}}
	})

	edited = edited.DeepCopy()
	setField(t, edited, "yes", []string{"spec", "chart", "values", "global", "extraEnv", "EDITED"})
	return reviewUpdate(t, webhook, p.stored, edited)
}

// heldBackAdvice returns the first fix of the warning ImagesHeldBack.
func heldBackAdvice(t *testing.T, review admit.Review) finding.Fix {
	t.Helper()

	warnings := withCode(review.Verdict.Faults, finding.ImagesHeldBack)
	if len(warnings) != 1 {
		t.Fatalf("findings = %v, want one ImagesHeldBack", review.Verdict.Faults)
	}
	t.Log(warnings[0].Text())
	return warnings[0].AllFixes()[0]
}

func setField(t *testing.T, instance *unstructured.Unstructured, value any, path []string) {
	t.Helper()

	if err := unstructured.SetNestedField(instance.Object, value, path...); err != nil {
		t.Fatalf("setting %v: %v", path, err)
	}
}
