package decision

import "github.com/portcullis-operator/portcullis/api/apps/v2alpha1"

// Restart is what a reconcile does about pods that started before a Secret of theirs changed.
type Restart int

// The ways to treat such pods.
const (
	// SkipRestartCheck leaves the condition RestartRequired as it is.
	SkipRestartCheck Restart = iota
	// ReportRestart sets that condition.
	ReportRestart
	// RestartPods also restarts the workloads.
	RestartPods
	// ForbidRestart removes that condition. New pods would not start, or would start with the wrong keys.
	ForbidRestart
)

// RestartAfter chooses by the end of a reconcile of a release that has run and is not suspended. A
// restart changes no template, so a change that waits or is refused does not hold it up, and
// neither does an upgrade.
func RestartAfter(e Ending, policy v2alpha1.SecretChangePolicy, keysMissing bool) Restart {
	secretsChange := e.Stage == Preparing &&
		(e.Reason() == v2alpha1.ReasonHooksRunning || e.Reason() == v2alpha1.ReasonWaitingForSecrets)
	keysUnchecked := e.Stage < Upgrading && e.callFailed()
	switch {
	case keysMissing:
		return ForbidRestart
	case secretsChange || keysUnchecked:
		return SkipRestartCheck
	case policy == v2alpha1.SecretChangeRestart && e.Reason() != v2alpha1.ReasonHelmReleaseExists:
		return RestartPods
	}
	return ReportRestart
}

// StalePods describes a workload with pods that started before a Secret of theirs changed.
type StalePods struct {
	// Unobserved says that its controller has not seen its newest specification.
	Unobserved bool
	// Stale counts those pods, and Old the pods of an earlier template.
	Stale, Old int64
}

// RolloutReplaces reports whether a rollout that is under way replaces the pods. New pods that
// started too early still need a restart: with a wrong password they would never become ready.
func (s StalePods) RolloutReplaces() bool { return s.Unobserved || (s.Old > 0 && s.Stale <= s.Old) }
