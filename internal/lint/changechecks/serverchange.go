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
)

// serverChange is the part of a change that goes to one API server, prepared for the checks of references.
// An object can only refer to objects of its own API server, and a repository may deploy to several.
type serverChange struct {
	// table knows which fields refer to other objects, and which objects a resource provides.
	table *references.Table

	// editsAndRemovals are the changes of existing objects that may break a reference.
	editsAndRemovals []*compare.Change
	// changeByObject finds each of editsAndRemovals by the old or the new state of its object.
	changeByObject map[*unstructured.Unstructured]*compare.Change
	// formerlyProvided has the objects that the old states of editsAndRemovals declare or create.
	formerlyProvided *references.Index
	// newReferences are the changes that make an object refer to further objects.
	newReferences []referenceAddition
	// addedServices are the changes that create a Service.
	addedServices []*compare.Change
	// namespaces has the namespaces of all these changes.
	namespaces map[string]bool

	// headNodes are all objects of the new revision.
	headNodes []*compare.Node
	// unchangedGaps stand for the unknown objects of releases that are unchanged and could not be rendered.
	// Such a release cannot take over a removed object.
	unchangedGaps references.Gaps
	// before resolves references in the base revision.
	before *crosscheck.Cluster
	// after resolves references in the new revision.
	after *crosscheck.Cluster
}

// groupChangesByServer returns a serverChange for each API server on which the change may break a reference.
func groupChangesByServer(ctx context.Context, comparison *compare.Comparison) []*serverChange {
	groups := serverGroups{
		comparison: comparison,
		byServer:   map[compare.APIServer]*serverChange{},
		tables:     map[string]*references.Table{},
	}
	for _, change := range comparison.Changes {
		groups.add(change)
	}

	if len(groups.ordered) > 0 {
		groups.loadObjects(ctx)
	}

	return groups.ordered
}

// serverGroups holds the state of groupChangesByServer.
type serverGroups struct {
	comparison *compare.Comparison
	byServer   map[compare.APIServer]*serverChange
	// ordered has the values of byServer in the order of their first change.
	ordered []*serverChange
	// tables caches the reference table of each cluster.
	tables map[string]*references.Table
}

// add records a change at its API server, if it matters to references.
func (g *serverGroups) add(change *compare.Change) {
	before := change.Before
	after := change.After

	table := g.tableFor(cmp.Or(after, before))
	if targets := addedTargets(table, change); len(targets) > 0 {
		server := g.serverFor(after)
		server.newReferences = append(server.newReferences, referenceAddition{change: change, targets: targets})
		server.namespaces[after.ID.Namespace] = true
	}

	if before == nil && after.Kind == "Service" && after.MayBeApplied() {
		server := g.serverFor(after)
		server.addedServices = append(server.addedServices, change)
		server.namespaces[after.ID.Namespace] = true
	}

	affectsOthers := after == nil || slices.ContainsFunc(change.Fields, mayBreakReference)
	if before != nil && affectsOthers && before.MayBeApplied() {
		g.serverFor(before).addEditOrRemoval(change)
	}
}

func (s *serverChange) addEditOrRemoval(change *compare.Change) {
	before := change.Before
	s.editsAndRemovals = append(s.editsAndRemovals, change)
	s.formerlyProvided.Add(before.Unstructured, before.ID.Namespace)
	s.namespaces[before.ID.Namespace] = true

	s.changeByObject[before.Unstructured] = change
	if change.After != nil {
		s.changeByObject[change.After.Unstructured] = change
	}
}

// serverFor returns the serverChange for the API server of an object, and creates it on first use.
func (g *serverGroups) serverFor(node *compare.Node) *serverChange {
	key := node.APIServer()
	if server, found := g.byServer[key]; found {
		return server
	}

	table := g.tableFor(node)
	server := &serverChange{
		table:            table,
		changeByObject:   map[*unstructured.Unstructured]*compare.Change{},
		formerlyProvided: table.NewIndex(),
		namespaces:       map[string]bool{},
	}
	g.byServer[key] = server
	g.ordered = append(g.ordered, server)

	return server
}

func (g *serverGroups) tableFor(node *compare.Node) *references.Table {
	cluster := node.Cluster()
	if g.tables[cluster] == nil {
		g.tables[cluster] = g.comparison.Head.Options.Cluster(cluster).References()
	}

	return g.tables[cluster]
}

// loadObjects gives each serverChange all objects of its API server, in both revisions.
func (g *serverGroups) loadObjects(ctx context.Context) {
	baseNodes := g.nodesByServer(g.comparison.Base)
	headNodes := g.nodesByServer(g.comparison.Head)

	changedGaps := map[compare.APIServer]references.Gaps{}
	for _, release := range g.comparison.Head.Releases {
		key := release.APIServer()
		server := g.byServer[key]
		if server == nil || release.Rendered != nil {
			continue
		}

		switch {
		case !release.HasSameInputs:
			changedGaps[key] = append(changedGaps[key], releaseGap(release))
		case server.namespaces[release.Key.Namespace]:
			// The render of an unchanged release may have been skipped, but its objects can refer to changed objects.
			nodes := release.SkippedNodes(ctx)
			if len(nodes) == 0 {
				server.unchangedGaps = append(server.unchangedGaps, releaseGap(release))
			}
			baseNodes[key] = append(baseNodes[key], nodes...)
			headNodes[key] = append(headNodes[key], nodes...)
		}
	}

	for key, server := range g.byServer {
		server.headNodes = headNodes[key]
		server.before = crosscheck.New(crosscheck.Input{
			Table:    server.table,
			Complete: true,
			Objects:  crosscheckObjects(baseNodes[key]),
		})
		server.after = crosscheck.New(crosscheck.Input{
			Table:    server.table,
			Complete: true,
			Objects:  crosscheckObjects(headNodes[key]),
			Gaps:     changedGaps[key],
			Before:   server.before,
		})
	}
}

// nodesByServer returns the objects that a revision may apply to each API server with a change.
func (g *serverGroups) nodesByServer(revision *compare.Side) map[compare.APIServer][]*compare.Node {
	nodes := map[compare.APIServer][]*compare.Node{}
	for _, node := range revision.Nodes {
		key := node.APIServer()
		if g.byServer[key] != nil && node.MayBeApplied() {
			nodes[key] = append(nodes[key], node)
		}
	}

	return nodes
}

func crosscheckObjects(nodes []*compare.Node) []crosscheck.Object {
	objects := make([]crosscheck.Object, len(nodes))
	for i, node := range nodes {
		namespace := lint.NamespaceOf(node.Unstructured, "")
		objects[i] = crosscheck.Object{Unstructured: node.Unstructured, Namespace: namespace}
	}

	return objects
}

// releaseGap describes the objects that a release may provide, although it was not rendered.
func releaseGap(release *compare.ReleaseNode) *references.Gap {
	names := []string{release.Key.Name, release.ChartName()}
	return references.ReleaseGap(release.Resource.String(), release.Key.Namespace, names, release.Effective.Values())
}

// mayBreakReference reports whether a changed field can matter to other objects. Any added or removed field can.
// The edits of most upgrades cannot: another image or version, or other content under the same key of a ConfigMap.
func mayBreakReference(field diff.Field) bool {
	if field.Before == nil || field.After == nil {
		return true
	}

	contentFields := []string{"data", "stringData", "binaryData"}
	if len(field.Path) > 0 && slices.Contains(contentFields, field.Path[0]) {
		return false
	}

	versionKeys := []string{"image", "helm.sh/chart", "chart", "app.kubernetes.io/version", "version", "tag"}
	return !slices.Contains(versionKeys, field.Key())
}
