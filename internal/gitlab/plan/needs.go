package plan

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// needFaults reports what the pods of an instance are told to use, and neither the chart nor the operator provides.
func needFaults(p *Plan) []finding.Fault {
	if p.Release.Kind != ReleaseKindGitLabCore {
		return nil
	}
	in := p.ChartInput()
	found := gitlabchart.Check(in, gitlabchart.OfObjects)
	if p.Incomplete() {
		return found
	}
	chosen := in.Current.Settings.Choices()
	return slices.Concat(found, issuerFaults(p, chosen), hookAccountFaults(p, chosen))
}

// issuerFaults warns of the chart's own Issuer in a cluster without cert-manager. A Job creates it,
// so no rendered object has its kind.
func issuerFaults(p *Plan, chosen settings.Choices) []finding.Fault {
	issuer := schema.FromAPIVersionAndKind(versionCertManager, "Issuer")
	origin, hasEmail := chosen.At("certmanager-issuer.email")
	if !hasEmail || p.Capabilities.Assumed || p.Capabilities.Partial || serves(p.Capabilities, issuer) {
		return nil
	}
	for _, o := range p.Rendered.Objects {
		if values.StringAt(o.Object, "metadata", "annotations", "cert-manager.io/issuer") != "" {
			return []finding.Fault{chartcheck.Fault(
				finding.Warning,
				finding.NotProvided,
				"",
				"the certificates need cert-manager, but the cluster does not have it and the operator does not install it",
			).Advise("install cert-manager").At(origin)}
		}
	}
	return nil
}
