package lint

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Finding is a fault with its position. It may quote a secret, so it is printed only through a Masker.
type Finding struct {
	repo.Position
	finding.Fault
	// Fingerprint identifies it by cluster, resource, release, code, field and object. It depends
	// on no file, line or wording.
	Fingerprint string
	// Topic is equal for findings at one position that say the same about different releases.
	Topic string
	// Late is set for an object that comes after one that needs it.
	Late *LateDependency
	// Involves names the owners and the object that the finding of a wrong order speaks of.
	Involves []string
	// StaysWarning says that no configured severity raises it, because nothing is known to apply what it is about.
	StaysWarning bool

	// reported is the fault before it was traced through parent releases.
	reported finding.Fault
}

// LateDependency is what a comparison needs to know of a wrong order.
type LateDependency struct {
	Needed object.ID
}

// OriginalFault returns the fault as its check gave it, before it was traced through parent releases.
func (f Finding) OriginalFault() finding.Fault { return f.reported }

// Keys returns the ways to name what the finding is about: as a field, as a chart value, or as a
// field of a rendered object.
func (f Finding) Keys() []string {
	keys := []string{f.Field, f.Source.Path, f.reported.Field, f.reported.Source.Path, f.Object.Field}
	for _, parent := range []string{".values.", ".valuesObject.", ".valuesInline."} {
		if _, key, ok := strings.Cut(f.reported.Field, parent); ok {
			keys = append(keys, key)
		}
	}
	return keys
}

// RootValuesUnknown is the cause of what is not checked because no known release installs a chart.
const RootValuesUnknown finding.Cause = "values of a root chart not known"

// IsAboutUnknownRootValues reports whether a finding only says that the real values of the chart at the Root
// of its entry are not known.
func (f Finding) IsAboutUnknownRootValues() bool {
	saysNothingElse := f.Code == finding.RenderSkipped || f.Code == finding.ValuesFileUnused
	return saysNothingElse && f.Unchecked == RootValuesUnknown
}

// IsBlocking reports whether the finding is an error, or says that something was not checked.
func (f Finding) IsBlocking() bool { return f.Severity == finding.Error || f.Unchecked != "" }
