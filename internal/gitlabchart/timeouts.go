package gitlabchart

import (
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// chartTimeout is the limit for a request in the charts before 10.2. A longer one is the user's choice.
const chartTimeout = 15 * time.Second

// webRoutes returns the rendered HTTPRoutes to webservice.
func webRoutes(r *review) []*unstructured.Unstructured {
	web := servicesOf(r.Rendered.Objects, "webservice")
	return slices.DeleteFunc(slices.Clone(r.Rendered.Objects), func(o *unstructured.Unstructured) bool {
		return o.GetKind() != "HTTPRoute" || !mentions(o.Object["spec"], web)
	})
}

// timeoutFaults warns of a route to webservice whose rule for all paths ends long transfers.
func timeoutFaults(r *review) []finding.Fault {
	for _, route := range webRoutes(r) {
		rules := values.MapsAt(route.Object, "spec", "rules")
		root := slices.IndexFunc(rules, matchesAllPaths)
		if root < 0 || !endsEarly(rules[root]) || !servesHost(route, hostsOf(r.Settings)) {
			continue
		}

		ended := "clones, pushes, and transfers of LFS objects and artifacts"
		if slices.ContainsFunc(rules, exemptsGit) {
			ended = "transfers of LFS objects and artifacts"
		}

		origin, written := r.chosen().At("gitlab.webservice.deployments.default.gatewayRoute.rules")
		if !written {
			origin = gatewayOrigin(r)
		}

		return []finding.Fault{r.warn(finding.RouteTimeout, "timeout", origin,
			"the HTTPRoute has a timeout of at most 15s, which ends longer "+ended,
			"use the default route of chart 10.2 or later").
			WithFix(finding.Fix{
				Do:   "set the timeouts in webservice's gatewayRoute.rules to 0s, as in the guide that this command names:",
				Copy: "portcullis explain RouteTimeout",
			})}
	}

	return nil
}

func matchesAllPaths(rule map[string]any) bool {
	matches := values.MapsAt(rule, "matches")
	return len(matches) == 0 || slices.ContainsFunc(matches, func(match map[string]any) bool {
		return len(match) == 1 && values.StringAt(match, "path", "value") == "/" &&
			values.StringAt(match, "path", "type") != "Exact"
	})
}

func endsEarly(rule map[string]any) bool {
	return slices.ContainsFunc([]string{"request", "backendRequest"}, func(key string) bool {
		limit, err := time.ParseDuration(values.StringAt(rule, "timeouts", key))
		return err == nil && limit > 0 && limit <= chartTimeout
	})
}

func exemptsGit(rule map[string]any) bool {
	return !endsEarly(rule) && values.AnyString(rule["matches"], func(path string) bool {
		return strings.Contains(path, "git-upload-pack")
	})
}
