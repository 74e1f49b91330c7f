package tools

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestARetryPrunesOnlyIfAnAutomatedSyncWould(t *testing.T) {
	for _, c := range []struct{ owner, automated, want string }{
		{ownerApplication, "prune: true", "argocd app sync ops/web --prune"},
		{ownerApplication, "", "argocd app sync ops/web"},
		{ownerApplication, "prune: true, enabled: false", "argocd app sync ops/web"},
		{ownerKustomization, "", "flux reconcile kustomization web -n ops"},
	} {
		if got := RetryCommand(manifest.Of(t, c.owner+", metadata: {name: web}, spec: {syncPolicy: {automated: {"+c.automated+"}}}"), "ops"); got != c.want {
			t.Errorf("%s with %q: got %s", c.owner, c.automated, got)
		}
	}
}
