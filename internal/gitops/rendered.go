package gitops

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Installing returns the resources among rendered objects that install charts themselves, as in an app of apps.
func Installing(rendered []*unstructured.Unstructured) []*unstructured.Unstructured {
	kinds := slices.Concat(Kinds(), FileKinds())
	return slices.DeleteFunc(slices.Clone(rendered), func(u *unstructured.Unstructured) bool {
		return !slices.Contains(kinds, u.GroupVersionKind())
	})
}

// Within returns a fault of a resource that the chart of the release renders as one of the release. It stands at the value that the chart put
// there, or in the template, where those can be told.
func (r Release) Within(u *unstructured.Unstructured, f finding.Fault, effective values.Effective) finding.Fault {
	name := object.RefOf(u).String()
	if f.Source.Name != "" {
		f.Message += " (" + name + ")"
		return f
	}
	if origin := r.sourceOf(f.Field, effective); origin.Field != "" {
		f = f.At(origin)
		f.Message += " (" + name + ")"
		return f
	}
	if template := r.templateOf(u); template != "" {
		return f.At(values.InFile(r.Fields.Chart, template, f.Field))
	}
	f.Message = "renders " + name + ": " + f.Field + ": " + f.Message
	return f.At(values.Origin{Field: r.Fields.Spec})
}

// sourceOf returns the value that a field of a rendered resource was most likely copied from: the one whose last names are the same. It is
// empty where several are.
func (r Release) sourceOf(field string, effective values.Effective) values.Origin {
	if r.Chart.Files != nil {
		file := path.Join(r.Chart.Path, "values.yaml")
		if text, err := fs.ReadFile(r.Chart.Files, file); err == nil {
			tree, _ := values.Decode(text) // What cannot be read has no values.
			effective = values.Merge(values.ReferenceTree(r.Fields.Chart, file, false, tree))
		}
	}
	names := strings.FieldsFunc(field, func(c rune) bool { return strings.ContainsRune(".[]", c) })
	const enough = 2
	longest, found, several := enough-1, values.Path(nil), false
	visit(effective.Values(), nil, func(at values.Path) {
		if same := sharedEnd(names, at); same >= longest {
			several = same == longest
			longest, found = same, at
		}
	})
	if several || longest < enough {
		return values.Origin{}
	}
	return effective.Origin(found)
}

// visit calls back with the path of every value, maps and lists included.
func visit(value any, at values.Path, found func(values.Path)) {
	found(at)
	switch v := value.(type) {
	case map[string]any:
		for key, below := range v {
			visit(below, append(slices.Clip(at), key), found)
		}
	case []any:
		for i, below := range v {
			visit(below, append(slices.Clip(at), strconv.Itoa(i)), found)
		}
	}
}

// sharedEnd returns how many of the last names two paths have in common.
func sharedEnd(a, b []string) int {
	n := 0
	for n < len(a) && n < len(b) && a[len(a)-1-n] == b[len(b)-1-n] {
		n++
	}
	return n
}

// templateOf returns the file that a resource was rendered from: the one that has its kind and its name, or else the only one with its kind.
// It is empty where that is not known.
func (r Release) templateOf(u *unstructured.Unstructured) string {
	if r.Chart.Files == nil {
		return ""
	}
	named := regexp.MustCompile(`(?m)^\s+name:\s*["']?` + regexp.QuoteMeta(u.GetName()) + `["']?\s*$`)
	var all, certain []string
	_ = fs.WalkDir(r.Chart.Files, path.Join(r.Chart.Path, "templates"), func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return nil //nolint:nilerr // what cannot be read is not it
		}
		text, err := fs.ReadFile(r.Chart.Files, name)
		if err != nil || !strings.Contains(string(text), "kind: "+u.GetKind()) {
			return nil //nolint:nilerr // as above
		}
		if all = append(all, name); named.Match(text) {
			certain = append(certain, name)
		}
		return nil
	})
	switch {
	case len(certain) > 0:
		return certain[0]
	case len(all) == 1:
		return all[0]
	}
	return ""
}
