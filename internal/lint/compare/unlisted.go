package compare

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// notForClusters matches the names of files and folders that are kept beside manifests to be copied or applied by hand.
var notForClusters = regexp.MustCompile(`(?i)(^|[/._-])(examples?|samples?|templates?|tmpl|tests?|disabled|archived?|bootstrap|manual)([/._-]|$)`)

// reportUnlisted finds the manifests and overlays that the change adds beside a kustomization file which does not list them.
func (c *Comparison) reportUnlisted(context.Context) {
	seen := map[string]bool{}
	for _, ch := range c.changes {
		n := ch.after
		if n == nil || n.release != nil || n.entry.Document.AppliedBy() != nil || n.twin != nil && n.twin.entry.Document.AppliedBy() == nil {
			continue
		}
		name := c.head.unreadPath(n)
		if name == "" || seen[name] {
			continue
		}
		seen[name] = true
		if c.base.has(cmp.Or(kustomizationIn(c.head.Snapshot.Files, name), name)) {
			continue
		}
		if file, entry := omittedBy(c.head.Snapshot.Files, name); file != "" {
			c.report(n.entry, editAt(n.entry.Document.Position("kind"), false), finding.Fault{
				Severity: finding.Warning, Code: finding.ManifestNotListed,
				Message: fmt.Sprintf("%s is never applied: %s does not list it", entry, c.head.Snapshot.Display(file)),
				Remedy:  "add it to resources there, or name it in a comment if it is left out on purpose",
			})
		}
	}
}

// unreadPath returns the file of a manifest that no build reads, or the folder of an overlay that no other build includes.
func (s *side) unreadPath(n *node) string {
	d := n.entry.Document
	if d.Built != nil {
		if kustomizationIn(s.Snapshot.Files, d.Built.BuiltBy) == "" {
			return ""
		}
		return d.Built.BuiltBy
	}
	// These tools read files in the form of manifests.
	tools := []string{"backstage.io", "cli.kyverno.io", "chainsaw.kyverno.io", "kuttl.dev", "k3d.io", "eksctl.io", "kpt.dev", "skaffold"}
	name, inside := s.Snapshot.Inside(d.File)
	if !inside || n.GetName() == "" || slices.Contains(tools, n.GroupVersionKind().Group) || !(lint.Layout{}).Applies(n.entry) {
		return ""
	}
	return name
}

func kustomizationIn(files fs.FS, dir string) string {
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		if _, err := fs.Stat(files, path.Join(dir, name)); err == nil {
			return path.Join(dir, name)
		}
	}
	return ""
}

// omittedBy returns the nearest kustomization file above a path, and the entry that it lacks. It must list the like of that entry
// and must not mention the entry, even in a comment.
func omittedBy(files fs.FS, name string) (file, entry string) {
	dir := name
	for file == "" && dir != "." {
		dir = path.Dir(dir)
		file = kustomizationIn(files, dir)
	}
	text, err := fs.ReadFile(files, file)
	if entry = strings.TrimPrefix(name, dir+"/"); err != nil || notForClusters.MatchString(entry) {
		return "", ""
	}
	listsAlike := path.Dir(entry) == "." && path.Ext(entry) != ""
	for _, word := range strings.FieldsFunc(string(text), func(r rune) bool { return strings.ContainsRune(" \t\r\n[]{},#='\"", r) }) {
		word = path.Clean(word)
		if word == entry || strings.HasPrefix(entry, word+"/") || strings.HasPrefix(word, entry+"/") {
			return "", ""
		}
		if _, err := fs.Stat(files, path.Join(dir, word)); err == nil && word != "." && alike(word, entry) {
			listsAlike = true
		}
	}
	if !listsAlike {
		return "", ""
	}
	return file, entry
}

// alike reports whether two entries are in one folder, or have one name in neighbouring folders, as in web/ks.yaml and shop/ks.yaml.
func alike(a, b string) bool {
	if (path.Ext(a) == "") != (path.Ext(b) == "") || strings.HasPrefix(a, "..") {
		return false
	}
	return path.Dir(a) == path.Dir(b) || path.Base(a) == path.Base(b) && path.Dir(path.Dir(a)) == path.Dir(path.Dir(b))
}
