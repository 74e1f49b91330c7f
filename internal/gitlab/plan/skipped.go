package plan

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// SkippedDigest tells one warning about objects that an administrator creates from another; it is empty for none.
func SkippedDigest(warning finding.Fault) string {
	if warning.Code != finding.ObjectSkipped {
		return ""
	}
	return values.Digest(map[string]any{"": warning.Subject})
}

// WithoutKnownSkipped returns the faults without the warning about objects that an administrator creates, where a resource has
// it on record: people stop reading what comes with every change. The list is compared as its reader would see it, so that
// its absence tells nothing new.
func WithoutKnownSkipped(faults []finding.Fault, recorded string) []finding.Fault {
	return slices.DeleteFunc(slices.Clone(faults), func(f finding.Fault) bool {
		return f.Code == finding.ObjectSkipped && recorded == SkippedDigest(f)
	})
}
