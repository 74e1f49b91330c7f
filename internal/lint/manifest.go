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

// Manifest is what a release renders, in the order its applier applies it.
type Manifest struct {
	Objects []Staged
	// Provisioned are the RBAC objects and CRDs that the operator leaves to an administrator.
	Provisioned []Staged
	// NotApplied has a sentence for each object that the applier leaves out.
	NotApplied []string
}

// Staged is a rendered object. Stage is that of a hook, such as "pre-install hook, weight -5".
type Staged struct {
	Stage  string
	Object *unstructured.Unstructured
}

// Manifest returns the objects of a release that was rendered. Its Objects are those that
// Entry.ObjectsToApply returns for an install.
func (r *Release) Manifest() Manifest {
	sent := map[*unstructured.Unstructured]bool{}
	for _, u := range slices.Concat(r.sends(r.Rendered, false)) {
		sent[u] = true
	}

	byOperator := r.Applier == chartcheck.Operator
	var m Manifest
	// An empty reason says that the release needs the object, whoever applies it.
	add := func(o Staged, reason string) {
		if sent[o.Object] {
			m.Objects = append(m.Objects, o)
			return
		}
		if reason == "" {
			m.Provisioned = append(m.Provisioned, o)
		}
		why, never := object.NeverApplied(o.Object)
		if never && byOperator {
			reason = why
		}
		m.NotApplied = append(m.NotApplied, object.RefOf(o.Object).String()+" is not applied: "+reason)
	}
	for _, d := range r.Rendered.Definitions {
		add(Staged{Object: d}, "the release skips the crds folder")
	}

	for _, h := range r.Rendered.Hooks {
		events, reason := r.describeEvents(h)
		add(Staged{fmt.Sprintf("%s hook, weight %d", events, h.Weight), h.Object}, reason)
	}

	for _, u := range r.Rendered.Objects {
		add(Staged{Object: u}, "")
	}

	for _, w := range r.Rendered.Warnings {
		if byOperator && w.Reason == render.UnknownHookEvent {
			m.NotApplied = append(m.NotApplied, w.Text)
		}
	}

	return m
}

// appliedEvent is the event whose hooks the Operator runs.
const appliedEvent = "pre-install"

// describeEvents returns the events to print for a hook, and the reason to give if it is not sent.
func (r *Release) describeEvents(h render.Hook) (events, reason string) {
	events = strings.Join(h.Events, ", ")
	switch {
	case r.Applier != chartcheck.Operator:
		return events, "the release runs no " + events + " hooks"
	case slices.Contains(h.Events, appliedEvent):
		return appliedEvent, ""
	}
	return events, "the Operator runs only " + appliedEvent + " hooks, not " + events
}

// Objects returns the objects without their stages.
func Objects(staged []Staged) []*unstructured.Unstructured {
	out := make([]*unstructured.Unstructured, len(staged))
	for i, s := range staged {
		out[i] = s.Object
	}
	return out
}
