package binding

import "github.com/portcullis-operator/portcullis/internal/finding"

// FlagAccept is the flag of "portcullis helm" that takes the entries of AnnotationAccept.
const FlagAccept = "accept-data-change"

// AcceptedBy is the way in which a user accepts a refused change.
type AcceptedBy int

// A resource gets AnnotationAccept. A plain Helm release has no resource, so its check gets FlagAccept.
const (
	ByAnnotation AcceptedBy = iota
	ByFlag
)

// fix says how to accept one entry under a condition.
func (by AcceptedBy) fix(when, entry string) finding.Fix {
	if by == ByFlag {
		return finding.Fix{When: when, Do: "run this check with", Copy: "--" + FlagAccept + "=" + entry}
	}
	return finding.Fix{When: when, Do: "add the annotation", Copy: AnnotationAccept + ": " + entry}
}
