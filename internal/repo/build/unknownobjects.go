package build

import (
	"maps"
	"path"
	"slices"

	nodes "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Some objects of a build are unknown, such as the output of a plugin or of a remote base that was not fetched.
// They cannot be compared between revisions, so this file computes a digest of everything that can affect them.
// If the digest changes, the objects may have changed too.

// unknownKinds says which kinds the unknown objects can have.
type unknownKinds int

const (
	anyKind unknownKinds = iota
	onlySecrets
)

// skippedPartDigest returns a digest of all inputs from which the build in progress would make a skipped part.
func (r *run) skippedPartDigest(build folderBuild, f *folder, skipped Skipped) memo.Digest {
	// Neither of these adds objects that the build transforms.
	if skipped.Cause == causeStrayFile || skipped.Cause == causeEncrypted {
		return memo.Digest{}
	}

	kinds := anyKind
	if slices.Contains(f.secretPlugins, skipped.Name) {
		kinds = onlySecrets
	}

	inputs := []any{r.building.Inputs, f.unread, build.transformationsDigest(f, kinds)}
	if owner := r.building.Owner; owner != nil {
		inputs = append(inputs, owner.name(), deploy.RelevantSpec(owner.Object))
	}
	return memo.Sum(inputs...)
}

// transformationsDigest returns a digest of the settings that may transform the unknown objects of a folder.
// It only leaves out settings that cannot reach those objects, or whose effect shows in a known object.
func (b folderBuild) transformationsDigest(source *folder, kinds unknownKinds) memo.Digest {
	folders := b.foldersTransforming(source)

	var inputs []any
	for _, f := range folders {
		for _, patch := range f.kustomization.Patches {
			content := f.copied[patch.Path].text
			if kinds.mayMatch(patch.Target) && !b.patchesOnlyKnownObjects(patch, content) {
				inputs = append(inputs, patch.Target, patch.Options, content)
			}
		}

		for _, name := range f.settingsFiles() {
			inputs = append(inputs, f.copied[name].text)
		}

		if settings := f.transformerSettings(kinds); hasSettings(&settings) {
			inputs = append(inputs, settings)
		}
	}

	// Any known object may be the source of a copied value.
	if slices.ContainsFunc(folders, (*folder).copiesValues) {
		for _, known := range b.resources {
			inputs = append(inputs, known.encoded)
		}
	}

	return memo.Sum(inputs...)
}

// mayMatch reports whether the target of a patch may select an object of these kinds.
func (k unknownKinds) mayMatch(selector *types.Selector) bool {
	return k == anyKind || selector == nil || selector.Kind == "" || selector.Kind == "Secret"
}

// settingsFiles returns the files that configure the transformers of the folder.
func (f *folder) settingsFiles() []string {
	k := &f.kustomization
	files := slices.Concat(k.Transformers, k.Configurations, k.Crds, []string{k.OpenAPI["path"]})
	for _, replacement := range k.Replacements {
		files = append(files, replacement.Path)
	}
	return slices.DeleteFunc(files, func(name string) bool { return name == "" })
}

// transformerSettings returns the folder's kustomization, reduced to settings such as namespace and labels.
func (f *folder) transformerSettings(kinds unknownKinds) types.Kustomization {
	settings := f.kustomization
	settings.TypeMeta = types.TypeMeta{}
	settings.MetaData = nil
	settings.BuildMetadata = nil

	// These fields add other objects or folders.
	settings.Resources = nil
	settings.Components = nil
	settings.ConfigMapGenerator = nil
	settings.SecretGenerator = nil
	settings.GeneratorOptions = nil

	// These fields name files, whose content is hashed instead.
	settings.Patches = nil
	settings.Transformers = nil

	if kinds == onlySecrets {
		settings.Images = nil
		settings.Replicas = nil
	}
	return settings
}

// copiesValues reports whether the folder copies values from one object to another.
func (f *folder) copiesValues() bool {
	hasVars := len(f.kustomization.Vars) > 0 //nolint:staticcheck // Many repositories still use vars.
	return hasVars || len(f.kustomization.Replacements) > 0
}

// foldersTransforming returns the folders whose settings apply to the objects of source:
// source itself, the overlays that include it, and the components of all of these.
func (b folderBuild) foldersTransforming(source *folder) []*folder {
	isComponent := map[string]bool{}
	for _, f := range b.folders {
		isComponent[f.dir] = f.isComponent()
	}

	includedBy := map[string][]string{}
	components := map[string][]string{}
	for _, f := range b.folders {
		for _, baseDir := range f.bases {
			includedBy[baseDir] = append(includedBy[baseDir], f.dir)
			if isComponent[baseDir] {
				components[f.dir] = append(components[f.dir], baseDir)
			}
		}
	}

	dirs := map[string]bool{source.dir: true}
	addReachable(dirs, includedBy)
	addReachable(dirs, components)
	return copyWithout(b.folders, func(f *folder) bool { return !dirs[f.dir] })
}

// addReachable extends a set of folders with every folder that the edges lead to, directly or indirectly.
func addReachable(dirs map[string]bool, edges map[string][]string) {
	queue := slices.Collect(maps.Keys(dirs))
	for i := 0; i < len(queue); i++ {
		for _, next := range edges[queue[i]] {
			if !dirs[next] {
				dirs[next] = true
				queue = append(queue, next)
			}
		}
	}
}

// patchesOnlyKnownObjects reports whether every object that a patch names is in the output of the build.
func (b folderBuild) patchesOnlyKnownObjects(patch types.Patch, content []byte) bool {
	if patch.Target != nil {
		return b.hasObject(patch.Target.Kind, patch.Target.Name)
	}

	documents, err := parse(content)
	if err != nil {
		return false
	}
	return every(documents, func(document *nodes.Node) bool {
		return b.hasObject(text(document, "kind"), text(document, "metadata", "name"))
	})
}

// hasObject reports whether the build has an object of a kind whose final or original name matches.
func (b folderBuild) hasObject(kind, name string) bool {
	if name == "" {
		return false
	}
	return slices.ContainsFunc(b.resources, func(known built) bool {
		hasName := values.StringAt(known.object, "metadata", "name") == name || known.origins.name == name
		return hasName && known.object["kind"] == kind
	})
}

// notePlugin records the inputs of a plugin that is not run, for skippedPartDigest.
// Its schema is not known, so every string of its configuration that names an existing file counts as an input.
func (w *rewriter) notePlugin(name string, config []byte, documents []*nodes.Node) {
	f := w.folder
	f.unread = append(f.unread, config)

	for _, document := range documents {
		object, _ := plainObject(document) // A document that is no object still counts through config.
		for _, value := range sortedStringValues(object) {
			fullPath, ok := resolve(f.dir, path.Clean(value))
			if ok && w.repository.isFile(fullPath) {
				source, _ := w.repository.file(fullPath) // A file that cannot be read counts without its content.
				f.unread = append(f.unread, source.digest)
			}
		}
	}

	if areKSOPS(documents) {
		f.secretPlugins = append(f.secretPlugins, name)
	}
}
