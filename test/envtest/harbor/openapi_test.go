package harbor_test

import (
	"net/http"
	"slices"
	"strings"
	"sync"

	. "github.com/onsi/ginkgo/v2"
	"github.com/onsi/ginkgo/v2/types"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/testing/spec"
)

// These hooks keep hack/harbor-openapi.yaml equal to the calls that the operator makes. After a failure, add the
// listed calls to that file, or remove them from it.

// calledOperations names the report entry in which each spec lists its calls.
const calledOperations = "Harbor operations"

// Every spec fails if the operator sends a path, parameter or field that the reference lacks.
var _ = BeforeEach(func() {
	var mu sync.Mutex
	var called, undescribed []string
	api := harborAPI()

	// The spec's Harbor calls this hook of suite_test.go for each request, from its own goroutines.
	inspect = func(r *http.Request) {
		if r.UserAgent() != "portcullis" {
			return // The spec itself sent this request.
		}
		pattern, problems := api.match(r)
		mu.Lock()
		defer mu.Unlock()
		called = append(called, pattern)
		undescribed = append(undescribed, problems...)
	}

	DeferCleanup(func() {
		mu.Lock()
		defer mu.Unlock()
		AddReportEntry(calledOperations, strings.Join(called, "\n"), ReportEntryVisibilityNever)
		Expect(undescribed).To(BeEmpty(), "hack/harbor-openapi.yaml does not describe these")
	})
})

// Specs may run in several processes, so their calls are collected from the report.
var _ = ReportAfterSuite("hack/harbor-openapi.yaml describes no call that we do not make", func(report Report) {
	ranEverySpec := spec.AllTrials() && report.PreRunStats.SpecsThatWillRun == report.PreRunStats.TotalSpecs
	if !report.SuiteSucceeded || !ranEverySpec || usesRealHarbor() {
		return // Only the whole suite makes every call.
	}

	var called []string
	for _, ran := range report.SpecReports.WithLeafNodeType(types.NodeTypeIt) {
		for _, entry := range ran.ReportEntries {
			if entry.Name == calledOperations {
				called = append(called, strings.Split(entry.StringRepresentation(), "\n")...)
			}
		}
	}

	var unused []string
	for pattern := range harborAPI().operations {
		if !slices.Contains(called, pattern) {
			unused = append(unused, pattern)
		}
	}
	Expect(unused).To(BeEmpty(), "hack/harbor-openapi.yaml describes these operations, but no spec calls them")
})
