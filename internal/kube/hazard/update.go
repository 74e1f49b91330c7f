// Package hazard finds the risks in the change of one object: whether the API server refuses the update, and which
// data is lost if the object is deleted. The caller decides whether Flux, Argo CD or Helm would make that update or
// deletion at all.
package hazard

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Refusal is a reason why the API server refuses to update an object, such as a changed immutable field.
// Its texts quote no field values, which may be secret.
type Refusal struct {
	// Field is the field that the API server's error names.
	Field string
	// Detail is the text of that error, such as "field is immutable".
	Detail string
	// Changed lists the differences that cause the error.
	Changed []diff.Field
	// Unless names a state of the cluster in which the update succeeds. It is empty if the refusal is certain.
	Unless string
	// Remedy is set if there is better advice than replacing the object.
	Remedy string
	// Command changes the live object so that the update succeeds. It is empty if there is no such command.
	Command string
	// ServerSideOnly is true if only server-side apply fails. The refusal is then certain, despite Unless, if both
	// revisions are applied server-side.
	ServerSideOnly bool
	// Forbidden is true if admission refuses the update. No force setting deletes the object after such an error.
	Forbidden bool
}

// IsCertain reports whether the API server refuses the update in every state of the cluster.
func (r Refusal) IsCertain() bool {
	return r.Unless == ""
}

// Message says that the named object cannot be updated, and why.
// If the API server names only a parent of the changed field, the message names the changed field first.
func (r Refusal) Message(objectName string) string {
	prefix := objectName + " cannot be updated: "

	changedField := r.Field
	if len(r.Changed) > 0 && diff.IsWithin(r.Changed[0].Shape, r.Field) {
		changedField = r.Changed[0].Shape
	}

	if changedField == r.Field {
		return prefix + r.Field + ": " + r.Detail
	}
	if r.Field == "spec" { // The API server's text already names the spec.
		return prefix + changedField + " changes, but " + r.Detail
	}
	return prefix + changedField + " changes (" + r.Field + ": " + r.Detail + ")"
}

// UpdateRefusals returns the reasons why the API server refuses to update a built-in object. The old state is
// either the previous manifest or the live object. Set serverSide if the update may be a server-side apply.
func UpdateRefusals(ctx context.Context, before, after *unstructured.Unstructured, serverSide bool) []Refusal {
	if before.GetAPIVersion() != after.GetAPIVersion() {
		return nil
	}

	// Schemas are slow to validate, and no change of a schema is refused.
	isCRD := isKind(after, kindCRD)
	if isCRD {
		before = apiserver.WithoutSchemas(before)
		after = apiserver.WithoutSchemas(after)
	}

	refusals := validationRefusals(ctx, before, after)
	if len(refusals) == 0 {
		refusals = clusterDefaultRefusals(before, after, serverSide)
	}
	if len(refusals) == 0 || repairsInvalidManifest(ctx, before, after) {
		return nil
	}

	for i := range refusals {
		if isCRD && strings.HasPrefix(refusals[i].Field, "status.storedVersions") {
			refusals[i] = storedVersionRefusal(before)
		}
		refusals[i].Changed = ChangesAfterDefaulting(before, after, refusals[i].Field)
	}
	return refusals
}

// validationRefusals runs Kubernetes' validation of the update. Of errors at overlapping fields, it keeps the first.
func validationRefusals(ctx context.Context, before, after *unstructured.Unstructured) []Refusal {
	var refusals []Refusal
	for _, err := range apiserver.ValidateUpdate(ctx, withBoundStatus(before), after) {
		isReported := slices.ContainsFunc(refusals, func(r Refusal) bool { return diff.Overlap(r.Field, err.Field) })
		if isReported {
			continue
		}

		firstLine, _, _ := strings.Cut(err.Detail, "\n") // The other lines are a dump of both values.
		refusals = append(refusals, Refusal{Field: err.Field, Detail: firstLine, Unless: jobExpiredCondition(before)})
	}
	return refusals
}

// repairsInvalidManifest reports whether a change corrects a manifest that could never be applied.
// The cluster then has no object in the old state.
func repairsInvalidManifest(ctx context.Context, before, after *unstructured.Unstructured) bool {
	if isLiveObject(before) {
		return false
	}
	oldViolations := apiserver.Validate(ctx, before).Violations
	newViolations := apiserver.Validate(ctx, after).Violations
	return len(oldViolations) > len(newViolations)
}

// storedVersionRefusal explains that the storage version of a CRD cannot be removed.
// The API server reports this at status.storedVersions, which the user's manifest does not contain.
func storedVersionRefusal(oldCRD *unstructured.Unstructured) Refusal {
	storageVersion := ""
	for _, version := range values.MapsAt(oldCRD.Object, "spec", "versions") {
		if version["storage"] == true {
			storageVersion = values.StringAt(version, "name")
		}
	}

	return Refusal{
		Field: "spec.versions",
		Detail: storageVersion + " is the version that its resources are stored in, " +
			"and must remain while status.storedVersions lists it",
		Remedy: "keep " + storageVersion + " with storage: false; " +
			"remove it in a later change, after migrating the resources and status.storedVersions",
	}
}

// ChangesAfterDefaulting returns the differences in a field that remain after the API server's defaulting.
func ChangesAfterDefaulting(before, after *unstructured.Unstructured, field string) []diff.Field {
	oldState, oldDefaulted := apiserver.Default(before)
	newState, newDefaulted := apiserver.Default(after)
	if oldDefaulted != newDefaulted {
		// Defaults on one side only would all look like changes.
		oldState = before
		newState = after
	}

	isClaimSpec := isKind(after, kindClaim) && field == "spec"
	changes := diff.Fields(oldState.Object, newState.Object)
	return slices.DeleteFunc(changes, func(change diff.Field) bool {
		// The error for a claim names its whole spec, although the size may change.
		isResize := isClaimSpec && diff.IsWithin(change.Name, "spec.resources.requests")
		// The API server ignores the type of a claim template, and adds it to live objects.
		isTemplateType := change.Shape == "spec.volumeClaimTemplates[].apiVersion" ||
			change.Shape == "spec.volumeClaimTemplates[].kind"
		return isResize || isTemplateType || !diff.Overlap(change.Path.String(), field)
	})
}

// withBoundStatus gives the manifest of a claim the status of a bound claim, which may grow but may not shrink.
// Live objects and other kinds are returned unchanged.
func withBoundStatus(obj *unstructured.Unstructured) *unstructured.Unstructured {
	if !isKind(obj, kindClaim) || isLiveObject(obj) {
		return obj
	}

	claim := obj.DeepCopy()
	claim.Object["status"] = map[string]any{
		"phase":    "Bound",
		"capacity": values.At(claim.Object, "spec", "resources", "requests"),
	}
	return claim
}

// jobExpiredCondition returns the Refusal.Unless for a Job that deletes itself, or "" for any other object.
func jobExpiredCondition(obj *unstructured.Unstructured) string {
	if isKind(obj, "Job.batch") && values.At(obj.Object, "spec", "ttlSecondsAfterFinished") != nil {
		return "ttlSecondsAfterFinished has deleted it by then"
	}
	return ""
}

// clusterDefaultRefusals finds conflicts with values that the cluster added to the previous manifest.
// Validating one manifest against the other cannot reveal these conflicts.
func clusterDefaultRefusals(before, after *unstructured.Unstructured, serverSide bool) []Refusal {
	if isLiveObject(before) {
		return nil
	}

	switch {
	case isKind(after, kindClaim) && addsField(before, after, "spec", "storageClassName"):
		return []Refusal{{
			Field:  "spec.storageClassName",
			Detail: "field is immutable",
			Unless: "the claim already got this class by default",
		}}
	case isKind(after, kindClaim) && addsField(before, after, "spec", "volumeName"):
		return []Refusal{{
			Field:  "spec.volumeName",
			Detail: "field is immutable",
			Unless: "the claim is already bound to this volume",
		}}
	case isKind(after, "Deployment.apps") && serverSide && switchesFromDefaultToRecreate(before, after):
		return []Refusal{rollingUpdateRefusal(after, "strategy", "Recreate")}
	case isKind(after, kindStatefulSet) && serverSide && switchesFromDefaultToOnDelete(before, after):
		return []Refusal{rollingUpdateRefusal(after, "updateStrategy", "OnDelete")}
	}

	return nil
}

func addsField(before, after *unstructured.Unstructured, path ...string) bool {
	return values.At(before.Object, path...) == nil && values.At(after.Object, path...) != nil
}

// switchesFromDefaultToRecreate reports whether a Deployment with a defaulted rollingUpdate changes to Recreate.
func switchesFromDefaultToRecreate(before, after *unstructured.Unstructured) bool {
	oldStrategy := values.At(before.Object, "spec", "strategy")
	wasDefaulted := values.At(oldStrategy, "type") != "Recreate" && values.At(oldStrategy, "rollingUpdate") == nil
	return wasDefaulted && values.At(after.Object, "spec", "strategy", "type") == "Recreate"
}

// switchesFromDefaultToOnDelete reports whether a StatefulSet with a defaulted rollingUpdate changes to OnDelete.
// Unlike a Deployment, a StatefulSet gets that default only if it names no strategy type.
func switchesFromDefaultToOnDelete(before, after *unstructured.Unstructured) bool {
	oldStrategy := values.At(before.Object, "spec", "updateStrategy")
	wasDefaulted := values.At(oldStrategy, "type") == nil && values.At(oldStrategy, "rollingUpdate") == nil
	return wasDefaulted && values.At(after.Object, "spec", "updateStrategy", "type") == "OnDelete"
}

// rollingUpdateRefusal describes a new strategy type that conflicts with the defaulted rollingUpdate.
func rollingUpdateRefusal(workload *unstructured.Unstructured, strategyField, newType string) Refusal {
	patch := fmt.Sprintf(`{"spec":{%q:{"type":%q,"rollingUpdate":null}}}`, strategyField, newType)
	command := fmt.Sprintf("kubectl patch %s -p '%s'", KubectlTarget(workload), patch)

	return Refusal{
		Field:          "spec." + strategyField,
		Detail:         "server-side apply keeps the defaulted rollingUpdate, which " + newType + " does not allow",
		Unless:         "it is applied client-side",
		ServerSideOnly: true,
		Remedy:         "first run: " + command,
		Command:        command,
	}
}

// KubectlTarget returns the kubectl arguments that select an object, such as "deployment web -n shop".
func KubectlTarget(obj *unstructured.Unstructured) string {
	target := strings.ToLower(obj.GetKind()) + " " + deploy.ShellQuote(obj.GetName())
	if obj.GetNamespace() != "" {
		target += " -n " + deploy.ShellQuote(obj.GetNamespace())
	}
	return target
}

// isLiveObject tells an object that was read from a cluster from a manifest, which has no UID.
func isLiveObject(obj *unstructured.Unstructured) bool {
	return obj.GetUID() != ""
}

func isKind(obj *unstructured.Unstructured, groupKind string) bool {
	return groupKindOf(obj) == groupKind
}

// groupKindOf returns the kind of an object with its group, such as "Job.batch", or "Pod" in the core group.
func groupKindOf(obj *unstructured.Unstructured) string {
	return obj.GroupVersionKind().GroupKind().String()
}
