package startup

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// leadsTo reports whether a backend in the rules of a route takes a client to a component.
// It searches at any depth for the name and port of a Service, so it reads Ingresses and Gateway API routes alike.
func (n *namespace) leadsTo(rules any, component string) bool {
	table, _ := rules.(map[string]any)
	service := n.findAny("Service", asString(table["name"]))
	if service != nil && table["port"] != nil {
		wanted := table["port"]
		if ofIngress, ok := wanted.(map[string]any); ok {
			wanted = cmp.Or(ofIngress["number"], ofIngress["name"])
		}
		return slices.ContainsFunc(listAt(service.Object, "spec", "ports"), func(port any) bool {
			return isPort(wanted, port, "port") && n.forwards(service, port, component)
		})
	}

	for _, child := range table {
		if n.leadsTo(child, component) {
			return true
		}
	}
	return slices.ContainsFunc(listAt(rules), func(child any) bool { return n.leadsTo(child, component) })
}

// hasLoadBalancer reports whether a Service exposes a component outside the cluster.
func (n *namespace) hasLoadBalancer(component string) bool {
	return slices.ContainsFunc(n.allOfKind("Service"), func(service *unstructured.Unstructured) bool {
		kind := valueAt(service.Object, "spec", "type")
		if kind != "LoadBalancer" && kind != "NodePort" {
			return false
		}
		return slices.ContainsFunc(listAt(service.Object, "spec", "ports"), func(port any) bool {
			return n.forwards(service, port, component)
		})
	})
}

// forwards reports whether a port of a Service ends at the process of a component that serves its clients.
func (n *namespace) forwards(service *unstructured.Unstructured, port any, component string) bool {
	target := cmp.Or(valueAt(port, "targetPort"), valueAt(port, "port"))
	for _, workload := range n.allOfKind("Deployment") {
		template := valueAt(workload.Object, "spec", "template")
		isComponent := strings.Contains(workload.GetName(), "-"+component)
		isSelected := selects(valueAt(service.Object, "spec", "selector"), valueAt(template, "metadata", "labels"))
		if !isComponent || !isSelected {
			continue
		}
		if component != "webservice" && component != "gitlab-shell" {
			return true // The others listen on ports that they do not declare.
		}

		for _, containerSpec := range listAt(template, "spec", "containers") {
			// Rails answers Git with 403 unless the request comes through Workhorse.
			servesClients := component != "webservice" || strings.Contains(textAt(containerSpec, "image"), "workhorse")
			if servesClients && listensOn(containerSpec, target) {
				return true
			}
		}
	}
	return false
}

// listensOn reports whether a container declares a port, other than for metrics.
func listensOn(containerSpec, target any) bool {
	return slices.ContainsFunc(listAt(containerSpec, "ports"), func(declared any) bool {
		return isPort(target, declared, "containerPort") && !strings.Contains(textAt(declared, "name"), "metrics")
	})
}

// isPort reports whether a number or name refers to a port, which has its number in the field numberKey.
func isPort(wanted, port any, numberKey string) bool {
	return fmt.Sprint(wanted) == fmt.Sprint(valueAt(port, numberKey)) || wanted == valueAt(port, "name")
}

// selects reports whether the selector of a Service matches the labels of a pod. An empty one matches no pod.
func selects(selector, labels any) bool {
	wanted, _ := selector.(map[string]any)
	for key, value := range wanted {
		if valueAt(labels, key) != value {
			return false
		}
	}
	return len(wanted) > 0
}
