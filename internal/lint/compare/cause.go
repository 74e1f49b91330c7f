package compare

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxProbes bounds the renders for each sort of input of one release. More inputs than that are reverted in groups.
const maxProbes = 16

// upgrade is a release whose inputs changed. The cause of a difference is found by reverting each input and rendering again.
type upgrade struct {
	before, after *release

	probeOnce, bumpOnce sync.Once
	probes              []probe
	// settings are the changed fields of the resource that shape the output.
	settings []diff.Field
	versions []bump
}

// probe is what reverting some inputs does to the objects of the release.
type probe struct {
	inputs []input
	// effect is nil if it is unknown, because the render failed or was not needed.
	effect *effect
}

// effect is how a trial render differs from the real one.
type effect struct {
	fields map[identity][]diff.Field
	// toggled are the objects that only one of them has.
	toggled map[identity]bool
}

func (e *effect) none() bool { return e != nil && len(e.fields)+len(e.toggled) == 0 }

// try renders the release from other inputs. It returns nil if that fails.
func (r *release) try(ctx context.Context, c *chart.Chart, effective values.Effective) *effect {
	rendered, err := r.Rerender(ctx, c, effective)
	if err != nil {
		return nil
	}
	out, others := &effect{fields: map[identity][]diff.Field{}, toggled: map[identity]bool{}}, r.nodesOf(rendered)
	for _, n := range slices.Concat(r.objects, others) {
		out.toggled[n.id] = true
	}
	r.matchRender(others, func(own, other *node) {
		delete(out.toggled, own.id)
		delete(out.toggled, other.id)
		fields := diff.Fields(other.Object, own.Object)
		if own.again != nil {
			random := diff.Fields(own.again, own.Object)
			fields = slices.DeleteFunc(fields, func(f diff.Field) bool { return diff.Touches(random, f.Name) })
			fields = append(fields, diff.Fields(diff.Stable(own.stable(), other.Object), own.stable())...)
		}
		if len(fields) > 0 {
			out.fields[own.id] = fields
		}
	}, func(own *node) bool { return own.id.name != own.GetName() })
	return out
}

// probed returns the probes of all inputs, that of the whole chart last.
func (u *upgrade) probed(ctx context.Context) []probe {
	u.probeOnce.Do(func() {
		written, defaults := u.changedValues()
		for _, inputs := range [][]input{written, defaults, u.changedFiles()} {
			for group := range slices.Chunk(inputs, max(1, (len(inputs)+maxProbes-1)/maxProbes)) {
				u.probes = append(u.probes, probe{inputs: group})
			}
		}
		if u.chartChanged() {
			u.probes = append(u.probes, probe{inputs: []input{{}}})
		}
		u.settings = slices.DeleteFunc(diff.Fields(u.before.resource.Object, u.after.resource.Object), func(f diff.Field) bool { return !shapesOutput(f) })
		for i := 0; i < len(u.probes) && len(u.probes)+len(u.settings) > 1; i++ {
			u.probes[i].effect = u.revert(ctx, u.probes[i].inputs)
		}
	})
	return u.probes
}

func (p probe) wholeChart() bool { return p.inputs[0].path == nil && p.inputs[0].file == "" }

func (u *upgrade) revert(ctx context.Context, inputs []input) *effect {
	switch {
	case (probe{inputs: inputs}).wholeChart():
		return u.after.try(ctx, u.before.Chart, u.after.Effective)
	case inputs[0].file != "":
		reverted := func(f chart.File) bool {
			return slices.ContainsFunc(inputs, func(in input) bool { return in.file == f.Name })
		}
		old := slices.DeleteFunc(slices.Clone(u.before.Chart.Files()), func(f chart.File) bool { return !reverted(f) })
		mixed, err := chart.FromFiles(append(slices.DeleteFunc(slices.Clone(u.after.Chart.Files()), reverted), old...), chart.DefaultLimits())
		if err != nil {
			return nil
		}
		return u.after.try(ctx, mixed, u.after.Effective)
	}
	effective, defaults := asValues(u.after.Effective.Values()), asValues(u.after.defaults())
	for _, in := range inputs {
		if _, hasDefault := defaults.Lookup(in.path); in.before == nil && !hasDefault {
			effective = effective.Without(in.path)
		} else {
			effective = withValue(effective, in.path, in.before) // A null removes the default.
		}
	}
	return u.after.try(ctx, u.after.Chart, effective)
}

func withValue(effective values.Effective, path values.Path, value any) values.Effective {
	for _, key := range slices.Backward(path[1:]) {
		value = map[string]any{key: value}
	}
	return asValues(asValues(effective.Values(), map[string]any{path[0]: value}).Values())
}

// causes returns at least one edit behind a field of a change or, without a field, behind the object's coming or going.
func (c *Comparison) causes(ctx context.Context, ch *change, f *diff.Field) []edit {
	n := cmp.Or(ch.after, ch.before)
	switch u := c.upgradeOf(n); {
	case u != nil:
		return u.causes(ctx, n, f)
	case n.release == nil && f != nil:
		return []edit{n.written(*f)}
	case n.release == nil:
		return []edit{n.whole()}
	case n.owner.twin != nil:
		return []edit{editAt(n.entry.Locate(n.release.chartFault()), n.side.isBase)}
	}
	return c.causes(ctx, &change{after: n.owner}, nil)
}

func (u *upgrade) causes(ctx context.Context, n *node, f *diff.Field) []edit {
	field := *cmp.Or(f, &diff.Field{After: n.id.name, Path: values.Path{"kind"}})
	var out []edit
	for _, p := range u.responsible(ctx, n, f) {
		inputs := prefer(p.inputs, func(in input) bool { return in.file != "" && n.renderedFrom(in.file) })
		for _, in := range prefer(inputs, func(in input) bool { return shows(field, in.before, in.after) }) {
			out = append(out, u.edits(in, field)...)
		}
	}
	if len(out) > 0 {
		return out
	}
	for _, setting := range u.settings {
		e := u.after.fieldEdit(setting.Path.String())
		e.cause.What = setting.Path.String()
		out = append(out, e)
	}
	if len(out) == 0 {
		out = []edit{editAt(u.after.entry.Locate(u.after.chartFault()), false)}
		out[0].cause.What = "settings of the release or its cluster"
	}
	return out
}

// renderedFrom reports whether an object stands in a file of its chart.
func (n *node) renderedFrom(file string) bool {
	for ref, template := range n.release.Rendered.Templates {
		if ref.Name == n.GetName() && ref.GVK.Kind == n.GetKind() && strings.HasSuffix(template, "/"+file) {
			return true
		}
	}
	return false
}

// responsible returns the probes that undo a difference. If none does and no setting explains it, any of them may be the cause.
func (u *upgrade) responsible(ctx context.Context, n *node, f *diff.Field) []probe {
	var out []probe
	inChart := false
	for _, p := range u.probed(ctx) {
		undoes := p.effect != nil && (f == nil && p.effect.toggled[n.id] || f != nil && diff.Touches(p.effect.fields[n.id], f.Name))
		if undoes && (!inChart || !p.wholeChart()) {
			out, inChart = append(out, p), inChart || p.inputs[0].isDefault || p.inputs[0].file != ""
		}
	}
	if len(out) > 0 || len(u.settings) > 0 {
		return out
	}
	return prefer(u.probes, func(p probe) bool { return p.effect == nil })
}

// shows reports whether the old or new text of a value appears in a field.
func shows(f diff.Field, before, after any) bool {
	return before != nil && before != "" && strings.Contains(fmt.Sprint(f.Before), fmt.Sprint(before)) ||
		after != nil && after != "" && strings.Contains(fmt.Sprint(f.After), fmt.Sprint(after))
}

// prefer returns the items that pass a test, or all of them if none does.
func prefer[T any](items []T, test func(T) bool) []T {
	if kept := slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !test(item) }); len(kept) > 0 {
		return kept
	}
	return items
}
