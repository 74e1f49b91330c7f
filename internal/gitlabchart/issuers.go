package gitlabchart

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkTwoIssuers warns if an Ingress or a Gateway names both an Issuer and a ClusterIssuer. Usually the chart has
// added its own Issuer beside the user's ClusterIssuer. Each kind of object is reported once.
func checkTwoIssuers(r *review, certs []certificateRef) []finding.Fault {
	var faults []finding.Fault
	for _, kind := range []string{"Ingress", "Gateway"} {
		owners := findOwnersWithTwoIssuers(certs, kind)
		switches := chartIssuerSwitches(r, owners)
		if len(owners) == 0 || r.hasUnknownSwitch(switches) {
			continue
		}

		issuer := "an Issuer"
		remedy := "remove either " + annotationIssuer + " or " + annotationClusterIssuer
		if len(switches) > 0 {
			issuer = "the chart's Issuer"
			remedy = "set " + strings.Join(switches, " and ") + " to false"
		}

		fault := r.warn(warning{
			code:   finding.NotProvided,
			id:     "two issuers on " + kind,
			origin: clusterIssuerOrigin(r, owners[0]),
			message: "the " + kind + " names " + issuer + " beside this ClusterIssuer, " +
				"so cert-manager creates no certificate for it",
			remedy: remedy,
		})
		if kind == "Gateway" && len(switches) > 0 {
			fault = fault.WithNote(plainListenerNote(r))
		}
		faults = append(faults, fault.WithSource("cert-manager, certificate-shim/sync.go"))
	}
	return faults
}

// plainListenerNote returns a note if the chart's Gateway listens on port 80 only for the chart's Issuer, or else "".
func plainListenerNote(r *review) string {
	const redirect = "global.gatewayApi.httpToHttpsRedirect"
	if r.Settings.Value(redirect) != false {
		return ""
	}
	return "without the chart's Issuer the Gateway has no listener on port 80, " +
		"so a ClusterIssuer that uses HTTP-01 also needs " + redirect + ": true"
}

// findOwnersWithTwoIssuers returns the objects of a kind that need a certificate and have both annotations.
func findOwnersWithTwoIssuers(certs []certificateRef, kind string) []*unstructured.Unstructured {
	var owners []*unstructured.Unstructured
	for _, cert := range certs {
		annotations, _ := values.At(cert.owner.Object, "metadata", "annotations").(map[string]any)
		hasBoth := annotations[annotationIssuer] != nil && annotations[annotationClusterIssuer] != nil
		if hasBoth && cert.owner.GetKind() == kind {
			owners = append(owners, cert.owner)
		}
	}
	return owners
}

// chartIssuerSwitches returns the chart values that take the chart's Issuer off the objects, in sorted order.
func chartIssuerSwitches(r *review, owners []*unstructured.Unstructured) []string {
	var switches []string
	for _, owner := range owners {
		if usesChartIssuer(r, owner) {
			switches = append(switches, issuerSectionOf(owner)+".configureCertmanager")
		}
	}

	slices.Sort(switches)
	return slices.Compact(switches)
}

// issuerSectionOf returns the narrowest section of the chart values that decides the issuer of an Ingress or Gateway.
// The global switch of Ingresses would also take the Issuer from the other Ingresses, and make all share one Secret.
func issuerSectionOf(owner *unstructured.Unstructured) string {
	if isGateway(owner) {
		return "global.gatewayApi"
	}

	labels := owner.GetLabels()
	switch app := labels["app"]; {
	case app == "webservice", app == "kas", app == "gitlab-pages":
		return "gitlab." + app + ".ingress"
	case app == "registry", app == "minio":
		return app + ".ingress"
	case labels["app.kubernetes.io/name"] == "openbao":
		return "openbao.ingress"
	default:
		return "global.ingress"
	}
}

// clusterIssuerOrigin returns the value that gives an Ingress or Gateway its ClusterIssuer.
func clusterIssuerOrigin(r *review, owner *unstructured.Unstructured) values.Origin {
	name := values.StringAt(owner.Object, "metadata", "annotations", annotationClusterIssuer)
	section := strings.ToLower(owner.GetKind()) // As in global.ingress and gatewayApiResources.gateway.

	for _, leaf := range r.Settings.Effective().Leaves() {
		isAnnotation := slices.Contains(leaf.Path, section) && slices.Contains(leaf.Path, annotationClusterIssuer)
		if isAnnotation && leaf.Value == name {
			return leaf.Origin
		}
	}

	origin, _ := r.userValues().FindMention(name)
	return origin
}
