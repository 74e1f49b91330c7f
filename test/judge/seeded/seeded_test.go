package seeded_test

import (
	"maps"
	"reflect"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/judge"
	"github.com/portcullis-operator/portcullis/test/judge/seeded"
)

const seedCount = 150

func TestSeedsGiveRepeatableAndVariedChanges(t *testing.T) {
	wantEdits := []string{"rename", "move", "remove", "bump", "patch", "delete the file", "delete the field", "change"}
	wantChangedKinds := []string{"Namespace", "Service", "CustomResourceDefinition"}

	tests := []struct {
		name     string
		generate func(seed int) judge.Scenario
		rootText string // Identifies the file of the root Kustomization or Application.
	}{
		{name: "Flux", generate: seeded.Flux, rootText: "path: ./clusters"},
		{name: "Argo CD", generate: seeded.ArgoCD, rootText: "name: root\n"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var descriptions, changedFiles strings.Builder
			for seed := range seedCount {
				scenario := tt.generate(seed)

				if maps.Equal(scenario.Old, scenario.New) {
					t.Errorf("seed %d (%s) gives two equal revisions, want a change", seed, scenario.Why)
				}
				// A stored outcome is found by the digest of its scenario's files.
				if again := tt.generate(seed); !reflect.DeepEqual(again, scenario) {
					t.Errorf("seed %d (%s) gives another scenario on a second call, want the same", seed, scenario.Why)
				}

				descriptions.WriteString(scenario.Why)
				changedFiles.WriteString(textOfChangedFiles(scenario))
			}

			// Together, the seeds make each sort of edit and reach each sort of file.
			for _, edit := range wantEdits {
				if !strings.Contains(descriptions.String(), edit) {
					t.Errorf("none of %d seeds makes the edit %q", seedCount, edit)
				}
			}
			for _, kind := range wantChangedKinds {
				if !strings.Contains(changedFiles.String(), "kind: "+kind+"\n") {
					t.Errorf("none of %d seeds changes the file of a %s", seedCount, kind)
				}
			}
			if !strings.Contains(changedFiles.String(), tt.rootText) {
				t.Errorf("none of %d seeds changes the root's file, which has %q", seedCount, tt.rootText)
			}
		})
	}
}

// textOfChangedFiles joins the old content of the files that a scenario edits or deletes.
func textOfChangedFiles(scenario judge.Scenario) string {
	var text strings.Builder
	for file, content := range scenario.Old {
		if scenario.New[file] != content {
			text.WriteString(content)
		}
	}
	return text.String()
}
