package gitlabchart

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The annotations with which an Ingress or a Gateway asks cert-manager for its certificates.
const (
	annotationIssuer        = "cert-manager.io/issuer"
	annotationClusterIssuer = "cert-manager.io/cluster-issuer"
)

// selfSignedSuffix follows the release's name in the name of the Secret with the chart's self-signed certificate.
const selfSignedSuffix = "-wildcard-tls"

// checkCertificates warns about TLS certificates that clients will not accept: ones that nothing issues, the chart's
// self-signed fallback, and ones that several Ingresses compete for. Each cause is reported once.
func checkCertificates(r *review) []finding.Fault {
	if !needsCertificates(r) {
		return nil
	}

	certs := findCertificates(r)
	faults := slices.Concat(checkTwoIssuers(r, certs), checkSharedCertificates(r, certs))
	for _, cert := range certs {
		if r.isNamedByUser(cert.secretName) {
			continue
		}

		fault, found := checkDefaultCertificate(r, cert)
		hasSameCause := func(other finding.Fault) bool { return other.Value == fault.Value }
		if !found || slices.ContainsFunc(faults, hasSameCause) {
			continue
		}

		// The user may have created a Secret under the default name. The self-signed Secret exists in any case.
		if cert.isSelfSigned() || r.Surroundings.Secret(cert.secretName, "") != Present {
			faults = append(faults, fault)
		}
	}
	return faults
}

// needsCertificates reports whether GitLab is served with TLS, and the switches that decide who issues it are known.
func needsCertificates(r *review) bool {
	https, _ := r.Settings.Written("global.hosts.https")
	return https != false && !r.hasUnknownSwitch(certificateSwitches())
}

// certificateRef is a reference to a Secret with which the release terminates TLS.
type certificateRef struct {
	// owner is the Ingress or Gateway that has the reference.
	owner *unstructured.Unstructured
	// listener is the name of the Gateway's listener. It is empty for an Ingress.
	listener   string
	secretName string
	hostname   string
}

func (c certificateRef) isForIngress() bool {
	return c.listener == ""
}

// isSelfSigned reports whether the Secret has the name under which the chart generates a self-signed certificate.
func (c certificateRef) isSelfSigned() bool {
	return strings.HasSuffix(c.secretName, selfSignedSuffix)
}

// findCertificates returns the certificates of the rendered Gateways, and of the Ingresses that a controller serves.
func findCertificates(r *review) []certificateRef {
	isUnserved := func(obj *unstructured.Unstructured) bool { return isUnservedIngress(r, obj) }
	return certificatesOf(slices.DeleteFunc(slices.Clone(r.Rendered.Objects), isUnserved))
}

// certificatesOf returns the certificates of the Ingresses and Gateways among some objects, up to maxSecretLookups.
func certificatesOf(objects []*unstructured.Unstructured) []certificateRef {
	var certs []certificateRef
	for _, obj := range objects {
		switch {
		case obj.GetKind() == "Ingress":
			certs = append(certs, ingressCertificates(obj)...)
		case isGateway(obj):
			certs = append(certs, gatewayCertificates(obj)...)
		}
	}

	certs = certs[:min(len(certs), maxSecretLookups)]
	return slices.DeleteFunc(certs, func(cert certificateRef) bool { return cert.secretName == "" })
}

func ingressCertificates(ingress *unstructured.Unstructured) []certificateRef {
	var hostname string
	if rules := values.MapsAt(ingress.Object, "spec", "rules"); len(rules) > 0 {
		hostname = values.StringAt(rules[0], "host")
	}

	entries := values.MapsAt(ingress.Object, "spec", "tls")
	certs := make([]certificateRef, len(entries))
	for i, entry := range entries {
		certs[i] = certificateRef{owner: ingress, secretName: values.StringAt(entry, "secretName"), hostname: hostname}
	}
	return certs
}

func gatewayCertificates(gateway *unstructured.Unstructured) []certificateRef {
	var certs []certificateRef
	for _, listener := range values.MapsAt(gateway.Object, "spec", "listeners") {
		for _, ref := range values.MapsAt(listener, "tls", "certificateRefs") {
			certs = append(certs, certificateRef{
				owner:      gateway,
				listener:   values.StringAt(listener, "name"),
				secretName: values.StringAt(ref, "name"),
				hostname:   values.StringAt(listener, "hostname"),
			})
		}
	}
	return certs
}

// checkSharedCertificates warns if cert-manager fills a Secret for one Ingress, while an Ingress for another hostname
// uses the same Secret.
func checkSharedCertificates(r *review, certs []certificateRef) []finding.Fault {
	for _, cert := range certs {
		if !cert.isForIngress() || !usesCertManager(cert.owner) {
			continue
		}

		isShared := slices.ContainsFunc(certs, func(other certificateRef) bool {
			return other.isForIngress() && other.secretName == cert.secretName && other.hostname != cert.hostname
		})
		if isShared {
			return []finding.Fault{sharedCertificateFault(r, cert)}
		}
	}
	return nil
}

func sharedCertificateFault(r *review, cert certificateRef) finding.Fault {
	secretPaths := "gitlab.webservice.ingress.tls.secretName, gitlab.kas.ingress.tls.secretName"
	if len(serviceNames(r.Rendered.Objects, "gitlab-pages")) > 0 {
		secretPaths += ", gitlab.gitlab-pages.ingress.tls.secretName"
	}

	origin, isNamed := r.userValues().FindMention(cert.secretName)
	if !isNamed {
		origin = ingressOrigin(r)
	}

	fault := r.warn(warning{
		code:   finding.NotProvided,
		id:     "shared certificate",
		origin: origin,
		message: "several Ingresses ask cert-manager to write the same Secret, " +
			"so only one Ingress gets its certificate",
		// Without tls.enabled, the pods would mount a self-signed CA that is no longer generated.
		remedy: "give each Ingress its own Secret in " + secretPaths +
			" and registry.ingress.tls.secretName, and set global.ingress.tls.enabled: true",
	})
	if !isNamed {
		return fault
	}

	// A user who names the Secret may fill it too, and then does not need cert-manager.
	disableCertManager := "remove cert-manager's annotation instead"
	if usesChartIssuer(r, cert.owner) {
		disableCertManager = "set global.ingress.configureCertmanager: false instead"
	}
	return fault.WithFix(finding.Fix{When: "if you provide this certificate", Do: disableCertManager})
}

// checkDefaultCertificate checks that a Secret with one of the chart's default names gets a trusted certificate.
func checkDefaultCertificate(r *review, cert certificateRef) (finding.Fault, bool) {
	if cert.isForIngress() {
		return checkIngressCertificate(r, cert)
	}
	return checkListenerCertificate(r, cert)
}

func checkIngressCertificate(r *review, cert certificateRef) (finding.Fault, bool) {
	if strings.HasSuffix(cert.secretName, "-openbao-tls") {
		return checkOpenBaoCertificate(r, cert)
	}

	isForPages := r.isSetByUser("global.pages.enabled") && strings.HasSuffix(cert.secretName, "-pages-tls")
	isIssued := hasCertificateProvider(cert.owner) && !asksChartIssuerForWildcard(r, cert)
	if isForPages && !isIssued {
		return pagesCertificateFault(r, "gitlab.gitlab-pages.ingress.tls.secretName"), true
	}

	// Disabling the chart's issuer is the way to ask for the self-signed certificate.
	if !getsSelfSigned(r, cert) || r.isDisabledByUser("global.ingress.configureCertmanager") {
		return finding.Fault{}, false
	}

	askForIt := finding.Fix{When: "to keep the self-signed one", Do: "set global.ingress.configureCertmanager: false"}
	return selfSignedFault(r, askForIt), true
}

// getsSelfSigned reports whether an Ingress is served with the certificate that the chart generates.
func getsSelfSigned(r *review, cert certificateRef) bool {
	generatesSecrets, _ := r.Settings.Written("shared-secrets.enabled")
	return cert.isForIngress() && cert.isSelfSigned() && generatesSecrets != false &&
		!hasCertificateProvider(cert.owner)
}

// selfSignedFault returns the warning about that certificate, with the fix by which the user asks for it.
func selfSignedFault(r *review, askForIt finding.Fix) finding.Fault {
	return r.warn(warning{
		code:    finding.NotProvided,
		id:      "self-signed certificate",
		origin:  ingressOrigin(r),
		message: "the Ingress gets a self-signed certificate, which runners and Git clients reject",
		remedy:  "name your certificate in global.ingress.tls.secretName",
		fixes: []finding.Fix{
			{Do: "set global.ingress.configureCertmanager: true and certmanager-issuer.email"},
			askForIt,
		},
	})
}

func checkListenerCertificate(r *review, cert certificateRef) (finding.Fault, bool) {
	isForPages := r.isSetByUser("global.pages.enabled") && cert.listener == "pages-web"
	if isForPages && asksChartIssuerForWildcard(r, cert) {
		return pagesCertificateFault(r, gatewayPathsOf(r.Version).listeners+".pages-web.tls.certificateRefs"), true
	}

	// A user who disables the chart's issuer means to create the Secrets.
	if hasCertificateProvider(cert.owner) || r.isDisabledByUser("global.gatewayApi.configureCertmanager") {
		return finding.Fault{}, false
	}

	origin := r.firstUserOrigin("global.gatewayApi.enabled")
	remedy := "set certmanager-issuer.email and global.gatewayApi.configureCertmanager: true"
	if issuerField := r.Fields.Issuers[origin.Field]; issuerField != "" {
		remedy = "set " + issuerField
	}

	return r.warn(warning{
		code:    finding.NotProvided,
		id:      "certificate of the Gateway",
		origin:  origin,
		message: "nothing issues the certificates of the release's Gateway",
		remedy:  remedy,
		fixes: []finding.Fix{{
			When: "for certificates of your own",
			Do: "set global.gatewayApi.configureCertmanager: false and create the Secrets that its listeners name, " +
				"such as " + r.describeObject("Secret", cert.secretName),
		}},
	}), true
}

// pagesCertificateFault asks the user to provide the wildcard certificate of GitLab Pages in the value at secretPath.
func pagesCertificateFault(r *review, secretPath string) finding.Fault {
	return r.warn(warning{
		code:    finding.NotProvided,
		id:      "certificate of Pages",
		origin:  r.originOf("global.pages.enabled"),
		message: "nothing issues the certificate of Pages, because the chart's issuer cannot get a wildcard",
		remedy:  "name your certificate in " + secretPath,
	})
}

// ingressOrigin returns the value with which the user asked for an Ingress.
func ingressOrigin(r *review) values.Origin {
	return r.firstUserOrigin("global.ingress.enabled", "gitlab.webservice.ingress.enabled", "global.ingress.class")
}

// asksChartIssuerForWildcard reports whether a wildcard certificate is requested from one of the chart's issuers.
// That fails, because they answer only HTTP-01 challenges.
func asksChartIssuerForWildcard(r *review, cert certificateRef) bool {
	return strings.HasPrefix(cert.hostname, "*") && usesChartIssuer(r, cert.owner)
}

// usesChartIssuer reports whether an Ingress or Gateway names a cert-manager Issuer that the chart creates.
func usesChartIssuer(r *review, obj *unstructured.Unstructured) bool {
	issuer := values.StringAt(obj.Object, "metadata", "annotations", annotationIssuer)
	hasDefaultName := issuer == r.Key.Name+"-issuer" || issuer == r.Key.Name+"-gw-issuer"
	return hasDefaultName && !r.isNamedByUser(issuer)
}

func usesCertManager(obj *unstructured.Unstructured) bool {
	annotations, _ := values.At(obj.Object, "metadata", "annotations").(map[string]any)
	return annotations[annotationIssuer] != nil || annotations[annotationClusterIssuer] != nil
}

// hasCertificateProvider reports whether an annotation makes cert-manager, an ingress controller or a cloud load
// balancer provide the certificate of an Ingress or Gateway.
func hasCertificateProvider(obj *unstructured.Unstructured) bool {
	const awsLoadBalancerPrefix = "alb.ingress.kubernetes.io/"
	providerAnnotations := []string{
		annotationIssuer,
		annotationClusterIssuer,
		"kubernetes.io/tls-acme",
		"networking.gke.io/managed-certificates",
		"ingress.gcp.kubernetes.io/pre-shared-cert",
		"appgw.ingress.kubernetes.io/appgw-ssl-certificate",
		"traefik.ingress.kubernetes.io/router.tls.certresolver",
	}

	annotations, _ := values.At(obj.Object, "metadata", "annotations").(map[string]any)
	for key := range annotations {
		if strings.HasPrefix(key, awsLoadBalancerPrefix) || slices.Contains(providerAnnotations, key) {
			return true
		}
	}
	return false
}
