package build

import (
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// sourced prepares a folder as Flux finds it: with its kustomization file, or else with all manifests below it.
func (p *planner) sourced(from location) *folder {
	file := p.repository.kustomizationFile(from.dir)
	if _, inner := p.repository.files.split(file); file != "" && from.ignore.ChecksOut(inner) {
		return p.folder(from.dir)
	}
	key := location{dir: from.dir, ignore: from.ignore}
	if p.generated[key] == nil {
		f := &folder{dir: from.dir, copied: map[string]copied{}}
		p.generated[key], f.err = f, p.generate(f, from.ignore)
	}
	return p.generated[key]
}

// generate lists all manifests below a folder. Sub-folders with a kustomization file are bases.
func (p *planner) generate(f *folder, ignore remote.Filter) error {
	w := &rewriter{planner: p, folder: f}
	err := fs.WalkDir(p.repository.files, f.dir, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || name == f.dir:
			return err
		case entry.IsDir():
			if file := p.repository.kustomizationFile(name); file != "" && !p.leavesOut(file, ignore) {
				w.base(name)
				return fs.SkipDir
			}
			if entry.Name() == ".git" {
				return fs.SkipDir
			}
			if IsChart(p.repository.files, name) {
				if file := path.Join(name, "Chart.yaml"); !p.leavesOut(file, ignore) && !p.leavesOutByDefault(file) {
					f.chartFiles = append(f.chartFiles, file)
				}
				return fs.SkipDir
			}
		case !isYAML(name) || p.leavesOutByDefault(name):
		case p.leavesOut(name, ignore):
			f.ignored = append(f.ignored, name)
		default:
			w.manifest(name)
		}

		return nil
	})
	if err != nil {
		return fmt.Errorf("read %s: %w", f.dir, err)
	}

	w.finish()
	return nil
}

// leavesOut reports whether .sourceignore or the spec of its source keeps a file out of it.
func (p *planner) leavesOut(name string, ignore remote.Filter) bool {
	patterns, inner := p.ignoreOf(name, ignore)
	return patterns.Excludes(inner)
}

func (p *planner) leavesOutByDefault(name string) bool {
	patterns, inner := p.ignoreOf(name, remote.Filter{})
	return patterns.ExcludesByDefault(inner)
}

// ignoreOf returns the patterns of the source that holds a file, and the name of the file in that source.
func (p *planner) ignoreOf(name string, ignore remote.Filter) (*remote.Ignore, string) {
	tree, inner := p.repository.files.split(name)
	key := location{dir: mountOf(name), ignore: ignore}
	if p.ignores[key] == nil {
		p.ignores[key] = remote.NewIgnore(tree.Files, ignore)
	}
	return p.ignores[key], inner
}

// isIgnored reports whether a start is meant for Flux, which never sees it.
func (r *run) isIgnored(s *start) bool {
	if s.resource != nil {
		return r.ignored[s.file]
	}
	f := r.folder(s.dir)
	return r.ignored[f.file] || (slices.ContainsFunc(f.reads, func(name string) bool {
		return r.ignored[name]
	}) && r.leavesOut(f.file, remote.Filter{}))
}
