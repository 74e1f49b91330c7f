package compare

import (
	"bytes"
	"cmp"
	"context"
	"reflect"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// reportDropped warns about values that shaped the output of the old chart and do nothing in the new one. Renders confirm both.
func (c *Comparison) reportDropped(ctx context.Context, u *upgrade) {
	before, after, e := asValues(u.before.defaults()), asValues(u.after.defaults()), u.after.entry
	suspects := u.suspects(before, after)
	if len(suspects) == 0 {
		return
	}
	// The same values for both charts, so that a feature that the change turns off does not count.
	written := asValues(u.before.Effective.Values())
	next := u.after.withValues(ctx, written)
	for _, leaf := range suspects[:min(len(suspects), 4*maxProbes)] {
		without := written.Without(leaf.Path)
		if !next.try(ctx, next.Chart, withValue(asValues(next.Effective.Values()), leaf.Path, altered(leaf.Value))).none() ||
			!u.after.try(ctx, u.after.Chart, asValues(u.after.Effective.Values()).Without(leaf.Path)).none() ||
			u.before.try(ctx, u.before.Chart, without).none() {
			continue
		}
		f := finding.Fault{
			Severity: finding.Warning, Code: finding.ValueDropped, Remedy: "look for its replacement in the chart's upgrade notes",
			Message: "worked before and has no effect now (chart " + cmp.Or(u.bumpText(), u.after.Chart.Ref.String()) + ")",
		}.At(leaf.Origin)
		if moved := likelyKey(leaf.Path, before, after); moved != nil {
			f.Remedy = "it is probably " + moved.String() + " now"
		}
		e.Findings = slices.DeleteFunc(e.Findings, func(other lint.Finding) bool {
			return other.Code == finding.UnknownValue && diff.Within(cmp.Or(f.Source.Path, f.Field), cmp.Or(other.Source.Path, other.Field))
		})
		e.Add(f)
	}
}

// withValues returns the release as it renders with other values, or the release itself if it does not.
func (r *release) withValues(ctx context.Context, effective values.Effective) *release {
	if reflect.DeepEqual(effective.Values(), r.Effective.Values()) {
		return r
	}
	rendered, err := r.Rerender(ctx, r.Chart, effective)
	if err != nil {
		return r
	}
	out := &release{Release: new(*r.Release), entry: r.entry, resource: r.resource}
	out.Effective, out.objects = effective, out.nodesOf(rendered)
	out.findRandom(ctx)
	return out
}

// suspects returns the values of both revisions whose key left the defaults, then those whose key the templates name less often.
func (u *upgrade) suspects(before, after values.Effective) []values.Leaf {
	old, next := u.before.templates(), u.after.templates()
	rarer := func(key string) bool { return bytes.Count(next, []byte("."+key)) < bytes.Count(old, []byte("."+key)) }
	var first, second []values.Leaf
	for _, leaf := range u.after.Effective.Leaves() {
		_, had := u.before.Effective.Lookup(leaf.Path)
		switch written := leaf.Origin.Kind == values.FreeForm || leaf.Origin.Kind == values.Reference; {
		case !had || !written:
		case depth(after, leaf.Path) < depth(before, leaf.Path):
			first = append(first, leaf)
		case slices.ContainsFunc(leaf.Path, rarer) || rarer("Values."+leaf.Path[0]):
			second = append(second, leaf)
		}
	}
	return slices.Concat(first, second[:min(len(second), maxProbes)])
}

func (r *release) templates() []byte {
	var out []byte
	for _, f := range r.Chart.Files() {
		if strings.Contains(f.Name, "templates/") {
			out = append(out, f.Data...)
		}
	}
	return out
}

// depth returns how many keys of a path the defaults have.
func depth(defaults values.Effective, path values.Path) int {
	for n := len(path); n > 0; n-- {
		if _, ok := defaults.Lookup(path[:n]); ok {
			return n
		}
	}
	return 0
}

// altered returns another value of the same type.
func altered(value any) any {
	switch v := value.(type) {
	case bool:
		return !v
	case float64:
		return v + 1
	case string:
		return v + "x"
	case []any:
		return slices.Concat(v, v)
	}
	return map[string]any{"x": "x"}
}

// likelyKey returns the new default that a key most likely became: one that ends alike, or a sibling with the same default.
func likelyKey(path values.Path, before, after values.Effective) values.Path {
	known := path[:cmp.Or(depth(before, path), len(path))]
	oldDefault, _ := before.Lookup(known)
	var best values.Path
	top := 1
	for _, leaf := range after.Leaves() {
		if _, existed := before.Lookup(leaf.Path); existed {
			continue
		}
		score := 0
		for i := 1; i <= min(len(known), len(leaf.Path)) && strings.EqualFold(known[len(known)-i], leaf.Path[len(leaf.Path)-i]); i++ {
			score += 2
		}
		for _, alike := range []bool{reflect.DeepEqual(oldDefault, leaf.Value), slices.Equal(known[:len(known)-1], leaf.Path[:len(leaf.Path)-1])} {
			if alike {
				score++
			}
		}
		if score > top {
			best, top = slices.Concat(leaf.Path, path[len(known):]), score
		} else if score == top {
			best = nil // A guess between equals would mislead.
		}
	}
	return best
}
