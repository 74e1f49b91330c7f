package release

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// maxNamed bounds how many objects an event names; an event has room for 1024 bytes. The log names all.
const maxNamed = 8

// logChanges says in the log what an apply changed, also one that failed half-way, and tells in an event what it put right
// although nobody asked for anything new.
func (e *Engine) logChanges(ctx context.Context, inst Instance, version string, changes, drifted apply.ChangeSet) {
	created, configured := changes.Of(apply.Created), changes.Of(apply.Configured)
	log := logf.FromContext(ctx)
	for _, c := range changes {
		log.V(1).Info("object", "object", c.Ref.String(), "action", c.Action, "reason", c.Reason)
	}
	if len(created)+len(configured) == 0 {
		return
	}
	log.Info("applied the release", "version", version, "generation", inst.Object.GetGeneration(), "created", refs(created),
		"configured", refs(configured), "unchanged", len(changes.Of(apply.Unchanged)), "failed", len(changes.Failed()), "excluded", excluded(changes))
	if len(drifted) > 0 {
		e.Events.Eventf(inst.Object, nil, corev1.EventTypeNormal, v2alpha1.EventDriftCorrected, "Apply", "%s",
			eventText(corrected(drifted.Of(apply.Created), drifted.Of(apply.Configured))))
	}
}

// corrected is what an event says of objects that were not as they were left.
func corrected(created, configured []apply.Change) string {
	var said []string
	if len(created) > 0 {
		said = append(said, "recreated after deletion: "+named(created))
	}
	if len(configured) > 0 {
		said = append(said, "reverted external change: "+strings.Join(edited(configured), ", "))
	}
	return strings.Join(said, "; ")
}

// maxFields is how many fields of one object an event names.
const maxFields = 3

// edited names objects with the fields that others changed, and who did.
func edited(changes []apply.Change) []string {
	out := refs(changes)
	for i, c := range changes {
		var fields []string
		for _, edit := range c.Edits[:min(len(c.Edits), maxFields)] {
			if edit.Writer != "" {
				edit.Field += " by " + edit.Writer
			}
			fields = append(fields, edit.Field)
		}
		if more := len(c.Edits) - maxFields; more > 0 {
			fields = append(fields, fmt.Sprintf("%d more", more))
		}
		if len(fields) > 0 {
			out[i] += " (" + strings.Join(fields, ", ") + ")"
		}
	}
	if len(out) > maxNamed {
		out = append(out[:maxNamed], fmt.Sprintf("and %d more", len(changes)-maxNamed))
	}
	return out
}

// logPruned says in the log and in an event what was deleted, so that nothing goes silently.
func (e *Engine) logPruned(ctx context.Context, inst Instance, version string, changes apply.ChangeSet) {
	deleted := changes.Of(apply.Deleted)
	if len(deleted) == 0 {
		return
	}
	logf.FromContext(ctx).Info("deleted objects the release no longer renders",
		"version", version, "generation", inst.Object.GetGeneration(), "deleted", refs(deleted))
	e.Events.Eventf(inst.Object, nil, corev1.EventTypeNormal, v2alpha1.EventPruned, "Prune",
		"deleted objects the release no longer renders: %s", named(deleted))
}

// refs names objects for the log.
func refs(changes []apply.Change) []string {
	out := make([]string, 0, len(changes))
	for _, c := range changes {
		out = append(out, c.Ref.String())
	}
	return out
}

// named names objects for an event, as many as it has room for.
func named(changes []apply.Change) string { return finding.List(refs(changes), maxNamed) }

// maxEvent is how long the text of an event may be, in bytes.
const maxEvent = 1024

// eventText cuts a text to what the API server takes of an event.
func eventText(text string) string {
	if len(text) <= maxEvent {
		return text
	}
	return strings.ToValidUTF8(text[:maxEvent-len("...")], "") + "..."
}
