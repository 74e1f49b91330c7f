package compare

import (
	"context"
	"maps"
	"slices"
	"strings"
)

// ChartBump is a chart whose version changes.
type ChartBump struct{ Name, From, To string }

// String returns "name from -> to".
func (b ChartBump) String() string { return b.Name + " " + b.From + " -> " + b.To }

// Bumps returns that of the chart and, for a chart that the repository holds, those of its dependencies.
func (u *Upgrade) Bumps() []ChartBump {
	u.bumpOnce.Do(func() {
		if !u.ChartChanged() {
			return
		}
		before := u.Before.ChartVersions()
		after := u.After.ChartVersions()
		for _, name := range slices.Sorted(maps.Keys(after)) {
			if before[name] != "" && before[name] != after[name] {
				u.versions = append(u.versions, ChartBump{strings.TrimPrefix(name, "~"), before[name], after[name]})
			}
		}
	})
	return u.versions
}

// ChartVersions prefixes dependencies with "~": they sort last, and a wrapper often has the name of
// the chart that it wraps.
func (r *ReleaseNode) ChartVersions() map[string]string {
	out := map[string]string{r.Chart.Ref.Name: r.Chart.Ref.Version}
	if _, local := r.ChartFolder(); local {
		if loaded, err := r.Chart.Helm(); err == nil {
			for _, dependency := range loaded.Dependencies() {
				out["~"+dependency.Name()] = dependency.Metadata.Version
			}
		}
	}
	return out
}

// BumpText lists the Bumps.
func (u *Upgrade) BumpText() string {
	texts := make([]string, len(u.Bumps()))
	for i, b := range u.Bumps() {
		texts[i] = b.String()
	}
	return strings.Join(texts, ", ")
}

// ChangedDefaults returns the defaults that reach the output. Image versions are the point of a bump, and are left out.
func (u *Upgrade) ChangedDefaults(ctx context.Context) []Input {
	if len(u.Bumps()) == 0 {
		return nil
	}
	if _, local := u.After.ChartFolder(); local && len(u.Bumps()) == 1 && u.Bumps()[0].To == u.After.Chart.Ref.Version {
		return nil // The change itself edits these defaults.
	}

	_, defaults := u.changedValues()
	defaults = slices.DeleteFunc(defaults, func(in Input) bool {
		key := strings.ToLower(in.Path[len(in.Path)-1])
		return slices.ContainsFunc([]string{"tag", "digest", "sha", "version", "image"}, func(end string) bool {
			return strings.HasSuffix(key, end)
		})
	})
	budget := 4 * maxProbes
	return bisect(defaults, &budget, func(inputs []Input) bool {
		effect := u.revert(ctx, inputs)
		// A default that the new chart refuses cannot be set back. In a group it hides the others.
		return !effect.none() && (effect != nil || len(inputs) > 1)
	})
}

// bisect returns the items that pass a test on their own, within a budget of tests. A group passes
// if any of its items does.
func bisect[T any](items []T, budget *int, test func([]T) bool) []T {
	*budget--
	if len(items) == 0 || *budget < 0 || !test(items) {
		return nil
	}
	if len(items) == 1 {
		return items
	}
	return slices.Concat(bisect(items[:len(items)/2], budget, test), bisect(items[len(items)/2:], budget, test))
}
