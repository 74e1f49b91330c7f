package changechecks

import (
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkLateAdditions reports a hook or sync wave that needs an object or a key which the same update adds later.
// For example, a pre-upgrade Job needs a new ConfigMap, which Helm creates only after that Job has finished.
// A wrong order that the base has too only affects new clusters, but an addition stops the running cluster.
func checkLateAdditions(ctx context.Context, comparison *compare.Comparison) []Finding {
	var owners []*compare.Node
	changesByOwner := map[*compare.Node][]*compare.Change{}
	for _, change := range comparison.Changes {
		node := change.After
		if node == nil || !hasExistingOwner(node) {
			continue
		}
		if !node.IsAppliedByHelm() && !node.OwnedBy(argocd.KindApplication) {
			continue // Only Helm and Argo CD have hooks or waves.
		}

		if changesByOwner[node.Owner] == nil {
			owners = append(owners, node.Owner)
		}
		changesByOwner[node.Owner] = append(changesByOwner[node.Owner], change)
	}

	var findings []Finding
	var tables memo.Map[string, *references.Table]
	for _, owner := range owners {
		table := tables.Get(owner.Cluster(), func() *references.Table {
			return comparison.Head.Options.Cluster(owner.Cluster()).References()
		})
		for _, change := range changesByOwner[owner] {
			if need, found := findEarlyNeed(comparison.Base, table, change); found {
				findings = append(findings, need.report(ctx, comparison, change))
			}
		}
	}

	return findings
}

// earlyNeed is a reference from a workload to an object that is applied only after that workload.
type earlyNeed struct {
	references.Need
	workload *compare.Node
	// addedKeys are the needed keys that the change adds. It is empty if the change adds the whole object.
	addedKeys []references.Field
}

// findEarlyNeed returns the first reference that needs an object or a key before the change has added it.
func findEarlyNeed(base *compare.Side, table *references.Table, change *compare.Change) (earlyNeed, bool) {
	provider := change.After

	var providedBefore []references.Provided
	if change.Before != nil {
		providedBefore = table.Provides(change.Before.Unstructured, provider.ID.Namespace)
	}

	for _, provided := range table.Provides(provider.Unstructured, provider.ID.Namespace) {
		running := slices.DeleteFunc(slices.Clone(providedBefore), func(old references.Provided) bool {
			return old.ID != provided.ID
		})
		hasSameKeys := len(running) > 0 && slices.Equal(running[0].Keys, provided.Keys)
		isMoved := len(running) == 0 && isProvidedInBase(base, table, provider, provided.ID)
		if hasSameKeys || isMoved || !canBlockPods(provided.Kind) {
			continue
		}

		for _, need := range needsOfEarlierWorkloads(table, provider, provided.ID) {
			if len(running) == 0 {
				return need, true
			}

			need.addedKeys = slices.DeleteFunc(need.MissingKeys(running), func(key references.Field) bool {
				return !slices.Contains(provided.Keys, key.Value)
			})
			if len(need.addedKeys) > 0 && len(change.Fields) > 0 {
				return need, true
			}
		}
	}

	return earlyNeed{}, false
}

// needsOfEarlierWorkloads returns the required references to a target from the workloads that are updated before the
// provider of that target.
func needsOfEarlierWorkloads(table *references.Table, provider *compare.Node, target object.ID) []earlyNeed {
	var needs []earlyNeed
	for _, workload := range provider.Owner.Children() {
		if !lint.RunsPods(workload.Unstructured) || !isAwaitedBefore(workload, provider) {
			continue
		}

		for _, need := range table.Needs(workload.Unstructured, workload.ID.Namespace) {
			if makesPodsWaitFor(need, target) {
				needs = append(needs, earlyNeed{Need: need, workload: workload})
			}
		}
	}

	return needs
}

// report returns the finding at the edit that adds the needed object or key.
func (n earlyNeed) report(ctx context.Context, comparison *compare.Comparison, change *compare.Change) Finding {
	provider := change.After

	var addition, unless string
	var edit compare.Edit
	if len(n.addedKeys) == 0 {
		addition = n.String()
		unless = "the cluster has it already"
		edit = additionEdit(ctx, comparison, provider)
	} else {
		key := n.addedKeys[0].Value
		addition = fmt.Sprintf("key %q of %s", key, n.ID)
		unless = "the cluster has the key already"
		edit = editCausingPaths(ctx, comparison, change, values.Path{"data", key}, values.Path{"stringData", key})
	}

	const format = "this change adds %s, but %s waits for %s first, which needs it, so the update never finishes"
	fault := finding.Fault{
		Code:    finding.AppliedTooLate,
		Message: fmt.Sprintf(format, addition, provider.Owner, n.workload),
		Remedy:  "add it in a change of its own first",
		Fixes:   []finding.Fix{{Do: "apply it in an earlier hook or wave"}},
	}
	certainty := compare.CertainUnless(unknownInputCondition(comparison, provider, nil), unless)
	return objectFinding(provider, edit, fault, certainty).coveringField(n.workload, n.Path)
}

// hasExistingOwner reports whether both revisions have the resource that applies an object.
func hasExistingOwner(node *compare.Node) bool {
	return node.Owner != nil && node.Owner.InOtherRevision != nil
}

// canBlockPods reports whether a missing object of a kind keeps pods from starting.
func canBlockPods(kind string) bool {
	return slices.Contains([]string{"ConfigMap", "Secret", "ServiceAccount", kindClaim}, kind)
}

// makesPodsWaitFor reports whether a reference keeps pods from starting until the target exists.
func makesPodsWaitFor(need references.Need, target object.ID) bool {
	return need.ID == target && !need.Optional && need.Effect == references.PodsWait
}

// isAwaitedBefore reports whether the owner of two objects waits for the first before it updates the second.
func isAwaitedBefore(first, second *compare.Node) bool {
	if first.OwnedBy(argocd.KindApplication) {
		return argocd.SyncedBefore(first.Unstructured, second.Unstructured)
	}

	isHelmHook := first.Role == deploy.Hook && first.Release != nil
	if !isHelmHook || second.Role != deploy.Regular || first.Owner.IsTrueAt("spec", "upgrade", "disableHooks") {
		return false
	}

	kind := first.GetKind()
	if kind != "Job" && kind != "Pod" {
		return false // Helm does not wait for hooks of other kinds.
	}

	return slices.ContainsFunc(first.Release.Rendered.Hooks, func(hook render.Hook) bool {
		isSameObject := hook.Object.GetKind() == kind && hook.Object.GetName() == first.GetName()
		return isSameObject && slices.Contains(hook.Events, "pre-upgrade")
	})
}

// isProvidedInBase reports whether the cluster already has the target that a new provider brings. The base may
// have the target as a manifest, or get it from an object of the same owner that the change removes.
func isProvidedInBase(base *compare.Side, table *references.Table, provider *compare.Node, target object.ID) bool {
	if slices.ContainsFunc(base.NodesByID[target], provider.SharesAPIServer) {
		return true
	}

	return slices.ContainsFunc(provider.Owner.InOtherRevision.Children(), func(old *compare.Node) bool {
		isRemoved := old.InOtherRevision == nil
		return isRemoved && containsProvided(table.Provides(old.Unstructured, old.ID.Namespace), target)
	})
}

func containsProvided(objects []references.Provided, id object.ID) bool {
	return slices.ContainsFunc(objects, func(provided references.Provided) bool { return provided.ID == id })
}

// rewordLateAdditions corrects the findings about a wrong order that come from the check of the new revision alone.
// They assume that the running cluster has the needed object, which is not true if the change adds that object.
func rewordLateAdditions(comparison *compare.Comparison) {
	for _, entry := range comparison.Head.Entries {
		isAdded := func(node *compare.Node) bool {
			isNewInCluster := node.Entry.Cluster == entry.Cluster && node.InOtherRevision == nil
			return isNewInCluster && node.IsCompared() && hasExistingOwner(node)
		}

		for i := range entry.Findings {
			found := &entry.Findings[i]
			if found.Late == nil || !slices.ContainsFunc(comparison.Head.NodesByID[found.Late.Needed], isAdded) {
				continue
			}

			found.Notes = []string{"this change adds it, so the running cluster stops too"}
			// The suffix keeps the report from grouping this finding with those that only affect new clusters.
			found.SharedCause += "\x00new"
		}
	}
}
