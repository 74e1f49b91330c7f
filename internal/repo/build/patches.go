package build

import (
	"encoding/json"
	"path"
	"slices"
	"strings"

	nodes "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/types"
)

// patches turns every patch into a file of the copy. The older fields become entries of patches, which keeps Kustomize
// from printing that they are deprecated.
func (w *rewriter) patches() {
	k := &w.folder.kustomization
	old := k.PatchesStrategicMerge
	patches := k.Patches
	ofJSON := k.PatchesJson6902 //nolint:staticcheck // many repositories have them
	k.Patches = nil
	k.PatchesStrategicMerge = nil
	k.PatchesJson6902 = nil //nolint:staticcheck // as above
	w.folder.reordered = len(old)+len(ofJSON) > 0
	oldField := "patchesStrategicMerge"
	if w.plainPatches {
		oldField = "patches"
	}

	for i, entry := range old {
		patch := types.Patch{Patch: string(entry)}
		full, ok := resolve(w.folder.dir, string(entry))
		if (ok && w.repository.isFile(full)) || (isYAML(string(entry)) && !strings.Contains(string(entry), ": ")) {
			patch = types.Patch{Path: string(entry)}
		}
		w.patch(patch, oldField, index(i))
	}

	for i, patch := range patches {
		w.patch(patch, "patches", index(i), "patch")
	}

	for i, patch := range ofJSON {
		w.patch(patch, "patchesJson6902", index(i), "patch")
	}
}

// readAsKustomize4 reads a kustomization whose patches are plain texts, which Kustomize 4 takes for
// patchesStrategicMerge. It is false for any other.
func (w *rewriter) readAsKustomize4(data []byte) bool {
	var fields map[string]json.RawMessage
	if json.Unmarshal(data, &fields) != nil || fields["patches"] == nil || fields["patchesStrategicMerge"] != nil {
		return false
	}

	fields["patchesStrategicMerge"] = fields["patches"]
	delete(fields, "patches")
	var k types.Kustomization
	if renamed, err := json.Marshal(fields); err != nil || k.Unmarshal(renamed) != nil {
		return false
	}

	w.folder.kustomization = k
	w.plainPatches = true
	if w.kustomize4 == nil || !w.kustomize4() {
		w.problem("Kustomize 5 refuses plain file names under patches", "patches")
		w.advise("rename the field to patchesStrategicMerge")
	}

	return true
}

func (w *rewriter) patch(patch types.Patch, field ...string) {
	k := &w.folder.kustomization
	w.noteTarget(patch.Target, field)
	if patch.Path == "" {
		w.inline(patch, func() *origin { return w.written(field...) })
		return
	}
	if strings.Contains(patch.Path, "://") {
		if source := w.fetched(patch.Path, field...); source != nil {
			patch.Patch = string(source.text)
			w.inline(patch, func() *origin { return &origin{place: source.place()} })
		}
		return
	}

	full, ok := resolve(w.folder.dir, patch.Path)
	if !ok || !w.repository.isFile(full) {
		w.missing("patch", patch.Path, field...)
		return
	}

	w.folder.patchFiles = append(w.folder.patchFiles, full)
	source, err := w.parsed(full)
	if err != nil {
		w.unparsed(full, err, field...)
		return
	}
	if patch.Target == nil && slices.ContainsFunc(source.roots(), hidesTarget) {
		w.folder.reads, w.folder.skipped = append(w.folder.reads, full), append(w.folder.skipped, encryptedFile(full))
		w.folder.opaque = append(slices.Clip(w.folder.opaque), full)
		w.folder.encryptedPatches = append(slices.Clip(w.folder.encryptedPatches), encryptedPatch{source, field[0]})
		return
	}

	patch.Path = copyPath(patchRoot, full)
	w.add(patch.Path, source, asPatch)
	w.folder.writtenPatches = append(slices.Clip(w.folder.writtenPatches), writtenPatch{patch.Path, func() Position {
		return Position{
			File: source.label,
			Line: 1,
		}
	}})
	k.Patches = append(k.Patches, patch)
}

// inline adds a patch whose text stands in a field. It becomes a file too, so that no message of Kustomize quotes it.
func (w *rewriter) inline(patch types.Patch, written func() *origin) {
	k := &w.folder.kustomization
	text := []byte(patch.Patch)
	roots, err := parse(text)
	if err != nil || len(roots) == 0 {
		w.problemAt(written(), "the patch cannot be read: "+reason(err))
		return
	}

	patch.Path = copyPath(patchRoot, path.Join(w.folder.dir, "inline-patch-"+index(len(w.folder.copied))))
	patch.Patch = ""
	w.folder.copied[patch.Path] = w.markable(patch.Path, text, asPatch, func() []*nodes.Node {
		return roots
	}, func() (place, bool) {
		if o := written(); o.value != nil {
			return o.within(), true
		}
		return place{}, false
	})
	w.folder.writtenPatches = append(slices.Clip(w.folder.writtenPatches), writtenPatch{patch.Path, func() Position {
		return written().position()
	}})
	k.Patches = append(k.Patches, patch)
}

func reason(err error) string {
	if err == nil {
		return "it is empty"
	}
	return err.Error()
}
