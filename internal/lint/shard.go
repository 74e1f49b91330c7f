package lint

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Selection limits the result to some entries. Their clusters are checked whole.
type Selection interface {
	// Opens reports whether the charts of a document must be opened to decide on its entries.
	Opens(d *repo.Document) bool
	Has(e *Entry) bool
}

// Shard is part Index, from 1, of Count parts that together hold every entry once. The zero value is the whole.
type Shard struct{ Index, Count int }

// shard is the Selection of a Shard.
type shard struct {
	documents map[*repo.Document]bool
	// opensAll is needed to know which chart folders a release installs.
	opensAll bool
}

func (s shard) Opens(d *repo.Document) bool { return s.opensAll || s.documents[d] }
func (s shard) Has(e *Entry) bool           { return s.documents[e.Document] }

// split deals out whole clusters, the largest first, since some checks compare the releases of a cluster.
func (r *run) split() shard {
	weights := map[string]int{}
	weight := func(d *repo.Document) int {
		if slices.Contains(r.kinds, d.GroupVersionKind()) {
			return 50 // A render costs far more than a plain manifest.
		}
		return 1
	}
	for _, d := range r.documents {
		weights[d.Cluster] += weight(d)
	}
	out, loads := shard{documents: map[*repo.Document]bool{}}, make([]int, r.Shard.Count)
	lightest := func() int { return slices.Index(loads, slices.Min(loads)) }
	for _, name := range slices.SortedFunc(maps.Keys(weights), func(a, b string) int { return cmp.Or(weights[b]-weights[a], cmp.Compare(a, b)) }) {
		c, to := r.clusters[name], lightest()
		for _, i := range c.documents {
			d := r.documents[i]
			loads[to] += weight(d)
			out.documents[d] = to == r.Shard.Index-1
			out.opensAll = out.opensAll || out.documents[d] && d.Cluster == "" && d.ChartFolder != ""
		}
	}
	return out
}

// selected reports whether all selections have an entry.
func (r *run) selected(e *Entry) bool {
	return !slices.ContainsFunc(r.selections, func(s Selection) bool { return !s.Has(e) })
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
