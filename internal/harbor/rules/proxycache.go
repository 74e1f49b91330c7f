package rules

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// cacheableTypes are the registry types that Harbor permits for a proxy cache by default.
func cacheableTypes() []string {
	return []string{
		"docker-hub",
		"harbor",
		"azure-acr",
		"ali-acr",
		"aws-ecr",
		"google-gcr",
		"docker-registry",
		"github-ghcr",
		"jfrog-artifactory",
	}
}

// checkProxySettings reports settings of a proxy cache that Harbor drops or refuses.
func checkProxySettings(spec v1alpha1.ProjectSpec) []finding.Fault {
	m := cmp.Or(spec.Metadata, &v1alpha1.ProjectMetadata{})
	var out []finding.Fault
	for _, setting := range [][2]string{
		{"proxy_speed_kb", m.ProxySpeedKB}, {"max_upstream_conn", m.MaxUpstreamConn},
		{"proxy_cache_local_on_not_found", string(m.ProxyCacheLocalOnNotFound)}, {"proxy_referrer_api", string(m.ProxyReferrerAPI)},
		{"proxy_cache_filter_pattern", m.ProxyCacheFilterPattern}, {"proxy_cache_filter_kind", m.ProxyCacheFilterKind},
	} {
		if setting[1] != "" && spec.RegistryRef == nil {
			out = append(
				out,
				advise(
					warn(
						finding.HarborFieldIgnored,
						"spec.metadata."+setting[0],
						"has no effect on a project that is not a proxy cache",
					),
					"remove it, or create the project with registryRef",
				)...)
		}
	}

	if m.ProxyCacheFilterKind != "regex" {
		return out
	}
	if _, err := regexp.Compile(m.ProxyCacheFilterPattern); err != nil {
		out = append(out, reject(finding.HarborValueInvalid, "spec.metadata.proxy_cache_filter_pattern", "%v", err)...)
	}

	return out
}

// Lookup returns the Harbor resource of a kind with a namespace and a name, or nil.
type Lookup func(kind, namespace, name string) map[string]any

// WithReferences returns the findings of a resource, corrected by the resources that it refers to.
func WithReferences(u *unstructured.Unstructured, found []finding.Fault, lookup Lookup) []finding.Fault {
	text := func(object map[string]any, path ...string) string {
		value, _, _ := unstructured.NestedString(object, append([]string{"spec"}, path...)...)
		return value
	}
	follow := func(kind, field string) map[string]any {
		return lookup(kind, cmp.Or(text(u.Object, field, "namespace"), u.GetNamespace()), text(u.Object, field, "name"))
	}
	switch u.GetKind() {
	case "Project":
		if kind := text(
			follow("Registry", "registryRef"),
			"type",
		); kind != "" &&
			!slices.Contains(cacheableTypes(), kind) {
			return append(
				found,
				advise(
					warn(
						finding.HarborValueInvalid,
						"spec.registryRef",
						"by default Harbor refuses a proxy cache of a registry of type %q",
						kind,
					),
					"use one of %s",
					strings.Join(cacheableTypes(), ", "),
				)...)
		}
	case "ReplicationPolicy":
		found = append(found, withSpec(u, func(spec v1alpha1.ReplicationPolicySpec) []finding.Fault {
			return LabelFilters(spec, text(follow("Registry", "sourceRegistryRef"), "type"))
		})...)
		name, _, _ := strings.Cut(text(u.Object, "destNamespace"), "/")
		target := lookup("Project", u.GetNamespace(), name)
		sameProject := cmp.Or(text(target, "name"), name) == name &&
			text(target, "harborConnectionRef", "name") == text(u.Object, "harborConnectionRef", "name")
		if text(u.Object, "sourceRegistryRef", "name") != "" && text(target, "registryRef", "name") != "" &&
			sameProject {
			return append(
				found,
				advise(
					warn(
						finding.HarborValueInvalid,
						"spec.destNamespace",
						"project %q is a proxy cache, and Harbor refuses every push to it",
						name,
					),
					"replicate into another project",
				)...)
		}
	case "RetentionPolicy":
		if text(follow("Project", "projectRef"), "registryRef", "name") != "" {
			return slices.DeleteFunc(found, func(f finding.Fault) bool {
				return f.Code == finding.RuleMisread && f.Field == PullOnlyField
			})
		}
	}

	return found
}
