package fluxchecks

import (
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// HealthCheckTargets warns if spec.healthChecks of a Kustomization names an object that nothing creates, so that the
// Kustomization never becomes ready. Operators create objects that are in no file, so a warning needs more evidence
// than the absence, such as an object whose name differs by one letter.
func HealthCheckTargets(_ context.Context, cluster *lint.Cluster) error {
	for _, kustomization := range cluster.Owners.All {
		healthChecks := HealthChecks(kustomization)
		server := cluster.APIServerOfOwned(kustomization)
		if len(healthChecks) == 0 || kustomization.Object.Entry == nil || server == nil {
			continue
		}

		index := cluster.ProviderIndex(server)
		for _, target := range healthChecks {
			if target.Name == "" || values.Unknown(target.String()) || isTargetProvided(cluster, server, target.ID) {
				continue
			}

			diagnosis := diagnoseMissingTarget(index, kustomization, target.ID, healthChecks)
			if diagnosis.isMistake && !index.GapMayProvide(target.ID, diagnosis.evidence) {
				kustomization.Object.Report(missingTargetProblem(target, diagnosis.hint))
			}
		}
	}

	return nil
}

// isTargetProvided reports whether the cluster gets the object that a health check names.
func isTargetProvided(cluster *lint.Cluster, server *lint.APIServer, target object.ID) bool {
	index := cluster.ProviderIndex(server)
	if index.Has(target) {
		return true
	}

	// A cluster-scoped object matches whichever namespace the health check names.
	return slices.ContainsFunc(index.FindByName(target.Name), func(provided references.Provided) bool {
		if !provided.Itself || provided.GroupKind != target.GroupKind {
			return false
		}

		namespaced, scopeKnown := cluster.Namespaced(provided.By, server)
		if !namespaced {
			return true
		}

		// Without a CRD, assume cluster scope if neither the object nor the health check has a namespace.
		// That says nothing about an object from a chart, because Helm adds the namespace.
		isRendered := slices.ContainsFunc(index.ProvidingObjects(provided), func(obj lint.Object) bool {
			return obj.Rendered
		})
		hasNoNamespace := target.Namespace == "" && provided.By.GetNamespace() == ""
		return !scopeKnown && hasNoNamespace && !isRendered
	})
}

// targetDiagnosis is the conclusion about a health check whose target is not among the known objects.
type targetDiagnosis struct {
	isMistake bool
	// hint names the objects that the user may have meant. It can be empty.
	hint string
	// evidence says how the closest known object differs from the target. It is zero if no object is close.
	evidence references.Evidence
}

// diagnoseMissingTarget decides whether a missing target is a mistake, or may be created at run time.
func diagnoseMissingTarget(
	index *lint.Index,
	kustomization *lint.Owner,
	target object.ID,
	healthChecks []references.Need,
) targetDiagnosis {
	applied, isComplete := appliedObjectIDs(kustomization)

	// An operator may create CRDs and custom resources, and a custom resource may result in a workload.
	// So only Flux resources must have a manifest, and workloads if nothing can create further objects.
	isWorkload := target.Group == "apps" || target.Group == "batch"
	needsManifest := flux.IsGroup(target.Group) || (isComplete && isWorkload)

	closest, found := index.FindClosestMatch(target, func(match references.Match) bool {
		if match.Evidence == references.OtherKind {
			return needsManifest
		}

		isApplied := slices.Contains(applied, match.ID)
		if match.Evidence == references.OtherNamespace {
			return isApplied || target.Namespace == ""
		}
		return isApplied && references.IsExactMatch(match) && !hasHealthCheck(healthChecks, match.ID)
	})
	if closest.Evidence == references.OtherKind {
		hint := "the object of that name is a " + closest.Kind
		return targetDiagnosis{isMistake: true, hint: hint, evidence: closest.Evidence}
	}
	if found {
		return targetDiagnosis{isMistake: true, hint: closest.Hint(), evidence: closest.Evidence}
	}

	if names := alternativeTargets(applied, target, healthChecks); len(names) > 0 {
		const maxListed = 3
		hint := "it applies " + target.Kind + " " + finding.List(names, maxListed)
		return targetDiagnosis{isMistake: needsManifest, hint: hint}
	}

	// Another repository or the Kubernetes distribution may fill kube-system, or a namespace that is not used here.
	usesNamespace := slices.ContainsFunc(applied, func(id object.ID) bool { return id.Namespace == target.Namespace })
	return targetDiagnosis{isMistake: needsManifest && usesNamespace && target.Namespace != "kube-system"}
}

// alternativeTargets names the applied objects of the target's kind and namespace that have no health check yet.
func alternativeTargets(applied []object.ID, target object.ID, healthChecks []references.Need) []string {
	var names []string
	for _, id := range applied {
		if id.GroupKind == target.GroupKind && id.Namespace == target.Namespace && !hasHealthCheck(healthChecks, id) {
			names = append(names, id.Name)
		}
	}
	return names
}

func hasHealthCheck(healthChecks []references.Need, id object.ID) bool {
	return slices.ContainsFunc(healthChecks, func(check references.Need) bool { return check.ID == id })
}

// appliedObjectIDs returns the objects that an owner and its descendants apply. The list is not complete if a chart
// was not rendered, or if a controller may create further objects from one of them.
func appliedObjectIDs(owner *lint.Owner) (ids []object.ID, isComplete bool) {
	isComplete = !slices.ContainsFunc(owner.Releases, func(entry *lint.Entry) bool {
		return entry.Release.Rendered == nil
	})

	for _, obj := range owner.Objects {
		ids = append(ids, references.IDOf(obj.Unstructured, obj.AppliedNamespace()))
		isComplete = isComplete && !references.MayMakeObjects(obj.GroupVersionKind().GroupKind())
	}

	for _, child := range owner.Children {
		childIDs, isChildComplete := appliedObjectIDs(child)
		ids = append(ids, childIDs...)
		isComplete = isComplete && isChildComplete
	}

	return ids, isComplete
}

func missingTargetProblem(target references.Need, hint string) objectcheck.Problem {
	const format = "waits for %s, which nothing in this cluster creates, so the Kustomization never becomes ready"

	return objectcheck.Problem{
		Severity: finding.Warning,
		Code:     finding.DependencyMissing,
		Path:     target.Path,
		Rule:     fmt.Sprintf(format, target.ID),
		Note:     hint,
		Remedy:   "correct the health check",
	}
}
