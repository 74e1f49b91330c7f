package readiness_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// The Deployment is paused and has no replicas. Its managedFields tell whether the release asked for that.
func TestOnlyTheReleaseMayPauseOrStopAWorkload(t *testing.T) {
	const (
		fields       = `"f:spec":{"f:paused":{},"f:replicas":{}}`
		label        = `"f:metadata":{"f:labels":{"f:operator.gitlab.com/release-name":{}}}`
		byRelease    = `{"operation":"Apply","fieldsV1":{` + label + `,` + fields + `}}`
		byBackupTool = `{"operation":"Update","fieldsV1":{` + label + `,` + fields + `}}`
		byPerson     = `{"operation":"Update","fieldsV1":{` + fields + `}}`
	)

	tests := []struct {
		name                string
		managedFields       string
		wantReady           bool
		wantStoppedByOthers bool
	}{
		{
			name:          "accepts a pause and a stop that the release applied",
			managedFields: byRelease,
			wantReady:     true,
		},
		{
			name:                "reports a pause and a stop by a person",
			managedFields:       byPerson,
			wantStoppedByOthers: true,
		},
		{
			name:                "reports a pause and a stop without any manager",
			wantStoppedByOthers: true,
		},
		{
			name:          "reports only the pause if a person shares the fields with the release",
			managedFields: byRelease + "," + byPerson,
		},
		{
			name:                "reports only the stop if a backup tool restored the object",
			managedFields:       byBackupTool,
			wantReady:           true,
			wantStoppedByOthers: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			text := `{
				"apiVersion": "apps/v1",
				"kind": "Deployment",
				"metadata": {"managedFields": [` + tt.managedFields + `]},
				"spec": {"paused": true, "replicas": 0}
			}`
			deployment := &unstructured.Unstructured{}
			if err := deployment.UnmarshalJSON([]byte(text)); err != nil {
				t.Fatalf("parsing the Deployment: %v", err)
			}

			if ready, message := readiness.Check(deployment); ready != tt.wantReady {
				t.Errorf("ready = %t (%s), want %t", ready, message, tt.wantReady)
			}
			if got := readiness.ScaledToZeroByOthers(deployment); got != tt.wantStoppedByOthers {
				t.Errorf("ScaledToZeroByOthers() = %v, want %v", got, tt.wantStoppedByOthers)
			}
		})
	}
}
