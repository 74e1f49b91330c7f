package changechecks

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// placeChange is what a change does at one API server.
type placeChange struct {
	table *references.Table
	// changes are by both states of their object, and lost finds what the old states provided.
	changes map[*unstructured.Unstructured]*compare.Change
	lost    *references.Index
	// left are the old states, and namespaces those in which they are.
	left       []*compare.Change
	namespaces map[string]bool
	written    []writtenReference
	// addedServices have no old state.
	addedServices []*compare.Change
	// unchangedGaps are releases that are the same in both revisions and not rendered. They cannot
	// take over a removed object.
	unchangedGaps references.Gaps
	// nodes are the objects of the new revision.
	nodes         []*compare.Node
	before, after *crosscheck.Cluster
}

// changedPlaces returns the places where an object is removed, is changed in a way that others may
// notice, or gets a reference.
func changedPlaces(ctx context.Context, c *compare.Comparison) []*placeChange {
	var out []*placeChange
	places := map[compare.APIServer]*placeChange{}
	tables := map[string]*references.Table{}
	tableOf := func(n *compare.Node) *references.Table {
		if tables[n.Cluster()] == nil {
			tables[n.Cluster()] = c.Head.Options.Cluster(n.Cluster()).References()
		}
		return tables[n.Cluster()]
	}
	placeFor := func(n *compare.Node) *placeChange {
		at := n.APIServer()
		table := tableOf(n)
		if places[at] == nil {
			places[at] = &placeChange{
				table:      table,
				changes:    map[*unstructured.Unstructured]*compare.Change{},
				lost:       table.NewIndex(),
				namespaces: map[string]bool{},
			}
			out = append(out, places[at])
		}
		return places[at]
	}
	for _, ch := range c.Changes {
		if needs := newNeeds(tableOf(cmp.Or(ch.After, ch.Before)), ch); len(needs) > 0 {
			p := placeFor(ch.After)
			p.written = append(p.written, writtenReference{ch, needs})
			p.namespaces[ch.After.ID.Namespace] = true
		}
		if ch.Before == nil && ch.After.Kind == "Service" && ch.After.MayBeApplied() {
			p := placeFor(ch.After)
			p.addedServices = append(p.addedServices, ch)
			p.namespaces[ch.After.ID.Namespace] = true
		}

		noticed := ch.After == nil || slices.ContainsFunc(ch.Fields, mayBeReferredTo)
		if ch.Before == nil || !noticed || !ch.Before.MayBeApplied() {
			continue
		}

		n := ch.Before
		p := placeFor(ch.Before)
		p.lost.Add(n.Unstructured, n.ID.Namespace)
		p.left, p.changes[n.Unstructured], p.namespaces[n.ID.Namespace] = append(p.left, ch), ch, true
		if ch.After != nil {
			p.changes[ch.After.Unstructured] = ch
		}
	}

	if len(places) > 0 {
		addRevisions(ctx, c, places)
	}

	return out
}

// addRevisions gives each place its objects in both revisions.
func addRevisions(ctx context.Context, c *compare.Comparison, places map[compare.APIServer]*placeChange) {
	old := nodesAt(c.Base, places)
	next := nodesAt(c.Head, places)
	unrendered := map[compare.APIServer]references.Gaps{}
	for _, r := range c.Head.Releases {
		at := r.APIServer()
		switch p := places[at]; {
		case p == nil || r.Rendered != nil:
		case !r.HasSameInputs:
			unrendered[at] = append(unrendered[at], gapOf(r))
		case p.namespaces[r.Key.Namespace]:
			skipped := r.SkippedNodes(ctx)
			if len(skipped) == 0 {
				p.unchangedGaps = append(p.unchangedGaps, gapOf(r))
			}
			old[at], next[at] = append(old[at], skipped...), append(next[at], skipped...)
		}
	}

	for at, p := range places {
		p.nodes, p.before = next[at], p.cluster(old[at], nil)
		p.after = p.cluster(next[at], unrendered[at])
	}
}

func gapOf(r *compare.ReleaseNode) *references.Gap {
	return references.ReleaseGap(
		r.Resource.String(),
		r.Key.Namespace,
		[]string{r.Key.Name, r.ChartName()},
		r.Effective.Values(),
	)
}

// mayBeReferredTo is false for what changes in most upgrades and means nothing to other objects.
func mayBeReferredTo(f diff.Field) bool {
	edited := f.Before != nil && f.After != nil
	content := len(f.Path) > 0 && slices.Contains([]string{"data", "stringData", "binaryData"}, f.Path[0])
	routine := content ||
		slices.Contains(
			[]string{"image", "helm.sh/chart", "chart", "app.kubernetes.io/version", "version", "tag"},
			f.Key(),
		)
	return !edited || !routine
}

func nodesAt(s *compare.Side, places map[compare.APIServer]*placeChange) map[compare.APIServer][]*compare.Node {
	out := map[compare.APIServer][]*compare.Node{}
	for _, n := range s.Nodes {
		if at := n.APIServer(); places[at] != nil && n.MayBeApplied() {
			out[at] = append(out[at], n)
		}
	}
	return out
}

func (p *placeChange) cluster(nodes []*compare.Node, gaps references.Gaps) *crosscheck.Cluster {
	input := crosscheck.Input{
		Table:    p.table,
		Complete: true,
		Gaps:     gaps,
		Before:   p.before,
		Objects:  make([]crosscheck.Object, len(nodes)),
	}
	for i, n := range nodes {
		input.Objects[i] = crosscheck.Object{
			Unstructured: n.Unstructured,
			Namespace:    lint.NamespaceOf(n.Unstructured, ""),
		}
	}

	return crosscheck.New(input)
}

// changeRemoving returns the change that takes an object away, or nil if the base did not have it or the new
// revision still does.
func (p *placeChange) changeRemoving(id object.ID) *compare.Change {
	if p.after.Has(id) {
		return nil
	}
	for _, provided := range p.lost.Find(id) {
		// Only a Service certainly comes from the operator whose pattern it matches.
		certain := !provided.IsPattern() || id.Kind == "Service"
		if certain && provided.By != nil {
			return p.changes[provided.By]
		}
	}
	return nil
}
