package admit_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// railsSecretsTemplate declares a Rails key for the environment in shared-secrets.env.
const railsSecretsTemplate = `apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabSecrets
metadata: {name: keys}
spec:
  secrets:
  - name: keys
    generators:
    - type: railsSecrets
      key: secrets.yml
      env: {{ index .Values "shared-secrets" "env" | quote }}
      fields: [{path: secret_key_base, shape: scalar, charset: hex, length: 128}]
`

func TestReviewReportsAnInvalidRailsEnvironmentAtItsValue(t *testing.T) {
	const atValue = "ObjectInvalid spec.chart.values.shared-secrets.env"
	facts := &withLiveObjects{Charts: chartsWithTemplate(t, railsSecretsTemplate)}
	reviewer := build.Reviewer(t, facts, render.NewInProcess().Render)

	tests := []struct {
		name       string
		env        string
		wantErrors []string
	}{
		{name: "accepts a name", env: "production"},
		{name: "refuses an empty name", env: `""`, wantErrors: []string{atValue}},
		{name: "refuses a name with a dot", env: "a.b", wantErrors: []string{atValue}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			core := coreWithValues(t, "shared-secrets: {env: "+tt.env+"}")

			review := mustReview(t, reviewer, admit.Request{New: core})

			requireErrors(t, review, tt.wantErrors...)
		})
	}
}
