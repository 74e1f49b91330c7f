package startup

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// leadsTo reports whether a backend in the rules of a route takes a client to a component.
func (n *namespace) leadsTo(rules any, component string) bool {
	table, _ := rules.(map[string]any)
	service := n.one("Service", text(table["name"]))
	if service != nil && table["port"] != nil {
		wanted := table["port"]
		if ofIngress, ok := wanted.(map[string]any); ok {
			wanted = cmp.Or(ofIngress["number"], ofIngress["name"])
		}
		return slices.ContainsFunc(list(at(service.Object, "spec", "ports")), func(port any) bool {
			return isPort(wanted, port, "port") && n.forwards(service, port, component)
		})
	}
	for _, child := range table {
		if n.leadsTo(child, component) {
			return true
		}
	}
	return slices.ContainsFunc(list(rules), func(child any) bool { return n.leadsTo(child, component) })
}

func (n *namespace) hasLoadBalancer(component string) bool {
	return slices.ContainsFunc(n.all("Service"), func(service *unstructured.Unstructured) bool {
		kind := at(service.Object, "spec", "type")
		arrives := slices.ContainsFunc(list(at(service.Object, "spec", "ports")), func(port any) bool { return n.forwards(service, port, component) })
		return arrives && (kind == "LoadBalancer" || kind == "NodePort")
	})
}

// forwards reports whether a port of a Service ends at the process of a component that serves its clients.
func (n *namespace) forwards(service *unstructured.Unstructured, port any, component string) bool {
	target := cmp.Or(at(port, "targetPort"), at(port, "port"))
	for _, workload := range n.all("Deployment") {
		template := at(workload.Object, "spec", "template")
		if !strings.Contains(workload.GetName(), "-"+component) || !selects(at(service.Object, "spec", "selector"), at(template, "metadata", "labels")) {
			continue
		}
		if component != "webservice" && component != "gitlab-shell" {
			return true // The others listen on ports that they do not declare.
		}
		for _, c := range list(at(template, "spec", "containers")) {
			listens := slices.ContainsFunc(list(at(c, "ports")), func(declared any) bool {
				return isPort(target, declared, "containerPort") && !strings.Contains(text(at(declared, "name")), "metrics")
			})
			// Rails answers Git with 403 unless the request comes through Workhorse.
			if listens && (component != "webservice" || strings.Contains(text(at(c, "image")), "workhorse")) {
				return true
			}
		}
	}
	return false
}

func isPort(wanted, port any, numberKey string) bool {
	return fmt.Sprint(wanted) == fmt.Sprint(at(port, numberKey)) || wanted == at(port, "name")
}

func selects(selector, labels any) bool {
	wanted, _ := selector.(map[string]any)
	for key, value := range wanted {
		if at(labels, key) != value {
			return false
		}
	}
	return len(wanted) > 0
}
