package decision

import (
	"fmt"
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Request is the version that the user asks for, in the form of status.requestedVersion.
// Unlike the target version, it does not change when a new chart is released.
type Request string

// RequestOf returns the request in a spec. For the type Static, resolved is the version that the spec names, or "" if
// its versionRef cannot be read.
func RequestOf(spec v2alpha1.VersionSpec, resolved string) Request {
	switch {
	case spec.Type == v2alpha1.VersionPatch:
		return Request(fmt.Sprintf("%s %s", spec.Type, spec.Minor))
	case spec.Type != v2alpha1.VersionStatic:
		return Request(fmt.Sprintf("%s %d", spec.Type, spec.Major))
	case resolved == "":
		return Request(spec.Type)
	default:
		return Request(resolved)
	}
}

// mayHaveValues reports whether changed values have to be taken as a part of the request. The target is the chart
// version that the request selects, or "" if it is unknown.
func (r Request) mayHaveValues(status *v2alpha1.GitLabCoreStatus, target string) bool {
	if ValuesPostponed(status) {
		return true
	}
	if string(r) == status.RequestedVersion {
		return false
	}

	// Another way to ask for the version that already waits is no new request.
	// This also decides for the status of an older operator, which has recorded no request.
	alreadyWaiting := isPreparingHop(status) && status.TargetVersion == target
	alreadyRejected := target != "" && status.RejectedVersion == target
	return !alreadyWaiting && !alreadyRejected
}

// AwaitsNewValues reports whether the requested chart has rejected values that suit the running chart.
// The first values that it accepts are then written for it, and may have keys that the running chart ignores.
//
// A typo that both charts refuse does not count, because its correction has to reach the running chart.
func AwaitsNewValues(status *v2alpha1.GitLabCoreStatus) bool {
	if status.RejectedVersion == "" {
		return false
	}

	// A later edit may have a typo. The request is then not recorded, so that the rejection is not forgotten.
	return status.RequestedVersion == "" || runningChartTakesValues(status)
}

// runningChartTakesValues reports whether the last reconcile has applied the values, or was about to.
func runningChartTakesValues(status *v2alpha1.GitLabCoreStatus) bool {
	initialized := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionInitialized)
	if initialized == nil {
		return false
	}

	passedChecks := initialized.Status == metav1.ConditionTrue ||
		initialized.Reason == v2alpha1.ReasonHooksRunning ||
		initialized.Reason == v2alpha1.ReasonWaitingForSecrets
	applyFailed := slices.ContainsFunc(status.Conditions, func(c metav1.Condition) bool {
		return c.Reason == v2alpha1.ReasonApplyFailed
	})
	return passedChecks && !applyFailed
}

// IsRejection reports whether the outcome for the condition Upgradeable is a rejection of the requested chart.
func IsRejection(upgradeable outcome.Outcome) bool {
	refusal, refused := upgradeable.(outcome.Refuse)
	return refused && refusal.Reason == v2alpha1.ReasonPreflightRejected
}

// RequestRecord is the effect of a reconcile on status.requestedVersion.
type RequestRecord struct {
	// Version is the new value of the field. It is empty if Deferred is true.
	Version string
	// Deferred is true if the request is not recorded, because values that are not applied may belong to it.
	Deferred bool
}

// recordRequest records the request as soon as no values can belong to it. Until then, every reconcile finds the
// request new, so it does not matter which reconcile first gets far enough to postpone the values.
func (s State) recordRequest(valuesHeld bool) RequestRecord {
	recorded := s.Core.Status.RequestedVersion
	if s.Unresolved.Stops() {
		return RequestRecord{Version: recorded}
	}

	request := string(RequestOf(s.Core.Spec.Version, s.RequestedVersion))
	upgrades := len(s.Path) > 0
	valuesUnknown := s.Incomplete && (upgrades || s.Upgradeable.Stops())
	valuesUnapplied := s.ValuesChanged && (upgrades || valuesHeld)
	if request != recorded && (valuesUnknown || valuesUnapplied) {
		// The earlier request is dropped too. Going back to it would be another change that comes with these values.
		return RequestRecord{Deferred: true}
	}

	hasPendingEdit := s.ValuesChanged || s.Incomplete
	wantsOtherChart := upgrades || IsRejection(s.Upgradeable)
	if AwaitsNewValues(&s.Core.Status) && !s.NeededNoEdit && hasPendingEdit && wantsOtherChart {
		return RequestRecord{Deferred: true}
	}

	return RequestRecord{Version: request}
}
