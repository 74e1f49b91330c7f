package fleet

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// WithInstalledAPIs returns targets that also serve the CRDs among the manifests of their cluster,
// so that a chart which asks for them renders what it does there.
func WithInstalledAPIs(
	snapshot *repo.Snapshot,
	target func(cluster string) lint.Target,
) func(cluster string) lint.Target {
	installed := map[string][]string{}
	for _, d := range snapshot.Documents {
		by := d.AppliedBy()
		if d.Cluster == "" || by == nil || !definition.IsCRD(&d.Unstructured) || by.APIServer() != "" {
			continue
		}
		if crd := definition.ReadCRD(&d.Unstructured); crd != nil {
			for _, v := range crd.Versions {
				api := crd.Kind.Group + "/" + v.Name
				installed[d.Cluster] = append(installed[d.Cluster], api, api+"/"+crd.Kind.Kind)
			}
		}
	}

	return func(cluster string) lint.Target {
		t := target(cluster)
		if len(installed[cluster]) > 0 {
			all := slices.Concat(t.Capabilities.APIVersions, installed[cluster])
			slices.Sort(all)
			t.Capabilities.APIVersions = slices.Compact(all)
		}
		return t
	}
}
