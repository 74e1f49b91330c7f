package build

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"
)

// foldersAround returns the folders of the build that uses the charts of a folder. Without an Application, that can be any that includes it.
func (r *run) foldersAround(own *folder, use chartUse) []*folder {
	if len(use.folders) > 0 {
		return use.folders
	}
	others := map[*folder]bool{}
	for _, b := range r.builds {
		if slices.ContainsFunc(b.folders, func(f *folder) bool { return f.dir == own.dir }) {
			for _, f := range b.folders {
				others[f] = true
			}
		}
	}
	return slices.Collect(maps.Keys(others))
}

// laterKeys returns the keys named by the patches of some folders that reach the charts of own and are not applied to them here: those of
// overlays above it, of components and of replacements.
func laterKeys(own *folder, others []*folder) []any {
	keys, pattern := map[string]bool{}, regexp.MustCompile(`([$\w-]+)"?:|[/.]([\w-]+)`)
	for _, f := range others {
		for _, text := range f.changes(own) {
			for _, found := range pattern.FindAllSubmatch(text, -1) {
				keys[string(found[1])+string(found[2])] = true
			}
		}
	}
	out := make([]any, 0, len(keys))
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		out = append(out, key)
	}
	return out
}

// changes returns the texts with which a folder changes objects, without the patches that a chart of own gets anyway.
func (f *folder) changes(own *folder) [][]byte {
	k := f.kustomization
	names := slices.Clone(k.Transformers)
	for _, patch := range k.Patches {
		if f.dir != own.dir || !own.hasPatch(patch.Path) {
			names = append(names, patch.Path)
		}
	}
	for _, replacement := range k.Replacements {
		names = append(names, replacement.Path)
	}
	inline, _ := yaml.Marshal(k.Replacements) // They were read from YAML.
	out := [][]byte{inline}
	for key, set := range map[string]bool{"image:": len(k.Images) > 0 && f.dir != own.dir, "replicas:": len(k.Replicas) > 0} {
		if set {
			out = append(out, []byte(key))
		}
	}
	for _, name := range names {
		out = append(out, f.copied[name].text)
	}
	return out
}

// hasPatch also knows the parts that optional splits a patch into.
func (f *folder) hasPatch(name string) bool {
	return slices.ContainsFunc(f.kustomization.Patches, func(p types.Patch) bool { return strings.HasPrefix(name+"-", p.Path+"-") })
}
