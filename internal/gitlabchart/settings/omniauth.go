package settings

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

const omniAuth = "global.appConfig.omniauth."

func omniAuthRules() []rule {
	return []rule{
		{
			at:       omniAuth + "providers",
			severity: finding.Warning,
			absent:   true,
			broken: when(func(s setting) bool {
				return s.on() && s.sibling("enabled").off() && !s.sibling("enabled").written()
			}),
			problem: "OmniAuth is off by default, so the sign-in page offers no provider",
			remedy:  "set " + omniAuth + "enabled",
			source:  "chart, _omniauth.tpl",
		},
		{
			at:       omniAuth + "autoSignInWithProvider",
			severity: finding.Warning,
			absent:   true,
			broken: when(func(s setting) bool {
				providers := s.sibling("providers")
				return s.on() && s.sibling("enabled").on() && !providers.unknown() &&
					!slices.ContainsFunc(providers.children(), func(p setting) bool {
						return p.get("secret").on() || p.get("name").text() == s.text()
					})
			}),
			problem: "names a provider that is not configured, so the sign-in page leads nowhere",
			remedy:  "add it to " + omniAuth + "providers",
			source:  "GitLab, app/controllers/sessions_controller.rb",
		},
		{
			at:       omniAuth + "providers.*.name",
			severity: finding.Warning,
			broken: when(func(s setting) bool {
				return s.top(omniAuth+"enabled").on() && oneOf(
					s.text(),
					"saml",
					"openid_connect",
					"oauth2_generic",
					"google_oauth2",
					"github",
					"gitlab",
					"bitbucket",
					"azure_activedirectory_v2",
				)
			}),
			problem: "this provider needs credentials or an address, but an inline entry cannot have them, so its sign-in fails",
			remedy:  "put the whole provider into a Secret, and write only secret and key here",
			source:  "chart, _checkConfig_omniauth.tpl",
		},
	}
}
