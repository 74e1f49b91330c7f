package crosscheck

import (
	"fmt"
	"maps"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// amounts are quantities by resource.
type amounts map[string]resource.Quantity

// maxQuantity bounds the text of a quantity and its exponent: comparing 1e999999999 with another takes minutes.
const maxQuantity = 24

// readAmounts leaves out what is not a quantity.
func readAmounts(value any) amounts {
	table, _ := value.(map[string]any)
	out := make(amounts, len(table))
	for name, written := range table {
		if text := references.Text(written); len(text) <= maxQuantity && !longExponent.MatchString(text) {
			if quantity, err := resource.ParseQuantity(text); err == nil {
				out[name] = quantity
			}
		}
	}
	return out
}

var longExponent = regexp.MustCompile(`[eE][+-]?\d{3}`)

// orElse adds the amounts of others that are not set yet.
func (a amounts) orElse(others ...amounts) amounts {
	for _, other := range others {
		for name, quantity := range other {
			if _, set := a[name]; !set {
				a[name] = quantity
			}
		}
	}
	return a
}

func (a amounts) add(name string, quantity resource.Quantity, times int) {
	sum := a[name].DeepCopy()
	part := quantity.DeepCopy()
	part.Mul(int64(times))
	sum.Add(part)
	a[name] = sum
}

func (a amounts) text(name string) string { return new(a[name]).String() }

// exceeds reports whether both have a resource, and this has more of it.
func (a amounts) exceeds(other amounts, name string) bool {
	mine, set := a[name]
	theirs, limited := other[name]
	return set && limited && new(mine.DeepCopy()).Cmp(theirs.DeepCopy()) > 0
}

// sized is a container, a pod or a claim with its resources as admission sees them.
type sized struct {
	// kind is the type that a LimitRange calls it, and path leads to its resources.
	kind, name       string
	path             values.Path
	requests, limits amounts
	// temporary marks an init container that ends before the others start.
	temporary bool
}

// maxRanges bounds the LimitRanges and quotas of one namespace, and their items, that are applied.
const maxRanges = 16

// rulesOf returns the objects of a kind that govern the namespace of an object.
func (c *Cluster) rulesOf(n *node, kind string) []*node {
	all := c.in(n.id.Namespace).byKind[kind]
	return slices.DeleteFunc(slices.Clone(all[:min(len(all), maxRanges)]), func(rule *node) bool {
		return rule.Scope != n.Scope
	})
}

// containers returns those of a pod with the defaults of Kubernetes and of the LimitRanges, and
// nothing if an amount is not known.
func (c *Cluster) containers(n *node) []sized {
	defaultRequests := amounts{}
	defaultLimits := amounts{}
	for _, limitRange := range c.rulesOf(n, "LimitRange") {
		if values.AnyString(limitRange.at("spec"), unknown) {
			return nil
		}
		for _, limit := range limitRange.items("spec", "limits") {
			if limit.text("type") == "Container" {
				limits := readAmounts(limit.fields["default"]).orElse(readAmounts(limit.fields["max"]))
				defaultLimits.orElse(limits)
				defaultRequests.orElse(
					readAmounts(limit.fields["defaultRequest"]),
					limits,
					readAmounts(limit.fields["min"]),
				)
			}
		}
	}

	var out []sized
	for _, container := range n.pod.Containers() {
		written := container.Spec["resources"]
		if values.AnyString(written, unknown) || n.pod.Spec["resources"] != nil {
			return nil
		}
		limits := readAmounts(values.At(written, "limits"))
		out = append(out, sized{
			kind:      "Container",
			name:      fmt.Sprintf("container %q", values.StringAt(container.Spec, "name")),
			path:      append(container.Path, "resources"),
			requests:  readAmounts(values.At(written, "requests")).orElse(limits, defaultRequests),
			limits:    limits.orElse(defaultLimits),
			temporary: container.Init && container.Spec["restartPolicy"] != "Always",
		})
	}

	return out
}

// podOf adds up containers. Each temporary one counts by itself.
func podOf(containers []sized) sized {
	pod := sized{kind: "Pod", name: "the pod", path: containers[0].path, requests: amounts{}, limits: amounts{}}
	for _, temporary := range []bool{false, true} {
		for _, container := range containers {
			for _, pair := range [][2]amounts{{pod.requests, container.requests}, {pod.limits, container.limits}} {
				for name, quantity := range pair[1] {
					switch _, set := pair[0][name]; {
					case container.temporary != temporary:
					case !temporary:
						pair[0].add(name, quantity, 1)
					case !set, pair[1].exceeds(pair[0], name):
						pair[0][name] = quantity
					}
				}
			}
		}
	}

	return pod
}

// claimsOf returns a claim itself, or the templates of a StatefulSet.
func claimsOf(n *node) []sized {
	var paths []values.Path
	if n.is("PersistentVolumeClaim") {
		paths = append(paths, values.Path{"spec", "resources"})
	}

	for _, template := range n.items("spec", "volumeClaimTemplates") {
		if n.is("StatefulSet.apps") {
			paths = append(paths, template.at("spec", "resources"))
		}
	}

	out := make([]sized, len(paths))
	for i, path := range paths {
		out[i] = sized{
			kind:     "PersistentVolumeClaim",
			name:     "the claim",
			path:     path,
			requests: readAmounts(values.At(n.at(path...), "requests")),
		}
	}

	return out
}

// limitRanges reports pods and claims that a LimitRange of their namespace refuses.
func (c *Cluster) limitRanges(n *node) []Problem {
	ranges := c.rulesOf(n, "LimitRange")
	if len(ranges) == 0 {
		return nil
	}

	parts := c.containers(n)
	if len(parts) > 0 {
		parts = append(parts, podOf(parts))
	}

	var out []Problem
	for _, part := range slices.Concat(parts, claimsOf(n)) {
		for _, limitRange := range ranges {
			limits := limitRange.items("spec", "limits")
			for _, limit := range limits[:min(len(limits), maxRanges)] {
				if p, broken := part.against(limit, n); broken && limit.text("type") == part.kind {
					p.Code = finding.QuotaViolated
					p.Subject = limitRange.id.Name + " " + part.name
					p.Other = limitRange.Unstructured
					p.Rule = fmt.Sprintf("%s of %s, so %s is refused", p.Rule, limitRange, part.name)
					out = append(out, p)
				}
			}
		}
	}

	return out
}

// against returns the first bound of an item of a LimitRange that is broken.
func (s sized) against(limit item, n *node) (Problem, bool) {
	least := readAmounts(limit.fields["min"])
	most := readAmounts(limit.fields["max"])
	ratios := readAmounts(limit.fields["maxLimitRequestRatio"])
	at := func(field, name string) values.Path { return slices.Concat(s.path, []string{field, name}) }
	for _, name := range slices.Sorted(maps.Keys(amounts{}.orElse(s.requests, s.limits))) {
		request := s.requests[name]
		bound := s.limits[name]
		ratio, hasRatio := ratios[name]
		switch {
		case s.limits.exceeds(most, name):
			return Problem{
				Path:   at("limits", name),
				Rule:   "gives " + s.limits.text(name) + ", above the maximum " + most.text(name),
				Remedy: "lower it",
			}, true
		case s.requests.exceeds(most, name):
			return Problem{
				Path:   at("requests", name),
				Rule:   "gives " + s.requests.text(name) + ", above the maximum " + most.text(name),
				Remedy: "lower it",
			}, true
		case least.exceeds(s.requests, name):
			return Problem{
				Path:   at("requests", name),
				Rule:   "gives " + s.requests.text(name) + ", below the minimum " + least.text(name),
				Remedy: "raise it",
			}, true
		case s.kind == "Container" && s.requests.exceeds(s.limits, name) && n.at(at("limits", name)...) == nil:
			return Problem{
				Path:   at("requests", name),
				Rule:   "gives " + s.requests.text(name) + ", above the default limit " + s.limits.text(name),
				Remedy: "set a limit too",
			}, true
		case hasRatio && float64(bound.MilliValue())*1000 > float64(request.MilliValue())*float64(ratio.MilliValue()):
			return Problem{
				Path:   at("limits", name),
				Rule:   "is more than " + ratios.text(name) + " times the request, the maxLimitRequestRatio",
				Remedy: "raise the request or lower the limit",
			}, true
		}
	}

	return Problem{}, false
}
