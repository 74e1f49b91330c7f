package gitops_test

import (
	"maps"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// Argo CD looks for the key GROUP/KIND, and then matches each key as a glob. The group apps.gitlab.com also has the
// kinds Runner and GitLab of other operators, which never get the condition Ready, so it must have no wildcard.
func TestTheHealthScriptAppliesOnlyToOurKinds(t *testing.T) {
	want := []string{"harbor.harbor-operator.io/*"}
	for _, crd := range testfile.Objects(t, "../../config/crd/bases/*.yaml") {
		kind, _, err := unstructured.NestedString(crd.Object, "spec", "names", "kind")
		if err != nil {
			t.Fatal(err)
		}
		want = append(want, "apps.gitlab.com/"+kind)
	}
	slices.Sort(want)

	got := slices.Sorted(maps.Keys(health(t)))

	if !slices.Equal(got, want) {
		t.Errorf("keys of resource.customizations = %q, want %q", got, want)
	}
}
