package repo

import (
	"bytes"
	"io/fs"
	"path"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// The functions in this file search the whole repository, not only the loaded paths. A check of apps/web must still
// find the HelmRepository that is declared in another folder.

// findFluxSource returns the manifest of a Flux source, such as a HelmRepository, or nil if no file declares it.
func (r *Snapshot) findFluxSource(kind, namespace, name string) map[string]any {
	// A source without a namespace is the second choice, because an overlay may set its namespace.
	for _, wantedNamespace := range []string{namespace, ""} {
		for _, doc := range r.fluxSources() {
			if doc.GetKind() == kind && doc.GetName() == name && doc.GetNamespace() == wantedNamespace {
				return doc.Object
			}
		}
	}

	return nil
}

// findGroup returns the resources of an API group as they are written, without building any overlay.
// To save time, it only parses the documents that mention the group.
func (r *Snapshot) findGroup(group string) []*Document {
	mentionsGroup := func(text []byte) bool { return bytes.Contains(text, []byte(group)) }

	// The CRDs of the group mention it too, and are large.
	isWorthParsing := func(text []byte) bool { return mentionsGroup(text) && !isCRDText(text) }

	var docs []*Document
	r.forEachYAMLFile(func(name string, text []byte) {
		if !mentionsGroup(build.UTF8(text)) {
			return
		}

		file := source{name: r.DisplayPath(name), text: text, wanted: isWorthParsing, cache: r.Memo()}
		for _, doc := range documents(file) {
			if GroupOf(doc.GetAPIVersion()) == group {
				docs = append(docs, doc)
			}
		}
	})

	return docs
}

func (r *Snapshot) forEachYAMLFile(visit func(name string, text []byte)) {
	r.forEachFile(isYAMLFile, visit)
}

func isYAMLFile(name string) bool {
	return path.Ext(name) == ".yaml" || path.Ext(name) == ".yml"
}

// forEachFile calls visit for every file whose name is wanted.
// It skips hidden folders, excluded folders and unreadable paths, so it cannot fail.
func (r *Snapshot) forEachFile(wanted func(name string) bool, visit func(name string, text []byte)) {
	_ = fs.WalkDir(r.Files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return nil //nolint:nilerr // An unreadable folder must not end the search.
		}

		if entry.IsDir() {
			if strings.HasPrefix(entry.Name(), ".") || r.excludes(name) {
				return fs.SkipDir
			}

			return nil
		}

		if !wanted(name) {
			return nil
		}
		if text, err := fs.ReadFile(r.Files, name); err == nil {
			visit(name, text)
		}

		return nil
	})
}

// isCRDText recognizes the YAML of a CustomResourceDefinition without parsing it.
func isCRDText(text []byte) bool {
	return bytes.Contains(text, []byte("\nkind: CustomResourceDefinition\n"))
}
