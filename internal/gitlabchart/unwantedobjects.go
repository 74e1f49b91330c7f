package gitlabchart

import (
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// FixesForObject tells how to get rid of an object that the chart renders although the user has turned it off.
// It returns nil for any other object.
func (r Revision) FixesForObject(ref object.Ref) []finding.Fix {
	if ref.GVK.Kind != "ServiceAccount" {
		return nil
	}
	return r.Settings.ServiceAccountFixes(r.Key.Name, ref.Name)
}
