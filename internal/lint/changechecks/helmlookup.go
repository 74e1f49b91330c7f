package changechecks

import (
	"errors"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// failedLookup reports the upgrade of a Helm command that fails after a lookup. If the templates
// ask only for the release's own Secrets, the base has the answers, and the failure is certain.
// Otherwise the upgrade is not checked.
func failedLookup(r *compare.ReleaseNode) []Finding {
	faults := r.Check.Failure(r.Tools, r.Upgrade.Err)
	failure, _ := errors.AsType[*render.Error](r.Upgrade.Err)
	needsCluster := slices.ContainsFunc(failure.Lookups, func(key render.LookupKey) bool {
		return !isOwnSecret(r, key)
	})
	if needsCluster || r.InOtherRevision.Rendered == nil {
		faults = r.Check.AfterLookup(faults, failure)
	}
	return upgradeFindings(r, faults, "")
}

// isOwnSecret reports whether the chart itself writes a Secret. One that it leaves empty is filled
// by a Job or a controller.
func isOwnSecret(r *compare.ReleaseNode, key render.LookupKey) bool {
	for _, n := range slices.Concat(r.InOtherRevision.Objects, r.Objects) {
		isNamed := n.GetKind() == key.Kind && n.ID.Namespace == key.Namespace && n.GetName() == key.Name
		if isNamed {
			data, _ := n.ValueAt("data").(map[string]any)
			plain, _ := n.ValueAt("stringData").(map[string]any)
			return n.Kind == "Secret" && len(data)+len(plain) > 0
		}
	}
	return false
}
