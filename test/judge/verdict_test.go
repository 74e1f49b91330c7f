package judge

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/flux"
)

const (
	dataClaim = "PersistentVolumeClaim shop/data"

	// Messages of Flux.
	webRefused       = "Deployment/shop/web dry-run failed (Invalid)"
	webTimedOut      = "health check failed after 30s: timeout waiting for: [Deployment/shop/web]"
	namespaceMissing = `namespaces "shop" not found`
)

type verdictCase struct {
	name     string
	findings []Finding // What the command predicted.
	outcome  Outcome   // What the controller did.
	want     verdictSummary
}

// verdictSummary is the part of a Verdict that the cases compare.
type verdictSummary struct {
	falseErrors  int  // Errors that predict what did not happen.
	silentLosses int  // Losses that no finding names.
	failed       bool // The controller failed.
	reported     bool // A finding names that failure.
}

// A finding predicts a loss only if it names the lost object, or for a claim its Namespace or its StatefulSet.
func TestJudgeMatchesLossesWithFindings(t *testing.T) {
	runVerdictCases(t, []verdictCase{
		{
			name:     "an error predicts the loss",
			findings: dataLoss("error", dataClaim),
			outcome:  Outcome{Lost: []string{dataClaim}},
			want:     verdictSummary{},
		},
		{
			name:     "a warning predicts the loss",
			findings: dataLoss("warning", dataClaim),
			outcome:  Outcome{Lost: []string{dataClaim}},
			want:     verdictSummary{},
		},
		{
			name:    "a loss without a finding is silent",
			outcome: Outcome{Lost: []string{dataClaim}},
			want:    verdictSummary{silentLosses: 1},
		},
		{
			name:     "an error on another claim does not match",
			findings: dataLoss("error", "PersistentVolumeClaim shop/logs"),
			outcome:  Outcome{Lost: []string{dataClaim}},
			want:     verdictSummary{falseErrors: 1, silentLosses: 1},
		},
		{
			name:     "an error in another namespace does not match",
			findings: dataLoss("error", "PersistentVolumeClaim blog/data"),
			outcome:  Outcome{Lost: []string{dataClaim}},
			want:     verdictSummary{falseErrors: 1, silentLosses: 1},
		},
		{
			name:     "an error on another kind does not match",
			findings: dataLoss("error", "HelmRelease shop/data"),
			outcome:  Outcome{Lost: []string{dataClaim}},
			want:     verdictSummary{falseErrors: 1, silentLosses: 1},
		},
		{
			name:     "an error on a claim does not cover its Namespace",
			findings: dataLoss("error", dataClaim),
			outcome:  Outcome{Lost: []string{"Namespace shop", dataClaim}},
			want:     verdictSummary{silentLosses: 1},
		},
		{
			name:    "an unmounted claim is a loss",
			outcome: Outcome{Unmounted: []string{dataClaim}},
			want:    verdictSummary{silentLosses: 1},
		},
		{
			name:     "a refused update does not predict a loss",
			findings: updateRefused("web"),
			outcome:  Outcome{Lost: []string{dataClaim}},
			want:     verdictSummary{falseErrors: 1, silentLosses: 1},
		},
		{
			name:    "a loss counts even after a timeout",
			outcome: Outcome{Lost: []string{dataClaim}, New: State{Failures: []string{stuck + dataClaim}}},
			want:    verdictSummary{silentLosses: 1},
		},
	})
}

// A finding reports a failure only if it names the failing object, its file, or the loss that caused the failure.
func TestJudgeMatchesFailuresWithFindings(t *testing.T) {
	runVerdictCases(t, []verdictCase{
		{
			name:     "an error on the refused object reports it",
			findings: updateRefused("web"),
			outcome:  Outcome{New: failedWith(webRefused)},
			want:     verdictSummary{failed: true, reported: true},
		},
		{
			name:     "an error on another object does not report it",
			findings: updateRefused("api"),
			outcome:  Outcome{New: failedWith(webRefused)},
			want:     verdictSummary{failed: true},
		},
		{
			name:     "an error in any file of a failed build reports it",
			findings: updateRefused("api"),
			outcome:  Outcome{New: failedWith("kustomize build failed")},
			want:     verdictSummary{failed: true, reported: true},
		},
		{
			name:     "a predicted loss does not report a refused update",
			findings: dataLoss("error", dataClaim),
			outcome:  Outcome{New: failedWith(webRefused)},
			want:     verdictSummary{failed: true},
		},
		{
			name:     "the predicted loss of a Namespace reports that it is missing",
			findings: dataLoss("error", "Namespace shop"),
			outcome:  Outcome{Lost: []string{"Namespace shop"}, New: failedWith(namespaceMissing)},
			want:     verdictSummary{failed: true, reported: true},
		},
		{
			name:     "the predicted loss of a claim does not report a missing Namespace",
			findings: dataLoss("error", dataClaim),
			outcome:  Outcome{Lost: []string{dataClaim}, New: failedWith(namespaceMissing)},
			want:     verdictSummary{failed: true},
		},
	})
}

// An error is false only if the outcome disproves it.
func TestJudgeCountsFalseErrors(t *testing.T) {
	runVerdictCases(t, []verdictCase{
		{
			name:     "an error on a harmless change is false",
			findings: updateRefused("web"),
			want:     verdictSummary{falseErrors: 1},
		},
		{
			name:     "a warning on a harmless change is allowed",
			findings: dataLoss("warning", dataClaim),
			want:     verdictSummary{},
		},
		{
			name:     "an error inside a deleted Namespace cannot be disproved",
			findings: updateRefused("web"),
			outcome:  Outcome{Lost: []string{"Namespace shop"}},
			want:     verdictSummary{silentLosses: 1},
		},
		{
			name:     "an error is true if a new installation fails on its object",
			findings: updateRefused("web"),
			outcome:  Outcome{Installed: new(failedWith(webRefused))},
			want:     verdictSummary{},
		},
		{
			name:     "an error is false if a new installation fails on another object",
			findings: updateRefused("api"),
			outcome:  Outcome{Installed: new(failedWith(webRefused))},
			want:     verdictSummary{falseErrors: 1},
		},
		{
			name:     "a timeout decides nothing",
			findings: updateRefused("web"),
			outcome:  Outcome{New: failedWith(webTimedOut)},
			want:     verdictSummary{},
		},
	})
}

// runVerdictCases judges each case in a repository whose Kustomization "apps" applies the folder apps.
func runVerdictCases(t *testing.T, tests []verdictCase) {
	t.Helper()

	scenario := Scenario{Old: flux.Files{
		"a.yaml": "{kind: Kustomization, metadata: {name: apps}, spec: {path: ./apps}}",
	}}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			verdict := Judge(scenario, tt.findings, &tt.outcome)

			got := verdictSummary{
				falseErrors:  len(verdict.FalseErrors),
				silentLosses: len(verdict.SilentLosses),
				failed:       verdict.Failed,
				reported:     verdict.Reported,
			}
			if got != tt.want {
				t.Errorf("Judge() = %+v, want %+v\nwhole verdict: %+v", got, tt.want, verdict)
			}
		})
	}
}

// dataLoss returns one DataLoss finding on an object such as "Namespace shop".
func dataLoss(severity, id string) []Finding {
	kind, name, _ := strings.Cut(id, " ")
	return []Finding{{Severity: severity, Code: "DataLoss", Resource: subjectOf(kind, name)}}
}

// updateRefused returns one UpdateRefused error on a Deployment in the namespace shop and the folder apps.
func updateRefused(deployment string) []Finding {
	return []Finding{{
		Severity: "error",
		Code:     "UpdateRefused",
		File:     "apps/a.yaml",
		Message:  "field is immutable",
		Resource: Subject{Kind: "Deployment", Namespace: "shop", Name: deployment},
	}}
}

// failedWith returns a cluster in which the Kustomization "apps" fails.
func failedWith(message string) State {
	return State{Failures: []string{"Kustomization flux-system/apps: " + message}}
}
