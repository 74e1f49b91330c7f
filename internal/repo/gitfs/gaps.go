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

const (
	// indexFieldCount is the number of fields before the file name in "git ls-files -t --stage".
	indexFieldCount = 4
	// statusSkipWorkTree is the status of a file outside the sparse checkout.
	statusSkipWorkTree = "S"
)

// Gaps returns the paths that cannot be compared between the base commit and the work tree, because a sparse
// checkout, a submodule or Git LFS leaves their content out. An LFS file is only listed after it has been read.
func (f *FS) Gaps() []uncloned.Gap {
	var lfsFiles []string
	for name := range f.missingLFSFiles.Range {
		lfsFiles = append(lfsFiles, fmt.Sprint(name))
	}
	slices.Sort(lfsFiles)

	gaps := slices.Clone(f.gaps)
	for _, name := range lfsFiles {
		gaps = append(gaps, uncloned.Gap{
			Path:   name,
			File:   name,
			Reason: "its content in Git LFS is not downloaded",
			Remedy: `run "git lfs pull" and "git lfs fetch origin BASE", with the base revision for BASE`,
		})
	}

	return gaps
}

// index holds the facts from Git's index that the files of a work tree do not show. Its maps are keyed by path.
type index struct {
	// omitted has the object ID of each file that a sparse checkout leaves out.
	omitted map[string]string
	// submodules has the staged commit of each submodule.
	submodules map[string]string
	// executable has the executable bit of each file, which not every file system keeps.
	executable map[string]bool
}

// readIndex reads the index of the checkout at dir. Git lists each entry as "STATUS MODE OBJECT STAGE<tab>NAME".
func readIndex(ctx context.Context, dir string, workTree fs.FS) (index, error) {
	listing, err := runGit(ctx, dir, "ls-files", "-z", "-t", "--stage")
	if err != nil {
		return index{}, err
	}

	staged := index{omitted: map[string]string{}, submodules: map[string]string{}, executable: map[string]bool{}}
	for line := range strings.SplitSeq(listing, "\x00") {
		header, name, _ := strings.Cut(line, "\t")
		fields := strings.Fields(header)
		if len(fields) != indexFieldCount {
			continue
		}
		status, mode, objectID := fields[0], fields[1], fields[2]

		staged.executable[name] = mode == modeExecutable
		if mode == modeSubmodule {
			staged.submodules[name] = objectID
		} else if status == statusSkipWorkTree {
			// A file may have this status and still be present.
			if _, err := fs.Lstat(workTree, name); err != nil {
				staged.omitted[name] = objectID
			}
		}
	}

	return staged, nil
}

// removeSparseFiles removes the files that a sparse checkout omits, so that the change does not seem to delete them.
// It records a gap if the change adds or edits such a file and the file may be deployed.
func (f *FS) removeSparseFiles(omitted map[string]string) {
	for _, name := range slices.Sorted(maps.Keys(omitted)) {
		inBase := f.nodes[name]
		isChanged := inBase == nil || inBase.objectID != omitted[name]
		if isChanged && mayBeDeployed(name) {
			f.gaps = append(f.gaps, uncloned.Gap{
				Path:       name,
				File:       name,
				InWorkTree: true,
				Reason:     "it changes, and the sparse checkout leaves it out",
				Remedy:     `add its folder with "git sparse-checkout add"`,
			})
		}

		f.removeNode(name)
	}
}

// mayBeDeployed reports whether a file is named like a manifest, or like a part of an overlay or a chart.
func mayBeDeployed(name string) bool {
	extensions := []string{".yaml", ".yml", ".json", ".tpl", ".tgz", ".env", ".lock"}

	return slices.Contains(extensions, path.Ext(name)) ||
		slices.Contains(konfig.RecognizedKustomizationFileNames(), path.Base(name))
}

// recordSubmoduleGaps records a gap for each changed submodule whose old or new commit cannot be read.
func (f *FS) recordSubmoduleGaps(ctx context.Context, stagedCommits map[string]string) {
	inEitherRevision := maps.Clone(f.submodules)
	maps.Copy(inEitherRevision, stagedCommits)

	for _, name := range slices.Sorted(maps.Keys(inEitherRevision)) {
		// A nested submodule is staged in the index of its parent, so it only looks removed here.
		if stagedCommits[name] == "" && f.isInsideSubmodule(name) {
			continue
		}

		if gap, found := f.findSubmoduleGap(ctx, name, stagedCommits[name]); found {
			f.gaps = append(f.gaps, gap)
		}
	}
}

// findSubmoduleGap reports why a submodule cannot be compared. The staged commit is empty for a removed submodule.
func (f *FS) findSubmoduleGap(ctx context.Context, name, stagedCommit string) (uncloned.Gap, bool) {
	dir := filepath.Join(f.dir, name)
	baseCommit := f.submodules[name]

	checkedOutCommit := ""
	if hasCommit(ctx, dir, "HEAD") {
		checkedOutCommit, _ = Resolve(ctx, dir, "HEAD") // hasCommit has just resolved it.
	}
	hasNewCheckout := checkedOutCommit != "" && checkedOutCommit != baseCommit

	gap := uncloned.Gap{Path: name, File: ".gitmodules"}
	switch {
	case stagedCommit == baseCommit && !hasNewCheckout:
		return uncloned.Gap{}, false // The submodule is unchanged.
	case stagedCommit != "" && !hasNewCheckout:
		gap.InWorkTree = true
		gap.Reason = "the new commit of this submodule is not checked out"
		gap.Remedy = `run "git submodule update --init"`
	case baseCommit == "" || hasCommit(ctx, dir, baseCommit):
		return uncloned.Gap{}, false // The submodule is new, or its old files can be read.
	case stagedCommit == "":
		gap.Reason = "the submodule is removed, and its files with it"
		gap.Remedy = "check out the base with its submodules elsewhere, and pass that directory to --base"
	default:
		gap.Reason = "the clone of this submodule does not have the commit of the base"
		gap.Remedy = fmt.Sprintf(`run "git fetch origin %s" in it, or clone submodules with their history`, baseCommit)
	}

	return gap, true
}

func (f *FS) isInsideSubmodule(name string) bool {
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		if f.submodules[dir] != "" {
			return true
		}
	}

	return false
}
