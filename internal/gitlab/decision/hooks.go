package decision

import (
	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// HookRun identifies one run of a release's Helm hooks. The status records the last completed run,
// so that a reconcile does not repeat the hooks while the spec, the chart and the values stay the same.
type HookRun struct {
	// Generation is the metadata.generation of the resource.
	Generation int64
	// Version is the chart version.
	Version string
	// Values is the digest of the values that the hooks are rendered from. A digest of the rendered hooks would not
	// do: it needs a render, can depend on a Secret, and changes every time if a hook contains random text.
	Values string
}

// Done reports whether the status records this run as complete.
func (r HookRun) Done(status *v2alpha1.ReleaseStatus) bool {
	return status.HooksGeneration == r.Generation &&
		status.HooksVersion == r.Version &&
		status.HooksValuesDigest == r.Values
}

// Record marks this run as complete in the status.
func (r HookRun) Record(status *v2alpha1.ReleaseStatus) {
	status.HooksGeneration = r.Generation
	status.HooksVersion = r.Version
	status.HooksValuesDigest = r.Values
}

// AdoptHookRun fills in HooksValuesDigest, which older operators did not write.
// It assumes that their hooks ran with the applied values, so that updating the operator does not rerun the hooks.
func AdoptHookRun(status *v2alpha1.ReleaseStatus) {
	if status.HooksVersion != "" && status.HooksValuesDigest == "" {
		status.HooksValuesDigest = status.EffectiveValuesDigest
	}
}

// ShouldRerunHooks reports whether the hooks have to run again, given the outcome that the Initialized condition
// reports.
// A wait or a failed read never repeats the hooks.
func ShouldRerunHooks(initialized outcome.Outcome) bool {
	switch result := initialized.(type) {
	case outcome.Refuse:
		// The spec yields no release. AdmissionRefused is exempt: it only reports a check that the webhook missed.
		return result.Reason != v2alpha1.ReasonAdmissionRefused
	case outcome.Fail:
		// A hook has failed, or the API server has refused the GitLabSecrets resource.
		return result.Reason == v2alpha1.ReasonHooksFailed || result.Reason == v2alpha1.ReasonApplyFailed
	default:
		return false
	}
}

// HookError wraps an error that kept a hook from running, such as an exceeded quota.
// It tells the caller that every step before the hooks has succeeded.
type HookError struct {
	Err error
}

// Error returns the text of the cause.
func (e *HookError) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *HookError) Unwrap() error { return e.Err }
