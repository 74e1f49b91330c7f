package rules_test

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

const samples = "../../../config/samples/harbor/"

func TestEveryKindHasASample(t *testing.T) {
	for _, gvk := range v1alpha1.Kinds() {
		found := testfile.Objects(t, samples+strings.ToLower(gvk.Kind)+".yaml")
		if !slices.ContainsFunc(found, func(u *unstructured.Unstructured) bool { return u.GetKind() == gvk.Kind }) {
			t.Errorf("%s has no sample", gvk.Kind)
		}
	}
}

func TestSamplesAdoptAndDeleteNothing(t *testing.T) {
	guards := map[string]map[string]any{
		"RetentionPolicy":    {"dryRun": true, "trigger": nil},
		"GCSchedule":         {"parameters.dry_run": true},
		"PurgeAuditSchedule": {"parameters.dryRun": true},
		"ReplicationPolicy":  {"enabled": false, "override": false},
		"WebhookPolicy":      {"enabled": false},
	}
	for _, u := range testfile.Objects(t, samples+"*.yaml") {
		expectField := func(field string, want any) {
			if got, _, _ := unstructured.NestedFieldNoCopy(u.Object, strings.Split("spec."+field, ".")...); got != want {
				t.Errorf("%s %s: spec.%s is %v, want %v", u.GetKind(), u.GetName(), field, got, want)
			}
		}
		for field, want := range guards[u.GetKind()] {
			expectField(field, want)
		}
		if u.GetKind() != "UserGroupClaim" && !strings.HasSuffix(u.GetKind(), "Connection") {
			expectField("creationPolicy", "Create") // The operator's default may be to adopt.
		}
	}
}
