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

func argoNamespaces(documents []*repo.Document) []string {
	var out []string
	table := references.NewTable()
	for _, d := range documents {
		by := d.AppliedBy()
		if d.GetKind() == "Application" || (d.GetKind() == "Namespace" && by != nil && by.Object["kind"] == "Application") {
			for _, p := range table.Provides(&d.Unstructured, "") {
				if p.Kind == "Namespace" && !references.HasPlaceholder(p.Name) {
					out = append(out, p.Name)
				}
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// BelowKustomization reports whether a file lies in or below the folder of a kustomization.
func (c *Cluster) BelowKustomization(d *repo.Document) bool {
	name, inside := c.snapshot.Inside(d.File)
	return inside && above(c.snapshot.Files, name, "kustomization.yaml", "kustomization.yml", "Kustomization") != ""
}
