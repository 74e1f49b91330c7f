package changechecks

import (
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// correctedNamespaceCondition recognizes a change that only corrects a typo in the name of a Namespace: the other
// objects of the base already use the new name, and none uses the old name. The deleted Namespace is then probably
// empty, so the function returns an "unless" clause that lowers its loss to a warning. Otherwise it returns "".
func correctedNamespaceCondition(deleted *compare.Node) string {
	if deleted.Kind != deploy.KindNamespace {
		return ""
	}

	replacement := deleted.ReplacementResource()
	if replacement == nil {
		return ""
	}
	if isNamespaceUsed(deleted.ID.Name, deleted) || !isNamespaceUsed(replacement.ID.Name, deleted) {
		return ""
	}

	// Both limits on wrong letters are tried, because the higher limit only applies to longer names.
	newName := references.NewName(replacement.ID.Name)
	oldName := references.NewName(deleted.ID.Name)
	isTypo := newName.IsMisspellingOf(oldName, 1) || newName.IsMisspellingOf(oldName, references.MaxEdits)
	if !isTypo {
		return "" // Another repository may fill a Namespace that has an unrelated name.
	}

	return "it is empty, as the files suggest"
}

// isNamespaceUsed reports whether an object is in a namespace, or has its name in any field.
// It searches the revision of the deleted Namespace, apart from that Namespace itself.
func isNamespaceUsed(name string, deleted *compare.Node) bool {
	equalsName := func(_ values.Path, value any) bool { return value == name }

	for _, node := range deleted.Side.Nodes {
		if node.ID == deleted.ID {
			continue
		}
		if node.ID.Namespace == name || values.Any(node.Object, nil, equalsName) {
			return true
		}
	}

	return false
}
