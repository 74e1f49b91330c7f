package schema

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// reporter turns findings into faults at the fields a person wrote.
type reporter struct {
	plan      *plan
	effective values.Effective
	overlaid  bool // whether the values are the defaults with others on top
	faults    []pendingFault
	outside   []string // documents that the schemas refer to and that were not read
}

// maxFindings is how many violations of one schema become faults. A verdict lists a hundred; the others are there to be
// compared with those of the stored object, and no object that ever worked has thousands.
const maxFindings = 2000

// maxHints is how many faults of one check say what was probably meant. To find that takes longer than everything else
// about a fault, and no verdict lists more.
const maxHints = 100

// hint returns a note and a remedy that say what was probably meant. Both can be empty.
type hint func() (note, remedy string)

// pendingFault is a fault whose hint has not been computed yet.
type pendingFault struct {
	finding.Fault
	hint hint // nil without one
	// unknownKey is the path of a key that the schema does not know. It is nil for other faults.
	unknownKey values.Path
}

// complete returns the faults with their hints.
func (r *reporter) complete() []finding.Fault {
	finder := sync.OnceValue(func() *unknownFinder { return r.plan.newUnknownFinder(r.effective) })

	out := make([]finding.Fault, 0, len(r.faults))
	hints := 0
	for _, f := range r.faults {
		if f.hint != nil && hints < maxHints {
			hints++
			f.Fault = f.withHint(finder)
		}
		out = append(out, f.Fault)
	}
	return out
}

// withHint returns the fault with what was probably meant.
func (f pendingFault) withHint(finder func() *unknownFinder) finding.Fault {
	note, remedy := f.hint()

	isUsersValue := f.Remedy == "" && f.Code != finding.ChartFault
	if !isUsersValue {
		return f.WithNote(note).WithNote(remedy)
	}
	if f.unknownKey == nil {
		return f.WithNote(note).Advise(remedy)
	}

	if moves := finder().findMoves(f.unknownKey); len(moves) > 0 {
		return finder().adviseMoves(f.Fault, moves)
	}
	if remedy != "" { // The rules do not see the schema of a list item.
		return f.Advise(remedy)
	}

	return f.WithNote(note).WithFix(removeKeyFix())
}

// report adds the fault of one finding in the values of the chart at a path.
func (r *reporter) report(f violation, given map[string]any, at []string) {
	path, ours := r.path(f, at)
	if !ours {
		r.refuseGlobal(f, at)
		return
	}
	origin := r.effective.Origin(path)
	value, written := r.effective.Lookup(path)
	fault := finding.Fault{Code: finding.SchemaViolation, Field: origin.Field, Source: origin.In, Value: finding.Absent, Lacking: f.lacking}
	if written {
		fault.Value = values.Digest(map[string]any{"": value})
	}

	fault.Message = f.words
	if f.found {
		found, _ := values.Lookup(given, f.at)
		fault.Message += foundWords(path, found, origin)
	} else {
		fault = fault.Advise(f.quotes.hint(origin))
	}

	switch {
	case f.missing && written && value == nil:
		fault.Message += ": the null removes it"
		fault = fault.Advise("write a value instead of null")
	case f.missing:
		if origin.Kind != values.FreeForm && origin.Kind != values.Reference {
			fault.Field = r.effective.FieldFor(path)
		}
	case origin.Kind == values.Override && origin.Field == "":
		fault.Code = finding.ChartFault
		fault.Message = "the Operator sets " + path.String() + ", but the chart refuses it: " + fault.Message
	case written && origin.Field == "":
		fault.Field = r.effective.FieldFor(path)
		fault.Message = "the chart refuses the Operator's default: " + fault.Message
		fault = fault.Advise("set another value")
	case !written:
		fault.Code, fault.Field, fault.Source = finding.ChartFault, "", values.Source{}
		fault.Message = "the chart refuses its own default of " + path.String() + ": " + fault.Message
		fault = fault.Advise("set " + r.effective.FieldFor(path) + " to override it")
	}

	fault = fault.WithNote(r.conditionNote(f, at)).WithFix(r.conflictFixes(path, f.rivals)...)

	pending := pendingFault{Fault: fault.WithSource(r.source(at, f.where)), hint: f.hint}
	if f.unknown {
		pending.unknownKey = path
	}
	r.faults = append(r.faults, pending)
}

// refuseGlobal reports a subchart whose schema does not take the global that Helm adds to its values. No value can correct that.
func (r *reporter) refuseGlobal(f violation, at []string) {
	fault := finding.Fault{
		Code: finding.ChartFault, Value: values.Digest(map[string]any{"": values.Path(at).String()}),
		Message: fmt.Sprintf(`Helm adds "global" to the values of subchart %s, whose schema refuses it`, values.Path(at)),
	}.Advise(`allow "global" in that schema`).Advise("disable the subchart").Advise("skip the schema validation")
	r.faults = append(r.faults, pendingFault{Fault: fault.WithSource(r.source(at, f.where))})
}

// path returns where a finding lies in the values of the release. A global of a subchart was put there by Helm unless
// the person wrote it below the subchart: then it lies where it came from, and that it is there at all is the chart's fault.
func (r *reporter) path(f violation, at []string) (values.Path, bool) {
	path := values.Path(join(at, f.at...))
	if len(at) == 0 || len(f.at) == 0 || f.at[0] != chartutil.GlobalKey {
		return path, true
	}
	if _, written := r.effective.Lookup(path); written {
		return path, true
	}
	if len(f.at) == 1 {
		return path, false
	}
	for i := len(at) - 1; i > 0; i-- {
		above := values.Path(join(at[:i], f.at...))
		if _, written := r.effective.Lookup(above); written {
			return above, true
		}
	}
	return values.Path(f.at), true
}

// foundWords adds the value where it may be seen.
func foundWords(path values.Path, value any, origin values.Origin) string {
	if text := values.Printable(path, value, origin); !strings.Contains(text, "[masked]") {
		return ", not " + text
	}
	return ""
}

// source names the chart and the place in its schema.
func (r *reporter) source(at []string, where string) string {
	text := "chart " + r.plan.ref.String()
	if len(at) > 0 {
		text += ", subchart " + dotted(at)
	}
	if where != "" {
		text += ", " + where
	}
	return text
}

// misplaced reports something else than a map where the values of a subchart belong.
func (r *reporter) misplaced(place []string) {
	path := values.Path(place)
	origin := r.effective.Origin(path)
	value, written := r.effective.Lookup(path)
	if !written {
		r.faults = append(r.faults, pendingFault{Fault: r.broken("its default values for the subchart " + dotted(place) + " are not a map")})
		return
	}
	fault := finding.Fault{Code: finding.ValuesTypeMismatch, Field: origin.Field, Source: origin.In, Value: values.Digest(map[string]any{"": value})}
	if fault.Field == "" {
		fault.Field = r.effective.FieldFor(path)
	}
	about := "the subchart " + dotted(place)
	if sub, ok := r.plan.find(place); !ok {
		about = "a subchart of that name"
	} else if len(sub.switches) > 0 && (value == nil || value == false) {
		fault = fault.WithFix(finding.Fix{When: "to switch it off", Do: "set " + sub.switches[0] + " to false"})
	}
	fault.Message = "must be a map, not " + shape(value, nil) + ": it holds the values of " + about
	r.faults = append(r.faults, pendingFault{Fault: fault.WithSource(r.source(nil, ""))})
}

// broken reports a chart that Helm refuses whatever a person writes.
func (r *reporter) broken(why string) finding.Fault {
	return finding.Fault{Code: finding.ChartFault, Message: "the chart cannot be used: " + why}.
		Advise("use another version of the chart").
		Advise("correct its values.yaml").
		WithSource(r.source(nil, ""))
}

// unreadable reports what of a schema is not checked, once for each chart.
func (r *reporter) unreadable(at []string, gaps []string) {
	var cause finding.Cause
	if r.plan.dropsNulls { // Helm will check what was left out here. The operator applies a release without asking it.
		cause = finding.SchemaNotRead
	}
	r.faults = append(r.faults, pendingFault{Fault: finding.Fault{
		Severity: finding.Warning, Code: finding.SchemaUnreadable, Unchecked: cause,
		Message: "the chart's values.schema.json is not checked in full: " + strings.Join(gaps, "; "),
	}.WithSource(r.source(at, ""))})
}

// notRead reports the documents outside the chart that its schemas need, once for all of them.
func (r *reporter) notRead() {
	slices.Sort(r.outside)
	var gap string
	switch all := slices.Compact(r.outside); len(all) {
	case 0:
		return
	case 1:
		gap = "it refers to " + all[0] + ", which is outside the chart and is not read"
	default:
		gap = fmt.Sprintf("it refers to %s and %d other documents, which are outside the chart and are not read", all[0], len(all)-1)
	}
	fetchable := func(address string) bool { return strings.HasPrefix(address, "https://") }
	r.unreadable(nil, []string{gap})
	if slices.ContainsFunc(r.outside, fetchable) {
		r.faults[len(r.faults)-1].Remedy = r.plan.fetchAdvice
	}
}

// find returns the subchart at a path of names; its switches are relative to the whole release.
func (p *plan) find(place []string) (subchart, bool) {
	at := subchart{of: p.root}
	for i, name := range place {
		found := false
		for _, sub := range at.of.subcharts {
			if sub.name == name {
				at, found = sub, true
				break
			}
		}
		if !found {
			return subchart{}, false
		}
		at.switches = slices.Clone(at.switches)
		for j, condition := range at.switches {
			if !strings.HasPrefix(condition, chartutil.GlobalKey+".") {
				at.switches[j] = strings.Join(join(place[:i], condition), ".")
			}
		}
	}
	return at, true
}
