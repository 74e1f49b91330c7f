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

// A gap is a part of a cluster whose objects are unknown. Checks do not report an object as missing if a gap may
// provide it. This file finds the gaps that are known before any chart is rendered.

// failedBuildGaps returns a gap for each build of a cluster that failed.
func failedBuildGaps(snapshot *repo.Snapshot, cluster string) []lint.Gap {
	var gaps []lint.Gap
	for _, failed := range snapshot.Gaps() {
		if failed.Cluster == cluster {
			gaps = append(gaps, failedBuildGap(failed))
		}
	}

	return gaps
}

func failedBuildGap(failed build.Gap) lint.Gap {
	gap := lint.Gap{Gap: &references.Gap{Owner: failed.Name}}
	if failed.Owner == nil {
		return gap
	}

	// The resource that applies the build still says where its objects would go.
	applier := failed.Owner.Unstructured()
	gap.Applier = references.IDOf(applier, "")
	gap.Namespace = flux.TargetNamespace(applier)
	gap.APIServer = failed.Owner.APIServer()
	return gap
}

// unassignedReleaseGaps returns a gap for each release that may be in any cluster. These are the releases of
// unsupported tools, such as helmfile, and the charts of kustomization files that are not part of a build.
func unassignedReleaseGaps(documents []*repo.Document) []lint.Gap {
	var gaps []lint.Gap
	for _, doc := range documents {
		if release := doc.OtherRelease; release != nil {
			description := "the release " + release.Name + " in " + doc.File
			gaps = append(gaps, unassignedReleaseGap(description, release.Namespace, release.Name))
		}

		isKustomization := repo.GroupOf(doc.GetAPIVersion()) == lint.GroupKustomize
		isPartOfBuild := doc.Built != nil && doc.Built.Folder() != ""
		if isKustomization && !isPartOfBuild {
			gaps = append(gaps, kustomizeChartGaps(doc.Object)...)
		}
	}

	return gaps
}

// kustomizeChartGaps returns a gap for each item in the helmCharts and generators of a kustomization file.
func kustomizeChartGaps(kustomization map[string]any) []lint.Gap {
	items := slices.Concat(values.MapsAt(kustomization, "helmCharts"), values.MapsAt(kustomization, "generators"))

	gaps := make([]lint.Gap, len(items))
	for i, item := range items {
		chartName := values.StringAt(item, "name")
		releaseName := values.StringAt(item, "releaseName")
		namespace := cmp.Or(values.StringAt(kustomization, "namespace"), values.StringAt(item, "namespace"))
		gaps[i] = unassignedReleaseGap("Kustomize's chart "+chartName, namespace, releaseName, chartName)
	}

	return gaps
}

// unassignedReleaseGap returns the gap of a release whose objects are probably named after one of the names.
func unassignedReleaseGap(description, namespace string, names ...string) lint.Gap {
	return lint.Gap{Gap: references.ReleaseGap(description, namespace, names, nil), Anywhere: true}
}
