package startup

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// envoyBreaks reports whether Envoy Gateway serves a listener in a way that the clients of an address cannot use.
func (n *namespace) envoyBreaks(gateway *unstructured.Unstructured, listener any, a address) bool {
	class := n.one("GatewayClass", text(at(gateway.Object, "spec", "gatewayClassName")))
	if class == nil || !strings.HasPrefix(text(at(class.Object, "spec", "controllerName")), "gateway.envoyproxy.io/") {
		return false
	}
	policy := n.policyOf(gateway.GetName(), text(at(listener, "name")))
	if a.component == "webservice" {
		return at(policy, "path", "escapedSlashesAction") != "KeepUnchanged"
	}
	// Listeners with one certificate offer only HTTP/1.1 by default.
	overlaps := slices.ContainsFunc(list(at(gateway.Object, "spec", "listeners")), func(other any) bool {
		return at(other, "name") != at(listener, "name") && encoded(at(other, "tls")) == encoded(at(listener, "tls"))
	})
	return a.grpc && overlaps && !slices.Contains(list(at(policy, "tls", "alpnProtocols")), any("h2"))
}

// policyOf returns the spec of the one ClientTrafficPolicy of a listener. Each target takes the oldest policy, and a listener's policy
// replaces the Gateway's.
func (n *namespace) policyOf(gateway, listener string) any {
	policies := n.all("ClientTrafficPolicy")
	slices.SortStableFunc(policies, func(a, b *unstructured.Unstructured) int {
		return a.GetCreationTimestamp().Compare(b.GetCreationTimestamp().Time)
	})
	attached := map[string]any{}
	for _, policy := range policies {
		for _, target := range list(at(policy.Object, "spec", "targetRefs")) {
			section := text(at(target, "sectionName"))
			if at(target, "name") == gateway && attached[section] == nil {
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
	for _, path := range []string{"/team/app.git/git-upload-pack", "/team/app.git/gitlab-lfs/objects/0a1b", "/api/v4/jobs/1/artifacts"} {
		timeouts, _ := at(ruleFor(route, path), "timeouts").(map[string]any)
		for _, written := range timeouts {
			limit, _ := time.ParseDuration(text(written))
			if limit != 0 && limit < 30*time.Second {
				return true
			}
		}
	}
	return false
}

// ruleFor returns the rule that takes a request: an expression that matches, or else the longest prefix.
func ruleFor(route *unstructured.Unstructured, path string) any {
	var best any
	longest := -1
	for _, rule := range list(at(route.Object, "spec", "rules")) {
		matches := list(at(rule, "matches"))
		if len(matches) == 0 {
			matches = []any{nil}
		}
		for _, match := range matches {
			value := text(at(match, "path", "value"))
			if at(match, "path", "type") == "RegularExpression" && regexp.MustCompile(value).MatchString(path) {
				return rule
			}
			if strings.HasPrefix(path, value) && len(value) > longest {
				best, longest = rule, len(value)
			}
		}
	}
	return best
}
