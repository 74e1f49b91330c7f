package install_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/test/install"
)

func TestBuiltInRolesGetOnlyNamespacedKindsAndOnlyOnRequest(t *testing.T) {
	neverGranted := []string{"clusterharborconnections", "releasepolicies", "/status", "*"}

	tests := []struct {
		name           string
		aggregateRoles map[string]any
		wantRoles      []string
		wantGranted    []string
		wantNotGranted []string
	}{
		{
			name:           "no role is extended without a request",
			aggregateRoles: map[string]any{"view": false, "edit": false},
		},
		{
			name:           "view gets the kinds but cannot create them",
			aggregateRoles: map[string]any{"view": true, "edit": false},
			wantRoles:      []string{"view"},
			wantGranted:    []string{"gitlabcores", "robots"},
			wantNotGranted: []string{"create"},
		},
		{
			name:           "edit can create them",
			aggregateRoles: map[string]any{"view": false, "edit": true},
			wantRoles:      []string{"edit"},
			wantGranted:    []string{"gitlabcores", "robots", "create"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			roles, rules := aggregatedRules(install.Objects(t, root, map[string]any{
				"gitlab":         map[string]any{"enabled": true},
				"harbor":         map[string]any{"enabled": true},
				"aggregateRoles": tt.aggregateRoles,
			}))

			if !slices.Equal(roles, tt.wantRoles) {
				t.Fatalf("extended roles = %q, want %q", roles, tt.wantRoles)
			}
			for _, want := range tt.wantGranted {
				if !strings.Contains(rules, want) {
					t.Errorf("rules = %s, want them to contain %q", rules, want)
				}
			}
			for _, unwanted := range slices.Concat(tt.wantNotGranted, neverGranted) {
				if strings.Contains(rules, unwanted) {
					t.Errorf("rules = %s, want them without %q", rules, unwanted)
				}
			}
		})
	}
}

func TestPodsMayWriteTheWebhookCertificateOnlyWithoutCertManager(t *testing.T) {
	tests := []struct {
		name        string
		values      string
		wantGranted bool
	}{
		{name: "without cert-manager", values: "certManager: {enabled: false}", wantGranted: true},
		{name: "with cert-manager", values: "certManager: {enabled: true}"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var rules strings.Builder
			for _, object := range install.Objects(t, root, withAllPods(t, tt.values)) {
				fmt.Fprint(&rules, object.Object["rules"])
			}

			for _, resource := range []string{"webhookconfigurations", "portcullis-webhook-ca"} {
				if got := strings.Contains(rules.String(), resource); got != tt.wantGranted {
					t.Errorf("a role grants access to %s = %t, want %t", resource, got, tt.wantGranted)
				}
			}
		})
	}
}

// aggregatedRules returns the built-in roles that the objects extend, and the added rules as text.
func aggregatedRules(objects []*unstructured.Unstructured) (roles []string, rules string) {
	var text strings.Builder
	for _, object := range objects {
		for label := range object.GetLabels() {
			if role, found := strings.CutPrefix(label, "rbac.authorization.k8s.io/aggregate-to-"); found {
				roles = append(roles, role)
				fmt.Fprint(&text, object.Object["rules"])
			}
		}
	}
	return roles, text.String()
}
