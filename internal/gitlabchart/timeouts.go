package gitlabchart

import (
	"slices"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// oldDefaultTimeout is the request timeout of the HTTPRoute in charts before 10.2. A longer timeout is the user's
// choice and is not reported.
const oldDefaultTimeout = 15 * time.Second

// checkRouteTimeout warns if the HTTPRoute for GitLab's hostname has a short timeout on its catch-all rule. Web pages
// load through such a route, but large clones and uploads are cut off.
func checkRouteTimeout(r *review) []finding.Fault {
	for _, route := range webserviceHTTPRoutes(r) {
		rules := values.MapsAt(route.Object, "spec", "rules")
		catchAll := slices.IndexFunc(rules, matchesAllPaths)
		if catchAll < 0 {
			continue
		}

		if hasShortTimeout(rules[catchAll]) && servesHost(route, gitLabHostnames(r.Settings)) {
			return []finding.Fault{shortTimeoutFault(r, rules)}
		}
	}
	return nil
}

// shortTimeoutFault returns the warning for a route with the given rules. It names the transfers that are cut off.
func shortTimeoutFault(r *review, rules []map[string]any) finding.Fault {
	affected := "clones, pushes, and transfers of LFS objects and artifacts"
	if slices.ContainsFunc(rules, exemptsGitRequests) {
		affected = "transfers of LFS objects and artifacts"
	}

	origin, hasCustomRules := r.userValues().FirstSet("gitlab.webservice.deployments.default.gatewayRoute.rules")
	if !hasCustomRules {
		origin = gatewayOrigin(r)
	}

	return r.warn(warning{
		code:    finding.RouteTimeout,
		id:      "timeout",
		origin:  origin,
		message: "the HTTPRoute has a timeout of at most 15s, which ends longer " + affected,
		remedy:  "use the default route of chart 10.2 or later",
		fixes: []finding.Fix{{
			Do:   "set the timeouts in webservice's gatewayRoute.rules to 0s, as in the guide that this command names:",
			Copy: "portcullis explain RouteTimeout",
		}},
	})
}

// matchesAllPaths reports whether an HTTPRoute rule has no matches, or matches the prefix "/" without other conditions.
func matchesAllPaths(rule map[string]any) bool {
	matches := values.MapsAt(rule, "matches")
	if len(matches) == 0 {
		return true
	}

	return slices.ContainsFunc(matches, func(match map[string]any) bool {
		hasOneCondition := len(match) == 1
		isRoot := values.StringAt(match, "path", "value") == "/"
		isExact := values.StringAt(match, "path", "type") == "Exact"
		return hasOneCondition && isRoot && !isExact
	})
}

// hasShortTimeout reports whether an HTTPRoute rule ends requests within oldDefaultTimeout. Zero means no timeout.
func hasShortTimeout(rule map[string]any) bool {
	for _, field := range []string{"request", "backendRequest"} {
		timeout, err := time.ParseDuration(values.StringAt(rule, "timeouts", field))
		if err != nil {
			continue // The field is unset or is not a duration.
		}
		if timeout > 0 && timeout <= oldDefaultTimeout {
			return true
		}
	}
	return false
}

// exemptsGitRequests reports whether an HTTPRoute rule lifts the timeout for Git requests, as chart 10.1.2 does.
func exemptsGitRequests(rule map[string]any) bool {
	isGitPath := func(path string) bool { return strings.Contains(path, "git-upload-pack") }
	return !hasShortTimeout(rule) && values.AnyString(rule["matches"], isGitPath)
}
