package gitops

import (
	"bytes"
	"io/fs"
	"path"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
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
		return f.WithDetail("Resource", name)
	}
	if origin := r.sourceOf(u, f.Field, effective); origin.Field != "" {
		return f.At(origin).WithDetail("Resource", name)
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
	named := regexp.MustCompile(`(?m)^\s+name:\s*["']?` + regexp.QuoteMeta(u.GetName()) + `["']?\s*$`)
	var all []string
	for _, template := range r.written().templates {
		if !bytes.Contains(template.Data, []byte("kind: "+u.GetKind())) {
			continue
		}
		if all = append(all, template.Name); bytes.Contains(template.Data, []byte(u.GetName())) && named.Match(template.Data) {
			return template.Name
		}
	}
	if len(all) == 1 {
		return all[0]
	}
	return ""
}

// writtenChart is what a chart folder has that a finding can point to.
type writtenChart struct {
	templates []chart.File
	defaults  map[string]any
}

func (s Source) written() (out writtenChart) {
	if s.Files == nil {
		return out
	}
	// What cannot be read has no lines to point to.
	text, _ := fs.ReadFile(s.Files, path.Join(s.Path, "values.yaml"))
	out.defaults, _ = values.Decode(text)
	_ = fs.WalkDir(s.Files, path.Join(s.Path, "templates"), func(name string, _ fs.DirEntry, _ error) error {
		if text, err := fs.ReadFile(s.Files, name); err == nil {
			out.templates = append(out.templates, chart.File{Name: name, Data: text})
		}
		return nil
	})
	return out
}
