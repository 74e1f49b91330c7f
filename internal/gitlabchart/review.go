package gitlabchart

import (
	"fmt"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// review is the state of one call of Check, and the argument of every check. It holds the parts of the Input, and
// caches the results that several checks need.
type review struct {
	// Revision is the chart, values and rendered objects under review.
	Revision
	// Installer describes the tool that installs the revision, and who reads the findings.
	Installer

	Surroundings Surroundings
	Previous     Previous
	Files        *binding.Files

	// userValues returns the values that the user has set, as opposed to defaults. It is computed on first use.
	userValues func() settings.Choices
	// routes returns the routes among the rendered objects. It is computed on first use.
	routes func() Routes
}

// newReview returns the review of the input's current revision.
func newReview(input Input) *review {
	base := review{
		Installer:    input.Installer,
		Surroundings: input.Surroundings.withDefaults(),
		Previous:     input.Previous.withDefaults(),
		Files:        input.Files,
	}
	return base.withRevision(input.Current)
}

// withRevision returns a copy of the review for another revision. A check uses it to ask the same question about the
// release before the change.
func (r *review) withRevision(revision Revision) *review {
	copied := *r
	copied.Revision = revision
	copied.userValues = sync.OnceValue(revision.Settings.Choices)
	copied.routes = sync.OnceValue(revision.Routes)
	return &copied
}

// originOf returns the field or file that sets a chart value, such as "global.psql.host".
func (r *review) originOf(path string) values.Origin {
	return r.Settings.Effective().Origin(r.Settings.PathOf(path))
}

// firstUserOrigin returns the origin of the first of the chart values that the user has set, so that a finding can
// point to it. It returns the zero Origin if the user has set none of them.
func (r *review) firstUserOrigin(paths ...string) values.Origin {
	origin, _ := r.userValues().FirstSet(paths...)
	return origin
}

// isSetByUser reports whether the user has set a chart value.
func (r *review) isSetByUser(path string) bool {
	_, isSet := r.userValues().FirstSet(path)
	return isSet
}

// isDisabledByUser reports whether the user has set a chart value to false. A default of false does not count.
func (r *review) isDisabledByUser(path string) bool {
	value, _ := r.Settings.Written(path)
	return r.isSetByUser(path) && value == false
}

// isDisabledOnPurpose is like isDisabledByUser, except that a false from a copy of the chart's defaults does not count.
// A check that refuses a change uses it, so that such a copy does not pass by accident.
func (r *review) isDisabledOnPurpose(path string) bool {
	return r.isDisabledByUser(path) && !r.userValues().MayBeCopied(path, false)
}

// isNamedByUser reports whether the user's values contain the name of an object. If they do not, the chart has made
// up the name.
func (r *review) isNamedByUser(name string) bool {
	_, isNamed := r.userValues().FindMention(name)
	return isNamed
}

// canShowNames reports whether a message may name rendered objects. A chart can build a name from any value, so the
// name could reveal a value to a reader who has no access to it.
func (r *review) canShowNames() bool {
	return r.Audience == FileOwner || !r.HasHiddenValues
}

// describeObject returns `Gateway "shared"` for a message, or "a Gateway" if the name must not be shown.
func (r *review) describeObject(kind, name string) string {
	if !r.canShowNames() {
		return "a " + kind
	}

	if r.Audience == FileOwner {
		// Secret values are masked even for the owner of the files.
		secrets := r.Effective.ForOwner().Secrets(r.Key.Name, r.Key.Namespace)
		name = secrets.Clean(name)
	}
	return fmt.Sprintf("%s %q", kind, name)
}

// notCompared returns the result of a check that could not read the previous release, and must not pass silently.
func notCompared(message string) []finding.Fault {
	return []finding.Fault{{Severity: finding.Warning, Code: finding.NotCompared, Message: message}}
}
