package admit_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// siphon is one whose PostgreSQL is given.
func siphon(t *testing.T, source string) *unstructured.Unstructured {
	t.Helper()
	return testfile.Object(t, `apiVersion: apps.gitlab.com/v2alpha1
kind: Siphon
metadata: {name: events, namespace: gitlab}
spec:
  gitlabRef: {name: gitlab}
  version: {type: Static, version: 1.18.0}
  source: {host: postgresql, passwordSecretRef: {name: postgresql, key: password}`+source+`}
  queue: {url: "nats://nats:4222"}
  sink: {host: clickhouse, database: gitlab, username: siphon, passwordSecretRef: {name: clickhouse, key: password}}
`)
}

func TestAWrongFieldIsToldOnce(t *testing.T) {
	cases := map[string]struct {
		object *unstructured.Unstructured
		want   []string
	}{
		"where the rest of its table cannot be read with it": {
			object: siphon(t, ", sslMode: yes"), want: []string{"error spec.source.sslMode FieldInvalid"},
		},
		"where a hostname has a scheme": {
			object: object(t, good+"  hostname: https://gitlab.example.com\n  chart: {values: {global: {ingress: {enabled: true, class: nginx}}}}\n", ""), want: []string{"error spec.hostname RuleViolated"},
		},
		"where the type of the version is not known": {
			object: object(t, strings.Replace(good, "Static", "static", 1), ""), want: []string{"error spec.version.type FieldInvalid"},
		},
		"where a key differs from a field in its case alone": {
			object: object(t, good+"  Hostname: 5\n  postgresql: {Host: 5, host: postgresql, passwordSecretRef: {name: a, key: b}}\n", ""),
			want:   []string{"error spec.Hostname FieldUnknown", "error spec.postgresql.Host FieldUnknown"},
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			review, err := reviewer(t, nil).Review(t.Context(), admit.Request{New: c.object, Strict: true})
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(c.want, codes(review.Verdict)); diff != "" {
				t.Errorf("verdict (-want +got):\n%s\n%+v", diff, review.Verdict.Faults)
			}
		})
	}
}

// TestAFaultOfTheDefinitionAgesAsInTheAPIServer: what the API server refuses after the webhook it refuses in its own
// words, so the webhook lets no more pass than it.
func TestAFaultOfTheDefinitionAgesAsInTheAPIServer(t *testing.T) {
	named := func(spec, status string) *unstructured.Unstructured {
		u := object(t, spec, status)
		u.SetName("bad.name")
		return u
	}
	cases := map[string]struct{ status, want string }{
		"the default status lets the name pass too": {"", "warning metadata.name RuleViolated"},
		"a name it lets pass is a warning":          {"status: {conditions: []}\n", "warning metadata.name RuleViolated"},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			review, err := reviewer(t, nil).Review(t.Context(), admit.Request{New: named(good+"  edition: ce\n", c.status), Old: named(good, c.status), NoRender: true})
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff([]string{c.want}, codes(review.Verdict)); diff != "" {
				t.Errorf("verdict (-want +got):\n%s", diff)
			}
		})
	}
}

func TestAnObjectThatIsTooLarge(t *testing.T) {
	sized := func(bytes int) *unstructured.Unstructured {
		return object(t, good+"  chart: {values: {gitlab: {webservice: {annotations: {a: "+strings.Repeat("x", bytes)+"}}}}}\n", "status: {version: 10.4.1, conditions: []}\n")
	}
	const large = ": is too large (1.3 MiB; the limit is 1 MiB)"
	const fix = "; move values into ConfigMaps named in spec.chart.valuesFrom"
	cases := map[string]struct {
		next, stored *unstructured.Unstructured
		want         []string
	}{
		"is refused, without a look at the rest of it":       {next: sized(1300000), want: []string{"error" + large + fix}},
		"is no fault below the bound":                        {next: sized(1040000)},
		"is refused when it grows past the bound":            {next: sized(1300000), stored: sized(1040000), want: []string{"error" + large + fix}},
		"is warned of while it gets smaller step by step":    {next: sized(1300000), stored: sized(1310000), want: []string{"warning" + large + "; this edit does not make it larger" + fix}},
		"is refused when it grows and was too large already": {next: sized(1300000), stored: sized(1290000), want: []string{"error" + large + fix}},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			review, err := reviewer(t, nil).Review(t.Context(), admit.Request{New: c.next, Old: c.stored, NoRender: true})
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, f := range review.Verdict.Faults {
				got = append(got, f.Severity.String()+f.Field+": "+f.Text())
				if f.Code != finding.FieldInvalid {
					t.Errorf("code %s", f.Code)
				}
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("faults (-want +got):\n%s", diff)
			}
		})
	}
}

func TestOnlyValuesThatFitIntoValuesFromAreSentThere(t *testing.T) {
	const (
		move   = "move values into ConfigMaps named in spec.chart.valuesFrom"
		remove = "remove chart values; those in spec.chart.valuesFrom count too"
	)
	tests := []struct {
		name       string
		items      int
		itemLength int
		want       string
	}{
		{name: "too large only for the resource", items: 1000, itemLength: 1200, want: move},
		{name: "too many values", items: values.CountLimit, itemLength: 1, want: remove},
		{name: "too large and too many values", items: values.CountLimit, itemLength: 30, want: remove},
		{name: "too much text", items: 1000, itemLength: 5000, want: remove},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			text := "{list: [" + strings.Repeat(strings.Repeat("x", tt.itemLength)+",", tt.items) + "]}"
			request := admit.Request{New: object(t, good+"  chart: {values: "+text+"}\n", ""), NoRender: true}

			review, err := reviewer(t, nil).Review(t.Context(), request)
			if err != nil {
				t.Fatalf("Review() error = %v", err)
			}

			if got := review.Verdict.Faults[0].Remedy; got != tt.want {
				t.Errorf("remedy = %q, want %q", got, tt.want)
			}
			_, err = new(values.Budget).Decode([]byte(text)) // The entries of valuesFrom are read within this budget.
			if fits := err == nil; fits != (tt.want == move) {
				t.Errorf("reading the values from a ConfigMap: error = %v, although the remedy is %q", err, tt.want)
			}
		})
	}
}

func TestTheClusterDoesNotCountAgainstAPerson(t *testing.T) {
	u := object(t, good, "status: {message: "+strings.Repeat("x", 2<<20)+"}\n")
	u.Object["metadata"].(map[string]any)["managedFields"] = []any{map[string]any{"manager": strings.Repeat("x", 2<<20)}}
	review, err := reviewer(t, nil).Review(t.Context(), admit.Request{New: u, NoRender: true})
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range review.Verdict.Faults {
		if strings.Contains(f.Text(), "MiB") {
			t.Error(f.Text())
		}
	}
}
