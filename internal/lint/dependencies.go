package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// fluxNode is a HelmRelease or a Flux Kustomization. Each depends only on its own kind.
type fluxNode struct{ scope, kind, namespace, name string }

func (n fluxNode) String() string { return n.namespace + "/" + n.name }

// dependencyGraph holds the dependsOn list of each node.
type dependencyGraph map[fluxNode][]fluxNode

// nodeOf returns false for an object of another kind.
func nodeOf(o applied) (node fluxNode, needs []fluxNode, ok bool) {
	if !isGitOps(o.Unstructured) || (o.GetKind() != "HelmRelease" && o.GetKind() != "Kustomization") {
		return fluxNode{}, nil, false
	}
	node = fluxNode{scope(o.entry), o.GetKind(), namespaceOf(o.Unstructured, ""), o.GetName()}
	if o.rendered {
		node.namespace = namespaceOf(o.Unstructured, o.entry.Release.Key.Namespace)
	}
	for _, ref := range mapsAt(o.Object, "spec", "dependsOn") {
		needed := fluxNode{node.scope, node.kind, cmp.Or(values.StringAt(ref, "namespace"), node.namespace), values.StringAt(ref, "name")}
		if ref["readyExpr"] != nil || ref["kind"] != nil { // It does not wait for Ready, or not for this kind.
			needed.name = ""
		}
		needs = append(needs, needed)
	}
	return node, needs, true
}

// checkDependencies reports dependsOn entries that can never become ready.
func (inv *inventory) checkDependencies() {
	complete := inv.complete()
	for _, at := range inv.sites {
		graph := dependencyGraph{}
		for _, o := range at.objects {
			if node, needs, ok := nodeOf(o); ok {
				graph[node] = needs
			}
		}
		for _, o := range at.objects {
			node, needs, _ := nodeOf(o)
			for i, needed := range needs {
				p, found := graph.problem(node, needed, complete && applierOf(o.entry.Document) != nil)
				p.Path = []string{"spec", "dependsOn", strconv.Itoa(i)}
				if found {
					o.report(p)
				}
			}
		}
	}
}

// complete reports whether the entries hold every document of the cluster, and every part of it was built.
func (inv *inventory) complete() bool {
	checked := map[*repo.Document]bool{}
	for _, e := range inv.Entries {
		checked[e.Document] = true
	}
	return len(inv.Entries) > 0 && !slices.ContainsFunc(inv.Entries[0].snapshot.Documents, func(d *repo.Document) bool {
		return (d.Cluster == inv.Name && d.ChartFolder == "" && !checked[d]) || (d.Problem != nil && (d.Cluster == inv.Name || d.Cluster == ""))
	})
}

func (o applied) report(p objectcheck.Problem) {
	if r := o.entry.Release; o.rendered {
		o.entry.addRendered(r.Check.FaultOf(o.Unstructured, p, *r.Rendered))
		return
	}
	o.entry.Skipped = false
	o.entry.Add(p.Fault(o.Unstructured))
}

// problem reports a missing name only in a complete cluster, or where a namesake shows what was meant.
func (g dependencyGraph) problem(node, needed fluxNode, complete bool) (objectcheck.Problem, bool) {
	if needed.name == "" || (objectcheck.Target{}).Unresolved(needed.String()) {
		return objectcheck.Problem{}, false
	}
	if _, exists := g[needed]; exists {
		way := g.way(needed, node, map[fluxNode]bool{})
		return objectcheck.Problem{
			Code: finding.DependencyCycle, Rule: fmt.Sprintf("forms a cycle that never becomes ready: %s -> %s", node, strings.Join(way, " -> ")),
		}, way != nil
	}
	p := objectcheck.Problem{
		Severity: finding.Warning, Code: finding.DependencyMissing, Rule: fmt.Sprintf("waits for %s %s, which this cluster does not define", needed.kind, needed),
	}
	for other := range g {
		switch {
		case other.name != needed.name || other.scope != needed.scope || other == node:
		case other.kind == needed.kind:
			p.Note = max(p.Note, "there is one in namespace "+other.namespace)
		case complete:
			p.Note = max(p.Note, fmt.Sprintf("a %s cannot depend on %s %s", node.kind, other.kind, other))
		}
	}
	return p, complete || p.Note != ""
}

// way returns the nodes that lead from one to another, or nil.
func (g dependencyGraph) way(from, to fluxNode, seen map[fluxNode]bool) []string {
	if from == to {
		return []string{to.String()}
	}
	if seen[from] {
		return nil
	}
	seen[from] = true
	for _, next := range g[from] {
		if rest := g.way(next, to, seen); rest != nil {
			return slices.Insert(rest, 0, from.String())
		}
	}
	return nil
}
