package values_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// multiplied is a document in which each list holds the one before it ten times over.
func multiplied(levels int, item string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "a0: &a0 %s\n", item)
	for i := 1; i < levels; i++ {
		fmt.Fprintf(&b, "a%d: &a%d [%s*a%d]\n", i, i, strings.Repeat(fmt.Sprintf("*a%d,", i-1), 9), i-1)
	}
	return b.String()
}

func TestAShortDocumentCannotStandForALargeOne(t *testing.T) {
	long := strings.Repeat("x", 60_000)
	for name, text := range map[string]string{
		"one long text, repeated":          "a: &a " + long + "\nb: [" + strings.Repeat("*a,", 24_000) + "]",
		"a long text as a key":             "a: &a " + long + "\nb:\n" + strings.Repeat(" - ? *a\n", 9_000),
		"lists of lists, billions of them": multiplied(12, "[x]"),
		"a map merged into many":           "a: &a {k: " + long + "}\nb:\n" + strings.Repeat(" - <<: *a\n", 12_000),
		"a merged map of maps":             multiplied(9, "[{k: v}]") + "m: &m {k: *a8}\nn: {<<: *m}\n",
		"a long number, repeated":          "a: &a " + strings.Repeat("1", 60_000) + "\nb: [" + strings.Repeat("*a,", 13_000) + "]",
		"a long list, repeated":            "a: &a [" + strings.Repeat("x,", 25_000) + "]\nb: [" + strings.Repeat("*a,", 16_000) + "]",
		"many levels":                      "a0: &a0 []\n" + chain(5_000),
	} {
		t.Run(name, func(t *testing.T) {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			_, err := values.Decode([]byte(text))
			runtime.ReadMemStats(&after)
			if _, ok := errors.AsType[*values.ExpansionError](err); !ok {
				t.Errorf("got %v, want an ExpansionError", err)
			}
			if took := (after.TotalAlloc - before.TotalAlloc) >> 20; took > 32 {
				t.Errorf("a document of %d KiB took %d MiB", len(text)>>10, took)
			}
		})
	}
}

// chain is a document in which each list holds the one before it, so that the last is as deep as the document is long.
func chain(levels int) string {
	var b strings.Builder
	for i := 1; i < levels; i++ {
		fmt.Fprintf(&b, "a%d: &a%d [*a%d]\n", i, i, i-1)
	}
	return b.String()
}

func TestAliasesOfAPersonAreExpanded(t *testing.T) {
	got, err := values.Decode([]byte("common: &c {cpu: 1, memory: 2Gi}\na: {<<: *c, cpu: 2}\nb: *c\n"))
	if err != nil {
		t.Fatal(err)
	}
	want := `{"a":{"cpu":2,"memory":"2Gi"},"b":{"cpu":1,"memory":"2Gi"},"common":{"cpu":1,"memory":"2Gi"}}`
	if text, err := json.Marshal(got); err != nil || string(text) != want {
		t.Errorf("got %s, want %s (%v)", text, want, err)
	}
}

func TestAliasesDoNotMultiplyTheSearchForCredentials(t *testing.T) {
	const password = "tr0ub4dor-3x"
	long := strings.Repeat("a=b,", 250) // Each search of it allocates.
	allocations := func(alias string) float64 {
		text := "short: &s " + password + "\nlong: &a 'token " + long + "'\nb: [" + strings.Repeat(alias+",", 2_000) + "]\npassword: *s\n"
		return testing.AllocsPerRun(1, func() {
			var c values.Credentials
			c.Add(map[string]any{"data": map[string]any{"values.yaml": text}})
			if got := values.NewRedactor(&c).Clean(password); got != values.Mask {
				t.Errorf("the password is printed as %q", got)
			}
		})
	}
	if ofLong, ofShort := allocations("*a"), allocations("*s"); ofLong > 1.1*ofShort {
		t.Errorf("aliases of a long text take %.0f allocations, and those of a short one %.0f", ofLong, ofShort)
	}
}

func TestALongPasswordIsMaskedAfterManyAliases(t *testing.T) {
	password := strings.Repeat("tr0ub4dor-3x", 8)
	text := "x: &s " + password + "\npad: &p " + strings.Repeat("p", 9_000) + "\nl: [" + strings.Repeat("*p,", 1_000) + "]\npassword: *s\n"
	var c values.Credentials
	c.Add(map[string]any{"data": map[string]any{"app.yaml": text}})
	if got := values.NewRedactor(&c).Clean(password); got != values.Mask {
		t.Errorf("the password is printed as %q", got)
	}
}

func TestMergedEntriesThatAreReplacedDoNotCount(t *testing.T) {
	text := "d: &d {script: " + strings.Repeat("x", 60_000) + "}\njobs:\n" + strings.Repeat(" - {<<: *d, script: short}\n", 300)
	if _, err := values.Decode([]byte(text)); err != nil {
		t.Errorf("got %v", err)
	}
}

func TestValuesHaveALimit(t *testing.T) {
	items := func(n int) string { return `{"a":[` + strings.TrimSuffix(strings.Repeat("1,", n), ",") + "]}" }
	keys := func(length int) string {
		return `{"` + strings.Repeat("k", length-4) + `":{"a":[{"bcd":1}]}}`
	}
	for name, decode := range decoders() {
		t.Run(name, func(t *testing.T) {
			for _, text := range []string{items(values.CountLimit - 2), keys(values.PathLimit), `{"a":"` + strings.Repeat("x", 1<<20) + `"}`} {
				if _, err := decode([]byte(text)); err != nil {
					t.Errorf("at a limit: %v", err)
				}
			}
			for _, text := range []string{items(values.CountLimit - 1), `{"a":"` + strings.Repeat("x", values.TextLimit) + `"}`} {
				_, err := decode([]byte(text))
				if _, ok := errors.AsType[*values.SizeError](err); !ok {
					t.Errorf("past the limit: got %v, want a SizeError", err)
				}
			}
			_, err := decode([]byte(keys(values.PathLimit + 1)))
			if _, ok := errors.AsType[*values.PathError](err); !ok {
				t.Errorf("long keys: got %v, want a PathError", err)
			}
		})
	}
}

func TestABudgetCountsEveryDocument(t *testing.T) {
	var budget values.Budget
	document := []byte("a: [" + strings.Repeat("1, ", values.CountLimit/3) + "1]")
	for i := range 2 {
		if _, err := budget.Decode(document); err != nil {
			t.Fatalf("document %d: %v", i, err)
		}
	}
	for i, text := range []string{string(document), "a: 1", "{"} {
		_, err := budget.Decode([]byte(text))
		if _, ok := errors.AsType[*values.SizeError](err); !ok {
			t.Errorf("document %d past the limit: got %v, want a SizeError", i, err)
		}
	}
}

func TestADocumentWithThousandsOfTagDirectivesIsNotParsed(t *testing.T) {
	text := []byte(strings.Repeat("%TAG !a! b\n", 50_000) + "--- a")
	_, err := values.Decode(text)
	if _, ok := errors.AsType[*values.SyntaxError](err); !ok {
		t.Errorf("got %v, want a SyntaxError", err)
	}
	if _, err := values.YAMLNodes(text); err == nil {
		t.Error("its nodes are read")
	}
}
