package apiserver

import (
	"testing"

	"k8s.io/kubernetes/pkg/apis/core"
)

func TestManyNodePortsOutsideTheDefaultRangeShowAnotherRange(t *testing.T) {
	for want, ports := range map[int][]int32{0: {27020, 27021, 27022}, 1: {27020, 27021, 70000}, 2: {80, 443, 30000}} {
		service := &core.Service{Spec: core.ServiceSpec{Type: core.ServiceTypeNodePort}}
		for _, port := range ports {
			service.Spec.Ports = append(service.Spec.Ports, core.ServicePort{NodePort: port})
		}
		if got := nodePortViolations(service); len(got) != want {
			t.Errorf("%v: got %v", ports, got)
		}
	}
}
