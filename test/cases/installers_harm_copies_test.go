//go:build bridge

package cases_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

const (
	withOwnListenerCertificate = `
global: {ingress: {enabled: false}, gatewayApi: {enabled: true, configureCertmanager: false}}
gatewayApiResources: {gateway: {listeners: {gitlab-web: {tls: {certificateRefs: [{name: site}]}}}}}`

	turnOffWebIngress = `gitlab: {webservice: {ingress: {enabled: false}}}`
)

// harmfulChangesOfCopies let a value fall back to a default that a copy of the chart's values.yaml has written.
// The stand-in charts have too few defaults for that.
var harmfulChangesOfCopies = []harm{
	{
		name:           "the last web route falls back to its copied default",
		publishedOnly:  true,
		copiesDefaults: true,
		from:           "10.3.0",
		to:             "10.3.0",
		before:         `global: {gatewayApi: {enabled: false, installEnvoy: false, configureCertmanager: false}}`,
		edit:           `global: {ingress: {enabled: false}}`,
		wantCode:       finding.RouteRemoved,
		waysPast: []wayPast{
			{advice: "set gitlab.webservice.ingress.enabled: false", edit: turnOffWebIngress},
			{advice: "for a route of your own", copies: true},
		},
		lookAlikes: map[string]string{
			"another class": `global: {ingress: {class: haproxy}}`,
		},
	},
	{
		name:           "the issuer falls back to its copied default",
		publishedOnly:  true,
		copiesDefaults: true,
		from:           "10.3.0",
		to:             "10.3.0",
		before: `
global:
  gatewayApi: {enabled: false, installEnvoy: false, configureCertmanager: false}
  ingress: {configureCertmanager: true, tls: null}
  kas: {enabled: false}
certmanager-issuer: {email: admin@example.com}`,
		edit:     `global: {ingress: {configureCertmanager: false}}`,
		wantCode: finding.NotProvided,
		waysPast: []wayPast{{advice: "to use the self-signed one", copies: true}, nameCertificate},
	},
	{
		name:           "the certificate of a listener falls back to its copied default",
		publishedOnly:  true,
		copiesDefaults: true,
		from:           "10.3.0",
		to:             "10.3.0",
		before:         withOwnListenerCertificate,
		edit: `
gatewayApiResources: {gateway: {listeners: {gitlab-web: {tls: {certificateRefs: [{name: gitlab-tls}]}}}}}`,
		wantCode: finding.NotProvided,
		waysPast: []wayPast{
			{advice: "name your certificate in", edit: withOwnListenerCertificate},
			{advice: "if you provide the Secret under this default name", copies: true},
		},
	},
	{
		name:           "the copied defaults of chart 10 replace the Ingress",
		publishedOnly:  true,
		copiesDefaults: true,
		from:           "9.11.4",
		to:             "10.0.2",
		before:         `certmanager-issuer: {email: admin@example.com}`,
		edit:           `global: {ingress: {enabled: false}}`,
		wantCode:       finding.RouteRemoved,
		waysPast:       []wayPast{{advice: "set gitlab.webservice.ingress.enabled: false", edit: turnOffWebIngress}},
	},
}

// The user's own controller may serve the chart's default class, although the operator cannot know that.
func TestInstallersAdmitTheUpgradeOfACopyThatKeepsItsIngress(t *testing.T) {
	folder := harmChartFolder(t)
	keepsIngress := harm{
		name:           "the default class",
		ways:           operatorWays,
		publishedOnly:  true,
		copiesDefaults: true,
		from:           "10.3.0",
		to:             "10.3.2",
		before: `
global:
  gatewayApi: {enabled: false, installEnvoy: false, configureCertmanager: false}
  ingress: {enabled: true, class: null}`,
	}

	forEachWay(t, []harm{keepsIngress}, func(t *testing.T, h harm, way string) {
		t.Helper()

		change := gitLabChange{charts: folder, before: h.revision(t, h.from), after: h.revision(t, h.to)}
		if got := change.refusal(t, way); got != "" {
			t.Errorf("errors for the upgrade = %q, want none", got)
		}
	})
}
