package policy

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
)

const wildcard = "*"

// gitOpsResources are selected only by a rule that names them: a stored wildcard policy was written
// for the GitLab kinds.
func gitOpsResources() []schema.GroupVersionResource {
	helmReleases := schema.GroupResource{Group: flux.GroupHelm, Resource: "helmreleases"}
	return []schema.GroupVersionResource{
		helmReleases.WithVersion("v2"), helmReleases.WithVersion("v2beta2"), helmReleases.WithVersion("v2beta1"),
		{Group: argocd.Group, Version: "v1alpha1", Resource: "applications"},
	}
}

func lists(list []string, name string) bool {
	return slices.Contains(list, wildcard) || slices.Contains(list, name)
}

func matches(r v1alpha1.ResourceRule, resource schema.GroupVersionResource) bool {
	return lists(r.APIGroups, resource.Group) && lists(r.APIVersions, resource.Version) &&
		lists(r.Resources, resource.Resource)
}

// includes is matches for resourceRules, where wildcards alone select only Resources.
func includes(r v1alpha1.ResourceRule, resource schema.GroupVersionResource) bool {
	named := slices.Contains(r.APIGroups, resource.Group) || slices.Contains(r.Resources, resource.Resource)
	return matches(r, resource) && writeOperations(r) > 0 &&
		(slices.Contains(Resources(), resource) || (named && slices.Contains(gitOpsResources(), resource)))
}

func excludes(r v1alpha1.ResourceRule, resource schema.GroupVersionResource) bool {
	return matches(r, resource) && writeOperations(r) > 1
}

// writeOperations counts how many of CREATE and UPDATE a rule lists.
func writeOperations(r v1alpha1.ResourceRule) int {
	count := 0
	for _, operation := range []string{"CREATE", "UPDATE"} {
		if len(r.Operations) == 0 || lists(r.Operations, operation) {
			count++
		}
	}
	return count
}

// selects reports whether the resource rules select a resource.
func (c constraints) selects(o Target) bool {
	return c.anyRule(c.ResourceRules, o, includes) && !c.anyRule(c.ExcludeResourceRules, o, excludes)
}

func (c constraints) anyRule(
	rules []v1alpha1.ResourceRule,
	o Target,
	match func(v1alpha1.ResourceRule, schema.GroupVersionResource) bool,
) bool {
	versions := append(slices.DeleteFunc(gitOpsResources(), func(other schema.GroupVersionResource) bool {
		return c.MatchPolicy == "Exact" || other.GroupResource() != o.Resource.GroupResource()
	}), o.Resource)
	return slices.ContainsFunc(rules, func(r v1alpha1.ResourceRule) bool {
		return (len(r.ResourceNames) == 0 || slices.Contains(r.ResourceNames, o.Name)) &&
			slices.ContainsFunc(versions, func(version schema.GroupVersionResource) bool { return match(r, version) })
	})
}

// Skips reports whether a wildcard of the policy reads as if it selected a resource, and does not.
func (p *Policy) Skips(o Target) bool {
	c := p.match
	return c.anyRule(c.ResourceRules, o, matches) && !c.anyRule(c.ResourceRules, o, includes) &&
		!c.anyRule(c.ExcludeResourceRules, o, excludes)
}

func (c *compilation) checkResourceRule(field string, r v1alpha1.ResourceRule) {
	switch {
	case writeOperations(r) == 0:
		c.fault(
			field+".operations",
			fmt.Sprint(r),
			"must include CREATE or UPDATE: a release is not checked on any other operation",
		)
	case !slices.ContainsFunc(append(Resources(), gitOpsResources()...), func(known schema.GroupVersionResource) bool {
		return includes(r, known)
	}):
		c.fault(
			field,
			fmt.Sprint(r),
			"matches no resource that has a release; these are gitlabcores, siphons, orbits of apps.gitlab.com/v2alpha1, "+
				"helmreleases of "+flux.GroupHelm+"/v2 and applications of "+argocd.Group+"/v1alpha1",
		)
	case writeOperations(r) == 1:
		c.warn(
			field+".operations",
			"a release is checked on both CREATE and UPDATE; to tell them apart, compare oldObject with null in a matchCondition",
		)
	}
}
