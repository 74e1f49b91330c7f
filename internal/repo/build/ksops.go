package build

import (
	"slices"
	"strconv"

	nodes "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
)

// annotationBehavior makes the output of a generator plugin merge into an existing object, or replace it.
const annotationBehavior = "kustomize.config.k8s.io/behavior"

// CauseKSOPS is the Skipped.Cause of a KSOPS generator with a file whose objects cannot be identified.
const CauseKSOPS = "file of KSOPS not readable"

// ksopsGenerator is the configuration of KSOPS, a Kustomize plugin that decrypts SOPS files.
//
// The plugin is never run. SOPS usually leaves kinds, names and keys readable,
// so the build can contain the same objects with their values still encrypted.
type ksopsGenerator struct {
	// Files are encrypted manifests.
	Files []string `json:"files"`
	// SecretFrom lists the Secrets that are generated from other encrypted files.
	SecretFrom []ksopsSecret `json:"secretFrom"`
}

// ksopsSecret is an entry of secretFrom.
type ksopsSecret struct {
	Metadata    types.ObjectMeta `json:"metadata"`
	Type        string           `json:"type"`
	Files       []string         `json:"files"`
	BinaryFiles []string         `json:"binaryFiles"`
	Envs        []string         `json:"envs"`
}

// readsKSOPS replaces an entry of "generators" with the objects that KSOPS would generate, and returns false
// for any other plugin. The documents are the entry's configuration, and file holds them unless they are inline.
// The plugin argument describes the entry in case it has to be reported as not checked.
func (w *rewriter) readsKSOPS(entryIndex int, plugin Skipped, file string, documents []*nodes.Node) bool {
	generator, ok := parseKSOPS(documents)
	if !ok {
		return false
	}

	f := w.folder
	if file != "" {
		f.reads = append(f.reads, file)
	}

	field := []string{"generators", strconv.Itoa(entryIndex)}
	position := w.written(field...).position()
	plugin.File = position.File
	plugin.Line = position.Line
	f.ksops = append(f.ksops, plugin)
	f.secretPlugins = append(f.secretPlugins, plugin.Name)

	opaqueBefore := len(f.opaque)
	for _, name := range generator.Files {
		w.addKSOPSFile(name, field)
	}
	for _, secret := range generator.SecretFrom {
		w.addKSOPSSecret(secret)
	}

	if len(f.opaque) > opaqueBefore {
		plugin.Reason = "one of its files is no SOPS file with a plain kind and name"
		plugin.Remedy = remedyEncrypted
		plugin.Cause = CauseKSOPS
		w.skip(plugin, field...)
	}
	return true
}

// parseKSOPS merges the documents into one configuration. It returns false unless all are valid for KSOPS.
func parseKSOPS(documents []*nodes.Node) (ksopsGenerator, bool) {
	if !areKSOPS(documents) {
		return ksopsGenerator{}, false
	}

	var merged ksopsGenerator
	for _, document := range documents {
		object, err := plainObject(document)
		if err != nil {
			return ksopsGenerator{}, false
		}

		var generator ksopsGenerator
		if err := convert(object, &generator); err != nil {
			return ksopsGenerator{}, false
		}
		if generator.Files == nil && generator.SecretFrom == nil {
			return ksopsGenerator{}, false
		}

		merged.Files = append(merged.Files, generator.Files...)
		merged.SecretFrom = append(merged.SecretFrom, generator.SecretFrom...)
	}
	return merged, true
}

// areKSOPS reports whether there are documents, and all of them configure KSOPS.
func areKSOPS(documents []*nodes.Node) bool {
	isKSOPS := func(document *nodes.Node) bool { return text(document, "kind") == "ksops" }
	return len(documents) > 0 && every(documents, isKSOPS)
}

// addKSOPSFile adds an encrypted manifest as a resource, or as a patch if it modifies existing objects.
// A file that mixes both, or whose objects cannot be identified, is left out and recorded as opaque.
func (w *rewriter) addKSOPSFile(name string, field []string) {
	f := w.folder
	fullPath, ok := resolve(f.dir, name)
	if !ok || !w.repository.isFile(fullPath) {
		w.missing("file", name, field...)
		return
	}

	source, err := w.parsed(fullPath)
	if err != nil {
		w.unparsed(fullPath, err, field...)
		return
	}

	documents := source.roots()
	isReadable := source.hasOnlyResources() && every(documents, isSOPSWithPlainIdentity)
	switch {
	case isReadable && !slices.ContainsFunc(documents, modifiesExistingObject):
		w.add(copyPath(repositoryRoot, fullPath), source, asResource)
	case isReadable && every(documents, modifiesExistingObject):
		w.patch(types.Patch{Path: name}, field...)
	default:
		f.reads = append(f.reads, fullPath)
		f.opaque = append(f.opaque, fullPath)
		f.unread = append(f.unread, source.digest)
	}
}

// isSOPSWithPlainIdentity reports whether a document is encrypted with SOPS, but still shows which object it is.
func isSOPSWithPlainIdentity(document *nodes.Node) bool {
	if NodeAt(document, "sops") == nil || hasEncryptedTarget(document) {
		return false
	}

	namespace := text(document, "metadata", "namespace")
	name := text(document, "metadata", "name")
	behavior := text(document, "metadata", "annotations", annotationBehavior)
	return !flux.HasCiphertext(namespace + name + behavior)
}

// modifiesExistingObject reports whether a document becomes a patch. The behavior "replace" is treated as "merge".
func modifiesExistingObject(document *nodes.Node) bool {
	behavior := text(document, "metadata", "annotations", annotationBehavior)
	return behavior == "merge" || behavior == "replace"
}

// addKSOPSSecret adds an entry of secretFrom as an ordinary secretGenerator.
func (w *rewriter) addKSOPSSecret(secret ksopsSecret) {
	metadata := secret.Metadata
	args := types.GeneratorArgs{
		Name:        metadata.Name,
		Namespace:   metadata.Namespace,
		Behavior:    metadata.Annotations[annotationBehavior],
		FileSources: slices.Concat(secret.Files, secret.BinaryFiles),
		EnvSources:  secret.Envs,
		Options: &types.GeneratorOptions{
			Labels:      metadata.Labels,
			Annotations: metadata.Annotations,
			// The real hash is computed from the decrypted values, which are not known.
			DisableNameSuffixHash: true,
		},
	}

	k := &w.folder.kustomization
	w.generator(&args.KvPairSources, "secretGenerator", strconv.Itoa(len(k.SecretGenerator)))
	k.SecretGenerator = append(k.SecretGenerator, types.SecretArgs{GeneratorArgs: args, Type: secret.Type})
}

// skipKSOPS reports the KSOPS generators in the build of a Flux Kustomization as not checked. Flux runs no plugins.
func (r *run) skipKSOPS(build folderBuild) {
	for _, f := range build.folders {
		for _, generator := range f.ksops {
			r.reportOmittedPart(build, f, generator)
		}
	}
}
