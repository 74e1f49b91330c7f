package changechecks

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// correctedNamespaceCondition returns the condition under which nothing is lost with a Namespace that the
// base does not use, and that gets the name which the base does use. It is empty for any other
// object.
func correctedNamespaceCondition(n *compare.Node) string {
	if n.Kind != deploy.KindNamespace {
		return ""
	}

	next := n.ReplacementResource()
	if next == nil || isNamedBeside(n, n.ID.Name) || !isNamedBeside(n, next.ID.Name) {
		return ""
	}

	right := references.NewName(next.ID.Name)
	wrong := references.NewName(n.ID.Name)
	isMisspelt := right.Misspells(wrong, 1) || right.Misspells(wrong, references.MaxEdits)
	if !isMisspelt { // Another repository may fill a Namespace with a name of its own.
		return ""
	}

	return "it is empty, as the files suggest"
}

// isNamedBeside reports whether another object of a node's revision lies in a namespace or has its name in any field.
func isNamedBeside(n *compare.Node, namespace string) bool {
	isName := func(_ values.Path, value any) bool { return value == namespace }
	return slices.ContainsFunc(n.Side.Nodes, func(other *compare.Node) bool {
		usesNamespace := other.ID.Namespace == namespace || values.Any(other.Object, nil, isName)
		return other.ID != n.ID && usesNamespace
	})
}
