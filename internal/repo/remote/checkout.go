package remote

import (
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
)

// Checkout is a work tree.
type Checkout struct {
	Files fs.FS
	// Dir is its directory, empty if it has no Git history.
	Dir string
	// URLs are the repositories that it is a checkout of.
	URLs []string
	// Branches are those that its files stand for, besides main and master.
	Branches []string
	// Targets are those of the Branches that changes are merged into, as far as they are known.
	Targets []string
	// Sparse says that Git leaves some files out.
	Sparse bool
	// Reftable says that Git keeps the refs in a binary format, so that Describe found no Branches.
	Reftable bool
	// Change is nil unless the run compares two revisions of the checkout.
	Change *Change

	// refs is the directory of Git that has the tags. It may be nil.
	refs fs.FS
}

// Describe reads the remotes and branches of the checkout at dir, which may be a linked work tree or a submodule.
func Describe(dir string, files fs.FS, open func(dir string) fs.FS) Checkout {
	gitDir := filepath.Join(dir, ".git")
	if target, linked := strings.CutPrefix(readText(open(dir), ".git"), "gitdir: "); linked {
		gitDir = from(dir, target)
	}

	own := open(gitDir)
	common := open(from(gitDir, readText(own, "commondir")))
	config := readText(common, "config") + "\n" + readText(own, "config.worktree")
	out := Checkout{
		Files:  files,
		URLs:   settings(config, "remote", "url"),
		Sparse: slices.Contains(settings(config, "core", "sparseCheckout"), "true"),
		refs:   common,
	}
	head := readText(own, "HEAD")
	if head != "" {
		out.Dir = dir
	}
	if head == "ref: "+BranchPrefix+".invalid" {
		// These lists change with every ref. Reading them keeps a stored result from being used on another branch.
		out.Reftable = readText(own, "reftable/tables.list")+readText(common, "reftable/tables.list") != ""
		return out
	}
	if branch, found := strings.CutPrefix(head, "ref: "+BranchPrefix); found {
		out.Branches = append(out.Branches, branch)
	}
	if branch, found := strings.CutPrefix(
		readText(common, "refs/remotes/origin/HEAD"),
		"ref: refs/remotes/origin/",
	); found {
		out.Branches = append(out.Branches, branch)
		out.Targets = append(out.Targets, branch)
	}

	return out
}

func (c *Checkout) isOf(url string) bool {
	key := Key(url)
	return key != "" && slices.ContainsFunc(c.URLs, func(own string) bool { return Key(own) == key })
}

// follows reports whether the work tree stands for a ref. Without a history it stands for whatever may be a branch.
func (c *Checkout) follows(ref string) bool {
	branch := strings.TrimPrefix(ref, BranchPrefix)
	if isUsualDefault(branch) || slices.Contains(c.Branches, branch) {
		return true
	}
	_, notVersion := semver.NewConstraint(ref)
	return c.Dir == "" && notVersion != nil && !IsCommit(ref) && !strings.HasPrefix(branch, "refs/")
}

func isUsualDefault(branch string) bool {
	return slices.Contains([]string{"", "HEAD", "main", "master"}, branch)
}

// LeavesFor returns the branch that a source follows after a change of its ref, if that is a branch
// which changes are not merged into. It is empty for a tag, a commit and a version range, and for
// what may be a return to a default branch that is not known.
func (c *Checkout) LeavesFor(before, after string) string {
	isTarget := func(branch string) bool { return isUsualDefault(branch) || slices.Contains(c.Targets, branch) }
	old := strings.TrimPrefix(before, BranchPrefix)
	branch, certain := strings.CutPrefix(after, BranchPrefix)
	if branch == old || isTarget(branch) || (!certain && c.mayBeTag(after)) {
		return ""
	}
	if isTarget(old) || len(c.Targets) > 0 || strings.Contains(branch, "/") {
		return branch
	}
	return ""
}

var versionInName = regexp.MustCompile(`\d\.\d`)

// mayBeTag reports whether a name may stand for something else than a branch. Pipelines often fetch
// no tags, so the form counts too.
func (c *Checkout) mayBeTag(ref string) bool {
	_, notVersion := semver.NewConstraint(ref)
	if notVersion == nil || IsCommit(ref) || versionInName.MatchString(ref) || strings.HasPrefix(ref, "refs/tags/") {
		return true
	}
	tag := "refs/tags/" + ref
	return c.refs != nil &&
		(readText(c.refs, tag) != "" || slices.Contains(strings.Fields(readText(c.refs, "packed-refs")), tag))
}

// IsCommit reports whether a ref looks like a commit hash, whole or abbreviated.
func IsCommit(ref string) bool { return len(ref) >= 7 && strings.Trim(ref, "0123456789abcdef") == "" }

func from(dir, target string) string {
	if filepath.IsAbs(target) {
		return target
	}
	return filepath.Join(dir, target)
}

// readText returns an optional file, empty if it cannot be read.
func readText(files fs.FS, name string) string {
	text, _ := fs.ReadFile(files, name)
	return strings.TrimSpace(string(text))
}

// settings returns the values of a key in all sections of one type of a Git configuration.
func settings(config, section, key string) []string {
	var out []string
	inside := false
	for line := range strings.Lines(config) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "[") {
			inside = strings.HasPrefix(strings.ToLower(line), "["+section)
		} else if name, value, _ := strings.Cut(line, "="); inside && strings.EqualFold(strings.TrimSpace(name), key) {
			out = append(out, strings.Trim(regexp.MustCompile(`\s[#;].*`).ReplaceAllString(value, ""), "\t \""))
		}
	}
	return out
}
