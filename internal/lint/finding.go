package lint

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// RootValuesUnknown is the reason for skipping a check of a chart that no known release installs.
// Such a chart may be installed from outside the repository, with values that the repository does not show.
const RootValuesUnknown finding.Cause = "values of a root chart not known"

// Finding is an error or a warning at a position in the repository.
// Its text may quote a secret, so it must be printed through a Masker.
type Finding struct {
	repo.Position
	finding.Fault
	// Fingerprint identifies the finding by cluster, resource, release, code, field and object.
	// It stays the same when the file, the line or the wording changes.
	Fingerprint string
	// Topic is equal for findings at one position that report the same problem for different releases.
	Topic string
	// Late is set if the finding reports that a dependency is applied too late.
	Late *LateDependency
	// Involves names the owners and the object that a finding about the order of applying mentions.
	Involves []string
	// StaysWarning prevents the configuration from raising the finding to an error.
	// It is set when nothing is known to apply the affected object.
	StaysWarning bool

	// original is the result of OriginalFault.
	original finding.Fault
}

// LateDependency tells the comparison of two revisions which dependency is applied too late.
type LateDependency struct {
	// Needed is the object that is applied after an object that needs it.
	Needed object.ID
}

// OriginalFault returns the fault as its check reported it. It differs from Fault for a resource that a chart
// renders, whose faults are traced back to the values or templates of that chart.
func (f Finding) OriginalFault() finding.Fault { return f.original }

// Keys returns the paths by which a user can refer to the finding: as a field of the resource, as a chart value,
// or as a field of a rendered object. A finding at spec.values.image.tag also has the key image.tag.
func (f Finding) Keys() []string {
	keys := []string{f.Field, f.Source.Path, f.original.Field, f.original.Source.Path, f.Object.Field}

	// Flux, Argo CD and Kustomize hold inline chart values in these fields.
	for _, valuesField := range []string{".values.", ".valuesObject.", ".valuesInline."} {
		if _, key, ok := strings.Cut(f.original.Field, valuesField); ok {
			keys = append(keys, key)
		}
	}

	return keys
}

// IsAboutUnknownRootValues reports whether the finding only says that a check was skipped for RootValuesUnknown.
func (f Finding) IsAboutUnknownRootValues() bool {
	isSkipNotice := f.Code == finding.RenderSkipped || f.Code == finding.ValuesFileUnused
	return isSkipNotice && f.Unchecked == RootValuesUnknown
}

// IsBlocking reports whether the finding is an error, or says that something was not checked.
func (f Finding) IsBlocking() bool {
	return f.Severity == finding.Error || f.Unchecked != ""
}
