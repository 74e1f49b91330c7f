package gitops

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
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
	if origin := r.sourceOf(u, f.Field, effective); origin.Field != "" {
		f = f.At(origin)
		f.Message += " (" + name + ")"
		return f
	}
	if template := r.templateOf(u); template != "" {
		return f.At(values.InFile(r.Fields.Chart, r.Chart.label(template), f.Field))
	}
	f.Message = "renders " + name + ": " + f.Field + ": " + f.Message
	return f.At(values.Origin{Field: r.Fields.Spec})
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
