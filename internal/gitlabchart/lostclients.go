package gitlabchart

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The checks in this file refuse a change that cuts all clients off because a value is lost. They compare with the
// objects of the last render, since the operator's reconciler does not have the values of those objects.

// lostCertificate starts the entry of binding.AnnotationAccept with which a user gives up a named certificate.
// No value can do that, because a copy of the chart's defaults has every setting of the self-signed certificate.
const lostCertificate binding.Kind = "certificate"

// These values turn off only the route to webservice. The chart's values.yaml has neither, so they show an intent
// even in a copy of that file.
const (
	webIngressSwitch = "gitlab.webservice.ingress.enabled"
	webRouteSwitch   = "gitlab.webservice.gatewayRoute.enabled"
)

// checkDroppedWebRoute refuses an edit that drops the last route to the hostname without turning it off.
func checkDroppedWebRoute(r *review) []finding.Fault {
	unservedClass := findUnservedClass(r, "Ingress", "ingressClassName")
	hasOnlyUnservedIngress := unservedClass != "" && slices.Equal(r.routes().HTTP, []string{"Ingress"})
	if !needsRoute(r, routeHTTP) || (!r.routes().lacksHTTP() && !hasOnlyUnservedIngress) {
		return nil
	}

	// The hostname may change in the same edit, so routes for any host count.
	servedKinds := func(objects []*unstructured.Unstructured) []string {
		served := slices.DeleteFunc(slices.Clone(objects), func(obj *unstructured.Unstructured) bool {
			return unservedClass != "" && values.StringAt(obj.Object, "spec", "ingressClassName") == unservedClass
		})
		return routesFor(served, nil).HTTP
	}
	remainingKinds := servedKinds(r.Rendered.Objects)
	lostKinds := slices.DeleteFunc(servedKinds(r.Previous.LastRender()), func(kind string) bool {
		return slices.Contains(remainingKinds, kind) || r.isWebRouteTurnedOff(kind)
	})
	if len(lostKinds) == 0 || hasUserWebRoute(r) || isWebRouteLostByUpgrade(r) {
		return nil
	}

	message := "the change removes the last route to the hostname (" + strings.Join(lostKinds, ", ") + ")"
	if hasOnlyUnservedIngress {
		message += ", since no controller serves the chart's default class of Ingress"
	}

	fault := chartcheck.Fault(finding.Error, finding.RouteRemoved, r.Fields.Hostname, message).
		Advise("restore the values of the route").
		WithFix(
			finding.Fix{When: "to do without it", Do: "set " + r.turnOffSettings(lostKinds)},
			r.externalRouteFix("for a route of your own", finding.RouteRemoved, routeHTTP),
		)
	return []finding.Fault{lowerIfNotPreventable(r, withRouteName(fault, routeHTTP), httpValues())}
}

// isWebRouteLostByUpgrade reports whether the stage OfUpgrade has the better advice, since a new chart drops the route.
func isWebRouteLostByUpgrade(r *review) bool {
	if !versioning.Older(r.Previous.Version, r.Version) {
		return false
	}

	upgradeFaults := slices.Concat(checkLostRoutes(r), checkLostIngress(r))
	return slices.ContainsFunc(upgradeFaults, func(fault finding.Fault) bool { return RouteOf(fault) == routeHTTP })
}

// isWebRouteTurnedOff reports whether the user has written a value that rules out a kind of route to webservice.
func (r *review) isWebRouteTurnedOff(kind string) bool {
	switch kind {
	case "Service":
		return r.isSetByUser("gitlab.webservice.service.type")
	case "HTTPRoute":
		return r.isDisabledOnPurpose("global.gatewayApi.enabled") || r.isDisabledByUser(webRouteSwitch)
	default:
		return r.isDisabledOnPurpose("global.ingress.enabled") || r.isDisabledByUser(webIngressSwitch)
	}
}

// turnOffSettings returns the values with which isWebRouteTurnedOff is true for each of the kinds.
func (r *review) turnOffSettings(kinds []string) string {
	var assignments []string
	for _, kind := range kinds {
		switch kind {
		case "Service":
			assignments = append(assignments, "gitlab.webservice.service.type: ClusterIP")
		case "HTTPRoute":
			assignments = append(assignments, r.turnOffSetting("global.gatewayApi.enabled", webRouteSwitch))
		default:
			assignments = append(assignments, r.turnOffSetting("global.ingress.enabled", webIngressSwitch))
		}
	}
	return strings.Join(assignments, " and ")
}

// turnOffSetting returns the assignment that disables a route: the global switch, unless that would show no intent.
func (r *review) turnOffSetting(globalSwitch, webserviceSwitch string) string {
	if r.userValues().MayBeCopied(globalSwitch, false) {
		return webserviceSwitch + ": false"
	}
	return globalSwitch + ": false"
}

// checkLostCertificates refuses a change after which nothing issues a certificate that clients have trusted so far.
func checkLostCertificates(r *review) []finding.Fault {
	if !needsCertificates(r) || !needsRoute(r, routeHTTP) {
		return nil
	}

	for _, cert := range findCertificates(r) {
		_, isUntrusted := checkDefaultCertificate(r, cert)
		isIssued := hasCertificateProvider(cert.owner) && !isUntrusted
		isNamed := r.isNamedByUser(cert.secretName) && !cert.mayHaveCopiedName(r)
		if isIssued || isNamed {
			continue
		}

		old, wasTrusted := findReplacedTrusted(r, cert)
		if !wasTrusted {
			continue
		}

		if fault, isUnwanted := checkReplacement(r, old, cert); isUnwanted {
			fault.Severity = finding.Error
			fault = fault.WithNote(old.describeAsLost(r))
			return []finding.Fault{lowerIfNotPreventable(r, fault, certificateValues())}
		}
	}
	return nil
}

// checkReplacement reports a default certificate in place of a trusted one, unless the user has asked for it.
//
// Turning the chart's issuer off gives up only the certificates of that issuer. It says nothing about the user's own
// certificate or issuer, because it is always off with those. In a copy of the chart's defaults, neither
// that switch nor the default name of a Secret shows an intent.
func checkReplacement(r *review, old, cert certificateRef) (finding.Fault, bool) {
	wasUsersOwn := !usesChartIssuer(r, old.owner)
	isListenerWithoutIssuer := !cert.isForIngress() && !hasCertificateProvider(cert.owner)
	needsAcceptance := wasUsersOwn || r.userValues().MayBeCopied("global.ingress.configureCertmanager", false)

	switch {
	case needsAcceptance && getsSelfSigned(r, cert):
		askForIt, isAccepted := acceptanceOfReplacement(r, "to use the self-signed one")
		return selfSignedFault(r, askForIt), !isAccepted
	case wasUsersOwn && isListenerWithoutIssuer && old.isSameReference(cert):
		fault := defaultListenerSecretFault(r, cert)
		if !cert.mayHaveCopiedName(r) {
			return fault, true
		}
		keepName, isAccepted := acceptanceOfReplacement(r, "if you provide the Secret under this default name")
		return fault.WithFix(keepName), !isAccepted
	default:
		return checkDefaultCertificate(r, cert)
	}
}

// acceptanceOfReplacement returns how the user accepts a default certificate in place of the certificates of the last
// render, and whether the user has done so. The condition introduces the advice.
func acceptanceOfReplacement(r *review, condition string) (fix finding.Fix, isAccepted bool) {
	certificates := certificatesOf(r.Previous.LastRender())
	secretNames := make([]string, 0, len(certificates))
	for _, old := range certificates {
		secretNames = append(secretNames, old.secretName)
	}
	slices.Sort(secretNames)
	replaced := strings.Join(slices.Compact(secretNames), "\n")

	hasHiddenValues := r.HasHiddenValues || r.Previous.Edited().HasHiddenValues
	acceptance := binding.Context{
		Accepted:   r.Annotations[binding.AnnotationAccept],
		AcceptedBy: r.AcceptedBy,
		NoDigest:   hasHiddenValues && r.Audience == AnyCaller,
	}
	return acceptance.AcceptanceOf(lostCertificate, replaced, condition)
}

// defaultListenerSecretFault reports a listener that has lost its issuer, or the name of its Secret.
func defaultListenerSecretFault(r *review, cert certificateRef) finding.Fault {
	return r.warn(warning{
		code:    finding.NotProvided,
		id:      "certificate of a listener",
		origin:  r.firstUserOrigin("global.gatewayApi.enabled"),
		message: "a listener gets " + r.describeObject("Secret", cert.secretName) + ", which nothing issues",
		remedy:  "name your certificate in " + cert.referencesPath(r),
		fixes:   []finding.Fix{{When: "if the Gateway had an issuer", Do: "restore its annotation"}},
	})
}

// findReplacedTrusted returns the certificate that the last render had in its place, if that was issued, or was in
// another Secret than the self-signed one. A Gateway takes the place of an Ingress only once that Ingress is removed.
func findReplacedTrusted(r *review, cert certificateRef) (certificateRef, bool) {
	newCerts := findCertificates(r)
	for _, old := range certificatesOf(r.Previous.LastRender()) {
		// A user's own Secret can have the same suffix, as example-com-wildcard-tls does.
		wasSelfSigned := old.secretName == old.owner.GetLabels()["release"]+selfSignedSuffix
		wasNamed := !wasSelfSigned && old.secretName != cert.secretName
		wasIssued := hasCertificateProvider(old.owner)
		wasTrusted := wasIssued || wasNamed

		isChanged := old.isSameReference(cert) && !old.hasSameSource(cert)
		leavesItsHost := old.hostname == cert.hostname && !slices.ContainsFunc(newCerts, old.isContinuedBy)
		if wasTrusted && (isChanged || leavesItsHost) {
			return old, true
		}
	}
	return certificateRef{}, false
}

// describeAsLost says which Ingress or Gateway had a trusted certificate.
func (c certificateRef) describeAsLost(r *review) string {
	owner := "the " + c.owner.GetKind()
	if r.canShowNames() {
		owner = r.describeObject(c.owner.GetKind(), c.owner.GetName())
	}
	return "until this change, the certificate of " + owner + " was issued or named"
}

// referencesPath returns the chart value that names the Secrets of a listener.
func (c certificateRef) referencesPath(r *review) string {
	return gatewayPathsOf(r.Version).listeners + "." + c.listener + ".tls.certificateRefs"
}

// mayHaveCopiedName reports whether a listener's Secret has its default name, in a copy of the chart's defaults.
func (c certificateRef) mayHaveCopiedName(r *review) bool {
	return !c.isForIngress() && r.userValues().MayBeCopied(c.referencesPath(r)+".0.name", c.secretName)
}

// isSameReference reports whether both belong to the same Ingress, or to the same listener.
func (c certificateRef) isSameReference(other certificateRef) bool {
	return c.owner.GetName() == other.owner.GetName() && c.listener == other.listener
}

// hasSameSource reports whether both use the same Secret, and get it filled in the same way.
func (c certificateRef) hasSameSource(other certificateRef) bool {
	return c.secretName == other.secretName && hasCertificateProvider(c.owner) == hasCertificateProvider(other.owner)
}

// isContinuedBy reports whether the reference still exists, or another one serves its host with its certificate.
func (c certificateRef) isContinuedBy(next certificateRef) bool {
	return c.isSameReference(next) || (c.hostname == next.hostname && c.hasSameSource(next))
}

// lowerIfNotPreventable marks an error as being about the change. It lowers the error if unknown values can set any of
// the given chart values, or if blocking the change would only stop an upgrade halfway.
func lowerIfNotPreventable(r *review, fault finding.Fault, dottedPaths []string) finding.Fault {
	fault.Transition = true
	if r.Previous.UpgradeBegun {
		return fault.Lower(finding.Because("the upgrade has begun"))
	}
	return r.lowerIfEitherUnknown(fault, dottedPaths)
}
