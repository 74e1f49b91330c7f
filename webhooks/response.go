package webhooks

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

const (
	// warningBudget is how many characters all warnings of one answer may have; past it the API server cuts each.
	warningBudget = 4096
	// restReserve is kept free for the sentence that counts the warnings left out.
	restReserve = 80
	// warningLength is how long one warning may be, so that a long one leaves room for others.
	warningLength = 1024
)

// refusal answers with a Status of reason Invalid that has a cause for each fault, as the API server's own refusals
// have, so that kubectl prints every one.
func refusal(u *unstructured.Unstructured, verdict finding.Verdict) admission.Response {
	response := admission.Denied("")
	response.Result = finding.Refusal(u.GroupVersionKind().GroupKind(), nameOf(u), verdict.Errors())
	return response
}

// unanswered says that there is no verdict, and why.
func unanswered(code int32, reason metav1.StatusReason, err error) admission.Response {
	response := admission.Errored(code, err)
	response.Result.Status, response.Result.Reason = metav1.StatusFailure, reason
	return response
}

// nameOf is the name of an object as its author knows it: of a generated one, the part that was written.
func nameOf(u *unstructured.Unstructured) string {
	if base := u.GetGenerateName(); base != "" && u.GetName() == base+standIn {
		return base + "*"
	}
	return u.GetName()
}

// warnings returns as many warnings as fit, then how many do not.
func warnings(verdict finding.Verdict) []string {
	// The errors come first, because their refusal says already that a chart is a stand-in.
	errors := verdict.Errors()
	faults := finding.StandInOnce(append(errors, verdict.Warnings()...))[len(errors):]

	var out []string
	left := warningBudget - restReserve
	for i, f := range faults {
		text := oneLine(f.Line())
		size := utf8.RuneCountInString(text)
		if size > left {
			return append(out, unshown(len(faults)-i))
		}
		left -= size
		out = append(out, text)
	}
	return out
}

func unshown(n int) string {
	if n == 1 {
		return "one more warning is not shown: portcullis validate shows them all"
	}
	return fmt.Sprintf("%d more warnings are not shown: portcullis validate shows them all", n)
}

// oneLine makes a text fit into a header: the API server drops a warning with a line break, without a word.
func oneLine(text string) string {
	text = strings.Join(strings.FieldsFunc(strings.ToValidUTF8(text, "?"), func(r rune) bool {
		return unicode.IsControl(r) || unicode.IsSpace(r)
	}), " ")
	if utf8.RuneCountInString(text) > warningLength {
		text = string([]rune(text)[:warningLength-4]) + " ..."
	}
	return text
}
