package gitlabchart

import (
	"cmp"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// CheckFirstSync returns the warning for a new release whose upgrade check Argo CD runs. The check reads the running
// version from a ConfigMap of the release, and fails if that ConfigMap does not exist yet.
func CheckFirstSync(input Input) []finding.Fault {
	const switchPath = "upgradeCheck.enabled"

	r := newReview(input)

	// The check accepts any version that it cannot compare, such as "master".
	pinnedVersion, _ := r.Settings.Value("global.gitlabVersion").(string)
	if versioning.OfTag(cmp.Or(pinnedVersion, r.AppVersion)) == nil {
		return nil
	}

	setting := r.Settings.PathOf(switchPath).String() + ": false"
	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.UpgradePathBroken,
		Field:    r.Fields.Spec,
		Message:  "Argo CD runs GitLab's upgrade check at the first sync, where it fails because no version runs yet",
		Remedy:   "set " + setting + " in the values, and remove it after the first sync",
	}
	if r.isSetByUser(switchPath) {
		fault = fault.At(r.originOf(switchPath))
	}
	return []finding.Fault{fault}
}
