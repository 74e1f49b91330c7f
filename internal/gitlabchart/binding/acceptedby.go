package binding

// FlagAccept is the flag of "portcullis helm" that takes the entries of AnnotationAccept.
const FlagAccept = "accept-data-change"

// AcceptedBy is the way in which a user accepts a refused change.
type AcceptedBy int

// A resource gets AnnotationAccept. A plain Helm release has no resource, so its check gets FlagAccept.
const (
	ByAnnotation AcceptedBy = iota
	ByFlag
)

// advice says how to accept one entry.
func (by AcceptedBy) advice(entry string) string {
	if by == ByFlag {
		return "run this check with --" + FlagAccept + "=" + entry
	}
	return "add the annotation " + AnnotationAccept + ": " + entry
}
