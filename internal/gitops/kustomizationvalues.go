package gitops

import (
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"text/template"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// valuesFile is a file that Kustomize reads values from.
type valuesFile struct {
	// field names the file; the default values of the chart have none.
	field, name string
	text        []byte
	tree        map[string]any
	// documents are those of the text that are read.
	documents values.Documents
	// isEncryptedInGit is true if a Git filter, such as git-crypt, encrypts the file.
	isEncryptedInGit bool
}

// layers are the values that Kustomize hands to Helm. It merges those of the entry itself with one file, that of valuesFile or else the
// default values of the chart, and hands over the result and the additional files.
func (k kustomizedChart) layers(c *chart.Chart, cache *Cache) layers {
	out := layers{cache: cache}
	inline, mode, file := k.entry.sub("valuesInline"), k.entry.text("valuesMerge"), k.entry.text("valuesFile")
	if !slices.Contains([]string{"", "override", "merge", "replace"}, mode) {
		out.fault(finding.Error, finding.FieldInvalid, k.field+".valuesMerge", fmt.Sprintf("must be override, merge or replace, not %q", mode))
		mode = ""
	}
	if len(inline) > 0 && mode != "replace" {
		k.merge(&out, inline, mode == "merge", c)
	} else {
		out.add(values.Tree(values.FreeForm, k.field+".valuesInline", inline))
		if file != "" && len(inline) > 0 {
			out.fault(finding.Warning, finding.ShadowedField, k.field+".valuesFile", "has no effect, since valuesMerge is replace")
			out.advise("remove it, or set valuesMerge to override to use the file too")
		} else if file != "" {
			out.addFile(k.read(&out, k.field+".valuesFile", file, values.AllDocuments))
		}
	}
	for i, name := range k.entry.texts("additionalValuesFiles") {
		out.addFile(k.read(&out, item(k.field+".additionalValuesFiles", i), name, values.AllDocuments))
	}
	return out
}

func (l *layers) addFile(f valuesFile) {
	if f.field != "" {
		l.addText(values.ReferenceTree(f.field, f.name, f.isEncryptedInGit, f.tree), f.text, f.documents)
	}
}

// read returns a file of the repository. What a file that cannot be read may set is not known.
func (k kustomizedChart) read(out *layers, field, name string, documents values.Documents) valuesFile {
	full := path.Join(k.folder, name)
	if k.tree.Files == nil || strings.Contains(name, "://") {
		out.unreadFile(field, name, "value files are not read from URLs", "")
		return valuesFile{}
	}
	refuse := func(message string) valuesFile {
		out.fault(finding.Error, finding.ReferenceMissing, field, message)
		out.lacks("file " + name)
		return valuesFile{}
	}
	if path.IsAbs(name) || !fs.ValidPath(full) {
		return refuse(fmt.Sprintf("file %q is not in this repository", name))
	}
	text, err := fs.ReadFile(k.tree.Files, full)
	if err != nil && !k.fromGit && k.tree.Key == "" && remote.IgnoredByGit(k.tree.Files, full) {
		out.conceal("file " + name)
		return valuesFile{}
	}
	if err != nil {
		return refuse(fmt.Sprintf("file %q not found", full))
	}
	tree, err := out.cache.valuesFile(text, documents == values.FirstDocument)
	if err != nil {
		out.invalidFile(field, k.tree.Label(full), err)
		out.markUnparsed(text)
		return valuesFile{}
	}
	delete(tree, "sops") // What decrypts the file before the build removes it.
	return valuesFile{field, k.tree.Label(full), text, tree, documents, remote.NewAttributes(k.tree.Files).Encrypts(full)}
}

// defaultsOf returns the default values of a chart.
func defaultsOf(c *chart.Chart) valuesFile {
	if c == nil {
		return valuesFile{}
	}
	file := valuesFile{name: "the chart's values.yaml"}
	for _, f := range c.Files() {
		if f.Name == "values.yaml" {
			file.text = f.Data
			file.tree, _ = values.Decode(f.Data) // Where it cannot be read, the chart itself is refused.
		}
	}
	return file
}

// merge adds the values of the entry and those of the file that Kustomize merges them with. The former win, unless the file is preferred.
func (k kustomizedChart) merge(out *layers, inline map[string]any, preferFile bool, c *chart.Chart) {
	field, defaults := k.field+".valuesInline", defaultsOf(c)
	file := defaults
	if name := k.entry.text("valuesFile"); name != "" {
		file = k.read(out, k.field+".valuesFile", name, values.FirstDocument) // Kustomize parses it, and not Helm.
	}
	if file.name != "" && !file.dropUnset() {
		out.fault(finding.Error, finding.ValuesReferenceInvalid, field, "Kustomize cannot merge it with "+file.name+", which is empty")
		out.advise("set valuesMerge to replace")
	}
	var m merger
	if preferFile {
		inline, file.tree = m.merge(inline, file.tree, nil)
		out.add(values.Tree(values.FreeForm, field, inline))
		out.addFile(file)
	} else {
		file.tree, inline = m.merge(file.tree, inline, nil)
		out.addFile(file)
		out.add(values.Tree(values.FreeForm, field, inline))
	}
	for _, at := range m.both {
		own, other := at.upper, at.lower
		if preferFile {
			own, other = other, own
		}
		switch {
		case at.clash():
			out.fault(finding.Error, finding.ValuesTypeMismatch, at.path.Under(field), fmt.Sprintf(
				"must be a %s, not a %s: Kustomize merges it with the one in %s", kindOf(other), kindOf(own), file.name))
			out.advise("use additionalValuesFiles to replace it")
		case preferFile && at.differs():
			out.fault(finding.Warning, finding.ShadowedField, at.path.Under(field), "has no effect, since valuesMerge is merge and "+file.name+" sets it too")
			out.advise("set the value in only one of the two places")
		case !preferFile && own == nil && defaults.sets(at.path):
			out.fault(finding.Warning, finding.NullWithoutEffect, at.path.Under(field),
				"null does not remove the chart's default: Kustomize drops it")
			out.advise("move the null to a values file, and list that file under additionalValuesFiles")
		}
	}
}

// sets reports whether a file has more at a path than an empty value.
func (f valuesFile) sets(path values.Path) bool {
	value, found := values.Merge(values.Tree(values.ChartDefault, "", f.tree)).Lookup(path)
	truth, _ := template.IsTrue(value)
	return found && truth
}
