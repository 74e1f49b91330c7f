package compare

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// PathScope has the caller's knowledge about the changed paths. All paths are relative to the root of the repository.
type PathScope struct {
	// Asked are the paths that the user has asked to check.
	Asked []string
	// Foreign are the paths that are not a part of the change, even if they differ.
	Foreign []string
	// Charts is the folder of --charts, or empty.
	Charts string
	// Uncloned are the changed paths whose files the clone does not have.
	Uncloned []string
}

// ClassifyChangedPaths sorts the changed files into compared, harmless and unread files, and stores them in
// Result.Paths. A file counts as unread unless there is evidence for another verdict, so that no edit passes silently.
// Call it once the Result has its final findings.
func (c *Comparison) ClassifyChangedPaths(scope PathScope) {
	changes := c.Head.files.changesUnder(".")

	names := slices.Concat(changes.names, scope.Uncloned)
	names = slices.DeleteFunc(names, func(name string) bool { return lint.IsAtOrBelow(name, scope.Foreign...) })
	slices.Sort(names)
	names = slices.Compact(names)

	uses := c.collectFileUses(scope)
	reported := c.filesWithBlockingFindings()

	// The JSON output has empty lists, not null.
	paths := &lint.ChangedPaths{Compared: []string{}, Harmless: []string{}, Unread: []string{}}
	for _, name := range names {
		displayName := c.Head.Snapshot.DisplayPath(name)
		file := changedFile{
			name:        name,
			displayName: displayName,
			use:         uses.useIncludingLinks(name, changes.links),
			isReported:  reported[path.Clean(displayName)],
		}

		// A blocking finding shows that the file matters. Even an excluded file can fail its source.
		if file.isReported && file.use == useNone && !convention.IsHarmless(name) {
			file.use = useHidden
		}

		c.addVerdict(paths, file, scope)
	}

	c.Result.Paths = paths
}

// changedFile has the evidence for the verdict on one file.
type changedFile struct {
	// name is the path in the repository.
	name string
	// displayName is the path in the command's output.
	displayName string
	// use says whether a build or render reads the file, and whether that was compared.
	use fileUse
	// isReported is true if the file has a blocking finding.
	isReported bool
}

// addVerdict adds a file to the lists and counters that describe it.
func (c *Comparison) addVerdict(paths *lint.ChangedPaths, file changedFile, scope PathScope) {
	switch {
	case file.use == useVisible:
		paths.Compared = append(paths.Compared, file.displayName)

	case file.use == useCompared, file.use == usePartial && (file.isReported || c.isHarmless(file)):
		paths.Compared = append(paths.Compared, file.displayName)
		if c.isHarmless(file) {
			paths.HarmlessEdits++
		} else if !file.isReported {
			paths.WithoutEffect = append(paths.WithoutEffect, file.displayName)
		}

	case !slices.Contains(scope.Uncloned, file.name) && c.isHarmless(file):
		paths.Harmless = append(paths.Harmless, file.displayName)

	case file.isReported:
		paths.Unread = append(paths.Unread, file.displayName)

	default:
		paths.Unread = append(paths.Unread, file.displayName)
		paths.Unreported = append(paths.Unreported, file.displayName)
		if file.use != useNone || !lint.IsAtOrBelow(file.name, scope.Asked...) {
			paths.Hidden = true
		}
		if file.use == useNone && convention.IsSourceCode(file.name) {
			paths.SourceCode++
		}
	}
}

// isHarmless reports whether the edit of a file cannot reach a cluster, as with a README or a YAML comment.
func (c *Comparison) isHarmless(file changedFile) bool {
	head := c.Head.Snapshot

	isHarmlessByName := convention.IsHarmless(file.name) || head.IsExcluded(file.name)
	if file.use == useNone && isHarmlessByName {
		return true
	}

	isIgnoredByGit := lint.IsAtOrBelow(file.name, head.IgnoredByGit()...) ||
		lint.IsAtOrBelow(file.name, c.Base.Snapshot.IgnoredByGit()...)

	return isIgnoredByGit || c.isNewEmptyFile(file.name) || c.Head.files.differsOnlyInComments(file.name)
}

// isNewEmptyFile recognizes a file such as the target of "portcullis diff > diff.md", which the shell creates first.
func (c *Comparison) isNewEmptyFile(name string) bool {
	info, err := fs.Stat(c.Head.Snapshot.Files, name)
	if err != nil {
		return false
	}

	return info.Mode().IsRegular() && info.Size() == 0 && !c.Base.HasPath(name)
}

// filesWithBlockingFindings returns the cleaned display names of the files that have a blocking finding.
func (c *Comparison) filesWithBlockingFindings() map[string]bool {
	files := map[string]bool{}
	for _, entry := range c.Result.Entries {
		for _, f := range entry.Findings {
			if f.IsBlocking() {
				files[path.Clean(f.File)] = true
			}
		}
	}

	return files
}

// useIncludingLinks returns the greatest use of a file under its own name, and under each name that a symbolic link
// gives it. links maps each link to its target.
func (u *fileUses) useIncludingLinks(name string, links map[string]string) fileUse {
	use := u.useOf(name)
	for link, target := range links {
		if lint.IsAtOrBelow(name, target) {
			linkedName := link + strings.TrimPrefix(name, target)
			use = max(use, u.useOf(linkedName))
		}
	}

	return use
}
