package schema

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestDocumentsThatAreNotReadAreToldOnce(t *testing.T) {
	const schema = `{"properties": {"a": {"$ref": "https://example.org/x.json"}, "b": {"$ref": "https://example.org/y.json"}}}`
	c := made{name: "site", schema: schema, charts: []made{{name: "part", schema: `{"properties": {"a": {"$ref": "https://example.org/z.json"}}}`}}}.chart(t)
	k := NewChecker()
	k.FetchAdvice = "use --pull"
	want := []string{"warning: : the chart's values.schema.json is not checked in full: it refers to https://example.org/x.json and 2 other documents, " +
		"which are outside the chart and are not read; use --pull (chart site 1.0.0) [SchemaUnreadable]"}
	if diff := cmp.Diff(want, lines(check(t, k, c, freeFormValues(nil)))); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}

	k = NewChecker()
	k.FetchAdvice = "use --pull"
	beside := made{name: "site", schema: `{"properties": {"a": {"$ref": "types.json"}}}`}.chart(t)
	want = []string{"warning: : the chart's values.schema.json is not checked in full: it refers to types.json, which is outside the chart and is not read (chart site 1.0.0) [SchemaUnreadable]"}
	if diff := cmp.Diff(want, lines(check(t, k, beside, freeFormValues(nil)))); diff != "" {
		t.Errorf("a file that cannot be fetched (-want +got):\n%s", diff)
	}
}
