package checks

import (
	"context"
	"fmt"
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

// sampleWarnings drops the warnings about samples and archived files that nothing applies, and names their folders. Errors stay, and so
// does what was not checked.
func sampleWarnings(_ context.Context, c *lint.Cluster) error {
	for _, e := range c.Entries {
		count := len(e.Findings)
		if count == 0 {
			continue
		}
		folder := c.SampleFolder(e)
		if folder == "" {
			continue
		}
		e.Findings = slices.DeleteFunc(e.Findings, func(f lint.Finding) bool {
			return f.Severity == finding.Warning && f.Unchecked == "" && f.Code != finding.RenderFailed
		})
		if len(e.Findings) < count {
			c.Notes = append(c.Notes, fmt.Sprintf("warnings are left out for the files in %q that nothing applies", folder))
		}
	}
	return nil
}
