package lint

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// SingleOwnerFix returns the fix for an object that two owners apply, such as two Flux Kustomizations.
// The owner that gives the object up would delete it from the cluster, so the fix turns pruning off first.
func SingleOwnerFix(shared *unstructured.Unstructured, owners ...*unstructured.Unstructured) finding.Fix {
	// Flux, Argo CD and Helm each have their own annotation that prevents pruning.
	keepAnnotations := make([]string, len(owners))
	for i, owner := range owners {
		deleteRule := tools.ForOwner(owner).Delete(deploy.Object{Unstructured: shared}, deploy.OwnerState{})
		keepAnnotations[i] = deleteRule.KeepAnnotation
	}

	removeDuplicate := finding.Step{Do: "keep it in one of the two owners, and rename or remove it in the other"}
	return finding.Fix{Steps: append(disablePruningSteps(keepAnnotations), removeDuplicate)}
}

// disablePruningSteps returns the steps that add the keep annotation of each owner to the shared object.
// If the annotation of any owner is unknown, it returns general advice instead.
func disablePruningSteps(keepAnnotations []string) []finding.Step {
	const advice = "if the object is deployed, turn its pruning off in a commit of its own"

	if len(keepAnnotations) == 0 || slices.Contains(keepAnnotations, "") {
		return []finding.Step{{Do: advice}}
	}

	distinct := slices.Compact(keepAnnotations)
	steps := make([]finding.Step, 0, len(distinct))
	steps = append(steps, finding.Step{Do: advice + ", with this annotation in both owners:", Copy: distinct[0]})
	for _, annotation := range distinct[1:] {
		steps = append(steps, finding.Step{Do: "add this annotation in the same commit:", Copy: annotation})
	}

	return steps
}
