package gitfs

import (
	"context"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/repo/uncloned"
)

// Gaps returns what cannot be compared with the work tree. Files in Git LFS count once they were read.
func (f *FS) Gaps() []uncloned.Gap {
	var pointers []string
	f.pointers.Range(func(name, _ any) bool {
		pointers = append(pointers, fmt.Sprint(name))
		return true
	})
	gaps := slices.Clone(f.gaps)
	for _, name := range slices.Sorted(slices.Values(pointers)) {
		gaps = append(gaps, uncloned.Gap{
			Path:   name,
			File:   name,
			Reason: "its content in Git LFS is not downloaded",
			Remedy: `run "git lfs pull" and "git lfs fetch origin BASE", with the base revision for BASE`,
		})
	}

	return gaps
}

// index is what Git has staged that the files of a work tree do not tell.
type index struct {
	// omitted has the object of each file that a sparse checkout leaves out, and submodules the
	// commit of each submodule.
	omitted, submodules map[string]string
	// executable has the mode of each file. Not every file system keeps it.
	executable map[string]bool
}

func readIndex(ctx context.Context, dir string, work fs.FS) (index, error) {
	listing, err := output(ctx, dir, "ls-files", "-z", "-t", "--stage")
	out := index{omitted: map[string]string{}, submodules: map[string]string{}, executable: map[string]bool{}}
	for line := range strings.SplitSeq(listing, "\x00") {
		header, name, _ := strings.Cut(line, "\t")
		fields := strings.Fields(header) // status, mode, object, stage
		if len(fields) != 4 {
			continue
		}
		out.executable[name] = fields[1] == executableMode
		if fields[1] == "160000" {
			out.submodules[name] = fields[2]
		} else if fields[0] == "S" {
			if _, err := fs.Lstat(work, name); err != nil {
				out.omitted[name] = fields[2]
			}
		}
	}

	return out, err
}

// omit removes the files that a sparse checkout leaves out, since the change does not delete them.
// Those that it edits or adds are a gap.
func (f *FS) omit(omitted map[string]string) {
	for _, name := range slices.Sorted(maps.Keys(omitted)) {
		if n := f.nodes[name]; (n == nil || n.object != omitted[name]) && mayBeInput(name) {
			f.gaps = append(f.gaps, uncloned.Gap{
				Path:       name,
				File:       name,
				InWorkTree: true,
				Reason:     "it changes, and the sparse checkout leaves it out",
				Remedy:     `add its folder with "git sparse-checkout add"`,
			})
		}
		f.remove(name)
	}
}

// mayBeInput is false for files that no manifest, overlay or chart is made of.
func mayBeInput(name string) bool {
	return slices.Contains([]string{".yaml", ".yml", ".json", ".tpl", ".tgz", ".env", ".lock"}, path.Ext(name)) ||
		slices.Contains(konfig.RecognizedKustomizationFileNames(), path.Base(name))
}

// remove removes a node and the parents that become empty.
func (f *FS) remove(name string) {
	if f.nodes[name] == nil || name == "." {
		return
	}
	delete(f.nodes, name)
	parent := f.nodes[path.Dir(name)]
	parent.children = slices.DeleteFunc(parent.children, func(child fs.DirEntry) bool {
		return child.Name() == path.Base(name)
	})
	if len(parent.children) == 0 {
		f.remove(path.Dir(name))
	}
}

// findSubmoduleGaps records the submodules that change while one of their two commits cannot be read.
func (f *FS) findSubmoduleGaps(ctx context.Context, dir string, staged map[string]string) {
	names := slices.Concat(slices.Collect(maps.Keys(f.submodules)), slices.Collect(maps.Keys(staged)))
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		before := f.submodules[name]
		after := staged[name]
		folder := filepath.Join(dir, name)
		if after == "" && f.isNested(name) {
			continue
		}

		checkedOut := ""
		if hasCommit(ctx, folder, "HEAD") {
			checkedOut, _ = Resolve(ctx, folder, "HEAD")
		}

		gap := uncloned.Gap{Path: name, File: ".gitmodules"}
		switch {
		case before == after && (checkedOut == "" || checkedOut == before):
			continue
		case after != "" && (checkedOut == "" || checkedOut == before):
			gap.InWorkTree = true
			gap.Reason = "the new commit of this submodule is not checked out"
			gap.Remedy = `run "git submodule update --init"`
		case before == "" || hasCommit(ctx, folder, before):
			continue
		case after == "":
			gap.Reason = "the submodule is removed, and its files with it"
			gap.Remedy = "check out the base with its submodules elsewhere, and pass that directory to --base"
		default:
			gap.Reason = "the clone of this submodule does not have the commit of the base"
			gap.Remedy = fmt.Sprintf(`run "git fetch origin %s" in it, or clone submodules with their history`, before)
		}

		f.gaps = append(f.gaps, gap)
	}
}

// isNested reports whether a submodule lies in another, whose own index has it.
func (f *FS) isNested(name string) bool {
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		if f.submodules[dir] != "" {
			return true
		}
	}
	return false
}
