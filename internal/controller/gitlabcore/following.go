package gitlabcore

import (
	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// newerReleaseUnavailable reports whether a running instance follows releases, and the charts of a newer one are not pulled, not
// checked yet or not all in the repository. Only Upgradeable reports that, unless the spec has moved on to another major or minor.
func (p *pass) newerReleaseUnavailable() bool {
	if !p.follows() || p.recovered || !version.Covers(p.core.Spec.Version, p.OldStatus.Version) {
		return false
	}
	switch o := p.upgradeable.(type) {
	case outcome.Wait:
		return o.Reason == v2alpha1.ReasonChartPulling || o.Reason == v2alpha1.ReasonChartPullFailed || o.Reason == v2alpha1.ReasonUpgrading
	case outcome.Refuse:
		return o.Reason == v2alpha1.ReasonUpgradePathBroken
	case outcome.Continue, outcome.Fail:
	}
	return false
}
