package decision

import (
	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// HookRun identifies one run of the hooks of a release.
type HookRun struct {
	Generation int64
	Version    string
	// Values is the digest of the effective values, which the hooks are rendered from. Unlike a
	// digest of the rendered hooks, it needs no render, tells nothing of a Secret, and stays the
	// same for a hook with random text.
	Values string
}

// HookError says that a hook could not be run, as when a quota refuses it. Everything before the hooks has passed.
type HookError struct{ Err error }

// Error returns the text of the cause.
func (e *HookError) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *HookError) Unwrap() error { return e.Err }

// Done reports whether a status has the run on record as complete.
func (r HookRun) Done(s *v2alpha1.ReleaseStatus) bool {
	return s.HooksGeneration == r.Generation && s.HooksVersion == r.Version && s.HooksValuesDigest == r.Values
}

// Record notes in a status that the run is complete.
func (r HookRun) Record(s *v2alpha1.ReleaseStatus) {
	s.HooksGeneration = r.Generation
	s.HooksVersion = r.Version
	s.HooksValuesDigest = r.Values
}

// AdoptHookRun completes the status of an earlier operator, whose hooks count as run for the values that it applied.
func AdoptHookRun(s *v2alpha1.ReleaseStatus) {
	if s.HooksVersion != "" && s.HooksValuesDigest == "" {
		s.HooksValuesDigest = s.EffectiveValuesDigest
	}
}

// HooksAgain reports whether the hooks have to run again after the outcome that Initialized
// reports: a spec that gives no release, a hook that failed, a GitLabSecrets that the API server
// refused. A wait, a failed read and a check that the webhook missed are no reason.
func HooksAgain(initialized outcome.Outcome) bool {
	switch o := initialized.(type) {
	case outcome.Refuse:
		return o.Reason != v2alpha1.ReasonAdmissionRefused
	case outcome.Fail:
		return o.Reason == v2alpha1.ReasonHooksFailed || o.Reason == v2alpha1.ReasonApplyFailed
	}
	return false
}
