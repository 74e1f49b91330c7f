package changes_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The duplicate keys of a chart are grouped into one finding. A change is blamed for it only if it adds a duplicate.
func TestADuplicateKeyIsReportedOnlyIfTheChangeAddsOne(t *testing.T) {
	const twoDuplicates = `error: .*sets a key twice.*and 1 more like it.*FieldDuplicate`
	sizeInA := configMapRepeating("a", "size")
	sizeInB := configMapRepeating("b", "size")
	sizeAndZoneInA := configMapRepeating("a", "size", "zone")
	sizeAndZoneInB := configMapRepeating("b", "size", "zone")

	RunCases(t, []Case{
		{
			Name:         "refuses a further object after the old one",
			Files:        changeTemplate(sizeInA, sizeInA+sizeInB),
			WantExitCode: 1,
			WantFindings: []string{"error FieldDuplicate"},
			WantMatch:    twoDuplicates,
		},
		{
			Name:         "refuses a further object before the old one",
			Files:        changeTemplate(sizeInB, sizeInA+sizeInB),
			WantExitCode: 1,
			WantFindings: []string{"error FieldDuplicate"},
			WantMatch:    twoDuplicates,
		},
		{
			Name:         "refuses a key that only another object repeated before",
			Files:        changeTemplate(sizeAndZoneInA+sizeInB, sizeAndZoneInA+configMapRepeating("b", "zone")),
			WantExitCode: 1,
			WantFindings: []string{"error FieldDuplicate"},
			WantMatch:    twoDuplicates,
		},
		{
			Name:         "refuses another duplicate in place of the old one",
			Files:        changeTemplate(sizeInA, configMapRepeating("a", "zone")),
			WantExitCode: 1,
			WantFindings: []string{"error FieldDuplicate"},
			WantOutput:   `key "zone"`,
		},
		{
			Name:        "accepts a renamed object",
			Files:       changeTemplate(sizeInA, sizeInB),
			WantNoMatch: "FieldDuplicate",
		},
		{
			Name:        "accepts an object that moves to another template",
			Files:       changeTemplate(sizeInA, "").With(Files{"charts/web/templates/other.yaml": Added(sizeInA)}),
			WantNoMatch: "FieldDuplicate",
		},
		{
			Name:        "accepts one object fewer",
			Files:       changeTemplate(sizeInA+sizeInB, sizeInB),
			WantNoMatch: "FieldDuplicate",
		},
		{
			Name:        "accepts objects in a new order",
			Files:       changeTemplate(sizeInA+sizeAndZoneInB, sizeAndZoneInB+sizeInA),
			WantNoMatch: "FieldDuplicate",
		},
	})
}

// configMapRepeating returns a ConfigMap that sets each of the keys twice.
func configMapRepeating(name string, keys ...string) string {
	lines := []string{"data:\n"}
	for _, key := range keys {
		lines = append(lines, "  "+key+": one\n", "  "+key+": two\n")
	}

	return Object{Kind: "ConfigMap", Name: name, Body: strings.Join(lines, "")}.YAML()
}

// changeTemplate returns a Flux release whose only template is replaced.
func changeTemplate(before, after string) Files {
	return FluxRelease{Template: Changed(before, after)}.Files()
}
