package compare

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// mayReadChangedFile reports whether the change edits a file that the tool of a Kustomization or an
// Application can read.
func (n *Node) mayReadChangedFile() bool {
	files := n.Side.files
	changed := files.changedFor(n.Entry, sourceFolders(n.Object))
	if len(changed) == 0 {
		return false
	}
	if slices.ContainsFunc(changed, changesSource) || files.isLinked(changed) {
		return true
	}
	if n.Kind != argocd.KindApplication {
		return files.overlayMayRead(n.StringAt("spec", "path"), n.ValueAt("spec"), changed)
	}

	sources := argosource.Of(n.Object, n.Side.Snapshot.Cluster(n.Entry.Cluster).Repository)
	return slices.ContainsFunc(sources, func(s argosource.Source) bool {
		switch s.Tool {
		case argosource.Directory:
			return slices.ContainsFunc(changed, func(name string) bool {
				return lint.IsAtOrBelow(name, s.Dir) && build.DirectoryMayRead(s.Options(), s.Dir, name)
			})
		case argosource.Kustomize:
			return files.overlayMayRead(s.Dir, s.Options(), changed)
		case argosource.Helm, argosource.Plugin:
		}
		return len(files.changedBelow([]string{s.Dir})) > 0
	})
}

// editsOverlay reports whether the change edits a file below a folder that a build of the folder can read.
func (f *fileChanges) editsOverlay(folder string) bool {
	if !f.changedIn(folder) {
		return false
	}
	changed := f.below(folder).names
	return f.isLinked(changed) || f.overlayMayRead(folder, nil, changed)
}

// changesSource reports whether Flux or Argo CD reads a file before it calls a tool.
func changesSource(name string) bool {
	return path.Base(name) == ".sourceignore" || strings.HasPrefix(path.Base(name), ".argocd-source")
}

// isLinked reports whether a symbolic link gives one of some files another name.
func (f *fileChanges) isLinked(names []string) bool {
	for link, target := range f.below(".").links {
		if slices.ContainsFunc(names, func(name string) bool { return lint.IsAtOrBelow(name, link, target) }) {
			return true
		}
	}
	return false
}

// overlayMayRead reports whether Kustomize may read one of some files when it builds a folder with
// the options of an owner. Any text of a kustomization file counts as a path, so that no field can
// be forgotten.
func (f *fileChanges) overlayMayRead(folder string, options any, names []string) bool {
	queue := append(pathsIn(values.At(options, "components"), folder), path.Join(".", folder))
	var read []string
	for next := 0; next < len(queue); next++ {
		at := queue[next]
		content := kustomizationIn(f.head.Files, at)
		if content == nil || readsUnnamedFiles(content) {
			read = append(read, at)
		}
		for _, file := range konfig.RecognizedKustomizationFileNames() {
			read = append(read, path.Join(at, file))
		}
		for _, named := range pathsIn(content, at) {
			queue = appendNew(queue, named)
		}
	}

	return slices.ContainsFunc(names, func(name string) bool { return lint.IsAtOrBelow(name, read...) })
}

// kustomizationIn returns nil for a path that has no readable kustomization file.
func kustomizationIn(files fs.FS, folder string) map[string]any {
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		if text, err := fs.ReadFile(files, path.Join(folder, name)); err == nil {
			content, _ := values.Decode(text) // The build reports it.
			return content
		}
	}
	return nil
}

// readsUnnamedFiles reports whether a kustomization file has plugins or charts.
func readsUnnamedFiles(kustomization map[string]any) bool {
	fields := []string{"generators", "transformers", "validators", "helmCharts", "helmChartInflationGenerator"}
	return slices.ContainsFunc(fields, func(field string) bool { return kustomization[field] != nil })
}

// pathsIn returns each text of a tree as a path from a folder, also without the key that a generator may put before it.
func pathsIn(tree any, folder string) []string {
	var out []string
	for _, text := range values.All[string](tree, nil) {
		out = append(out, path.Join(".", folder, text))
		if _, file, hasKey := strings.Cut(text, "="); hasKey {
			out = append(out, path.Join(".", folder, file))
		}
	}
	return out
}
