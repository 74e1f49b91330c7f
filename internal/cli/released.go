//go:build bridge

package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// appliedEvent is the event whose hooks the Operator runs.
const appliedEvent = "pre-install"

// addRelease sorts the rendered objects into those that the Operator applies, in order, and the others.
func (r *reviewed) addRelease(rendered render.Result) {
	r.appVersion, r.objects = rendered.AppVersion, []orderedObject{}
	add := func(o orderedObject, refusal string) {
		if why, never := object.NeverApplied(o.object); never {
			if refusal == "" {
				r.provisioned = append(r.provisioned, o)
			}
			refusal = why
		}
		if refusal == "" {
			r.objects = append(r.objects, o)
		} else {
			r.notApplied = append(r.notApplied, object.RefOf(o.object).String()+" is not applied: "+refusal)
		}
	}
	for _, d := range rendered.Definitions {
		add(orderedObject{object: d}, "")
	}
	r.provisioned = nil // Those of a chart's crds folder belong to other products, which bring them along.
	for _, h := range rendered.Hooks {
		refusal := ""
		if !slices.Contains(h.Events, appliedEvent) {
			refusal = "the Operator runs only " + appliedEvent + " hooks, not " + strings.Join(h.Events, ", ")
		}
		add(orderedObject{fmt.Sprintf("%s hook, weight %d", appliedEvent, h.Weight), h.Object}, refusal)
	}
	for _, u := range rendered.Objects {
		add(orderedObject{object: u}, "")
	}
	for _, w := range rendered.Warnings {
		if w.Reason == render.UnknownHookEvent {
			r.notApplied = append(r.notApplied, w.Text)
		}
	}
}
