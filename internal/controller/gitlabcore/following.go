package gitlabcore

import (
	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// newerReleaseUnavailable reports whether a running instance follows releases, and the charts of a newer one are not pulled, not
// checked yet or not all in the repository. Its spec is applied all the same, so only Upgradeable reports that.
func (p *pass) newerReleaseUnavailable() bool {
	if !p.follows() || !p.Ran() || p.recovered {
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
