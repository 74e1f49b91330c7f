package apiserver

import (
	"testing"

	"k8s.io/kubernetes/pkg/apis/core"
)

// The default range is 30000-32767. Many ports outside it suggest that the cluster has another range.
func TestNodePortsOutsideTheDefaultRangeAreReportedUnlessThereAreMany(t *testing.T) {
	tests := []struct {
		name           string
		nodePorts      []int32
		wantViolations int
	}{
		{
			name:      "accepts three ports outside the range",
			nodePorts: []int32{27020, 27021, 27022},
		},
		{
			name:           "still reports a number that is no port at all",
			nodePorts:      []int32{27020, 27021, 70000},
			wantViolations: 1,
		},
		{
			name:           "reports two ports outside the range",
			nodePorts:      []int32{80, 443, 30000},
			wantViolations: 2,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			service := &core.Service{Spec: core.ServiceSpec{Type: core.ServiceTypeNodePort}}
			for _, port := range tt.nodePorts {
				service.Spec.Ports = append(service.Spec.Ports, core.ServicePort{NodePort: port})
			}

			if got := nodePortViolations(service); len(got) != tt.wantViolations {
				t.Errorf("violations = %v, want %d", got, tt.wantViolations)
			}
		})
	}
}
