package manager_test

import (
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/test/corpus"
)

// door is one of those that answer for a resource.
type door string

const (
	theAPIServer  door = "kubectl apply --dry-run=server"
	theReconciler door = "the reconciler"
	theCommand    door = "portcullis validate"
)

// difference is a reason for which a door answers otherwise than the others, or not at all.
type difference struct {
	door door
	why  string
	// warning is the code of the warnings that differ, if nothing else does.
	warning finding.Code
	// applies says whether an example is one; answer is that of the API server.
	applies func(e corpus.Example, answer error) bool
}

// differences are all there are. Every other example gets one verdict, with the same fields and codes, at all doors.
func differences() []difference {
	return []difference{
		{
			door: theAPIServer, why: "refuses what it cannot decode, such as an unknown field, before any webhook: it names the field and has no code",
			applies: func(_ corpus.Example, answer error) bool { return apierrors.IsBadRequest(answer) },
		},
		{
			door: theAPIServer, why: "checks a GitLabSecrets by the definition alone: it has codes of its own, and the suite crd compares the fields",
			applies: func(e corpus.Example, _ error) bool { return e.Object.GetKind() == v2alpha1.KindGitLabSecrets },
		},
		{
			door: theAPIServer, why: "also warns of a dependency that does not exist, which the cluster alone knows", warning: finding.ReferenceMissing,
			applies: func(e corpus.Example, _ error) bool {
				return slices.ContainsFunc(e.Want.Faults, func(f corpus.Fault) bool { return f.Code == string(finding.ReferenceMissing) })
			},
		},
		{
			door: theReconciler, why: "never meets an object that does not fit its type, since it cannot be stored; a GitLabSecrets has no plan",
			applies: func(e corpus.Example, _ error) bool { return typed(placed(e, e.Object)) == nil },
		},
		{
			door: theCommand, why: "does not know what ran before, so it checks no change",
			applies: func(e corpus.Example, _ error) bool { return e.Old != nil },
		},
	}
}

// differs reports whether a door is known to answer otherwise.
func differs(at door, e corpus.Example, answer error) bool {
	for _, d := range differences() {
		if d.door == at && d.warning == "" && d.applies(e, answer) {
			return true
		}
	}
	return false
}

// common leaves out the warnings that one door alone gives.
func common(warnings []string) []string {
	return slices.DeleteFunc(append([]string{}, warnings...), func(text string) bool {
		return slices.ContainsFunc(differences(), func(d difference) bool {
			return d.warning != "" && strings.HasSuffix(text, " ["+string(d.warning)+"]")
		})
	})
}

// withoutUnknown leaves out unknown fields, which only a strict check refuses.
func withoutUnknown(faults []corpus.Fault) []corpus.Fault {
	var out []corpus.Fault
	for _, f := range faults {
		if f.Code != string(finding.FieldUnknown) {
			out = append(out, f)
		}
	}
	return out
}

var _ = Describe("The corpus", func() {
	It("has at least 150 broken resources, and one for every known difference of the doors", func(ctx SpecContext) {
		count, shown := 0, map[string]bool{}
		for _, examples := range everyExample() {
			count += len(examples)
			for _, e := range examples {
				for _, d := range differences() {
					var answer error
					if e.Want.By == corpus.Strict && !shown[d.why] {
						answer = ask(ctx, e)
					}
					shown[d.why] = shown[d.why] || d.applies(e, answer)
				}
			}
		}
		Expect(count).To(BeNumerically(">=", 150))
		for _, d := range differences() {
			Expect(shown[d.why]).To(BeTrue(), "%s: no example shows that it %s", d.door, d.why)
		}
	})
})
