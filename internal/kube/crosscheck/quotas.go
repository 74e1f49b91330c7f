package crosscheck

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkQuotas reports an object that violates a ResourceQuota by itself, whatever else is in the namespace.
// For example, four replicas that each request 600m of CPU never fit into "requests.cpu: 2".
func (c *Cluster) checkQuotas(obj *node) []Problem {
	var problems []Problem //nolint:prealloc // Most quotas are not exceeded.
	for _, quota := range c.policiesFor(obj, "ResourceQuota") {
		problems = append(problems, c.checkQuota(obj, quota)...)
	}
	return problems
}

func (c *Cluster) checkQuota(obj, quota *node) []Problem {
	hard := hardLimits(quota)
	containers := c.containerResources(obj)
	usage := c.quotaUsage(obj)

	var problems []Problem //nolint:prealloc // Most limits are not exceeded.
	for _, name := range hard.sortedNames() {
		key := parseQuotaKey(name)
		problem := Problem{Code: finding.QuotaViolated, Subject: quota.id.Name, Other: quota.Unstructured}
		firstUnset := slices.IndexFunc(containers, key.isRequiredButUnset)

		switch {
		// With incomplete input, an unseen LimitRange may supply the missing value.
		case firstUnset >= 0 && c.input.Complete:
			problem.Path = containers[firstUnset].path
			problem.Gap = c.findReleaseWithLimitRange(obj.id.Namespace)
			problem.Rule = fmt.Sprintf("sets no %s.%s, which %s demands, so its pods are refused",
				key.field, key.resource, quota)
			problem.Remedy = "set it"
			problem.Fixes = []finding.Fix{{Do: "add a LimitRange with a default"}}
		case usage.exceeds(hard, name):
			problem.Path = usagePath(obj, containers, key)
			problem.Rule = fmt.Sprintf("needs %s of %s in all, and %s allows %s",
				usage.format(name), name, quota, hard.format(name))
			problem.Remedy = "ask for less"
			problem.Fixes = []finding.Fix{{Do: "raise the quota"}}
		default:
			continue
		}

		problems = append(problems, problem)
	}

	return problems
}

// checkQuotaTotals reports a ResourceQuota that the permanent objects of its namespace exceed only together,
// such as two Secrets under "secrets: 1".
func (c *Cluster) checkQuotaTotals(quota *node) []Problem {
	if !quota.isKind("ResourceQuota") {
		return nil
	}
	if !slices.Contains(c.policiesFor(quota, "ResourceQuota"), quota) {
		return nil // Only the first maxPolicies quotas of a namespace are checked.
	}

	total, largest := c.namespaceQuotaUsage(quota)
	hard := hardLimits(quota)

	var problems []Problem
	for _, name := range hard.sortedNames() {
		// If a single object exceeds the limit, checkQuotas reports that object instead.
		if !total.exceeds(hard, name) || largest.exceeds(hard, name) {
			continue
		}

		rule := fmt.Sprintf("is %s, and the objects of namespace %q need %s, so some are refused",
			hard.format(name), quota.id.Namespace, total.format(name))
		problems = append(problems, Problem{
			Code:    finding.QuotaViolated,
			Path:    values.Path{"spec", "hard", name},
			Subject: name,
			Rule:    rule,
			Remedy:  "raise the quota",
			Fixes:   []finding.Fix{{Do: "ask for less"}},
		})
	}

	return problems
}

// namespaceQuotaUsage returns the total usage of the objects under a quota, and the largest usage by any one object.
// Jobs and Helm hooks are left out, because they are temporary.
func (c *Cluster) namespaceQuotaUsage(quota *node) (total, largest resourceList) {
	total = resourceList{}
	largest = resourceList{}
	counted := map[object.ID]bool{}

	for _, obj := range c.namespace(quota.id.Namespace).objects {
		isTemporary := obj.isJobOrCronJob() || obj.valueAt("metadata", "annotations", "helm.sh/hook") != nil
		if isTemporary || counted[obj.id] || !obj.sharesClusterWith(quota) {
			continue
		}
		counted[obj.id] = true

		usage := c.quotaUsage(obj)
		total.addAll(usage)
		largest.raiseTo(usage)
	}
	return total, largest
}

// quotaUsage returns the minimum that an object consumes, under each name that a quota can use for a resource.
// A Job or a DaemonSet counts as one pod.
func (c *Cluster) quotaUsage(obj *node) resourceList {
	replicas, known := c.minReplicas(obj)
	if !known {
		replicas = 1
	}

	usage := resourceList{}
	one := resource.MustParse("1")

	if containers := c.containerResources(obj); len(containers) > 0 {
		pod := podResources(containers)
		for name, quantity := range pod.requests {
			usage.add(name, quantity, replicas)
			usage.add("requests."+name, quantity, replicas)
		}
		for name, quantity := range pod.limits {
			usage.add("limits."+name, quantity, replicas)
		}
		usage.add("pods", one, replicas)
		usage.add("count/pods", one, replicas)
	}

	for _, claim := range claimResources(obj) {
		usage.add("requests.storage", claim.requests["storage"], replicas)
		usage.add("persistentvolumeclaims", one, replicas)
		usage.add("count/persistentvolumeclaims", one, replicas)
	}

	// Other kinds are counted under names such as "secrets" and "count/deployments.apps".
	if !obj.isKind("Pod") && !obj.isKind("PersistentVolumeClaim") {
		plural := object.GuessResource(obj.GroupVersionKind()).Resource
		qualifiedPlural := strings.TrimSuffix(plural+"."+obj.id.Group, ".")
		usage.add(plural, one, 1)
		usage.add("count/"+qualifiedPlural, one, 1)
	}

	if obj.isKind("Service") {
		switch obj.textAt("spec", "type") {
		case "LoadBalancer":
			usage.add("services.loadbalancers", one, 1)
		case "NodePort":
			usage.add("services.nodeports", one, len(obj.itemsAt("spec", "ports")))
		}
	}

	return usage
}

// hardLimits returns spec.hard of a ResourceQuota. It returns nil for a scoped quota, which covers only some pods.
func hardLimits(quota *node) resourceList {
	if quota.valueAt("spec", "scopes") != nil || quota.valueAt("spec", "scopeSelector") != nil {
		return nil
	}
	return parseResourceList(quota.valueAt("spec", "hard"))
}

// quotaKey is a parsed key of spec.hard, such as "limits.cpu".
type quotaKey struct {
	// field is "requests" or "limits".
	field    string
	resource string
}

// parseQuotaKey splits a key of spec.hard. A key without a prefix, such as "cpu", refers to requests.
func parseQuotaKey(key string) quotaKey {
	if name, isLimit := strings.CutPrefix(key, "limits."); isLimit {
		return quotaKey{field: "limits", resource: name}
	}
	return quotaKey{field: "requests", resource: strings.TrimPrefix(key, "requests.")}
}

// isRequiredButUnset reports whether a container omits a value that the quota makes mandatory.
// Kubernetes has this rule only for CPU and memory.
func (k quotaKey) isRequiredButUnset(container consumer) bool {
	if k.resource != "cpu" && k.resource != "memory" {
		return false
	}
	if k.field == "limits" {
		return !container.limits.has(k.resource)
	}
	return !container.requests.has(k.resource)
}

// usagePath returns the field at which an exceeded quota is reported.
// It prefers a field that sets the resource, then the number of replicas, and finally the kind.
func usagePath(obj *node, containers []consumer, key quotaKey) values.Path {
	for _, part := range slices.Concat(containers, claimResources(obj)) {
		path := joinPath(part.path, key.field, key.resource)
		if obj.valueAt(path...) != nil {
			return path
		}
	}

	if obj.valueAt("spec", "replicas") != nil {
		return values.Path{"spec", "replicas"}
	}
	return values.Path{"kind"}
}

// findReleaseWithLimitRange returns an unrendered release in a namespace whose values mention a LimitRange, or nil.
func (c *Cluster) findReleaseWithLimitRange(namespace string) *references.Gap {
	mentionsLimitRange := func(text string) bool { return strings.Contains(strings.ToLower(text), "limitrange") }

	return c.input.Gaps.First(func(gap *references.Gap) bool {
		return gap.MayCoverNamespace(namespace) && values.AnyString(gap.Values, mentionsLimitRange)
	})
}
