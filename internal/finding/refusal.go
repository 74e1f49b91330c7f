package finding

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// unprocessable is the HTTP status code of a refused object.
const unprocessable = 422

// Refusal returns the Status of a refused object, with a cause for each fault as in the API server's own refusals. There must be at
// least one fault.
func Refusal(kind schema.GroupKind, name string, faults []Fault) *metav1.Status {
	causes := make([]metav1.StatusCause, len(faults))
	items := make([]string, len(faults))
	for i, f := range faults {
		// kubectl prints the causes of a single Invalid answer as "FIELD: MESSAGE", and the message of any other.
		text := "[" + string(f.Code) + "]\n" + strings.Join(f.Explanation().Layout(), "\n")
		if i < len(faults)-1 {
			text += "\n"
		} else if FromStandIn(faults) {
			text += "\n\n" + StandInSentence
		}

		field := Escape(f.Field)
		causes[i] = metav1.StatusCause{Type: metav1.CauseType(f.Code), Field: field, Message: text}
		items[i] = "* " + joinNonEmpty(" ", field, text)
	}

	reason, code := answer(faults)
	return &metav1.Status{
		Status:  metav1.StatusFailure,
		Code:    code,
		Reason:  reason,
		Message: fmt.Sprintf("%s %q has %s:\n\n%s", kind.Kind, name, counted(faults), strings.Join(items, "\n")),
		Details: &metav1.StatusDetails{Group: kind.Group, Kind: kind.Kind, Name: name, Causes: causes},
	}
}

// answer is the reason that all faults share, with its HTTP status code.
func answer(faults []Fault) (metav1.StatusReason, int32) {
	codes := map[metav1.StatusReason]int32{
		metav1.StatusReasonUnauthorized: 401, metav1.StatusReasonForbidden: 403, metav1.StatusReasonRequestEntityTooLarge: 413,
	}
	reason := faults[0].Reason
	code, known := codes[reason]
	if !known || slices.ContainsFunc(faults, func(f Fault) bool { return f.Reason != reason }) {
		return metav1.StatusReasonInvalid, unprocessable
	}
	return reason, code
}

// counted says how many faults there are. The last entry of a list that was cut is no fault but their rest, which says
// its own number.
func counted(faults []Fault) string {
	n := len(faults)
	switch {
	case faults[n-1].Code == TooManyFaults:
		return fmt.Sprintf("more than %d errors", n-1)
	case n == 1:
		return "1 error"
	}
	return fmt.Sprintf("%d errors", n)
}
