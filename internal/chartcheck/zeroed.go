package chartcheck

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// markerNumber replaces a suspect string in a trial render. It is a valid port, and unlikely to occur by chance.
	markerNumber = "48271"
	// maxZeroTrials is how many strings of one release are tried. Each string costs up to three renders.
	maxZeroTrials = 4
)

// printedNumber matches a number in any form that arithmetic prints, such as -5, 0.25 or 4.8271e+07.
var printedNumber = regexp.MustCompile(`-?\d+(\.\d+)?(e[+-]\d+)?`)

// checkZeroedStrings warns about a string that a template converts to a number or computes with, as in "port: abc".
// The conversion gives 0 without any error. Only charts with StrictTypes are checked, since other charts may accept
// strings on purpose.
func (r Release) checkZeroedStrings(ctx context.Context, tools Tools, rendered render.Result) []finding.Fault {
	if !r.StrictTypes {
		return nil
	}

	suspects := r.findConvertedStrings(tools)
	suspects = suspects[:min(len(suspects), maxZeroTrials)]

	var warnings []finding.Fault
	for _, suspect := range suspects {
		if warning, isProven := r.proveZeroed(ctx, tools, rendered, suspect); isProven {
			warnings = append(warnings, warning.At(suspect.Origin))
		}
	}

	return warnings
}

// findConvertedStrings returns the user's strings that are not numeric, but that a template may convert to a number.
// The strings that only arithmetic converts come last.
func (r Release) findConvertedStrings(tools Tools) []values.Leaf {
	var converted, computed []values.Leaf
	for _, leaf := range r.Effective.Leaves() {
		text, _ := leaf.Value.(string)
		isUserString := text != "" && leaf.Origin.Field != ""
		if !isUserString || values.Unknown(text) {
			continue // A placeholder such as ${PORT} may become a number.
		}
		if _, err := strconv.ParseFloat(text, 64); err == nil {
			continue
		}

		switch {
		case tools.Schemas.Converts(r.Chart, leaf.Path):
			converted = append(converted, leaf)
		case tools.Schemas.Computes(r.Chart, leaf.Path):
			computed = append(computed, leaf)
		}
	}

	return append(converted, computed...)
}

// proveZeroed returns a warning if trial renders show that a template takes a string for 0.
//
// The first trial has markerNumber in place of the string. If the template prints the number as it is, the output has
// the marker where the original has 0. If the template computes with it, the output has another number than the
// original, and two control trials must leave the original's number unchanged.
func (r Release) proveZeroed(
	ctx context.Context,
	tools Tools,
	rendered render.Result,
	suspect values.Leaf,
) (finding.Fault, bool) {
	marked, isRendered := r.renderWithString(ctx, tools, suspect.Path, markerNumber)
	if !isRendered {
		return finding.Fault{}, false
	}

	changes := r.findChangedNumbers(rendered, marked)
	if i := slices.IndexFunc(changes, changedNumber.hasZeroForMarker); i >= 0 {
		return r.newZeroWarning(changes[i], "holds this value as 0", rendered), true
	}

	// An object with a hash in its name is compared with all objects of its kind, which may differ from it anyway.
	changes = slices.DeleteFunc(changes, func(c changedNumber) bool { return c.isOriginalIn(marked) })

	// The second control, such as "48271512Mi", clears a template that strips the unit and then rounds 512 down to 0.
	for _, control := range []string{"0", markerNumber + fmt.Sprint(suspect.Value)} {
		if len(changes) == 0 {
			break
		}

		controlled, isRendered := r.renderWithString(ctx, tools, suspect.Path, control)
		if !isRendered {
			return finding.Fault{}, false
		}
		changes = slices.DeleteFunc(changes, func(c changedNumber) bool { return !c.isOriginalIn(controlled) })
	}

	if len(changes) == 0 {
		return finding.Fault{}, false
	}
	return r.newZeroWarning(changes[0], "is computed with 0 for this value", rendered), true
}

// renderWithString renders the release with another string at a path, and reports whether that succeeded.
func (r Release) renderWithString(
	ctx context.Context,
	tools Tools,
	path values.Path,
	text string,
) (render.Result, bool) {
	trial := r
	trial.Effective = r.Effective.With(path, text)
	rendered, err := tools.Renderer.Render(ctx, trial.Request())
	if err != nil {
		// A failed trial proves nothing. If it did not finish, the check counts as incomplete.
		tools.markIfSkipped(err)
		return render.Result{}, false
	}

	return rendered, true
}

func (r Release) newZeroWarning(change changedNumber, effect string, rendered render.Result) finding.Fault {
	misread := objectcheck.Problem{
		Severity: finding.Warning,
		Code:     finding.ValueMisread,
		Path:     change.field,
		Rule:     effect + ", because the template converts it to a number",
		Remedy:   "write a number",
	}
	return r.FaultOf(change.object, misread, rendered)
}

// changedNumber is a line of a rendered field in which the marker changes nothing but numbers.
// Single lines are compared, because other lines of an embedded file may hold random values.
type changedNumber struct {
	// object is the object of the original render.
	object *unstructured.Unstructured
	field  values.Path
	// line is the index of the line in the field.
	line         int
	originalText string
	markedText   string
}

// findChangedNumbers returns the lines of the applied objects that have other numbers in the marked render.
// The lines of an object are sorted by their field, so that the result is stable.
func (r Release) findChangedNumbers(rendered, marked render.Result) []changedNumber {
	var changes []changedNumber
	for _, original := range r.AppliedObjects(rendered) {
		start := len(changes)
		for _, markedObject := range findCounterparts(original, marked) {
			for field, markedValue := range values.All[any](markedObject.Object, nil) {
				if values.IsScalar(markedValue) {
					changes = append(changes, compareField(original, field, markedValue)...)
				}
			}
		}

		slices.SortStableFunc(changes[start:], func(a, b changedNumber) int { return slices.Compare(a.field, b.field) })
	}

	return changes
}

// compareField returns the lines of an object's field that differ from a marked value only in their numbers.
func compareField(original *unstructured.Unstructured, field values.Path, markedValue any) []changedNumber {
	originalLines := splitLines(values.At(original.Object, field...))
	markedLines := splitLines(markedValue)

	var changes []changedNumber
	for i := range min(len(originalLines), len(markedLines)) {
		before, after := originalLines[i], markedLines[i]
		if before == after || withZeros(before) != withZeros(after) {
			continue
		}

		changes = append(changes, changedNumber{
			object:       original,
			field:        slices.Clone(field),
			line:         i,
			originalText: before,
			markedText:   after,
		})
	}

	return changes
}

// hasZeroForMarker reports whether a line such as "port: 48271" reads "port: 0" in the original render.
func (c changedNumber) hasZeroForMarker() bool {
	return strings.ReplaceAll(c.markedText, markerNumber, "0") == c.originalText
}

// isOriginalIn reports whether the line is the same in a trial render as in the original render.
func (c changedNumber) isOriginalIn(trial render.Result) bool {
	return slices.ContainsFunc(findCounterparts(c.object, trial), func(counterpart *unstructured.Unstructured) bool {
		lines := splitLines(values.At(counterpart.Object, c.field...))
		return c.line < len(lines) && lines[c.line] == c.originalText
	})
}

func splitLines(value any) []string {
	return strings.Split(fmt.Sprint(value), "\n")
}

// withZeros replaces each number in a line by 0.
func withZeros(line string) string {
	return printedNumber.ReplaceAllString(line, "0")
}
