package compare

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxProbes bounds the renders for each sort of input of one release. More inputs than that are reverted in groups.
const maxProbes = 16

// Upgrade is a release whose inputs changed. The cause of a difference is found by reverting each
// input and rendering again.
type Upgrade struct {
	Before, After *ReleaseNode

	probeOnce, bumpOnce sync.Once
	probes              []probe
	// settings are the changed fields of the resource that shape the output.
	settings []diff.Field
	versions []ChartBump

	// valueTrials returns the effects that the single unknown values of both revisions can have.
	valueTrials func() []valueTrial
	// inputsBehind returns the inputs that change a field of an object or, without a field, that add or remove it.
	inputsBehind func(*Node, *diff.Field) []Input
}

// probe is what reverting some inputs does to the objects of the release.
type probe struct {
	inputs []Input
	// effect is nil if it is unknown, because the render failed or was not needed.
	effect *effect
}

// effect is how a trial render differs from the real one.
type effect struct {
	fields map[object.ID]diff.Index
	// toggled are the objects that only one of them has.
	toggled map[object.ID]bool
}

func (e *effect) none() bool { return e != nil && len(e.fields)+len(e.toggled) == 0 }

// undoes reports whether the trial render differs in a field of an object or, without a field, in
// whether it has the object.
func (e *effect) undoes(n *Node, f *diff.Field) bool {
	switch {
	case e == nil:
		return false
	case f == nil:
		return e.toggled[n.ID]
	}
	return e.fields[n.ID].Touches(f.Name)
}

// trialRender renders the release from other inputs. It returns nil if that fails.
func (r *ReleaseNode) trialRender(ctx context.Context, c *chart.Chart, effective values.Effective) *effect {
	rendered, err := r.Rerender(ctx, c, effective)
	if err != nil {
		return nil
	}

	out := &effect{fields: map[object.ID]diff.Index{}, toggled: map[object.ID]bool{}}
	others := r.nodesOf(rendered)
	for _, n := range slices.Concat(r.Objects, others) {
		out.toggled[n.ID] = true
	}

	r.matchRender(others, func(own, other *Node) {
		delete(out.toggled, own.ID)
		delete(out.toggled, other.ID)
		fields := diff.Fields(other.Object, own.Object)
		if own.SecondRender != nil {
			random := diff.Fields(own.SecondRender, own.Object)
			fields = slices.DeleteFunc(fields, func(f diff.Field) bool { return diff.Touches(random, f.Name) })
			fields = append(fields, diff.Fields(diff.MaskRandomValues(own.withoutRandomOutput(), other.Object), own.withoutRandomOutput())...)
		}
		if len(fields) > 0 {
			out.fields[own.ID] = diff.NewIndex(fields)
		}
	}, func(own *Node) bool { return own.ID.Name != own.GetName() })
	return out
}

// runProbes returns the probes of all inputs, that of the whole chart last.
func (u *Upgrade) runProbes(ctx context.Context) []probe {
	u.probeOnce.Do(func() {
		written, defaults := u.changedValues()
		for _, inputs := range [][]Input{written, defaults, u.changedFiles()} {
			for group := range slices.Chunk(inputs, max(1, (len(inputs)+maxProbes-1)/maxProbes)) {
				u.probes = append(u.probes, probe{inputs: group})
			}
		}

		if u.ChartChanged() {
			u.probes = append(u.probes, probe{inputs: []Input{{}}})
		}

		u.settings = slices.DeleteFunc(
			diff.Fields(u.Before.Resource.Object, u.After.Resource.Object),
			func(f diff.Field) bool {
				return !shapesOutput(f)
			},
		)
		severalSuspects := len(u.probes)+len(u.settings) > 1 || u.buildChanged()
		for i := 0; i < len(u.probes) && severalSuspects; i++ {
			u.probes[i].effect = u.revert(ctx, u.probes[i].inputs)
		}
	})
	return u.probes
}

func (p probe) wholeChart() bool { return p.inputs[0].Path == nil && p.inputs[0].file == "" }

func (u *Upgrade) revert(ctx context.Context, inputs []Input) *effect {
	switch {
	case (probe{inputs: inputs}).wholeChart():
		return u.After.trialRender(ctx, u.Before.Chart, u.After.Effective)
	case inputs[0].file != "":
		reverted := func(f chart.File) bool {
			return slices.ContainsFunc(inputs, func(in Input) bool { return in.file == f.Name })
		}
		old := slices.DeleteFunc(slices.Clone(u.Before.Chart.Files()), func(f chart.File) bool { return !reverted(f) })
		mixed, err := chart.FromFiles(
			append(slices.DeleteFunc(slices.Clone(u.After.Chart.Files()), reverted), old...),
			chart.DefaultLimits(),
		)
		if err != nil {
			return nil
		}
		return u.After.trialRender(ctx, mixed, u.After.Effective)
	}

	tree := u.After.Effective.Values()
	for _, in := range inputs {
		if _, hasDefault := values.Lookup(u.After.defaults(), in.Path); in.Before == nil && !hasDefault {
			unstructured.RemoveNestedField(tree, in.Path...)
		} else {
			setValue(tree, in.Path, in.Before) // A null removes the default.
		}
	}

	return u.After.trialRender(ctx, u.After.Chart, asValues(tree))
}

// setValue replaces whatever lies in the way of a path.
func setValue(tree map[string]any, path values.Path, value any) {
	for _, key := range path[:len(path)-1] {
		below, isMap := tree[key].(map[string]any)
		if !isMap {
			below = map[string]any{}
			tree[key] = below
		}
		tree = below
	}
	tree[path[len(path)-1]] = value
}

func withValue(effective values.Effective, path values.Path, value any) values.Effective {
	tree := effective.Values()
	setValue(tree, path, value)
	return asValues(tree)
}

// CausingEdits returns at least one edit behind a field of a change or, without a field, behind the object's coming or going.
func (c *Comparison) CausingEdits(ctx context.Context, ch *Change, f *diff.Field) []Edit {
	n := cmp.Or(ch.After, ch.Before)
	switch u := c.UpgradeOf(n); {
	case u != nil:
		return u.causes(ctx, n, f)
	case n.Release == nil && f != nil:
		return []Edit{n.manifestFieldEdit(*f)}
	case n.Release == nil:
		return []Edit{n.WholeObjectEdit()}
	case n.Owner.InOtherRevision != nil:
		return []Edit{EditAt(n.Entry.Locate(n.Release.chartFault()), n.Side.IsBase)}
	}
	return c.CausingEdits(ctx, &Change{After: n.Owner}, nil)
}

func (u *Upgrade) causes(ctx context.Context, n *Node, f *diff.Field) []Edit {
	field := *cmp.Or(f, &diff.Field{After: n.ID.Name, Path: values.Path{"kind"}})
	var out []Edit
	if at, changed := u.rendererEdit(); changed && !u.After.Edited {
		return []Edit{at}
	}

	for _, p := range u.responsibleProbes(ctx, n, f) {
		inputs := FilterOrAll(p.inputs, func(in Input) bool { return in.file != "" && n.renderedFrom(in.file) })
		for _, in := range FilterOrAll(inputs, showsIn(field)) {
			out = append(out, u.edits(in, field)...)
		}
	}

	if len(out) > 0 {
		return out
	}
	if at, found := u.buildEdit(n, field); found {
		return []Edit{at}
	}

	for _, setting := range u.settings {
		e := u.After.FieldEdit(setting.Path.String())
		e.Cause.What = setting.Path.String()
		out = append(out, e)
	}

	if len(out) == 0 {
		out = []Edit{EditAt(u.After.Entry.Locate(u.After.chartFault()), false)}
		out[0].Cause.What = "settings of the release or its cluster"
	}

	return out
}

// buildChanged reports whether the Kustomize build around the chart differs.
func (u *Upgrade) buildChanged() bool {
	return inflationOf(u.Before.Release) != inflationOf(u.After.Release)
}

// buildEdit returns the line of the Kustomize build around the chart that most likely changes an object.
func (u *Upgrade) buildEdit(n *Node, f diff.Field) (Edit, bool) {
	if !u.buildChanged() {
		return Edit{}, false
	}
	text := fmt.Sprint(f.After)
	files := slices.Concat(
		u.After.Resource.inputs(),
		u.Before.Resource.inputs(),
		[]string{n.Owner.Entry.Document.Position("kind").File},
	)
	return u.After.Resource.Side.search(
		files,
		text,
		text[strings.LastIndex(text, ":")+1:],
		n.ID.Name,
		"namePrefix",
		"nameSuffix",
		"",
	)
}

// rendererEdit returns the cause for a release that Argo CD now renders with another major version of Helm.
func (u *Upgrade) rendererEdit() (Edit, bool) {
	before := rendersWithHelm3(u.Before.Release)
	after := rendersWithHelm3(u.After.Release)
	at := EditAt(u.After.Entry.Locate(u.After.chartFault()), false)
	at.Cause.What = "Argo CD now renders it with Helm 4"
	if after {
		at.Cause.What = "Argo CD now renders it with Helm 3"
	}
	return at, before != after
}

// RendererIsGuessed reports whether the release changes only with its version of Helm, and the
// files do not tell which of several clusters gets that.
func (u *Upgrade) RendererIsGuessed() bool {
	ambiguous := func(r *ReleaseNode) bool {
		return r.Resource.Side.Snapshot.Cluster(r.Entry.Cluster).ArgoCDIsAmbiguous()
	}
	if _, changed := u.rendererEdit(); !changed || u.After.Edited {
		return false
	}
	severalClusters := slices.ContainsFunc(u.After.Resource.Side.Nodes, func(n *Node) bool {
		return n.Kind == argocd.KindApplication && n.Entry.Cluster != u.After.Entry.Cluster && len(n.Releases) > 0
	})
	return severalClusters && (ambiguous(u.Before) || ambiguous(u.After))
}

// renderedFrom reports whether an object stands in a file of its chart.
func (n *Node) renderedFrom(file string) bool {
	for ref, template := range n.Release.Rendered.Templates {
		if ref.Name == n.GetName() && ref.GVK.Kind == n.GetKind() && strings.HasSuffix(template, "/"+file) {
			return true
		}
	}
	return false
}

// responsibleProbes returns the probes that undo a difference. If none does and no setting explains it,
// any of them may be the cause.
func (u *Upgrade) responsibleProbes(ctx context.Context, n *Node, f *diff.Field) []probe {
	var out []probe
	inChart := false
	for _, p := range u.runProbes(ctx) {
		explained := inChart && p.wholeChart()
		if p.effect.undoes(n, f) && !explained {
			out = append(out, p)
			inChart = inChart || p.inputs[0].isDefault || p.inputs[0].file != ""
		}
	}
	if len(out) > 0 || len(u.settings) > 0 || u.buildChanged() {
		return out
	}
	return FilterOrAll(u.probes, func(p probe) bool { return p.effect == nil })
}

// showsIn returns the test whether the old or new text of an input appears in a field.
func showsIn(f diff.Field) func(Input) bool {
	before := fmt.Sprint(f.Before)
	after := fmt.Sprint(f.After)
	contains := func(field string, value any) bool {
		text, isText := value.(string)
		if !isText && value != nil {
			text = fmt.Sprint(value)
		}
		return text != "" && strings.Contains(field, text)
	}
	return func(in Input) bool { return contains(before, in.Before) || contains(after, in.After) }
}

// FilterOrAll returns the items that pass a test, or all of them if none does.
func FilterOrAll[T any](items []T, test func(T) bool) []T {
	var kept []T
	for _, item := range items {
		if test(item) {
			kept = append(kept, item)
		}
	}
	if len(kept) > 0 {
		return kept
	}
	return items
}
