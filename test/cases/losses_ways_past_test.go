//go:build bridge

package cases_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const (
	ignoreComment = "# portcullis:ignore DataLoss REASON"
	ignoreEntry   = `{code: DataLoss, resource: "StatefulSet wiki/wiki", reason: REASON}`

	wikiAutoscaler = `apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: wiki, namespace: wiki}
spec: {maxReplicas: 5, minReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: wiki}}
`
)

// caseEdit replaces a text in a file of a case. Without the text, it creates the file.
type caseEdit struct {
	file, text, replacement string
}

func TestTheWayPastALossLetsTheChangePass(t *testing.T) {
	tests := []struct {
		name     string
		caseName string
		// advice is a text that the error must contain.
		advice string
		edits  []caseEdit
	}{
		{
			name:     "accepting a smaller volume",
			caseName: "forced-database-is-recreated",
			advice:   "add this comment to the reported line: " + ignoreComment,
			edits:    []caseEdit{{"new/shop/db.yaml", "{size: 5Gi}", "{size: 5Gi} " + ignoreComment}},
		},
		{
			name:     "turning force off before the volume shrinks",
			caseName: "forced-database-is-recreated",
			advice:   "first deploy a commit that turns the force setting off",
			edits: []caseEdit{
				{"old/clusters/prod/shop.yaml", "force: true", "force: false"},
				{"new/clusters/prod/shop.yaml", "force: true", "force: false"},
			},
		},
		{
			name:     "accepting a selector that drops every cluster",
			caseName: "selector-drops-every-cluster",
			advice:   "add this comment to the reported line: " + ignoreComment,
			edits:    []caseEdit{{"new/apps/wiki.yaml", "{stage: prod}", "{stage: prod} " + ignoreComment}},
		},
		{
			name:     "selecting the old and the new label",
			caseName: "selector-drops-every-cluster",
			advice:   "list the old and the new value under the operator In",
			edits: []caseEdit{{
				"new/apps/wiki.yaml",
				"matchLabels: {stage: prod}",
				"matchExpressions: [{key: stage, operator: In, values: [production, prod]}]",
			}},
		},
		{
			name:     "accepting removed replicas",
			caseName: "replicas-removed-without-autoscaler",
			advice:   `add this to "ignores" in .portcullis.yaml: ` + ignoreEntry,
			edits:    []caseEdit{{file: "new/.portcullis.yaml", replacement: "version: 1\nignores:\n- " + ignoreEntry}},
		},
		{
			name:     "retaining the claims of removed replicas",
			caseName: "replicas-removed-without-autoscaler",
			advice:   "set spec.persistentVolumeClaimRetentionPolicy.whenScaled: Retain",
			edits:    []caseEdit{{"new/wiki/app.yaml", "whenScaled: Delete", "whenScaled: Retain"}},
		},
		{
			name:     "leaving the replicas to an autoscaler",
			caseName: "replicas-removed-without-autoscaler",
			advice:   "unless an autoscaler has taken over spec.replicas",
			edits:    []caseEdit{{file: "new/wiki/autoscaler.yaml", replacement: wikiAutoscaler}},
		},
	}

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			work := filepath.Join(t.TempDir(), "case")
			c := checkout(t, filepath.Join("losses", tt.caseName), work)

			var refusal bytes.Buffer
			if code := inProcess(t, work, &refusal, &refusal, c.Args); code != 1 {
				t.Fatalf("exit code = %d, want 1; output: %s", code, &refusal)
			}
			if !strings.Contains(refusal.String(), tt.advice) {
				t.Errorf("output = %q, want the advice %q", &refusal, tt.advice)
			}

			for _, edit := range tt.edits {
				edit.apply(t, work)
			}

			var result bytes.Buffer
			if code := inProcess(t, work, &result, &result, c.Args); code != 0 {
				t.Errorf("exit code after following the advice = %d, want 0; output: %s", code, &result)
			}
		})
	}
}

func (e caseEdit) apply(t *testing.T, work string) {
	t.Helper()

	path := filepath.Join(work, e.file)
	content := e.replacement
	if e.text != "" {
		original, err := os.ReadFile(path)
		must(t, err)
		content = strings.Replace(string(original), e.text, e.replacement, 1)
	}
	must(t, os.WriteFile(path, []byte(content), 0o644))
}
