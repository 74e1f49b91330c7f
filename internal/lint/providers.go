package lint

import (
	"cmp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// References returns the table of what objects need and provide, with the providers that the configuration declares.
func (t Target) References() *references.Table { return references.NewTable(t.Providers...) }

// KustomizeChart is an item of helmCharts. Its objects are checked apart from the clusters that get them.
type KustomizeChart struct {
	// Namespace is empty if the applier decides it.
	Namespace, Release, Chart string
}

// kustomizeCharts returns those of a kustomization file.
func kustomizeCharts(d *repo.Document) []KustomizeChart {
	if d.GroupVersionKind().Group != groupKustomize {
		return nil
	}
	var out []KustomizeChart
	for _, entry := range slices.Concat(values.MapsAt(d.Object, "helmCharts"), values.MapsAt(d.Object, "generators")) {
		namespace := cmp.Or(values.StringAt(d.Object, "namespace"), values.StringAt(entry, "namespace"))
		out = append(out, KustomizeChart{namespace, values.StringAt(entry, "releaseName"), values.StringAt(entry, "name")})
	}
	return out
}
