package hazard

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Replacement is the advice for an object whose update the API server refuses: how to delete the object, so that
// Flux, Argo CD, Helm or the operator can create it again in its new state.
type Replacement struct {
	// Command is the kubectl command that deletes the object.
	// It is empty if a deletion could harm data, or would not achieve the change.
	Command string
	// Effect says how the command affects pods and claims, or why there is no command. It may be empty.
	Effect string
	// ClaimSteps enlarge the existing claims of a StatefulSet, which do not get a new size by themselves.
	ClaimSteps []finding.Step
	// SaveSteps come before the command. They save the files of the directories that get a new, empty volume.
	SaveSteps []finding.Step
	// RestoreSteps put those files back after the change is applied.
	RestoreSteps []finding.Step
	// Alternative says how to achieve the change if there is no command. It may be empty.
	Alternative string
	// IfClaimsMatch replaces a StatefulSet and keeps its pods, under the condition ClaimsMatch. It may be nil.
	IfClaimsMatch *Replacement
}

// ClaimsMatch is the condition under which a changed volume claim template needs no move of data.
const ClaimsMatch = "if its PersistentVolumeClaims already have the new class, size and other settings"

// DeletionStep returns the step that runs the command.
func (r Replacement) DeletionStep() finding.Step {
	if r.Effect == "" {
		return finding.Step{Do: "delete the object:", Copy: r.Command}
	}
	return finding.Step{Do: "delete the object (" + r.Effect + "):", Copy: r.Command}
}

// ReplacementOf returns the way to replace an object that keeps its data in use, if there is such a way.
func ReplacementOf(before, after *unstructured.Unstructured) Replacement {
	if isKind(after, kindStatefulSet) {
		return statefulSetReplacement(before, after)
	}
	if lostData := DescribeData(before); lostData != "" {
		replacement := Replacement{Effect: "replacing it deletes " + lostData}
		if isKind(after, kindClaim) {
			replacement.Alternative = "move the data to a new PersistentVolumeClaim with another name"
		}
		return replacement
	}

	// A controller may delete data together with a volume or a custom resource, so no command is known to be safe.
	if isKind(after, "PersistentVolume") || !apiserver.IsBuiltIn(after.GroupVersionKind()) {
		return Replacement{}
	}

	replacement := Replacement{Command: deleteCommand(after)}
	if isKind(after, "Deployment.apps") || isKind(after, "DaemonSet.apps") {
		replacement.Effect = "its pods stop in between"
	}
	return replacement
}

// statefulSetReplacement prefers to orphan the pods, so that the new StatefulSet adopts them while they run.
func statefulSetReplacement(before, after *unstructured.Unstructured) Replacement {
	if removesClaimTemplate(before, after) {
		return Replacement{Effect: "a new StatefulSet would not mount the existing claims"}
	}

	keepsPods := canKeepPods(before, after)
	if lostData := DescribeData(before); lostData != "" && !keepsPods {
		return Replacement{Effect: "replacing it deletes " + lostData}
	}

	replacement := Replacement{Command: deleteCommand(after), Effect: "its pods stop in between"}
	if keepsPods {
		// This orphans the claims too, so they outlast "whenDeleted: Delete".
		replacement = Replacement{Command: deleteCommand(after) + " --cascade=orphan", Effect: "its pods keep running"}
	}

	claims := pairClaimTemplates(before, after)
	for _, claim := range claims {
		if obstacle := claim.describeObstacle(); obstacle != "" {
			move := Replacement{Alternative: "move the data to new volumes, because the existing volumes " + obstacle +
				", even if the StatefulSet is replaced"}
			if keepsPods {
				move.IfClaimsMatch = &replacement
			}
			return move
		}
	}

	switch {
	case slices.ContainsFunc(claims, claimUpdate.changesSize):
		replacement.Effect += ", and its existing claims keep their size"
		replacement.ClaimSteps = []finding.Step{{
			Do: "expand each of its PersistentVolumeClaims to the new size, which their StorageClass must allow",
		}}
	case len(claims) > 0:
		replacement.Effect += ", and its existing claims stay as they are"
	}

	if dirs := strings.Join(findEmptiedDirs(before, after), ", "); dirs != "" {
		replacement.SaveSteps = []finding.Step{{
			Do: "stop writes to " + dirs + ", and copy any data there out of each pod, because new volumes start empty",
		}}
		replacement.RestoreSteps = []finding.Step{{Do: "restore the data in " + dirs + " from your copies"}}
	}
	return replacement
}

// findEmptiedDirs returns the directories at which an added claim template is mounted. Their files used to be
// elsewhere, for example in an emptyDir until a chart's persistence was turned on.
func findEmptiedDirs(before, after *unstructured.Unstructured) []string {
	var addedClaims []string
	for _, template := range claimTemplateNames(after) {
		if !slices.Contains(claimTemplateNames(before), template) {
			addedClaims = append(addedClaims, claimPattern(after, template))
		}
	}

	var dirs []string
	for _, pair := range pairContainers(before, after) {
		for _, m := range pair.after.mounts {
			startsEmpty := slices.Contains(addedClaims, m.claim) && !pair.before.mountsClaim(m.claim)
			if startsEmpty && !slices.Contains(dirs, m.dir) {
				dirs = append(dirs, m.dir)
			}
		}
	}
	return dirs
}

// canKeepPods reports whether a new StatefulSet works with the running pods of the old StatefulSet.
func canKeepPods(before, after *unstructured.Unstructured) bool {
	// With another selector, the new StatefulSet neither adopts the old pods nor can create pods with their names.
	changesSelector := len(ChangesAfterDefaulting(before, after, "spec.selector")) > 0
	// An adopted pod keeps its DNS name under the old Service.
	changesService := len(ChangesAfterDefaulting(before, after, "spec.serviceName")) > 0
	// The controller tries to add the volume to an adopted pod, which the API server refuses.
	addsClaim := len(claimTemplateNames(after)) > len(claimTemplateNames(before))

	return !changesSelector && !changesService && !addsClaim
}

// claimUpdate holds the claims that one volume claim template creates before and after an update.
type claimUpdate struct {
	before *unstructured.Unstructured
	after  *unstructured.Unstructured
}

// pairClaimTemplates matches the volume claim templates of two states of a StatefulSet by their names.
func pairClaimTemplates(before, after *unstructured.Unstructured) []claimUpdate {
	oldTemplates := values.MapsAt(before.Object, "spec", "volumeClaimTemplates")
	oldNames := claimTemplateNames(before)

	var updates []claimUpdate
	for _, template := range values.MapsAt(after.Object, "spec", "volumeClaimTemplates") {
		if i := slices.Index(oldNames, values.StringAt(template, "metadata", "name")); i >= 0 {
			updates = append(updates, claimUpdate{before: claimOf(oldTemplates[i]), after: claimOf(template)})
		}
	}
	return updates
}

func claimOf(template map[string]any) *unstructured.Unstructured {
	claim := map[string]any{
		"apiVersion": "v1",
		"kind":       kindClaim,
		"metadata":   template["metadata"],
		"spec":       template["spec"],
	}
	return &unstructured.Unstructured{Object: claim}
}

// describeObstacle says why existing volumes cannot follow the update, such as "cannot shrink". It returns "" if
// they can.
func (u claimUpdate) describeObstacle() string {
	for _, field := range []string{"storageClassName", "accessModes", "volumeMode", "volumeName", "selector"} {
		if len(ChangesAfterDefaulting(u.before, u.after, "spec."+field)) > 0 {
			return "keep their " + field
		}
	}

	if !slices.Equal(storageClassNames(u.before), storageClassNames(u.after)) {
		return "keep their StorageClass" // Older charts name it in an annotation.
	}
	if shrinks := RequestsMoreStorage(u.after, u.before); shrinks {
		return "cannot shrink"
	}
	return ""
}

func (u claimUpdate) changesSize() bool {
	return len(ChangesAfterDefaulting(u.before, u.after, "spec.resources.requests.storage")) > 0
}

// removesClaimTemplate reports whether an update removes or renames a volume claim template.
func removesClaimTemplate(before, after *unstructured.Unstructured) bool {
	newNames := claimTemplateNames(after)
	for _, name := range claimTemplateNames(before) {
		if !slices.Contains(newNames, name) {
			return true
		}
	}
	return false
}

func deleteCommand(obj *unstructured.Unstructured) string {
	return "kubectl delete " + KubectlTarget(obj)
}
