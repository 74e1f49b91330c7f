// Package hazard judges the change of one object: whether the API server refuses the update, and
// what data a deletion takes with it. The caller decides whether its applier makes that update or
// deletion at all.
package hazard

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const kindCRD = "CustomResourceDefinition.apiextensions.k8s.io"

// Refusal is a reason why an object cannot be updated. It quotes no value.
type Refusal struct {
	// Field and Detail are the API server's.
	Field, Detail string
	// Changed are the differences behind it.
	Changed []diff.Field
	// Unless names a state of the cluster in which the update succeeds. It is empty if the refusal is certain.
	Unless string
	// Remedy is set where there is a better one than replacing the object.
	Remedy string
	// Command changes the live object so that the update succeeds, if there is one.
	Command string
	// ServerSideOnly says that Unless does not hold if both revisions are applied server-side.
	ServerSideOnly bool
	// Forbidden says that admission refuses it, after which no force setting deletes the object.
	Forbidden bool
}

// Message says that the named object cannot be updated, and why.
func (r Refusal) Message(object string) string {
	start := object + " cannot be updated: "
	hasNarrowerField := len(r.Changed) > 0 && diff.IsWithin(r.Changed[0].Shape, r.Field) && r.Changed[0].Shape != r.Field

	switch {
	case !hasNarrowerField:
		return start + r.Field + ": " + r.Detail
	case r.Field == "spec": // The API server's text names the spec itself.
		return start + r.Changed[0].Shape + " changes, but " + r.Detail
	}

	return start + r.Changed[0].Shape + " changes (" + r.Field + ": " + r.Detail + ")"
}

// Refusals returns why the API server refuses to update a built-in object. Before is the previous
// manifest or the live object. ServerSide says that the update may be a server-side apply.
func Refusals(ctx context.Context, before, after *unstructured.Unstructured, serverSide bool) []Refusal {
	if before.GetAPIVersion() != after.GetAPIVersion() {
		return nil
	}
	if is(after, kindCRD) { // No change of a schema is refused.
		before, after = apiserver.WithoutSchemas(before), apiserver.WithoutSchemas(after)
	}

	var out []Refusal
	for _, e := range apiserver.ValidateUpdate(ctx, bound(before), after) {
		detail, _, _ := strings.Cut(e.Detail, "\n") // The rest is a dump of both values.
		if !slices.ContainsFunc(out, func(r Refusal) bool { return diff.Overlap(r.Field, e.Field) }) {
			out = append(out, Refusal{Field: e.Field, Detail: detail, Unless: expires(before)})
		}
	}

	if len(out) == 0 {
		out = defaultedByCluster(before, after, serverSide)
	}
	if len(out) > 0 && before.GetUID() == "" &&
		len(apiserver.Validate(ctx, before).Violations) > len(apiserver.Validate(ctx, after).Violations) {
		return nil // The change repairs a manifest that could never be applied.
	}

	for i, r := range out {
		if is(after, kindCRD) && strings.HasPrefix(r.Field, "status.storedVersions") {
			r = storedVersionRemoved(before)
			out[i] = r
		}
		out[i].Changed = Changed(before, after, r.Field)
	}

	return out
}

// storedVersionRemoved restates the API server's error at the field that the manifest has.
func storedVersionRemoved(before *unstructured.Unstructured) Refusal {
	stored := ""
	for _, version := range values.MapsAt(before.Object, "spec", "versions") {
		if version["storage"] == true {
			stored = values.StringAt(version, "name")
		}
	}
	return Refusal{
		Field:  "spec.versions",
		Detail: stored + " is the version that its resources are stored in, and must remain while status.storedVersions lists it",
		Remedy: "keep " + stored + " with storage: false; remove it in a later change, after migrating the resources and status.storedVersions",
	}
}

// Changed returns the differences in a field that remain after the API server's defaulting.
func Changed(before, after *unstructured.Unstructured, field string) []diff.Field {
	a, known := apiserver.Default(before)
	b, alsoKnown := apiserver.Default(after)
	if known != alsoKnown {
		a = before
		b = after
	}
	return slices.DeleteFunc(diff.Fields(a.Object, b.Object), func(f diff.Field) bool {
		// The error for a claim names all of its spec, although the size may change.
		resized := is(after, kindClaim) && field == "spec" && diff.IsWithin(f.Name, "spec.resources.requests")
		// The server ignores the type of a claim template, and adds it to live objects.
		typed := f.Shape == "spec.volumeClaimTemplates[].apiVersion" || f.Shape == "spec.volumeClaimTemplates[].kind"
		return resized || typed || !diff.Overlap(f.Path.String(), field)
	})
}

// bound gives the manifest of a claim the status of one in use, which may grow and may not shrink.
func bound(u *unstructured.Unstructured) *unstructured.Unstructured {
	if !is(u, kindClaim) || u.GetUID() != "" {
		return u
	}
	u = u.DeepCopy()
	u.Object["status"] = map[string]any{
		"phase":    "Bound",
		"capacity": values.At(u.Object, "spec", "resources", "requests"),
	}
	return u
}

func expires(u *unstructured.Unstructured) string {
	if is(u, "Job.batch") && values.At(u.Object, "spec", "ttlSecondsAfterFinished") != nil {
		return "ttlSecondsAfterFinished has deleted it by then"
	}
	return ""
}

// defaultedByCluster finds conflicts with values that the cluster added to the previous manifest.
func defaultedByCluster(before, after *unstructured.Unstructured, serverSide bool) []Refusal {
	added := func(path ...string) bool {
		return values.At(before.Object, path...) == nil && values.At(after.Object, path...) != nil
	}
	recreates := func(u *unstructured.Unstructured) bool {
		return values.At(u.Object, "spec", "strategy", "type") == "Recreate"
	}
	onDelete := values.At(after.Object, "spec", "updateStrategy", "type") == "OnDelete"
	// Unlike a Deployment, a StatefulSet that names its type gets no rollingUpdate.
	defaultsRollingUpdate := added("spec", "updateStrategy", "type") &&
		values.At(before.Object, "spec", "updateStrategy", "rollingUpdate") == nil
	switch {
	case before.GetUID() != "":
	case is(after, kindClaim) && added("spec", "storageClassName"):
		return []Refusal{{
			Field:  "spec.storageClassName",
			Detail: "field is immutable",
			Unless: "the claim already got this class by default",
		}}
	case is(after, kindClaim) && added("spec", "volumeName"):
		return []Refusal{{
			Field:  "spec.volumeName",
			Detail: "field is immutable",
			Unless: "the claim is already bound to this volume",
		}}
	case is(after, "Deployment.apps") && serverSide && recreates(after) && !recreates(before) && values.At(before.Object, "spec", "strategy", "rollingUpdate") == nil:
		patch := "kubectl patch " + KubectlTarget(
			after,
		) + ` -p '{"spec":{"strategy":{"type":"Recreate","rollingUpdate":null}}}'`
		return []Refusal{{
			Field:          "spec.strategy",
			Detail:         "server-side apply keeps the defaulted rollingUpdate, which Recreate does not allow",
			Unless:         "it is applied client-side",
			ServerSideOnly: true,
			Remedy:         "first run: " + patch,
			Command:        patch,
		}}
	case is(after, kindStatefulSet) && serverSide && onDelete && defaultsRollingUpdate:
		patch := "kubectl patch " + KubectlTarget(
			after,
		) + ` -p '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'`
		return []Refusal{{
			Field:          "spec.updateStrategy",
			Detail:         "server-side apply keeps the defaulted rollingUpdate, which OnDelete does not allow",
			Unless:         "it is applied client-side",
			ServerSideOnly: true,
			Remedy:         "first run: " + patch,
			Command:        patch,
		}}
	}

	return nil
}

// Procedure says how to replace an object whose update is refused, while its applier is suspended.
func Procedure(u *unstructured.Unstructured, r Refusal) []finding.Step {
	command := "kubectl delete " + KubectlTarget(u)
	switch {
	case (DescribeData(u) != "" && !is(u, kindStatefulSet)) || is(u, "PersistentVolume"):
		return []finding.Step{{Do: "create one with another name and move the data"}}
	case !is(u, kindStatefulSet):
		return []finding.Step{{Do: "delete the object, so that it is created again:", Copy: command}}
	case r.Field == "spec.selector" && DescribeData(u) == "":
		return []finding.Step{{
			Do:   "delete the StatefulSet, which stops its pods and keeps its volumes:",
			Copy: command,
		}}
	}

	orphan := finding.Step{
		Do:   "delete the StatefulSet, but keep its pods and volumes:",
		Copy: command + " --cascade=orphan",
	}
	if slices.ContainsFunc(r.Changed, func(f diff.Field) bool { return f.Key() == "storage" }) {
		return []finding.Step{{Do: "expand each of the StatefulSet's PersistentVolumeClaims (none can shrink)"}, orphan}
	}

	return []finding.Step{orphan}
}

// KubectlTarget names an object in the arguments of kubectl.
func KubectlTarget(u *unstructured.Unstructured) string {
	target := strings.ToLower(u.GetKind()) + " " + deploy.ShellQuote(u.GetName())
	if u.GetNamespace() != "" {
		target += " -n " + deploy.ShellQuote(u.GetNamespace())
	}
	return target
}

func is(u *unstructured.Unstructured, groupKind string) bool {
	return u.GroupVersionKind().GroupKind().String() == groupKind
}
