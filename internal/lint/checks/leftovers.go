package checks

import (
	"context"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// leftoverValues drops the warning about a missing object of valuesFrom if no cluster of the repository gets the release. The object
// may be in whichever cluster would.
func leftoverValues(_ context.Context, c *lint.Cluster) error {
	for _, e := range c.Releases() {
		if c.Layout.Managed && e.Applier() == nil && e.Document.Built != nil {
			e.Findings = slices.DeleteFunc(e.Findings, func(f lint.Finding) bool {
				return f.Code == finding.ReferenceMissing && f.Severity == finding.Warning && strings.HasPrefix(f.Field, "spec.valuesFrom[")
			})
		}
	}
	return nil
}
