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

// Two entries of docs/reference/codes need a status or a chart index, which only the webhook has. Their examples give
// the warning that they show, and their fixes remove it without causing another.
func TestWebhookCodeEntries(t *testing.T) {
	const waitingForWindow = `
spec:
  upgrade: {window: {schedule: "0 1 * * SAT", duration: 4h}}
status:
  observedGeneration: 1
  version: 10.2.4
  targetVersion: 10.3.0
  upgrade: {version: 10.3.0, step: Window, valuesHeld: true, nextWindow: "2026-05-09T01:00:00Z"}`
	pinsVersion, followsPatches := entryPatches(t, finding.NewerPatch)
	editDuringWait, cancelsUpgrade := entryPatches(t, finding.ChangePostponed)

	var archives fs.FS = build.Archives(t, charts.GitLab(), "10.2.4", "10.3.0")
	if published := os.Getenv("PUBLISHED_CHARTS"); published != "" {
		archives = os.DirFS(published)
	}

	reviewer := build.Reviewer(t, build.Facts{
		Charts:  build.Catalogue(t, archives),
		Offline: true,
		Patches: map[string]chart.Patch{"10.3.0": {Version: "10.3.7", AppVersion: "v19.3.6"}},
	}, render.Render)

	// stored is the object in the cluster, if any; written is the example, and fixed is the example after its fix.
	tests := map[finding.Code]struct{ stored, written, fixed *unstructured.Unstructured }{
		finding.NewerPatch: {
			written: patchedGitLabExample(t, pinsVersion),
			fixed:   patchedGitLabExample(t, followsPatches),
		},
		finding.ChangePostponed: {
			stored:  patchedGitLabExample(t, waitingForWindow),
			written: patchedGitLabExample(t, waitingForWindow, editDuringWait),
			fixed:   patchedGitLabExample(t, waitingForWindow, cancelsUpgrade),
		},
	}

	for code, tt := range tests {
		t.Run(string(code), func(t *testing.T) {
			before := admissionWarnings(t, reviewer, admit.Request{Old: tt.stored, New: tt.written})
			expectEntryShows(t, string(code), before[code])

			after := admissionWarnings(t, reviewer, admit.Request{Old: tt.stored, New: tt.fixed})
			for remaining, warning := range after {
				isNew := before[remaining] == ""
				if remaining == code || isNew {
					t.Errorf("after the fix, the review reports\n%s", warning)
				}
			}
		})
	}
}

// entryPatches returns the merge patch for examples/gitlab.yaml in a code's entry, before and after the entry's fix.
func entryPatches(t *testing.T, code finding.Code) (written, fixed string) {
	t.Helper()

	entry := codeEntries(t)[string(code)]
	example := readExample(t, entry, "")
	_, fix := splitAtOutput(entry)
	return example.files[gitLabPatchHeader], example.withFix(t, fix).files[gitLabPatchHeader]
}

// patchedGitLabExample returns examples/gitlab.yaml in a namespace, with merge patches.
func patchedGitLabExample(t *testing.T, patches ...string) *unstructured.Unstructured {
	t.Helper()

	core := &unstructured.Unstructured{}
	noError(t, core.UnmarshalJSON(patchedFile(t, "examples/gitlab.yaml", patches...)))
	core.SetNamespace("gitlab")
	return core
}

// admissionWarnings requires that a request is rendered and admitted, and returns its first warning of each code.
func admissionWarnings(t *testing.T, reviewer *admit.Reviewer, request admit.Request) map[finding.Code]string {
	t.Helper()

	review, err := reviewer.Review(t.Context(), request)
	noError(t, err)
	if finding.Refused(review.Verdict.Faults) || review.Plan.Rendered == nil {
		t.Fatalf("refused or not rendered: %+v", review.Verdict.Faults)
	}

	warnings := map[finding.Code]string{}
	for _, f := range review.Verdict.Faults {
		if warnings[f.Code] == "" {
			f.StandIn = false // The entry holds for the published chart too.
			warnings[f.Code] = "Warning: " + f.Line()
		}
	}

	return warnings
}
