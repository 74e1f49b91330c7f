//go:build bridge

package published_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const header = "chart            files  falsely refused  falsely passed   mutants  refused by both  falsely refused  falsely passed  right field   unknown keys  told  falsely told"

// tally counts what was judged and keeps the disagreements.
type tally struct {
	chart string

	mu                                                                sync.Mutex
	files, filesRefused, filesPassed                                  int
	mutants, refusedByBoth, mutantsRefused, mutantsPassed, rightField int
	unknownKeys, told, falselyTold                                    int
	misses                                                            []string
}

func (t *tally) row() string {
	share := func(n, of int) string {
		if of == 0 {
			return "-"
		}
		return fmt.Sprintf("%.1f %%", 100*float64(n)/float64(of))
	}
	return fmt.Sprintf("%-15s %6d %16d %15d %9d %16d %16d %15d %12s %14d %5s %13d", t.chart, t.files, t.filesRefused, t.filesPassed,
		t.mutants, t.refusedByBoth, t.mutantsRefused, t.mutantsPassed, share(t.rightField, t.refusedByBoth), t.unknownKeys, share(t.told, t.unknownKeys), t.falselyTold)
}

func (t *tally) list(n int) []string {
	if len(t.misses) <= n {
		return t.misses
	}
	return append(t.misses[:n:n], fmt.Sprintf("%s: %d more", t.chart, len(t.misses)-n))
}

func (t *tally) file(name string, judged judgement, ours verdict) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.files++
	switch {
	case judged.refusal == "" && ours.refused():
		t.filesRefused++
		t.miss(name, "falsely refused", ours, "")
	case judged.refusal != "" && !ours.refused():
		t.filesPassed++
		t.miss(name, "falsely passed", ours, judged.refusal)
	}
}

func (t *tally) mutant(name string, m mutant, judged judgement, ours verdict) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.mutants++
	where := fmt.Sprintf("%s, %s at %s", name, m.what, m.path)
	switch {
	case judged.refusal == "" && ours.refused():
		t.mutantsRefused++
		t.miss(where, "falsely refused", ours, "")
	case judged.refusal != "" && !ours.refused():
		t.mutantsPassed++
		t.miss(where, "falsely passed", ours, judged.refusal)
	case judged.refusal != "":
		t.refusedByBoth++
		// What a chart lacks is an error at what it lacks, and the key that should have brought it has a warning.
		if ours.names(m.path, finding.Error) || ours.names(m.path, finding.Warning) {
			t.rightField++
		} else {
			t.miss(where, "the field is not named", ours, judged.refusal)
		}
	}
}

// unknownKey counts a key without any effect, which a warning should name.
func (t *tally) unknownKey(name string, m mutant, ours verdict) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.unknownKeys++
	if ours.names(m.path, finding.Warning) {
		t.told++
	} else {
		t.miss(fmt.Sprintf("%s, %s at %s", name, m.what, m.path), "no warning about a key without effect", ours, "")
	}
}

// knownKey counts a key that a chart reads although it was moved, about which nothing should be said.
func (t *tally) knownKey(name string, m mutant, ours verdict) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if ours.callsUnknown(m.path) {
		t.falselyTold++
		t.miss(fmt.Sprintf("%s, %s at %s", name, m.what, m.path), "a warning about a key with an effect", ours, "")
	}
}

// falseWarning counts a warning about a key that a person wrote with an effect.
func (t *tally) falseWarning(name string, path values.Path, ours verdict) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.falselyTold++
	t.miss(fmt.Sprintf("%s, %s", name, path), "a warning about a key with an effect", ours, "")
}

func (t *tally) miss(where, what string, ours verdict, judged string) {
	lines := []string{fmt.Sprintf("%s, %s: %s", t.chart, where, what)}
	for _, f := range ours.faults {
		if f.Severity == finding.Error {
			lines = append(lines, fmt.Sprintf("    we: %s: %s: %s", f.Code, f.Field, firstLines(f.Text())))
		}
	}
	if judged != "" {
		lines = append(lines, "    Helm: "+firstLines(judged))
	}
	t.misses = append(t.misses, strings.Join(lines, "\n"))
}

func firstLines(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	return text[:min(len(text), 400)]
}

// names reports whether a fault of that severity stands at the path or below it.
func (v verdict) names(path values.Path, severity finding.Severity) bool {
	field := path.Under("spec.chart.values")
	for _, f := range v.faults {
		if f.Severity == severity && (f.Field == field || strings.HasPrefix(f.Field, field+".") || strings.HasPrefix(f.Field, field+"[")) {
			return true
		}
	}
	return false
}

// callsUnknown reports whether the key at a path is said to be unknown.
func (v verdict) callsUnknown(path values.Path) bool {
	field := v.plan.Effective.Origin(path).Field
	return slices.ContainsFunc(v.faults, func(f finding.Fault) bool { return f.Code == finding.UnknownValue && f.Field == field })
}
