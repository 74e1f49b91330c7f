package build

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	nodes "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/resid"

	"github.com/portcullis-operator/portcullis/internal/memo"
)

// buildTolerantly builds some folders, the root first. If that fails and a part is absent, it goes
// on without what needs that part.
func buildTolerantly(folders []*folder, build func([]*folder) ([]resource, error)) ([]resource, []*folder, error) {
	resources, err := build(folders)
	if err == nil {
		return resources, folders, nil
	}
	if !lacksPart(folders) {
		return buildWithoutConditional(folders, err, build)
	}
	folders = optionalPatches(folders, func(string) bool { return true })
	for dropGenerator(folders, err); ; {
		if resources, err = build(folders); err == nil || !dropGenerator(folders, err) {
			return resources, folders, err
		}
	}
}

// buildWithoutConditional repeats a build that failed, without the patches for objects that a chart
// may only render in the real cluster.
func buildWithoutConditional(
	folders []*folder,
	failure error,
	build func([]*folder) ([]resource, error),
) ([]resource, []*folder, error) {
	if !slices.ContainsFunc(folders, func(f *folder) bool { return len(f.conditional) > 0 }) {
		return nil, folders, failure
	}
	lenient := optionalPatches(folders, func(kind string) bool {
		return slices.ContainsFunc(folders, func(f *folder) bool { return slices.Contains(f.conditional, kind) })
	})
	resources, err := build(lenient)
	return resources, lenient, err
}

// optionalPatches returns the folders in which the patches of some kinds may match nothing: their
// objects can be in a remote base or in a chart. A patch with a target is optional for Kustomize.
func optionalPatches(folders []*folder, mayBeAbsent func(kind string) bool) []*folder {
	out := make([]*folder, 0, len(folders))
	for _, f := range folders {
		f = f.clone()
		patches := make([]types.Patch, 0, len(f.kustomization.Patches))
		for _, patch := range f.kustomization.Patches {
			patches = append(patches, f.optional(patch, mayBeAbsent)...)
		}
		f.kustomization.Patches = patches
		out = append(out, f)
	}
	return out
}

// dropGenerator removes the generators that failed because they change an object which the build
// leaves out, and names them.
func dropGenerator(folders []*folder, err error) (dropped bool) {
	for _, f := range folders {
		failed := func(kind string, args types.GeneratorArgs) bool {
			name := fmt.Sprintf("generated %s %q", kind, args.Name)
			if args.Behavior == "" || !strings.Contains(err.Error(), name+" does not exist") {
				return false
			}

			dropped = true
			for _, source := range slices.Concat(args.FileSources, args.EnvSources) {
				key, stored, _ := strings.Cut(source, "=")
				// A dashboard is large, and every skipped part of the folder hashes this list.
				f.unread = append(f.unread, key, memo.Sum(f.copied[cmp.Or(stored, key)].text))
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
		k := &f.kustomization
		k.ConfigMapGenerator = slices.DeleteFunc(slices.Clone(k.ConfigMapGenerator), func(g types.ConfigMapArgs) bool {
			return failed("ConfigMap", g.GeneratorArgs)
		})
		k.SecretGenerator = slices.DeleteFunc(slices.Clone(k.SecretGenerator), func(g types.SecretArgs) bool {
			return failed("Secret", g.GeneratorArgs)
		})
	}

	return dropped
}

// optional returns a patch for each document of a patch, with what the document names as its target.
func (f *folder) optional(patch types.Patch, mayBeAbsent func(kind string) bool) []types.Patch {
	if patch.Target != nil {
		return []types.Patch{patch}
	}

	whole := f.copied[patch.Path]
	documents, _ := parse(whole.text)
	isOptional := func(document *nodes.Node) bool { return mayBeAbsent(text(document, "kind")) }
	if !slices.ContainsFunc(documents, isOptional) {
		return []types.Patch{patch}
	}

	marked := sync.OnceValue(func() []*nodes.Node {
		roots, _ := parse(whole.marked())
		return roots
	})
	out := make([]types.Patch, 0, len(documents))
	for i, document := range documents {
		text, err := nodes.Marshal(document)
		if err != nil || document.Kind != nodes.MappingNode {
			return []types.Patch{patch}
		}

		one := copied{
			text: text,
			marked: sync.OnceValue(func() []byte {
				if len(marked()) == len(documents) {
					if withMarks, err := nodes.Marshal(marked()[i]); err == nil {
						return withMarks
					}
				}
				return text
			}),
		}
		next := patch
		next.Path = patch.Path + "-" + index(i)
		if isOptional(document) {
			next.Target = targetOf(document)
		}

		f.copied[next.Path], out = one, append(out, next)
	}

	return out
}

// targetOf selects what Kustomize looks up for a patch without a target.
func targetOf(document *nodes.Node) *types.Selector {
	group, version, found := strings.Cut(text(document, "apiVersion"), "/")
	if !found {
		group, version = "", group
	}
	return &types.Selector{ResId: resid.ResId{
		Gvk:  resid.Gvk{Group: group, Version: version, Kind: text(document, "kind")},
		Name: regexp.QuoteMeta(text(document, "metadata", "name")),
		Namespace: regexp.QuoteMeta(
			cmp.Or(text(document, "metadata", "namespace"), resid.DefaultNamespace),
		) + "|" + resid.TotallyNotANamespace,
	}}
}
