package compare

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// allowForInstallMethod turns into warnings what only server-side apply refuses in a release that exists. Flux upgrades a release the
// way it was installed, which the repository does not show.
func (c *Comparison) allowForInstallMethod() {
	for _, r := range c.head.releases {
		if r.twin == nil {
			continue
		}
		for _, e := range []*lint.Entry{r.entry, r.twin.entry} {
			for i, f := range e.Findings {
				if strings.Contains(f.Message, objectcheck.UnlessInstalledEarlier) {
					e.Findings[i].Severity = finding.Warning
				}
			}
		}
	}
}
