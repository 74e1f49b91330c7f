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

// blockedRollouts reports the workloads that the change gives a claim for one node, where the files
// do not say what storage that is.
func (p *placeChange) blockedRollouts(ctx context.Context, c *compare.Comparison) []Finding {
	isBlocked := func(problem crosscheck.Problem) bool { return problem.Code == finding.RolloutBlocked }
	changes := slices.Clone(p.left)
	for _, written := range p.written {
		changes = append(changes, written.Change)
	}

	var out []Finding
	seen := map[*compare.Change]bool{}
	for _, ch := range changes {
		if seen[ch] || ch.After == nil || ch.After.Kind != "Deployment.apps" {
			continue
		}
		seen[ch] = true
		if ch.Before != nil && slices.ContainsFunc(p.before.Check(ch.Before.Unstructured), isBlocked) {
			continue
		}
		for _, problem := range p.after.Check(ch.After.Unstructured) {
			if isBlocked(problem) && problem.Unproven && !getsLocalDefault(problem.Other, ch.After) {
				problem.Rule += ", unless the storage is local or the cluster has one node"
				out = append(out, writtenProblem(ctx, c, ch, problem, problem.Subject))
			}
		}
	}

	return out
}

// getsLocalDefault reports whether a claim names no class, in a cluster whose other claims name
// only local ones, as those of k3s do.
func getsLocalDefault(claim *unstructured.Unstructured, user *compare.Node) bool {
	if values.StringAt(claim.Object, "spec", "storageClassName") != "" {
		return false
	}

	found := false
	for _, n := range user.Side.Nodes {
		if n.Kind != kindClaim || !inSameClusterAndServer(n, user) {
			continue
		}
		switch class := n.StringAt("spec", "storageClassName"); {
		case strings.Contains(class, "local") || strings.Contains(class, "hostpath"):
			found = true
		case class != "":
			return false
		}
	}

	return found
}
