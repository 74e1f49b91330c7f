package hazard_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
)

const statefulSet = `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {
  serviceName: headless,
  selector: {matchLabels: {app: a}},
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain},
  volumeClaimTemplates: [{
    metadata: {name: data},
    spec: {storageClassName: slow, accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
  }]
}}`

// edits maps texts in statefulSet to their replacements.
type edits map[string]string

func TestReplacingAStatefulSetIsAdvisedOnlyIfThatAchievesTheChange(t *testing.T) {
	const (
		deleteWithPods    = "kubectl delete statefulset db"
		deleteKeepingPods = "kubectl delete statefulset db --cascade=orphan"
	)

	tests := []struct {
		name          string
		before, after edits
		wantCommand   string
		wantExpansion bool
		wantDataMove  bool
	}{
		{
			name:          "a larger claim is expanded while the pods run",
			after:         edits{"2Gi": "10Gi"},
			wantCommand:   deleteKeepingPods,
			wantExpansion: true,
		},
		{
			name:          "a default that is spelled out does not prevent the expansion",
			after:         edits{"2Gi": "10Gi", "slow": "slow, volumeMode: Filesystem"},
			wantCommand:   deleteKeepingPods,
			wantExpansion: true,
		},
		{
			name:          "whenDeleted: Delete does not prevent the expansion",
			before:        edits{"Retain": "Delete"},
			after:         edits{"2Gi": "10Gi"},
			wantCommand:   deleteKeepingPods,
			wantExpansion: true,
		},
		{
			name:          "a larger claim with a new selector needs new pods",
			after:         edits{"2Gi": "10Gi", "app: a": "app: b"},
			wantCommand:   deleteWithPods,
			wantExpansion: true,
		},
		{
			name:         "a larger claim of another class needs a move",
			after:        edits{"2Gi": "10Gi", "slow": "fast"},
			wantDataMove: true,
		},
		{
			name: "another class in an annotation needs a move",
			after: edits{
				"name: data": "name: data, annotations: {volume.beta.kubernetes.io/storage-class: fast}",
			},
			wantDataMove: true,
		},
		{
			name:         "a smaller claim needs a move",
			after:        edits{"2Gi": "900Mi"},
			wantDataMove: true,
		},
		{
			name:         "another access mode needs a move",
			after:        edits{"Once": "Many"},
			wantDataMove: true,
		},
		{
			name:        "new labels on the claims keep the pods",
			after:       edits{"name: data": "name: data, labels: {a: b}"},
			wantCommand: deleteKeepingPods,
		},
		{
			name:        "another Service needs new pods",
			after:       edits{"headless": "other"},
			wantCommand: deleteWithPods,
		},
		{
			name:        "a further claim needs new pods",
			after:       edits{"Templates: [": "Templates: [{metadata: {name: logs}}, "},
			wantCommand: deleteWithPods,
		},
		{
			name:  "a renamed claim gets no command",
			after: edits{"name: data": "name: files"},
		},
		{
			name:   "a new selector gets no command if that would delete the claims",
			before: edits{"Retain": "Delete"},
			after:  edits{"app: a": "app: b"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			advice := hazard.ReplacementOf(editedStatefulSet(t, tt.before), editedStatefulSet(t, tt.after))

			if advice.Command != tt.wantCommand {
				t.Errorf("Command = %q, want %q", advice.Command, tt.wantCommand)
			}
			if got := len(advice.ClaimSteps) > 0; got != tt.wantExpansion {
				t.Errorf("advises an expansion = %t, want %t; advice: %+v", got, tt.wantExpansion, advice)
			}
			if got := strings.HasPrefix(advice.Alternative, "move the data"); got != tt.wantDataMove {
				t.Errorf("advises moving the data = %t, want %t; advice: %+v", got, tt.wantDataMove, advice)
			}
		})
	}
}

// editedStatefulSet parses statefulSet after the replacements.
func editedStatefulSet(t *testing.T, replacements edits) *unstructured.Unstructured {
	t.Helper()

	text := statefulSet
	for from, to := range replacements {
		text = strings.ReplaceAll(text, from, to)
	}

	object := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), object); err != nil {
		t.Fatalf("parsing the StatefulSet: %v", err)
	}

	return object
}
