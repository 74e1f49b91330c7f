package changechecks

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const kindSealedSecret deploy.Kind = "SealedSecret.bitnami.com"

// minSealedLength is the length below which a value of a SealedSecret counts as a placeholder.
const minSealedLength = 32

// ciphertext is a value that Sealed Secrets or SOPS has encrypted.
type ciphertext struct {
	text string
	// scope is the location to which the encryption binds the value, as a message names it.
	// For a SealedSecret, that is by default its namespace and name. For SOPS, it is the path of keys to the value.
	scope string
	// path is the field that holds a SOPS value. It is nil for a SealedSecret.
	path values.Path
}

// checkMovedCiphertexts reports encrypted values that the change moves or copies without encrypting them again,
// for example by renaming a SealedSecret. A value can be decrypted in at most one of the two locations.
// The finding is a warning, because the new location may be the right one.
func checkMovedCiphertexts(ctx context.Context, comparison *compare.Comparison) []Finding {
	oldScopesByText := map[string][]string{}
	for _, node := range comparison.Base.Nodes {
		for _, value := range ciphertextsOf(node) {
			oldScopesByText[value.text] = append(oldScopesByText[value.text], value.scope)
		}
	}

	var findings []Finding
	for _, change := range comparison.Changes {
		for _, value := range ciphertextsOf(change.After) {
			oldScopes := oldScopesByText[value.text]
			if len(oldScopes) == 0 || slices.Contains(oldScopes, value.scope) {
				continue
			}

			fault := movedCiphertextFault(change.After.Kind, oldScopes[0], value.scope)
			edit := editCausingPaths(ctx, comparison, change, value.path)
			certainty := compare.CertainUnless("the change repairs an earlier move")
			findings = append(findings, objectFinding(change.After, edit, fault, certainty))
			break // One finding per object is enough.
		}
	}

	return findings
}

func movedCiphertextFault(kind deploy.Kind, oldScope, newScope string) finding.Fault {
	if kind == kindSealedSecret {
		return finding.Fault{
			Code:    finding.ManifestInvalid,
			Message: "its data was sealed for " + oldScope + ", so it cannot be decrypted and no Secret is made",
			Remedy:  "seal the values again with kubeseal, for " + newScope,
		}
	}

	return finding.Fault{
		Code:    finding.ManifestInvalid,
		Message: fmt.Sprintf("SOPS encrypted the value of %s for %s, so it cannot be decrypted", newScope, oldScope),
		Remedy:  "restore the file, and make the change with sops edit",
	}
}

// ciphertextsOf returns the encrypted values of an object that a cluster may get. The node may be nil.
func ciphertextsOf(node *compare.Node) []ciphertext {
	if node == nil {
		return nil
	}

	built := node.Entry.Document.Built
	isSOPSManifest := built != nil && built.Encrypted && node.Release == nil
	switch {
	case isSOPSManifest && node.MayBeApplied():
		return sopsCiphertexts(node)
	case node.Kind == kindSealedSecret && node.MayBeApplied():
		return sealedCiphertexts(node)
	default:
		return nil
	}
}

func sopsCiphertexts(manifest *compare.Node) []ciphertext {
	encrypted := flux.Ciphertexts(manifest.Object)

	ciphertexts := make([]ciphertext, len(encrypted))
	for i, value := range encrypted {
		ciphertexts[i] = ciphertext{text: value.Text, scope: strings.Join(value.Keys, "."), path: value.Path}
	}

	return ciphertexts
}

// sealedCiphertexts returns the values of a SealedSecret, or nil if its namespace or name is not known.
func sealedCiphertexts(secret *compare.Node) []ciphertext {
	if secret.ID.Namespace == "" || secret.HasPlaceholder(secret.ID) {
		return nil
	}

	data, _ := secret.ValueAt("spec", "encryptedData").(map[string]any)

	var ciphertexts []ciphertext
	for _, key := range slices.Sorted(maps.Keys(data)) {
		text, _ := data[key].(string)
		if len(text) >= minSealedLength && !secret.HasPlaceholder(text) {
			ciphertexts = append(ciphertexts, ciphertext{text: text, scope: sealingScope(secret)})
		}
	}

	return ciphertexts
}

// sealingScope names the scope for which the controller decrypts a SealedSecret.
func sealingScope(secret *compare.Node) string {
	switch {
	case deploy.Annotation(secret.Unstructured, "sealedsecrets.bitnami.com/cluster-wide") == "true":
		return "the scope cluster-wide"
	case deploy.Annotation(secret.Unstructured, "sealedsecrets.bitnami.com/namespace-wide") == "true":
		return fmt.Sprintf("the scope namespace-wide in %q", secret.ID.Namespace)
	default:
		return fmt.Sprintf("%q", secret.ID.Namespace+"/"+secret.ID.Name)
	}
}
