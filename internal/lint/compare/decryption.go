package compare

import (
	"bytes"
	"slices"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// editsDecryption reports whether the change gives a SOPS file other recipients, or a KSOPS generator another program. Either can stop
// a sync, and neither shows in an object.
func (f *fileChanges) editsDecryption(name string) bool {
	before, after := f.texts(name)
	if !bytes.Contains(before, []byte("sops")) || !bytes.Contains(after, []byte("sops")) {
		return false
	}
	return !slices.Equal(decryptionSettings(before), decryptionSettings(after))
}

func decryptionSettings(text []byte) []string {
	var out []string
	documents, _ := plainDocuments(text) // A build reports a file that is no YAML.
	for _, document := range documents {
		for _, root := range document.Content {
			out = append(out, recipients(build.NodeAt(root, "sops"))...)
			kind, function := build.NodeAt(root, "kind"), build.NodeAt(root, "metadata", "annotations", "config.kubernetes.io/function")
			if kind != nil && kind.Value == "ksops" && function != nil {
				out = append(out, function.Value)
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// recipients returns the names of the keys in the metadata of SOPS, which may be nil: those of age, PGP, AWS, GCP, Azure and Vault.
func recipients(node *nodes.Node) []string {
	if node == nil {
		return nil
	}
	var out []string
	for i, child := range node.Content {
		isValue := node.Kind == nodes.MappingNode && i%2 == 1
		if isValue && slices.Contains([]string{"recipient", "fp", "arn", "resource_id", "name", "key_name"}, node.Content[i-1].Value) {
			out = append(out, child.Value)
		}
		out = append(out, recipients(child)...)
	}
	return out
}
