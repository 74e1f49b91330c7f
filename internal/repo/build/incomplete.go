package build

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	nodes "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/resid"

	"github.com/portcullis-operator/portcullis/internal/memo"
)

// buildFunc runs Kustomize on some folders, of which the first is the root.
type buildFunc func(folders []*folder) ([]resource, error)

// buildTolerantly builds an overlay of which a part may be unavailable, such as a remote base or a chart.
//
// Kustomize fails if a patch or a merging generator does not find its object. Since that object may be in the
// missing part, the build is repeated without those requirements. It also returns the folders as they were last built.
func buildTolerantly(folders []*folder, build buildFunc) ([]resource, []*folder, error) {
	resources, err := build(folders)
	if err == nil {
		return resources, folders, nil
	}
	if !lacksPart(folders) {
		return retryWithConditionalKinds(folders, err, build)
	}

	allKinds := func(string) bool { return true }
	folders = withOptionalPatches(folders, allKinds)
	dropFailedGenerators(folders, err)

	// Kustomize stops at the first generator that fails, so each attempt can reveal another.
	for {
		resources, err = build(folders)
		if err == nil {
			return resources, folders, nil
		}
		if dropped := dropFailedGenerators(folders, err); !dropped {
			return resources, folders, err
		}
	}
}

// retryWithConditionalKinds repeats a failed build, allowing patches to match nothing if they are for a kind
// that a chart may only render in the real cluster. Without such kinds, it returns the original failure.
func retryWithConditionalKinds(folders []*folder, failure error, build buildFunc) ([]resource, []*folder, error) {
	isConditional := map[string]bool{}
	for _, f := range folders {
		for _, kind := range f.conditional {
			isConditional[kind] = true
		}
	}
	if len(isConditional) == 0 {
		return nil, folders, failure
	}

	lenient := withOptionalPatches(folders, func(kind string) bool { return isConditional[kind] })
	resources, err := build(lenient)
	return resources, lenient, err
}

// withOptionalPatches returns copies of the folders in which the patches for some kinds may match nothing.
func withOptionalPatches(folders []*folder, mayBeAbsent func(kind string) bool) []*folder {
	copies := make([]*folder, len(folders))
	for i, original := range folders {
		f := original.clone()

		patches := make([]types.Patch, 0, len(f.kustomization.Patches))
		for _, patch := range f.kustomization.Patches {
			patches = append(patches, f.makePatchOptional(patch, mayBeAbsent)...)
		}

		f.kustomization.Patches = patches
		copies[i] = f
	}
	return copies
}

// makePatchOptional splits a patch into one file per document, and returns a patch for each file.
// A document whose object may be absent gets an explicit target, since Kustomize lets a target match nothing.
func (f *folder) makePatchOptional(patch types.Patch, mayBeAbsent func(kind string) bool) []types.Patch {
	unchanged := []types.Patch{patch}
	if patch.Target != nil {
		return unchanged
	}

	patchFile := f.copied[patch.Path]
	documents, _ := parse(patchFile.text) // The patch was parsed when it was added.
	isOptional := func(document *nodes.Node) bool { return mayBeAbsent(text(document, "kind")) }
	if !slices.ContainsFunc(documents, isOptional) {
		return unchanged
	}

	// The marked form, which traces values to their lines, is only split when a position is asked for.
	markedDocuments := sync.OnceValue(func() []*nodes.Node {
		marked, err := parse(patchFile.marked())
		if err != nil || len(marked) != len(documents) {
			return nil
		}
		return marked
	})

	parts := make([]types.Patch, len(documents))
	for i, document := range documents {
		content, err := nodes.Marshal(document)
		if err != nil || document.Kind != nodes.MappingNode {
			return unchanged
		}

		part := patch
		part.Path = patch.Path + "-" + strconv.Itoa(i)
		if isOptional(document) {
			part.Target = implicitTarget(document)
		}

		marked := sync.OnceValue(func() []byte { return marshalDocumentOr(markedDocuments(), i, content) })
		f.copied[part.Path] = copied{text: content, marked: marked}
		parts[i] = part
	}

	return parts
}

// marshalDocumentOr returns the document at index i as YAML, or fallback if it is missing or cannot be written.
func marshalDocumentOr(documents []*nodes.Node, i int, fallback []byte) []byte {
	if i >= len(documents) {
		return fallback
	}

	content, err := nodes.Marshal(documents[i])
	if err != nil {
		return fallback
	}
	return content
}

// implicitTarget returns a selector for the object that Kustomize looks up for a patch without a target.
func implicitTarget(document *nodes.Node) *types.Selector {
	gvk := resid.Gvk{Version: text(document, "apiVersion"), Kind: text(document, "kind")}
	if group, version, found := strings.Cut(gvk.Version, "/"); found {
		gvk.Group = group
		gvk.Version = version
	}

	// Selectors are regular expressions. Kustomize gives cluster-scoped objects the namespace TotallyNotANamespace.
	namespace := cmp.Or(text(document, "metadata", "namespace"), resid.DefaultNamespace)
	return &types.Selector{
		Gvk:       gvk,
		Name:      regexp.QuoteMeta(text(document, "metadata", "name")),
		Namespace: regexp.QuoteMeta(namespace) + "|" + resid.TotallyNotANamespace}
}

// dropFailedGenerators removes the generators that failed because the object to merge into does not exist.
func dropFailedGenerators(folders []*folder, buildErr error) (dropped bool) {
	for _, f := range folders {
		skippedBefore := len(f.skipped)

		k := &f.kustomization
		k.ConfigMapGenerator = copyWithout(k.ConfigMapGenerator, func(generator types.ConfigMapArgs) bool {
			return f.skipGeneratorIfFailed("ConfigMap", generator.GeneratorArgs, buildErr)
		})
		k.SecretGenerator = copyWithout(k.SecretGenerator, func(generator types.SecretArgs) bool {
			return f.skipGeneratorIfFailed("Secret", generator.GeneratorArgs, buildErr)
		})

		if len(f.skipped) > skippedBefore {
			dropped = true
		}
	}
	return dropped
}

// skipGeneratorIfFailed records a generator as skipped if the error says that its object does not exist.
func (f *folder) skipGeneratorIfFailed(kind string, generator types.GeneratorArgs, buildErr error) (skipped bool) {
	name := fmt.Sprintf("generated %s %q", kind, generator.Name)
	if generator.Behavior == "" || !strings.Contains(buildErr.Error(), name+" does not exist") {
		return false
	}

	// The inputs are remembered so that a change to them is noticed. Only their digests are kept, because
	// a file such as a dashboard is large, and every skipped part of the folder hashes this list.
	for _, source := range slices.Concat(generator.FileSources, generator.EnvSources) {
		key, file, _ := strings.Cut(source, "=") // A source is either "key=file" or "file".
		content := f.copied[cmp.Or(file, key)].text
		f.unread = append(f.unread, key, memo.Sum(content))
	}

	f.skipped = append(f.skipped, Skipped{
		File:   f.file,
		Line:   1,
		Name:   name,
		Reason: "it merges into an object of a remote base, chart or plugin that is not built",
		Cause:  causeIncomplete,
	})
	return true
}
