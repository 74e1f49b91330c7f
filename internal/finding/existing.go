package finding

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Ratchet returns the findings of an update, in which the errors that the stored resource already has are
// lowered to warnings. This lets a user correct an invalid resource step by step.
// Errors about the update itself (Fault.Transition) stay errors.
func Ratchet(stored, updated []Fault) []Fault {
	result := slices.Clone(updated)
	for i, existed := range Existing(stored, updated) {
		fault := result[i]
		if existed && fault.Severity == Error && !fault.Transition {
			result[i] = fault.Lower(Because("the stored resource has this error too"))
		}
	}
	return result
}

// Existing reports, for each finding in after, whether before has a finding with the same code, severity, field
// and value. Each old finding matches at most one new finding. Admission and --base both use this rule.
func Existing(before, after []Fault) []bool {
	existed := matchByIdentity(before, after)

	// Two kinds of findings have rules of their own, which override the general result.
	markExistingViolations(before, after, existed)
	markExistingDuplicates(before, after, existed)

	return existed
}

// Identities returns a digest for each finding. Findings that differ only in list indexes, line numbers or chart
// versions have the same digest.
func Identities(faults []Fault) []string {
	digests := make([]string, len(faults))
	for i, fault := range faults {
		digests[i] = Digest(fault.identity())
	}
	return digests
}

// Digest hashes an offending value for use as Fault.Value.
func Digest(value string) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(value)))
}

// Occurrences returns the Fault.Value of a FieldDuplicate finding that covers several duplicate keys.
// It takes one digest for each key.
func Occurrences(digests []string) string {
	return strings.Join(digests, " ")
}

// matchByIdentity reports which findings in after can be paired with a finding in before.
func matchByIdentity(before, after []Fault) []bool {
	type identityAtField struct{ identity, field string }

	unmatched := map[string]int{}
	unmatchedAtField := map[identityAtField]int{}
	for _, fault := range before {
		identity := fault.identity()
		unmatched[identity]++
		unmatchedAtField[identityAtField{identity: identity, field: fault.Field}]++
	}

	// Findings that kept their list index are paired first. If a list item was copied, the copy is then the new one.
	existed := make([]bool, len(after))
	for i, fault := range after {
		key := identityAtField{identity: fault.identity(), field: fault.Field}
		if unmatchedAtField[key] > 0 {
			existed[i] = true
			unmatchedAtField[key]--
			unmatched[key.identity]--
		}
	}

	// The remaining findings may have moved.
	for i, fault := range after {
		if existed[i] {
			continue
		}
		if identity := fault.identity(); unmatched[identity] > 0 {
			existed[i] = true
			unmatched[identity]--
		}
	}

	return existed
}

// positionOrVersion matches list indexes, line numbers and chart versions, such as "[0]", ":3" and "1.0.0".
// They can change without making a finding new.
var positionOrVersion = regexp.MustCompile(`\[\d+\]|(?:line |:)\d+|\d+\.\d+\.\d+`)

// identity returns a text that stays the same for a finding across revisions.
func (f Fault) identity() string {
	field := cmp.Or(f.Source.Path, f.Field)
	if f.Code == ObjectInvalid || f.Preventive {
		// Value already identifies the finding, and the chart value that it is traced to can change.
		field = ""
	}

	value := f.Value
	if value == "" {
		value = f.Statement()
	}

	identity := fmt.Sprintf("%s %s %q %q %q %q", f.Code, f.Severity, field, f.Object.Kind, f.Object.Field, value)
	return positionOrVersion.ReplaceAllString(identity, "")
}

// markExistingViolations sets existed for the policy findings. They are compared by their Offender, regardless
// of the field that they are traced to.
func markExistingViolations(before, after []Fault, existed []bool) {
	oldOffenders, _ := policyOffenders(before)
	newOffenders, indexes := policyOffenders(after)
	for i, offenderExisted := range ExistingOffenders(oldOffenders, newOffenders) {
		existed[indexes[i]] = offenderExisted
	}
}

// policyOffenders returns the offender of each policy finding, prefixed with its severity, and its index in faults.
func policyOffenders(faults []Fault) (offenders []string, indexes []int) {
	for i, fault := range faults {
		if fault.Code == PolicyViolated || fault.Code == PolicyUndecided {
			offenders = append(offenders, fault.Severity.String()+fault.Value)
			indexes = append(indexes, i)
		}
	}
	return offenders, indexes
}

// markExistingDuplicates sets existed for the findings about duplicate keys. Such a finding can cover several
// keys, and existed only if each of them occurs in some finding in before.
func markExistingDuplicates(before, after []Fault, existed []bool) {
	unmatched := map[string]int{}
	for _, fault := range before {
		for _, digest := range fault.duplicateDigests() {
			unmatched[fault.Severity.String()+digest]++
		}
	}

	for i, fault := range after {
		digests := fault.duplicateDigests()
		if len(digests) == 0 {
			continue
		}

		existed[i] = true
		for _, digest := range digests {
			key := fault.Severity.String() + digest
			if unmatched[key] <= 0 {
				existed[i] = false
			}
			unmatched[key]--
		}
	}
}

// duplicateDigests returns the digests that Occurrences joined. It returns nil for any code but FieldDuplicate.
func (f Fault) duplicateDigests() []string {
	if f.Code != FieldDuplicate {
		return nil
	}
	return strings.Fields(f.Value)
}
