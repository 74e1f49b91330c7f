package fleet

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/lint"
)

// Shard is part Index, from 1, of Count parts that together hold every entry once. The zero value is the whole.
type Shard struct{ Index, Count int }

// CheckPart checks the clusters of a shard that a focus reaches, and reports on the entries of that
// focus. A nil focus has all entries.
func (r *Fleet) CheckPart(ctx context.Context, shard Shard, focus *Focus) (*lint.Result, error) {
	chosen := r.clustersOf(shard)
	wanted := func(*lint.Entry) bool { return true }
	if focus != nil {
		reached, err := focus.clusters(ctx, r)
		if err != nil {
			return nil, err
		}
		maps.DeleteFunc(chosen, func(name string, _ bool) bool { return !reached[name] })
		wanted = focus.has
	}
	if err := r.Check(ctx, func(name string) bool { return chosen[name] }); err != nil {
		return nil, err
	}
	if focus == nil && shard.Count <= 1 {
		return r.Result(), nil
	}

	entries := slices.DeleteFunc(slices.Concat(r.entries...), func(e *lint.Entry) bool {
		return !chosen[e.Cluster] || !wanted(e)
	})
	return &lint.Result{Entries: entries, Notes: r.notes(nil), GapNotes: r.gapNotes()}, nil
}

// clustersOf deals out whole clusters, the largest first.
func (r *Fleet) clustersOf(s Shard) map[string]bool {
	weights := map[string]int{}
	for _, d := range r.documents {
		weights[d.Cluster]++
		if slices.Contains(r.kinds, d.GroupVersionKind()) {
			weights[d.Cluster] += 49 // A render costs far more than a plain manifest.
		}
	}

	own := map[string]bool{}
	loads := make([]int, max(s.Count, 1))
	for _, name := range slices.SortedFunc(maps.Keys(weights), func(a, b string) int {
		return cmp.Or(weights[b]-weights[a], cmp.Compare(a, b))
	}) {
		lightest := slices.Index(loads, slices.Min(loads))
		loads[lightest] += weights[name]
		own[name] = lightest == max(s.Index-1, 0)
	}

	return own
}

// Parse reads a Shard in the form I/N.
func (s *Shard) Parse(text string) error {
	const maxShards = 1000
	_, err := fmt.Sscanf(text+"\n", "%d/%d\n", &s.Index, &s.Count)
	if err != nil || s.Index < 1 || s.Index > s.Count || s.Count > maxShards {
		return fmt.Errorf("use I/N with 1 <= I <= N <= %d, such as 2/4", maxShards)
	}
	return nil
}
