package gitlabchart

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// lostRouteFaults refuses a new chart without a route that the running one has. The messages quote no value.
func lostRouteFaults(r *review) []finding.Fault {
	// This may render a chart, so it is called only where a route is missing.
	before := sync.OnceValue(func() Routes { return r.Previous.Running().Routes() })
	after := r.routes()
	var out []finding.Fault
	refuse := func(route, field, purpose string, kinds []string, fixes []finding.Fix, deciding []string) {
		message := fmt.Sprintf("chart %s removes the last route %s (%s)", r.Version, purpose, strings.Join(kinds, ", "))
		f := chartcheck.Fault(finding.Error, finding.RouteRemoved, field, message).WithFix(fixes...)
		out = append(out, r.lowerIfEitherUnknown(aboutRoute(route, f), deciding))
	}
	if needsRoute(r, "http") && after.Webservice && len(after.HTTP) == 0 {
		had := before().HTTP
		askedFor := turnsOff(r, "global.ingress.enabled") && slices.Equal(had, []string{"Ingress"})
		if len(had) > 0 && !askedFor && !hasOwnWebRoute(r) {
			refuse("http", r.Fields.Hostname, "to the hostname", had, httpFixes(r, finding.RouteRemoved), httpValues())
		}
	}
	if needsRoute(r, "ssh") && after.Shell && len(after.SSH) == 0 && !after.Forwarded {
		had := before().SSH // The ConfigMap of NGINX does not replace these: no controller may read it.
		// Only the operator has to assume that an NGINX outside the release reads it.
		assumed := r.Operator && before().nginxSSH() && !after.TCPServices
		if len(had) == 0 && (before().Forwarded || assumed) {
			had = []string{"the TCP ConfigMap of NGINX"}
		}
		if len(had) > 0 && !hasOwnSSHRoute(r) {
			refuse("ssh", r.Fields.Networking, "for Git over SSH", had, sshFixes(r, finding.RouteRemoved), sshValues())
		}
	}

	return out
}

// lostIngressFaults refuses a new chart whose defaults take away the Ingress or its controller, as those of chart 10
// do. The Gateway that they add has an address of its own.
func lostIngressFaults(r *review) []finding.Fault {
	_, named := r.chosen().At("global.gatewayApi.gatewayRef.name")
	enabled, _ := r.Settings.Written("global.gatewayApi.enabled")
	askedFor := named || enabled == true || turnsOff(r, "global.ingress.enabled")
	if askedFor || !needsRoute(r, "http") || len(r.routes().HTTP) == 0 ||
		(hasServedIngress(r) && !losesBundledClass(r)) {
		return nil
	}

	old := r.Previous.Running()
	if old.Rendered == nil || !hasServedIngress(r.with(old)) || hasOwnWebRoute(r) {
		return nil
	}

	keep := []string{"global.ingress.enabled: true"}
	for _, path := range []string{"nginx-ingress.enabled", "global.ingress.configureCertmanager"} {
		if old.Settings.Value(path) == true && r.Settings.Value(path) != true {
			keep = append(keep, path+": true")
		}
	}

	f := chartcheck.Fault(finding.Error, finding.RouteRemoved, r.Fields.Hostname,
		"chart "+r.Version+" removes the Ingress of the hostname or its controller, "+
			"so the current address stops serving GitLab")
	f = f.WithFix(
		finding.Fix{
			When: "to keep the Ingress",
			Do: "set " + strings.Join(keep, ", ") +
				", and turn off enabled, installEnvoy and configureCertmanager in global.gatewayApi",
		},
		finding.Fix{
			When: "to move to the chart's Gateway",
			Do:   "set global.gatewayApi.enabled: true and point DNS to its address",
		},
	)
	_, fixedAddress := r.chosen().At("global.hosts.externalIP")
	if fixedAddress && slices.Contains(r.routes().HTTP, "HTTPRoute") {
		f = f.Lower(finding.Unless("the new Gateway takes over global.hosts.externalIP"))
	}
	if hasWebAddress(r) {
		f = f.Lower(finding.Unless("the hostname points to the Service of webservice"))
	}

	return []finding.Fault{r.lowerIfEitherUnknown(aboutRoute("http", f), httpValues())}
}

// hasWebAddress reports whether a Service of webservice has an address that DNS can point to. A NodePort has none: it
// is often only the backend of the cloud load balancer that serves the Ingress.
func hasWebAddress(r *review) bool {
	return slices.ContainsFunc(r.Rendered.Objects, func(o *unstructured.Unstructured) bool {
		if o.GetKind() != "Service" || o.GetLabels()["app"] != "webservice" {
			return false
		}

		addresses, _ := values.At(o.Object, "spec", "externalIPs").([]any)

		return len(addresses) > 0 || values.StringAt(o.Object, "spec", "type") == "LoadBalancer"
	})
}

func hasServedIngress(r *review) bool {
	return slices.Contains(r.routes().HTTP, "Ingress") && missingClass(r, "Ingress", "ingressClassName") == ""
}

// losesBundledClass reports whether an Ingress names the class of a bundled controller that the
// chart's new defaults turn off.
func losesBundledClass(r *review) bool {
	_, chosen := r.Settings.Written("nginx-ingress.enabled")
	if chosen || r.Operator { // The operator installs no controller.
		return false
	}
	before := r.Previous.LastRender()
	return slices.ContainsFunc(r.Rendered.Objects, func(o *unstructured.Unstructured) bool {
		class := values.StringAt(o.Object, "spec", "ingressClassName")
		isClass := func(c *unstructured.Unstructured) bool {
			return c.GetKind() == "IngressClass" && c.GetName() == class
		}
		return slices.ContainsFunc(before, isClass) && !slices.ContainsFunc(r.Rendered.Objects, isClass) &&
			r.Get("IngressClass", "", class) == nil
	})
}
