package checks

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// fluxNode is a HelmRelease or a Flux Kustomization. Each depends only on its own kind.
type fluxNode struct{ scope, kind, namespace, name string }

func (n fluxNode) String() string { return n.namespace + "/" + n.name }

// dependencyGraph holds the dependsOn list of each node.
type dependencyGraph map[fluxNode][]fluxNode

// nodeOf returns false for an object of another kind.
func nodeOf(o lint.Object) (node fluxNode, needs []fluxNode, ok bool) {
	if !lint.IsGitOps(o.Unstructured) || (o.GetKind() != "HelmRelease" && o.GetKind() != "Kustomization") {
		return fluxNode{}, nil, false
	}
	node = fluxNode{o.Entry.Scope(), o.GetKind(), lint.NamespaceOf(o.Unstructured, ""), o.GetName()}
	if o.Rendered {
		node.namespace = lint.NamespaceOf(o.Unstructured, o.Entry.Release.Key.Namespace)
	}
	for _, ref := range values.MapsAt(o.Object, "spec", "dependsOn") {
		needed := fluxNode{node.scope, node.kind, cmp.Or(values.StringAt(ref, "namespace"), node.namespace), values.StringAt(ref, "name")}
		if ref["readyExpr"] != nil || ref["kind"] != nil { // It does not wait for Ready, or not for this kind.
			needed.name = ""
		}
		needs = append(needs, needed)
	}
	return node, needs, true
}

// dependencies reports dependsOn entries that can never become ready.
func dependencies(_ context.Context, c *lint.Cluster) error {
	for _, at := range c.Sites {
		graph := dependencyGraph{}
		for _, o := range at.Objects {
			if node, needs, ok := nodeOf(o); ok {
				graph[node] = needs
			}
		}
		for _, o := range at.Objects {
			node, needs, _ := nodeOf(o)
			for i, needed := range needs {
				p, found := graph.problem(node, needed, c.Complete && o.Entry.Applier() != nil)
				p.Path = []string{"spec", "dependsOn", strconv.Itoa(i)}
				if found {
					o.Report(p)
				}
			}
		}
	}
	return nil
}

// problem reports a missing name only in a complete cluster, or where a namesake shows what was meant.
func (g dependencyGraph) problem(node, needed fluxNode, complete bool) (objectcheck.Problem, bool) {
	if needed.name == "" || values.Unknown(needed.String()) {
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
