package gitops

import (
	"cmp"
	"io/fs"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Install is how a chart folder is installed from outside the repository, as by helm install.
type Install struct {
	// Name and Namespace default to the name of the folder.
	Name, Namespace string
	// ValuesFiles are names in the repository, the lowest first. Values lie above them.
	ValuesFiles []string
	Values      map[string]any
}

// InstallNamespace returns the namespace that Declare recorded, empty if it is only assumed.
func InstallNamespace(u *unstructured.Unstructured) string {
	return values.StringAt(u.Object, "metadata", "install", "namespace")
}

// Declare records the installation in a resource of ChartKind, whose values are then completely known.
func (i Install) Declare(u *unstructured.Unstructured) {
	fields(u.Object).sub("metadata")["install"] = values.DeepCopy(map[string]any{
		"name":        i.Name,
		"namespace":   i.Namespace,
		"valuesFiles": i.ValuesFiles,
		"values":      i.Values,
	})
}

// declared returns the release of a chart folder with what Declare recorded, and any other release as it is.
func (r Release) declared(u *unstructured.Unstructured) Release {
	install := fields(u.Object).sub("metadata").sub("install")
	if install == nil || u.GroupVersionKind() != ChartKind() {
		return r
	}

	r.Key.Name, r.Key.Namespace = cmp.Or(
		install.text("name"),
		r.Key.Name,
	), cmp.Or(
		install.text("namespace"),
		r.Key.Namespace,
	)
	r.layers = func(_ *chart.Chart, cache *Cache) layers {
		var out layers
		for i, name := range install.texts("valuesFiles") {
			var tree map[string]any
			text, err := fs.ReadFile(r.Chart.Files, name)
			if err == nil {
				tree, err = cache.valuesFile(text, false)
			}
			if err != nil {
				out.lacks("file " + name)
				invalid := chartcheck.Fault(finding.Error, finding.ValuesReferenceInvalid, "", problemOf(err))
				invalid.Remedy = remedyInvalidValues
				out.faults = append(out.faults, invalid.At(values.InFile(item("valuesFiles", i), name, "")))
				text = nil
			}
			out.addText(values.ReferenceTree(item("valuesFiles", i), name, false, tree), text)
		}

		out.add(values.Tree(values.FreeForm, "values", install.sub("values")))
		return out
	}
	return r
}
