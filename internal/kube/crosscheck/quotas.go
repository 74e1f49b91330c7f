package crosscheck

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// hardLimits returns those of a ResourceQuota, and none for one that covers only some pods.
func hardLimits(quota *node) amounts {
	if quota.at("spec", "scopes") != nil || quota.at("spec", "scopeSelector") != nil {
		return nil
	}
	return readAmounts(quota.at("spec", "hard"))
}

// quotaField splits the name of a quota's resource into the field of a container and the resource there.
func quotaField(name string) (field, resource string) {
	if resource, found := strings.CutPrefix(name, "limits."); found {
		return "limits", resource
	}
	return "requests", strings.TrimPrefix(name, "requests.")
}

// quotas reports a workload or a claim that a ResourceQuota refuses whatever else the namespace holds.
func (c *Cluster) quotas(n *node) []Problem {
	var out []Problem
	for _, quota := range c.rulesOf(n, "ResourceQuota") {
		hard := hardLimits(quota)
		containers := c.containers(n)
		used := c.usage(n)
		for _, name := range slices.Sorted(maps.Keys(hard)) {
			p := Problem{Code: finding.QuotaViolated, Subject: quota.id.Name, Other: quota.Unstructured}
			field, res := quotaField(name)
			unset := slices.IndexFunc(containers, func(container sized) bool {
				_, set := map[string]amounts{"requests": container.requests, "limits": container.limits}[field][res]
				required := res == "cpu" || res == "memory"
				return required && !set
			})
			switch {
			case unset >= 0 && c.input.Complete:
				p.Path, p.Gap = containers[unset].path, c.gapWithLimitRange(n.id.Namespace)
				p.Rule = fmt.Sprintf("sets no %s.%s, which %s demands, so its pods are refused", field, res, quota)
				p.Remedy = "set it"
				p.Fixes = []finding.Fix{{Do: "add a LimitRange with a default"}}
			case used.exceeds(hard, name):
				p.Path = usagePath(n, containers, field, res)
				p.Rule = fmt.Sprintf(
					"needs %s of %s in all, and %s allows %s",
					used.text(name),
					name,
					quota,
					hard.text(name),
				)
				p.Remedy = "ask for less"
				p.Fixes = []finding.Fix{{Do: "raise the quota"}}
			default:
				continue
			}

			out = append(out, p)
		}
	}

	return out
}

// gapWithLimitRange returns a release of a namespace whose values mention a LimitRange, or nil.
func (c *Cluster) gapWithLimitRange(namespace string) *references.Gap {
	return c.input.Gaps.First(func(g *references.Gap) bool {
		return g.MayCoverNamespace(namespace) && values.AnyString(g.Values, func(text string) bool {
			return strings.Contains(strings.ToLower(text), "limitrange")
		})
	})
}

func usagePath(n *node, containers []sized, field, resource string) values.Path {
	for _, part := range slices.Concat(containers, claimsOf(n)) {
		if path := slices.Concat(part.path, []string{field, resource}); n.at(path...) != nil {
			return path
		}
	}
	if n.at("spec", "replicas") != nil {
		return values.Path{"spec", "replicas"}
	}
	return values.Path{"kind"}
}

// usage returns what an object takes of a quota at least. A Job or a DaemonSet counts as one pod.
func (c *Cluster) usage(n *node) amounts {
	used := amounts{}
	one := resource.MustParse("1")
	times, known := c.replicas(n)
	if !known {
		times = 1
	}
	if containers := c.containers(n); len(containers) > 0 {
		pod := podOf(containers)
		for name, quantity := range pod.requests {
			used.add(name, quantity, times)
			used.add("requests."+name, quantity, times)
		}
		for name, quantity := range pod.limits {
			used.add("limits."+name, quantity, times)
		}
		used.add("pods", one, times)
		used.add("count/pods", one, times)
	}

	for _, claim := range claimsOf(n) {
		used.add("requests.storage", claim.requests["storage"], times)
		used.add("persistentvolumeclaims", one, times)
		used.add("count/persistentvolumeclaims", one, times)
	}

	if plural := strings.ToLower(n.id.Kind) + "s"; !n.is("Pod") && !n.is("PersistentVolumeClaim") {
		used.add(plural, one, 1)
		used.add(strings.TrimSuffix("count/"+plural+"."+n.id.Group, "."), one, 1)
	}
	if n.is("Service") && n.at("spec", "type") == "LoadBalancer" {
		used.add("services.loadbalancers", one, 1)
	}
	if n.is("Service") && n.at("spec", "type") == "NodePort" {
		used.add("services.nodeports", one, len(n.items("spec", "ports")))
	}

	return used
}

// quotaTotals reports a ResourceQuota that the lasting objects of its namespace exceed together,
// and none of them alone.
func (c *Cluster) quotaTotals(n *node) []Problem {
	if !n.is("ResourceQuota") || !slices.Contains(c.rulesOf(n, "ResourceQuota"), n) {
		return nil
	}

	hard := hardLimits(n)
	total := amounts{}
	counted := map[object.ID]bool{}
	for _, other := range c.in(n.id.Namespace).all {
		passing := other.id.Group == "batch" || other.at("metadata", "annotations", "helm.sh/hook") != nil
		if counted[other.id] || other.Scope != n.Scope || passing {
			continue
		}
		counted[other.id] = true
		used := c.usage(other)
		for name, quantity := range used {
			total.add(name, quantity, 1)
			if used.exceeds(hard, name) {
				delete(hard, name)
			}
		}
	}

	var out []Problem
	for _, name := range slices.Sorted(maps.Keys(hard)) {
		if total.exceeds(hard, name) {
			out = append(out, Problem{
				Code:    finding.QuotaViolated,
				Path:    values.Path{"spec", "hard", name},
				Subject: name,
				Remedy:  "raise the quota",
				Fixes:   []finding.Fix{{Do: "ask for less"}},
				Rule: fmt.Sprintf(
					"is %s, and the objects of namespace %q need %s, so some are refused",
					hard.text(name),
					n.id.Namespace,
					total.text(name),
				),
			})
		}
	}

	return out
}
