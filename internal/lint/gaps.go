package lint

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Gap is a part of a cluster that has no entry in it: a build that failed, or a release that the
// files do not assign to a cluster.
type Gap struct {
	*references.Gap
	// APIServer names the API server that gets its objects, unless it is Anywhere.
	APIServer string
	Anywhere  bool
	// Applier is the resource that applies it, if one is known.
	Applier object.ID
}

// addGaps adds those of the cluster and of its entries that reach an API server.
func (x *Index) addGaps(at *APIServer) {
	c := x.cluster
	x.owners = map[*references.Gap]*Owner{}
	add := func(g *references.Gap, owner *Owner) {
		x.Gaps = append(x.Gaps, g)
		x.owners[g] = owner
	}
	for _, e := range c.Entries {
		r := e.Release
		switch {
		case r != nil && c.APIServerOfRelease(e) == at && (r.Rendered == nil || len(r.Missing) > 0):
			add(releaseGap(e), c.Owners.OfRelease(e))
		case c.APIServerOfDocument(e) == at && c.isUnread(e.Document):
			add(documentGap(e.Document), c.Owners.OfDocument(e))
		}
	}

	owners := map[object.ID]*Owner{}
	for _, o := range c.Owners.All {
		owners[references.IDOf(o.Object.Unstructured, "")] = o
	}

	for _, g := range c.Gaps {
		if g.Anywhere || c.Snapshot.Cluster(c.Name).APIServer(g.APIServer) == at.Name {
			add(g.Gap, owners[g.Applier])
		}
	}
}

// isUnread reports whether a document is meant for the cluster and was not understood. Builds and
// other tools have a Gap instead.
func (c *Cluster) isUnread(d *repo.Document) bool {
	if d.Problem == nil || d.FailedBuild != "" || d.OtherRelease != nil {
		return false
	}
	standsAlone := !c.Layout.Managed && !IsSample(d.File)
	return d.Built != nil || d.AppliedBy() != nil || standsAlone
}

func documentGap(d *repo.Document) *references.Gap {
	if d.Problem.Unchecked != repo.CauseOtherTool {
		return &references.Gap{Owner: d.Problem.File}
	}
	spec := d.Object["spec"]
	namespace := cmp.Or(values.StringAt(spec, "targetNamespace"), d.GetNamespace())
	names := []string{d.GetName(), path.Base(values.StringAt(spec, "chart"))}
	return references.ReleaseGap(object.RefOf(&d.Unstructured).String(), namespace, names, d.Object)
}

// releaseGap has no values for a release that is rendered without some of them.
func releaseGap(e *Entry) *references.Gap {
	r := e.Release
	installer := e.Installer()
	names := []string{r.Key.Name, installer.GetName()}
	if r.GitOps != nil {
		names = append(names, r.GitOps.Chart.Name)
	}
	var settings any
	if r.Rendered == nil {
		settings = []any{r.Effective.Values(), installer.Object["spec"]}
	}
	return references.ReleaseGap(
		object.RefOf(installer).String(),
		cmp.Or(r.Key.Namespace, e.Object.GetNamespace()),
		names,
		settings,
	)
}

// OwnerOf returns the owner that applies a gap, or nil.
func (x *Index) OwnerOf(g *references.Gap) *Owner { return x.owners[g] }

// GapMayProvide reports whether a gap may have a missing object, in spite of some evidence, and notes that for the summary.
func (x *Index) GapMayProvide(id object.ID, against references.Evidence) bool {
	g := x.Gaps.FindPossibleProvider(id, against)
	if g != nil {
		x.cluster.RecordGapAssumption(g, id.String())
	}
	return g != nil
}

// assumptions has, for the owner of each gap, what a finding would be about without it.
type assumptions struct {
	sync.Mutex
	of map[string][]string
}

// RecordGapAssumption notes that something is not reported because a gap may provide it. It is safe for concurrent use.
func (c *Cluster) RecordGapAssumption(g *references.Gap, what string) {
	c.assumed.Lock()
	defer c.assumed.Unlock()
	if c.assumed.of == nil {
		c.assumed.of = map[string][]string{}
	}
	c.assumed.of[g.Owner] = append(c.assumed.of[g.Owner], what)
}

// GapNotes has a line for each gap that hides a finding.
func (c *Cluster) GapNotes() []string {
	const listed = 5
	if len(c.assumed.of) == 0 {
		return nil
	}
	out := make([]string, 0, len(c.assumed.of))
	for _, owner := range slices.Sorted(maps.Keys(c.assumed.of)) {
		hidden := finding.List(slices.Compact(slices.Sorted(slices.Values(c.assumed.of[owner]))), listed)
		out = append(out, fmt.Sprintf("assumed to come from %s, whose objects are not all known: %s", owner, hidden))
	}
	return out
}
