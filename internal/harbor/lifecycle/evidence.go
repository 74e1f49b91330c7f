package lifecycle

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

const (
	// clockSlack allows for the whole seconds of a Date header, and for the clocks of an ingress
	// and a database that differ a little.
	clockSlack = 5 * time.Second
	// requestWindow is how long after a request Harbor may still create its object.
	requestWindow = time.Minute
	// sightingWindow is how soon an object without a creation time must be seen. It covers a retry
	// and a restart of the operator.
	sightingWindow = 5 * time.Minute
)

// dated is an object that may show when it was created.
type dated interface{ CreationTime() time.Time }

// harborTime is the time by Harbor's clock, which may differ from the operator's.
func (r *Reconciler[P, R]) harborTime(p *pass[P, R]) time.Time {
	if date := p.harbor.Client.Date(); !date.IsZero() {
		return date
	}
	return r.Now()
}

// createdByRequest reports whether there is evidence that the request on record created the object
// of the pass: the object has the mark of the resource, or it equals what was sent and dates from
// that request.
func (r *Reconciler[P, R]) createdByRequest(ctx context.Context, p *pass[P, R]) (bool, error) {
	fits := r.fitsRequest(p)
	if witness, ok := p.adapter.(Witness[R]); ok && fits {
		return witness.OnlyAsRequested(ctx, p.live, p.want)
	}
	return fits, nil
}

func (r *Reconciler[P, R]) fitsRequest(p *pass[P, R]) bool {
	if !p.object.GetHarborStatus().CreationStarted || differ(p.own().ProjectFingerprint, p.refs.project.fingerprint) {
		return false
	}
	if marker, ok := p.adapter.(Marker[R]); ok {
		return marker.Marked(p.live, p.want)
	}

	differences := p.adapter.Diff(p.live, p.want)
	if staged, ok := p.adapter.(Staged); ok {
		differences = slices.DeleteFunc(differences, Fields(staged.SetAfterCreation()).Has)
	}

	requested := p.own().CreationRequested
	if len(differences) > 0 || requested == nil {
		return false
	}
	if object, ok := any(p.live).(dated); ok && !object.CreationTime().IsZero() {
		after := object.CreationTime().Sub(requested.Time)
		return after >= -clockSlack && after <= requestWindow
	}

	return r.harborTime(p).Sub(requested.Time) <= sightingWindow
}

// createdNothing reports whether a failed request to create the object certainly had no effect.
func (r *Reconciler[P, R]) createdNothing(ctx context.Context, p *pass[P, R], err error) bool {
	e, ok := asError(err)
	switch {
	case !ok:
		return false
	case !e.Arrived:
		return true
	case e.Status == http.StatusInternalServerError, e.Status == http.StatusServiceUnavailable:
		// Unlike after a timeout or a broken gateway, the request is over, so an object that appears later is not its result.
		return harborclient.Is(r.lookUp(ctx, p, v1alpha1.PreviousObject{}), harborclient.NotFound)
	}
	return false
}
