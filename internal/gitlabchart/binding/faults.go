package binding

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// AnnotationAccept lists the refused changes that are meant. Each entry is KIND.DIGEST and covers
// one move from one place to another.
const AnnotationAccept = "operator.gitlab.com/accept-data-change"

// Entries splits the value of AnnotationAccept.
func Entries(annotation string) []string {
	return strings.FieldsFunc(annotation, func(r rune) bool { return r == ',' || r == ' ' || r == '\n' })
}

// Context is what findings about changes need beside them.
type Context struct {
	// Before and After are the values of the two renders. Before is empty where only its places are known.
	Before, After values.Effective
	// Accepted is the value of AnnotationAccept.
	Accepted   string
	AcceptedBy AcceptedBy
	// Field is where a finding stands that no written value is found for.
	Field string
	// Hidden says that the reader may not see all values, so that no name and no place is told.
	Hidden bool
	// NoDigest keeps the digest of the places from the reader too. The kind alone then accepts a
	// change, and the reconciler asks again.
	NoDigest bool
	// Lower, if set, returns an error as a warning where it is not certain. It gets the changes of that error, and the
	// edited value behind them, whose path is nil if none is found.
	Lower func(f finding.Fault, changes []Change, edited values.Leaf) finding.Fault
}

// Faults returns one finding for the changes that one value causes, leaving out those that are accepted.
func Faults(changes []Change, c Context) []finding.Fault {
	if len(changes) == 0 {
		return nil
	}

	type cause struct {
		kind    Kind
		refused bool
		origin  values.Origin
	}
	var causes []cause
	groups := map[cause][]Change{}
	accepted := Entries(c.Accepted)
	edited := editedValues(c.Before, c.After)
	entries := map[Kind]string{}
	for _, change := range changes {
		if entries[change.Kind] == "" {
			entries[change.Kind] = acceptance(changes, change.Kind)
		}
		if change.Refused &&
			(slices.Contains(accepted, entries[change.Kind]) || (c.NoDigest && slices.Contains(accepted, string(change.Kind)))) {
			continue
		}
		by := cause{change.Kind, change.Refused, c.editBehind(change, edited).Origin}
		if groups[by] == nil {
			causes = append(causes, by)
		}
		groups[by] = append(groups[by], change)
	}

	out := make([]finding.Fault, len(causes))
	for i, by := range causes {
		out[i] = c.fault(groups[by], entries[by.kind]).At(by.origin)
		if by.refused && c.Lower != nil {
			out[i] = c.Lower(out[i], groups[by], c.editBehind(groups[by][0], edited))
		}
	}

	return out
}

// acceptance is the entry of AnnotationAccept for the refused changes of a kind.
func acceptance(changes []Change, kind Kind) string {
	var text strings.Builder
	released := sync.OnceValue(releasedWordings)
	for _, c := range changes {
		if c.Kind == kind && c.Refused {
			fmt.Fprintf(&text, "%q %q %q\n", c.releasedName(), released().describe(c.From), released().describe(c.To))
		}
	}
	return string(kind) + "." + finding.Digest(text.String())[:8]
}

func (c Context) fault(changes []Change, acceptance string) finding.Fault {
	first := changes[0]
	rule := rules()[first.Kind]
	var alike, others []Change
	for _, change := range changes {
		if change.To == first.To && (change.From == first.From || first.To.IsZero()) {
			alike = append(alike, change)
		} else {
			others = append(others, change)
		}
	}

	effect := rule.effect
	if rule.explain != nil && !c.Hidden {
		effect = rule.explain(alike)
	}
	if first.To.Type == typePodDisk {
		effect += ", and new data is lost when the pod is replaced"
	}

	f := finding.Fault{
		Severity:   finding.Warning,
		Code:       finding.DataDetached,
		Transition: true,
		Message:    c.describe(rule, alike),
		Remedy:     "revert the change",
	}
	if len(others) > 0 && !c.Hidden {
		f.Message += ", and " + rule.name(others) + " changes too"
	}
	if first.Refused {
		f.Severity = finding.Error
	}

	return f.WithNote(effect).WithFix(c.keepFix(rule, changes, acceptance))
}

// describe says what happens in changes that have the same places, as far as the reader may know it.
func (c Context) describe(rule rule, alike []Change) string {
	first := alike[0]
	subject := rule.name(alike)
	if c.Hidden {
		subject = strings.Replace(rule.subject, "%s", "(name not shown)", 1)
	}

	switch {
	case first.To.IsZero():
		return subject + " is dropped"
	case c.Hidden:
		return subject + " changes"
	case len(c.Before.Values()) == 0: // The old place may have come from a Secret.
		return subject + " changes to " + first.To.String()
	case rule.reading != "":
		return fmt.Sprintf("%s from %s instead of %s", rule.reading, first.To, first.From)
	}

	return fmt.Sprintf("%s changes from %s to %s", subject, first.From, first.To)
}

// keepFix says how to make the changes on purpose.
func (c Context) keepFix(rule rule, changes []Change, acceptance string) finding.Fix {
	const when = "to keep the change"

	preparation := "first " + rule.first
	if rule.prepare != nil && !c.Hidden {
		preparation = "first " + rule.prepare(changes)
	}

	switch {
	case !changes[0].Refused:
		return finding.Fix{When: when, Do: preparation, Copy: rule.command}
	case c.NoDigest:
		return finding.Fix{
			When: when,
			Steps: []finding.Step{
				{Do: preparation},
				{Do: "add the annotation", Copy: AnnotationAccept + ": " + string(changes[0].Kind)},
				{Do: "replace its value with the full one, which the status then shows"},
			},
		}
	}

	fix := c.AcceptedBy.fix(when, acceptance)
	fix.Do = preparation + ", then " + fix.Do
	return fix
}

// name is the subject of a sentence about some changes.
func (r rule) name(changes []Change) string {
	if r.label != nil {
		return r.label(changes)
	}
	return strings.Replace(r.subject, "%s", joinNames(namesOf(changes)), 1)
}

func namesOf(changes []Change) []string {
	names := make([]string, len(changes))
	for i, c := range changes {
		names[i] = c.Name
	}
	return names
}

// joinNames lists names before a verb, where "and 3 more" would be read together with "changes".
func joinNames(names []string) string {
	const most = 3
	last := len(names) - 1
	switch {
	case len(names) > most:
		return fmt.Sprintf("%s and %d others", strings.Join(names[:most-1], ", "), len(names)-most+1)
	case last > 0:
		return strings.Join(names[:last], ", ") + " and " + names[last]
	}
	return strings.Join(names, "")
}

// editedValues returns the values that differ, the written ones before the removed ones.
func editedValues(before, after values.Effective) []values.Leaf {
	var out []values.Leaf
	for _, leaf := range after.Leaves() {
		if old, _ := before.Lookup(leaf.Path); !reflect.DeepEqual(old, leaf.Value) {
			out = append(out, leaf)
		}
	}
	for _, leaf := range before.Leaves() {
		if _, kept := after.Lookup(leaf.Path); !kept {
			out = append(out, leaf)
		}
	}
	return slices.DeleteFunc(out, func(leaf values.Leaf) bool { return leaf.Origin.Field == "" })
}

// editBehind returns the edited value that most likely causes a change. It takes no render.
func (c Context) editBehind(change Change, edited []values.Leaf) values.Leaf {
	best := values.Leaf{Origin: values.Origin{Field: c.Field}}
	most := 0
	patterns := change.Kind.Values()
	for _, leaf := range edited {
		score := 0
		if i := slices.IndexFunc(patterns, func(pattern string) bool { return below(leaf.Path, pattern) }); i >= 0 {
			score = 1 + len(patterns) - i
			// Of several values in one place, the new place tells which it is, unless that would reveal it.
			text := fmt.Sprint(leaf.Value)
			if !c.Hidden && text != "" && strings.Contains(strings.Join(change.To.Fields(), "\n"), text) {
				score += len(patterns)
				// Without the old values all count as edited, also the host beside a new port.
				if slices.Contains(change.To.Fields(), text) && !slices.Contains(change.From.Fields(), text) {
					score += len(patterns)
				}
			}
		} else if len(edited) == 1 {
			score = 1
		}
		if score > most {
			best = leaf
			most = score
		}
	}

	if best.Origin.Kind == values.Reference && c.Hidden {
		best.Origin = values.Origin{Field: best.Origin.In.Reference}
	}

	return best
}

// below reports whether a path is at or below a pattern, or is a null or an empty map above it.
func below(path values.Path, pattern string) bool {
	for i, key := range strings.Split(pattern, ".") {
		if i < len(path) && key != "*" && key != path[i] {
			return false
		}
	}
	return true
}

// NotRead names the files of either set that could not be compared.
func NotRead(before, after Set, field string) []finding.Fault {
	files := slices.Compact(slices.Sorted(slices.Values(slices.Concat(before.Unread, after.Unread))))
	if len(files) == 0 {
		return nil
	}
	return []finding.Fault{
		{
			Severity: finding.Warning,
			Code:     finding.NotCompared,
			Field:    field,
			Message: fmt.Sprintf(
				"the rendered %s is not valid YAML, so the stores and databases in it are not compared",
				strings.Join(files, ", "),
			),
			Remedy: "check yourself that the change keeps them",
		},
	}
}
