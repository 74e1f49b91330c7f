package fluxchecks

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Decryption reports what SOPS has encrypted and a Kustomization cannot decrypt, or does not try to.
func Decryption(_ context.Context, c *lint.Cluster) error {
	for _, k := range c.Owners.All {
		if k.Kind != flux.KindKustomization {
			continue
		}
		manifests := slices.DeleteFunc(slices.Clone(k.Objects), func(o lint.Object) bool {
			return o.Rendered || o.Entry.Document.Built == nil || decryptedElsewhere(o)
		})
		if k.Spec("decryption") == nil {
			reportNotDecrypted(k, manifests)
		} else {
			reportEditedByHand(k, manifests)
			reportEncryptedConfigMaps(k, manifests)
		}
	}

	return nil
}

// decryptedElsewhere reports whether an object is meant to reach the cluster encrypted.
func decryptedElsewhere(o lint.Object) bool {
	return o.GetKind() == "SopsSecret" || !flux.AllowsDecryption(o.Unstructured)
}

func reportEditedByHand(k *lint.Owner, manifests []lint.Object) {
	for _, o := range manifests {
		if path := o.Entry.Document.Built.Undecryptable; path != nil {
			o.Report(whenApplied(k, o, objectcheck.Problem{
				Code:  finding.ManifestInvalid,
				Path:  path,
				Local: true,
				Rule: fmt.Sprintf(
					"is a plain or incomplete value in the encrypted part of a SOPS file, so %s cannot decrypt it and applies nothing",
					k,
				),
				Remedy: "restore the file, and add the value with sops edit",
			}))
		}
	}
}

// reportEncryptedConfigMaps reports the whole SOPS files in ConfigMaps. Flux decrypts the inputs of
// a secretGenerator only.
func reportEncryptedConfigMaps(k *lint.Owner, manifests []lint.Object) {
	for _, o := range manifests {
		d := o.Entry.Document
		if deploy.KindOf(o.Unstructured) != "ConfigMap" || d.Built.Encrypted {
			continue
		}

		for _, key := range slices.Sorted(maps.Keys(d.Data)) {
			if !flux.HasCiphertext(d.Data[key]) {
				continue
			}

			content, _ := values.Decode([]byte(d.Data[key])) // An env file gives single values.
			if key == "sops_mac" || values.At(content, "sops", "mac") != nil {
				o.Report(objectcheck.Problem{
					Severity: finding.Warning,
					Code:     finding.ManifestInvalid,
					Path:     values.Path{"data", key},
					Local:    true,
					Rule: fmt.Sprintf(
						"is encrypted with SOPS, and %s sends it to the cluster without decrypting it",
						k,
					),
					Remedy: "read the file with a secretGenerator, unless the program decrypts it itself",
				})
				break
			}
		}
	}
}

func reportNotDecrypted(k *lint.Owner, manifests []lint.Object) {
	var refused, sent []lint.Object
	for _, o := range manifests {
		built := o.Entry.Document.Built
		isSecret := deploy.KindOf(o.Unstructured) == "Secret"
		switch {
		case built.Encrypted && isSecret:
			refused = append(refused, o)
		case built.Encrypted:
			sent = append(sent, o)
		case isSecret && built.Settled && slices.ContainsFunc(slices.Collect(maps.Values(o.Entry.Document.Data)), flux.HasCiphertext):
			sent = append(sent, o) // A secretGenerator has read an encrypted file.
		}
	}

	const decrypt = "set spec.decryption of the Kustomization"
	reportFirst(k, refused, objectcheck.Problem{
		Code:   finding.ManifestInvalid,
		Rule:   fmt.Sprintf("is encrypted with SOPS, so %s, which does not decrypt, applies nothing", k),
		Remedy: decrypt,
	})
	reportFirst(k, sent, objectcheck.Problem{
		Severity: finding.Warning,
		Code:     finding.ManifestInvalid,
		Remedy:   decrypt,
		Rule:     fmt.Sprintf("is encrypted with SOPS, and %s sends it to the cluster without decrypting it", k),
	})
}
