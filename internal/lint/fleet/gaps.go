package fleet

import (
	"cmp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// buildGaps returns the builds of a cluster that failed.
func buildGaps(snapshot *repo.Snapshot, cluster string) []lint.Gap {
	var out []lint.Gap
	for _, failed := range snapshot.Gaps() {
		if failed.Cluster == cluster {
			out = append(out, buildGap(failed))
		}
	}
	return out
}

// unassignedGaps returns the releases that may be in any cluster.
func unassignedGaps(documents []*repo.Document) []lint.Gap {
	var out []lint.Gap
	for _, d := range documents {
		if r := d.OtherRelease; r != nil {
			owner := "the release " + r.Name + " in " + d.File
			out = append(out, lint.Gap{
				Gap:      references.ReleaseGap(owner, r.Namespace, []string{r.Name}, nil),
				Anywhere: true,
			})
		}
		if repo.GroupOf(d.GetAPIVersion()) != lint.GroupKustomize ||
			(d.Built != nil && d.Built.Folder() != "") { // A build has its charts.
			continue
		}

		for _, entry := range slices.Concat(values.MapsAt(d.Object, "helmCharts"), values.MapsAt(d.Object, "generators")) {
			chart := values.StringAt(entry, "name")
			namespace := cmp.Or(values.StringAt(d.Object, "namespace"), values.StringAt(entry, "namespace"))
			names := []string{values.StringAt(entry, "releaseName"), chart}
			out = append(out, lint.Gap{
				Gap:      references.ReleaseGap("Kustomize's chart "+chart, namespace, names, nil),
				Anywhere: true,
			})
		}
	}

	return out
}

func buildGap(failed build.Gap) lint.Gap {
	g := lint.Gap{Gap: &references.Gap{Owner: failed.Name}}
	if failed.Owner == nil {
		return g
	}
	owner := failed.Owner.Unstructured()
	g.Applier, g.Namespace = references.IDOf(owner, ""), flux.TargetNamespace(owner)
	g.APIServer = failed.Owner.APIServer()
	return g
}
