package main

import (
	"encoding/json"
	"fmt"

	"github.com/onsi/ginkgo/v2/types"
)

// addSpecs counts the JSON report of the command ginkgo, which runs a suite in several processes without go test.
func (r *results) addSpecs(report []byte) error {
	var suites []types.Report
	if err := json.Unmarshal(report, &suites); err != nil {
		return fmt.Errorf("decode Ginkgo's report: %w", err)
	}

	for _, suite := range suites {
		for _, spec := range suite.SpecReports.WithLeafNodeType(types.NodeTypeIt) {
			r.addSpec(spec)
		}

		hasFailedSpec := suite.SpecReports.CountWithState(types.SpecStateFailureStates) > 0
		if !suite.SuiteSucceeded && !hasFailedSpec { // It did not compile, or a process crashed.
			r.failed = append(r.failed, suite.SuitePath)
		}
	}
	return nil
}

func (r *results) addSpec(spec types.SpecReport) {
	reason := spec.Failure.Message

	switch {
	case spec.State == types.SpecStatePassed:
		r.passed++
	case spec.Failed():
		r.failed = append(r.failed, spec.FullText())
	case reason != "": // A spec that a filter left out has no reason.
		r.skipped[reason] = append(r.skipped[reason], spec.FullText())
	}
}
