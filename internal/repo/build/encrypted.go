package build

import (
	"fmt"
	"slices"

	nodes "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	causeEncrypted  = "kind encrypted with SOPS"
	remedyEncrypted = "encrypt only the secret values, with encrypted_regex in .sops.yaml"
	remedyDecrypt   = "set spec.decryption of the Kustomization"
	notDecrypted    = "the file is encrypted with SOPS and is not decrypted, so nothing is applied"
)

// hidesKind reports whether SOPS has encrypted what an object is. Flux builds it as it stands, and decrypts the result.
func hidesKind(object map[string]any) bool {
	return object["sops"] != nil &&
		flux.HasCiphertext(values.StringAt(object, "apiVersion")+values.StringAt(object, "kind"))
}

// hidesTarget reports whether SOPS has encrypted what a patch applies to. Flux decrypts a patch before the build.
func hidesTarget(patch *nodes.Node) bool {
	return flux.HasCiphertext(text(patch, "apiVersion") + text(patch, "kind"))
}

// encryptedFile is the gap of a file with such objects or patches.
func encryptedFile(name string) Skipped {
	return Skipped{
		File:   name,
		Line:   1,
		Name:   name,
		Reason: "SOPS has encrypted its apiVersion or kind",
		Cause:  causeEncrypted,
		Remedy: remedyEncrypted,
	}
}

// leaveEncrypted reports a resource of an unknown kind: as a fault if its Kustomization cannot
// decrypt it, and else as a gap.
func (r *run) leaveEncrypted(resource Resource, k *fluxKustomization) {
	file := resource.at().File
	spec := k.resource.Object["spec"]
	var fault, remedy string
	switch {
	case values.At(spec, "decryption") == nil:
		fault = notDecrypted
		remedy = remedyDecrypt
	case resource.Undecryptable != nil:
		fault = fmt.Sprintf(
			"%s is a plain or incomplete value in the encrypted part of a SOPS file, so nothing is applied",
			resource.Undecryptable,
		)
		remedy = remedyEncrypted
	}

	if fault == "" || !resource.Settled || values.At(spec, "suspend") == true {
		r.skip(encryptedFile(file))
		return
	}

	r.problem(Problem{File: file, Line: 1, Name: resource.BuiltBy, Message: fault, Remedy: remedy})
}

// encryptedEnv is an env file as it is written, with its path in the copy.
type encryptedEnv struct {
	path string
	text []byte
}

// encryptedPatch is a patch that hides its target, with the field of the kustomization file that lists it.
type encryptedPatch struct {
	source *file
	field  string
}

// decryptedByFlux returns a build with the faults of the inputs that its Kustomization leaves encrypted.
func (r *run) decryptedByFlux(b kustomized, k *fluxKustomization) kustomized {
	switch spec := k.resource.Object["spec"]; {
	case values.At(spec, "suspend") == true:
		return b
	case values.At(spec, "decryption") == nil:
		return r.undecrypted(b, k.name(), remedyDecrypt)
	}
	decrypted := map[string]bool{}
	for _, f := range b.folders {
		for _, patch := range f.encryptedPatches {
			decrypted[patch.source.name] = decrypted[patch.source.name] || patch.field == "patches"
		}
	}
	return r.refusePatches(b, k.name(), "list it under patches, where Flux decrypts it", decrypted)
}

// pluginMayDecrypt reports whether Argo CD may build a source with more than plain Kustomize, as it does with KSOPS.
func (r *run) pluginMayDecrypt(b kustomized) bool {
	return r.objects.sopsPlugin || slices.ContainsFunc(b.folders, func(f *folder) bool {
		return len(f.ksops) > 0 || slices.ContainsFunc(f.skipped, func(s Skipped) bool {
			return s.Cause == causePlugin
		})
	})
}

// undecrypted returns a build with the faults that it has if nothing decrypts its inputs.
func (r *run) undecrypted(b kustomized, name, remedy string) kustomized {
	b = r.refusePatches(b, name, remedy, nil)
	if !slices.ContainsFunc(b.folders, func(f *folder) bool { return len(f.encryptedEnvs) > 0 }) {
		return b
	}

	folders := make([]*folder, len(b.folders))
	for i, f := range b.folders {
		folders[i] = f.clone()
		for _, env := range f.encryptedEnvs {
			folders[i].copied[env.path] = fixed(env.text, env.text)
		}
	}

	if _, err := r.repository.cache.build(folders[0], folders, asWritten); err != nil {
		return kustomized{
			root:    b.root,
			folders: folders,
			inputs:  b.inputs,
			err:     fmt.Errorf("%w; its env files are encrypted with SOPS and are not decrypted; %s", err, remedy),
		}
	}

	return b
}

// refusePatches reports the encrypted patches of a build that are not decrypted, and returns the
// build without their gaps.
func (r *run) refusePatches(b kustomized, name, remedy string, decrypted map[string]bool) kustomized {
	b.folders = slices.Clone(b.folders) // Other appliers share the build.
	for i, f := range b.folders {
		for _, patch := range f.encryptedPatches {
			if file := patch.source.name; !decrypted[file] {
				r.problem(Problem{File: file, Line: 1, Name: name, Message: notDecrypted, Remedy: remedy})
				b.folders[i] = b.folders[i].clone()
				b.folders[i].skipped = slices.DeleteFunc(b.folders[i].skipped, func(s Skipped) bool {
					return s == encryptedFile(file)
				})
			}
		}
	}
	return b
}

// valuesPatch returns an encrypted patch of a build that may set chart values of a resource, or nothing.
func (r *run) valuesPatch(b kustomized, resource Resource) string {
	for _, f := range b.folders {
		for _, patch := range f.encryptedPatches {
			setsValues := slices.ContainsFunc(patch.source.roots(), func(root *nodes.Node) bool {
				return maySetValues(root, resource.Object)
			})
			if setsValues && r.mayPatch(f, b, resource) {
				return patch.source.label
			}
		}
	}
	return ""
}

// maySetValues goes by the keys of a patch, which SOPS leaves plain.
func maySetValues(patch *nodes.Node, object map[string]any) bool {
	var keys []string
	switch deploy.KindIn(object) { //nolint:exhaustive // any kind may occur
	case flux.KindHelmRelease:
		keys = []string{"values", "valuesFrom"}
	case argocd.KindApplication:
		keys = []string{"source", "sources"}
	default:
		return false
	}

	if NodeAt(patch, "data") != nil || NodeAt(patch, "stringData") != nil {
		return values.At(object, "spec", "valuesFrom") != nil
	}

	spec := NodeAt(patch, "spec")
	return spec != nil && slices.ContainsFunc(keys, func(key string) bool { return NodeAt(spec, key) != nil })
}

// mayPatch is false for a resource that only other folders of a build bring.
func (r *run) mayPatch(f *folder, b kustomized, resource Resource) bool {
	if f == b.folders[0] || f.kustomization.Kind == types.ComponentKind {
		return true
	}
	file := resource.at("kind").File
	lists := func(other *folder) bool { return slices.Contains(other.entries, file) }
	below, _ := r.closure(f) // The build has worked.
	return slices.ContainsFunc(below, lists) || !slices.ContainsFunc(b.folders, lists)
}
