//go:build bridge

package objects_test

import (
	"testing"

	"k8s.io/client-go/discovery"

	"github.com/portcullis-operator/portcullis/internal/gitlab/facts"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// This can only fail on a server that the Harbor suite has not used yet, as in the stage other_suites.
func TestALaterSuiteDoesNotChangeTheAPIsOfTheSharedServer(t *testing.T) {
	digest := func(server *world.Server) string {
		t.Helper()
		served, err := facts.ReadCapabilities(t.Context(), discovery.NewDiscoveryClientForConfigOrDie(server.Config))
		if err != nil {
			t.Fatal(err)
		}
		return served.Digest()
	}
	before := digest(world.Shared(t, world.Own(t)))
	if after := digest(world.Shared(t, world.Harbor(t))); after != before {
		t.Errorf("the digest of the APIs changed from %s to %s", before, after)
	}
}
