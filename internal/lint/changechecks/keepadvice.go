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

// keepAdvisor writes the advice on how to keep an object that the change deletes.
//
// The usual advice is a keep setting, such as the annotation "helm.sh/resource-policy: keep". That is not always
// enough: a kept claim is still deleted with its Namespace, and is of no use if its workload stops mounting it.
type keepAdvisor struct {
	// workloads pairs each changed or replaced workload with its new state.
	workloads []*compare.Change
	// deletedParents are the Namespaces and CRDs that the change deletes. Kubernetes deletes their objects with them.
	deletedParents []*compare.Node
}

func newKeepAdvisor(comparison *compare.Comparison) keepAdvisor {
	advisor := keepAdvisor{workloads: continuedWorkloads(comparison)}
	for _, node := range comparison.Base.Nodes {
		if deploy.IsNamespaceOrCRD(node.Unstructured) && node.HoldsData() && node.Deletion() != nil {
			advisor.deletedParents = append(advisor.deletedParents, node)
		}
	}

	return advisor
}

// fixesFor returns the ways to keep an object that the change deletes.
// They depend on the trigger of the deletion, which is the object itself or an owner that is deleted with it.
func (a keepAdvisor) fixesFor(node *compare.Node, deletion *compare.Deletion) []finding.Fix {
	trigger := deletion.Trigger
	handover, changesOwner := compare.HandoverOf(trigger)
	purpose := purposeKeep

	var steps []finding.Step
	switch {
	case changesOwner:
		purpose = purposeMove
		setting := cmp.Or(trigger.KeepSetting(), deletion.Keep)
		steps = append(steps, keepSettingStep("in a commit of its own, first deploy", setting))
		steps = append(steps, allowTakeoverSteps(handover.NewOwner)...)
	case trigger.Stage == compare.InstallOnly || isUpgradedByHelmCommand(trigger.Release):
		steps = append(steps, manualAnnotationStep(trigger))
	case trigger.AppliesItself():
		return keepRootFixes(trigger, node)
	default:
		steps = append(steps, keepSettingStep("first deploy", deletion.Keep))
	}

	if trigger.AppliesItself() {
		// Keeping the root of a cluster keeps all of its objects, so no further step is needed.
		return []finding.Fix{fixWithSteps(purpose, steps...)}
	}

	steps = append(steps, syncNewOwnerSteps(node, deletion)...)
	return []finding.Fix{a.completeFix(node, deletion.Keep, purpose, steps...)}
}

// completeFix makes a fix of the steps that keep an object. After the first step, it adds a step for each Namespace
// or CRD that has to be kept too. If a workload would still start without the data, it advises against the change.
func (a keepAdvisor) completeFix(
	node *compare.Node,
	setting compare.KeepSetting,
	purpose string,
	steps ...finding.Step,
) finding.Fix {
	if workload := a.workloadStartingWithout(node); workload != nil {
		return keepInUseFix(node, workload, setting)
	}

	var parentSteps []finding.Step
	for _, parent := range a.deletedParents {
		parentSetting := parent.Deletion().Keep
		if parentSetting.Exists() && parentSetting != setting && isDeletedWithParent(node, parent) {
			parentSteps = append(parentSteps, keepSettingStep("before this change, also deploy", parentSetting))
		}
	}

	allSteps := slices.Concat(steps[:1], parentSteps, steps[1:])
	return fixWithSteps(purpose, allSteps...)
}

// workloadStartingWithout returns a workload of the new revision that no longer uses the data of a claim or
// StatefulSet of the base, or nil.
func (a keepAdvisor) workloadStartingWithout(node *compare.Node) *compare.Node {
	name := node.ID.Name
	i := slices.IndexFunc(a.workloads, func(change *compare.Change) bool {
		if node.Kind == kindClaim {
			return hazard.WritesTo(change.Before.Unstructured, name) && findClaim(change.Before, name) == node
		}
		return change.Before == node &&
			hazard.DescribeAbandonedVolumes(node.Unstructured, change.After.Unstructured) != ""
	})
	if i < 0 {
		return nil
	}

	change := a.workloads[i]
	if isClaimStillWritten(change, name) || !sharesIdentity(change.Before, change.After) {
		return nil
	}

	return change.After
}

// keepInUseFix advises to keep a claim mounted, or a StatefulSet under its name, so that the workload finds its data.
func keepInUseFix(node, workload *compare.Node, setting compare.KeepSetting) finding.Fix {
	advice := "keep its name: "
	if node.Kind == kindClaim {
		advice = "keep it mounted: "
	}

	if isUpgradedByHelmCommand(node.Release) {
		advice += workload.String() + " would start without the data"
	} else {
		advice += setting.String() + " saves the data, but " + workload.String() + " starts without it"
	}

	return finding.Fix{Do: advice}
}

// isDeletedWithParent reports whether Kubernetes deletes an object together with a Namespace or a CRD.
func isDeletedWithParent(node, parent *compare.Node) bool {
	if parent.Kind == deploy.KindNamespace {
		return parent.ID.Name == node.ID.Namespace && parent.SharesAPIServer(node)
	}

	crd := definition.ReadCRD(parent.Unstructured)
	return crd != nil && crd.Kind == node.ID.GroupKind && parent.SharesAPIServer(node)
}

// manualAnnotationStep returns the step that sets the keep annotation with kubectl. An object that only an install
// renders needs this, because deploying the annotation would be an upgrade, which deletes the object.
func manualAnnotationStep(node *compare.Node) finding.Step {
	event := "merge"
	if isUpgradedByHelmCommand(node.Release) {
		event = "upgrade"
	}

	return finding.Step{Do: "annotate the live object before the " + event + ":", Copy: annotateCommand(node)}
}

// annotateCommand returns the kubectl command that gives a live object the keep annotation of its owner.
func annotateCommand(node *compare.Node) string {
	annotation := strings.Replace(node.DeleteRule().KeepAnnotation, ": ", "=", 1)
	command := "kubectl annotate " + hazard.KubectlTarget(node.Unstructured) + " " + annotation

	key, _, _ := strings.Cut(annotation, "=")
	if _, isSet := node.GetAnnotations()[key]; isSet {
		return command + " --overwrite"
	}
	return command
}
