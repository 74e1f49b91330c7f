package install_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/install"
)

func TestTheBuiltInRolesGetOnlyNamespacedKindsAndOnlyOnRequest(t *testing.T) {
	on := map[string]any{"enabled": true}
	for _, role := range []string{"", "view", "edit"} {
		values := map[string]any{"gitlab": on, "harbor": on, "aggregateRoles": map[string]any{"view": role == "view", "edit": role == "edit"}}
		var aggregated, rules string
		for _, o := range install.Objects(t, "../..", values) {
			for label := range o.GetLabels() {
				if to, found := strings.CutPrefix(label, "rbac.authorization.k8s.io/aggregate-to-"); found {
					aggregated, rules = aggregated+to, fmt.Sprint(o.Object["rules"])
				}
			}
		}
		if aggregated != role {
			t.Fatalf("asked for %q, got %q", role, aggregated)
		}
		for word, want := range map[string]bool{
			"gitlabcores": role != "", "robots": role != "", "create": role == "edit",
			"clusterharborconnections": false, "releasepolicies": false, "/status": false, "*": false,
		} {
			if strings.Contains(rules, word) != want {
				t.Errorf("role %q has %s: %t, want %t", role, word, !want, want)
			}
		}
	}
}

func TestOnlyPodsThatKeepTheirCertificateMayWriteIt(t *testing.T) {
	for _, certManager := range []bool{false, true} {
		var rules strings.Builder
		for _, o := range install.Objects(t, "../..", withAllPods(t, fmt.Sprintf("certManager: {enabled: %t}", certManager))) {
			fmt.Fprint(&rules, o.Object["rules"])
		}
		for _, target := range []string{"webhookconfigurations", "portcullis-webhook-ca"} {
			granted := strings.Contains(rules.String(), target)
			if granted == certManager {
				t.Errorf("with cert-manager: %t, a role names %s: %t", certManager, target, granted)
			}
		}
	}
}
