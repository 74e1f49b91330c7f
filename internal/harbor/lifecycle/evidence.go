package lifecycle

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

const (
	// clockSlack allows for the whole seconds of a Date header, and for a small skew between the clocks of
	// Harbor's ingress and database.
	clockSlack = 5 * time.Second
	// requestWindow is how long after a create request Harbor may still create the object.
	requestWindow = time.Minute
	// discoveryWindow is how soon after the request an object without a creation time must be found.
	// It covers a retry and a restart of the operator.
	discoveryWindow = 5 * time.Minute
)

// timestamped is a Harbor object that may show its creation time.
type timestamped interface{ CreationTime() time.Time }

// createdByRequest reports whether the live object was created by the request that the status records.
//
// If a create request fails and the object exists at the retry, either the response was lost or a person created
// the object. Taking over that person's project could make it public, so ownership needs evidence.
func (r *Reconciler[P, R]) createdByRequest(ctx context.Context, p *pass[P, R]) (bool, error) {
	if !r.matchesRequest(p) {
		return false, nil
	}

	// Some kinds have more evidence, such as the account that created a project.
	if witness, ok := p.adapter.(Witness[R]); ok {
		return witness.OnlyAsRequested(ctx, p.live, p.want)
	}

	return true, nil
}

// matchesRequest reports whether the live object equals the recorded request and dates from the same time.
// If the kind marks the objects that it creates, the marker replaces this comparison.
func (r *Reconciler[P, R]) matchesRequest(p *pass[P, R]) bool {
	projectReplaced := differ(p.own().ProjectFingerprint, p.refs.project.fingerprint)
	if !p.object.GetHarborStatus().CreationStarted || projectReplaced {
		return false
	}

	if marker, ok := p.adapter.(Marker[R]); ok {
		return marker.Marked(p.live, p.want)
	}

	differences := p.adapter.Diff(p.live, p.want)
	if staged, ok := p.adapter.(Staged); ok {
		ignoredAtCreation := Fields(staged.SetAfterCreation())
		differences = slices.DeleteFunc(differences, ignoredAtCreation.Has)
	}

	return len(differences) == 0 && r.appearedInTime(p)
}

// appearedInTime reports whether the live object appeared shortly after the recorded request.
func (r *Reconciler[P, R]) appearedInTime(p *pass[P, R]) bool {
	requestedAt := p.own().CreationRequested
	if requestedAt == nil {
		return false
	}

	object, ok := any(p.live).(timestamped)
	if !ok || object.CreationTime().IsZero() {
		return r.harborTime(p).Sub(requestedAt.Time) <= discoveryWindow
	}

	delay := object.CreationTime().Sub(requestedAt.Time)
	return delay >= -clockSlack && delay <= requestWindow
}

// createdNothing reports whether a failed create request certainly had no effect.
func (r *Reconciler[P, R]) createdNothing(ctx context.Context, p *pass[P, R], createErr error) bool {
	harborErr, ok := asError(createErr)
	if !ok {
		return false
	}
	if !harborErr.Arrived {
		return true
	}

	switch harborErr.Status {
	case http.StatusInternalServerError, http.StatusServiceUnavailable:
		// Unlike a timeout or a gateway error, these statuses end the request. It cannot create the object later.
		return harborclient.Is(r.lookUpByName(ctx, p), harborclient.NotFound)
	default:
		return false
	}
}

// harborTime returns the time of Harbor's last response, because Harbor's clock may differ from the operator's.
// It falls back to the operator's clock if no response had a Date header.
func (r *Reconciler[P, R]) harborTime(p *pass[P, R]) time.Time {
	if date := p.harbor.Client.Date(); !date.IsZero() {
		return date
	}
	return r.Now()
}
