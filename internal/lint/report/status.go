package report

import (
	"io"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// statusList is a Kubernetes List of Status objects.
type statusList struct {
	metav1.TypeMeta `json:",inline"`
	Metadata        struct{}        `json:"metadata"`
	Items           []metav1.Status `json:"items"`
}

// writeStatus prints the "status" format: for each resource, the Status with which the API server would answer
// when it is applied. The API server sends warnings outside the Status, so they appear only if they fail the resource.
func writeStatus(r *report, w io.Writer) error {
	list := statusList{
		APIVersion: "v1", Kind: "List",
		Items: []metav1.Status{},
	}

	for _, outcome := range r.verdicts() {
		if outcome.state == lint.Skipped && !outcome.failed {
			continue
		}

		status := outcome.status()
		status.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}
		list.Items = append(list.Items, *status)
	}

	return WriteJSON(w, list)
}

// status returns a success for a resource that passed, and otherwise a rejection that lists the causes.
func (v verdict) status() *metav1.Status {
	if !v.failed {
		return &metav1.Status{
			Status:  metav1.StatusSuccess,
			Details: &metav1.StatusDetails{Group: v.kind.Group, Kind: v.kind.Kind, Name: v.name},
		}
	}

	// The faults are rebuilt from the masked lines, because the original faults may contain secrets.
	causes := v.causes()
	faults := make([]finding.Fault, len(causes))
	for i, line := range causes {
		faults[i] = finding.Fault{
			Code:    line.Code,
			Field:   line.Field,
			StandIn: line.standIn,
			Message: line.explanation.Message,
			Notes:   line.explanation.Notes,
			Fixes:   line.explanation.Fixes,
			Details: line.explanation.Details,
		}
	}

	return finding.Refusal(v.kind, v.name, faults)
}

// causes returns the findings that explain why a resource failed: its errors or, if it has none,
// the warnings that count under Options.FailOnWarning.
func (v verdict) causes() []Line {
	var errors, warnings []Line
	for _, line := range v.results {
		if line.Severity == finding.Error.String() {
			errors = append(errors, line)
		} else if canFailAsWarning(line.Code) {
			warnings = append(warnings, line)
		}
	}

	if len(errors) > 0 {
		return errors
	}
	return warnings
}
