package rules_test

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

const samplesDir = "../../../config/samples/harbor/"

func TestEveryKindHasASample(t *testing.T) {
	for _, gvk := range v1alpha1.Kinds() {
		t.Run(gvk.Kind, func(t *testing.T) {
			file := samplesDir + strings.ToLower(gvk.Kind) + ".yaml"

			var kinds []string
			for _, sample := range testfile.Objects(t, file) {
				kinds = append(kinds, sample.GetKind())
			}

			if !slices.Contains(kinds, gvk.Kind) {
				t.Errorf("%s has the kinds %q, want a %s", file, kinds, gvk.Kind)
			}
		})
	}
}

// People apply the samples to a Harbor that is in use.
func TestSamplesAdoptAndDeleteNothing(t *testing.T) {
	// The spec fields that make each dangerous kind harmless. A nil value means that the field is absent.
	safeValues := map[string]map[string]any{
		"RetentionPolicy":    {"dryRun": true, "trigger": nil},
		"GCSchedule":         {"parameters.dry_run": true},
		"PurgeAuditSchedule": {"parameters.dryRun": true},
		"ReplicationPolicy":  {"enabled": false, "override": false},
		"WebhookPolicy":      {"enabled": false},
	}
	all := testfile.Objects(t, samplesDir+"*.yaml")
	if len(all) == 0 {
		t.Fatalf("found no samples in %s", samplesDir)
	}

	for _, sample := range all {
		t.Run(sample.GetKind()+"/"+sample.GetName(), func(t *testing.T) {
			for field, want := range safeValues[sample.GetKind()] {
				expectSpecField(t, sample, field, want)
			}

			canAdopt := sample.GetKind() != "UserGroupClaim" && !strings.HasSuffix(sample.GetKind(), "Connection")
			if canAdopt {
				expectSpecField(t, sample, "creationPolicy", "Create") // The operator's default may be to adopt.
			}
		})
	}
}

// expectSpecField expects the value at a dotted path below spec.
func expectSpecField(t *testing.T, sample *unstructured.Unstructured, field string, want any) {
	t.Helper()

	got, _, err := unstructured.NestedFieldNoCopy(sample.Object, strings.Split("spec."+field, ".")...)
	if err != nil {
		t.Fatalf("reading spec.%s: %v", field, err)
	}
	if got != want {
		t.Errorf("spec.%s = %v, want %v", field, got, want)
	}
}
