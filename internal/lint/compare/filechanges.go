package compare

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// fileChanges compares texts. An edit that leaves every value as it was can still matter: 1.10 for
// 1.1, or an anchor that loses its use.
type fileChanges struct {
	base, head *repo.Snapshot
	// unchanged is that of the base Revision.
	unchanged func(name string) bool
	differs   memo.Map[string, bool]
	folders   memo.Map[string, folderChange]
	// ofOtherTools has the results of readByOtherTool.
	ofOtherTools memo.Map[string, []string]
}

// folderChange is what differs at or below a path.
type folderChange struct {
	// names are sorted. Links has the target of each symbolic link, changed or not.
	names []string
	links map[string]string
}

func newFileChanges(base, head Revision) *fileChanges {
	return &fileChanges{base: base.Snapshot, head: head.Snapshot, unchanged: base.Unchanged}
}

// texts returns a file in both revisions. One that is missing, or is of another repository, is empty.
func (f *fileChanges) texts(name string) (before, after []byte) {
	before, _ = fs.ReadFile(f.base.Files, name)
	after, _ = fs.ReadFile(f.head.Files, name)
	return before, after
}

func (f *fileChanges) changed(name string) bool {
	return f.differs.Get(name, func() bool { return !bytes.Equal(f.texts(name)) })
}

// below returns the files and links that the change adds, edits or deletes at or below a path.
func (f *fileChanges) below(folder string) folderChange {
	return f.folders.Get(folder, func() folderChange {
		out := folderChange{links: map[string]string{}}
		before := fileTypes(f.base.Files, folder)
		after := fileTypes(f.head.Files, folder)
		for name, mode := range after {
			if !mode.IsRegular() {
				out.links[name] = path.Join(path.Dir(name), f.head.LinkTarget(name))
			}
			old, existed := before[name]
			if !existed || old != mode || f.isEdited(name, mode) {
				out.names = append(out.names, name)
			}
			delete(before, name)
		}

		out.names = slices.AppendSeq(out.names, maps.Keys(before))
		slices.Sort(out.names)
		return out
	})
}

func (f *fileChanges) isEdited(name string, mode fs.FileMode) bool {
	switch {
	case !mode.IsRegular():
		return f.base.LinkTarget(name) != f.head.LinkTarget(name)
	case f.unchanged != nil:
		return !f.unchanged(name)
	}
	return f.changed(name)
}

// fileTypes returns the regular files and the links at or below a path, which may be missing.
func fileTypes(files fs.FS, folder string) map[string]fs.FileMode {
	out := map[string]fs.FileMode{}
	_ = fs.WalkDir(files, folder, func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type()&^fs.ModeSymlink == 0 {
			out[name] = entry.Type()
		}
		return nil
	})
	return out
}

// changedIn reports whether a file at or below a path has changed. It is false for the root of the
// repository, which every change edits.
func (f *fileChanges) changedIn(folder string) bool {
	folder = path.Join(".", folder)
	return folder != "." && len(f.below(folder).names) > 0
}

// differsOnlyInComments reports whether both revisions of a YAML file have the same documents.
func (f *fileChanges) differsOnlyInComments(name string) bool {
	if (path.Ext(name) != ".yaml" && path.Ext(name) != ".yml") || f.base.LinkTarget(name) != f.head.LinkTarget(name) {
		return false
	}
	before, after := f.texts(name)
	old, wasYAML := plainDocuments(before)
	next, isYAML := plainDocuments(after)
	return wasYAML && isYAML && slices.EqualFunc(old, next, sameNode)
}

// activeComment matches the comments that a template engine or Argo CD acts on.
var activeComment = regexp.MustCompile(`#(@|.*(\{\{|\{%|\+argocd:))`)

// plainDocuments is false for a text that is no YAML, or whose comments may have an effect.
func plainDocuments(text []byte) ([]*nodes.Node, bool) {
	decoder, err := values.YAMLNodes(text)
	if err != nil || activeComment.Match(text) {
		return nil, false
	}
	var out []*nodes.Node
	for {
		document := &nodes.Node{}
		if err := decoder.Decode(document); err != nil {
			return out, errors.Is(err, io.EOF)
		}
		out = append(out, document)
	}
}

func sameNode(a, b *nodes.Node) bool {
	same := a.Kind == b.Kind && a.Style == b.Style && a.Tag == b.Tag && a.Value == b.Value && a.Anchor == b.Anchor
	return same && imageMarker(a) == imageMarker(b) && slices.EqualFunc(a.Content, b.Content, sameNode)
}

// imagePolicy matches the marker by which Flux's image automation finds a field to update.
var imagePolicy = regexp.MustCompile(`.*\$imagepolicy.*`)

func imageMarker(node *nodes.Node) string {
	return imagePolicy.FindString(node.LineComment)
}
