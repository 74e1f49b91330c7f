package compare

import (
	"context"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops/applicationset"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// addFurtherUses adds a document once more for each further Application that applies it, since each makes an object of its own.
func (s *side) addFurtherUses(e *lint.Entry) {
	if tools.IsResource(&e.Document.Unstructured) {
		return // What it applies would have several owners of one name.
	}
	applied := []*build.Resource{e.Document.AppliedBy()}
	for _, use := range e.Uses() {
		if slices.Contains(applied, use.By) {
			continue
		}
		other := *e
		other.Document, applied = e.Document.AsAppliedBy(use.By), append(applied, use.By)
		n := s.addDocument(&other)
		n.entry = e
		s.setOwner(n, use.By, 0)
	}
}

// generatedBy returns the Applications of each ApplicationSet that both revisions have.
func (s *side) generatedBy() map[*node][]*node {
	out := map[*node][]*node{}
	for _, n := range s.nodes {
		if n.id.kind == kindApplication && n.ownedBy(kindApplicationSet) && n.owner.twin != nil {
			out[n.owner] = append(out[n.owner], n)
		}
	}
	return out
}

// markUnknownClusters marks the generated Applications that only seem to come or go, because a placeholder takes the place of known
// clusters or the other way round. Argo CD also deletes nothing from a cluster that is no longer registered.
func (s *side) markUnknownClusters() {
	for set, applications := range s.generatedBy() {
		if !applicationset.NeedsCluster(set.Object) || !slices.ContainsFunc(applications, func(n *node) bool { return n.twin == nil }) {
			continue
		}
		here, there := set.expansion(), set.twin.expansion()
		placeholdersGo := unknownClusters(here) > unknownClusters(there)
		for _, n := range applications {
			if n.twin == nil {
				n.unknown = n.unknown || placeholdersGo && standsForAny(n, here) || s.isBase && unregistered(n, set)
			}
		}
	}
}

// expansion returns what the node of an ApplicationSet generates.
func (n *node) expansion() applicationset.Expansion { return n.ownEntry().Generated() }

func (n *node) ownEntry() *lint.Entry {
	if len(n.checks) > 0 {
		return n.checks[0]
	}
	return n.entry
}

func unknownClusters(e applicationset.Expansion) int {
	return len(slices.DeleteFunc(slices.Clone(e.Unknown), func(field string) bool { return !strings.HasSuffix(field, ".clusters") }))
}

// standsForAny reports whether an Application is one that may not exist.
func standsForAny(application *node, in applicationset.Expansion) bool {
	for i, generated := range in.Applications {
		if values.StringAt(generated, "metadata", "name") == application.id.name {
			return in.Assumed[i]
		}
	}
	return true // Its name was inferred from a value file.
}

// unregistered reports whether the destination of an Application is a known cluster that the other revision of its set lacks.
func unregistered(application, set *node) bool {
	isDestination := func(c applicationset.Cluster) bool {
		return c.Server == application.text("spec", "destination", "server") || c.Name == application.text("spec", "destination", "name")
	}
	before, after := set.ownEntry().ArgoCDController().Clusters, set.twin.ownEntry().ArgoCDController().Clusters
	i := slices.IndexFunc(before, isDestination)
	switch {
	case i < 0 || slices.ContainsFunc(after, isDestination):
		return false
	case before[i].Server == argocd.LocalServer: // Argo CD always reaches its own cluster, but without any known one it may have a Secret elsewhere.
		return len(after) == 0
	}
	return true
}

// reportSelectors warns of an ApplicationSet that may select fewer of the clusters that only Argo CD knows.
func (c *Comparison) reportSelectors(context.Context) {
	generated := c.base.generatedBy()
	for _, set := range c.base.nodes {
		if set.id.kind != kindApplicationSet || set.twin == nil {
			continue
		}
		field := applicationset.Narrowed(set.Object, set.twin.Object)
		if field == "" || unknownClusters(set.expansion()) == 0 {
			continue
		}
		f := finding.Fault{
			Severity: finding.Warning, Code: finding.NotCompared,
			Message: "the set may select fewer clusters, which are not known, and Argo CD deletes the Application of each cluster that drops out",
			Remedy:  "list the clusters under argocd.clusters in .portcullis.yaml",
		}
		if applications := generated[set]; len(applications) > 0 && !treat(set.twin, applications[0]).prunes {
			continue
		}
		if lost := c.base.dataBelow(set); lost != nil {
			f.Code, f.Message = finding.DataLoss, f.Message+", with "+lost.String()+" and "+hazard.Data(lost.Unstructured)
		}
		e := set.twin.ownEntry()
		at := editAt(e.Locate(finding.Fault{Field: field}), false)
		at.origin.Field = field
		c.report(e, at, f)
	}
}

// dataBelow returns an object with data that is deleted with an Application of a set, or nil.
func (s *side) dataBelow(set *node) *node {
	for _, n := range s.nodes {
		if n.role == regular && n.owner != nil && n.owner.owner == set && hazard.Data(n.Unstructured) != "" && treat(n.owner, n).cascades {
			return n
		}
	}
	return nil
}
