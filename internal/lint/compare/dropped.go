package compare

import (
	"bytes"
	"cmp"
	"context"
	"reflect"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Dropped is a value that shaped the output of the old chart and does nothing in the new one.
type Dropped struct {
	values.Leaf
	// MovedTo is the key that it most likely became, or nil.
	MovedTo values.Path
}

// DroppedValues returns those that renders of both charts confirm.
func (u *Upgrade) DroppedValues(ctx context.Context) []Dropped {
	before, after := asValues(u.Before.defaults()), asValues(u.After.defaults())
	suspects := u.suspects(before, after)
	if len(suspects) == 0 {
		return nil
	}
	// The same values for both charts, so that a feature that the change turns off does not count.
	written := asValues(u.Before.Effective.Values())
	next := u.After.withValues(ctx, written)
	var out []Dropped
	for _, leaf := range suspects[:min(len(suspects), 4*maxProbes)] {
		without := written.Without(leaf.Path)
		if !next.try(ctx, next.Chart, withValue(asValues(next.Effective.Values()), leaf.Path, altered(leaf.Value))).none() ||
			!u.After.try(ctx, u.After.Chart, asValues(u.After.Effective.Values()).Without(leaf.Path)).none() ||
			u.Before.try(ctx, u.Before.Chart, without).none() {
			continue
		}
		out = append(out, Dropped{leaf, likelyKey(leaf.Path, before, after)})
	}
	return out
}

// withValues returns the release as it renders with other values, or the release itself if it does not.
func (r *ReleaseNode) withValues(ctx context.Context, effective values.Effective) *ReleaseNode {
	if reflect.DeepEqual(effective.Values(), r.Effective.Values()) {
		return r
	}
	rendered, err := r.Rerender(ctx, r.Chart, effective)
	if err != nil {
		return r
	}
	out := &ReleaseNode{Release: new(*r.Release), Entry: r.Entry, Resource: r.Resource}
	out.Effective, out.Objects = effective, out.nodesOf(rendered)
	out.findRandom(ctx)
	return out
}

// suspects returns the values of both revisions whose key left the defaults, then those whose key the templates name less often.
func (u *Upgrade) suspects(before, after values.Effective) []values.Leaf {
	old, next := u.Before.templates(), u.After.templates()
	var counted memo.Map[string, bool]
	rarer := func(key string) bool {
		return counted.Get(key, func() bool { return bytes.Count(next, []byte("."+key)) < bytes.Count(old, []byte("."+key)) })
	}
	var first, second []values.Leaf
	for _, leaf := range u.After.Effective.Leaves() {
		_, had := u.Before.Effective.Lookup(leaf.Path)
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

func (r *ReleaseNode) templates() []byte {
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
		if score == 0 && isCommonDefault(oldDefault) && !extendsKey(known[len(known)-1], leaf.Path[len(leaf.Path)-1]) {
			continue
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

// isCommonDefault reports whether unrelated keys often share a default: an empty value, a switch, 0 or 1.
func isCommonDefault(value any) bool {
	switch v := value.(type) {
	case map[string]any:
		return len(v) == 0
	case []any:
		return len(v) == 0
	}
	return slices.Contains([]any{nil, "", false, true, 0.0, 1.0}, value)
}

// extendsKey reports whether one key contains the other, apart from case and a plural, as replicaCount and replicas do.
func extendsKey(a, b string) bool {
	singular := func(key string) string { return strings.TrimSuffix(strings.ToLower(key), "s") }
	return strings.Contains(singular(a), singular(b)) || strings.Contains(singular(b), singular(a))
}
