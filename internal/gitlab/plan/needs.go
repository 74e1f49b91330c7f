package plan

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// prerequisiteFaults reports things that a rendered GitLabCore needs but that neither the chart nor the operator
// provides, such as object storage or cert-manager.
func prerequisiteFaults(p *Plan) []finding.Fault {
	if p.Release.Kind != ReleaseKindGitLabCore {
		return nil
	}

	input := p.ChartInput()
	faults := gitlabchart.Check(input, gitlabchart.OfObjects)

	// Values that could not be read may change the issuer or the ServiceAccount.
	if p.Incomplete() {
		return faults
	}

	userValues := input.Current.Settings.Choices()
	return slices.Concat(faults, certManagerFaults(p, userValues), hookAccountFaults(p, userValues))
}

// certManagerFaults warns when the release uses the chart's own Issuer in a cluster without cert-manager.
// The general check for unserved kinds misses this case, because the Issuer is created by a Job and is not rendered.
func certManagerFaults(p *Plan, userValues settings.Choices) []finding.Fault {
	emailOrigin, configuresIssuer := userValues.FirstSet("certmanager-issuer.email")
	issuerKind := schema.FromAPIVersionAndKind(versionCertManager, "Issuer")
	if !configuresIssuer || !isKnownUnserved(p.Capabilities, issuerKind) {
		return nil
	}
	if !slices.ContainsFunc(p.Rendered.Objects, hasIssuerAnnotation) {
		return nil
	}

	const message = "the certificates need cert-manager, " +
		"but the cluster does not have it and the operator does not install it"
	fault := chartcheck.Fault(finding.Warning, finding.NotProvided, "", message)
	return []finding.Fault{fault.Advise("install cert-manager").At(emailOrigin)}
}

func hasIssuerAnnotation(obj *unstructured.Unstructured) bool {
	return values.StringAt(obj.Object, "metadata", "annotations", "cert-manager.io/issuer") != ""
}
