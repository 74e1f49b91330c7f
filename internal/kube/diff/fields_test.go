package diff_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func decode(t *testing.T, text string) map[string]any {
	t.Helper()
	tree, err := values.Decode([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return tree
}

func printed(kind string, fields []diff.Field) string {
	masker := diff.NewMasker(values.Redactor{})
	var out []string
	for _, f := range fields {
		if !f.IsNoise() {
			out = append(append(out, f.Name), masker.Lines(kind, f)...)
		}
	}
	return strings.Join(out, "|")
}

func TestFields(t *testing.T) {
	for _, c := range []struct{ name, before, after, want string }{
		{"inserted item", `env: [{name: B}]`, `env: [{name: A}, {name: B}]`, `env[name=A]|+ name: A`},
		{"mount by path", `volumeMounts: [{name: a, mountPath: /x}]`, `volumeMounts: [{name: b, mountPath: /x}]`, `volumeMounts[mountPath=/x].name|- a|+ b`},
		{"one port for two protocols", `ports: [{name: a, port: 53}, {name: b, port: 53}]`, `ports: [{name: b, port: 53}]`, `ports[name=a]|- name: a|- port: 53`},
		{"order", `l: [{name: a}, {name: b}]`, `l: [{name: b}, {name: a}]`, `l|+ - name=b|  - name=a|- - name=b`},
		{"items without keys", `l: [{a: 1}]`, `l: [{a: 2}]`, `l[0].a|- 1|+ 2`},
		{"type", `a: 1`, `a: "1"`, `a|- 1|+ "1"`},
		{"empty is absent", `{}`, `{env: [], metadata: {labels: {}}}`, ``},
		{"empty has a meaning", `{}`, `emptyDir: {}`, `emptyDir|+ {}`},
		{"text", `a: "1\n2\n3\n4\n"`, `a: "1\n2\n3\n5\n"`, `a|  2|  3|- 4|+ 5`},
		{"noise", `{}`, `metadata: {labels: {helm.sh/chart: a}, annotations: {checksum/x: b}}`, ``},
		{"selector", `matchLabels: {chart: a}`, `matchLabels: {chart: b}`, `matchLabels.chart|- a|+ b`},
		{"setting named hash", `{}`, `metadata: {annotations: {hash-by: uri}}`, `metadata.annotations.hash-by|+ uri`},
		{"reference to a Secret", `secretName: a`, `secretName: b`, `secretName|- a|+ b`},
	} {
		if got := printed("", diff.Fields(decode(t, c.before), decode(t, c.after))); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestSecretsAreMasked(t *testing.T) {
	for _, text := range []string{
		`{kind: Secret, data: {a: %s}}`,
		`{kind: Secret, stringData: {a: "x\n%s"}}`,
		`env: [{name: DB_PASSWORD, value: %s}]`,
		`args: [--token=%s]`,
		`args: [--api-key, %s]`,
		`url: postgres://app:%s@db/app`,
		`conf: "a = 1\npassword = %s\n"`,
		`conf: '{"clientSecret":"%s"}'`,
		`conf: "- name: TOKEN\n  value: %s"`,
		`pem: "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----"`,
	} {
		before, after := decode(t, fmt.Sprintf(text, "zq1")), decode(t, fmt.Sprintf(text, "zq2"))
		kind, _ := after["kind"].(string)
		for _, fields := range [][]diff.Field{diff.Fields(before, after), {{After: after}}} {
			if got := printed(kind, fields); strings.Contains(got, "zq") || !strings.Contains(got, diff.Masked) {
				t.Errorf("%s is printed as %s", text, got)
			}
		}
	}
}

func TestStableKeepsAChangeBesideRandomOutput(t *testing.T) {
	render := func(port, id int) map[string]any {
		return decode(t, fmt.Sprintf(`{a: "port %d\nid %d", b: [%[2]d]}`, port, id))
	}
	got := printed("", diff.Fields(diff.MaskRandomValues(render(80, 1), render(80, 2)), diff.MaskRandomValues(render(81, 3), render(81, 4))))
	if want := "a|- port 80|+ port 81|  [random]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestListsDifferExactlyWhenFieldsAreFound(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	list := func() map[string]any {
		items := make([]any, random.IntN(4))
		for i := range items {
			items[i] = map[string]any{"name": random.Int64N(3), "v": random.Int64N(2)}
		}
		return map[string]any{"l": items}
	}
	for range 2000 {
		a, b := list(), list()
		fields := diff.Fields(a, b)
		same := func(f diff.Field) bool { return fmt.Sprint(f.Before) == fmt.Sprint(f.After) }
		if (len(fields) == 0) != (fmt.Sprint(a) == fmt.Sprint(b)) || slices.ContainsFunc(fields, same) || len(fields) != len(diff.Fields(b, a)) {
			t.Fatalf("%v and %v: %v", a, b, fields)
		}
	}
}
