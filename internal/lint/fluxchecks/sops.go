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

// Decryption reports the SOPS-encrypted manifests that their Kustomization will not decrypt. Either the whole
// Kustomization then fails, or the ciphertext reaches the cluster. The check needs no key.
func Decryption(_ context.Context, cluster *lint.Cluster) error {
	for _, owner := range cluster.Owners.All {
		if owner.Kind != flux.KindKustomization {
			continue
		}

		manifests := slices.DeleteFunc(slices.Clone(owner.Objects), func(obj lint.Object) bool {
			return !isBuiltManifest(obj) || isMeantToStayEncrypted(obj)
		})

		if owner.Spec("decryption") == nil {
			reportMissingDecryption(owner, manifests)
		} else {
			reportUndecryptableValues(owner, manifests)
			reportEncryptedConfigMaps(owner, manifests)
		}
	}

	return nil
}

// isMeantToStayEncrypted reports whether an operator decrypts an object in the cluster, or the object opts out.
func isMeantToStayEncrypted(obj lint.Object) bool {
	return obj.GetKind() == "SopsSecret" || !flux.AllowsDecryption(obj.Unstructured)
}

// reportMissingDecryption reports the encrypted manifests of a Kustomization that has no spec.decryption.
// Flux refuses an encrypted Secret manifest, and sends any other ciphertext to the cluster.
func reportMissingDecryption(kustomization *lint.Owner, manifests []lint.Object) {
	var refused, sentEncrypted []lint.Object
	for _, obj := range manifests {
		doc := obj.Entry.Document
		isSecret := deploy.KindOf(obj.Unstructured) == "Secret"

		switch {
		case doc.Built.Encrypted && isSecret:
			refused = append(refused, obj)
		case doc.Built.Encrypted:
			sentEncrypted = append(sentEncrypted, obj)
		case isSecret && hasSettledKustomization(obj) && containsCiphertext(doc.Data):
			sentEncrypted = append(sentEncrypted, obj) // A secretGenerator has read an encrypted file.
		}
	}

	const remedy = "set spec.decryption of the Kustomization"
	reportOnce(kustomization, refused, objectcheck.Problem{
		Code:   finding.ManifestInvalid,
		Rule:   fmt.Sprintf("is encrypted with SOPS, so %s, which does not decrypt, applies nothing", kustomization),
		Remedy: remedy,
	})
	reportOnce(kustomization, sentEncrypted, objectcheck.Problem{
		Severity: finding.Warning,
		Code:     finding.ManifestInvalid,
		Rule:     sentEncryptedRule(kustomization),
		Remedy:   remedy,
	})
}

func containsCiphertext(data map[string]string) bool {
	for _, value := range data {
		if flux.HasCiphertext(value) {
			return true
		}
	}
	return false
}

// reportUndecryptableValues reports the encrypted files that were edited without SOPS, such as by adding a plain value.
func reportUndecryptableValues(kustomization *lint.Owner, manifests []lint.Object) {
	for _, obj := range manifests {
		path := obj.Entry.Document.Built.Undecryptable
		if path == nil {
			continue
		}

		rule := fmt.Sprintf("is a plain or incomplete value in the encrypted part of a SOPS file, "+
			"so %s cannot decrypt it and applies nothing", kustomization)
		problem := objectcheck.Problem{
			Code:   finding.ManifestInvalid,
			Path:   path,
			Local:  true,
			Rule:   rule,
			Remedy: "restore the file, and add the value with sops edit",
		}
		obj.Report(lowerIfUncertain(kustomization, obj, problem))
	}
}

// reportEncryptedConfigMaps warns of the ConfigMaps that contain a whole SOPS file.
// Flux decrypts the input files of a secretGenerator, but not those of a configMapGenerator.
func reportEncryptedConfigMaps(kustomization *lint.Owner, manifests []lint.Object) {
	for _, obj := range manifests {
		doc := obj.Entry.Document
		if deploy.KindOf(obj.Unstructured) != "ConfigMap" || doc.Built.Encrypted {
			continue
		}

		if key, found := findSOPSFile(doc.Data); found {
			obj.Report(objectcheck.Problem{
				Severity: finding.Warning,
				Code:     finding.ManifestInvalid,
				Path:     values.Path{"data", key},
				Local:    true,
				Rule:     sentEncryptedRule(kustomization),
				Remedy:   "read the file with a secretGenerator, unless the program decrypts it itself",
			})
		}
	}
}

// findSOPSFile returns the first key of a ConfigMap that holds the MAC which SOPS adds to every encrypted file.
func findSOPSFile(data map[string]string) (string, bool) {
	for _, key := range slices.Sorted(maps.Keys(data)) {
		if !flux.HasCiphertext(data[key]) {
			continue
		}
		if key == "sops_mac" {
			return key, true // Each line of an env file becomes a key of its own.
		}

		content, _ := values.Decode([]byte(data[key])) // Text that is not a YAML map has no sops.mac.
		if values.At(content, "sops", "mac") != nil {
			return key, true
		}
	}

	return "", false
}

func sentEncryptedRule(kustomization *lint.Owner) string {
	return fmt.Sprintf("is encrypted with SOPS, and %s sends it to the cluster without decrypting it", kustomization)
}
