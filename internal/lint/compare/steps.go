package compare

import (
	"context"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// buildSteps builds the intermediate states through which the clusters can pass between the base and the head revision.
//
// A controller reads a commit as soon as it arrives, but gets its own new spec from that commit only later. In between,
// it can prune objects that both revisions have. Steps cost builds, so only the owners that are at risk get them.
func (c *Comparison) buildSteps(ctx context.Context) {
	atRisk := c.ownersOfData()
	c.addOwnersWithChangedFiles(atRisk)

	for _, n := range c.Base.Nodes {
		needsSteps := atRisk[n] || n.AppliesItself() || n.IsOrphaned()
		if !needsSteps || n.ofDroppedCopy || !n.IsKnownInBothRevisions() {
			continue
		}

		for _, step := range planSteps(n) {
			if err := step.build(ctx, withoutChecks); err != nil {
				continue // Run reports an interruption.
			}
			if n.DependsOnGuessedValues() {
				step.Certainty = step.Certainty.Merge(CertainUnless(GuessedValuesCondition))
			}
			n.Steps = append(n.Steps, step)
		}
	}
}

// ownersOfData returns the base resources that apply an object with data, directly or not, or that receive one.
func (c *Comparison) ownersOfData() map[*Node]bool {
	owners := map[*Node]bool{}
	for _, n := range c.Base.Nodes {
		isHookWithData := n.Role == deploy.Hook && n.SyncedByArgo() && hazard.DescribeData(n.Unstructured) != ""
		if !n.HoldsData() && !isHookWithData {
			continue
		}

		for current := range n.SelfAndOwners() {
			if current != n {
				owners[current] = true
			}
			if headObject := current.AppliedInHead(); headObject != nil {
				owners[headObject.Owner.InOtherRevision] = true
			}
		}
	}

	return owners
}

// addOwnersWithChangedFiles adds the base resources that apply a changed object from changed files.
func (c *Comparison) addOwnersWithChangedFiles(owners map[*Node]bool) {
	for _, change := range c.Changes {
		n := change.After
		if n == nil || n.Owner == nil {
			continue
		}

		oldOwner := n.Owner.InOtherRevision
		if !owners[oldOwner] && n.hasChangedFiles() {
			owners[oldOwner] = true
		}
	}
}

// hasChangedFiles reports whether a head object may differ because of its files, and not only its owner's spec.
func (n *Node) hasChangedFiles() bool {
	if n.Release == nil {
		return n.Side.hasChangedInputs(n.Entry.Document)
	}

	return n.Release.hasEditedLocalChart() || slices.ContainsFunc(n.Release.Effective.Files(), n.Side.files.isChanged)
}

// hasChangedInputs reports whether the change edits the file of a document, or any file of its build.
func (s *Side) hasChangedInputs(document *repo.Document) bool {
	if document.Built != nil {
		return slices.ContainsFunc(document.Built.Inputs, s.files.isChanged)
	}

	return s.files.isChanged(s.repositoryPath(document.File))
}

func (r *ReleaseNode) hasEditedLocalChart() bool {
	_, isLocal := r.ChartFolder()
	other := r.InOtherRevision

	return isLocal && other != nil && other.Chart != nil && r.Chart.Digest != other.Chart.Digest
}

// planSteps returns the possible steps of a base resource, not yet built. The step with the old spec comes first.
func planSteps(n *Node) []*Step {
	var steps []*Step
	if step := planOldSpecStep(n); step != nil {
		steps = append(steps, step)
	}
	if step := planNewValuesStep(n); step != nil {
		steps = append(steps, step)
	}

	return append(steps, mixedSteps(n)...)
}

// OldSpecStep returns the step in which a base resource reads the new files with its old spec.
// It returns nil if there is no such step, or if n is nil.
func (n *Node) OldSpecStep() *Step {
	if n == nil || len(n.Steps) == 0 {
		return nil
	}

	if first := n.Steps[0]; first.Spec == n && first.EarlyInput == nil {
		return first
	}

	return nil
}

// planOldSpecStep returns the step in which a base resource reads the new files before it is updated or deleted.
// It returns nil if that cannot happen, or if the step would equal the head.
func planOldSpecStep(n *Node) *Step {
	if !n.ReconcilesAutomatically() {
		return nil
	}

	var oldInputs []*Node
	switch n.Kind { //nolint:exhaustive // any kind may occur
	case flux.KindHelmRelease:
		return planNewChartStep(n)
	case flux.KindKustomization:
		if n.SpecChanged() && n.Owner.finishesBefore(n) {
			return nil // The Kustomization waits for the owner that updates it.
		}
		oldInputs = slices.DeleteFunc(n.referencedInputs(), func(input *Node) bool {
			return input.IsUnchanged() || input.Owner.finishesBefore(n)
		})
	case argocd.KindApplication, argocd.KindApplicationSet:
		// These have no inputs besides their spec and the files.
	default:
		return nil
	}

	if !n.SpecChanged() && len(oldInputs) == 0 && !n.stopsApplyingItself() {
		return nil
	}

	return &Step{Applier: n, Spec: n, PinnedInputs: oldInputs, Certainty: n.oldSpecCertainty()}
}

// oldSpecCertainty returns the condition under which a base resource gets its new spec before it reads the commit.
func (n *Node) oldSpecCertainty() Certainty {
	isAppliedByHand := n.Implied || n.Entry.Document.AppliedBy() == nil

	switch {
	case n.IsNeverUpdated():
		return Certainty{}
	case n.Owner == nil && isAppliedByHand:
		return Certainty{Unless: n.String() + " is updated before the merge"}
	case n.waitsForDependencies() && !n.finishesBefore(n.Owner):
		return Certainty{Race: n.String() + " is updated while it waits for its dependencies"}
	case n.OwnedBy(argocd.KindApplicationSet) && n.Owner.StringAt("spec", "strategy", "type") == "RollingSync":
		return Certainty{Unless: "progressive syncs are enabled"}
	default:
		return Certainty{}
	}
}

// planNewChartStep returns the step in which a HelmRelease has its new chart and still its old values, or nil.
func planNewChartStep(n *Node) *Step {
	if !n.ChartArrivesAlone() {
		return nil
	}

	certainty := Certainty{Race: "the new values arrive first"}
	if n.BecomesSuspended() {
		certainty.Race = "the suspension arrives first"
	}
	if source := n.ChartSource(); source != nil && source.Owner == n.Owner {
		// This step is unlikely: one apply brings both changes, and the chart still has to be fetched.
		certainty.Unless = certainty.Race
	}

	return &Step{Applier: n, Spec: n, PinnedInputs: n.referencedInputs(), Certainty: certainty}
}

// planNewValuesStep returns the step in which a HelmRelease has its new values and still its old chart, or nil.
func planNewValuesStep(n *Node) *Step {
	if n.Kind != flux.KindHelmRelease || !n.ChartArrivesAlone() {
		return nil
	}

	updated := n.InOtherRevision
	if !updated.ReconcilesAutomatically() || n.OnlyRelease().ReinstallField() != "" {
		return nil
	}

	step := &Step{Applier: n, Spec: updated, PinnedInputs: updated.referencedInputs()}

	hasChartRef := n.ValueAt("spec", "chartRef") != nil
	packagesEveryCommit := n.StringAt("spec", "chart", "spec", "reconcileStrategy") == "Revision"
	if hasChartRef || packagesEveryCommit || updated.Owner.waitsForDependencies() {
		step.Certainty.Race = "the new chart arrives first"
	}

	return step
}

// ChartArrivesAlone reports whether a base HelmRelease gets a new chart at another time than its new values or its
// suspension. That happens if the chart changes through its source, such as a folder in Git, and not through the spec.
func (n *Node) ChartArrivesAlone() bool {
	before := n.OnlyRelease()
	if before == nil || !before.isRenderedInBothRevisions() {
		return false
	}

	after := before.InOtherRevision
	if before.Chart.Digest == after.Chart.Digest {
		return false
	}

	_, isLocal := before.ChartFolder()
	hasChartRef := n.ValueAt("spec", "chartRef") != nil
	if !isLocal && !hasChartRef {
		return false
	}

	updated := after.Resource
	if !haveSameSpecField(n, updated, "chart") || !haveSameSpecField(n, updated, "chartRef") {
		return false
	}

	return n.BecomesSuspended() ||
		!haveSameSpecField(n, updated, "postRenderers") ||
		!reflect.DeepEqual(before.Effective.Values(), after.Effective.Values())
}

// BecomesSuspended reports whether the change suspends a Flux resource of the base.
func (n *Node) BecomesSuspended() bool {
	return n.suspendedCondition() == "" && n.InOtherRevision.suspendedCondition() != ""
}

// IsNeverUpdated reports whether a base resource keeps its old spec despite an edit, because its owner only creates it.
func (n *Node) IsNeverUpdated() bool {
	updated := n.InOtherRevision
	if updated == nil || updated.Owner == nil {
		return false
	}

	return updated.ApplyRule().CreateOnly && n.SpecChanged()
}

// finishesBefore reports whether a resource has applied and pruned a commit before another resource of the same
// revision starts on it. It is false if either node is nil.
func (n *Node) finishesBefore(other *Node) bool {
	return n != nil && other.waitsForDependencies() && n.inGraph.FinishesBefore(other.inGraph)
}

// waitsForDependencies reports whether a Kustomization waits for others before it reads a commit. An unknown dependency
// counts too. It is false for other kinds, and for nil.
func (n *Node) waitsForDependencies() bool {
	if n == nil || n.Kind != flux.KindKustomization || n.ValueAt("spec", "dependsOn") == nil {
		return false
	}
	if n.inGraph == nil {
		return true
	}

	return slices.ContainsFunc(n.inGraph.DependsOn, func(dependency lint.Dependency) bool {
		return dependency.Owner == nil || dependency.Owner.FinishesBefore(n.inGraph)
	})
}
