package settings

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

const omniAuthPrefix = "global.appConfig.omniauth."

// omniAuthRules report mistakes that break single sign-on. OmniAuth is the library with which GitLab signs users in
// through a provider such as SAML or GitHub.
//
// An item of "providers" either references a Secret that holds the whole provider, as in {secret: NAME}, or is
// written inline, as in {name: kerberos}.
func omniAuthRules() []rule {
	return []rule{
		{
			path:           omniAuthPrefix + "autoSignInWithProvider",
			severity:       finding.Warning,
			dependsOnUnset: true,
			violatedBy:     isUnconfiguredProvider,
			problem:        "names a provider that is not configured, so the sign-in page leads nowhere",
			remedy:         "add it to " + omniAuthPrefix + "providers",
			source:         "GitLab, app/controllers/sessions_controller.rb",
		},
		{
			path:       omniAuthPrefix + "providers.*.name",
			severity:   finding.Warning,
			violatedBy: isInlineProviderWithoutCredentials,
			problem: "this provider needs credentials or an address, but an inline entry cannot have them, " +
				"so its sign-in fails",
			remedy: "put the whole provider into a Secret, and write only secret and key here",
			source: "chart, _checkConfig_omniauth.tpl",
		},
	}
}

// isUnconfiguredProvider reports whether autoSignInWithProvider names a provider that is certainly not in the list.
func isUnconfiguredProvider(name setting) bool {
	providers := name.sibling("providers")
	if !name.isTruthy() || !name.sibling("enabled").isTruthy() || providers.hasPlaceholder() {
		return false
	}

	for _, provider := range providers.children() {
		// A provider in a Secret can have any name.
		if provider.get("secret").isTruthy() || provider.get("name").text() == name.text() {
			return false
		}
	}
	return true
}

// isInlineProviderWithoutCredentials reports whether an inline provider is of a kind that needs credentials or an
// address. The chart accepts those settings only from a Secret.
func isInlineProviderWithoutCredentials(name setting) bool {
	needCredentials := []string{
		"saml",
		"openid_connect",
		"oauth2_generic",
		"google_oauth2",
		"github",
		"gitlab",
		"bitbucket",
		"azure_activedirectory_v2",
	}

	isOmniAuthEnabled := name.fromRoot(omniAuthPrefix + "enabled").isTruthy()
	return isOmniAuthEnabled && slices.Contains(needCredentials, name.text())
}
