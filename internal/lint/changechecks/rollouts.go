package changechecks

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkBlockedRollouts warns of Deployments that the change gives a claim which only one node can mount.
// A rolling update may then start the new pod on another node, where it waits for the volume of the old pod.
// This check covers claims with unknown storage, which the check of a single revision does not report.
func (s *serverChange) checkBlockedRollouts(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, change := range s.changedDeployments() {
		if change.Before != nil && slices.ContainsFunc(s.before.Check(change.Before.Unstructured), blocksRollout) {
			continue // The change does not introduce the problem.
		}

		for _, problem := range s.after.Check(change.After.Unstructured) {
			claim := problem.Other
			if !blocksRollout(problem) || !problem.Unproven || likelyGetsLocalStorage(claim, change.After) {
				continue
			}

			problem.Rule += ", unless the storage is local or the cluster has one node"
			findings = append(findings, reportWrittenValue(ctx, comparison, change, problem, problem.Subject))
		}
	}

	return findings
}

// changedDeployments returns the change of each Deployment that is edited or gets a new reference.
func (s *serverChange) changedDeployments() []*compare.Change {
	candidates := slices.Clone(s.editsAndRemovals)
	for _, addition := range s.newReferences {
		candidates = append(candidates, addition.change)
	}

	var deployments []*compare.Change
	seen := map[*compare.Change]bool{}
	for _, change := range candidates {
		isDeployment := change.After != nil && change.After.Kind == "Deployment.apps"
		if isDeployment && !seen[change] {
			seen[change] = true
			deployments = append(deployments, change)
		}
	}

	return deployments
}

func blocksRollout(problem crosscheck.Problem) bool {
	return problem.Code == finding.RolloutBlocked
}

// likelyGetsLocalStorage guesses whether a claim without a class gets a local volume, which keeps all its pods on one
// node. That is assumed if the other claims of the cluster name only local classes, such as "local-path" of k3s.
func likelyGetsLocalStorage(claim *unstructured.Unstructured, workload *compare.Node) bool {
	if values.StringAt(claim.Object, "spec", "storageClassName") != "" {
		return false
	}

	hasLocalClass := false
	for _, other := range workload.Side.Nodes {
		if other.Kind != kindClaim || !inSameClusterAndServer(other, workload) {
			continue
		}

		class := other.StringAt("spec", "storageClassName")
		if class == "" {
			continue
		}
		if !strings.Contains(class, "local") && !strings.Contains(class, "hostpath") {
			return false
		}
		hasLocalClass = true
	}

	return hasLocalClass
}
