package changechecks

import (
	"errors"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// isLookupFailure reports whether a render failed after a template called Helm's lookup function.
// The checker has no cluster to answer that call, so the real render may succeed.
func isLookupFailure(err error) bool {
	failure, ok := errors.AsType[*render.Error](err)
	return ok && failure.AfterLookup
}

// reportLookupFailure reports a "helm upgrade" whose error is a lookup failure. The failure is certain if the
// templates only look up the release's own Secrets, because the render of the base revision has those.
// Otherwise the upgrade is reported as not checked.
func reportLookupFailure(release *compare.ReleaseNode) []Finding {
	faults := release.Check.RenderFailureFaults(release.Tools, release.Upgrade.Err)

	failure, _ := errors.AsType[*render.Error](release.Upgrade.Err) // isLookupFailure has checked the type.
	needsCluster := slices.ContainsFunc(failure.Lookups, func(key render.LookupKey) bool {
		return !isOwnSecret(release, key)
	})
	if needsCluster || release.InOtherRevision.Rendered == nil {
		faults = release.Check.AfterLookup(faults, failure)
	}

	return upgradeFindings(release, faults, compare.Certainty{})
}

// isOwnSecret reports whether a lookup asks for a Secret whose data the chart itself writes.
// A Secret that the chart leaves empty does not count, because a Job or a controller fills it.
func isOwnSecret(release *compare.ReleaseNode, key render.LookupKey) bool {
	for _, node := range slices.Concat(release.InOtherRevision.Objects, release.Objects) {
		if node.GetKind() != key.Kind || node.ID.Namespace != key.Namespace || node.GetName() != key.Name {
			continue
		}

		data, _ := node.ValueAt("data").(map[string]any)
		stringData, _ := node.ValueAt("stringData").(map[string]any)
		hasData := len(data) > 0 || len(stringData) > 0
		return node.Kind == "Secret" && hasData
	}

	return false
}

// unansweredLookupCondition returns an "unless" clause if the templates look up an object that the running release
// does not render, and that only the cluster knows. Otherwise it returns "".
func unansweredLookupCondition(release, running *compare.ReleaseNode) string {
	liveObjects := running.LiveObjects()
	for _, key := range release.Rendered.Lookups {
		if liveObjects[key] == nil {
			return "what the chart looks up in the cluster prevents it"
		}
	}

	return ""
}

// noteComparedAsInstalls adds a note that names the Flux releases whose upgrade cannot be rendered without a cluster.
func noteComparedAsInstalls(comparison *compare.Comparison) {
	var names []string
	for _, release := range comparison.Head.Releases {
		rendersAsInstall := release.Upgrade != nil && release.Upgrade.Installed != nil
		if rendersAsInstall && isLookupFailure(release.Upgrade.Err) && !isUpgradedByHelmCommand(release) {
			names = append(names, release.Resource.String())
		}
	}
	if len(names) == 0 {
		return
	}

	slices.Sort(names)
	note := "compared as installs, because their upgrades look up live objects: " + joinNames(slices.Compact(names))
	comparison.Result.Notes = append(comparison.Result.Notes, note)
}
