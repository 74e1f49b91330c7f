package definition_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// TestANameOfYesterday: a name never changes, so a stored object whose name the rules refuse today still takes every other
// change. The real API server is held to the same in test/envtest/controllers.
func TestANameOfYesterday(t *testing.T) {
	set := build.Definitions(t)
	named := func(spec, status string) *unstructured.Unstructured {
		u := testfile.Object(t, header+"metadata:\n  name: bad.name\nspec:\n"+spec+status)
		return u
	}
	const status = "status:\n  conditions: []\n"
	cases := map[string]struct {
		fresh, old *unstructured.Unstructured
		want       []finding.Severity
	}{
		"a new one is refused":                                       {fresh: named(static, ""), want: []finding.Severity{finding.Error}},
		"a status in a file does not help a new one":                 {fresh: named(static, status), want: []finding.Severity{finding.Error}},
		"one with a status is warned of":                             {fresh: named(static+"  edition: ce\n", ""), old: named(static, status), want: []finding.Severity{finding.Warning}},
		"one without a status has the default one, and is warned of": {fresh: named(static+"  edition: ce\n", ""), old: named(static, ""), want: []finding.Severity{finding.Warning}},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			var got []finding.Severity
			for _, f := range set.Check(t.Context(), c.fresh, c.old) {
				got = append(got, f.Severity)
				if f.Field != "metadata.name" || f.Transition {
					t.Errorf("%+v", f)
				}
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("severities (-want +got):\n%s", diff)
			}
		})
	}
}

func TestAMissingFieldIsMarkedAsAbsent(t *testing.T) {
	set := build.Definitions(t)
	for _, f := range set.Check(t.Context(), core(t, "  version: {type: Patch}\n  openbao: {}\n  hostname: gitlab\n"), nil) {
		if missing := strings.Contains(f.Message, "is required") || strings.Contains(f.Message, "needs the minor"); missing != (f.Value == finding.Absent) {
			t.Errorf("%s: %s: marked as absent: %v", f.Field, f.Message, !missing)
		}
	}
}
