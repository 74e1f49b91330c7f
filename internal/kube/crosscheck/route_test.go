package crosscheck_test

import "testing"

const gatewayAPI = "gateway.networking.k8s.io/v1/"

func TestRouteIsCheckedAgainstTheListenersOfItsGateway(t *testing.T) {
	runProblemCases(t, []problemCase{
		{
			name: "reports a sectionName that no listener has",
			objects: []string{
				route("parentRefs: [{name: edge, sectionName: http}]"),
				gateway("edge", "protocol: HTTPS"),
			},
			wantProblem: `did you mean "https"?`,
		},
		{
			name:        "reports a listener of another protocol",
			objects:     []string{route("parentRefs: [{name: edge}]"), gateway("edge", "protocol: TCP")},
			wantProblem: "take no HTTPRoute",
		},
		{
			name: "reports a bare domain under a wildcard listener",
			objects: []string{
				route("parentRefs: [{name: edge}], hostnames: [a.org]"),
				gateway("edge", "hostname: '*.a.org'"),
			},
			wantProblem: "spec.hostnames[0]",
		},
		{
			name: "accepts a subdomain under a wildcard listener",
			objects: []string{
				route("parentRefs: [{name: edge}], hostnames: [b.a.org]"),
				gateway("edge", "hostname: '*.a.org'"),
			},
		},
	})
}

// The route is in the namespace "shop".
func TestBackendInAnotherNamespaceNeedsAReferenceGrant(t *testing.T) {
	const backendInOtherNamespace = "rules: [{backendRefs: [{name: api, namespace: other, port: 80}]}]"

	runProblemCases(t, []problemCase{
		{
			name: "reports a grant for a third namespace",
			objects: []string{
				route(backendInOtherNamespace),
				service("api, namespace: other", "ports: [{port: 80}]"),
				referenceGrantFor("third"),
			},
			wantProblem: "add a ReferenceGrant",
		},
		{
			name: "accepts a grant for the route's namespace",
			objects: []string{
				route(backendInOtherNamespace),
				service("api, namespace: other", "ports: [{port: 80}]"),
				referenceGrantFor("shop"),
			},
		},
	})
}

// route returns an HTTPRoute with the given fields of its spec.
func route(spec string) string { return object(gatewayAPI+"HTTPRoute", "web", "spec: {"+spec+"}") }

// gateway returns a Gateway with further fields of its only listener, "https".
func gateway(name, listener string) string {
	return object(gatewayAPI+"Gateway", name, "spec: {listeners: [{name: https, port: 443, "+listener+"}]}")
}

// referenceGrantFor lets the HTTPRoutes of a namespace use the Services of the namespace "other".
func referenceGrantFor(namespace string) string {
	return object(gatewayAPI+"ReferenceGrant", "g, namespace: other", `spec: {
  from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: `+namespace+`}],
  to: [{group: '', kind: Service}]
}`)
}
