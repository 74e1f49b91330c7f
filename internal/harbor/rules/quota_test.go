package rules_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
)

func TestAStorageLimitInAnotherUnitIsToldItsBytes(t *testing.T) {
	reviewer, err := rules.NewReviewer()
	if err != nil {
		t.Fatal(err)
	}
	specs := map[string]string{
		"Project": "{public: false, storage_limit: %s}",
		"Quota":   "{projectRef: {name: shop}, hard: {storage: %s}}",
	}
	const general = "write a number of bytes"
	for _, tc := range []struct {
		limit, remedy string
		refused       bool
	}{
		{"-1", "", false},
		{"1048576", "", false},
		{"10", "for 10 GiB, write 10737418240", false},
		{"10737418240", "", false},
		{"1048575", "write 1125898833100800", false},
		{"1125898833100800", "", false},
		{"10Gi", "in bytes: 10737418240", true},
		{"1.5 GiB", "in bytes: 1610612736", true},
		{"10GB", "in bytes: 10000000000", true},
		{"'10'", general, true},
		{"500m", general, true},
		{"2Pi", general, true},
		{"'1e999999999'", general, true},
		{"unlimited", general, true},
	} {
		for kind, spec := range specs {
			t.Run(kind+" "+tc.limit, func(t *testing.T) {
				verdict, err := reviewer.Verdict(t.Context(), resource(t, kind, fmt.Sprintf(spec, tc.limit)), nil)
				if err != nil {
					t.Fatal(err)
				}
				found := verdict.Faults
				if tc.remedy == "" {
					if len(found) > 0 {
						t.Errorf("got %+v, want no finding", found)
					}
					return
				}
				if len(found) != 1 || verdict.Refused() != tc.refused || !strings.Contains(found[0].Remedy, tc.remedy) {
					t.Errorf("got %+v, want one finding with the remedy %q, refused: %t", found, tc.remedy, tc.refused)
				}
			})
		}
	}
}

func TestAStoredLimitOfAFewBytesIsReported(t *testing.T) {
	project := &v1alpha1.Project{Spec: v1alpha1.ProjectSpec{StorageLimit: new(int64(10))}}
	quota := &v1alpha1.Quota{}
	quota.Spec.Hard.Storage = 10
	found := append(rules.Misread(project), rules.Misread(quota)...)
	if len(found) != 2 {
		t.Errorf("got %+v, want one finding for each", found)
	}
}
