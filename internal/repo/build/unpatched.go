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

// unpatched is a fast path for finding where a field of a built resource was written.
//
// The general way repeats the whole build with a mark in place of every value. But a field that no patch can have
// changed is simply in the resource's own manifest. If there is any doubt about that, unpatched returns nil.
func (r *resourceOrigins) unpatched(field values.Path) *origin {
	r.searched.Do(func() { r.own, r.patches = r.build.findSources(r.kind, r.name) })
	manifest := r.own
	if manifest == nil {
		return nil
	}

	// These fields get no marks, so the marked build would give the same answer.
	if len(field) == 0 || field[0] == "metadata" || field[0] == "kind" || field[0] == "apiVersion" {
		return manifest.descend(field)
	}

	mapping, depth := deepestMapping(manifest.value, field)
	if depth < len(field) && r.patches.mayChange(field[:depth+1]) {
		return nil
	}

	// A map is located by its first remaining value, so one of the manifest's values must survive the patches.
	if depth > 0 && !r.patches.keepAnyValue(mapping, field[:depth]) {
		return nil
	}
	return manifest.descend(field)
}

// deepestMapping follows a path through nested maps. It returns the last map, and the number of keys that lead to it.
func deepestMapping(document *nodes.Node, field values.Path) (mapping *nodes.Node, depth int) {
	mapping = document
	for i, key := range field {
		_, value, found := child(mapping, key)
		if !found || value.Kind != nodes.MappingNode {
			return mapping, i
		}
		mapping = value
	}
	return mapping, len(field)
}

// findSources returns the manifest of a resource and the patches that may apply to it.
// The manifest is nil if it is ambiguous, or if anything other than a patch can move values in the build.
func (b *markedBuild) findSources(kind, name string) (manifest *origin, patches patchDocuments) {
	b.examined.Do(func() { b.movesValues = slices.ContainsFunc(b.folders, (*folder).mayMoveValues) })
	maySetName := func(f *folder) bool { return f.maySetNameOf(kind) }
	if b.movesValues || slices.ContainsFunc(b.folders, maySetName) {
		return nil, nil
	}

	manifest = b.findUniqueManifest(kind, name)
	if manifest == nil {
		return nil, nil
	}

	for _, f := range b.folders {
		folderPatches, ok := f.patchesFor(kind, name)
		if !ok {
			return nil, nil
		}
		patches = append(patches, folderPatches...)
	}
	return manifest, patches
}

// findUniqueManifest returns the manifest with a kind and name, or nil unless the build has exactly one.
func (b *markedBuild) findUniqueManifest(kind, name string) *origin {
	var manifest *origin
	for _, f := range b.folders {
		for _, content := range f.copied {
			for _, document := range content.findManifests(kind, name) {
				writtenAt, isLocated := content.marks.source.place()
				isAmbiguous := manifest != nil && manifest.value != document
				if isAmbiguous || !isLocated {
					return nil
				}
				manifest = documentOrigin(writtenAt, document)
			}
		}
	}
	return manifest
}

// findManifests returns the documents with a kind and name, if the build reads the file as resources.
func (c copied) findManifests(kind, name string) []*nodes.Node {
	isResourceFile := c.hasSource() && c.marks.source.as == asResource
	if !isResourceFile || !bytes.Contains(c.text, []byte(name)) {
		return nil
	}

	hasSameKind := func(_, documentKind string) bool { return documentKind == kind }
	hasOtherName := func(document *nodes.Node) bool { return text(document, "metadata", "name") != name }
	return slices.DeleteFunc(selectDocuments(c.marks.source.roots(), hasSameKind), hasOtherName)
}

// renamingPointer matches the JSON pointers /metadata, /metadata/name and /kind, but not /metadata/labels.
var renamingPointer = regexp.MustCompile(`(?m)/(metadata(/name)?|kind)([^\w/-]|$)`)

// mayMoveValues reports whether a folder can rename resources, or give them values that do not come from a patch.
func (f *folder) mayMoveValues() bool {
	k := &f.kustomization
	hasPlugins := len(k.Transformers) > 0 || len(k.Generators) > 0
	changesNames := k.NamePrefix != "" || k.NameSuffix != ""
	if hasPlugins || changesNames || f.copiesValues() {
		return true
	}

	return slices.ContainsFunc(k.Patches, func(patch types.Patch) bool {
		if patch.Options != nil { // The options are allowNameChange and allowKindChange.
			return true
		}
		return patch.Target != nil && renamingPointer.Match(f.copied[patch.Path].text)
	})
}

// maySetNameOf reports whether a resource of a kind can get its name from the folder's kustomization file.
func (f *folder) maySetNameOf(kind string) bool {
	switch kind {
	case "ConfigMap", "Secret":
		return len(f.kustomization.ConfigMapGenerator) > 0 || len(f.kustomization.SecretGenerator) > 0
	case "Namespace":
		return f.kustomization.Namespace != ""
	default:
		return false
	}
}

// patchesFor returns the patches of a folder that may apply to a resource. It returns false if one cannot be parsed.
func (f *folder) patchesFor(kind, name string) (patches patchDocuments, ok bool) {
	for _, patch := range f.kustomization.Patches {
		content := f.copied[patch.Path]
		if !mayApplyTo(patch.Target, content.text, kind, name) {
			continue
		}

		if content.hasSource() {
			// With a target, Kustomize ignores the kind that is written in the patch.
			applies := func(_, patchKind string) bool { return patch.Target != nil || patchKind == kind }
			patches = append(patches, selectDocuments(content.marks.source.roots(), applies)...)
			continue
		}

		documents, err := parse(content.text)
		if err != nil {
			return nil, false
		}
		patches = append(patches, documents...)
	}

	return patches, true
}

// mayApplyTo reports whether a patch with the given target and content may apply to a resource.
func mayApplyTo(selector *types.Selector, content []byte, kind, name string) bool {
	if selector == nil {
		return bytes.Contains(content, []byte(name))
	}
	return mayMatchPattern(selector.Kind, kind) && mayMatchPattern(selector.Name, name)
}

// mayMatchPattern reports whether a field of a target may match a value. A regular expression such as t.* always may.
func mayMatchPattern(pattern, value string) bool {
	return pattern == "" || pattern == value || regexp.QuoteMeta(pattern) != pattern
}

// patchDocuments are parsed patches. A map is a strategic merge patch, and a list is a JSON patch.
type patchDocuments []*nodes.Node

// mayChange reports whether any patch may change a field or anything below it.
func (p patchDocuments) mayChange(field values.Path) bool {
	return slices.ContainsFunc(p, func(patch *nodes.Node) bool {
		if patch.Kind == nodes.SequenceNode {
			return jsonPatchMayChange(patch, field)
		}
		return mergePatchMayChange(patch, field)
	})
}

// keepAnyValue reports whether the map at a field has a scalar, at any depth, that no patch changes.
func (p patchDocuments) keepAnyValue(mapping *nodes.Node, field values.Path) bool {
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		key := mapping.Content[i].Value
		if key == "<<" || strings.HasPrefix(key, "$") {
			continue // Merge keys and patch directives get no marks.
		}

		value := mapping.Content[i+1]
		valueField := childPath(field, key)
		if value.Kind == nodes.MappingNode && p.keepAnyValue(value, valueField) {
			return true
		}
		if value.Kind == nodes.ScalarNode && value.Tag != "!!null" && !p.mayChange(valueField) {
			return true
		}
	}
	return false
}

// mergePatchMayChange reports whether a strategic merge patch has a field, or may replace one of its ancestors.
func mergePatchMayChange(patch *nodes.Node, field values.Path) bool {
	current := patch
	for _, key := range field {
		_, _, hasDirective := child(current, "$patch")
		if hasDirective || current.Kind != nodes.MappingNode {
			return true
		}

		_, next, found := child(current, key)
		if !found {
			return false
		}
		current = next
	}
	return true
}

// jsonPatchMayChange reports whether an operation may touch a field. Any move or copy counts.
func jsonPatchMayChange(patch *nodes.Node, field values.Path) bool {
	return slices.ContainsFunc(patch.Content, func(operation *nodes.Node) bool {
		return text(operation, "from") != "" || pointerOverlaps(text(operation, "path"), field)
	})
}

// pointerOverlaps reports whether a JSON pointer, such as /spec/values, is at, above or below a field.
// A key with an escape, such as ~1, is assumed to match.
func pointerOverlaps(pointer string, field values.Path) bool {
	keys := strings.Split(pointer, "/")[1:]
	for i := range min(len(keys), len(field)) {
		if keys[i] != field[i] && !strings.Contains(keys[i], "~") {
			return false
		}
	}
	return true
}
