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

// mayReadChangedFile reports whether the change edits a file that a Flux Kustomization or an Application can read.
//
// It is used when the resource's build fails or is skipped, so that its real inputs are not known. When in doubt it
// answers true, because a wrong "no" would let an unchecked change pass.
func (n *Node) mayReadChangedFile() bool {
	files := n.Side.files

	changed := files.changedInLocalSources(n.Entry, sourceFolders(n.Object))
	if len(changed) == 0 {
		return false
	}
	if slices.ContainsFunc(changed, isSourceSettingsFile) || files.isAnyLinked(changed) {
		return true
	}

	if n.Kind != argocd.KindApplication {
		return files.overlayMayRead(n.StringAt("spec", "path"), n.ValueAt("spec"), changed)
	}

	sources := argosource.Of(n.Object, n.Side.Snapshot.Cluster(n.Entry.Cluster).Repository)

	return slices.ContainsFunc(sources, func(source argosource.Source) bool {
		return files.argoSourceMayRead(source, changed)
	})
}

// argoSourceMayRead reports whether the tool of an Application's source may read one of the changed files.
func (f *fileChanges) argoSourceMayRead(source argosource.Source, changed []string) bool {
	if source.Tool == argosource.Directory {
		return slices.ContainsFunc(changed, func(name string) bool {
			return lint.IsAtOrBelow(name, source.Dir) && build.DirectoryMayRead(source.Options(), source.Dir, name)
		})
	}

	if source.Tool == argosource.Kustomize {
		return f.overlayMayRead(source.Dir, source.Options(), changed)
	}

	// A Helm chart or a plugin can read any file of its folder.
	return len(f.changedInSources([]string{source.Dir})) > 0
}

// editsOverlay reports whether the change edits a file below a folder that a Kustomize build of the folder can read.
func (f *fileChanges) editsOverlay(folder string) bool {
	if !f.hasChangesIn(folder) {
		return false
	}

	changed := f.changesUnder(folder).names

	return f.isAnyLinked(changed) || f.overlayMayRead(folder, nil, changed)
}

// isSourceSettingsFile reports whether Flux or Argo CD itself reads a file, before it calls Kustomize or Helm.
func isSourceSettingsFile(name string) bool {
	fileName := path.Base(name)

	return fileName == ".sourceignore" || strings.HasPrefix(fileName, ".argocd-source")
}

// isAnyLinked reports whether a symbolic link gives one of the files another name, under which a build may read it.
func (f *fileChanges) isAnyLinked(names []string) bool {
	for link, target := range f.changesUnder(".").links {
		if slices.ContainsFunc(names, func(name string) bool { return lint.IsAtOrBelow(name, link, target) }) {
			return true
		}
	}

	return false
}

// overlayMayRead reports whether Kustomize may read one of the named files when it builds a folder. The options are the
// Kustomize settings of the resource that applies the folder, and can add components.
func (f *fileChanges) overlayMayRead(folder string, options any, names []string) bool {
	queue := possiblePaths(values.At(options, "components"), folder)
	queue = append(queue, path.Join(".", folder))

	var readable []string
	for i := 0; i < len(queue); i++ {
		current := queue[i]

		// Everything at or below a path counts, unless a kustomization file lists all its inputs.
		kustomization := readKustomization(f.head.Files, current)
		if kustomization == nil || readsUnnamedFiles(kustomization) {
			readable = append(readable, current)
		}

		for _, fileName := range konfig.RecognizedKustomizationFileNames() {
			readable = append(readable, path.Join(current, fileName))
		}
		for _, referenced := range possiblePaths(kustomization, current) {
			queue = appendDistinct(queue, referenced)
		}
	}

	return slices.ContainsFunc(names, func(name string) bool { return lint.IsAtOrBelow(name, readable...) })
}

// readKustomization returns the content of a folder's kustomization file, or nil if it has no readable one.
func readKustomization(files fs.FS, folder string) map[string]any {
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		if text, err := fs.ReadFile(files, path.Join(folder, name)); err == nil {
			content, _ := values.Decode(text) // The build reports a malformed file.
			return content
		}
	}

	return nil
}

// readsUnnamedFiles reports whether a kustomization file has plugins or charts, which read files that it does not list.
func readsUnnamedFiles(kustomization map[string]any) bool {
	fields := []string{"generators", "transformers", "validators", "helmCharts", "helmChartInflationGenerator"}

	return slices.ContainsFunc(fields, func(field string) bool { return kustomization[field] != nil })
}

// possiblePaths treats every string of a YAML tree as a path from a folder, so that no field of Kustomize is forgotten.
// A generator's entry such as "values.yaml=prod.yaml" also gives the path after its key.
func possiblePaths(tree any, folder string) []string {
	var paths []string
	for _, text := range values.All[string](tree, nil) {
		paths = append(paths, path.Join(".", folder, text))
		if _, file, hasKey := strings.Cut(text, "="); hasKey {
			paths = append(paths, path.Join(".", folder, file))
		}
	}

	return paths
}
