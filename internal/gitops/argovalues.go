package gitops

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/strvals"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops/applicationset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// argoValues reads the values of one source of an Application.
type argoValues struct {
	application

	source, helm fields
	// field is that of the part about Helm.
	field string
	from  Source
	chart *chart.Chart
}

// layers are the value files, then the values of the resource, then single parameters: plain ones, texts, and files.
func (v argoValues) layers() layers {
	var out layers
	for i, name := range v.helm.texts("valueFiles") {
		v.addFile(&out, item(v.field+".valueFiles", i), name)
	}
	v.addInline(&out)
	for _, texts := range []bool{false, true} {
		for i, p := range v.helm.maps("parameters") {
			if p.is("forceString") == texts {
				v.addParameter(&out, item(v.field+".parameters", i), p)
			}
		}
	}
	for i, p := range v.helm.maps("fileParameters") {
		v.addFileParameter(&out, item(v.field+".fileParameters", i), p)
	}
	return out
}

// addInline adds the values of the resource itself. An object replaces a text whole.
func (v argoValues) addInline(out *layers) {
	text := v.helm.text("values")
	if _, object := v.helm["valuesObject"].(map[string]any); object || text == "" {
		if text != "" {
			out.fault(finding.Warning, finding.ShadowedField, v.field+".values", "has no effect, since valuesObject is set")
		}
		out.add(values.Tree(values.FreeForm, v.field+".valuesObject", v.helm.sub("valuesObject")))
		return
	}
	tree, err := values.Decode([]byte(text))
	if v.generated && (applicationset.HasGap(text) || err != nil && applicationset.HasMark(text)) {
		out.lacks("what the generators know")
	}
	if err != nil && v.hasMark(text) {
		return
	}
	if err != nil {
		out.fault(finding.Error, finding.ValuesReferenceInvalid, v.field+".values", problemOf(err))
	}
	out.add(values.Tree(values.FreeForm, v.field+".values", tree))
}

func (v argoValues) addFile(out *layers, field, name string) {
	for _, found := range v.open(out, field, name) {
		tree, err := values.Decode(found.text)
		if err != nil {
			out.fault(finding.Error, finding.ValuesReferenceInvalid, field, found.name+" "+problemOf(err))
			continue
		}
		out.add(values.ReferenceTree(field, found.name, false, tree))
	}
}

// valueFile is a file that values are read from.
type valueFile struct {
	name string
	text []byte
}

// open reads the files that a name stands for. It is a path from the folder of the chart, from the root of the repository where it
// starts with a slash, or from that of another source where it starts with its reference.
func (v argoValues) open(out *layers, field, name string) []valueFile {
	if ref, _, _ := strings.Cut(name, "/"); strings.HasPrefix(ref, "$") && !strings.HasPrefix(ref, "$ARGOCD_") && !strings.HasPrefix(ref, "${") && !v.hasRef(ref[1:]) {
		out.lacks("file " + name)
		out.fault(finding.Error, finding.ReferenceMissing, field, fmt.Sprintf("no source has ref %q", ref[1:]))
		return nil
	}
	elsewhere := strings.HasPrefix(name, "$") || strings.Contains(name, "://") || strings.Contains(name, "**")
	in, folder, name := v.resolve(name)
	if in == nil || strings.Contains(name, "**") || v.hasMark(name) {
		out.lacks("file " + name)
		if elsewhere && !v.hasMark(name) {
			out.fault(finding.Warning, finding.ReferenceMissing, field, fmt.Sprintf("file %q is not read here, so what it sets is not checked", name))
		}
		return nil
	}
	full := relative(path.Join("/", folder, name))
	names := in.match(full)
	if len(names) == 0 {
		if !v.helm.is("ignoreMissingValueFiles") {
			out.fault(finding.Error, finding.ReferenceMissing, field, fmt.Sprintf("file %q not found", full))
		}
		return nil
	}
	read := make([]valueFile, 0, len(names))
	for _, found := range names {
		text, err := in.read(found)
		if err != nil {
			out.fault(finding.Error, finding.ReferenceMissing, field, fmt.Sprintf("file %q cannot be read", found))
			continue
		}
		read = append(read, valueFile{found, applicationset.Unmarked(text)})
	}
	return read
}

func (v argoValues) hasRef(ref string) bool {
	return slices.ContainsFunc(v.sources, func(s fields) bool { return s.text("ref") == ref })
}

// resolve returns the files that a name lies in, the folder it starts from and the rest of it; no files where they are not known.
func (v argoValues) resolve(name string) (in files, folder, rest string) {
	if strings.Contains(name, "://") {
		return nil, "", name
	}
	if ref, below, found := strings.Cut(name, "/"); found && strings.HasPrefix(ref, "$") {
		i := slices.IndexFunc(v.sources, func(s fields) bool { return s.text("ref") == ref[1:] && ref != "$" })
		if i >= 0 {
			if known := v.facts.Repository(v.sources[i].text("repoURL")); known != nil {
				in = folderFiles{known}
			}
			return in, ".", v.expand(below)
		}
	}
	in, folder = v.files()
	name = v.expand(name)
	if strings.HasPrefix(name, "/") {
		folder = "."
	}
	return in, folder, name
}

// addParameter sets a single value, as helm --set does. A comma of the value is a part of it, unless it is a list in braces.
func (v argoValues) addParameter(out *layers, field string, p fields) {
	set, typing := strvals.ParseInto, values.Typing{ToText: "set forceString: true"}
	if p.is("forceString") {
		set, typing = strvals.ParseIntoString, values.Typing{FromText: "remove forceString"}
	}
	text := v.expand(p.text("value"))
	if !strings.HasPrefix(text, "{") || !strings.HasSuffix(text, "}") {
		text = regexp.MustCompile(`(^|[^\\]),`).ReplaceAllString(text, `$1\,`)
	}
	v.assign(out, field, p.text("name"), p.text("name")+"="+text, typing, set)
}

func (v argoValues) addFileParameter(out *layers, field string, p fields) {
	for _, found := range v.open(out, field+".path", p.text("path")) {
		read := func(assignment string, into map[string]any) error {
			err := strvals.ParseIntoFile(assignment, into, func([]rune) (any, error) { return string(found.text), nil })
			return errors.Unwrap(fmt.Errorf("set a value: %w", err))
		}
		v.assign(out, field, p.text("name"), p.text("name")+"=file", values.Typing{FromText: "a file is always text, so set it under parameters"}, read)
	}
}

func (v argoValues) assign(out *layers, field, name, assignment string, typing values.Typing, set func(string, map[string]any) error) {
	layer, err := out.assigned(field, "", false, assignment, set)
	if err != nil {
		out.invalidPath(field+".name", name, err)
		return
	}
	out.add(layer.Typed(typing))
}

// expand replaces the variables of the build environment, as Argo CD does: one that it does not know is empty.
func (v argoValues) expand(text string) string {
	return regexp.MustCompile(`\$\$|\$\{\w+\}|\$\w+`).ReplaceAllStringFunc(text, func(found string) string {
		if found == "$$" {
			return "$"
		}
		return map[string]string{
			"ARGOCD_APP_NAME":                   v.name,
			"ARGOCD_APP_NAMESPACE":              v.spec.sub("destination").text("namespace"),
			"ARGOCD_APP_PROJECT_NAME":           v.spec.text("project"),
			"ARGOCD_APP_SOURCE_PATH":            v.source.text("path"),
			"ARGOCD_APP_SOURCE_REPO_URL":        v.source.text("repoURL"),
			"ARGOCD_APP_SOURCE_TARGET_REVISION": v.source.text("targetRevision"),
		}[strings.Trim(found, "${}")]
	})
}
