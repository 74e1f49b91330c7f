package fluxchecks

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// renamedNamespace is a Namespace that is applied under another name than its file has.
type renamedNamespace struct {
	// applied is the Namespace with its new name.
	applied     lint.Object
	writtenName string
	// position is the location of writtenName.
	position repo.Position
}

// RenamedNamespaces warns of a Namespace that spec.targetNamespace of its Kustomization renames.
// Kustomize gives that name to every Namespace of a build, so the namespace in the file is never created.
func RenamedNamespaces(_ context.Context, cluster *lint.Cluster) error {
	for _, server := range cluster.APIServers {
		var renames []renamedNamespace
		countByWrittenName := map[string]int{}
		for _, obj := range server.Objects {
			if rename, found := findRenamedNamespace(obj); found {
				renames = append(renames, rename)
				countByWrittenName[rename.writtenName]++
			}
		}

		for _, rename := range renames {
			// A Namespace that several Kustomizations rename is a deliberate template.
			if countByWrittenName[rename.writtenName] == 1 {
				reportRenamedNamespace(rename)
			}
		}
	}

	return nil
}

// findRenamedNamespace recognizes a Namespace manifest with a real name that its Kustomization has replaced.
func findRenamedNamespace(obj lint.Object) (renamedNamespace, bool) {
	isNamespaceManifest := !obj.Rendered && obj.GetKind() == "Namespace" && obj.GetAPIVersion() == "v1"
	if !isNamespaceManifest || obj.Owner == nil {
		return renamedNamespace{}, false
	}

	targetNamespace := values.StringAt(obj.Owner.Object, "spec", "targetNamespace")
	if targetNamespace != obj.GetName() || values.Unknown(targetNamespace) {
		return renamedNamespace{}, false
	}

	writtenName, position := obj.Entry.Document.WrittenNamespace()
	if writtenName == targetNamespace || isPlaceholderName(writtenName) {
		return renamedNamespace{}, false
	}

	return renamedNamespace{applied: obj, writtenName: writtenName, position: position}, true
}

// isPlaceholderName reports whether a name is meant to be replaced, because it says so or is not valid for a Namespace.
func isPlaceholderName(name string) bool {
	switch name {
	case "not-used", "unused", "placeholder", "namespace", "changeme", "change-me", "replace-me", "dummy":
		return true
	default:
		return len(validation.IsDNS1123Label(name)) > 0
	}
}

func reportRenamedNamespace(rename renamedNamespace) {
	namespace := rename.applied
	kustomization := namespace.Owner

	message := fmt.Sprintf("spec.targetNamespace of Kustomization %s/%s renames %q to %q, "+
		"so it owns that namespace and does not create this one",
		kustomization.GetNamespace(), kustomization.GetName(), rename.writtenName, namespace.GetName())

	// If the user only moved the manifest, the Kustomization would prune the target namespace.
	createBoth := finding.Fix{
		When: fmt.Sprintf("to create %q too", rename.writtenName),
		Do:   "add a second Namespace to a Kustomization without targetNamespace",
	}
	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.NamespaceRenamed,
		Field:    "metadata.name",
		Message:  message,
		Remedy:   fmt.Sprintf("name it %q", namespace.GetName()),
		Fixes:    []finding.Fix{createBoth},
	}

	namespace.Entry.State = lint.Checked
	namespace.Entry.AddAt(repo.Located{Position: rename.position, Fault: fault})
}
