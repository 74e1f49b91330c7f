package upgrade_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestAnExistingMigrationsJobKeepsItsImmutableFields(t *testing.T) {
	withDeadline := func(seconds int) *unstructured.Unstructured {
		job := &unstructured.Unstructured{}
		text := fmt.Appendf(nil, `{"apiVersion":"batch/v1","kind":"Job","metadata":{"labels":{"app":"migrations"}},
			"spec":{"activeDeadlineSeconds":%d,"template":{"spec":{"restartPolicy":"OnFailure"}}}}`, seconds)
		if err := job.UnmarshalJSON(text); err != nil {
			t.Fatal(err)
		}
		return job
	}
	adjusted := withDeadline(60)
	upgrade.KeepMigrationsPods(adjusted, nil)

	for name, live := range map[string]*unstructured.Unstructured{"as rendered": withDeadline(60), "adjusted": adjusted} {
		sent := withDeadline(120)
		upgrade.KeepMigrationsPods(sent, live)

		for _, field := range []string{"template", "podFailurePolicy"} {
			if diff := cmp.Diff(values.At(live.Object, "spec", field), values.At(sent.Object, "spec", field)); diff != "" {
				t.Errorf("%s: %s changes:\n%s", name, field, diff)
			}
		}
	}
}
