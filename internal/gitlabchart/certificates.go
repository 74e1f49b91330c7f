package gitlabchart

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// servedCertificate is a Secret with which a rendered Ingress or Gateway ends TLS.
type servedCertificate struct {
	by *unstructured.Unstructured
	// listener is empty for an Ingress.
	secret, listener, host string
}

// certificateFaults warns of certificates that nothing issues, or that Ingresses compete for. Each cause gives one
// finding.
func certificateFaults(r *review) []finding.Fault {
	if https, _ := r.Settings.Written("global.hosts.https"); https == false {
		return nil
	}

	served := servedCertificates(r)
	out := sharedCertificateFaults(r, served)
	for _, c := range served {
		if _, named := r.chosen().Naming(c.secret); named {
			continue
		}

		f, found := listenerCertificateFault(r, c)
		if c.listener == "" {
			f, found = ingressCertificateFault(r, c)
		}
		if !found || slices.ContainsFunc(out, func(other finding.Fault) bool { return other.Value == f.Value }) {
			continue
		}
		// The user may have created a Secret under the chart's name. That of the self-signed certificate exists in any
		// case.
		if strings.HasSuffix(c.secret, "-wildcard-tls") || r.Secret(c.secret, "") != Present {
			out = append(out, f)
		}
	}

	return out
}

// sharedCertificateFaults warns of a Secret that cert-manager fills for one Ingress, and that an Ingress of another
// host uses too.
func sharedCertificateFaults(r *review, served []servedCertificate) []finding.Fault {
	for _, c := range served {
		annotations, _ := values.At(c.by.Object, "metadata", "annotations").(map[string]any)
		asks := annotations["cert-manager.io/issuer"] != nil || annotations["cert-manager.io/cluster-issuer"] != nil
		shared := slices.ContainsFunc(served, func(other servedCertificate) bool {
			return other.listener == "" && other.secret == c.secret && other.host != c.host
		})
		if c.listener != "" || !asks || !shared {
			continue
		}

		keys := "gitlab.webservice.ingress.tls.secretName, gitlab.kas.ingress.tls.secretName"
		if len(servicesOf(r.Rendered.Objects, "gitlab-pages")) > 0 {
			keys += ", gitlab.gitlab-pages.ingress.tls.secretName"
		}

		// Without tls.enabled, the pods mount a self-signed CA that is no longer generated.
		remedy := "give each Ingress its own Secret in " + keys +
			" and registry.ingress.tls.secretName, and set global.ingress.tls.enabled: true"
		own := finding.Fix{When: "if you provide this certificate"}
		origin, named := r.chosen().Naming(c.secret)
		switch {
		case !named:
			origin, _ = r.chosen().
				At("global.ingress.enabled", "gitlab.webservice.ingress.enabled", "global.ingress.class")
		case hasChartsIssuer(r, c.by):
			own.Do = "set global.ingress.configureCertmanager: false instead"
		default:
			own.Do = "remove cert-manager's annotation instead"
		}

		return []finding.Fault{r.warn(
			finding.NotProvided,
			"shared certificate",
			origin,
			"several Ingresses ask cert-manager to write the same Secret, so only one Ingress gets its certificate",
			remedy,
		).
			WithFix(own)}
	}

	return nil
}

// ingressCertificateFault judges a Secret of an Ingress that the user did not name.
func ingressCertificateFault(r *review, c servedCertificate) (finding.Fault, bool) {
	routing, _ := r.chosen().At("global.ingress.enabled", "gitlab.webservice.ingress.enabled", "global.ingress.class")
	selfSigned := strings.HasSuffix(c.secret, "-wildcard-tls")
	generates, _ := r.Settings.Written("shared-secrets.enabled")
	pages, hasPages := r.chosen().At("global.pages.enabled")
	switch {
	case hasPages && strings.HasSuffix(c.secret, "-pages-tls") && (!isIssued(c.by) || asksChartForWildcard(r, c)):
		return r.warn(finding.NotProvided, "certificate of Pages", pages, noWildcard,
			"name your certificate in gitlab.gitlab-pages.ingress.tls.secretName"), true
	case !selfSigned || isIssued(c.by) || generates == false || turnsOff(r, "global.ingress.configureCertmanager"):
		return finding.Fault{}, false
	}

	return r.warn(finding.NotProvided, "self-signed certificate", routing,
		"the Ingress gets a self-signed certificate, which runners and Git clients reject",
		"name your certificate in global.ingress.tls.secretName").
		Advise("set global.ingress.configureCertmanager: true and certmanager-issuer.email").
		WithFix(finding.Fix{
			When: "to keep the self-signed one",
			Do:   "set global.ingress.configureCertmanager: false",
		}), true
}

// listenerCertificateFault judges a Secret of the release's Gateway that the user did not name.
func listenerCertificateFault(r *review, c servedCertificate) (finding.Fault, bool) {
	pages, hasPages := r.chosen().At("global.pages.enabled")
	if hasPages && c.listener == "pages-web" && asksChartForWildcard(r, c) {
		return r.warn(finding.NotProvided, "certificate of Pages", pages, noWildcard,
			"name your certificate in gatewayApiResources.gateway.listeners.pages-web.tls.certificateRefs"), true
	}
	if isIssued(c.by) || turnsOff(r, "global.gatewayApi.configureCertmanager") {
		return finding.Fault{}, false
	}

	routing, _ := r.chosen().At("global.gatewayApi.enabled")
	issue := "set certmanager-issuer.email and global.gatewayApi.configureCertmanager: true"
	if field := r.Fields.Issuers[routing.Field]; field != "" {
		issue = "set " + field
	}

	return r.warn(finding.NotProvided, "certificate of the Gateway", routing,
		"nothing issues the certificates of the release's Gateway", issue).
		WithFix(finding.Fix{
			When: "for certificates of your own",
			Do: "set global.gatewayApi.configureCertmanager: false and create the Secrets that its listeners name, such as " +
				r.describe(
					"Secret",
					c.secret,
				),
		}), true
}

const noWildcard = "nothing issues the certificate of Pages, because the chart's issuer cannot get a wildcard"

func asksChartForWildcard(r *review, c servedCertificate) bool {
	return strings.HasPrefix(c.host, "*") && hasChartsIssuer(r, c.by)
}

// turnsOff reports whether the user has written false. To turn the chart's issuer off is how one asks for the chart's
// other certificates.
func turnsOff(r *review, path string) bool {
	_, written := r.chosen().At(path)
	value, _ := r.Settings.Written(path)
	return written && value == false
}

// hasChartsIssuer reports whether an object asks one of the chart's own issuers, which answer only HTTP-01 challenges.
func hasChartsIssuer(r *review, o *unstructured.Unstructured) bool {
	issuer := values.StringAt(o.Object, "metadata", "annotations", "cert-manager.io/issuer")
	_, named := r.chosen().Naming(issuer)
	return !named && (issuer == r.Key.Name+"-issuer" || issuer == r.Key.Name+"-gw-issuer")
}

// isIssued reports whether an annotation makes cert-manager, an ingress controller or a cloud's load balancer provide
// the certificate.
func isIssued(o *unstructured.Unstructured) bool {
	annotations, _ := values.At(o.Object, "metadata", "annotations").(map[string]any)
	for key := range annotations {
		if strings.HasPrefix(key, "alb.ingress.kubernetes.io/") || slices.Contains([]string{
			"cert-manager.io/issuer",
			"cert-manager.io/cluster-issuer",
			"kubernetes.io/tls-acme",
			"networking.gke.io/managed-certificates",
			"ingress.gcp.kubernetes.io/pre-shared-cert",
			"appgw.ingress.kubernetes.io/appgw-ssl-certificate",
			"traefik.ingress.kubernetes.io/router.tls.certresolver",
		}, key) {
			return true
		}
	}
	return false
}

func servedCertificates(r *review) []servedCertificate {
	var out []servedCertificate
	for _, o := range r.Rendered.Objects {
		switch {
		case o.GetKind() == "Ingress" && !isUnserved(r, o):
			var host string
			if rules := values.MapsAt(o.Object, "spec", "rules"); len(rules) > 0 {
				host = values.StringAt(rules[0], "host")
			}
			for _, tls := range values.MapsAt(o.Object, "spec", "tls") {
				out = append(out, servedCertificate{by: o, secret: values.StringAt(tls, "secretName"), host: host})
			}
		case isGateway(o):
			for _, listener := range values.MapsAt(o.Object, "spec", "listeners") {
				for _, ref := range values.MapsAt(listener, "tls", "certificateRefs") {
					out = append(out, servedCertificate{
						by:       o,
						secret:   values.StringAt(ref, "name"),
						listener: values.StringAt(listener, "name"),
						host:     values.StringAt(listener, "hostname"),
					})
				}
			}
		}
	}

	return slices.DeleteFunc(out[:min(len(out), maxLookups)], func(c servedCertificate) bool { return c.secret == "" })
}
