package changechecks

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

	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// notForClusters matches the names of files and folders that are kept beside manifests to be copied or applied by hand.
var notForClusters = regexp.MustCompile(
	`(?i)(^|[/._-])(examples?|samples?|templates?|tmpl|tests?|disabled|archived?|bootstrap|manual)([/._-]|$)`,
)

// unlistedManifests finds the manifests and overlays that the change adds beside a kustomization
// file which does not list them, or to the folder of an Application that does not read them.
func unlistedManifests(_ context.Context, c *compare.Comparison) []Finding {
	const onPurpose = "if it is left out on purpose"

	var out []Finding
	seen := map[string]bool{}
	for _, ch := range c.Changes {
		n := ch.After
		if n == nil || n.Release != nil || n.Entry.Document.AppliedBy() != nil {
			continue
		}
		if n.InOtherRevision != nil && n.InOtherRevision.Entry.Document.AppliedBy() == nil {
			continue
		}

		name := unreadPath(c.Head, n)
		if name == "" || seen[name] {
			continue
		}

		seen[name] = true
		if c.Base.HasPath(cmp.Or(kustomizationIn(c.Head.Snapshot.Files, name), name)) {
			continue
		}

		by := c.Head.Snapshot.ApplicationNotIncluding(name)
		if by != nil && !notForClusters.MatchString(path.Base(name)) && !tools.IsOwner(n.Kind) {
			out = append(out, findingAtEdit(n.Entry, compare.EditAt(n.Entry.Document.Position("kind"), false), finding.Fault{
				Severity: finding.Warning,
				Code:     finding.ManifestNotListed,
				Message: fmt.Sprintf(
					"%s is never applied: directory.include of Application %s does not match it",
					path.Base(name),
					by.Unstructured().GetName(),
				),
				Remedy: "rename the file or widen the pattern",
				Fixes:  []finding.Fix{{When: onPurpose, Do: "list it under directory.exclude"}},
			}))
		} else if file, entry := omittedBy(c.Head.Snapshot.Files, name, appliedFolder(n)); file != "" {
			out = append(out, findingAtEdit(n.Entry, compare.EditAt(n.Entry.Document.Position("kind"), false), finding.Fault{
				Severity: finding.Warning,
				Code:     finding.ManifestNotListed,
				Message:  fmt.Sprintf("%s is never applied: %s does not list it", entry, c.Head.Snapshot.DisplayPath(file)),
				Remedy:   "add it to resources there",
				Fixes: []finding.Fix{{
					When: onPurpose,
					Do:   "write its file name in a comment in that kustomization",
				}},
			}))
		} else if by, dir := unreadSubfolder(c.Head, n, name); by != "" {
			out = append(out, findingAtEdit(n.Entry, compare.EditAt(n.Entry.Document.Position("kind"), false), finding.Fault{
				Severity: finding.Warning,
				Code:     finding.ManifestNotListed,
				Message: fmt.Sprintf(
					"%s is never applied: Application %s does not read the subfolders of %s",
					path.Base(name),
					by,
					c.Head.Snapshot.DisplayPath(dir),
				),
				Remedy: "move the file up or set directory.recurse: true",
				Fixes:  []finding.Fix{{When: onPurpose, Do: "list it under directory.exclude"}},
			}))
		} else if by := unreadOverlay(c.Head, n, name); by != "" {
			out = append(out, findingAtEdit(n.Entry, compare.EditAt(n.Entry.Document.Position("kind"), false), finding.Fault{
				Severity: finding.Warning,
				Code:     finding.ManifestNotListed,
				Message: fmt.Sprintf(
					"%s is never applied: Application %s does not read the subfolders of %s",
					path.Base(name),
					by,
					c.Head.Snapshot.DisplayPath(path.Dir(name)),
				),
				Remedy: "add an Application for it",
				Fixes:  []finding.Fix{{When: onPurpose, Do: "list its files under directory.exclude"}},
			}))
		}
	}

	return out
}

// unreadOverlay returns the name of an Application whose directory source has an overlay right
// below it that nothing applies. With directory.recurse, Argo CD would fail on the kustomization
// file.
func unreadOverlay(s *compare.Side, n *compare.Node, name string) string {
	if n.Entry.Document.Built == nil || tools.IsOwner(n.Kind) { // An overlay with a root is applied by hand.
		return ""
	}
	by, dir := s.Snapshot.ApplicationWithoutRecurse(kustomizationIn(s.Snapshot.Files, name))
	if by == nil || dir != path.Dir(name) || s.IsSourceFolder(name) {
		return ""
	}
	if folder := path.Base(name); notForClusters.MatchString(folder) || convention.Bases.Is(folder) {
		return ""
	}
	return by.Unstructured().GetName()
}

// unreadSubfolder returns the name and the folder of an Application that misses a plain manifest
// only because it does not recurse.
func unreadSubfolder(s *compare.Side, n *compare.Node, name string) (application, dir string) {
	by, dir := s.Snapshot.ApplicationWithoutRecurse(name)
	if by == nil || n.Entry.Document.Built != nil || notForClusters.MatchString(strings.TrimPrefix(name, dir+"/")) {
		return "", ""
	}

	for below := path.Dir(name); below != dir; below = path.Dir(below) {
		if kustomizationIn(s.Snapshot.Files, below) != "" || s.IsSourceFolder(below) {
			return "", ""
		}
	}

	application = by.Unstructured().GetName()
	if tools.IsOwner(n.Kind) && n.ID.Name == by.Root().Unstructured().GetName() {
		return "", "" // A root is applied by hand.
	}

	return application, dir
}

// unreadPath returns the file of a manifest that no build reads, or the folder of an overlay that
// no other build includes.
func unreadPath(s *compare.Side, n *compare.Node) string {
	d := n.Entry.Document
	if d.Built != nil {
		if kustomizationIn(s.Snapshot.Files, d.Built.BuiltBy) == "" {
			return ""
		}
		return d.Built.BuiltBy
	}

	// These tools read files in the form of manifests.
	groups := []string{
		"backstage.io",
		"cli.kyverno.io",
		"chainsaw.kyverno.io",
		"kuttl.dev",
		"k3d.io",
		"eksctl.io",
		"kpt.dev",
		"skaffold",
	}
	name, inside := s.Snapshot.Inside(d.File)
	if !inside || n.GetName() == "" || slices.Contains(groups, n.GroupVersionKind().Group) ||
		!(lint.Layout{}).Applies(n.Entry) {
		return ""
	}

	return name
}

// appliedFolder returns the path of a Flux Kustomization or an Application, and is empty for other objects.
func appliedFolder(n *compare.Node) string {
	written := cmp.Or(values.StringAt(n.Object, "spec", "path"), values.StringAt(n.Object, "spec", "source", "path"))
	if written == "" || !tools.IsOwner(n.Kind) {
		return ""
	}
	return path.Join(".", written)
}

func kustomizationIn(files fs.FS, dir string) string {
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		if _, err := fs.Stat(files, path.Join(dir, name)); err == nil {
			return path.Join(dir, name)
		}
	}
	return ""
}

// omittedBy returns the nearest kustomization file above a path, and the entry that it lacks. It
// must list the like of that entry and must not mention the entry, even in a comment. That of the
// folder which the manifest itself applies does not count.
func omittedBy(files fs.FS, name, applied string) (file, entry string) {
	dir := name
	for file == "" && dir != "." {
		dir = path.Dir(dir)
		if dir != applied {
			file = kustomizationIn(files, dir)
		}
	}

	text, err := fs.ReadFile(files, file)
	entry = strings.TrimPrefix(name, dir+"/")
	if err != nil || notForClusters.MatchString(entry) {
		return "", ""
	}

	listsAlike := path.Dir(entry) == "." && path.Ext(entry) != ""
	for _, word := range strings.FieldsFunc(string(text), func(r rune) bool {
		return strings.ContainsRune(" \t\r\n[]{},#='\"", r)
	}) {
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

// alike reports whether two entries are in one folder, or have one name in neighbouring folders, as
// in web/ks.yaml and shop/ks.yaml.
func alike(a, b string) bool {
	if (path.Ext(a) == "") != (path.Ext(b) == "") || strings.HasPrefix(a, "..") {
		return false
	}
	neighbours := path.Base(a) == path.Base(b) && path.Dir(path.Dir(a)) == path.Dir(path.Dir(b))
	return neighbours || path.Dir(a) == path.Dir(b)
}
