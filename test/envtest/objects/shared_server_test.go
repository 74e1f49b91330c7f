//go:build bridge

package objects_test

import (
	"testing"

	"k8s.io/client-go/discovery"

	"github.com/portcullis-operator/portcullis/internal/gitlab/facts"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// The served APIs are an input of each render, so a CRD that came late would disturb the suites that already run.
// This test can only fail on a server that the Harbor suite has not used, as in other_suites of scripts/test.sh.
func TestALaterSuiteDoesNotChangeTheAPIsOfTheSharedServer(t *testing.T) {
	before := digestOfAPIs(t, world.Shared(t, world.Own(t)))

	after := digestOfAPIs(t, world.Shared(t, world.Harbor(t)))

	if after != before {
		t.Errorf("digest of the APIs after a suite asked for Harbor's CRDs = %s, want it to stay %s", after, before)
	}
}

// digestOfAPIs returns the digest of what a server serves, as the reconciler reads it.
func digestOfAPIs(t *testing.T, server *world.Server) string {
	t.Helper()
	served, err := facts.ReadCapabilities(t.Context(), discovery.NewDiscoveryClientForConfigOrDie(server.Config))
	if err != nil {
		t.Fatal(err)
	}
	return served.Digest()
}
