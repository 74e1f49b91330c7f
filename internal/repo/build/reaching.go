package build

import (
	"iter"
	"path"
	"slices"

	nodes "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// inputsOfSkipped identifies all that the build in progress would make a skipped part from, had it been available.
func (r *run) inputsOfSkipped(b kustomized, f *folder, s Skipped) memo.Digest {
	if s.Cause == causeStrayFile || s.Cause == causeEncrypted { // Neither brings objects that the build changes.
		return memo.Digest{}
	}
	inputs := []any{r.building.Inputs, f.unread, b.transformations(f, slices.Contains(f.secretPlugins, s.Name))}
	if owner := r.building.Owner; owner != nil {
		inputs = append(inputs, owner.name(), deploy.RelevantSpec(owner.Object))
	}
	return memo.Sum(inputs...)
}

// transformations identifies what a build does to the objects of one of its folders that are not
// known. It leaves out only what cannot reach them, or what shows in an object that is known.
func (b kustomized) transformations(own *folder, onlySecrets bool) memo.Digest {
	var inputs []any
	copiesValues := false
	for _, f := range b.around(own) {
		k := f.kustomization
		text := func(name string) []byte { return f.copied[name].text }
		for _, patch := range k.Patches {
			if !b.patchesKnownObjects(patch, text(patch.Path)) && (!onlySecrets || mayPatchSecrets(patch)) {
				inputs = append(inputs, patch.Target, patch.Options, text(patch.Path))
			}
		}

		files := slices.Concat(k.Transformers, k.Configurations, k.Crds, []string{k.OpenAPI["path"]})
		for _, replacement := range k.Replacements {
			files = append(files, replacement.Path)
		}

		for _, name := range files {
			if name != "" {
				inputs = append(inputs, text(name))
			}
		}

		copiesValues = copiesValues ||
			len(k.Replacements)+len(k.Vars) > 0 //nolint:staticcheck // many repositories have them
		k.TypeMeta = types.TypeMeta{}
		k.MetaData = nil
		k.BuildMetadata = nil
		k.Resources = nil
		k.Components = nil
		k.Patches = nil
		k.Transformers = nil
		k.ConfigMapGenerator = nil
		k.SecretGenerator = nil
		k.GeneratorOptions = nil
		if onlySecrets {
			k.Images = nil
			k.Replicas = nil
		}
		if k.CheckEmpty() == nil {
			inputs = append(inputs, k)
		}
	}

	if copiesValues { // Any object may be the source.
		for _, known := range b.resources {
			inputs = append(inputs, known.encoded)
		}
	}

	return memo.Sum(inputs...)
}

// around returns a folder of a build, those that include it, and the components of all these.
func (b kustomized) around(own *folder) []*folder {
	reaches := map[string]bool{own.dir: true}
	grow := func(adds func(f, base *folder) *folder) {
		byDir := map[string]*folder{}
		for _, f := range b.folders {
			byDir[f.dir] = f
		}

		for size := 0; size < len(reaches); {
			size = len(reaches)
			for _, f := range b.folders {
				for _, dir := range f.bases {
					if added := adds(f, byDir[dir]); added != nil {
						reaches[added.dir] = true
					}
				}
			}
		}
	}
	grow(func(f, base *folder) *folder {
		if reaches[base.dir] {
			return f
		}
		return nil
	})
	grow(func(f, base *folder) *folder {
		if reaches[f.dir] && base.kustomization.Kind == types.ComponentKind {
			return base
		}
		return nil
	})
	return slices.DeleteFunc(slices.Clone(b.folders), func(f *folder) bool { return !reaches[f.dir] })
}

// patchesKnownObjects reports whether a patch names only objects that the build has.
func (b kustomized) patchesKnownObjects(patch types.Patch, content []byte) bool {
	isKnown := func(kind, name string) bool {
		return slices.ContainsFunc(b.resources, func(known built) bool {
			hasName := values.StringAt(known.object, "metadata", "name") == name || known.origins.name == name
			return name != "" && hasName && known.object["kind"] == kind
		})
	}
	if patch.Target != nil {
		return isKnown(patch.Target.Kind, patch.Target.Name)
	}
	documents, err := parse(content)
	return err == nil && every(documents, func(root *nodes.Node) bool {
		return isKnown(text(root, "kind"), text(root, "metadata", "name"))
	})
}

func mayPatchSecrets(patch types.Patch) bool {
	return patch.Target == nil || patch.Target.Kind == "" || patch.Target.Kind == "Secret"
}

// notePlugin keeps the settings of a plugin that is not run, with the files that they name.
func (w *rewriter) notePlugin(name string, settings []byte, roots []*nodes.Node) {
	f := w.folder
	f.unread = append(f.unread, settings)
	for _, root := range roots {
		object, _ := plainObject(root) // The settings count as text too.
		for _, entry := range slices.Sorted(stringsOf(object)) {
			if full, ok := resolve(f.dir, path.Clean(entry)); ok && w.repository.isFile(full) {
				source, _ := w.repository.file(full) // One that cannot be read has no digest.
				f.unread = append(f.unread, source.digest)
			}
		}
	}

	if areKSOPS(roots) {
		f.secretPlugins = append(f.secretPlugins, name)
	}
}

func stringsOf(object map[string]any) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, text := range values.All[string](object, nil) {
			if !yield(text) {
				return
			}
		}
	}
}
