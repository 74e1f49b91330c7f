package compare

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// place is equal for objects on one API server. Unlike a cluster, it joins the sources of all Applications that deploy there.
type place struct{ scope, destination string }

func (n *node) place() place {
	at := place{n.scope(), n.destination()}
	for owner := range n.owner.chain() {
		at.destination = cmp.Or(at.destination, owner.text("spec", "kubeConfig", "secretRef", "name"), owner.text("spec", "kubeConfig", "configMapRef", "name"))
	}
	return at
}

// placeChange is what a change does at one place.
type placeChange struct {
	table *references.Table
	// changes are by both states of their object, and lost finds what the old states provided.
	changes map[*unstructured.Unstructured]*change
	lost    *references.Index
	// left are the old states, and namespaces those in which they are.
	left       []*change
	namespaces map[string]bool
	// nodes are the objects of the new revision.
	nodes         []*node
	before, after *crosscheck.Cluster
}

// changedPlaces returns the places where an object is removed, or changed in a way that others may notice.
func (c *Comparison) changedPlaces(ctx context.Context) []*placeChange {
	var out []*placeChange
	places := map[place]*placeChange{}
	for _, ch := range c.changes {
		if ch.before == nil || ch.after != nil && !slices.ContainsFunc(ch.fields, mayBeReferredTo) || !ch.before.isApplied() {
			continue
		}
		n, at := ch.before, ch.before.place()
		if places[at] == nil {
			table := c.head.Options.Cluster(n.cluster()).References()
			places[at] = &placeChange{table: table, changes: map[*unstructured.Unstructured]*change{}, lost: table.NewIndex(), namespaces: map[string]bool{}}
			out = append(out, places[at])
		}
		p := places[at]
		p.lost.Add(n.Unstructured, n.id.namespace)
		p.left, p.changes[n.Unstructured], p.namespaces[n.id.namespace] = append(p.left, ch), ch, true
		if ch.after != nil {
			p.changes[ch.after.Unstructured] = ch
		}
	}
	if len(places) == 0 {
		return nil
	}
	old, next, unrendered := c.base.nodesAt(places), c.head.nodesAt(places), map[place][]crosscheck.Unrendered{}
	for _, r := range c.head.releases {
		at := (&node{entry: r.entry, side: c.head, owner: r.resource}).place()
		switch p := places[at]; {
		case p == nil || r.Rendered != nil:
		case !r.same:
			unrendered[at] = append(unrendered[at], crosscheck.Unrendered{Namespace: r.Key.Namespace, Names: []string{r.Key.Name, r.chartName()}, Values: r.Effective.Values()})
		case p.namespaces[r.Key.Namespace]:
			skipped := r.skippedNodes(ctx)
			old[at], next[at] = append(old[at], skipped...), append(next[at], skipped...)
		}
	}
	for at, p := range places {
		p.nodes, p.before, p.after = next[at], p.cluster(old[at], nil), p.cluster(next[at], unrendered[at])
	}
	return out
}

// mayBeReferredTo is false for what changes in most upgrades and means nothing to other objects.
func mayBeReferredTo(f diff.Field) bool {
	edited := f.Before != nil && f.After != nil
	content := len(f.Path) > 0 && slices.Contains([]string{"data", "stringData", "binaryData"}, f.Path[0])
	return !edited || !content && !slices.Contains([]string{"image", "helm.sh/chart", "chart", "app.kubernetes.io/version", "version", "tag"}, f.Key())
}

// isApplied is false for a leftover file in a repository that says what it applies, and for the defaults of a chart that nothing installs.
func (n *node) isApplied() bool {
	switch {
	case n.implied || n.entry.Guessed():
		return false
	case n.release != nil:
		return n.release.Applier != chartcheck.Kustomize // Its names are not final.
	}
	return lint.Layout{}.Applies(n.entry) && (n.owner != nil || n.entry.Document.Built != nil || !n.side.appliedByFlux())
}

func (s *side) nodesAt(places map[place]*placeChange) map[place][]*node {
	out := map[place][]*node{}
	for _, n := range s.nodes {
		if at := n.place(); places[at] != nil && n.isApplied() {
			out[at] = append(out[at], n)
		}
	}
	return out
}

// skippedNodes renders an unchanged release whose cluster the change does not reach. Each object is its own twin.
func (r *release) skippedNodes(ctx context.Context) []*node {
	if r.entry.Guessed() || r.Applier == chartcheck.Kustomize {
		return nil
	}
	rendered := r.RenderSkipped(ctx)
	if rendered == nil {
		return nil
	}
	nodes := r.nodesOf(rendered)
	for _, n := range nodes {
		n.side, n.twin = r.resource.side, n
	}
	return nodes
}

func (p *placeChange) cluster(nodes []*node, unrendered []crosscheck.Unrendered) *crosscheck.Cluster {
	input := crosscheck.Input{Table: p.table, Complete: true, Unrendered: unrendered, Objects: make([]crosscheck.Object, len(nodes))}
	for i, n := range nodes {
		input.Objects[i] = crosscheck.Object{Unstructured: n.Unstructured, Namespace: lint.NamespaceOf(n.Unstructured, "")}
	}
	return crosscheck.New(input)
}

// loser returns the change that takes an object away, or nil if the base did not have it or the new revision still does.
func (p *placeChange) loser(id references.ID) *change {
	if p.after.Has(id) {
		return nil
	}
	for _, provided := range p.lost.Find(id) {
		// Only a Service certainly comes from the operator whose pattern it matches.
		if provided.By != nil && (!provided.Pattern() || id.Kind == "Service") {
			return p.changes[provided.By]
		}
	}
	return nil
}
