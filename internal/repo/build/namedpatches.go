package build

import (
	"cmp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"
)

// alwaysFailingPatch is a JSON patch that fails on every object.
const alwaysFailingPatch = `[{"op": "remove", "path": "/no/such/field"}]`

// NamedPatch is a Kustomize patch whose target selects by name. Kustomize silently skips a patch whose target
// selects nothing, so renaming an object can disable its patch without any error.
type NamedPatch struct {
	// Kind is the kind of the target as written. It may be empty.
	Kind string
	// Name is the name of the target as written.
	Name string
	// Holder is the kustomization file that has the patch. For a patch in the spec of a Flux Kustomization
	// or an Application, it is the name of that build.
	Holder string
	// Position returns where the name of the target is written.
	Position func() Position
	// SelectsNothing reports whether the target certainly selects no object. It may repeat the build.
	SelectsNothing func() bool
}

// NamedPatches returns the patches with a named target in the build that produced the resource.
func (r Resource) NamedPatches() []NamedPatch {
	if r.origins == nil || r.origins.build == nil {
		return nil
	}
	build := r.origins.build

	var patches []NamedPatch
	for _, f := range build.folders {
		for _, patchTarget := range f.targets {
			patches = append(patches, NamedPatch{
				Kind:           patchTarget.selector.Kind,
				Name:           patchTarget.selector.Name,
				Holder:         cmp.Or(patchTarget.file, r.BuiltBy),
				Position:       patchTarget.position,
				SelectsNothing: func() bool { return build.selectsNothing(patchTarget.selector) },
			})
		}
	}
	return patches
}

// namedTarget is the target of a patch that selects by name.
type namedTarget struct {
	selector *types.Selector
	// file is the kustomization file with the patch. It is empty if a controller adds the patch.
	file string
	// position returns where the name is written.
	position func() Position
}

// recordNamedTarget remembers the target of a patch if it has a name.
// patchField is the path of the patch's text, such as patches[0].patch.
func (w *rewriter) recordNamedTarget(selector *types.Selector, patchField []string) {
	if selector == nil || selector.Name == "" {
		return
	}

	entryField := patchField[:len(patchField)-1]
	nameField := slices.Concat(entryField, []string{"target", "name"})
	patchTarget := namedTarget{
		selector: selector,
		position: func() Position { return w.written(nameField...).position() },
	}

	isFromController := w.edits != nil
	if !isFromController {
		patchTarget.file = w.folder.file
	}

	// Clip forces a copy, because clones of the folder share the slice.
	w.folder.targets = append(slices.Clip(w.folder.targets), patchTarget)
}

// selectsNothing reports whether the target of a patch certainly selects no object.
//
// The output of the build cannot tell, because Kustomize also selects by earlier names and may delete an object later.
// So the build is repeated with a patch that always fails, and it only succeeds if nothing is selected.
func (b *markedBuild) selectsNothing(selector *types.Selector) bool {
	// The object may be in a part that was not built, or the name may have a variable.
	if lacksPart(b.folders) || hasCharts(b.folders) || strings.Contains(selector.Name, "$") {
		return false
	}

	folders := make([]*folder, len(b.folders))
	for i, original := range b.folders {
		folders[i] = original.clone()
		for j, patch := range original.kustomization.Patches {
			if patch.Target == selector {
				folders[i].kustomization.Patches[j] = types.Patch{Target: selector, Patch: alwaysFailingPatch}
			}
		}
	}

	_, err := b.planner.repository.cache.buildAsWritten(folders)
	return err == nil
}
