package gitlabchart

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/removal"
)

// checkRemovedServers refuses a change that removes a server which GitLab still needs, such as the bundled PostgreSQL.
// There are three cases:
//
//   - The pods of the new revision are still configured to use the server.
//   - A major upgrade drops the server, and GitLab leaves it only in that same change. If the data was not copied
//     first, the new chart cannot bring the server back.
//   - The operator changes the chart version, and GitLab leaves the server only in that same change. The first step of
//     the upgrade would delete the server while the old pods still serve, so no annotation accepts this.
func checkRemovedServers(r *review) []finding.Fault {
	const notRead = " could not be read, so the removal of bundled servers is not checked"

	existing, err := r.Previous.Objects()
	if err != nil {
		return notCompared("the live objects" + notRead)
	}

	servers := removal.Servers(existing, r.Rendered.Objects)
	if len(servers) == 0 {
		return nil
	}

	removals := binding.StillUsed(servers, r.Rendered.Objects, r.Key.Namespace)
	if isOperatorUpgrade(r) || changesMajor(r.Previous.Version, r.Version) {
		previousBindings, err := r.readPreviousBindings()
		if err != nil {
			return notCompared("the record of GitLab's databases and stores" + notRead)
		}

		dataMoves := binding.Compare(previousBindings, r.readBindings(r.Revision))
		if r.Operator {
			removals = append(removals, binding.RemovedInUse(removedWithUpgrade(r, servers, existing), dataMoves)...)
		} else {
			removals = append(removals, binding.RemovedWithData(servers, dataMoves)...)
		}
	}

	var faults []finding.Fault
	for _, removed := range removals {
		if isRemovedUnderOldPods(r, removed) || !isAccepted(r, removed) {
			faults = append(faults, removedServerFault(r, removed, existing))
		}
	}
	return faults
}

// removedWithUpgrade returns the servers that go in the first step of the operator's upgrade. It leaves out those that
// an edit turns off while the upgrade waits and would keep them, because the running chart gets that edit first.
func removedWithUpgrade(r *review, servers []removal.Server, existing []*unstructured.Unstructured) []removal.Server {
	requested := r.Previous.Edited()
	if r.Previous.ValuesPostponed || comesWithVersion(r) || requested.Rendered == nil {
		return servers
	}

	removedAnyway := removal.Servers(existing, requested.Rendered.Objects)
	return slices.DeleteFunc(slices.Clone(servers), func(server removal.Server) bool {
		return !slices.ContainsFunc(removedAnyway, func(other removal.Server) bool {
			return other.Service.GetName() == server.Service.GetName()
		})
	})
}

// removedServerFault returns the finding for a removed server. It is an error only if the removal is certain and
// refusing this change would prevent it.
func removedServerFault(r *review, removed binding.Removal, existing []*unstructured.Unstructured) finding.Fault {
	removed.Annotation = r.Annotations[binding.AnnotationAccept]
	removed.AcceptedBy = r.AcceptedBy
	if isRemovedUnderOldPods(r, removed) {
		removed.RunningVersion = r.Previous.Version
		removed.ComesWithVersion = comesWithVersion(r)
	}
	cause := removed.Cause(r.Effective)
	fault := removed.Fault()

	// Values that could not be read may keep the server, or point GitLab to another one.
	switch {
	case r.Staged:
		fault = r.lowerIfUnknown(fault, append(r.resolvePaths(serverValues(removed.Service)), cause)...)
	case r.Operator:
		fault = r.lowerIfUnknown(fault, cause)
	case isDroppedWithData(removed):
		// No value of the new chart brings the server back, so only the old values matter.
		fault = r.lowerIfPreviouslyUnknown(fault, serverValues(removed.Service))
	default:
		fault = r.lowerIfEitherUnknown(fault, serverValues(removed.Service))
	}

	fault = r.placeAtValue(r.Revision, fault, cause)
	isCausedByVersion := isDroppedWithData(removed) || changesMajor(r.Previous.Version, r.Version)
	if cause == nil && isCausedByVersion {
		fault.Field = r.Fields.Version
	}

	if fault.Severity != finding.Error {
		return fault
	}
	if r.Previous.UpgradeBegun {
		// Blocking the upgrade now would not bring the server back.
		return fault.Lower(finding.Because("the upgrade has begun"))
	}
	if isAccepted(r, removed) && !removed.ComesWithVersion {
		// The reconciler applies this edit to the running chart, and rejects the upgrade until it has done so.
		reason := finding.Because("the upgrade waits until the move is applied to the running version")
		return fault.WithoutFixes().Lower(reason)
	}
	if isRemovedByPreviousEdit(r, removed, existing) {
		// Allow unrelated edits while the earlier edit is blocked.
		return fault.Lower(NotByThisEdit())
	}
	return fault
}

// isAccepted reports whether the user has written the entry that accepts the removal.
func isAccepted(r *review, removed binding.Removal) bool {
	return removed.Accepted(r.Annotations[binding.AnnotationAccept])
}

// isOperatorUpgrade reports whether the operator would change the chart version, even by a patch release.
func isOperatorUpgrade(r *review) bool {
	return r.Operator && r.Version != r.Previous.Version
}

// isRemovedUnderOldPods reports whether the operator's upgrade would delete the server before it replaces the pods
// that use the server.
func isRemovedUnderOldPods(r *review, removed binding.Removal) bool {
	return r.Operator && isDroppedWithData(removed)
}

// isVersionRequestedEarlier reports whether the revision before this edit already asks for the same chart version.
// It is false in a reconcile, which compares with the running release alone.
func isVersionRequestedEarlier(r *review) bool {
	return r.Previous.Edited().Version == r.Version
}

// comesWithVersion reports whether the operator sees this edit and the new chart version as one change.
func comesWithVersion(r *review) bool {
	return r.Previous.RequestUnrecorded || !isVersionRequestedEarlier(r)
}

// isDroppedWithData reports whether the server holds GitLab's data right up to the upgrade that drops it.
func isDroppedWithData(removed binding.Removal) bool {
	return removed.Data != ""
}

// isRemovedByPreviousEdit reports whether the revision before this edit already asks for the same removal.
func isRemovedByPreviousEdit(r *review, removed binding.Removal, existing []*unstructured.Unstructured) bool {
	previous := r.Previous.Edited()
	if previous.Rendered == nil {
		return false
	}

	var matching []removal.Server
	for _, server := range removal.Servers(existing, previous.Rendered.Objects) {
		if server.Service.GetName() == removed.Service {
			matching = append(matching, server)
		}
	}

	if isDroppedWithData(removed) {
		return len(matching) > 0 && isVersionRequestedEarlier(r)
	}
	stillUsed := binding.StillUsed(matching, previous.Rendered.Objects, previous.Key.Namespace)
	return len(stillUsed) > 0
}

// changesMajor reports whether two chart versions have different major numbers, as 9.11.0 and 10.0.0 do.
func changesMajor(from, to string) bool {
	major, _, _ := strings.Cut(from, ".")
	return !strings.HasPrefix(to, major+".")
}
