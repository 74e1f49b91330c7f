package changechecks

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

const sealedSecret deploy.Kind = "SealedSecret.bitnami.com"

// movedSealedSecrets reports a ciphertext that the change puts under another namespace, name or scope. Those are part of the
// encryption, so it decrypts under one of the two at most. It is a warning because the change may repair the base.
func movedSealedSecrets(ctx context.Context, c *compare.Comparison) []Finding {
	holders := map[string][]*compare.Node{}
	for _, n := range c.Base.Nodes {
		for _, text := range ciphertexts(n) {
			holders[text] = append(holders[text], n)
		}
	}
	var out []Finding
	for _, ch := range c.Changes {
		n := ch.After
		if n == nil {
			continue
		}
		for _, text := range ciphertexts(n) {
			fits := func(old *compare.Node) bool { return sealedFor(old) == sealedFor(n) }
			if len(holders[text]) == 0 || slices.ContainsFunc(holders[text], fits) {
				continue
			}
			var field *diff.Field
			if len(ch.Fields) > 0 && ch.Before != nil {
				field = &ch.Fields[0]
			}
			out = append(out, harm(n, c.Causes(ctx, ch, field)[0], finding.Fault{
				Code:    finding.ManifestInvalid,
				Message: fmt.Sprintf("its data was sealed for %s, so it cannot be decrypted and no Secret is made", sealedFor(holders[text][0])),
				Remedy:  "seal the values again with kubeseal, for " + sealedFor(n),
			}, "the change repairs an earlier move"))
			break
		}
	}
	return out
}

// ciphertexts returns none for a SealedSecret whose place is not known.
func ciphertexts(n *compare.Node) []string {
	const shortest = 32 // Anything shorter stands in for a value.
	if n.Kind != sealedSecret || !isApplied(n) || n.ID.Namespace == "" || n.Placeholder(n.ID) {
		return nil
	}
	data, _ := n.Value("spec", "encryptedData").(map[string]any)
	var out []string
	for _, key := range slices.Sorted(maps.Keys(data)) {
		if text, _ := data[key].(string); len(text) >= shortest && !n.Placeholder(text) {
			out = append(out, text)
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
