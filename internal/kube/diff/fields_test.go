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

func TestFieldsNamesAndPrintsEachChangedField(t *testing.T) {
	tests := []struct {
		name          string
		before, after string
		want          []string // The name of the field, then its diff lines. Empty if nothing is shown.
	}{
		{
			name:   "matches list items by name",
			before: `env: [{name: B}]`,
			after:  `env: [{name: A}, {name: B}]`,
			want:   []string{`env[name=A]`, `+ name: A`},
		},
		{
			name:   "matches volume mounts by path",
			before: `volumeMounts: [{name: a, mountPath: /x}]`,
			after:  `volumeMounts: [{name: b, mountPath: /x}]`,
			want:   []string{`volumeMounts[mountPath=/x].name`, `- a`, `+ b`},
		},
		{
			name:   "matches ports by name if their numbers repeat",
			before: `ports: [{name: a, port: 53}, {name: b, port: 53}]`,
			after:  `ports: [{name: b, port: 53}]`,
			want:   []string{`ports[name=a]`, `- name: a`, `- port: 53`},
		},
		{
			name:   "shows a change of order",
			before: `l: [{name: a}, {name: b}]`,
			after:  `l: [{name: b}, {name: a}]`,
			want:   []string{`l`, `+ - name=b`, `  - name=a`, `- - name=b`},
		},
		{
			name:   "matches items without a key by index",
			before: `l: [{a: 1}]`,
			after:  `l: [{a: 2}]`,
			want:   []string{`l[0].a`, `- 1`, `+ 2`},
		},
		{
			name:   "shows a change of type",
			before: `a: 1`,
			after:  `a: "1"`,
			want:   []string{`a`, `- 1`, `+ "1"`},
		},
		{
			name:   "treats an empty list or map as absent",
			before: `{}`,
			after:  `{env: [], metadata: {labels: {}}}`,
		},
		{
			name:   "shows an empty map that has a meaning",
			before: `{}`,
			after:  `emptyDir: {}`,
			want:   []string{`emptyDir`, `+ {}`},
		},
		{
			name:   "shows two lines of context in a text",
			before: `a: "1\n2\n3\n4\n"`,
			after:  `a: "1\n2\n3\n5\n"`,
			want:   []string{`a`, `  2`, `  3`, `- 4`, `+ 5`},
		},
		{
			name:   "hides chart labels and checksum annotations",
			before: `{}`,
			after:  `metadata: {labels: {helm.sh/chart: a}, annotations: {checksum/x: b}}`,
		},
		{
			name:   "shows a chart label in a selector",
			before: `matchLabels: {chart: a}`,
			after:  `matchLabels: {chart: b}`,
			want:   []string{`matchLabels.chart`, `- a`, `+ b`},
		},
		{
			name:   "shows a setting that only has hash in its name",
			before: `{}`,
			after:  `metadata: {annotations: {hash-by: uri}}`,
			want:   []string{`metadata.annotations.hash-by`, `+ uri`},
		},
		{
			name:   "does not mask the name of a Secret",
			before: `secretName: a`,
			after:  `secretName: b`,
			want:   []string{`secretName`, `- a`, `+ b`},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			fields := diff.Fields(decode(t, tt.before), decode(t, tt.after))

			if got := printedLines("", fields); !slices.Equal(got, tt.want) {
				t.Errorf("lines = %q, want %q", got, tt.want)
			}
		})
	}
}

func TestSecretsAreMaskedInChangedAndAddedObjects(t *testing.T) {
	tests := []struct {
		name     string
		template string // Has %s in place of the secret.
	}{
		{name: "data of a Secret", template: `{kind: Secret, data: {a: %s}}`},
		{name: "multi-line stringData", template: `{kind: Secret, stringData: {a: "x\n%s"}}`},
		{name: "environment variable", template: `env: [{name: DB_PASSWORD, value: %s}]`},
		{name: "flag with an equals sign", template: `args: [--token=%s]`},
		{name: "flag with a separate value", template: `args: [--api-key, %s]`},
		{name: "password in a URL", template: `url: postgres://app:%s@db/app`},
		{name: "embedded INI", template: `conf: "a = 1\npassword = %s\n"`},
		{name: "embedded JSON", template: `conf: '{"clientSecret":"%s"}'`},
		{name: "embedded YAML", template: `conf: "- name: TOKEN\n  value: %s"`},
		{name: "private key", template: `pem: "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----"`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			const secret = "zq"
			before := decode(t, fmt.Sprintf(tt.template, secret+"1"))
			after := decode(t, fmt.Sprintf(tt.template, secret+"2"))
			kind, _ := after["kind"].(string)

			changes := map[string][]diff.Field{"changed": diff.Fields(before, after), "added": {{After: after}}}
			for change, fields := range changes {
				got := strings.Join(printedLines(kind, fields), "\n")
				if strings.Contains(got, secret) {
					t.Errorf("%s object = %q, want it not to reveal %q", change, got, secret)
				}
				if !strings.Contains(got, diff.Masked) {
					t.Errorf("%s object = %q, want it to contain %q", change, got, diff.Masked)
				}
			}
		})
	}
}

func TestMaskRandomValuesKeepsARealChangeBesideRandomOutput(t *testing.T) {
	render := func(port, randomID int) map[string]any {
		return decode(t, fmt.Sprintf(`{a: "port %d\nid %d", b: [%[2]d]}`, port, randomID))
	}
	before := diff.MaskRandomValues(render(80, 1), render(80, 2))
	after := diff.MaskRandomValues(render(81, 3), render(81, 4))

	got := printedLines("", diff.Fields(before, after))

	if want := []string{"a", "- port 80", "+ port 81", "  [random]"}; !slices.Equal(got, want) {
		t.Errorf("lines = %q, want %q", got, want)
	}
}

func TestFieldsAreFoundExactlyIfRandomListsDiffer(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	randomList := func() map[string]any {
		items := make([]any, random.IntN(4))
		for i := range items {
			items[i] = map[string]any{"name": random.Int64N(3), "v": random.Int64N(2)}
		}
		return map[string]any{"l": items}
	}

	for range 2000 {
		before, after := randomList(), randomList()

		fields := diff.Fields(before, after)

		differ := fmt.Sprint(before) != fmt.Sprint(after)
		if found := len(fields) > 0; found != differ {
			t.Fatalf("Fields(%v, %v) = %v, want fields exactly if the lists differ", before, after, fields)
		}
		for _, field := range fields {
			if fmt.Sprint(field.Before) == fmt.Sprint(field.After) {
				t.Fatalf("Fields(%v, %v) includes the unchanged field %v", before, after, field)
			}
		}
		if reverse := diff.Fields(after, before); len(reverse) != len(fields) {
			t.Fatalf("Fields(%v, %v) = %v, want as many as in reverse: %v", before, after, fields, reverse)
		}
	}
}

// decode parses a YAML mapping.
func decode(t *testing.T, text string) map[string]any {
	t.Helper()

	tree, err := values.Decode([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return tree
}

// printedLines returns the name and the masked diff lines of each field that is not noise.
func printedLines(kind string, fields []diff.Field) []string {
	masker := diff.NewMasker(values.Redactor{})

	var lines []string
	for _, field := range fields {
		if !field.IsNoise() {
			lines = append(lines, field.Name)
			lines = append(lines, masker.Lines(kind, field)...)
		}
	}

	return lines
}
