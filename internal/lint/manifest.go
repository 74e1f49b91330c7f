package lint

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// operatorHookEvent is the only Helm event whose hooks the operator runs.
const operatorHookEvent = "pre-install"

// Manifest divides the rendered objects of a release into the objects that an install applies and the rest.
type Manifest struct {
	// Objects are the applied objects: first the CRDs, then the hooks, and then the regular objects.
	Objects []Staged
	// Provisioned are the RBAC objects and CRDs that the operator leaves to an administrator.
	Provisioned []Staged
	// NotApplied has a sentence for each object that is left out, with the reason.
	NotApplied []string
}

// Staged is a rendered object with the stage in which it is applied.
type Staged struct {
	// Stage describes a hook, such as "pre-install hook, weight -5". It is empty for other objects.
	Stage  string
	Object *unstructured.Unstructured
}

// Manifest returns the manifest of a release, which must have been rendered.
// It selects the same objects as Entry.ObjectsToApply does for an install.
func (r *Release) Manifest() Manifest {
	builder := manifestBuilder{
		applied:    map[*unstructured.Unstructured]bool{},
		byOperator: r.Applier == chartcheck.Operator,
	}
	crds, templated := r.objectsToApply(r.Rendered, installOnly)
	for _, obj := range slices.Concat(crds, templated) {
		builder.applied[obj] = true
	}

	for _, crd := range r.Rendered.Definitions {
		builder.add(Staged{Object: crd}, "the release skips the crds folder")
	}

	for _, hook := range r.Rendered.Hooks {
		events, skipReason := r.describeHookEvents(hook)
		stage := fmt.Sprintf("%s hook, weight %d", events, hook.Weight)
		builder.add(Staged{Stage: stage, Object: hook.Object}, skipReason)
	}

	for _, obj := range r.Rendered.Objects {
		builder.add(Staged{Object: obj}, "")
	}

	for _, warning := range r.Rendered.Warnings {
		if builder.byOperator && warning.Reason == render.UnknownHookEvent {
			builder.NotApplied = append(builder.NotApplied, warning.Text)
		}
	}

	return builder.Manifest
}

// manifestBuilder sorts rendered objects into the lists of a Manifest.
type manifestBuilder struct {
	Manifest
	// applied is the set of objects that an install applies.
	applied map[*unstructured.Unstructured]bool
	// byOperator is true if the operator installs the release.
	byOperator bool
}

// add sorts one object. The skipReason is printed if the object is not applied. An empty skipReason means that
// the release needs the object in any case, so that an administrator must provide it.
func (b *manifestBuilder) add(staged Staged, skipReason string) {
	if b.applied[staged.Object] {
		b.Objects = append(b.Objects, staged)
		return
	}

	if skipReason == "" {
		b.Provisioned = append(b.Provisioned, staged)
	}

	operatorReason, neverApplied := object.NeverApplied(staged.Object)
	if neverApplied && b.byOperator {
		skipReason = operatorReason
	}
	b.NotApplied = append(b.NotApplied, object.RefOf(staged.Object).String()+" is not applied: "+skipReason)
}

// describeHookEvents returns the events to print for a hook, and the reason to give if the hook is not applied.
func (r *Release) describeHookEvents(hook render.Hook) (events, skipReason string) {
	events = strings.Join(hook.Events, ", ")

	switch {
	case r.Applier != chartcheck.Operator:
		return events, "the release runs no " + events + " hooks"
	case slices.Contains(hook.Events, operatorHookEvent):
		return operatorHookEvent, ""
	default:
		return events, "the Operator runs only " + operatorHookEvent + " hooks, not " + events
	}
}

// Objects returns the objects without their stages.
func Objects(staged []Staged) []*unstructured.Unstructured {
	objects := make([]*unstructured.Unstructured, len(staged))
	for i, item := range staged {
		objects[i] = item.Object
	}

	return objects
}
