package compare

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// failsBeforePruning reports whether a resource of a step stops before it prunes. Flux applies nothing if it cannot apply everything.
func (n *node) failsBeforePruning(ctx context.Context) bool {
	if r := n.onlyRelease(); r != nil && r.upgrade != nil && r.upgrade.err != nil {
		return true
	}
	for _, e := range n.checks {
		if e.Release != nil && e.Release.Rendered == nil || e.Release == nil && n.id.kind != kindKustomization && e.Refused() {
			return true
		}
	}
	if n.id.kind != kindKustomization {
		return false
	}
	return slices.ContainsFunc(n.children(), func(child *node) bool {
		if child.twin != nil && !treat(n, child).recreates && len(changeOf(child).fields) > 0 && refusedField(ctx, child.twin) != "" {
			return true
		}
		return child.lacksNamespace() || child.invalid()
	})
}

func (n *node) lacksNamespace() bool {
	known := apiserver.Knows(n.GroupVersionKind()) || n.id.kind == kindHelmRelease || n.id.kind == kindKustomization
	return known && n.id.namespace == "" && !object.LooksClusterScoped(n.Unstructured)
}

// invalid reports whether the API server refuses a written object.
func (n *node) invalid() bool {
	if n.entry.Literal() && values.HasVariable(n.id.namespace+n.id.name) {
		return true
	}
	for _, e := range n.checks {
		for _, f := range e.Findings {
			refused := f.Code == finding.ObjectInvalid || f.Code == finding.ManifestInvalid || f.Code == finding.KindUnknown
			if refused && f.Severity == finding.Error && (e.Release == nil || f.Object.Kind == n.GetKind()) {
				return true
			}
		}
	}
	return false
}

// undeclaredNamespace returns a namespace that a Kustomization of a step applies to, and that neither it nor this side shows to exist.
func (s *side) undeclaredNamespace(owner *node) string {
	if owner.id.kind != kindKustomization {
		return ""
	}
	for _, n := range owner.children() {
		name, id := n.id.namespace, identity{kind: "Namespace", name: n.id.namespace}
		if n.twin != nil || name == "" || isSystemNamespace(name) || len(s.named[id])+len(owner.side.named[id]) > 0 {
			continue
		}
		if !slices.ContainsFunc(s.nodes, func(other *node) bool { return other.id.namespace == name }) {
			return name
		}
	}
	return ""
}
