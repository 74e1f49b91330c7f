package compare

import (
	"context"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxProbes limits the renders of one release for each kind of input: user values, chart defaults and chart files.
// If more inputs changed, they are reverted in groups.
const maxProbes = 16

// Upgrade is a Helm release whose chart, values or settings differ between the two revisions.
//
// Helm does not tell which input led to a rendered field. To find the cause of a difference, an Upgrade reverts each
// changed input and renders the release again. Such an experiment is called a probe.
type Upgrade struct {
	// Before is the release in the base revision.
	Before *ReleaseNode
	// After is the release in the head revision.
	After *ReleaseNode

	probeOnce sync.Once
	probes    []probe
	// settings are the changed fields of the release's resource that affect the render, such as spec.postRenderers.
	// They are set together with the probes.
	settings []diff.Field

	// parts holds the results of partsOf by the path of the value.
	parts memo.Map[string, []editedPart]

	bumpOnce sync.Once
	bumps    []ChartBump

	// valueTrials returns the possible effects of the single values that only the cluster knows, in both revisions.
	valueTrials func() []valueTrial
	// causingInputs returns the inputs that change a field of an object. For a nil field, it returns the inputs that
	// add or remove the object.
	causingInputs func(*Node, *diff.Field) []Input
}

// newUpgrade returns an Upgrade that postpones its trial renders until a finding needs them.
func newUpgrade(ctx context.Context, before, after *ReleaseNode) *Upgrade {
	u := &Upgrade{Before: before, After: after}
	u.valueTrials = sync.OnceValue(func() []valueTrial {
		return slices.Concat(after.tryUnknownValues(ctx), before.tryUnknownValues(ctx))
	})
	u.causingInputs = func(n *Node, field *diff.Field) []Input {
		var inputs []Input
		for _, p := range u.responsibleProbes(ctx, n, field) {
			inputs = append(inputs, p.inputs...)
		}

		return inputs
	}

	return u
}

// probe records how the release renders when some of its inputs are reverted to the base revision.
type probe struct {
	// inputs is not empty, and all its items are of one kind.
	inputs []Input
	// effect is nil if the render failed or was not needed.
	effect *renderEffect
}

// responsibleProbes returns the probes that undo the change of a field. For a nil field, it returns the probes that
// undo the addition or removal of the object.
func (u *Upgrade) responsibleProbes(ctx context.Context, n *Node, field *diff.Field) []probe {
	var responsible []probe
	foundInChart := false
	for _, p := range u.runProbes(ctx) {
		input := p.inputs[0]
		// A default or a file of the chart is a more precise cause than the whole chart.
		isRedundant := foundInChart && input.isWholeChart()
		if isRedundant || !p.effect.affects(n, field) {
			continue
		}

		responsible = append(responsible, p)
		if input.isDefault || input.file != "" {
			foundInChart = true
		}
	}

	if len(responsible) > 0 || len(u.settings) > 0 || u.buildChanged() {
		return responsible
	}

	// Nothing explains the difference, so any input may be the cause. Prefer the inputs whose effect is unknown.
	return FilterOrAll(u.probes, func(p probe) bool { return p.effect == nil })
}

// runProbes returns the probes of all changed inputs. Only the first call renders them.
func (u *Upgrade) runProbes(ctx context.Context) []probe {
	u.probeOnce.Do(func() {
		u.probes = u.planProbes()

		resourceFields := diff.Fields(u.Before.Resource.Object, u.After.Resource.Object)
		u.settings = slices.DeleteFunc(resourceFields, func(f diff.Field) bool { return !isRenderSetting(f) })

		// A single possible cause needs no render to confirm it.
		hasSeveralSuspects := len(u.probes)+len(u.settings) > 1 || u.buildChanged()
		if !hasSeveralSuspects {
			return
		}

		for i := range u.probes {
			u.probes[i].effect = u.revert(ctx, u.probes[i].inputs)
		}
	})

	return u.probes
}

// planProbes groups the changed inputs into probes. The probe of the whole chart comes last.
func (u *Upgrade) planProbes() []probe {
	userValues, defaults := u.changedValues()

	var probes []probe
	for _, inputs := range [][]Input{userValues, defaults, u.changedFiles()} {
		groupSize := max(1, (len(inputs)+maxProbes-1)/maxProbes)
		for group := range slices.Chunk(inputs, groupSize) {
			probes = append(probes, probe{inputs: group})
		}
	}

	if u.ChartChanged() {
		wholeChart := Input{}
		probes = append(probes, probe{inputs: []Input{wholeChart}})
	}

	return probes
}

// revert renders the head release with some inputs of one kind taken from the base. It returns nil if the render fails.
func (u *Upgrade) revert(ctx context.Context, inputs []Input) *renderEffect {
	switch {
	case inputs[0].isWholeChart():
		return u.After.trialRender(ctx, u.Before.Chart, u.After.Effective)
	case inputs[0].file != "":
		return u.revertFiles(ctx, inputs)
	default:
		return u.revertValues(ctx, inputs)
	}
}

func (u *Upgrade) revertFiles(ctx context.Context, inputs []Input) *renderEffect {
	isReverted := func(file chart.File) bool {
		return slices.ContainsFunc(inputs, func(input Input) bool { return input.file == file.Name })
	}

	files := slices.DeleteFunc(slices.Clone(u.After.Chart.Files()), isReverted)
	for _, oldFile := range u.Before.Chart.Files() {
		if isReverted(oldFile) {
			files = append(files, oldFile)
		}
	}

	mixedChart, err := chart.FromFiles(files, chart.DefaultLimits())
	if err != nil {
		return nil // The effect stays unknown, as after a failed render.
	}

	return u.After.trialRender(ctx, mixedChart, u.After.Effective)
}

func (u *Upgrade) revertValues(ctx context.Context, inputs []Input) *renderEffect {
	tree := u.After.Effective.Values()
	for _, input := range inputs {
		_, hasDefault := values.Lookup(u.After.chartDefaults(), input.Path)
		if input.Before == nil && !hasDefault {
			unstructured.RemoveNestedField(tree, input.Path...)
		} else {
			setValue(tree, input.Path, input.Before) // An explicit null makes Helm drop the default.
		}
	}

	return u.After.trialRender(ctx, u.After.Chart, mergeValues(tree))
}

// setValue sets the value at a path. It replaces each parent that is missing or is not a map with a new map.
func setValue(tree map[string]any, path values.Path, value any) {
	for _, key := range parentPath(path) {
		child, isMap := tree[key].(map[string]any)
		if !isMap {
			child = map[string]any{}
			tree[key] = child
		}
		tree = child
	}

	tree[lastKey(path)] = value
}

func parentPath(path values.Path) values.Path { return path[:len(path)-1] }

func lastKey(path values.Path) string { return path[len(path)-1] }
