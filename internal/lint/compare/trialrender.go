package compare

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// renderEffect is the difference between the real render of a Helm release and a trial render with another chart or
// other values. It shows which objects and fields depend on an input. A nil *renderEffect is an unknown effect.
type renderEffect struct {
	// fields has the differing fields of each object that is in both renders.
	fields map[object.ID]diff.Index
	// toggled has the objects that are in only one of the renders.
	toggled map[object.ID]bool
}

// isEmpty reports whether the trial render succeeded and gave the same objects as the real render.
func (e *renderEffect) isEmpty() bool {
	return e != nil && len(e.fields) == 0 && len(e.toggled) == 0
}

// affects reports whether the trial render changes a field of an object. For a nil field, it reports whether the trial
// render adds or removes the object.
func (e *renderEffect) affects(n *Node, field *diff.Field) bool {
	if e == nil {
		return false
	}
	if field == nil {
		return e.toggled[n.ID]
	}

	return e.fields[n.ID].Touches(field.Name)
}

// trialRender renders the release with the given chart and values, and compares the result with the real render.
// It returns nil if the render fails, since a chart may well refuse the inputs of an experiment.
func (r *ReleaseNode) trialRender(ctx context.Context, c *chart.Chart, effective values.Effective) *renderEffect {
	rendered, err := r.Rerender(ctx, c, effective)
	if err != nil {
		return nil
	}

	trialObjects := r.nodesOf(rendered)

	// Every object counts as toggled until it is matched with an object of the other render.
	effect := &renderEffect{fields: map[object.ID]diff.Index{}, toggled: map[object.ID]bool{}}
	for _, n := range slices.Concat(r.Objects, trialObjects) {
		effect.toggled[n.ID] = true
	}

	mayHaveRandomName := func(actual *Node) bool { return actual.ID.Name != actual.GetName() }
	r.matchRender(trialObjects, effect.recordMatch, mayHaveRandomName)

	return effect
}

// recordMatch records that both renders have an object, and the fields in which it differs.
func (e *renderEffect) recordMatch(actual, trial *Node) {
	delete(e.toggled, actual.ID)
	delete(e.toggled, trial.ID)

	if fields := fieldsChangedByTrial(actual, trial); len(fields) > 0 {
		e.fields[actual.ID] = diff.NewIndex(fields)
	}
}

// fieldsChangedByTrial compares two renders of an object, and ignores random output such as a generated password.
func fieldsChangedByTrial(actual, trial *Node) []diff.Field {
	fields := diff.Fields(trial.Object, actual.Object)
	if actual.SecondRender == nil {
		return fields
	}

	randomFields := diff.Fields(actual.SecondRender, actual.Object)
	fields = slices.DeleteFunc(fields, func(f diff.Field) bool { return diff.Touches(randomFields, f.Name) })

	// A text can have both random and stable lines, and the trial may have changed a stable line.
	stable := actual.withoutRandomOutput()
	stableInTrial := diff.MaskRandomValues(stable, trial.Object)

	return append(fields, diff.Fields(stableInTrial, stable)...)
}
