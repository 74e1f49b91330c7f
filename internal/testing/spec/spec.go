// Package spec adds to Ginkgo what the suites need: trials that run side by side, short runs, and skips that go test
// knows of.
package spec

import (
	"flag"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/onsi/ginkgo/v2"
	"github.com/onsi/ginkgo/v2/types"
)

// lanes is how many trials run at once. A trial mostly waits for the API server, which also uses less processor time
// per call when it does not go to sleep between two.
const lanes = 8

// SideBySide runs a trial for each input, several at once. After a failure it names the input and starts no further
// trial.
func SideBySide[T any](inputs []T, trial func(T)) {
	var next atomic.Int64
	var failed atomic.Bool
	run := func(input T) {
		passed := false // A failed assertion panics, which leaves this false.
		defer func() {
			if !passed {
				failed.Store(true)
				ginkgo.GinkgoWriter.Printf("the trial of %+v failed\n", input)
			}
		}()
		trial(input)
		passed = true
	}

	var all sync.WaitGroup
	for range lanes {
		all.Go(func() {
			defer ginkgo.GinkgoRecover()
			for !failed.Load() {
				index := int(next.Add(1)) - 1
				if index >= len(inputs) {
					return
				}
				run(inputs[index])
			}
		})
	}

	all.Wait()
}

// Configuration is ginkgo.GinkgoConfiguration. With go test -short, it leaves out the specs that have the label slow.
func Configuration() (types.SuiteConfig, types.ReporterConfig) {
	suite, reporter := ginkgo.GinkgoConfiguration()
	if !hasGinkgoTimeout() {
		suite.Timeout = 0 // The default would end the suite after an hour, whatever -timeout go test has.
	}
	if testing.Short() && suite.LabelFilter == "" {
		suite.LabelFilter = "!slow"
	}
	return suite, reporter
}

// hasGinkgoTimeout reports whether -ginkgo.timeout is given. The command ginkgo passes it in place of go test's limit.
func hasGinkgoTimeout() bool {
	isGiven := false
	flag.Visit(func(given *flag.Flag) {
		if given.Name == "ginkgo.timeout" {
			isGiven = true
		}
	})
	return isGiven
}

// SlowUnless returns the label slow, except for the few specs of a long series that stand for it in a short run.
func SlowUnless(short bool) ginkgo.Labels {
	if short {
		return ginkgo.Labels{}
	}
	return ginkgo.Label("slow")
}

// Run is ginkgo.RunSpecs, by default with Configuration. It repeats each call of Skip as a skipped subtest, because go
// test does not see Ginkgo's own skips.
func Run(t *testing.T, description string, configurations ...any) {
	t.Helper()
	if len(configurations) == 0 {
		suite, reporter := Configuration()
		configurations = []any{suite, reporter}
	}

	var reports types.SpecReports
	ginkgo.ReportAfterSuite("skipped specs", func(suite ginkgo.Report) { reports = suite.SpecReports })
	ginkgo.RunSpecs(t, description, configurations...)
	for _, report := range reports.WithState(types.SpecStateSkipped) {
		// A spec that a filter left out has no reason.
		if reason := report.Failure.Message; reason != "" {
			t.Run(report.FullText(), func(t *testing.T) { t.Skip(reason) })
		}
	}
}
