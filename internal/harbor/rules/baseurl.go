package rules

import (
	"regexp"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// harborRoot captures Harbor's own address. It may have a path, because a proxy can serve Harbor below one.
// It does not match an address with credentials, which a remedy must not repeat.
const harborRoot = `^(https?://[^/?#@]+(?:/[^/?#@]+)*?)/+`

// portalSections are the routes below /harbor in Harbor's portal. "/harbor" alone may be a proxy's path.
const portalSections = `projects|logs|users|robot-accounts|groups|registries|replications|distribution|` +
	`interrogation-services|labels|project-quotas|clearing-job|job-service-dashboard|configs`

var (
	apiURL    = regexp.MustCompile(harborRoot + `api/v2\.0(?:/|$)`)
	portalURL = regexp.MustCompile(
		harborRoot + `(?:harbor/(?:` + portalSections + `)|account/sign-in|devcenter-api-2\.0)(?:/|$)`,
	)
)

// checkBaseURL warns about a connection to Harbor's API or to a page of its portal, instead of to Harbor itself.
func checkBaseURL(spec v1alpha1.HarborConnectionSpec) []finding.Fault {
	if match := apiURL.FindStringSubmatch(spec.BaseURL); match != nil {
		return warnOfBaseURL("includes /api/v2.0, which the operator adds to every request", match[1])
	}
	if match := portalURL.FindStringSubmatch(spec.BaseURL); match != nil {
		return warnOfBaseURL("is a page of Harbor's portal, where the operator finds no API", match[1])
	}

	return nil
}

func warnOfBaseURL(message, correctURL string) []finding.Fault {
	warning := warn(finding.HarborValueInvalid, "spec.baseURL", "%s", message)
	return withRemedy(warning, "use %q; if that edit is refused, create another connection with it", correctURL)
}
