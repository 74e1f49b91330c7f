package startup

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// envoyBreaks reports whether Envoy Gateway serves a listener in a way that the clients of an address cannot use.
func (n *namespace) envoyBreaks(gateway *unstructured.Unstructured, listener any, target address) bool {
	class := n.findAny("GatewayClass", textAt(gateway.Object, "spec", "gatewayClassName"))
	if class == nil || !strings.HasPrefix(textAt(class.Object, "spec", "controllerName"), "gateway.envoyproxy.io/") {
		return false
	}

	policy := n.policyOf(gateway.GetName(), textAt(listener, "name"))
	if target.component == "webservice" {
		// GitLab's API has paths such as group%2Fproject, which Envoy unescapes by default.
		return valueAt(policy, "path", "escapedSlashesAction") != "KeepUnchanged"
	}

	// Listeners with one certificate offer only HTTP/1.1 by default.
	sharesCertificate := slices.ContainsFunc(listAt(gateway.Object, "spec", "listeners"), func(other any) bool {
		isAnother := valueAt(other, "name") != valueAt(listener, "name")
		return isAnother && toJSON(valueAt(other, "tls")) == toJSON(valueAt(listener, "tls"))
	})
	offersHTTP2 := slices.Contains(listAt(policy, "tls", "alpnProtocols"), any("h2"))
	return target.grpc && sharesCertificate && !offersHTTP2
}

// policyOf returns the spec of the ClientTrafficPolicy that applies to a listener. Each target takes its oldest
// policy, and a listener's policy replaces the Gateway's.
func (n *namespace) policyOf(gateway, listener string) any {
	policies := n.allOfKind("ClientTrafficPolicy")
	slices.SortStableFunc(policies, func(first, second *unstructured.Unstructured) int {
		return first.GetCreationTimestamp().Compare(second.GetCreationTimestamp().Time)
	})

	attached := map[string]any{} // By the name of the listener, or "" for the whole Gateway.
	for _, policy := range policies {
		for _, target := range listAt(policy.Object, "spec", "targetRefs") {
			section := textAt(target, "sectionName")
			if valueAt(target, "name") == gateway && attached[section] == nil {
				attached[section] = policy.Object["spec"]
			}
		}
	}

	if attached[listener] != nil {
		return attached[listener]
	}
	return attached[""]
}

// endsTransfers reports whether a route ends a clone or an upload that takes half a minute.
func endsTransfers(route *unstructured.Unstructured) bool {
	transfers := []string{
		"/team/app.git/git-upload-pack",
		"/team/app.git/gitlab-lfs/objects/0a1b",
		"/api/v4/jobs/1/artifacts",
	}
	for _, requestPath := range transfers {
		timeouts, _ := valueAt(ruleFor(route, requestPath), "timeouts").(map[string]any)
		for _, written := range timeouts {
			limit, _ := time.ParseDuration(asString(written)) // Zero means no limit.
			if limit != 0 && limit < 30*time.Second {
				return true
			}
		}
	}
	return false
}

// ruleFor returns the rule that takes a request: an expression that matches, or else the longest prefix.
func ruleFor(route *unstructured.Unstructured, requestPath string) any {
	var best any
	longest := -1
	for _, rule := range listAt(route.Object, "spec", "rules") {
		matches := listAt(rule, "matches")
		if len(matches) == 0 {
			matches = []any{nil} // A rule without matches takes every path.
		}

		for _, match := range matches {
			value := textAt(match, "path", "value")
			isExpression := valueAt(match, "path", "type") == "RegularExpression"
			if isExpression && regexp.MustCompile(value).MatchString(requestPath) {
				return rule
			}
			if strings.HasPrefix(requestPath, value) && len(value) > longest {
				best, longest = rule, len(value)
			}
		}
	}
	return best
}
