package changechecks

import (
	"cmp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// keepAdvisor corrects the advice to keep an object of the base where following it would not keep the data in use.
type keepAdvisor struct {
	workloads []*compare.Change
	// containers are the Namespaces and CRDs that the change deletes.
	containers []*compare.Node
}

func newKeepAdvisor(c *compare.Comparison) keepAdvisor {
	k := keepAdvisor{workloads: continuedWorkloads(c)}
	for _, n := range c.Base.Nodes {
		if deploy.IsNamespaceOrCRD(n.Unstructured) && n.HoldsData() && n.Deletion() != nil {
			k.containers = append(k.containers, n)
		}
	}
	return k
}

// fixesFor returns the ways to keep an object that the change deletes.
func (k keepAdvisor) fixesFor(n *compare.Node, d *compare.Deletion) []finding.Fix {
	handover, moves := compare.HandoverOf(d.Trigger)
	purpose := toKeep

	var steps []finding.Step
	switch {
	case moves:
		purpose = toMove
		setting := cmp.Or(d.Trigger.KeepSetting(), d.Keep)
		steps = append(steps, keepStep("in a commit of its own, first deploy", setting))
		steps = append(steps, allowTakeoverSteps(handover.NewOwner)...)
	case d.Trigger.Stage == compare.InstallOnly || isUpgradedByHelmCommand(d.Trigger.Release):
		steps = append(steps, manualAnnotationStep(d.Trigger))
	case d.Trigger.AppliesItself():
		return keepRootFixes(d.Trigger, n)
	default:
		steps = append(steps, keepStep("first deploy", d.Keep))
	}

	if d.Trigger.AppliesItself() { // Keeping that resource keeps everything.
		return []finding.Fix{fixWithSteps(purpose, steps...)}
	}

	steps = append(steps, syncNewOwnerSteps(n, d)...)
	return []finding.Fix{k.completeFix(n, d.Keep, purpose, steps...)}
}

// completeFix returns the fix for an object that a setting keeps. After the first of the given steps, it adds one for
// each Namespace or CRD that has to be kept too.
func (k keepAdvisor) completeFix(
	n *compare.Node, setting compare.KeepSetting, purpose string, steps ...finding.Step,
) finding.Fix {
	if user := k.startsWithout(n); user != nil {
		withdrawal := "keep it mounted: "
		if n.Kind != kindClaim {
			withdrawal = "keep its name: "
		}
		if isUpgradedByHelmCommand(n.Release) {
			return finding.Fix{Do: withdrawal + user.String() + " would start without the data"}
		}
		return finding.Fix{
			Do: withdrawal + setting.String() + " saves the data, but " + user.String() + " starts without it",
		}
	}

	var containerSteps []finding.Step
	for _, container := range k.containers {
		if keep := container.Deletion().Keep; keep.Exists() && keep != setting && contains(container, n) {
			containerSteps = append(containerSteps, keepStep("before this change, also deploy", keep))
		}
	}

	return fixWithSteps(purpose, slices.Concat(steps[:1], containerSteps, steps[1:])...)
}

// startsWithout returns a workload of the new revision that goes on without the data of a claim or
// StatefulSet of the base, or nil.
func (k keepAdvisor) startsWithout(n *compare.Node) *compare.Node {
	i := slices.IndexFunc(k.workloads, func(ch *compare.Change) bool {
		if n.Kind != kindClaim {
			return ch.Before == n && hazard.EmptyVolumes(n.Unstructured, ch.After.Unstructured) != ""
		}
		return hazard.WritesTo(ch.Before.Unstructured, n.ID.Name) && claimOf(ch.Before, n.ID.Name) == n
	})
	if i < 0 || isClaimStillWritten(k.workloads[i], n.ID.Name) ||
		!sharesIdentity(k.workloads[i].Before, k.workloads[i].After) {
		return nil
	}
	return k.workloads[i].After
}

// contains reports whether Kubernetes deletes an object together with a Namespace or a CRD.
func contains(container, n *compare.Node) bool {
	if container.Kind == deploy.KindNamespace {
		return container.ID.Name == n.ID.Namespace && container.SharesAPIServer(n)
	}
	crd := definition.ReadCRD(container.Unstructured)
	return crd != nil && crd.Kind == n.ID.GroupKind && container.SharesAPIServer(n)
}

// manualAnnotationStep is the advice for an object that only an install renders. Deploying its annotation
// is an upgrade, which deletes it.
func manualAnnotationStep(n *compare.Node) finding.Step {
	annotation := strings.Replace(n.DeleteRule().KeepAnnotation, ": ", "=", 1)
	moment := "merge"
	if isUpgradedByHelmCommand(n.Release) {
		moment = "upgrade"
	}

	return finding.Step{
		Do:   "annotate the live object before the " + moment + ":",
		Copy: "kubectl annotate " + hazard.KubectlTarget(n.Unstructured) + " " + annotation,
	}
}
