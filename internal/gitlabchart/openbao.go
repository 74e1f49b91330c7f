package gitlabchart

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
)

// Rails and CI jobs call OpenBao at its public address. Its subchart ignores the certificate and the Gateway that the
// global values give to all other routes.

func belongsToOpenBao(obj *unstructured.Unstructured) bool {
	return layout.ComponentOf(obj) == layout.OpenBao
}

// checkOpenBaoCertificate checks that something fills the default Secret of OpenBao's Ingress.
func checkOpenBaoCertificate(r *review, cert certificateRef) (finding.Fault, bool) {
	switches := []string{
		"openbao.install",
		"openbao.ingress.enabled",
		"openbao.ingress.tls.enabled",
		"openbao.ingress.configureCertmanager",
		"openbao.ingress.sslPassthroughNginx",
	}
	if hasCertificateProvider(cert.owner) || servesOwnCertificate(r, cert.owner) || r.hasUnknownSwitch(switches) {
		return finding.Fault{}, false
	}

	fault := r.warn(warning{
		code:    finding.NotProvided,
		id:      "certificate of OpenBao",
		origin:  r.originOf("openbao.install"),
		message: "nothing issues the certificate of OpenBao, because its Ingress ignores the global settings for TLS",
		remedy:  "name your certificate in openbao.ingress.tls.secretName",
	})

	// The subchart asks cert-manager only on an Ingress for NGINX.
	isNGINX := r.Settings.Value("global.ingress.provider") == "nginx"
	if isNGINX && r.Settings.Value("global.ingress.configureCertmanager") == true {
		fault = fault.Advise("set openbao.ingress.configureCertmanager: true")
	}
	return fault, true
}

// servesOwnCertificate reports whether the Ingress passes TLS through to pods that have the user's certificate.
func servesOwnCertificate(r *review, ingress *unstructured.Unstructured) bool {
	passesThrough := ingress.GetAnnotations()["nginx.ingress.kubernetes.io/ssl-passthrough"] == "true"
	return passesThrough && r.isSetByUser("openbao.tlsSecretName")
}

// checkOpenBaoGateway warns if OpenBao's route keeps the default Gateway of its subchart, which does not exist.
func checkOpenBaoGateway(r *review) []finding.Fault {
	const namePath = "openbao.gatewayRoute.gatewayName"

	objects := slices.DeleteFunc(slices.Clone(r.Rendered.Objects), func(obj *unstructured.Unstructured) bool {
		return !belongsToOpenBao(obj)
	})
	parents := parentGateways(r, objects)
	if len(parents) == 0 || r.isSetByUser(namePath) {
		return nil
	}
	if r.hasUnknownSwitch([]string{"openbao.install", "openbao.gatewayRoute.enabled"}) {
		return nil
	}

	parent := parents[0]
	global := globalGateway(r)
	if parent == global || resolveGateway(r, parent) != nil {
		return nil
	}

	message := "OpenBao's route names " + r.describeObject("Gateway", parent.name) + ", which nothing creates"
	remedy := "name the Gateway in " + namePath
	if i := slices.IndexFunc(r.Rendered.Objects, isGateway); i >= 0 {
		remedy = "name the release's " + r.describeObject("Gateway", r.Rendered.Objects[i].GetName()) +
			" in " + namePath
	} else if global.namespace != r.Key.Namespace {
		message += ", and cannot name a Gateway in another namespace"
		remedy = "set openbao.gatewayRoute.enabled: false, and create an HTTPRoute to OpenBao's active Service"
	}

	return []finding.Fault{r.warn(warning{
		code:    finding.NoRoute,
		id:      "Gateway of OpenBao",
		origin:  gatewayOrigin(r),
		message: message,
		remedy:  remedy,
	})}
}

// globalGateway returns the Gateway that the values choose for all routes. Its name is empty if they choose none.
func globalGateway(r *review) gatewayRef {
	name, _ := r.Settings.Value("global.gatewayApi.gatewayRef.name").(string)
	namespace, _ := r.Settings.Value("global.gatewayApi.gatewayRef.namespace").(string)
	return gatewayRef{name: name, namespace: cmp.Or(namespace, r.Key.Namespace)}
}
