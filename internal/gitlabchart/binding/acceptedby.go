package binding

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// AnnotationAccept lets a user confirm a change that is refused because it would separate GitLab from its data.
// Its value is a list of entries of the form KIND.DIGEST, such as "rails-keys.4c5af47d". The digest covers the old
// and the new location of the data, so an entry that stays in Git does not accept a different move later.
const AnnotationAccept = "operator.gitlab.com/accept-data-change"

// FlagAccept is the flag of "portcullis helm" that takes the same entries as AnnotationAccept.
const FlagAccept = "accept-data-change"

// acceptDigestLength is the number of hexadecimal digits in the digest of an entry.
const acceptDigestLength = 8

// wellFormedEntry matches an entry of AnnotationAccept, such as "bucket.4c5af47d".
// It keeps other text, such as "$(reboot)", out of advice that users paste into a shell or a manifest.
var wellFormedEntry = regexp.MustCompile(`^[a-z0-9.-]+$`)

// AcceptedBy is the way in which a user accepts a refused change.
type AcceptedBy int

const (
	// ByAnnotation means that the user adds AnnotationAccept to the resource that installs GitLab.
	ByAnnotation AcceptedBy = iota
	// ByFlag means that the user passes FlagAccept, because a plain Helm release has no resource to annotate.
	ByFlag
)

// Entries splits the value of AnnotationAccept at commas, spaces and line breaks.
func Entries(annotation string) []string {
	return strings.FieldsFunc(annotation, func(r rune) bool { return r == ',' || r == ' ' || r == '\n' })
}

// WithEntry returns a value of AnnotationAccept with one more entry. Advice must print this whole value, because a user
// who copies it overwrites the annotation. A full entry replaces its short form: "bucket.4c5af47d" replaces "bucket".
func WithEntry(annotation, entry string) string {
	shortForm, _, _ := strings.Cut(entry, ".")
	others := slices.DeleteFunc(Entries(annotation), func(other string) bool {
		return other == entry || other == shortForm || !wellFormedEntry.MatchString(other)
	})
	return strings.Join(append(others, entry), ",")
}

// acceptEntryFor returns the entry that accepts all refused changes of a kind.
// Users keep these entries in their repositories, so the hashed text must never change.
func acceptEntryFor(changes []Change, kind Kind) string {
	// The wordings compile many regular expressions, which only a refused change needs.
	loadWordings := sync.OnceValue(releasedWordings)

	var text strings.Builder
	for _, change := range changes {
		if change.Kind != kind || !change.Refused {
			continue
		}

		from := loadWordings().describe(change.From)
		to := loadWordings().describe(change.To)
		fmt.Fprintf(&text, "%q %q %q\n", change.releasedName(), from, to)
	}

	return entryWithDigest(kind, text.String())
}

func entryWithDigest(kind Kind, description string) string {
	return string(kind) + "." + finding.Digest(description)[:acceptDigestLength]
}

// AcceptanceOf returns how the user accepts a refused change that moves no binding, and whether the user has done so.
// The description tells the change from others of its kind. The condition introduces the advice.
func (c Context) AcceptanceOf(kind Kind, description, condition string) (fix finding.Fix, isAccepted bool) {
	entry := entryWithDigest(kind, description)
	return c.acceptFix(condition, "", kind, entry), c.isAccepted(kind, entry)
}

// Fix tells the user how to add an entry to the current value of AnnotationAccept.
// The condition introduces the advice, as in "to keep the change".
func (by AcceptedBy) Fix(condition, annotation, entry string) finding.Fix {
	value := WithEntry(annotation, entry)
	if by == ByFlag {
		return finding.Fix{When: condition, Do: "run this check with", Copy: "--" + FlagAccept + "=" + value}
	}
	return finding.Fix{When: condition, Do: "add the annotation", Copy: AnnotationAccept + ": " + value}
}
