package checks

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkDependencies reports the Flux resources that would wait forever, because spec.dependsOn names a missing
// resource, or because dependencies and health checks form a cycle.
//
// Cycles are searched among milestones. Each owner, such as a Kustomization or a HelmRelease, passes two of them:
// first it has applied its objects, and then it is ready.
func checkDependencies(_ context.Context, cluster *lint.Cluster) error {
	graph := findComponents(allMilestones(cluster.Owners), lint.Milestone.Prerequisites)

	for _, owner := range cluster.Owners.All {
		if owner.Object.Entry == nil {
			continue // The resource has no manifest at which a finding could be reported.
		}

		checkDependsOn(cluster, owner, graph)
		reportHealthCheckCycle(owner, graph)
	}

	return nil
}

func allMilestones(owners *lint.Owners) []lint.Milestone {
	milestones := make([]lint.Milestone, 0, 2*len(owners.All))
	for _, owner := range owners.All {
		milestones = append(milestones, lint.Milestone{Owner: owner}, lint.Milestone{Owner: owner, Ready: true})
	}
	return milestones
}

// checkDependsOn reports each item of an owner's spec.dependsOn that is missing or part of a cycle.
func checkDependsOn(cluster *lint.Cluster, owner *lint.Owner, graph components[lint.Milestone]) {
	applied := lint.Milestone{Owner: owner}

	for i, dependency := range owner.DependsOn {
		path := values.Path{"spec", "dependsOn", strconv.Itoa(i)}
		if dependency.Owner == nil {
			reportMissingDependency(cluster, owner, dependency, path)
			continue
		}

		dependencyReady := lint.Milestone{Owner: dependency.Owner, Ready: true}
		if dependency.Ready && graph.isEdgeOnCycle(applied, dependencyReady) {
			cycle := slices.Insert(dependencyReady.PathTo(applied), 0, applied)
			owner.Object.Report(cycleProblem(cycle, path))
		}
	}
}

// reportHealthCheckCycle reports the first cycle through an owner that consists only of health checks.
// A cycle that includes an item of dependsOn is reported at that item instead.
func reportHealthCheckCycle(owner *lint.Owner, graph components[lint.Milestone]) {
	if owner.Spec("wait") == true {
		return // Flux ignores spec.healthChecks if spec.wait is set.
	}

	ready := lint.Milestone{Owner: owner, Ready: true}
	for _, awaited := range owner.Awaits {
		awaitedReady := lint.Milestone{Owner: awaited, Ready: true}
		if !graph.isEdgeOnCycle(ready, awaitedReady) {
			continue
		}

		cycle := slices.Insert(awaitedReady.PathTo(ready), 0, ready)
		blocksApply := slices.ContainsFunc(cycle, func(m lint.Milestone) bool { return !m.Ready })
		if !blocksApply {
			owner.Object.Report(cycleProblem(cycle, values.Path{"spec", "healthChecks"}))
			return
		}
	}
}

// cycleProblem describes a chain of milestones that ends where it starts.
// Its note explains the links that the user cannot see in any dependsOn list.
func cycleProblem(cycle []lint.Milestone, path values.Path) objectcheck.Problem {
	problem := objectcheck.Problem{
		Code:   finding.DependencyCycle,
		Path:   path,
		Remedy: "remove one of these dependencies",
	}

	names := make([]string, 0, len(cycle))
	names = append(names, cycle[0].Owner.Key())

	var notes []string
	for i, to := range cycle[1:] {
		from := cycle[i]
		switch {
		case from.Ready && !to.Ready:
			continue // Both milestones belong to the same owner.
		case from.Ready && from.Owner.Spec("wait") == true:
			notes = append(notes, fmt.Sprintf("%s has wait: true and applies %s", from.Owner, to.Owner))
		case from.Ready:
			notes = append(notes, fmt.Sprintf("%s has a health check of %s", from.Owner, to.Owner))
		case !to.Ready:
			// An owner that already exists does not wait for its parent, so only a new cluster is blocked.
			note := fmt.Sprintf("on a new cluster, %s exists only after %s has applied it", from.Owner, to.Owner)
			notes = append(notes, note)
			problem = problem.Warn(note)
		}

		names = append(names, to.Owner.Key())
	}

	problem.Rule = "forms a cycle that never becomes ready: " + strings.Join(names, " -> ")
	problem.Note = strings.Join(notes, "; ")
	return problem
}

// reportMissingDependency warns of a dependency that was not found. The warning needs evidence of a mistake:
// the whole cluster is known, the repository defines the dependency nowhere, or it exists in another namespace.
func reportMissingDependency(cluster *lint.Cluster, owner *lint.Owner, dependency lint.Dependency, path values.Path) {
	if dependency.Kind != owner.Kind || owner.Kind == flux.KindResourceSet {
		return
	}
	if dependency.Name == "" || values.Unknown(dependency.Namespace+"/"+dependency.Name) {
		return
	}

	id := object.ID{GroupKind: dependency.Kind.GroupKind(), Namespace: dependency.Namespace, Name: dependency.Name}
	index := cluster.ProviderIndex(cluster.APIServerOf(owner.Object))
	closest, hasClosest := index.FindClosestMatch(id, func(match references.Match) bool {
		other := cluster.Owners.Find(owner, deploy.Kind(match.GroupKind.String()), match.Namespace, match.Name)
		return references.IsExactMatch(match) && other != nil && other != owner
	})

	isMistake := isInKnownCluster(owner) ||
		cluster.IsDependencyUndefined(owner, dependency) ||
		closest.Evidence == references.OtherNamespace
	if !isMistake || index.GapMayProvide(id, closest.Evidence) {
		return
	}

	problem := objectcheck.Problem{
		Severity: finding.Warning,
		Code:     finding.DependencyMissing,
		Path:     path,
		Rule:     fmt.Sprintf("waits for %s, which this cluster does not define", id),
		Remedy:   "correct the entry in dependsOn",
		Fixes:    []finding.Fix{{When: "if another repository defines it", Do: "ignore this finding"}},
	}
	if closest.Evidence == references.OtherKind {
		problem.Note = fmt.Sprintf("a %s cannot depend on %s", id.Kind, closest.ID)
	} else if hasClosest {
		problem.Note = closest.Hint()
	}

	owner.Object.Report(problem)
}

// isInKnownCluster reports whether the repository shows how an owner reaches its cluster.
func isInKnownCluster(owner *lint.Owner) bool {
	applier := owner.Object.Entry.Applier()
	if applier == nil {
		return false
	}

	// A root that does not come from "flux bootstrap" is first applied by a script.
	// That script may also apply the root's dependencies, from any folder.
	appliesItself := object.RefOf(applier) == object.RefOf(owner.Object.Unstructured)
	return !appliesItself || applier.GetName() == remote.Bootstrap
}
