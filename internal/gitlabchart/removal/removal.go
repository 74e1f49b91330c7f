// Package removal finds the servers that a change takes away from a release, such as the bundled Redis after
// redis.install is set to false. Admission then checks whether pods are still configured to use such a server, and the
// Jobs before an upgrade check whether a Secret names it.
package removal

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// Server is a Service that a change deletes or leaves without pods.
type Server struct {
	// Service is the Service as it was before the change.
	Service *unstructured.Unstructured
	// Workloads are the workloads whose pods the Service selected before the change.
	Workloads []*unstructured.Unstructured
}

// Servers returns the servers that are removed when a release's objects, rendered or live, are replaced by new ones.
// The result is sorted by the name of the Service.
func Servers(before, after []*unstructured.Unstructured) []Server {
	// An object with "helm.sh/resource-policy: keep" stays even if it is no longer rendered.
	remaining := slices.Clone(after)
	for _, obj := range before {
		if object.Kept(obj) && findByKindAndName(after, obj) == nil {
			remaining = append(remaining, obj)
		}
	}

	var removed []Server
	for _, obj := range before {
		if obj.GetKind() != "Service" || obj.GetDeletionTimestamp() != nil {
			continue
		}

		server := Server{Service: obj, Workloads: selectedWorkloads(obj, before)}
		if server.isRemoved(remaining) {
			removed = append(removed, server)
		}
	}

	slices.SortFunc(removed, func(a, b Server) int { return strings.Compare(a.Service.GetName(), b.Service.GetName()) })
	return removed
}

// IsMinIO reports whether the server is MinIO, the object store that charts before version 10 bundle.
func (s Server) IsMinIO() bool {
	return selectorOf(s.Service)["app"] == "minio"
}

// HoldsData reports whether the server stores data for its clients, unlike KAS or an ingress controller.
func (s Server) HoldsData() bool {
	isStatefulSet := func(workload *unstructured.Unstructured) bool { return workload.GetKind() == "StatefulSet" }
	return s.IsMinIO() || slices.ContainsFunc(s.Workloads, isStatefulSet)
}

// isRemoved reports whether the objects that remain after the change lack the server's Service, or all of its pods.
func (s Server) isRemoved(remaining []*unstructured.Unstructured) bool {
	newService := findByKindAndName(remaining, s.Service)
	if newService == nil {
		return true
	}

	// A Service that had no workloads, or that gets another selector, may lead to pods outside the release.
	if len(s.Workloads) == 0 || !maps.Equal(selectorOf(s.Service), selectorOf(newService)) {
		return false
	}
	return len(selectedWorkloads(newService, remaining)) == 0
}

// findByKindAndName returns the object with the same kind and name as wanted, or nil.
func findByKindAndName(
	objects []*unstructured.Unstructured,
	wanted *unstructured.Unstructured,
) *unstructured.Unstructured {
	for _, obj := range objects {
		if obj.GetKind() == wanted.GetKind() && obj.GetName() == wanted.GetName() {
			return obj
		}
	}
	return nil
}

// selectorOf returns a Service's selector, or nil if it is missing or malformed.
func selectorOf(service *unstructured.Unstructured) map[string]string {
	selector, _, _ := unstructured.NestedStringMap(service.Object, "spec", "selector")
	return selector
}

// selectedWorkloads returns the workloads among the objects whose pods a Service selects.
func selectedWorkloads(
	service *unstructured.Unstructured,
	objects []*unstructured.Unstructured,
) []*unstructured.Unstructured {
	selector := selectorOf(service)
	if len(selector) == 0 {
		return nil
	}

	workloadKinds := []string{"Deployment", "StatefulSet", "DaemonSet"}
	var workloads []*unstructured.Unstructured
	for _, obj := range objects {
		if slices.Contains(workloadKinds, obj.GetKind()) && hasPodLabels(obj, selector) {
			workloads = append(workloads, obj)
		}
	}
	return workloads
}

// hasPodLabels reports whether a workload's pod template has all the wanted labels. A malformed template has none.
func hasPodLabels(workload *unstructured.Unstructured, wanted map[string]string) bool {
	// NestedStringMap would fail if the chart leaves an unrelated label null.
	field, _, _ := unstructured.NestedFieldNoCopy(workload.Object, "spec", "template", "metadata", "labels")
	podLabels, _ := field.(map[string]any)

	for name, wantedValue := range wanted {
		if value, _ := podLabels[name].(string); value != wantedValue {
			return false
		}
	}
	return true
}
