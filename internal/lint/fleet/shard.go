package fleet

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/lint"
)

const maxShards = 1000

// The estimated costs of checking a document. Rendering a chart takes far longer than checking a plain manifest.
const (
	manifestCost = 1
	renderCost   = 50
)

// Shard selects a part of a repository's clusters, so that parallel CI jobs can share the work.
// Each cluster belongs to exactly one shard. The zero value selects all clusters.
type Shard struct {
	// Index is the number of this shard, from 1 to Count.
	Index int
	// Count is the total number of shards.
	Count int
}

// Parse sets the shard from text in the form INDEX/COUNT, such as "2/4".
func (s *Shard) Parse(text string) error {
	// The newline makes Sscanf reject trailing characters.
	_, err := fmt.Sscanf(text+"\n", "%d/%d\n", &s.Index, &s.Count)

	isInRange := 1 <= s.Index && s.Index <= s.Count && s.Count <= maxShards
	if err != nil || !isInRange {
		return fmt.Errorf("use I/N with 1 <= I <= N <= %d, such as 2/4", maxShards)
	}

	return nil
}

// CheckPart checks the clusters of a shard. If focus is not nil, it checks only the clusters that the user's paths
// affect, and returns only the affected entries.
func (f *Fleet) CheckPart(ctx context.Context, shard Shard, focus *Focus) (*lint.Result, error) {
	chosen := f.clustersOfShard(shard)
	if focus != nil {
		affected, err := focus.affectedClusters(ctx, f)
		if err != nil {
			return nil, err
		}
		maps.DeleteFunc(chosen, func(cluster string, _ bool) bool { return !affected[cluster] })
	}

	isChosen := func(cluster string) bool { return chosen[cluster] }
	if err := f.Check(ctx, isChosen); err != nil {
		return nil, err
	}

	isWholeRepository := focus == nil && shard.Count <= 1
	if isWholeRepository {
		return f.Result(), nil
	}

	entries := slices.DeleteFunc(f.allEntries(), func(entry *lint.Entry) bool {
		if !chosen[entry.Cluster] {
			return true
		}
		return focus != nil && !focus.includesEntry(entry)
	})

	// A partial result leaves out the notes about the whole repository, such as the list of unused charts.
	return &lint.Result{Entries: entries, Notes: f.summaryNotes(), GapNotes: f.gapNotes()}, nil
}

// clustersOfShard returns the set of clusters in a shard. To balance the shards, it takes the clusters from the
// most to the least expensive, and assigns each to the shard with the least work so far.
func (f *Fleet) clustersOfShard(shard Shard) map[string]bool {
	costs := f.estimateClusterCosts()

	// Equal costs are ordered by name, so that every job computes the same assignment.
	clusters := slices.Sorted(maps.Keys(costs))
	slices.SortStableFunc(clusters, func(a, b string) int { return cmp.Compare(costs[b], costs[a]) })

	ownIndex := max(shard.Index-1, 0)
	loads := make([]int, max(shard.Count, 1))
	assigned := map[string]bool{}
	for _, cluster := range clusters {
		leastLoaded := slices.Index(loads, slices.Min(loads))
		loads[leastLoaded] += costs[cluster]
		if leastLoaded == ownIndex {
			assigned[cluster] = true
		}
	}

	return assigned
}

func (f *Fleet) estimateClusterCosts() map[string]int {
	costs := map[string]int{}
	for _, doc := range f.documents {
		if slices.Contains(f.supportedKinds, doc.GroupVersionKind()) {
			costs[doc.Cluster] += renderCost
		} else {
			costs[doc.Cluster] += manifestCost
		}
	}

	return costs
}
