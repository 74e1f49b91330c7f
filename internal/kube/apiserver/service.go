package apiserver

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	serviceapi "k8s.io/kubernetes/pkg/api/service"
	"k8s.io/kubernetes/pkg/apis/core"
)

// The API server allocates the cluster IPs and node ports of a Service in its storage layer, which needs a cluster.
// This file emulates as much of that layer as validation depends on.

// The default range of the API server's flag --service-node-port-range.
const (
	firstNodePort = 30000
	lastNodePort  = 32767
)

const (
	maxPort = 65535

	// exampleClusterIP stands for an allocated address whose real value is unknown.
	exampleClusterIP = "10.0.0.1"

	// maxMistakenNodePorts is how many node ports of a Service outside the default range look like a mistake, as 80
	// and 443 do. More such ports suggest that the cluster has another range.
	maxMistakenNodePorts = 2
)

// fillAllocatedFields sets the fields that validation requires and that the storage layer would have set.
func fillAllocatedFields(service *core.Service) {
	spec := &service.Spec
	if spec.ClusterIP != "" && len(spec.ClusterIPs) == 0 {
		spec.ClusterIPs = []string{spec.ClusterIP}
	}
	if serviceapi.NeedsHealthCheck(service) && spec.HealthCheckNodePort == 0 {
		spec.HealthCheckNodePort = lastNodePort // Any valid port will do.
	}
}

// keepAllocations carries the allocated addresses and ports over an update, and modifies both Services.
// A value that only the update names may be the allocated value, so it counts as unchanged.
func keepAllocations(old, updated *core.Service) {
	before := &old.Spec
	after := &updated.Spec

	if before.Type != core.ServiceTypeExternalName && after.Type != core.ServiceTypeExternalName {
		keepClusterIPs(before, after)
	}
	if serviceapi.NeedsHealthCheck(old) && serviceapi.NeedsHealthCheck(updated) {
		before.HealthCheckNodePort = cmp.Or(before.HealthCheckNodePort, after.HealthCheckNodePort)
		after.HealthCheckNodePort = cmp.Or(after.HealthCheckNodePort, before.HealthCheckNodePort)
	}

	fillAllocatedFields(old)
	fillAllocatedFields(updated)
}

func keepClusterIPs(before, after *core.ServiceSpec) {
	switch {
	case before.ClusterIP == "" && after.ClusterIP == core.ClusterIPNone:
		// The existing Service was allocated an address, so making it headless is a change.
		before.ClusterIP = exampleClusterIP
	case before.ClusterIP == "":
		before.ClusterIP = after.ClusterIP
	case after.ClusterIP == "":
		after.ClusterIP = before.ClusterIP
	}

	if before.ClusterIP == after.ClusterIP && len(after.ClusterIPs) == 0 {
		after.ClusterIPs = slices.Clone(before.ClusterIPs)
	}
	if len(after.IPFamilies) == 0 {
		after.IPFamilies = slices.Clone(before.IPFamilies)
	}
	if after.IPFamilyPolicy == nil {
		after.IPFamilyPolicy = before.IPFamilyPolicy
	}
}

// nodePortViolations reports the node ports of a Service that the port allocator refuses by default.
// The result is nil for other kinds.
func nodePortViolations(obj runtime.Object) []Violation {
	service, ok := obj.(*core.Service)
	if !ok {
		return nil
	}
	if service.Spec.Type != core.ServiceTypeNodePort && service.Spec.Type != core.ServiceTypeLoadBalancer {
		return nil
	}

	var violations []Violation
	for i, port := range service.Spec.Ports {
		inDefaultRange := port.NodePort >= firstNodePort && port.NodePort <= lastNodePort
		if port.NodePort == 0 || inDefaultRange {
			continue
		}

		reach := ByConfiguration
		if port.NodePort < 0 || port.NodePort > maxPort {
			reach = Everywhere // No configured range can contain this port.
		}
		path := field.NewPath("spec", "ports").Index(i).Child("nodePort")
		err := field.Invalid(path, port.NodePort, "must be in the node port range, 30000-32767 by default")
		violations = append(violations, Violation{Err: err, Reach: reach})
	}

	if len(violations) > maxMistakenNodePorts {
		return slices.DeleteFunc(violations, func(v Violation) bool { return v.Reach == ByConfiguration })
	}
	return violations
}
