package build

import (
	"fmt"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	causeEncrypted  = "kind encrypted with SOPS"
	remedyEncrypted = "encrypt only the secret values, with encrypted_regex in .sops.yaml"
)

// hidesKind reports whether SOPS has encrypted what an object is. Flux builds it as it stands, and decrypts the result.
func hidesKind(object map[string]any) bool {
	return object["sops"] != nil && flux.HasCiphertext(values.StringAt(object, "apiVersion")+values.StringAt(object, "kind"))
}

// hidesTarget reports whether SOPS has encrypted what a patch applies to. Flux decrypts a patch before the build.
func hidesTarget(patch *nodes.Node) bool {
	return flux.HasCiphertext(text(patch, "apiVersion") + text(patch, "kind"))
}

// encryptedFile is the gap of a file with such objects or patches.
func encryptedFile(name string) Skipped {
	return Skipped{File: name, Line: 1, Name: name, Reason: "SOPS has encrypted its apiVersion or kind", Cause: causeEncrypted, Remedy: remedyEncrypted}
}

// leaveEncrypted reports a resource of an unknown kind: as a fault if its Kustomization cannot decrypt it, and else as a gap.
func (r *run) leaveEncrypted(resource Resource, k *fluxKustomization) {
	file, spec := resource.at().File, k.resource.Object["spec"]
	var fault string
	switch {
	case values.At(spec, "decryption") == nil:
		fault = "the file is encrypted with SOPS and is not decrypted, so nothing is applied; set spec.decryption of the Kustomization"
	case resource.Undecryptable != nil:
		fault = fmt.Sprintf("%s is a plain or incomplete value in the encrypted part of a SOPS file, so nothing is applied; %s", resource.Undecryptable, remedyEncrypted)
	}
	if fault == "" || !resource.Settled || values.At(spec, "suspend") == true {
		r.skip(encryptedFile(file))
		return
	}
	r.problem(Problem{File: file, Line: 1, Name: resource.BuiltBy, Message: fault})
}
