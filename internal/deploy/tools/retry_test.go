package tools

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestRetryCommandPrunesOnlyIfAnAutomatedSyncWould(t *testing.T) {
	tests := []struct {
		name      string
		owner     string
		automated string // The fields of spec.syncPolicy.automated.
		want      string
	}{
		{
			name:      "prunes if the automation prunes",
			owner:     ownerApplication,
			automated: "prune: true",
			want:      "argocd app sync ops/web --prune",
		},
		{
			name:  "does not prune by default",
			owner: ownerApplication,
			want:  "argocd app sync ops/web",
		},
		{
			name:      "does not prune if the automation is disabled",
			owner:     ownerApplication,
			automated: "prune: true, enabled: false",
			want:      "argocd app sync ops/web",
		},
		{
			name:  "needs no flag for Flux",
			owner: ownerKustomization,
			want:  "flux reconcile kustomization web -n ops",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			spec := "spec: {syncPolicy: {automated: {" + tt.automated + "}}}"
			owner := manifest.Of(t, tt.owner+", metadata: {name: web}, "+spec)

			if got := RetryCommand(owner, "ops"); got != tt.want {
				t.Errorf("RetryCommand() = %q, want %q", got, tt.want)
			}
		})
	}
}
