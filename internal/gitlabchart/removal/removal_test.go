package removal_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/removal"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

func TestServerIsRemovedIfItsServiceOrItsPodsAreDeleted(t *testing.T) {
	service := testfile.Object(t, "{kind: Service, metadata: {name: redis}, spec: {selector: {app: redis}}}")
	externalName := testfile.Object(t, "{kind: Service, metadata: {name: redis}, spec: {type: ExternalName}}")
	statefulSet := testfile.Object(t, `
kind: StatefulSet
metadata: {name: redis}
spec: {template: {metadata: {labels: {app: redis, empty: null}}}}`)
	renamedStatefulSet := statefulSet.DeepCopy()
	renamedStatefulSet.SetName("valkey")

	type release = []*unstructured.Unstructured
	tests := []struct {
		name        string
		before      release
		after       release
		wantRemoved int
	}{
		{
			name:   "nothing changes",
			before: release{service, statefulSet},
			after:  release{service, statefulSet},
		},
		{
			name:        "both are deleted",
			before:      release{service, statefulSet},
			wantRemoved: 1,
		},
		{
			name:        "the Service is deleted",
			before:      release{service, statefulSet},
			after:       release{statefulSet},
			wantRemoved: 1,
		},
		{
			name:        "the StatefulSet is deleted",
			before:      release{service, statefulSet},
			after:       release{service},
			wantRemoved: 1,
		},
		{
			name:   "the StatefulSet is renamed",
			before: release{service, statefulSet},
			after:  release{service, renamedStatefulSet},
		},
		{
			name:   "the Service points to an external server",
			before: release{service, statefulSet},
			after:  release{externalName},
		},
		{
			name:   "the Service never had pods",
			before: release{service},
			after:  release{service},
		},
		{
			name:   "Helm keeps both",
			before: release{withKeepPolicy(service), withKeepPolicy(statefulSet)},
		},
		{
			name:        "Helm keeps only the Service",
			before:      release{withKeepPolicy(service), statefulSet},
			wantRemoved: 1,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := removal.Servers(tt.before, tt.after); len(got) != tt.wantRemoved {
				t.Errorf("Servers() = %v, want %d removed servers", got, tt.wantRemoved)
			}
		})
	}
}

// withKeepPolicy returns a copy of the object that Helm does not delete when it leaves the release.
func withKeepPolicy(obj *unstructured.Unstructured) *unstructured.Unstructured {
	kept := obj.DeepCopy()
	kept.SetAnnotations(map[string]string{"helm.sh/resource-policy": "keep"})

	return kept
}
