package chartcheck

import (
	"context"
	"fmt"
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
	// maxZeroTrials is how many strings of one release are tried. Each string costs a render.
	maxZeroTrials = 4
)

// checkZeroedStrings warns about a string that a template converts to a number, as in "port: abc". The conversion gives
// 0 without any error. Only charts with StrictTypes are checked, since other charts may accept strings on purpose.
//
// The proof is a trial render with markerNumber in place of the string, which has the marker where the original has 0.
func (r Release) checkZeroedStrings(ctx context.Context, tools Tools, rendered render.Result) []finding.Fault {
	if !r.StrictTypes {
		return nil
	}

	suspects := r.findConvertedStrings(tools)
	suspects = suspects[:min(len(suspects), maxZeroTrials)]

	var warnings []finding.Fault
	for _, suspect := range suspects {
		trial := r
		trial.Effective = r.Effective.With(suspect.Path, markerNumber)
		marked, err := tools.Renderer.Render(ctx, trial.Request())
		if err != nil {
			// A failed trial proves nothing. If it did not finish, the check counts as incomplete.
			tools.markIfSkipped(err)
			continue
		}

		if warning, found := r.reportFirstZero(rendered, marked); found {
			warnings = append(warnings, warning.At(suspect.Origin))
		}
	}

	return warnings
}

// findConvertedStrings returns the user's strings that are not numeric, but that a template may convert to a number.
func (r Release) findConvertedStrings(tools Tools) []values.Leaf {
	var suspects []values.Leaf
	for _, leaf := range r.Effective.Leaves() {
		text, _ := leaf.Value.(string)
		isUserString := text != "" && leaf.Origin.Field != ""
		if !isUserString || !tools.Schemas.Converts(r.Chart, leaf.Path) {
			continue
		}
		if values.Unknown(text) {
			continue // A placeholder such as ${PORT} may become a number.
		}

		if _, err := strconv.ParseFloat(text, 64); err != nil {
			suspects = append(suspects, leaf)
		}
	}

	return suspects
}

// reportFirstZero returns a warning about the first applied object that has 0 where the marked render has the marker.
func (r Release) reportFirstZero(rendered, marked render.Result) (finding.Fault, bool) {
	for _, obj := range r.AppliedObjects(rendered) {
		field := findZeroedField(obj, marked)
		if field == nil {
			continue
		}

		misread := objectcheck.Problem{
			Severity: finding.Warning,
			Code:     finding.ValueMisread,
			Path:     field,
			Rule:     "holds this value as 0, because the template converts it to a number",
			Remedy:   "write a number",
		}
		return r.FaultOf(obj, misread, rendered), true
	}

	return finding.Fault{}, false
}

// findZeroedField returns a field of an object that has 0 where the marked render has the marker, or nil.
// Of several fields it returns the path that sorts first, so that the result is stable.
func findZeroedField(original *unstructured.Unstructured, marked render.Result) values.Path {
	var firstPath values.Path
	for _, markedObject := range findCounterparts(original, marked) {
		for path, markedValue := range values.All[any](markedObject.Object, nil) {
			sortsEarlier := firstPath == nil || slices.Compare(path, firstPath) < 0
			if !sortsEarlier || !values.IsScalar(markedValue) {
				continue
			}

			originalValue := values.At(original.Object, path...)
			if hasZeroForMarker(fmt.Sprint(originalValue), fmt.Sprint(markedValue)) {
				firstPath = slices.Clone(path)
			}
		}
	}

	return firstPath
}

// hasZeroForMarker reports whether a line such as "port: 48271" reads "port: 0" in the original text.
// It compares single lines, because other lines of an embedded file may hold random values.
func hasZeroForMarker(original, marked string) bool {
	if !strings.Contains(marked, markerNumber) {
		return false
	}

	originalLines := strings.Split(original, "\n")
	markedLines := strings.Split(marked, "\n")
	for i := range min(len(originalLines), len(markedLines)) {
		withZero := strings.ReplaceAll(markedLines[i], markerNumber, "0")
		if markedLines[i] != originalLines[i] && withZero == originalLines[i] {
			return true
		}
	}

	return false
}
