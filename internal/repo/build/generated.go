package build

import (
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// prepareFluxFolder prepares a folder for Kustomize as Flux does. If the folder has no kustomization file,
// Flux generates one that lists all manifests in the folder and its subfolders.
func (p *planner) prepareFluxFolder(source location) *folder {
	file := p.repository.kustomizationFile(source.dir)
	_, pathInSource := p.repository.files.split(file)
	if file != "" && source.ignore.ChecksOut(pathInSource) {
		return p.folder(source.dir)
	}

	key := location{dir: source.dir, ignore: source.ignore}
	if generated := p.generated[key]; generated != nil {
		return generated
	}

	generated := &folder{dir: source.dir, copied: map[string]copied{}}
	generated.err = p.generateKustomization(generated, source.ignore)
	p.generated[key] = generated
	return generated
}

// generateKustomization fills in the kustomization of a folder from the files that the Flux source contains.
func (p *planner) generateKustomization(f *folder, filter remote.Filter) error {
	w := &rewriter{planner: p, folder: f}

	err := fs.WalkDir(p.repository.files, f.dir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == f.dir {
			return err
		}

		if !entry.IsDir() {
			w.addFoundFile(name, filter)
			return nil
		}
		if descend := w.addFoundFolder(name, filter); !descend {
			return fs.SkipDir
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("read %s: %w", f.dir, err)
	}

	w.finish()
	return nil
}

// addFoundFile adds a YAML file to a generated kustomization, unless the Flux source leaves it out.
func (w *rewriter) addFoundFile(name string, filter remote.Filter) {
	if !isYAML(name) || w.isExcludedByDefault(name) {
		return
	}

	if w.isExcludedFromSource(name, filter) {
		w.folder.ignored = append(w.folder.ignored, name)
		return
	}
	w.manifest(name)
}

// addFoundFolder adds a subfolder as a base if it has a kustomization file.
// It returns whether the search for manifests continues inside the subfolder.
func (w *rewriter) addFoundFolder(dir string, filter remote.Filter) (descend bool) {
	if file := w.repository.kustomizationFile(dir); file != "" && !w.isExcludedFromSource(file, filter) {
		w.base(dir)
		return false
	}
	if path.Base(dir) == ".git" {
		return false
	}
	if !IsChart(w.repository.files, dir) {
		return true
	}

	// Flux fails on the files of a chart. The chart is recorded once, so that it is not reported for each template.
	chartFile := path.Join(dir, "Chart.yaml")
	if !w.isExcludedFromSource(chartFile, filter) && !w.isExcludedByDefault(chartFile) {
		w.folder.chartFiles = append(w.folder.chartFiles, chartFile)
	}
	return false
}

// isExcludedFromSource reports whether .sourceignore or the spec of a Flux source leaves out a file.
func (p *planner) isExcludedFromSource(name string, filter remote.Filter) bool {
	patterns, pathInSource := p.ignorePatterns(name, filter)
	return patterns.Excludes(pathInSource)
}

// isExcludedByDefault reports whether the built-in ignore patterns of Flux leave out a file.
func (p *planner) isExcludedByDefault(name string) bool {
	patterns, pathInSource := p.ignorePatterns(name, remote.Filter{})
	return patterns.ExcludesByDefault(pathInSource)
}

// ignorePatterns returns the ignore patterns of the repository that holds a file, and the file's path within it.
func (p *planner) ignorePatterns(name string, filter remote.Filter) (patterns *remote.Ignore, pathInSource string) {
	tree, pathInSource := p.repository.files.split(name)

	key := location{dir: mountOf(name), ignore: filter}
	if p.ignores[key] == nil {
		p.ignores[key] = remote.NewIgnore(tree.Files, filter)
	}
	return p.ignores[key], pathInSource
}

// isIgnoredByFlux reports whether an overlay or a resource is meant for Flux, but is left out of its source.
func (r *run) isIgnoredByFlux(start *startPoint) bool {
	if !start.isOverlay() {
		return r.ignoredByFlux[start.file]
	}

	overlay := r.folder(start.dir)
	if r.ignoredByFlux[overlay.file] {
		return true
	}

	// A kustomization file does not say which tool it is for, but the files that it reads do.
	readsIgnoredFile := slices.ContainsFunc(overlay.reads, func(name string) bool { return r.ignoredByFlux[name] })
	return readsIgnoredFile && r.isExcludedFromSource(overlay.file, remote.Filter{})
}
