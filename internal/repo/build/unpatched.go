package build

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	nodes "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// unpatched returns the origin of a field that no patch can have changed: it stands where the
// resource is written, which saves the marked build. It is nil wherever that is in doubt.
func (r *resourceOrigins) unpatched(path values.Path) *origin {
	r.searched.Do(func() { r.own, r.patches = r.build.findSources(r.kind, r.name) })
	own := r.own
	patches := r.patches
	if own == nil {
		return nil
	}
	if len(path) == 0 || path[0] == "metadata" || path[0] == "kind" || path[0] == "apiVersion" {
		return own.descend(path) // These get no marks.
	}

	table := own.value
	depth := 0
	for ; depth < len(path); depth++ {
		_, below, ok := child(table, path[depth])
		if !ok || below.Kind != nodes.MappingNode {
			break
		}
		table = below
	}

	if depth < len(path) && patches.reach(path[:depth+1]) {
		return nil
	}
	// A map stands where the first of its remaining values was written.
	if depth > 0 && !patches.leaveAValue(table, path[:depth]) {
		return nil
	}

	return own.descend(path)
}

// findSources returns the document of a resource and the patches that may apply to it. The document
// is nil unless exactly one has its kind and name, and nothing but patches moves values in the
// build.
func (b *markedBuild) findSources(kind, name string) (own *origin, patches patchDocuments) {
	b.examined.Do(func() { b.movesValues = slices.ContainsFunc(b.folders, (*folder).movesValues) })
	if b.movesValues || slices.ContainsFunc(b.folders, func(f *folder) bool { return f.mayName(kind) }) {
		return nil, nil
	}

	for _, f := range b.folders {
		for _, c := range f.copied {
			if !c.hasSource() || c.marks.source.as != asResource || !bytes.Contains(c.text, []byte(name)) {
				continue
			}

			for _, root := range itemsOf(c.marks.source.roots(), func(_, other string) bool { return other == kind }) {
				if text(root, "metadata", "name") != name {
					continue
				}
				at, known := c.marks.source.place()
				isSecond := own != nil && own.value != root
				if isSecond || !known {
					return nil, nil
				}
				own = &origin{place: at, at: root, value: root}
			}
		}

		found, known := f.patchesFor(kind, name)
		if !known {
			return nil, nil
		}

		patches = append(patches, found...)
	}

	return own, patches
}

var renamingPointer = regexp.MustCompile(`(?m)/(metadata(/name)?|kind)([^\w/-]|$)`)

// movesValues reports whether a folder can rename resources, or give them values from elsewhere than a patch.
func (f *folder) movesValues() bool {
	k := &f.kustomization
	copies := len(
		k.Replacements,
	)+len(
		k.Transformers,
	)+len(
		k.Generators,
	)+len(
		k.Vars,
	) > 0 //nolint:staticcheck // Kustomize still reads vars
	return copies || k.NamePrefix+k.NameSuffix != "" || slices.ContainsFunc(k.Patches, func(p types.Patch) bool {
		renames := p.Target != nil && renamingPointer.Match(f.copied[p.Path].text)
		return renames || p.Options != nil
	})
}

// mayName reports whether a resource of some kind can have its name from the kustomization file.
func (f *folder) mayName(kind string) bool {
	switch k := &f.kustomization; kind {
	case "ConfigMap", "Secret":
		return len(k.ConfigMapGenerator)+len(k.SecretGenerator) > 0
	case "Namespace":
		return k.Namespace != ""
	}
	return false
}

// patchesFor returns the patches of a folder that are not plainly for another kind or name. It is
// false if one cannot be read.
func (f *folder) patchesFor(kind, name string) (out patchDocuments, known bool) {
	excludes := func(pattern, text string) bool {
		return pattern != "" && pattern != text && regexp.QuoteMeta(pattern) == pattern
	}
	for _, patch := range f.kustomization.Patches {
		c := f.copied[patch.Path]
		switch {
		case patch.Target == nil && !bytes.Contains(c.text, []byte(name)):
		case patch.Target != nil && excludes(patch.Target.Kind, kind),
			patch.Target != nil && excludes(patch.Target.Name, name):
		case !c.hasSource():
			roots, err := parse(c.text)
			if err != nil {
				return nil, false
			}
			out = append(out, roots...)
		default:
			out = append(out, itemsOf(c.marks.source.roots(), func(_, other string) bool {
				return patch.Target != nil || other == kind
			})...)
		}
	}

	return out, true
}

// patchDocuments are strategic merge patches and lists of JSON patch operations.
type patchDocuments []*nodes.Node

// reach reports whether a patch may change the value at a path, or anything below it.
func (p patchDocuments) reach(path values.Path) bool {
	return slices.ContainsFunc(p, func(patch *nodes.Node) bool {
		if patch.Kind != nodes.SequenceNode {
			return mergeReaches(patch, path)
		}
		return slices.ContainsFunc(patch.Content, func(operation *nodes.Node) bool {
			from := text(operation, "from")
			return from != "" || pointerReaches(text(operation, "path"), path)
		})
	})
}

func mergeReaches(patch *nodes.Node, path values.Path) bool {
	for _, key := range path {
		if _, _, isDirective := child(patch, "$patch"); isDirective || patch.Kind != nodes.MappingNode {
			return true
		}
		var found bool
		_, patch, found = child(patch, key)
		if !found {
			return false
		}
	}
	return true
}

func pointerReaches(pointer string, path values.Path) bool {
	keys := strings.Split(pointer, "/")[1:]
	for i := range min(len(keys), len(path)) {
		if keys[i] != path[i] && !strings.Contains(keys[i], "~") {
			return false
		}
	}
	return true
}

// leaveAValue reports whether a map at a path holds, at any depth, a text that no patch reaches.
func (p patchDocuments) leaveAValue(table *nodes.Node, path values.Path) bool {
	for i := 0; i+1 < len(table.Content); i += 2 {
		key := table.Content[i].Value
		value := table.Content[i+1]
		below := append(slices.Clip(path), key)
		switch {
		case key == "<<" || strings.HasPrefix(key, "$"):
		case value.Kind == nodes.MappingNode && p.leaveAValue(value, below):
			return true
		case value.Kind == nodes.ScalarNode && value.Tag != "!!null" && !p.reach(below):
			return true
		}
	}
	return false
}
