package crosscheck

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxPolicies bounds the work for one object. It limits how many LimitRanges, items of a LimitRange and
// ResourceQuotas are checked.
const maxPolicies = 16

// consumer is a container, a pod or a PersistentVolumeClaim, with its resources as admission control sees them.
type consumer struct {
	// limitType is the type of the LimitRange items that apply, such as "Container".
	limitType string
	// description names the consumer in messages, such as "the pod".
	description string
	// path leads to the resources field in the manifest.
	path     values.Path
	requests resourceList
	limits   resourceList
	// initOnly is true for an init container that ends before the other containers start.
	initOnly bool
}

// checkLimitRanges reports the containers, pods and claims of an object that a LimitRange in its namespace refuses.
// A Deployment with such a container is accepted, but its pods are never created.
func (c *Cluster) checkLimitRanges(obj *node) []Problem {
	limitRanges := c.policiesFor(obj, "LimitRange")
	if len(limitRanges) == 0 {
		return nil
	}

	consumers := c.containerResources(obj)
	if len(consumers) > 0 {
		consumers = append(consumers, podResources(consumers))
	}
	consumers = append(consumers, claimResources(obj)...)

	var problems []Problem
	for _, part := range consumers {
		for _, limitRange := range limitRanges {
			problems = append(problems, part.checkLimitRange(obj, limitRange)...)
		}
	}
	return problems
}

// checkLimitRange returns a problem for each item of a LimitRange that the consumer, a part of obj, violates.
func (c consumer) checkLimitRange(obj, limitRange *node) []Problem {
	var problems []Problem
	for _, item := range firstN(limitRange.itemsAt("spec", "limits"), maxPolicies) {
		if item.textAt("type") != c.limitType {
			continue
		}

		if problem, found := c.firstViolation(obj, item); found {
			problem.Code = finding.QuotaViolated
			problem.Subject = limitRange.id.Name + " " + c.description
			problem.Other = limitRange.Unstructured
			problem.Rule = fmt.Sprintf("%s of %s, so %s is refused", problem.Rule, limitRange, c.description)
			problems = append(problems, problem)
		}
	}
	return problems
}

// firstViolation describes the first constraint of a LimitRange item that the consumer violates.
func (c consumer) firstViolation(obj *node, item listItem) (Problem, bool) {
	minimum := parseResourceList(item.fields["min"])
	maximum := parseResourceList(item.fields["max"])
	maxRatios := parseResourceList(item.fields["maxLimitRequestRatio"])

	resourceNames := slices.Concat(c.requests.sortedNames(), c.limits.sortedNames())
	for _, name := range sortedUnique(resourceNames) {
		requestPath := joinPath(c.path, "requests", name)
		limitPath := joinPath(c.path, "limits", name)
		usesDefaultLimit := c.limitType == "Container" && obj.valueAt(limitPath...) == nil

		switch {
		case c.limits.exceeds(maximum, name):
			rule := "gives " + c.limits.format(name) + ", above the maximum " + maximum.format(name)
			return Problem{Path: limitPath, Rule: rule, Remedy: "lower it"}, true
		case c.requests.exceeds(maximum, name):
			rule := "gives " + c.requests.format(name) + ", above the maximum " + maximum.format(name)
			return Problem{Path: requestPath, Rule: rule, Remedy: "lower it"}, true
		case minimum.exceeds(c.requests, name):
			rule := "gives " + c.requests.format(name) + ", below the minimum " + minimum.format(name)
			return Problem{Path: requestPath, Rule: rule, Remedy: "raise it"}, true
		case usesDefaultLimit && c.requests.exceeds(c.limits, name):
			rule := "gives " + c.requests.format(name) + ", above the default limit " + c.limits.format(name)
			return Problem{Path: requestPath, Rule: rule, Remedy: "set a limit too"}, true
		case maxRatios.has(name) && exceedsRatio(c.limits[name], c.requests[name], maxRatios[name]):
			rule := "is more than " + maxRatios.format(name) + " times the request, the maxLimitRequestRatio"
			return Problem{Path: limitPath, Rule: rule, Remedy: "raise the request or lower the limit"}, true
		}
	}

	return Problem{}, false
}

// exceedsRatio reports whether a limit is more than maxRatio times the request.
func exceedsRatio(limit, request, maxRatio resource.Quantity) bool {
	// The product of two values in thousandths is in millionths.
	allowedMicros := float64(request.MilliValue()) * float64(maxRatio.MilliValue())
	limitMicros := float64(limit.MilliValue()) * 1000
	return limitMicros > allowedMicros
}

// policiesFor returns the LimitRanges or the ResourceQuotas that certainly apply to an object.
func (c *Cluster) policiesFor(obj *node, kind string) []*node {
	var policies []*node
	for _, policy := range firstN(c.namespace(obj.id.Namespace).byKind[kind], maxPolicies) {
		if policy.sharesClusterWith(obj) {
			policies = append(policies, policy)
		}
	}
	return policies
}

// containerResources returns the containers of a workload after Kubernetes and the LimitRanges have set defaults.
// It returns nil if a quantity has a placeholder, or if the pod sets pod-level resources.
func (c *Cluster) containerResources(workload *node) []consumer {
	defaultRequests, defaultLimits, known := c.containerDefaults(workload)
	if !known || workload.pod.Spec["resources"] != nil {
		return nil
	}

	var containers []consumer
	for _, container := range workload.pod.Containers() {
		resources := container.Spec["resources"]
		if values.AnyString(resources, hasPlaceholder) {
			return nil
		}

		requests := parseResourceList(values.At(resources, "requests"))
		limits := parseResourceList(values.At(resources, "limits"))

		// A missing request defaults to the container's own limit before any LimitRange applies.
		requests.setDefaults(limits, defaultRequests)
		limits.setDefaults(defaultLimits)

		containers = append(containers, consumer{
			limitType:   "Container",
			description: fmt.Sprintf("container %q", values.StringAt(container.Spec, "name")),
			path:        joinPath(container.Path, "resources"),
			requests:    requests,
			limits:      limits,
			initOnly:    container.Init && container.Spec["restartPolicy"] != "Always",
		})
	}

	return containers
}

// containerDefaults returns the defaults that LimitRanges give to the containers of a workload.
// They are not known if a LimitRange has a placeholder.
func (c *Cluster) containerDefaults(workload *node) (requests, limits resourceList, known bool) {
	requests = resourceList{}
	limits = resourceList{}

	for _, limitRange := range c.policiesFor(workload, "LimitRange") {
		if values.AnyString(limitRange.valueAt("spec"), hasPlaceholder) {
			return nil, nil, false
		}

		for _, item := range limitRange.itemsAt("spec", "limits") {
			if item.textAt("type") != "Container" {
				continue
			}

			defaultLimit := parseResourceList(item.fields["default"])
			defaultRequest := parseResourceList(item.fields["defaultRequest"])
			maximum := parseResourceList(item.fields["max"])
			minimum := parseResourceList(item.fields["min"])

			// The API server fills in the defaults of a LimitRange from its other fields, in this order.
			limits.setDefaults(defaultLimit, maximum)
			requests.setDefaults(defaultRequest, defaultLimit, maximum, minimum)
		}
	}

	return requests, limits, true
}

// podResources returns the effective resources of a pod, which must have at least one container.
func podResources(containers []consumer) consumer {
	pod := consumer{
		limitType:   "Pod",
		description: "the pod",
		path:        containers[0].path,
		requests:    resourceList{},
		limits:      resourceList{},
	}

	for _, container := range containers {
		if !container.initOnly {
			pod.requests.addAll(container.requests)
			pod.limits.addAll(container.limits)
		}
	}

	// Init containers run one at a time, so each matters only if it needs more than that sum.
	for _, container := range containers {
		if container.initOnly {
			pod.requests.raiseTo(container.requests)
			pod.limits.raiseTo(container.limits)
		}
	}

	return pod
}

// claimResources returns the requests of a PersistentVolumeClaim, or of each claim template of a StatefulSet.
func claimResources(obj *node) []consumer {
	var paths []values.Path
	switch {
	case obj.isKind("PersistentVolumeClaim"):
		paths = append(paths, values.Path{"spec", "resources"})
	case obj.isKind("StatefulSet.apps"):
		for _, template := range obj.itemsAt("spec", "volumeClaimTemplates") {
			paths = append(paths, template.pathTo("spec", "resources"))
		}
	}

	claims := make([]consumer, len(paths))
	for i, path := range paths {
		resources := obj.valueAt(path...)
		claims[i] = consumer{
			limitType:   "PersistentVolumeClaim",
			description: "the claim",
			path:        path,
			requests:    parseResourceList(values.At(resources, "requests")),
		}
	}
	return claims
}

// firstN returns at most n items from the start of a list.
func firstN[T any](items []T, n int) []T { return items[:min(len(items), n)] }
