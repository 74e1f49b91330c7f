//go:build bridge

package cli_test

import (
	"io/fs"
	"os"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// TestWebhookCodeEntries runs the examples that need a status or a chart index, which the command does not have, and then their fixes.
func TestWebhookCodeEntries(t *testing.T) {
	const (
		runningVersion = `spec: {version: {type: Static, minor: null, version: 10.2.4}}`
		waiting        = `
spec:
  upgrade: {window: {schedule: "0 1 * * SAT", duration: 4h}}
status:
  observedGeneration: 1
  version: 10.2.4
  targetVersion: 10.3.0
  upgrade: {version: 10.3.0, step: Window, valuesHeld: true, nextWindow: "2026-05-09T01:00:00Z"}`
	)
	fixedVersion := entryInput(t, finding.NewerPatch)
	edit := entryInput(t, finding.ChangePostponed)

	var shelf fs.FS = build.Archives(t, charts.GitLab(), "10.2.4", "10.3.0")
	if published := os.Getenv("PUBLISHED_CHARTS"); published != "" {
		shelf = os.DirFS(published)
	}
	reviewer := build.Reviewer(t, build.Facts{
		Charts: build.Catalogue(t, shelf), Offline: true, Patches: map[string]chart.Patch{"10.3.0": {Version: "10.3.7", AppVersion: "v19.3.6"}},
	}, render.Render)

	for code, c := range map[finding.Code]struct{ stored, written, fixed *unstructured.Unstructured }{
		finding.NewerPatch:      {written: exampleWith(t, fixedVersion), fixed: exampleWith(t)},
		finding.ChangePostponed: {stored: exampleWith(t, waiting), written: exampleWith(t, waiting, edit), fixed: exampleWith(t, waiting, edit, runningVersion)},
	} {
		t.Run(string(code), func(t *testing.T) {
			expectShown(t, string(code), admittedWith(t, reviewer, admit.Request{Old: c.stored, New: c.written}, code))

			if got := admittedWith(t, reviewer, admit.Request{Old: c.stored, New: c.fixed}, code); got != "" {
				t.Errorf("after the fix, the review still reports\n%s", got)
			}
		})
	}
}

// entryInput returns the first block of a code's entry.
func entryInput(t *testing.T, code finding.Code) string {
	t.Helper()
	return fencedBlock.FindStringSubmatch(codeEntries(t)[string(code)])[2]
}

// exampleWith returns examples/gitlab.yaml in a namespace, with merge patches.
func exampleWith(t *testing.T, patches ...string) *unstructured.Unstructured {
	t.Helper()
	core := &unstructured.Unstructured{}
	noError(t, core.UnmarshalJSON(patchedFile(t, "examples/gitlab.yaml", patches...)))
	core.SetNamespace("gitlab")
	return core
}

// admittedWith requires that a request is rendered and admitted, and returns its finding of a code, or an empty string.
func admittedWith(t *testing.T, reviewer *admit.Reviewer, request admit.Request, code finding.Code) string {
	t.Helper()
	review, err := reviewer.Review(t.Context(), request)
	noError(t, err)
	if finding.Refused(review.Verdict.Faults) || review.Plan.Rendered == nil {
		t.Fatalf("refused or not rendered: %+v", review.Verdict.Faults)
	}
	for _, f := range review.Verdict.Faults {
		if f.Code == code {
			f.StandIn = false // The entry holds for the published chart too.
			return "Warning: " + f.Line()
		}
	}
	return ""
}
