package pods_test

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/test/pods/startup"
)

// outcome is what admission said about a GitLabCore, and what its pods missed in a simulated start.
type outcome struct {
	// refusals are the errors of admission that keep the pods from being started.
	refusals []string
	// refusedByChart says that the chart does not render valid objects.
	refusedByChart bool
	// findings are those of admission that say that something is missing, each as "field: text".
	findings      []string
	otherWarnings []string
	// failures are what the pods really miss.
	failures []startup.Failure
	// objects are the rendered objects and hooks.
	objects []*unstructured.Unstructured
}

func (result outcome) String() string {
	return fmt.Sprintf("\nrefusals: %q\nfindings of admission: %q\nfailures of the pods: %q\nother warnings: %q",
		result.refusals, result.findings, result.failures, result.otherWarnings)
}

// works reports whether the instance is admitted, and neither admission nor the pods miss anything.
func (result outcome) works() bool {
	return len(result.refusals) == 0 && len(result.findings) == 0 && len(result.failures) == 0
}

// findingsMatchFailures reports whether admission has findings exactly if the pods have failures, and whether
// the findings name each missing Service and Secret.
func (result outcome) findingsMatchFailures() bool {
	findings := strings.Join(result.findings, " ")
	for _, failure := range result.failures {
		name, _, _ := strings.Cut(failure.Name, " ")
		mustBeNamed := failure.Kind == "Service" || failure.Kind == "Secret"
		if mustBeNamed && !strings.Contains(findings, `"`+name+`"`) {
			return false
		}
	}
	return (len(result.failures) > 0) == (len(result.findings) > 0)
}

// expectNoProblem requires an instance that works and gets no warning.
func (result outcome) expectNoProblem(t *testing.T) {
	t.Helper()

	if !result.works() || len(result.otherWarnings) > 0 {
		t.Errorf("want no finding and no failure: %s", result)
	}
}

// expectFailure requires a failure of the pods that contains a text, such as "route to SSH".
func (result outcome) expectFailure(t *testing.T, want string) {
	t.Helper()

	if !strings.Contains(fmt.Sprint(result.failures), want) {
		t.Errorf("want a failure of the pods with %q, got:%s", want, result)
	}
}

// expectFailureAndAdvice requires a failure of the pods, and a finding of admission that contains the advice.
func (result outcome) expectFailureAndAdvice(t *testing.T, failure, advice string) {
	t.Helper()

	result.expectFailure(t, failure)
	if !strings.Contains(fmt.Sprint(result.findings, result.otherWarnings), advice) {
		t.Errorf("want a finding with %q, got:%s", advice, result)
	}
}
