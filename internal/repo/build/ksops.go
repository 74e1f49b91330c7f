package build

import (
	"slices"

	nodes "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
)

// annotationBehavior makes the output of a generator plugin merge into an object, or replace it.
const annotationBehavior = "kustomize.config.k8s.io/behavior"

// CauseKSOPS is the Skipped.Cause of a KSOPS generator with a file that does not show its objects.
const CauseKSOPS = "file of KSOPS not readable"

// ksopsGenerator is the configuration of KSOPS, which decrypts manifests, and makes Secrets of other encrypted files.
type ksopsGenerator struct {
	Files      []string      `json:"files"`
	SecretFrom []ksopsSecret `json:"secretFrom"`
}

type ksopsSecret struct {
	Metadata    types.ObjectMeta `json:"metadata"`
	Type        string           `json:"type"`
	Files       []string         `json:"files"`
	BinaryFiles []string         `json:"binaryFiles"`
	Envs        []string         `json:"envs"`
}

func areKSOPS(roots []*nodes.Node) bool {
	return len(roots) > 0 && every(roots, func(root *nodes.Node) bool { return text(root, "kind") == "ksops" })
}

// readsKSOPS replaces an entry of generators by what KSOPS makes of it, with the values still
// encrypted. Names get no hash, since that is one of the plain text. It is false for any other
// plugin.
func (w *rewriter) readsKSOPS(i int, plugin Skipped, file string, roots []*nodes.Node) bool {
	if !areKSOPS(roots) {
		return false
	}

	var all ksopsGenerator
	for _, root := range roots {
		var one ksopsGenerator
		object, err := plainObject(root)
		if err != nil || convert(object, &one) != nil || (one.Files == nil && one.SecretFrom == nil) {
			return false
		}
		all.Files, all.SecretFrom = append(all.Files, one.Files...), append(all.SecretFrom, one.SecretFrom...)
	}

	f := w.folder
	field := []string{"generators", index(i)}
	if file != "" {
		f.reads = append(f.reads, file)
	}

	at := w.written(field...).position()
	plugin.File = at.File
	plugin.Line = at.Line
	f.ksops, f.secretPlugins = append(f.ksops, plugin), append(f.secretPlugins, plugin.Name)

	known := len(f.opaque)
	for _, name := range all.Files {
		w.ksopsFile(name, field)
	}

	for _, secret := range all.SecretFrom {
		w.ksopsSecret(secret)
	}

	if len(f.opaque) > known {
		plugin.Reason = "one of its files is no SOPS file with a plain kind and name"
		plugin.Remedy = remedyEncrypted
		plugin.Cause = CauseKSOPS
		w.skip(plugin, field...)
	}

	return true
}

// ksopsFile adds an encrypted manifest. One that changes another object becomes a patch.
func (w *rewriter) ksopsFile(name string, field []string) {
	f := w.folder
	full, ok := resolve(f.dir, name)
	if !ok || !w.repository.isFile(full) {
		w.missing("file", name, field...)
		return
	}

	source, err := w.parsed(full)
	if err != nil {
		w.unparsed(full, err, field...)
		return
	}

	roots := source.roots()
	isReadable := source.hasOnlyResources() && every(roots, showsIdentity)
	switch {
	case isReadable && !slices.ContainsFunc(roots, changesOther):
		w.add(copyPath(repositoryRoot, full), source, asResource)
	case isReadable && every(roots, changesOther):
		w.patch(types.Patch{Path: name}, field...)
	default:
		f.reads, f.opaque = append(f.reads, full), append(f.opaque, full)
		f.unread = append(f.unread, source.digest)
	}
}

// showsIdentity reports whether a document is one of SOPS that says in plain text which object it is.
func showsIdentity(root *nodes.Node) bool {
	identity := text(
		root,
		"metadata",
		"namespace",
	) + text(
		root,
		"metadata",
		"name",
	) + text(
		root,
		"metadata",
		"annotations",
		annotationBehavior,
	)
	return NodeAt(root, "sops") != nil && !hidesTarget(root) && !flux.HasCiphertext(identity)
}

func changesOther(root *nodes.Node) bool {
	behavior := text(root, "metadata", "annotations", annotationBehavior)
	return behavior == "merge" || behavior == "replace"
}

// ksopsSecret adds an entry of secretFrom as a secretGenerator.
func (w *rewriter) ksopsSecret(secret ksopsSecret) {
	k := &w.folder.kustomization
	metadata := secret.Metadata
	args := types.GeneratorArgs{
		Name:      metadata.Name,
		Namespace: metadata.Namespace,
		Behavior:  metadata.Annotations[annotationBehavior],
		KvPairSources: types.KvPairSources{
			FileSources: slices.Concat(secret.Files, secret.BinaryFiles),
			EnvSources:  secret.Envs,
		},
		Options: &types.GeneratorOptions{
			Labels:                metadata.Labels,
			Annotations:           metadata.Annotations,
			DisableNameSuffixHash: true,
		},
	}
	w.generator(&args.KvPairSources, "secretGenerator", index(len(k.SecretGenerator)))
	k.SecretGenerator = append(k.SecretGenerator, types.SecretArgs{GeneratorArgs: args, Type: secret.Type})
}

// skipKSOPS names the KSOPS generators in a build of Flux, which runs no plugins.
func (r *run) skipKSOPS(b kustomized) {
	for _, f := range b.folders {
		for _, generator := range f.ksops {
			r.skipOrRefuse(b, f, generator)
		}
	}
}
