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
	// NotApplied has a sentence for each object that the operator does not apply.
	NotApplied []string
}

// Staged is a rendered object. Stage is that of a hook, such as "pre-install hook, weight -5".
type Staged struct {
	Stage  string
	Object *unstructured.Unstructured
}

// Manifest returns the objects of a release that was rendered.
func (r *Release) Manifest() Manifest {
	var m Manifest
	if r.Applier == chartcheck.Operator {
		m.addRelease(*r.Rendered)
		return m
	}
	for _, d := range r.Rendered.Definitions {
		m.Objects = append(m.Objects, Staged{Object: d})
	}
	for _, h := range r.Rendered.Hooks {
		m.Objects = append(m.Objects, Staged{fmt.Sprintf("%s hook, weight %d", strings.Join(h.Events, ", "), h.Weight), h.Object})
	}
	for _, u := range r.Rendered.Objects {
		m.Objects = append(m.Objects, Staged{Object: u})
	}
	return m
}

// appliedEvent is the event whose hooks the Operator runs.
const appliedEvent = "pre-install"

// addRelease sorts the rendered objects into those that the Operator applies, in order, and the others.
func (r *Manifest) addRelease(rendered render.Result) {
	add := func(o Staged, refusal string) {
		if why, never := object.NeverApplied(o.Object); never {
			if refusal == "" {
				r.Provisioned = append(r.Provisioned, o)
			}
			refusal = why
		}
		if refusal == "" {
			r.Objects = append(r.Objects, o)
		} else {
			r.NotApplied = append(r.NotApplied, object.RefOf(o.Object).String()+" is not applied: "+refusal)
		}
	}
	for _, d := range rendered.Definitions {
		add(Staged{Object: d}, "")
	}
	r.Provisioned = nil // Those of a chart's crds folder belong to other products, which bring them along.
	for _, h := range rendered.Hooks {
		refusal := ""
		if !slices.Contains(h.Events, appliedEvent) {
			refusal = "the Operator runs only " + appliedEvent + " hooks, not " + strings.Join(h.Events, ", ")
		}
		add(Staged{fmt.Sprintf("%s hook, weight %d", appliedEvent, h.Weight), h.Object}, refusal)
	}
	for _, u := range rendered.Objects {
		add(Staged{Object: u}, "")
	}
	for _, w := range rendered.Warnings {
		if w.Reason == render.UnknownHookEvent {
			r.NotApplied = append(r.NotApplied, w.Text)
		}
	}
}

// Objects returns the objects without their stages.
func Objects(staged []Staged) []*unstructured.Unstructured {
	out := make([]*unstructured.Unstructured, len(staged))
	for i, s := range staged {
		out[i] = s.Object
	}
	return out
}
