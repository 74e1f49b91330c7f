package compare

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"sync"

	"go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// fileChanges tells which files differ between the base and the head revision, and caches the answers.
//
// It compares the text of files, because an edit can matter even if every parsed value stays the same. Examples are a
// version that changes from 1.1 to 1.10, and a YAML anchor that is no longer used.
type fileChanges struct {
	base *repo.Snapshot
	head *repo.Snapshot
	// isUnchanged is the optional shortcut Revision.Unchanged, which saves reading both files.
	isUnchanged func(name string) bool
	// onlyFile is the optional shortcut Revision.OnlyDiffersIn.
	onlyFile string

	// lockedEdits returns the changed files that git-crypt locks in either revision.
	lockedEdits func() []string
	// baseManifests and headManifests return the results of findManifests.
	baseManifests, headManifests func() map[string]bool
	// fileCache has the results of isChanged.
	fileCache memo.Map[string, bool]
	// folderCache has the results of changesUnder.
	folderCache memo.Map[string, folderChange]
	// secretFileCache tells for a displayed path whether Git encrypts the file in either revision.
	secretFileCache memo.Map[string, bool]
	// otherToolCache has the results of readByOtherTool.
	otherToolCache memo.Map[string, []string]
	// appOfAppsCache tells for a chart folder whether its templates declare releases.
	appOfAppsCache memo.Map[string, bool]
}

// folderChange describes the differences at or below a path.
type folderChange struct {
	// names are the sorted paths of the files and symbolic links that are added, edited or deleted.
	names []string
	// links maps each symbolic link of the head, changed or not, to its target.
	links map[string]string
}

func newFileChanges(base, head Revision) *fileChanges {
	changes := &fileChanges{
		base:        base.Snapshot,
		head:        head.Snapshot,
		isUnchanged: base.Unchanged,
		onlyFile:    base.OnlyDiffersIn,
	}
	changes.lockedEdits = sync.OnceValue(changes.findLockedEdits)
	changes.baseManifests = sync.OnceValue(func() map[string]bool { return findManifests(base.Snapshot) })
	changes.headManifests = sync.OnceValue(func() map[string]bool { return findManifests(head.Snapshot) })

	return changes
}

// isChanged reports whether the content of a file differs between the revisions.
func (f *fileChanges) isChanged(name string) bool {
	return f.fileCache.Get(name, func() bool {
		before, after := f.readBoth(name)
		return !bytes.Equal(before, after)
	})
}

// readBoth returns the content of a file in both revisions. A file that cannot be read counts as empty, since it may be
// added, deleted, or part of another repository.
func (f *fileChanges) readBoth(name string) (before, after []byte) {
	before, _ = fs.ReadFile(f.base.Files, name)
	after, _ = fs.ReadFile(f.head.Files, name)

	return before, after
}

// hasChangesIn reports whether a file at or below a path has changed. It is false for the root of the repository, which
// every change would match.
func (f *fileChanges) hasChangesIn(folder string) bool {
	folder = path.Join(".", folder)

	return folder != "." && len(f.changesUnder(folder).names) > 0
}

// changesUnder returns the differences at or below a path.
func (f *fileChanges) changesUnder(folder string) folderChange {
	return f.folderCache.Get(folder, func() folderChange { return f.compareFolder(folder) })
}

func (f *fileChanges) compareFolder(folder string) folderChange {
	if f.onlyFile != "" {
		if lint.IsAtOrBelow(f.onlyFile, folder) && f.isChanged(f.onlyFile) {
			return folderChange{names: []string{f.onlyFile}}
		}
		return folderChange{}
	}

	oldTypes := listFileTypes(f.base.Files, folder)
	newTypes := listFileTypes(f.head.Files, folder)

	change := folderChange{links: map[string]string{}}
	for name, newType := range newTypes {
		if !newType.IsRegular() {
			change.links[name] = path.Join(path.Dir(name), f.head.LinkTarget(name))
		}

		oldType, existed := oldTypes[name]
		if !existed || oldType != newType || f.isEdited(name, newType) {
			change.names = append(change.names, name)
		}
	}

	for name := range oldTypes {
		if _, stillExists := newTypes[name]; !stillExists {
			change.names = append(change.names, name)
		}
	}

	slices.Sort(change.names)

	return change
}

// isEdited compares a file or symbolic link that has the same type in both revisions.
func (f *fileChanges) isEdited(name string, fileType fs.FileMode) bool {
	switch {
	case !fileType.IsRegular():
		return f.base.LinkTarget(name) != f.head.LinkTarget(name)
	case f.isUnchanged != nil:
		return !f.isUnchanged(name)
	default:
		return f.isChanged(name)
	}
}

// listFileTypes returns the type of each regular file and symbolic link at or below a path.
func listFileTypes(files fs.FS, folder string) map[string]fs.FileMode {
	types := map[string]fs.FileMode{}

	// Errors are skipped, because the path may exist in only one revision.
	_ = fs.WalkDir(files, folder, func(name string, entry fs.DirEntry, err error) error {
		if err == nil && (entry.Type().IsRegular() || entry.Type() == fs.ModeSymlink) {
			types[name] = entry.Type()
		}
		return nil
	})

	return types
}

var (
	// activeComment matches the comments that a template engine or Argo CD acts on. They start with "#@", contain "{{"
	// or "{%", or are a directive such as "# +argocd:skip-file-rendering".
	activeComment = regexp.MustCompile(`#(@|.*(\{\{|\{%|\+argocd:))`)

	// imagePolicyComment matches the marker by which Flux's image automation finds a field to update, such as the
	// comment {"$imagepolicy": "flux-system:stable"}.
	imagePolicyComment = regexp.MustCompile(`.*\$imagepolicy.*`)
)

// differsOnlyInComments reports whether both revisions of a YAML file have the same documents, apart from spacing and
// comments that no tool reads.
func (f *fileChanges) differsOnlyInComments(name string) bool {
	isYAML := path.Ext(name) == ".yaml" || path.Ext(name) == ".yml"
	if !isYAML || f.base.LinkTarget(name) != f.head.LinkTarget(name) {
		return false
	}

	before, after := f.readBoth(name)
	oldDocuments, wasPlain := parsePlainYAML(before)
	newDocuments, isPlain := parsePlainYAML(after)

	return wasPlain && isPlain && slices.EqualFunc(oldDocuments, newDocuments, equalYAMLNodes)
}

// parsePlainYAML returns the documents of a text. It returns false if the text is not YAML, or has an activeComment.
func parsePlainYAML(text []byte) ([]*yaml.Node, bool) {
	decoder, err := values.YAMLNodes(text)
	if err != nil || activeComment.Match(text) {
		return nil, false
	}

	var documents []*yaml.Node
	for {
		document := &yaml.Node{}
		if err := decoder.Decode(document); err != nil {
			return documents, errors.Is(err, io.EOF)
		}
		documents = append(documents, document)
	}
}

// equalYAMLNodes compares two YAML trees. It ignores positions, and all comments except image policy markers.
func equalYAMLNodes(a, b *yaml.Node) bool {
	return a.Kind == b.Kind &&
		a.Style == b.Style &&
		a.Tag == b.Tag &&
		a.Value == b.Value &&
		a.Anchor == b.Anchor &&
		imagePolicyComment.FindString(a.LineComment) == imagePolicyComment.FindString(b.LineComment) &&
		slices.EqualFunc(a.Content, b.Content, equalYAMLNodes)
}
