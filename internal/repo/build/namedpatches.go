package build

import (
	"cmp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"
)

// namedTarget is the target of a patch that selects by name, with the place of that name.
type namedTarget struct {
	selector *types.Selector
	file     string
	at       func() Position
}

// noteTarget remembers a target that has a name. Field leads to the text of its patch.
func (w *rewriter) noteTarget(selector *types.Selector, field []string) {
	if selector == nil || selector.Name == "" {
		return
	}
	name := slices.Concat(field[:len(field)-1], []string{"target", "name"})
	target := namedTarget{selector: selector, at: func() Position { return w.written(name...).position() }}
	if w.edits == nil {
		target.file = w.folder.file
	}
	w.folder.targets = append(slices.Clip(w.folder.targets), target)
}

// NamedPatch is a patch whose target has a name. Kustomize skips it without a word if the target selects nothing.
type NamedPatch struct {
	// Kind and Name are those of the target, as they are written. Kind may be empty.
	Kind, Name string
	// Holder is the kustomization file that has the patch, or the build whose owner has it.
	Holder string
	// Position returns where the name is written.
	Position func() Position
	// SelectsNothing reports whether the target certainly selects nothing. It may repeat the build.
	SelectsNothing func() bool
}

// NamedPatches returns those of the build that a resource comes from.
func (r Resource) NamedPatches() []NamedPatch {
	if r.origins == nil || r.origins.build == nil {
		return nil
	}

	b := r.origins.build
	var out []NamedPatch
	for _, f := range b.folders {
		for _, target := range f.targets {
			out = append(out, NamedPatch{
				Kind:           target.selector.Kind,
				Name:           target.selector.Name,
				Holder:         cmp.Or(target.file, r.BuiltBy),
				Position:       target.at,
				SelectsNothing: func() bool { return b.selectsNothing(target.selector) },
			})
		}
	}

	return out
}

// selectsNothing asks Kustomize, which also selects by earlier names and may delete an object
// afterwards: with a patch that fails on every object, the build succeeds only if the target
// selects none.
func (b *markedBuild) selectsNothing(selector *types.Selector) bool {
	if lacksPart(b.folders) || hasCharts(b.folders) || strings.Contains(selector.Name, "$") {
		return false
	}

	folders := make([]*folder, len(b.folders))
	for i, f := range b.folders {
		folders[i] = f.clone()
		for j, patch := range f.kustomization.Patches {
			if patch.Target == selector {
				folders[i].kustomization.Patches[j] = types.Patch{
					Target: selector,
					Patch:  `[{"op": "remove", "path": "/no/such/field"}]`,
				}
			}
		}
	}

	_, err := b.planner.repository.cache.build(folders[0], folders, asWritten)
	return err == nil
}
