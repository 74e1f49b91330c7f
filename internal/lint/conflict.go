package lint

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// SingleOwnerFix is the fix for an object that two owners apply. The owner that gives the object up would prune it,
// so the fix names the annotation that the tool of each given owner respects.
func SingleOwnerFix(shared *unstructured.Unstructured, owners ...*unstructured.Unstructured) finding.Fix {
	const protect = "if the object is deployed, turn its pruning off in a commit of its own"

	annotations := make([]string, len(owners))
	for i, owner := range owners {
		annotations[i] = tools.ForOwner(owner).Delete(deploy.Object{Unstructured: shared}, deploy.OwnerState{}).KeepAnnotation
	}

	steps := []finding.Step{{Do: protect}}
	if len(annotations) > 0 && !slices.Contains(annotations, "") {
		steps[0] = finding.Step{Do: protect + ", with this annotation in both owners:", Copy: annotations[0]}
		for _, annotation := range slices.Compact(annotations)[1:] {
			steps = append(steps, finding.Step{Do: "add this annotation in the same commit:", Copy: annotation})
		}
	}

	steps = append(steps, finding.Step{Do: "keep it in one of the two owners, and rename or remove it in the other"})
	return finding.Fix{Steps: steps}
}
