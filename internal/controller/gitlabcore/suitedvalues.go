package gitlabcore

import (
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// suitedValues identifies the last applied values that a requested chart has accepted.
//
// The status does not say whether a rejection came from the chart, from the cluster or from a later edit, so this is
// kept in memory. After a restart, the first preflight of the applied values finds it again. Until then, or if those
// values are rejected, the edit that ends a rejection is postponed, which the status reports.
//
// A refused dry run counts as the cluster's, although values can cause it too, because a policy gives the same answer
// as an invalid object. The edit that ends such a rejection reaches the running chart.
type suitedValues struct {
	version       string
	writtenDigest string
}

// rememberSuitedValues notes that the requested chart accepts the values, if they are the applied ones.
func (ob observer) rememberSuitedValues(inst instance, inputs plan.Inputs) {
	if !valuesChanged(inst.Core, inputs) {
		ob.suited.Store(inst.UID(), suitedValues{version: inputs.Target, writtenDigest: inputs.WrittenDigest()})
	}
}

// suitsRequestedChart reports whether the requested chart is known to accept the applied values, or the values to
// which an edit goes back. The edit is then not written for that chart.
func (ob observer) suitsRequestedChart(inst instance, inputs plan.Inputs) bool {
	suited := ob.suited.Load(inst.UID())
	if suited.version == "" || suited.version != inputs.Target {
		return false
	}

	areApplied := suited.writtenDigest == inst.Core.Status.WrittenValuesDigest
	return areApplied || suited.writtenDigest == inputs.WrittenDigest()
}
