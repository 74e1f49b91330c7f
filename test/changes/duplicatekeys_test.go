package changes

import (
	"strings"
	"testing"
)

func TestAFurtherObjectWithADuplicateKeyIsNew(t *testing.T) {
	twice := func(name string, keys ...string) string {
		lines := []string{"data:\n"}
		for _, key := range keys {
			lines = append(lines, "  "+key+": one\n", "  "+key+": two\n")
		}
		return Object("v1", "ConfigMap", name, strings.Join(lines, ""))
	}
	changed := func(before, after string) Files { return Flux("<<"+before+"|"+after+">>", "") }
	a, b := twice("a", "size"), twice("b", "size")
	moved := changed(a, "").With(Files{"charts/web/templates/other.yaml": "<<|" + a + ">>"})
	const reported = `error: .*sets a key twice.*and 1 more like it.*FieldDuplicate`
	for name, v := range map[string]verdict{
		"a further object":         {changed(a, a+b), 1, reported, ""},
		"one before the old one":   {changed(b, a+b), 1, reported, ""},
		"a further key of one":     {changed(twice("a", "size", "zone")+b, twice("a", "size", "zone")+twice("b", "zone")), 1, reported, ""},
		"a renamed object":         {changed(a, b), 0, "", "FieldDuplicate"},
		"a moved object":           {moved, 0, "", "FieldDuplicate"},
		"one object fewer":         {changed(a+b, b), 0, "", "FieldDuplicate"},
		"objects in a new order":   {changed(a+twice("b", "size", "zone"), twice("b", "size", "zone")+a), 0, "", "FieldDuplicate"},
		"another key in its place": {changed(a, twice("a", "zone")), 1, `key "zone"`, ""},
	} {
		t.Run(name, v.check)
	}
}
