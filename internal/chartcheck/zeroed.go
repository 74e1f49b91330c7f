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
	// markerNumber is a valid port, and unlikely to be in a render by itself.
	markerNumber = "48271"
	// maxZeroed is how many texts are tried, with a render each.
	maxZeroed = 4
)

// zeroedTexts warns of a written text that a template converts to a number, which gives 0 without
// any error. The evidence is a second render, with a number in place of the text, that has this
// number where the first has 0.
func (r Release) zeroedTexts(ctx context.Context, tools Tools, rendered render.Result) []finding.Fault {
	if !r.StrictTypes {
		return nil
	}

	suspects := r.convertedTexts(tools)
	var out []finding.Fault
	for _, leaf := range suspects[:min(len(suspects), maxZeroed)] {
		trial := r
		trial.Effective = r.Effective.With(leaf.Path, markerNumber)
		marked, err := tools.Renderer.Render(ctx, trial.Request())
		if err != nil {
			tools.markIfSkipped(err)
			continue
		}

		for _, u := range r.Applied(rendered) {
			field := zeroedField(u, marked)
			if field == nil {
				continue
			}
			out = append(out, r.FaultOf(u, objectcheck.Problem{
				Severity: finding.Warning,
				Code:     finding.ValueMisread,
				Path:     field,
				Remedy:   "write a number",
				Rule:     "holds this value as 0, because the template converts it to a number",
			}, rendered).At(leaf.Origin))
			break
		}
	}

	return out
}

// convertedTexts returns the written texts that are no numbers, and that a template may take for one.
func (r Release) convertedTexts(tools Tools) []values.Leaf {
	var out []values.Leaf
	for _, leaf := range r.Effective.Leaves() {
		text, _ := leaf.Value.(string)
		if text == "" || leaf.Origin.Field == "" || !tools.Schemas.Converts(r.Chart, leaf.Path) ||
			values.Unknown(text) {
			continue
		}
		_, err := strconv.ParseFloat(text, 64)
		if err != nil {
			out = append(out, leaf)
		}
	}
	return out
}

// zeroedField returns the first field of an object that has 0 where the marked render has markerNumber, or nil.
func zeroedField(u *unstructured.Unstructured, marked render.Result) values.Path {
	var first values.Path
	for _, other := range counterparts(u, marked) {
		for path, value := range values.All[any](other.Object, nil) {
			isEarlier := first == nil || slices.Compare(path, first) < 0
			if isEarlier && values.IsScalar(value) &&
				hasZeroForMarker(fmt.Sprint(values.At(u.Object, path...)), fmt.Sprint(value)) {
				first = slices.Clone(path)
			}
		}
	}
	return first
}

// hasZeroForMarker compares two texts line by line, since other lines may hold random values.
func hasZeroForMarker(text, marked string) bool {
	if !strings.Contains(marked, markerNumber) {
		return false
	}
	lines := strings.Split(text, "\n")
	for i, line := range strings.Split(marked, "\n") {
		if i < len(lines) && line != lines[i] && strings.ReplaceAll(line, markerNumber, "0") == lines[i] {
			return true
		}
	}
	return false
}
