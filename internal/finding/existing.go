package finding

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Digest returns the Value of a finding about a string.
func Digest(value string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(value))) }

// Occurrences returns the Value of a FieldDuplicate that stands for several, from a digest for each of them.
func Occurrences(digests []string) string { return strings.Join(digests, " ") }

// shifting matches list indexes, line numbers and chart versions, which shift without making a finding new.
var shifting = regexp.MustCompile(`\[\d+\]|(?:line |:)\d+|\d+\.\d+\.\d+`)

// Identities returns for each finding a digest that it shares with those that Existing takes for the same.
func Identities(faults []Fault) []string {
	out := make([]string, len(faults))
	for i, f := range faults {
		out[i] = Digest(f.identity())
	}
	return out
}

// Existing reports for each finding of after whether before has it too: the same code and severity
// for the same value of the same field. One of before excuses one of after, that at the same list
// index first. Admission and --base both go by this rule.
func Existing(before, after []Fault) []bool {
	atField := map[[2]string]int{}
	anywhere := map[string]int{}
	for _, f := range before {
		id := f.identity()
		atField[[2]string{id, f.Field}]++
		anywhere[id]++
	}

	out := make([]bool, len(after))
	for _, moved := range []bool{false, true} {
		for i, f := range after {
			if id := f.identity(); !out[i] && anywhere[id] > 0 && (moved || atField[[2]string{id, f.Field}] > 0) {
				out[i] = true
				atField[[2]string{id, f.Field}]--
				anywhere[id]--
			}
		}
	}

	old, _ := offenders(before)
	next, indexes := offenders(after)
	for i, existed := range ExistingOffenders(old, next) {
		out[indexes[i]] = existed
	}

	markExistingOccurrences(before, after, out)
	return out
}

// markExistingOccurrences decides on the findings that stand for several: before must have each
// one, in whichever of its findings.
func markExistingOccurrences(before, after []Fault, existed []bool) {
	unused := map[string]int{}
	for _, f := range before {
		for _, digest := range f.occurrences() {
			unused[f.Severity.String()+digest]++
		}
	}
	for i, f := range after {
		for n, digest := range f.occurrences() {
			id := f.Severity.String() + digest
			existed[i] = (n == 0 || existed[i]) && unused[id] > 0
			unused[id]--
		}
	}
}

func (f Fault) occurrences() []string {
	if f.Code != FieldDuplicate {
		return nil
	}
	return strings.Fields(f.Value)
}

func (f Fault) identity() string {
	field := cmp.Or(f.Source.Path, f.Field)
	if f.Code == ObjectInvalid { // Its Value identifies it; the value that it is traced to can change.
		field = ""
	}
	value := f.Value
	if value == "" {
		value = f.Statement()
	}
	return shifting.ReplaceAllString(
		fmt.Sprintf("%s %s %q %q %q %q", f.Code, f.Severity, field, f.Object.Kind, f.Object.Field, value),
		"",
	)
}

// offenders returns those of the policy findings, which are compared whatever field they are traced to.
func offenders(faults []Fault) (found []string, indexes []int) {
	for i, f := range faults {
		if f.Code == PolicyViolated || f.Code == PolicyUndecided {
			found, indexes = append(found, f.Severity.String()+f.Value), append(indexes, i)
		}
	}
	return found, indexes
}

// Ratchet returns the findings of an update, with a warning for each error that the stored resource
// has too, so that it can be corrected step by step. Errors of the change itself stay.
func Ratchet(stored, next []Fault) []Fault {
	out := slices.Clone(next)
	for i, existed := range Existing(stored, next) {
		if f := out[i]; existed && f.Severity == Error && !f.Transition {
			out[i] = f.Lower(Because("the stored resource has this error too"))
		}
	}
	return out
}
