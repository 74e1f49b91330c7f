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

// ruleMatcher compares one resource rule with one API version of a resource.
type ruleMatcher func(v1alpha1.ResourceRule, schema.GroupVersionResource) bool

// selects reports whether a ReleasePolicy's resourceRules include a resource and its excludeResourceRules do not.
//
// Unlike in a ValidatingAdmissionPolicy, wildcards alone select only the GitLab kinds, because stored policies with
// wildcards were written for those. A HelmRelease or an Application needs a rule that names its group or resource.
func (c constraints) selects(target Target) bool {
	return c.anyRuleMatches(c.ResourceRules, target, includesResource) && !c.isExcluded(target)
}

// Skips reports whether the policy's rules appear to select a resource, but do not.
// For example, a rule with "*" as its group, version and resource skips a HelmRelease.
func (p *Policy) Skips(target Target) bool {
	rules := p.match.ResourceRules
	if !p.match.anyRuleMatches(rules, target, matchesResource) {
		return false
	}
	return !p.match.anyRuleMatches(rules, target, includesResource) && !p.match.isExcluded(target)
}

// checkResourceRule rejects a rule that can never select a release, and warns about a misleading list of operations.
func (c *compilation) checkResourceRule(field string, rule v1alpha1.ResourceRule) {
	const (
		noWriteOperation = "must include CREATE or UPDATE: a release is not checked on any other operation"
		noKnownResource  = "matches no resource that has a release; " +
			"these are gitlabcores, siphons, orbits of apps.gitlab.com/v2alpha1, " +
			"helmreleases of " + flux.GroupHelm + "/v2 and applications of " + argocd.Group + "/v1alpha1"
		oneWriteOperation = "a release is checked on both CREATE and UPDATE; " +
			"to tell them apart, compare oldObject with null in a matchCondition"
	)

	switch {
	case writeOperations(rule) == 0:
		c.fault(field+".operations", fmt.Sprint(rule), noWriteOperation)
	case !includesAnyKnownResource(rule):
		c.fault(field, fmt.Sprint(rule), noKnownResource)
	case writeOperations(rule) == 1:
		c.warn(field+".operations", oneWriteOperation)
	}
}

func (c constraints) isExcluded(target Target) bool {
	return c.anyRuleMatches(c.ExcludeResourceRules, target, excludesResource)
}

// anyRuleMatches reports whether one of the rules covers the target's name and one of its equivalent API versions.
func (c constraints) anyRuleMatches(rules []v1alpha1.ResourceRule, target Target, matches ruleMatcher) bool {
	versions := c.equivalentVersions(target.Resource)
	for _, rule := range rules {
		if len(rule.ResourceNames) > 0 && !slices.Contains(rule.ResourceNames, target.Name) {
			continue
		}

		for _, version := range versions {
			if matches(rule, version) {
				return true
			}
		}
	}
	return false
}

// equivalentVersions returns the API versions under which a rule may name a resource.
// Unless the matchPolicy is Exact, a rule for v2 of helmreleases also covers v2beta2.
func (c constraints) equivalentVersions(resource schema.GroupVersionResource) []schema.GroupVersionResource {
	versions := []schema.GroupVersionResource{resource}
	if c.MatchPolicy == "Exact" {
		return versions
	}

	for _, other := range gitOpsResources() {
		if other.GroupResource() == resource.GroupResource() {
			versions = append(versions, other)
		}
	}
	return versions
}

// gitOpsResources returns the resources of Flux and Argo CD that install a Helm chart.
func gitOpsResources() []schema.GroupVersionResource {
	helmReleases := schema.GroupResource{Group: flux.GroupHelm, Resource: "helmreleases"}
	return []schema.GroupVersionResource{
		helmReleases.WithVersion("v2"),
		helmReleases.WithVersion("v2beta2"),
		helmReleases.WithVersion("v2beta1"),
		{Group: argocd.Group, Version: "v1alpha1", Resource: "applications"},
	}
}

func includesAnyKnownResource(rule v1alpha1.ResourceRule) bool {
	known := append(Resources(), gitOpsResources()...)
	return slices.ContainsFunc(known, func(resource schema.GroupVersionResource) bool {
		return includesResource(rule, resource)
	})
}

// includesResource reports whether an entry of resourceRules selects a resource.
func includesResource(rule v1alpha1.ResourceRule, resource schema.GroupVersionResource) bool {
	if !matchesResource(rule, resource) || writeOperations(rule) == 0 {
		return false
	}
	if slices.Contains(Resources(), resource) {
		return true
	}

	isNamed := slices.Contains(rule.APIGroups, resource.Group) || slices.Contains(rule.Resources, resource.Resource)
	return isNamed && slices.Contains(gitOpsResources(), resource)
}

// excludesResource reports whether an entry of excludeResourceRules exempts a resource.
// A release is checked alike on CREATE and UPDATE, so the entry must cover both.
func excludesResource(rule v1alpha1.ResourceRule, resource schema.GroupVersionResource) bool {
	return matchesResource(rule, resource) && writeOperations(rule) > 1
}

// matchesResource compares only the group, version and resource, and lets a wildcard match anything.
func matchesResource(rule v1alpha1.ResourceRule, resource schema.GroupVersionResource) bool {
	return hasNameOrWildcard(rule.APIGroups, resource.Group) &&
		hasNameOrWildcard(rule.APIVersions, resource.Version) &&
		hasNameOrWildcard(rule.Resources, resource.Resource)
}

// writeOperations counts how many of CREATE and UPDATE a rule covers. A rule without operations covers both.
func writeOperations(rule v1alpha1.ResourceRule) int {
	count := 0
	for _, operation := range []string{"CREATE", "UPDATE"} {
		if len(rule.Operations) == 0 || hasNameOrWildcard(rule.Operations, operation) {
			count++
		}
	}
	return count
}

func hasNameOrWildcard(list []string, name string) bool {
	return slices.Contains(list, wildcard) || slices.Contains(list, name)
}
