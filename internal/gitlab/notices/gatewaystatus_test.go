package notices_test

import (
	"fmt"
	"strings"
	"testing"
)

const (
	plainListeners = `{spec: {listeners: [
  {name: web, hostname: gitlab.example.com, port: 80, protocol: HTTP},
  {name: any, port: 80, protocol: HTTP},
  {name: shop, hostname: shop.example.com, port: 80, protocol: HTTP},
  {name: ssh, port: 22, protocol: TCP}]}}`
	// toWholeGateway attaches a route to every listener that fits it.
	toWholeGateway = `{spec: {parentRefs: [{name: edge}]}}`
)

func falseCondition(conditionType, reason string, generation int) string {
	return fmt.Sprintf(`{type: %s, status: "False", reason: %s, message: private words, observedGeneration: %d}`,
		conditionType, reason, generation)
}

func gatewayWith(condition string) string { return `{status: {conditions: [` + condition + `]}}` }

func listenerWith(name, condition string) string {
	return `{status: {listeners: [{name: ` + name + `, supportedKinds: [{kind: HTTPRoute}],
  conditions: [` + condition + `]}]}}`
}

// routedTo returns a route with patches that says that it is accepted, and a Gateway with the status of a listener.
func routedTo(t *testing.T, listenerStatus string, routePatches ...string) cluster {
	t.Helper()
	served := acceptedBy(t, observed, plainListeners, listenerStatus)
	served.release = one(append([]string{httpRoute, accepted()}, routePatches...)...)
	return served
}

func TestARejectedGatewayOrListenerIsReportedUntilItIsAccepted(t *testing.T) {
	const advice = "kubectl -n team describe gateways"
	unresolved := falseCondition("ResolvedRefs", "InvalidCertificateRef", 2)
	served := acceptedBy(t, observed, plainListeners)

	tlsListener := gateway(listener("web", "gitlab.example.com", "{name: tls}"))
	validLeaf := tlsSecret(t, "tls", year, 100*day, "gitlab.example.com")
	behindTLS := func(status string) cluster {
		edge := patched(t, tlsListener, observed, status)
		return cluster{release: one(httpRoute, accepted()), others: []string{edge, validLeaf}}
	}

	testFailures(t, "RouteNotServed", []failure{
		{
			name:     "the Gateway's EnvoyProxy is missing",
			cluster:  acceptedBy(t, gatewayWith(falseCondition("Accepted", "InvalidParameters", 2))),
			reason:   "RouteNotAttached",
			problem:  `Gateway "edge" has Accepted False with the reason InvalidParameters`,
			advice:   advice,
			followed: served,
		},
		{
			name:     "the controller rejects a Secret whose first certificate is valid",
			cluster:  behindTLS(listenerWith("web", unresolved)),
			reason:   "RouteNotAttached",
			problem:  `listener "web" of Gateway "edge" has ResolvedRefs False with the reason InvalidCertificateRef`,
			advice:   advice,
			followed: behindTLS(observed),
		},
		{
			name:     "the route names no listener, and the listener for its hostname fails",
			cluster:  routedTo(t, listenerWith("web", unresolved), toWholeGateway),
			reason:   "RouteNotAttached",
			problem:  `listener "web" of Gateway "edge"`,
			advice:   advice,
			followed: served,
		},
		{
			name: "the listener of a TCPRoute has no port",
			cluster: routedTo(t, listenerWith("ssh", falseCondition("Accepted", "PortUnavailable", 2)),
				isTCPRoute, toWholeGateway),
			reason:   "RouteNotAttached",
			problem:  `listener "ssh" of Gateway "edge" has Accepted False with the reason PortUnavailable`,
			advice:   advice,
			followed: served,
		},
	})
}

func TestAHarmlessRejectionIsNotReported(t *testing.T) {
	unresolved := falseCondition("ResolvedRefs", "InvalidCertificateRef", 2)
	invalidParameters := gatewayWith(falseCondition("Accepted", "InvalidParameters", 2))

	external := acceptedBy(t, invalidParameters)
	external.externalRoutes = "http"

	testHarmless(t, map[string]cluster{
		"a listener that the route does not name":  routedTo(t, listenerWith("any", unresolved)),
		"a listener for another hostname":          routedTo(t, listenerWith("shop", unresolved), toWholeGateway),
		"a listener with a less specific hostname": routedTo(t, listenerWith("any", unresolved), toWholeGateway),
		"a listener of another protocol":           routedTo(t, listenerWith("ssh", unresolved), toWholeGateway),
		"a listener of an earlier generation": routedTo(
			t,
			listenerWith("web", falseCondition("ResolvedRefs", "A", 1)),
		),
		"a listener that is only not programmed": routedTo(
			t,
			listenerWith("web", falseCondition("Programmed", "Pending", 2)),
		),
		"a listener that rejects only other kinds": routedTo(
			t,
			listenerWith("web", falseCondition("ResolvedRefs", "InvalidRouteKinds", 2)),
		),
		"a Gateway rejected for another's listener": acceptedBy(
			t,
			gatewayWith(falseCondition("Accepted", "ListenersNotValid", 2)),
		),
		"a Gateway that was just created": acceptedBy(t, invalidParameters, isNew),
		"an external route":               external,
	})
}

func TestAMissingCertificateOfAListenerIsReportedOnce(t *testing.T) {
	status := listenerWith("web", falseCondition("ResolvedRefs", "InvalidCertificateRef", 2))
	edge := patched(t, gateway(listener("web", "gitlab.example.com", "{name: tls}")), observed, status)

	found := cluster{release: one(httpRoute, accepted()), others: []string{edge}}.find(t)

	if len(found) != 1 || found[0].Type != "CertificateUnusable" {
		t.Errorf("conditions = %+v, want only CertificateUnusable", found)
	}
}

func TestARejectionRevealsNoMessageAndNoHiddenName(t *testing.T) {
	rejected := routedTo(t, listenerWith("web", falseCondition("ResolvedRefs", "RefNotPermitted", 2)))
	rejected.hidesNames = true

	found := rejected.find(t)

	if len(found) != 1 {
		t.Fatalf("conditions = %+v, want one", found)
	}
	for _, private := range []string{"private words", "edge", `"web"`} {
		if strings.Contains(found[0].Message, private) {
			t.Errorf("message = %q, want it without %s", found[0].Message, private)
		}
	}
}
