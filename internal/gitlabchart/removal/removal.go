// Package removal finds the servers that a change of a release takes away. The gate asks whether
// pods are still told to use one, and the Jobs before an upgrade whether a Secret names one.
package removal

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// Server is a Service that a change deletes, or leaves without pods.
type Server struct {
	Service *unstructured.Unstructured
	// Workloads are those that it selected.
	Workloads []*unstructured.Unstructured
}

// Servers compares the objects of a release, rendered or live, with those that replace them. The
// result is sorted by name.
func Servers(before, after []*unstructured.Unstructured) []Server {
	remaining := slices.Clone(after)
	for _, u := range before {
		if object.Kept(u) && find(after, u) == nil {
			remaining = append(remaining, u)
		}
	}

	var out []Server
	for _, service := range before {
		if service.GetKind() != "Service" || service.GetDeletionTimestamp() != nil {
			continue
		}
		server := Server{service, selected(service, before)}
		next := find(remaining, service)
		// Another selector may be for pods outside the release.
		emptied := next != nil && len(server.Workloads) > 0 && maps.Equal(selector(service), selector(next)) &&
			len(selected(next, remaining)) == 0
		if next == nil || emptied {
			out = append(out, server)
		}
	}

	slices.SortFunc(out, func(a, b Server) int { return strings.Compare(a.Service.GetName(), b.Service.GetName()) })
	return out
}

// IsMinIO reports whether it is the object store of the charts before 10.
func (s Server) IsMinIO() bool { return selector(s.Service)["app"] == "minio" }

func find(objects []*unstructured.Unstructured, like *unstructured.Unstructured) *unstructured.Unstructured {
	for _, u := range objects {
		if u.GetKind() == like.GetKind() && u.GetName() == like.GetName() {
			return u
		}
	}
	return nil
}

func selector(service *unstructured.Unstructured) map[string]string {
	found, _, _ := unstructured.NestedStringMap(service.Object, "spec", "selector")
	return found
}

func selected(service *unstructured.Unstructured, objects []*unstructured.Unstructured) []*unstructured.Unstructured {
	wanted := selector(service)
	var out []*unstructured.Unstructured
	for _, u := range objects {
		if len(wanted) == 0 || !slices.Contains([]string{"Deployment", "StatefulSet", "DaemonSet"}, u.GetKind()) {
			continue
		}
		// Only the wanted labels are read: a chart may leave another one null.
		template, _, _ := unstructured.NestedFieldNoCopy(u.Object, "spec", "template", "metadata", "labels")
		written, _ := template.(map[string]any)
		has := map[string]string{}
		for name := range wanted {
			has[name], _ = written[name].(string)
		}
		if maps.Equal(has, wanted) {
			out = append(out, u)
		}
	}

	return out
}
