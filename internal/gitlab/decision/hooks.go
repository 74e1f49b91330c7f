package decision

import (
	"fmt"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// HookRun identifies one run of the hooks of a release.
type HookRun struct {
	Generation int64
	Version    string
	// Values is the digest of the effective values, which the hooks are rendered from. Unlike a digest of the rendered hooks, it needs
	// no render, tells nothing of a Secret, and stays the same for a hook with random text.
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
	s.HooksGeneration, s.HooksVersion, s.HooksValuesDigest = r.Generation, r.Version, r.Values
}

// AdoptHookRun completes the status of an earlier operator, whose hooks count as run for the values that it applied.
func AdoptHookRun(s *v2alpha1.ReleaseStatus) {
	if s.HooksVersion != "" && s.HooksValuesDigest == "" {
		s.HooksValuesDigest = s.EffectiveValuesDigest
	}
}

// HooksAgain reports whether the hooks have to run again after the outcome that Initialized reports: a spec that gives no release, a
// hook that failed, a GitLabSecrets that the API server refused. A wait, a failed read and a check that the webhook missed are no reason.
func HooksAgain(initialized outcome.Outcome) bool {
	switch o := initialized.(type) {
	case outcome.Refuse:
		return o.Reason != v2alpha1.ReasonAdmissionRefused
	case outcome.Fail:
		return o.Reason == v2alpha1.ReasonHooksFailed || o.Reason == v2alpha1.ReasonApplyFailed
	}
	return false
}

// ExplainHookFailure puts a likely cause before the failure of a hook of a chart version. The script of charts before 10.4 writes invalid
// YAML for a Rails key that has several entries.
func ExplainHookFailure(o outcome.Outcome, chart string, keys *Keys) outcome.Outcome {
	parsed, err := semver.NewVersion(chart)
	if keys == nil || err != nil || !parsed.LessThan(semver.New(10, 4, 0, "0", "")) || (Ending{Outcome: o}).reason() != v2alpha1.ReasonHooksFailed {
		return o
	}
	for _, secret := range keys.Secrets {
		if secret.ListedTwice == "" {
			continue
		}
		// Ready is cut at the semicolon, so it never has the advice without its conditions.
		cause := fmt.Sprintf("a hook failed. If its log says \"did not find expected key\", chart %s cannot read the second %s in Secret %s; "+
			"in that case, %sset shared-secrets.enabled to false. The chart then generates no Secret, so do not upgrade or turn on a component "+
			"until you have set it back. Keep both keys while data is encrypted with them. The hook says",
			chart, secret.ListedTwice, secret.Name, stopUpgrades(keys.Core, chart))
		if failure, fails := o.(outcome.Fail); fails {
			failure.Err = fmt.Errorf("%s: %w", cause, failure.Err)
			return failure
		}
		return introduced(cause, o)
	}
	return o
}

// stopUpgrades is the step that keeps an instance from migrating without the Secrets of a later chart. It is empty if no upgrade can begin.
func stopUpgrades(core *v2alpha1.GitLabCore, chart string) string {
	s := &core.Status
	pin := "set spec.version to " + s.RanVersion() + " with type Static"
	upgrades := chart != s.Version || s.TargetVersion != "" && s.TargetVersion != s.Version
	switch {
	case s.Version == "":
		return ""
	case upgrades && Cancelable(s):
		return "first cancel the upgrade: " + pin + ". Then "
	case upgrades || core.Spec.Version.Type != v2alpha1.VersionStatic:
		return "first " + pin + ", so that no further upgrade begins. Then "
	}
	return ""
}
