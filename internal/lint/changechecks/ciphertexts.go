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

const sealedSecret deploy.Kind = "SealedSecret.bitnami.com"

// ciphertext is an encrypted value. Its label is a part of the encryption: the place of a
// SealedSecret, or the keys in a SOPS file.
type ciphertext struct {
	text, label string
	path        values.Path
}

// movedCiphertexts reports a value that the change puts under another label, since it decrypts
// under one of the two at most. It is a warning because the change may repair the base.
func movedCiphertexts(ctx context.Context, c *compare.Comparison) []Finding {
	labels := map[string][]string{}
	for _, n := range c.Base.Nodes {
		for _, old := range ciphertexts(n) {
			labels[old.text] = append(labels[old.text], old.label)
		}
	}

	var out []Finding
	for _, ch := range c.Changes {
		all := ciphertexts(ch.After)
		i := slices.IndexFunc(all, func(value ciphertext) bool {
			return len(labels[value.text]) > 0 && !slices.Contains(labels[value.text], value.label)
		})
		if i < 0 {
			continue
		}

		from := labels[all[i].text][0]
		f := finding.Fault{Code: finding.ManifestInvalid}
		if ch.After.Kind == sealedSecret {
			f.Message = fmt.Sprintf("its data was sealed for %s, so it cannot be decrypted and no Secret is made", from)
			f.Remedy = "seal the values again with kubeseal, for " + all[i].label
		} else {
			f.Message = fmt.Sprintf(
				"SOPS encrypted the value of %s for %s, so it cannot be decrypted",
				all[i].label,
				from,
			)
			f.Remedy = "restore the file, and make the change with sops edit"
		}

		out = append(out, objectFinding(ch.After, editCausingPaths(ctx, c, ch, all[i].path), f, compare.CertainUnless("the change repairs an earlier move")))
	}

	return out
}

// ciphertexts returns those of an object, which may be nil. A SealedSecret whose place is not known has none.
func ciphertexts(n *compare.Node) []ciphertext {
	if n == nil {
		return nil
	}

	var out []ciphertext
	if built := n.Entry.Document.Built; built != nil && built.Encrypted && n.Release == nil && n.MayBeApplied() {
		for _, value := range flux.Ciphertexts(n.Object) {
			out = append(out, ciphertext{value.Text, strings.Join(value.Keys, "."), value.Path})
		}
		return out
	}
	if n.Kind != sealedSecret || !n.MayBeApplied() || n.ID.Namespace == "" || n.HasPlaceholder(n.ID) {
		return nil
	}

	const shortest = 32 // Anything shorter stands in for a value.
	data, _ := n.ValueAt("spec", "encryptedData").(map[string]any)
	for _, key := range slices.Sorted(maps.Keys(data)) {
		if text, _ := data[key].(string); len(text) >= shortest && !n.HasPlaceholder(text) {
			out = append(out, ciphertext{text: text, label: sealedFor(n)})
		}
	}

	return out
}

// sealedFor names the place that the controller decrypts a SealedSecret for.
func sealedFor(n *compare.Node) string {
	switch {
	case deploy.Annotation(n.Unstructured, "sealedsecrets.bitnami.com/cluster-wide") == "true":
		return "the scope cluster-wide"
	case deploy.Annotation(n.Unstructured, "sealedsecrets.bitnami.com/namespace-wide") == "true":
		return fmt.Sprintf("the scope namespace-wide in %q", n.ID.Namespace)
	}
	return fmt.Sprintf("%q", n.ID.Namespace+"/"+n.ID.Name)
}
