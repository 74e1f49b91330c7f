package remote

import (
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const (
	// headPrefix precedes the name of the current branch in .git/HEAD.
	headPrefix = "ref: " + BranchPrefix
	// reftableHead is the content of .git/HEAD if Git stores the refs in its binary reftable format.
	reftableHead = headPrefix + ".invalid"
	// minHashLength is the length of the shortest abbreviated commit hash that is recognized.
	minHashLength = 7
)

var (
	// versionInName matches a version number inside a ref, as in shop-1.2.0.
	versionInName = regexp.MustCompile(`\d\.\d`)
	// trailingComment matches the comment after a value in a Git configuration, as in "url = a # fork".
	trailingComment = regexp.MustCompile(`\s[#;].*`)
)

// Checkout is a local work tree of a Git repository. Its URLs and branches decide whether its files can stand in
// for the revision that a Flux or Argo CD source asks for.
type Checkout struct {
	// Files holds the files of the work tree.
	Files fs.FS
	// Dir is the directory of the work tree. It is empty if there is no Git history.
	Dir string
	// URLs are the addresses of the checkout's remotes.
	URLs []string
	// Branches are the branches that the files stand in for, besides main and master.
	Branches []string
	// Targets are the Branches that changes are known to be merged into.
	Targets []string
	// Sparse is true for a sparse checkout, in which Git leaves some files out.
	Sparse bool
	// Reftable is true if Git stores the refs in a binary format, in which Describe cannot find the Branches.
	Reftable bool
	// Change is nil unless the run compares two revisions of the checkout.
	Change *Change

	// refs is the Git directory that stores the tags. It may be nil.
	refs fs.FS
}

// Describe reads the remotes and branches of the checkout at dir from the files in its Git directory, without
// running Git. It calls open to read a directory.
func Describe(dir string, files fs.FS, open func(dir string) fs.FS) Checkout {
	// In a linked work tree or a submodule, .git is a file that points to the Git directory.
	gitPath := filepath.Join(dir, ".git")
	if target, isLinked := strings.CutPrefix(readText(open(dir), ".git"), "gitdir: "); isLinked {
		gitPath = resolvePath(dir, target)
	}
	gitDir := open(gitPath)

	// Linked work trees share the configuration and the refs of a common directory.
	commonDir := open(resolvePath(gitPath, readText(gitDir, "commondir")))
	config := readText(commonDir, "config") + "\n" + readText(gitDir, "config.worktree")

	checkout := Checkout{
		Files:  files,
		URLs:   configValues(config, "remote", "url"),
		Sparse: slices.Contains(configValues(config, "core", "sparseCheckout"), "true"),
		refs:   commonDir,
	}

	head := readText(gitDir, "HEAD")
	if head != "" {
		checkout.Dir = dir
	}

	if head == reftableHead {
		// These lists change with every ref. Reading both keeps a cached result from being used on another branch.
		ownTables := readText(gitDir, "reftable/tables.list")
		commonTables := readText(commonDir, "reftable/tables.list")
		checkout.Reftable = ownTables != "" || commonTables != ""

		return checkout
	}

	if currentBranch, found := strings.CutPrefix(head, headPrefix); found {
		checkout.Branches = append(checkout.Branches, currentBranch)
	}

	originHead := readText(commonDir, "refs/remotes/origin/HEAD")
	if defaultBranch, found := strings.CutPrefix(originHead, "ref: refs/remotes/origin/"); found {
		checkout.Branches = append(checkout.Branches, defaultBranch)
		checkout.Targets = append(checkout.Targets, defaultBranch)
	}

	return checkout
}

// LeavesFor detects a source that is switched to a branch which changes are not merged into, such as from main to
// a feature branch. It takes the old and the new ref of the source and returns the new branch.
// It returns "" for any other switch, including one to a tag, a commit or a version range.
func (c *Checkout) LeavesFor(before, after string) string {
	oldBranch := strings.TrimPrefix(before, BranchPrefix)
	newBranch, isCertainlyBranch := strings.CutPrefix(after, BranchPrefix)
	if newBranch == oldBranch || c.isMergeTarget(newBranch) {
		return ""
	}
	if !isCertainlyBranch && c.mayBePinned(after) {
		return ""
	}

	// If the default branch is unknown, the source may be returning to it.
	mayBeDefault := len(c.Targets) == 0 && !strings.Contains(newBranch, "/")
	if mayBeDefault && !c.isMergeTarget(oldBranch) {
		return ""
	}

	return newBranch
}

// IsCommit reports whether a ref looks like a full or abbreviated commit hash, such as 363a6a8.
func IsCommit(ref string) bool {
	return len(ref) >= minHashLength && strings.Trim(ref, "0123456789abcdef") == ""
}

// hasRemote reports whether a URL names the same repository as one of the checkout's remotes.
func (c *Checkout) hasRemote(url string) bool {
	key := Key(url)

	return key != "" && slices.ContainsFunc(c.URLs, func(remoteURL string) bool { return Key(remoteURL) == key })
}

// representsRef reports whether the files of the work tree can stand in for a ref.
func (c *Checkout) representsRef(ref string) bool {
	branch := strings.TrimPrefix(ref, BranchPrefix)
	if isUsualDefault(branch) || slices.Contains(c.Branches, branch) {
		return true
	}

	// Without a Git history, the files may belong to any branch.
	mayBeBranch := !isVersionRange(ref) && !IsCommit(ref) && !strings.HasPrefix(branch, "refs/")

	return c.Dir == "" && mayBeBranch
}

func (c *Checkout) isMergeTarget(branch string) bool {
	return isUsualDefault(branch) || slices.Contains(c.Targets, branch)
}

// mayBePinned reports whether a ref may be a tag, a commit or a version range instead of a branch.
func (c *Checkout) mayBePinned(ref string) bool {
	// Pipelines often fetch no tags, so the form of the name counts too.
	looksLikeTag := versionInName.MatchString(ref) || strings.HasPrefix(ref, tagRefPrefix)
	if looksLikeTag || isVersionRange(ref) || IsCommit(ref) {
		return true
	}
	if c.refs == nil {
		return false
	}

	// Git stores a tag either in a file of its own or in packed-refs.
	tag := tagRefPrefix + ref
	if readText(c.refs, tag) != "" {
		return true
	}

	return slices.Contains(strings.Fields(readText(c.refs, "packed-refs")), tag)
}

// isUsualDefault reports whether a name selects the default branch in most repositories.
func isUsualDefault(branch string) bool {
	return slices.Contains([]string{"", "HEAD", "main", "master"}, branch)
}

// resolvePath joins a relative target to dir, and returns an absolute target unchanged.
func resolvePath(dir, target string) string {
	if filepath.IsAbs(target) {
		return target
	}

	return filepath.Join(dir, target)
}

// readText returns the trimmed content of an optional file, or "" if the file cannot be read.
func readText(files fs.FS, name string) string {
	text, _ := fs.ReadFile(files, name)

	return strings.TrimSpace(string(text))
}

// configValues returns the values of a key in all sections of one type in a Git configuration. For example, the
// section "remote" and the key "url" give the URLs of both [remote "origin"] and [remote "up"].
func configValues(config, section, key string) []string {
	var values []string
	inSection := false
	for line := range strings.Lines(config) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "[") {
			inSection = strings.HasPrefix(strings.ToLower(line), "["+section)
			continue
		}

		name, value, _ := strings.Cut(line, "=")
		if inSection && strings.EqualFold(strings.TrimSpace(name), key) {
			value = trailingComment.ReplaceAllString(value, "")
			values = append(values, strings.Trim(value, "\t \""))
		}
	}

	return values
}
