package plan_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestReferencedValuesAreBoundedTogether(t *testing.T) {
	configMap := func(name string) v2alpha1.ValuesReference {
		return v2alpha1.ValuesReference{Kind: v2alpha1.ValuesReferenceConfigMap, Name: name}
	}
	half := "a: [" + strings.Repeat("1, ", values.CountLimit/2) + "1]"
	for name, c := range map[string]struct {
		objects map[string]plan.Content
		from    []v2alpha1.ValuesReference
		want    []string
	}{
		"an entry that its aliases make large is refused by itself": {
			objects: map[string]plan.Content{
				"ConfigMap good": holding("a: 1", ""), "ConfigMap bad": holding("a: &a "+strings.Repeat("x", 1<<17)+"\nb: ["+strings.Repeat("*a,", 500)+"]", ""),
			},
			from: []v2alpha1.ValuesReference{configMap("good"), configMap("bad"), configMap("good")},
			want: []string{"spec.chart.valuesFrom[1]: key values.yaml of ConfigMap bad is too large once its YAML aliases are expanded; use fewer aliases, which may add at most 8 MiB and 83886 values"},
		},
		"entries that are too large together are refused from the one that passes the limit on": {
			objects: map[string]plan.Content{"ConfigMap half": holding(half, "")},
			from:    []v2alpha1.ValuesReference{configMap("half"), configMap("half")},
			want: []string{"spec.chart.valuesFrom[1]: key values.yaml of ConfigMap half is too large: all chart values of a resource together may have " +
				"at most 50000 keys and list items and 4 MiB of text, with YAML aliases expanded"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var got []string
			for _, f := range compose(t, gather(t, &build.Facts{Objects: c.objects}, instance("", c.from...)), false).Faults {
				if strings.HasPrefix(f.Field, "spec.chart.valuesFrom") {
					got = append(got, f.Field+": "+f.Text())
				}
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("faults (-want +got):\n%s", diff)
			}
		})
	}
}

// The definition refuses a longer list, but it is asked only after a mutating webhook.
func TestOnlySoManyReferencesAreRead(t *testing.T) {
	in := gather(t, &build.Facts{}, instance("", make([]v2alpha1.ValuesReference, 10_000)...))
	if len(in.References) != 32 {
		t.Errorf("%d references were read", len(in.References))
	}
}
