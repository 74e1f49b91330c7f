package decision

import (
	"fmt"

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

// IsNew reports whether the status has not recorded the request, so that changed values have come with it.
// The target is the chart version that the request selects, or "" if it is unknown.
func (r Request) IsNew(status *v2alpha1.GitLabCoreStatus, target string) bool {
	// The status of an older operator names only the rejected version while a later edit is not applied yet.
	// A restored instance has applied no values, so its values may well belong to that version.
	isRecordedAsRejected := status.RequestedVersion == "" && target != "" && status.RejectedVersion == target
	hasAppliedValues := status.EffectiveValuesDigest != ""
	if isRecordedAsRejected && hasAppliedValues && !ValuesPostponed(status) {
		return false
	}

	return string(r) != status.RequestedVersion
}

// IsRejection reports whether the outcome for the condition Upgradeable is a rejection of the requested chart.
func IsRejection(upgradeable outcome.Outcome) bool {
	refusal, refused := upgradeable.(outcome.Refuse)
	return refused && refusal.Reason == v2alpha1.ReasonPreflightRejected
}

// recordRequest returns the new value of status.requestedVersion. A request is recorded as soon as no values can belong
// to it. Until then, every reconcile finds the request new, so it does not matter which reconcile first gets far enough
// to postpone the values.
func (s State) recordRequest(valuesHeld bool) string {
	if s.Unresolved.Stops() {
		return s.Core.Status.RequestedVersion
	}

	request := RequestOf(s.Core.Spec.Version, s.RequestedVersion)
	upgrades := len(s.Path) > 0
	valuesUnknown := s.Incomplete && (upgrades || s.Upgradeable.Stops())
	valuesUnapplied := s.ValuesChanged && (upgrades || valuesHeld)
	if request.IsNew(&s.Core.Status, s.RequestedVersion) && (valuesUnknown || valuesUnapplied) {
		// The earlier request is dropped too. Going back to it would be another change that comes with these values.
		return ""
	}

	return string(request)
}
