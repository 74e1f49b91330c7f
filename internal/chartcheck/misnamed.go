package chartcheck

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxRenames is how many of the trials may give an unknown key another name.
const maxRenames = 3

// misnamed returns the unknown key under whose right name a problem is gone, or nil. Without this trial, the switch or
// the neighbour of the missing value would be taken for the cause.
func (t *trace) misnamed(ctx context.Context, one problem) values.Path {
	r := t.release
	copied, _ := t.tools.Schemas.InCopiedMaps(
		ctx,
		r.Chart,
		r.Effective,
	) // CheckValues reports a chart that does not load.
	unknown, _ := t.tools.Schemas.Suspects(ctx, r.Chart, r.Effective)
	tried := map[string]bool{}
	for _, s := range slices.Concat(copied, unknown) {
		value, _ := r.Effective.Lookup(s.Path)
		if value == false && one.failure != nil { // Turning a component off hides whatever is wrong in it.
			continue
		}

		for _, right := range rightPaths(s, one) {
			trial := s.Path.String() + " " + right.String()
			if tried[trial] || len(tried) == maxRenames || r.Effective.SetAnywhere(right) {
				continue
			}
			tried[trial] = true
			both := r.Effective.Without(t.removed...).With(right, value)
			if !one.shows(t.try(ctx, both.Without(s.Path))) && t.isWrongKey(ctx, s, right, both) {
				t.replaced = true // Without the key, the chart only misses it again.
				return s.Path
			}
		}
	}

	// A chart may also refuse the keys that it does not know.
	if len(copied) > 0 && one.said != "" && !t.isRemoved(copied[0].Path) && !one.shows(t.without(ctx, copied[0].Path)) {
		return copied[0].Path
	}

	return nil
}

// isWrongKey reports whether a key is certainly a mistake. Under the name of a missing value, a correct key helps too.
func (t *trace) isWrongKey(ctx context.Context, s schema.Suspect, right values.Path, renderable values.Effective) bool {
	name := right[len(right)-1]
	misplaced := s.Likely && name == s.Path[len(s.Path)-1]
	if misplaced || name == s.Suggested {
		return true
	}
	r := t.release
	r.Effective = renderable
	return slices.ContainsFunc(r.lostKeys(ctx, Tools{
		Schemas:  t.tools.Schemas,
		Renderer: t.tools.Renderer,
	}), func(lost schema.Suspect) bool {
		return slices.Equal(lost.Path, s.Path)
	})
}

// rightPaths returns the suggestion for a key, and the values beside it or of its name that a problem is about.
func rightPaths(s schema.Suspect, one problem) []values.Path {
	last := len(s.Path) - 1
	var out []values.Path
	if s.Suggested != "" {
		out = append(out, slices.Concat(s.Path[:last], values.Path{s.Suggested}))
	}
	for _, path := range slices.Concat(one.named, one.paths) {
		if at := slices.Index(path, s.Path[last]); at >= 0 {
			out = append(out, path[:at+1])
		} else if len(path) > last && path.Within(s.Path[:last]) {
			out = append(out, path[:last+1])
		}
	}
	return out
}
