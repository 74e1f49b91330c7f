package checks

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkUnstableOutput warns of charts that work with Helm but not with Argo CD, which renders them repeatedly and
// without access to the cluster. A random password then keeps changing, and the lookup function finds nothing.
func checkUnstableOutput(ctx context.Context, cluster *lint.Cluster) error {
	return cluster.ForEachRendered(ctx, func(entry *lint.Entry) {
		if deploy.KindOf(entry.ReleaseOwner()) != argocd.KindApplication {
			return
		}

		cacheKey := []any{"unstable output", values.At(entry.ReleaseOwner().Object, "spec", "ignoreDifferences")}
		faults := cachedFaults(ctx, cluster, entry.Release, cacheKey, func() ([]finding.Fault, error) {
			randomFaults, err := checkRandomOutput(ctx, entry)
			if len(randomFaults) > 0 {
				return randomFaults, err
			}

			// Lookups can be checked even if the second render has failed.
			return checkLookups(entry), err
		})
		entry.AddRendered(faults...)
	})
}

// checkRandomOutput renders a release again, and returns a fault for the first object that differs.
// Secrets precede workloads in the output, so a random Secret is reported instead of a workload that hashes it.
func checkRandomOutput(ctx context.Context, entry *lint.Entry) ([]finding.Fault, error) {
	release := entry.Release

	// Only randomness or the clock can change the output, and values that are missing here may replace them.
	if !release.Rendered.Volatile || len(release.DecisiveSources) > 0 {
		return nil, nil
	}

	secondRender, err := release.Rerender(ctx, release.Check.Chart, release.Check.Effective)
	if err != nil {
		return nil, err
	}
	if len(secondRender.Objects) != len(release.Rendered.Objects) {
		return nil, nil
	}

	for i, first := range release.Rendered.Objects {
		second := secondRender.Objects[i]
		if reflect.DeepEqual(first.Object, second.Object) || !isFullyCompared(entry, first) {
			continue
		}

		valuesPlace := "the release's values"
		if release.Applier == chartcheck.Kustomize {
			valuesPlace = "the chart's valuesInline or valuesFile"
		}

		problem := objectcheck.Problem{
			Severity: finding.Warning,
			Code:     finding.RenderUnstable,
			Path:     firstDifferingField(first.Object, second.Object),
			Rule:     "differs in every render, so Argo CD keeps changing it",
			Fixes: []finding.Fix{
				{Do: "set a fixed value in " + valuesPlace},
				{Do: "use an existing Secret"},
				{Do: "add the field to ignoreDifferences of the Application"},
			},
		}
		return []finding.Fault{unstableOutputFault(release, first, problem)}, nil
	}

	return nil, nil
}

// firstDifferingField returns the path of the first field of a that differs in b. It does not descend into lists.
func firstDifferingField(a, b any) values.Path {
	first, _ := a.(map[string]any)
	second, _ := b.(map[string]any)

	for _, key := range slices.Sorted(maps.Keys(first)) {
		if !reflect.DeepEqual(first[key], second[key]) {
			return slices.Insert(firstDifferingField(first[key], second[key]), 0, key)
		}
	}

	return nil
}

// checkLookups returns a fault for the first object whose template calls lookup, if the chart looks up an object
// from outside the release.
func checkLookups(entry *lint.Entry) []finding.Fault {
	release := entry.Release
	lookup, found := findExternalLookup(release.Rendered)
	if !found {
		return nil
	}

	for _, obj := range release.Rendered.Objects {
		template := release.Rendered.Templates[object.RefOf(obj)]
		if !slices.Contains(release.Rendered.LookedUp, template) || !isFullyCompared(entry, obj) {
			continue
		}

		target := strings.TrimSpace(lookup.Kind + " " + lookup.Name)
		problem := objectcheck.Problem{
			Severity: finding.Warning,
			Code:     finding.RenderUnstable,
			Rule:     fmt.Sprintf("uses lookup (%s), but under Argo CD lookup finds nothing", target),
			Remedy:   "check the rendered object, and set the looked-up value yourself if it is needed",
			Minor:    release.Check.IsPublished(template),
		}
		return []finding.Fault{unstableOutputFault(release, obj, problem)}
	}

	return nil
}

// findExternalLookup returns the first lookup of an object that the chart does not render. A chart looks up its own
// objects only to keep generated values, which checkRandomOutput covers.
func findExternalLookup(rendered *render.Result) (render.LookupKey, bool) {
	for _, lookup := range rendered.Lookups {
		isOwnObject := slices.ContainsFunc(rendered.Objects, func(obj *unstructured.Unstructured) bool {
			return obj.GetKind() == lookup.Kind && obj.GetName() == lookup.Name
		})
		if !isOwnObject {
			return lookup, true
		}
	}

	return render.LookupKey{}, false
}

// isFullyCompared reports whether Argo CD compares every field of an object with the live object.
// It does not for a hook, or for an object that spec.ignoreDifferences of the Application selects.
func isFullyCompared(entry *lint.Entry, obj *unstructured.Unstructured) bool {
	if argocd.RoleOf(obj) != deploy.Regular {
		return false
	}

	for _, rule := range values.MapsAt(entry.ReleaseOwner().Object, "spec", "ignoreDifferences") {
		matchesKind := rule["kind"] == obj.GetKind() || rule["kind"] == "*"
		matchesName := rule["name"] == nil || rule["name"] == obj.GetName()
		if matchesKind && matchesName {
			return false
		}
	}

	return true
}

// unstableOutputFault identifies the fault by its template and rule, since the field's value differs in every render.
func unstableOutputFault(
	release *lint.Release,
	obj *unstructured.Unstructured,
	problem objectcheck.Problem,
) finding.Fault {
	fault := release.Check.FaultOf(obj, problem, *release.Rendered)
	fault.Value = finding.Digest(fault.Object.Template + "\x00" + problem.Rule)
	return fault
}
