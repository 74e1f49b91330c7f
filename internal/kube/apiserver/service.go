package apiserver

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	serviceapi "k8s.io/kubernetes/pkg/api/service"
	"k8s.io/kubernetes/pkg/apis/core"
)

// The default of --service-node-port-range.
const firstNodePort, lastNodePort = 30000, 32767

// allocate fills in what the server's storage of Services sets before validation, which requires it.
func allocate(service *core.Service) {
	spec := &service.Spec
	if spec.ClusterIP != "" && len(spec.ClusterIPs) == 0 {
		spec.ClusterIPs = []string{spec.ClusterIP}
	}
	if serviceapi.NeedsHealthCheck(service) {
		spec.HealthCheckNodePort = cmp.Or(spec.HealthCheckNodePort, lastNodePort)
	}
}

// keepAllocations carries addresses and ports over an update. One that only the update names may be the one that was
// allocated, so it counts as unchanged.
func keepAllocations(old, updated *core.Service) {
	before := &old.Spec
	after := &updated.Spec
	if before.Type != core.ServiceTypeExternalName && after.Type != core.ServiceTypeExternalName {
		if before.ClusterIP == "" && after.ClusterIP == core.ClusterIPNone {
			before.ClusterIP = "10.0.0.1"
		}
		before.ClusterIP, after.ClusterIP = cmp.Or(
			before.ClusterIP,
			after.ClusterIP,
		), cmp.Or(
			after.ClusterIP,
			before.ClusterIP,
		)
		if before.ClusterIP == after.ClusterIP && len(after.ClusterIPs) == 0 {
			after.ClusterIPs = slices.Clone(before.ClusterIPs)
		}
		if len(after.IPFamilies) == 0 {
			after.IPFamilies = slices.Clone(before.IPFamilies)
		}
		after.IPFamilyPolicy = cmp.Or(after.IPFamilyPolicy, before.IPFamilyPolicy)
	}
	if serviceapi.NeedsHealthCheck(old) && serviceapi.NeedsHealthCheck(updated) {
		before.HealthCheckNodePort = cmp.Or(before.HealthCheckNodePort, after.HealthCheckNodePort)
		after.HealthCheckNodePort = cmp.Or(after.HealthCheckNodePort, before.HealthCheckNodePort)
	}

	allocate(old)
	allocate(updated)
}

// maxNodePortSlips is how many node ports of a Service outside the default range are taken for a
// mistake, as 80 and 443 are. More of them show that the cluster has another range.
const maxNodePortSlips = 2

// nodePortViolations stands in for the port allocator.
func nodePortViolations(obj runtime.Object) []Violation {
	service, ok := obj.(*core.Service)
	if !ok || (service.Spec.Type != core.ServiceTypeNodePort && service.Spec.Type != core.ServiceTypeLoadBalancer) {
		return nil
	}

	var out []Violation
	for i, port := range service.Spec.Ports {
		if n := port.NodePort; n != 0 && (n < firstNodePort || n > lastNodePort) {
			v := Violation{
				Reach: ByConfiguration,
				Err: field.Invalid(field.NewPath("spec", "ports").Index(i).Child("nodePort"), n,
					"must be in the node port range, 30000-32767 by default"),
			}
			if n < 0 || n > 65535 {
				v.Reach = Everywhere
			}
			out = append(out, v)
		}
	}

	if len(out) > maxNodePortSlips {
		return slices.DeleteFunc(out, func(v Violation) bool { return v.Reach == ByConfiguration })
	}

	return out
}
