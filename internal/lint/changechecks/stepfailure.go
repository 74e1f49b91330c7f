package changechecks

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// failsBeforePruning reports whether a resource of a step stops before it prunes. Flux applies
// nothing if it cannot apply everything.
func failsBeforePruning(ctx context.Context, n *compare.Node) bool {
	if r := n.OnlyRelease(); r != nil && r.Upgrade != nil && r.Upgrade.Err != nil {
		return true
	}

	for _, e := range n.OwnEntries {
		notRendered := e.Release != nil && e.Release.Rendered == nil
		refused := e.Release == nil && n.Kind != flux.KindKustomization && e.HasError()
		if notRendered || refused {
			return true
		}
	}

	if n.Kind != flux.KindKustomization {
		return false
	}

	return slices.ContainsFunc(n.Children(), func(child *compare.Node) bool {
		if child.InOtherRevision != nil && !child.ApplyRule().RecreatesRefused && len(compare.ChangeOf(child).Fields) > 0 &&
			refusedField(ctx, child.InOtherRevision) != "" {
			return true
		}
		return lacksNamespace(child) || invalid(child)
	})
}

func lacksNamespace(n *compare.Node) bool {
	known := apiserver.IsBuiltIn(n.GroupVersionKind()) || n.Kind == flux.KindHelmRelease || n.Kind == flux.KindKustomization
	return known && n.ID.Namespace == "" && !object.LooksClusterScoped(n.Unstructured)
}

// invalid reports whether the API server refuses a written object.
func invalid(n *compare.Node) bool {
	if n.Entry.SkipsSubstitution() && values.HasVariable(n.ID.Namespace+n.ID.Name) {
		return true
	}
	for _, e := range n.OwnEntries {
		for _, f := range e.Findings {
			refused := f.Code == finding.ObjectInvalid || f.Code == finding.ManifestInvalid ||
				f.Code == finding.KindUnknown
			own := e.Release == nil || f.Object.Kind == n.GetKind()
			if refused && own && f.Severity == finding.Error {
				return true
			}
		}
	}
	return false
}

// undeclaredNamespace returns a namespace that a Kustomization of a step applies to, and that
// neither it nor this side shows to exist.
func undeclaredNamespace(s *compare.Side, owner *compare.Node) string {
	if owner.Kind != flux.KindKustomization {
		return ""
	}

	for _, n := range owner.Children() {
		name := n.ID.Namespace
		declared := len(s.Find(deploy.KindNamespace, "", name))+len(owner.Side.Find(deploy.KindNamespace, "", name)) > 0
		if n.InOtherRevision != nil || name == "" || compare.IsSystemNamespace(name) || declared {
			continue
		}
		if !slices.ContainsFunc(s.Nodes, func(other *compare.Node) bool { return other.ID.Namespace == name }) {
			return name
		}
	}

	return ""
}
