package decision

import "github.com/portcullis-operator/portcullis/api/apps/v2alpha1"

// Restart selects how a reconcile treats stale pods. A pod is stale if it started before one of its Secrets changed,
// so that it still uses the old content.
type Restart int

const (
	// SkipRestartCheck leaves the RestartRequired condition unchanged.
	SkipRestartCheck Restart = iota
	// ReportRestart reports stale pods in the RestartRequired condition.
	ReportRestart
	// RestartPods reports stale pods and restarts their workloads.
	RestartPods
	// ForbidRestart removes the RestartRequired condition, because new pods would fail or get the wrong keys.
	ForbidRestart
)

// RestartAfter chooses how to treat stale pods, given how the reconcile has ended.
// It is meant for a release that has run and is not suspended.
//
// A restart applies no new configuration, so neither an upgrade nor a postponed or refused change delays it.
func RestartAfter(end Ending, policy v2alpha1.SecretChangePolicy, keysMissing bool) Restart {
	if keysMissing {
		return ForbidRestart
	}

	// A hook or the GitLabSecrets resource may be about to change the Secrets again.
	reason := end.Reason()
	secretsMayChange := reason == v2alpha1.ReasonHooksRunning || reason == v2alpha1.ReasonWaitingForSecrets
	if end.Stage == Preparing && secretsMayChange {
		return SkipRestartCheck
	}

	// If an API call failed early in the reconcile, the encryption keys may not have been checked.
	if end.Stage < Upgrading && end.isFailedCall() {
		return SkipRestartCheck
	}

	managedByHelm := reason == v2alpha1.ReasonHelmReleaseExists
	if policy == v2alpha1.SecretChangeRestart && !managedByHelm {
		return RestartPods
	}
	return ReportRestart
}

// StalePods describes a workload that has stale pods.
type StalePods struct {
	// Unobserved is true if the workload's controller has not seen the latest spec yet.
	Unobserved bool
	// Stale is the number of stale pods.
	Stale int64
	// Old is the number of pods that have an earlier pod template.
	Old int64
}

// RolloutReplaces reports whether a rollout under way will replace the stale pods, so that no restart is needed.
func (s StalePods) RolloutReplaces() bool {
	if s.Unobserved {
		return true
	}

	// If more pods are stale than old, some new pods are stale too. They need a restart, because with a wrong password
	// they would never become ready.
	return s.Old > 0 && s.Stale <= s.Old
}
