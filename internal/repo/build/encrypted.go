package build

import (
	"fmt"
	"maps"
	"slices"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file handles inputs that are encrypted with SOPS. The checker has no keys, so it works out whether
// the controller will decrypt an input. If so, the hidden content counts as not checked. If not, that is an error.

const (
	causeEncrypted      = "kind encrypted with SOPS"
	remedyEncrypted     = "encrypt only the secret values, with encrypted_regex in .sops.yaml"
	remedyDecrypt       = "set spec.decryption of the Kustomization"
	messageNotDecrypted = "the file is encrypted with SOPS and is not decrypted, so nothing is applied"
)

// encryptedEnv is an encrypted env file of a secretGenerator.
type encryptedEnv struct {
	// path is the file's path in the in-memory copy that Kustomize reads.
	path string
	// text is the content as written, including the metadata of SOPS.
	text []byte
}

// encryptedPatch is a patch that the build leaves out, because the kind of its target is encrypted.
type encryptedPatch struct {
	source *file
	// field is the field of the kustomization file that lists the patch, such as "patches".
	field string
}

// checkFluxDecryption reports the inputs that a Flux Kustomization leaves encrypted.
// It returns the build as Flux would see it, which may be a failed one.
func (r *run) checkFluxDecryption(build folderBuild, kustomization *fluxKustomization) folderBuild {
	if kustomization.isSuspended() {
		return build
	}
	if !kustomization.hasDecryption() {
		return r.checkWithoutDecryption(build, kustomization.name(), remedyDecrypt)
	}

	// Flux decrypts the files under "patches", but not those under the deprecated patch fields.
	decrypted := map[string]bool{}
	for _, f := range build.folders {
		for _, patch := range f.encryptedPatches {
			if patch.field == "patches" {
				decrypted[patch.source.name] = true
			}
		}
	}

	const remedy = "list it under patches, where Flux decrypts it"
	return r.reportEncryptedPatches(build, kustomization.name(), remedy, decrypted)
}

// checkWithoutDecryption reports the encrypted patches of a build whose controller decrypts nothing.
// It returns a failed build if Kustomize refuses the env files in their encrypted form.
func (r *run) checkWithoutDecryption(build folderBuild, buildName, remedy string) folderBuild {
	build = r.reportEncryptedPatches(build, buildName, remedy, nil)

	hasEncryptedEnvs := func(f *folder) bool { return len(f.encryptedEnvs) > 0 }
	if !slices.ContainsFunc(build.folders, hasEncryptedEnvs) {
		return build
	}

	// The first build assumed decryption and left out the metadata of SOPS. Repeat it with the real files.
	folders := make([]*folder, len(build.folders))
	for i, f := range build.folders {
		folders[i] = f.clone()
		for _, env := range f.encryptedEnvs {
			folders[i].copied[env.path] = fixed(env.text, env.text)
		}
	}

	if _, err := r.repository.cache.buildAsWritten(folders); err != nil {
		err = fmt.Errorf("%w; its env files are encrypted with SOPS and are not decrypted; %s", err, remedy)
		return folderBuild{root: build.root, folders: folders, inputs: build.inputs, err: err}
	}
	return build
}

// reportEncryptedPatches reports each encrypted patch that is not among the decrypted files as an error.
// The returned build no longer lists those patches as skipped, so that they are not reported twice.
func (r *run) reportEncryptedPatches(
	build folderBuild,
	buildName, remedy string,
	decrypted map[string]bool,
) folderBuild {
	build.folders = slices.Clone(build.folders) // Other Kustomizations and Applications share the build.

	for i, f := range build.folders {
		for _, patch := range f.encryptedPatches {
			file := patch.source.name
			if decrypted[file] {
				continue
			}
			r.reportProblem(Problem{File: file, Line: 1, Name: buildName, Message: messageNotDecrypted, Remedy: remedy})

			isThisPatch := func(skipped Skipped) bool { return skipped == skippedEncryptedFile(file) }
			updated := build.folders[i].clone()
			updated.skipped = slices.DeleteFunc(updated.skipped, isThisPatch)
			build.folders[i] = updated
		}
	}

	return build
}

// reportEncryptedKind reports a resource whose kind is encrypted. It is an error if the Kustomization
// certainly fails to decrypt the resource. Otherwise the file is reported as not checked.
func (r *run) reportEncryptedKind(resource Resource, kustomization *fluxKustomization) {
	file := resource.positionAt().File

	canDecrypt := kustomization.hasDecryption() && resource.Undecryptable == nil
	if canDecrypt || !resource.Settled || kustomization.isSuspended() {
		r.reportSkipped(skippedEncryptedFile(file))
		return
	}

	problem := Problem{File: file, Line: 1, Name: resource.BuiltBy}
	if kustomization.hasDecryption() {
		const format = "%s is a plain or incomplete value in the encrypted part of a SOPS file, so nothing is applied"
		problem.Message = fmt.Sprintf(format, resource.Undecryptable)
		problem.Remedy = remedyEncrypted
	} else {
		problem.Message = messageNotDecrypted
		problem.Remedy = remedyDecrypt
	}
	r.reportProblem(problem)
}

// pluginMayDecrypt reports whether Argo CD may build a source with a plugin, such as KSOPS, that decrypts files.
func (r *run) pluginMayDecrypt(build folderBuild) bool {
	if r.objects.sopsPlugin {
		return true
	}

	isPlugin := func(skipped Skipped) bool { return skipped.Cause == causePlugin }
	return slices.ContainsFunc(build.folders, func(f *folder) bool {
		return len(f.ksops) > 0 || slices.ContainsFunc(f.skipped, isPlugin)
	})
}

// findEncryptedValuesPatch returns the name of an encrypted patch that may set chart values of a resource, or "".
func (r *run) findEncryptedValuesPatch(build folderBuild, resource Resource) string {
	setsValues := func(document *nodes.Node) bool { return maySetValues(document, resource.Object) }

	for _, f := range build.folders {
		for _, patch := range f.encryptedPatches {
			if slices.ContainsFunc(patch.source.roots(), setsValues) && r.mayPatchResource(f, build, resource) {
				return patch.source.label
			}
		}
	}
	return ""
}

// maySetValues reports whether an encrypted patch may set chart values of a HelmRelease or Application.
// It goes by the keys of the patch, such as spec.values, because SOPS does not encrypt keys.
func maySetValues(patch *nodes.Node, object map[string]any) bool {
	var specFields []string
	switch deploy.KindIn(object) { //nolint:exhaustive // Any kind may occur.
	case flux.KindHelmRelease:
		specFields = []string{"values", "valuesFrom"}
	case argocd.KindApplication:
		specFields = []string{"source", "sources"}
	default:
		return false
	}

	patchesConfigMapOrSecret := NodeAt(patch, "data") != nil || NodeAt(patch, "stringData") != nil
	if patchesConfigMapOrSecret {
		return values.At(object, "spec", "valuesFrom") != nil
	}

	return slices.ContainsFunc(specFields, func(field string) bool { return NodeAt(patch, "spec", field) != nil })
}

// mayPatchResource reports whether the patches of a folder can reach a resource of the build.
// They cannot if only unrelated folders list the resource's file.
func (r *run) mayPatchResource(f *folder, build folderBuild, resource Resource) bool {
	if f == build.folders[0] || f.isComponent() {
		return true
	}

	file := resource.positionAt("kind").File
	listsFile := func(other *folder) bool { return slices.Contains(other.entries, file) }
	included, _ := r.closure(f) // The build has succeeded, so this cannot fail.
	return slices.ContainsFunc(included, listsFile) || !slices.ContainsFunc(build.folders, listsFile)
}

// withoutSOPSMetadata returns a resource without the field "sops", which decryption removes.
func (r *run) withoutSOPSMetadata(resource shared) shared {
	if _, isEncrypted := resource.object["sops"]; !isEncrypted {
		return resource
	}

	object := maps.Clone(resource.object)
	delete(object, "sops")
	return r.repository.cache.share(object)
}

// hasEncryptedKind reports whether SOPS has encrypted the apiVersion or kind of an object.
// Flux builds such an object as it is, and decrypts the result.
func hasEncryptedKind(object map[string]any) bool {
	if object["sops"] == nil {
		return false
	}
	return flux.HasCiphertext(values.StringAt(object, "apiVersion") + values.StringAt(object, "kind"))
}

// hasEncryptedTarget reports whether SOPS has encrypted the apiVersion or kind of a patch.
// Flux decrypts patches before the build.
func hasEncryptedTarget(patch *nodes.Node) bool {
	return flux.HasCiphertext(text(patch, "apiVersion") + text(patch, "kind"))
}

// skippedEncryptedFile describes a manifest or patch that is not checked, because its kind is encrypted.
func skippedEncryptedFile(name string) Skipped {
	return Skipped{
		File:   name,
		Line:   1,
		Name:   name,
		Reason: "SOPS has encrypted its apiVersion or kind",
		Cause:  causeEncrypted,
		Remedy: remedyEncrypted,
	}
}

func (k *fluxKustomization) hasDecryption() bool {
	return values.At(k.resource.Object, "spec", "decryption") != nil
}

func (k *fluxKustomization) isSuspended() bool {
	return values.At(k.resource.Object, "spec", "suspend") == true
}
