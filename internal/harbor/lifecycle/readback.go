package lifecycle

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Harbor accepts an update with fields that its version does not support, and drops those fields silently.
// So the reconciler reads each update back. It reports the dropped fields, and remembers them so that it does not
// repeat the same write in every reconcile.
//
// A setting that only turns an unsupported feature off, such as proxy_referrer_api: "false", is not reported. Neither
// are the settings of a Configuration, whose old values Harbor can show for a minute. A plan writes nothing, so it
// keeps listing a dropped field as an update.

// Dropped fields are written again after a pause that doubles, because an upgrade may not show in Harbor's version.
// A single field whose loss the kind can explain waits for another version instead.
const (
	firstRewritePause = time.Hour
	maxRewritePause   = 24 * time.Hour
)

// readBack reads the object after an update, and returns it with the fields that still differ from the spec.
func (r *Reconciler[P, R]) readBack(ctx context.Context, p *pass[P, R]) (R, Fields, error) {
	// An adapter may keep its last read for Publish, so a read that can fail gets an adapter of its own.
	reader := r.Kind.Adapter(p.harbor.Client)

	find := reader.Find
	if renamable, ok := reader.(Renamable[R]); ok {
		find = renamable.FindRenamed
	}

	_, stored, err := find(ctx, p.id, p.want)
	if err != nil {
		return stored, nil, fmt.Errorf("read the object back after its update: %w", err)
	}

	// Harbor may still show the old value of a field that it caches, so such a field does not count as dropped.
	dropped := reader.Diff(stored, p.want)
	if r.Kind.CachedByHarbor != nil {
		dropped = slices.DeleteFunc(dropped, r.Kind.CachedByHarbor)
	}

	return stored, dropped, nil
}

// writeTarget identifies one spec and the object in Harbor that it was written to.
type writeTarget struct {
	uid        types.UID
	generation int64
	baseURL    string
	id         string
}

func (p *pass[P, R]) writeTarget() writeTarget {
	return writeTarget{
		uid:        p.object.GetUID(),
		generation: p.object.GetGeneration(),
		baseURL:    p.harbor.BaseURL,
		id:         p.id,
	}
}

// droppedWrite is a write that Harbor accepted without storing all of its fields.
type droppedWrite[R any] struct {
	target writeTarget
	// fields lists the fields that Harbor did not store.
	fields Fields
	// cause is the kind's explanation, empty if it has none.
	cause string
	// sent is the desired object of the write.
	sent R
	// stored is the object as Harbor showed it after the write.
	stored R
	// version is Harbor's version after the write, empty if it is unknown.
	version string
	// writtenAt is the time of the write.
	writtenAt time.Time
	// pause is how long to wait after writtenAt before the same fields are sent again.
	pause time.Duration
}

// refusal returns the outcome that reports the dropped fields in the Ready condition.
func (d droppedWrite[R]) refusal() outcome.Outcome {
	harbor := strings.TrimSpace("Harbor " + d.version)
	fields := "spec." + strings.Join(d.fields, ", spec.")
	cause := cmp.Or(d.cause, "the likely cause is that this version of Harbor does not support the feature")

	return outcome.Refuse{
		Reason:  v1alpha1.ReasonFieldsNotStored,
		Message: fmt.Sprintf("%s accepted the request but did not store %s; %s", harbor, fields, cause),
	}
}

// droppedWrites holds the last dropped write of each resource. It lives in memory only, because
// forgetting an entry costs just one more write.
type droppedWrites[R any] struct{ byResource sync.Map }

// get returns the last dropped write of a resource, or the zero value if there is none.
func (d *droppedWrites[R]) get(resource client.Object) droppedWrite[R] {
	stored, _ := d.byResource.Load(client.ObjectKeyFromObject(resource))
	write, _ := stored.(droppedWrite[R])

	return write
}

func (d *droppedWrites[R]) set(resource client.Object, write droppedWrite[R]) {
	d.byResource.Store(client.ObjectKeyFromObject(resource), write)
}

func (d *droppedWrites[R]) forget(key client.ObjectKey) { d.byResource.Delete(key) }

// wouldDropAgain reports whether writing the changed fields would only repeat the last dropped write.
func (r *Reconciler[P, R]) wouldDropAgain(ctx context.Context, p *pass[P, R], changed Fields) bool {
	last := r.dropped.get(p.object)
	if last.target != p.writeTarget() || !slices.Equal(last.fields, changed) {
		return false
	}

	// A field such as a list may be stored in part. A later change of that part in Harbor is drift.
	changedInHarbor := p.adapter.Diff(p.live, last.stored)
	if slices.ContainsFunc(changedInHarbor, last.fields.Has) {
		return false
	}

	// A referenced Secret can change such a field without a new generation of the spec.
	changedInSecret := p.adapter.Diff(last.sent, p.want)
	if slices.ContainsFunc(changedInSecret, last.fields.Has) {
		return false
	}

	isExplained := last.cause != "" && len(last.fields) == 1
	if !isExplained && r.Now().Sub(last.writtenAt) >= last.pause {
		return false
	}

	// Another version of Harbor may support the fields.
	version := p.harbor.Client.Version(ctx)

	return version == "" || version == last.version
}

// rememberDropped records the fields that an update did not store, and returns the refusal that names them.
func (r *Reconciler[P, R]) rememberDropped(
	ctx context.Context, p *pass[P, R], stored R, dropped Fields,
) outcome.Outcome {
	write := droppedWrite[R]{
		target:    p.writeTarget(),
		fields:    dropped,
		sent:      p.want,
		stored:    stored,
		version:   p.harbor.Client.Version(ctx),
		writtenAt: r.Now(),
		pause:     firstRewritePause,
	}
	if r.Kind.ExplainDropped != nil {
		write.cause = r.Kind.ExplainDropped(stored, p.want, dropped)
	}

	last := r.dropped.get(p.object)
	if last.target == write.target && last.version == write.version {
		write.pause = min(2*last.pause, maxRewritePause)
	}

	r.dropped.set(p.object, write)

	return write.refusal()
}

// droppedBefore reports whether Harbor may have dropped one of the fields earlier.
// Storing such a field for the first time is reported as an update, and not as corrected drift.
func (r *Reconciler[P, R]) droppedBefore(p *pass[P, R], fields Fields) bool {
	last := r.dropped.get(p.object)
	if last.target == p.writeTarget() {
		return slices.ContainsFunc(fields, last.fields.Has)
	}

	// After a restart of the operator, only the Ready condition shows that fields were dropped.
	return readyReason(p.before) == v1alpha1.ReasonFieldsNotStored
}
