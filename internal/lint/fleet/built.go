package fleet

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Build builds and renders the named destinations, or all if none is named. It runs no checks across a cluster.
func Build(
	ctx context.Context,
	snapshot *repo.Snapshot,
	options lint.Options,
	destinations []string,
) (*lint.Built, error) {
	byFolder := clustersByFolder(snapshot, destinations)
	leftovers := slices.DeleteFunc(snapshot.UnappliedBuildNames(), func(name string) bool {
		return slices.Contains(destinations, name) || byFolder[name]
	})
	wanted := func(name string) bool { return len(destinations) == 0 || slices.Contains(destinations, name) }
	var (
		lock    sync.Mutex
		objects = map[string][]lint.Applied{}
		known   = map[string]bool{}
		related = map[*lint.Entry]bool{}
		loose   []string
	)
	options.Checks = []lint.Check{func(_ context.Context, c *lint.Cluster) error {
		applied := slices.DeleteFunc(c.Applied(), func(a lint.Applied) bool {
			return c.Layout.IsUnappliedRelease(a.Source.Entry)
		})
		lock.Lock()
		defer lock.Unlock()
		objects[c.Name] = applied
		for _, e := range c.Entries {
			if c.Layout.IsUnappliedRelease(e) {
				loose = append(loose, e.Document.File)
				continue
			}
			for _, name := range c.Destinations(e) {
				// Where a part that was not built would go is not known.
				known[name], related[e] = true, related[e] || wanted(name) || e.Document.Problem != nil
			}
		}

		return nil
	}}
	options.Keep = true
	fleet := New(snapshot, options)
	mayApply := fleet.mayApplyTo(destinations)
	err := fleet.Check(ctx, func(name string) bool {
		return (mayApply(name) || byFolder[name]) && !slices.Contains(leftovers, name)
	})
	if err != nil {
		return nil, err
	}

	for name := range fleet.clusters {
		if !slices.Contains(leftovers, name) {
			known[name] = true
		}
	}

	delete(known, "") // It counts only if it gets objects.
	built := &lint.Built{Result: fleet.Result()}
	const listed = 5
	if len(destinations) == 0 && len(loose) > 0 {
		built.Result.Notes = append(
			built.Result.Notes,
			"HelmReleases left out because nothing applies their files: "+finding.List(slices.Compact(loose), listed),
		)
	}
	if len(destinations) == 0 && len(leftovers) > 0 {
		built.Result.Notes = append(
			built.Result.Notes,
			fmt.Sprintf(
				"overlays and Flux Kustomizations left out because nothing applies them: %d (%s); print one with --cluster",
				len(leftovers),
				finding.List(leftovers, listed),
			),
		)
	}

	for _, name := range slices.Sorted(maps.Keys(objects)) {
		built.Objects = append(built.Objects, objects[name]...)
	}

	all := built.Objects
	for _, a := range all {
		known[a.Destination] = true
	}

	built.Objects = slices.DeleteFunc(slices.Clone(all), func(a lint.Applied) bool { return !wanted(a.Destination) })
	for _, name := range destinations {
		if !known[name] && !addFolder(built, name, all, related) {
			return nil, fmt.Errorf("cluster %q not found; available: %q", name, slices.Sorted(maps.Keys(known)))
		}
	}

	slices.SortStableFunc(built.Objects, func(a, b lint.Applied) int {
		return cmp.Compare(a.Destination, b.Destination)
	})
	built.Result.Entries = slices.DeleteFunc(built.Result.Entries, func(e *lint.Entry) bool { return !related[e] })
	for _, e := range built.Result.Entries {
		onlyGaps(e)
	}

	return built, nil
}

// clustersByFolder returns the clusters that build the folders which some names stand for, unless
// those are the names of clusters.
func clustersByFolder(snapshot *repo.Snapshot, names []string) map[string]bool {
	out := map[string]bool{}
	for _, name := range names {
		if name == "" || slices.ContainsFunc(snapshot.Documents, func(d *repo.Document) bool {
			return d.Cluster == name
		}) {
			continue
		}
		for _, d := range snapshot.Documents {
			out[d.Cluster] = out[d.Cluster] || d.StartsFrom(name)
		}
	}
	return out
}

// addFolder adds what is built from a folder as a cluster of that name, and reports whether anything is.
func addFolder(b *lint.Built, name string, all []lint.Applied, related map[*lint.Entry]bool) (found bool) {
	for _, e := range b.Result.Entries {
		if name != "" && e.Document.StartsFrom(name) {
			related[e], found = true, true
		}
	}
	for _, a := range all {
		if found && a.Source.Entry.Document.StartsFrom(name) {
			a.Destination = name
			b.Objects = append(b.Objects, a)
		}
	}
	return found
}

// mayApplyTo chooses the clusters that may send objects to the destinations. Argo CD can do so from any.
func (r *Fleet) mayApplyTo(destinations []string) func(cluster string) bool {
	argo := len(r.options.Roots) > 0 || slices.ContainsFunc(r.documents, lint.IsArgoOwner)
	return func(cluster string) bool {
		named := slices.ContainsFunc(destinations, func(name string) bool {
			return name == cluster || strings.HasPrefix(name, cluster+"/")
		})
		return len(destinations) == 0 || argo || cluster == "" || named
	}
}

// onlyGaps removes the warnings about objects that are complete, and names what an incomplete
// release was rendered without.
func onlyGaps(e *lint.Entry) {
	explains := func(f lint.Finding) bool { return f.Severity == finding.Error || f.Unchecked != "" }
	e.Hide(lint.ForValidate, func(_ int, f lint.Finding) bool { return !explains(f) && e.Document.Problem == nil })
	switch {
	case e.Release == nil, slices.ContainsFunc(e.Findings, explains):
	case e.Release.Rendered == nil:
		e.Add(finding.Fault{
			Severity: finding.Warning,
			Code:     finding.RenderSkipped,
			Field:    "spec",
			Message:  "not rendered",
			Notes:    []string{"portcullis validate says why"},
		})
	case len(e.Release.Missing) > 0:
		e.Add(finding.Fault{
			Severity: finding.Warning,
			Code:     finding.ReferenceMissing,
			Field:    "spec",
			Message: "rendered without the values of " + strings.Join(
				e.Release.Missing,
				", ",
			) + ", which are not known here",
		})
	}
}
