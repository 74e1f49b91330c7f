package crosscheck

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const groupGateway = "gateway.networking.k8s.io"

// parents reports a route that no listener of its Gateway accepts.
func (c *Cluster) parents(n *node) []Problem {
	var out []Problem
	for _, need := range n.needs {
		if n.id.Group != groupGateway || need.Group != groupGateway || need.Kind != "Gateway" ||
			len(out) >= maxProblems {
			continue
		}

		parent := item{path: need.Path[:len(need.Path)-1]}
		parent.fields, _ = n.at(parent.path...).(map[string]any)
		gateways := c.written(need.ID)
		var listeners []item
		for _, gateway := range gateways {
			listeners = append(listeners, gateway.items("spec", "listeners")...)
		}

		if len(listeners) == 0 || values.AnyString(parent.fields, unknown) {
			continue
		}
		if p, refused := c.attach(n, parent, gateways[0], listeners); refused {
			p.Code, p.Subject, p.Other = finding.RouteNotAccepted, need.String()+" "+parent.text(
				"sectionName",
			), gateways[0].Unstructured
			p.Rule += ", so the route is not attached"
			out = append(out, p)
		}
	}

	return out
}

// attach narrows the listeners as a controller does, and says which condition leaves none.
func (c *Cluster) attach(route *node, parent item, gateway *node, listeners []item) (Problem, bool) {
	var before []item
	none := func(accepts func(item) bool) bool {
		before, listeners = listeners, slices.DeleteFunc(slices.Clone(listeners), func(l item) bool {
			return !accepts(l)
		})
		return len(listeners) == 0
	}
	texts := func(field string) []string {
		out := make([]string, len(before))
		for i, l := range before {
			out[i] = l.text(field)
		}
		return out
	}
	for _, pair := range [][3]string{{"sectionName", "name", "listener"}, {"port", "port", "port"}} {
		wanted := parent.text(pair[0])
		if none(func(l item) bool { return wanted == "" || l.text(pair[1]) == wanted || unknown(l.text(pair[1])) }) {
			remedy, suggestion := choose(wanted, texts(pair[1]), "")
			return Problem{
				Path: parent.at(pair[0]),
				Rule: fmt.Sprintf(
					"names %s %s, which %s does not have",
					pair[2],
					quoted([]string{wanted}),
					gateway,
				),
				Remedy:     remedy,
				Suggestion: suggestion,
			}, true
		}
	}

	switch {
	case none(func(l item) bool { return c.allowsNamespace(l, gateway.id.Namespace, route.id.Namespace) }):
		return Problem{
			Path: parent.at("name"),
			Rule: fmt.Sprintf(
				"names %s, whose listeners take no routes from namespace %q",
				gateway,
				route.id.Namespace,
			),
			Remedy: "allow the namespace in allowedRoutes of a listener",
		}, true
	case none(func(l item) bool { return allowsKind(l, route.id.Kind) }):
		return Problem{
			Path:   parent.at("name"),
			Rule:   fmt.Sprintf("names %s, whose listeners take no %s", gateway, route.id.Kind),
			Remedy: "add a listener with a protocol for it",
			Fixes:  []finding.Fix{{Do: "list the kind in allowedRoutes"}},
		}, true
	case none(func(l item) bool { return allowsHosts(l.text("hostname"), route.at("spec", "hostnames")) }):
		return Problem{
			Path:   values.Path{"spec", "hostnames", "0"},
			Rule:   fmt.Sprintf("does not match the hostname of any listener that the route uses at %s", gateway),
			Remedy: "use a name that matches " + quoted(texts("hostname")),
		}, true
	}

	return Problem{}, false
}

func (c *Cluster) allowsNamespace(listener item, own, namespace string) bool {
	const automatic = "kubernetes.io/metadata.name"
	switch cmp.Or(listener.text("allowedRoutes", "namespaces", "from"), "Same") {
	case "Same":
		return own == namespace
	case "Selector":
		s, known := readSelector(listener.fields, true, "allowedRoutes", "namespaces", "selector")
		if !known {
			return true
		}
		declared := c.written(references.NamespaceID(namespace))
		if len(declared) == 0 { // Its labels are not known.
			return cmp.Or(s.labels[automatic], namespace) == namespace
		}
		return slices.ContainsFunc(declared, func(n *node) bool {
			labels := maps.Clone(n.labels)
			labels[automatic] = namespace
			return s.matches(labels)
		})
	}

	return true
}

func allowsKind(listener item, kind string) bool {
	if listed := values.MapsAt(listener.fields, "allowedRoutes", "kinds"); len(listed) > 0 {
		return slices.ContainsFunc(listed, func(allowed map[string]any) bool { return allowed["kind"] == kind })
	}
	switch protocol := listener.text("protocol"); protocol {
	case "HTTP", "HTTPS":
		return kind == "HTTPRoute" || kind == "GRPCRoute"
	case "TLS":
		return kind == "TLSRoute" || kind == "TCPRoute"
	case "TCP", "UDP":
		return kind == protocol+"Route"
	}
	return true
}

func allowsHosts(served string, hostnames any) bool {
	hosts, _ := hostnames.([]any)
	covers := func(wide, narrow string) bool {
		suffix, wildcard := strings.CutPrefix(wide, "*")
		belowWildcard := wildcard && strings.HasSuffix(narrow, suffix)
		return wide == narrow || belowWildcard || unknown(suffix)
	}
	return served == "" || len(hosts) == 0 || slices.ContainsFunc(hosts, func(host any) bool {
		return covers(served, references.Text(host)) || covers(references.Text(host), served)
	})
}

// grants reports a backend or a certificate in another namespace that no ReferenceGrant there permits.
func (c *Cluster) grants(n *node) []Problem {
	// The routes of a service mesh, whose parent is a Service, need no grant.
	ofMesh := slices.ContainsFunc(n.needs, func(need references.Need) bool {
		return need.Kind == "Service" && slices.Contains(need.Path, "parentRefs")
	})
	if n.id.Group != groupGateway || ofMesh || !c.input.Complete {
		return nil
	}

	var out []Problem
	for _, need := range n.needs {
		if need.NamespacePath == nil || need.Namespace == n.id.Namespace || slices.Contains(need.Path, "parentRefs") ||
			unknown(need.Name+need.Namespace) {
			continue
		}

		in := c.in(need.Namespace)
		found := c.index.Find(need.ID)
		permits := func(grant *node) bool { return grant.permits(n.id, need.ID) }
		if len(found) == 0 || in.promised()[n.id.Namespace] ||
			slices.ContainsFunc(in.byKind["ReferenceGrant."+groupGateway], permits) {
			continue
		}

		out = append(out, Problem{
			Code:    finding.RouteNotAccepted,
			Path:    need.NamespacePath,
			Subject: need.String(),
			Other:   found[0].By,
			Gap: c.input.Gaps.First(func(g *references.Gap) bool {
				mayGrant := !g.IsRelease() || g.Mentions[n.id.Namespace]
				return mayGrant && g.MayCoverNamespace(need.Namespace)
			}),
			Rule: fmt.Sprintf(
				"is %q, where no ReferenceGrant permits the use of %s %q, so %s",
				need.Namespace,
				need.Kind,
				need.Name,
				need.Effect,
			),
			Remedy: fmt.Sprintf("add a ReferenceGrant there, from the %ss of namespace %q", n.id.Kind, n.id.Namespace),
		})
	}

	return out
}

func (n *node) permits(from, to object.ID) bool {
	fromFits := func(i item) bool {
		return i.text("kind") == from.Kind && i.text("group") == from.Group && i.text("namespace") == from.Namespace
	}
	toFits := func(i item) bool { return i.text("kind") == to.Kind && cmp.Or(i.text("name"), to.Name) == to.Name }
	return values.AnyString(n.at("spec"), unknown) ||
		(slices.ContainsFunc(n.items("spec", "from"), fromFits) && slices.ContainsFunc(n.items("spec", "to"), toFits))
}
