package settings

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// pagesRules report GitLab Pages being served on GitLab's own hostname. Pages hosts websites that users publish, so it
// needs a separate domain. There is one rule for each of the two values that can set that domain.
func pagesRules() []rule {
	return []rule{
		sharedPagesHostRule("global.pages.host", isPagesOnGitLabHost),
		sharedPagesHostRule("global.hosts.pages.name", func(pagesHost setting) bool {
			isOverridden := pagesHost.fromRoot("global.pages.host").isTruthy()
			return !isOverridden && isPagesOnGitLabHost(pagesHost)
		}),
	}
}

func sharedPagesHostRule(path string, violatedBy func(setting) bool) rule {
	return rule{
		path:            path,
		severity:        finding.Error,
		preventive:      true,
		needsAcceptance: true,
		storedKey:       keyPagesHost,
		violatedBy:      violatedBy,
		problem: "is GitLab's own host, so Pages gets requests that are meant for GitLab, " +
			"and every site can read GitLab's session cookies",
		remedy: "give Pages a domain of its own",
		source: "GitLab manual, Pages administration",
	}
}

// isPagesOnGitLabHost reports whether Pages is enabled and its host equals GitLab's, ignoring case as DNS does.
func isPagesOnGitLabHost(pagesHost setting) bool {
	if !pagesHost.isTruthy() || !pagesHost.fromRoot("global.pages.enabled").isTruthy() {
		return false
	}

	hosts := pagesHost.fromRoot("global.hosts")
	return strings.EqualFold(pagesHost.text(), gitLabHost(hosts))
}

// gitLabHost returns GitLab's hostname as the chart derives it from global.hosts, such as "gitlab.example.com".
func gitLabHost(hosts setting) string {
	if name := hosts.get("gitlab.name"); name.isTruthy() {
		return name.text()
	}

	domain := hosts.get("domain").text()
	if suffix := hosts.get("hostSuffix"); suffix.isTruthy() {
		return "gitlab-" + suffix.text() + "." + domain
	}
	return "gitlab." + domain
}
