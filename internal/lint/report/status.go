package report

import (
	"io"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// writeStatus prints a list with a Status for each resource, as the API server answers when it is
// applied. Warnings are left out unless the resource fails by them, as the API server sends them
// beside the Status.
func writeStatus(r *report, w io.Writer) error {
	list := struct {
		metav1.TypeMeta `json:",inline"`
		Metadata        struct{}        `json:"metadata"`
		Items           []metav1.Status `json:"items"`
	}{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "List"},
		Items:    []metav1.Status{},
	}
	for _, v := range r.verdicts() {
		if v.state != lint.Skipped || v.failed {
			list.Items = append(list.Items, v.status())
		}
	}

	return WriteJSON(w, list)
}

func (v verdict) status() metav1.Status {
	kind := v.kind
	name := v.name
	status := &metav1.Status{
		Status:  metav1.StatusSuccess,
		Details: &metav1.StatusDetails{Group: kind.Group, Kind: kind.Kind, Name: name},
	}
	if v.failed {
		causes := v.causes()
		faults := make([]finding.Fault, len(causes))
		for i, f := range causes {
			parts := f.explanation
			faults[i] = finding.Fault{
				Code:    f.Code,
				Field:   f.Field,
				StandIn: f.standIn,
				Message: parts.Message,
				Notes:   parts.Notes,
				Fixes:   parts.Fixes,
				Details: parts.Details,
			}
		}

		status = finding.Refusal(kind, name, faults)
	}

	status.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}
	return *status
}
