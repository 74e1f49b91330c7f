package settings

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func pagesRules() []rule {
	onOwnHost := func(at string, counts func(setting) bool) rule {
		return rule{
			at:       at,
			severity: finding.Warning,
			broken: when(func(s setting) bool {
				return s.on() && s.top("global.pages.enabled").on() && counts(s) &&
					strings.EqualFold(s.text(), gitLabHost(s.top("global.hosts")))
			}),
			problem: "is GitLab's own host, so Pages gets requests that are meant for GitLab, and every site can read GitLab's session cookies",
			remedy:  "give Pages a domain of its own",
			source:  "GitLab manual, Pages administration",
		}
	}
	return []rule{
		onOwnHost("global.pages.host", setting.on),
		onOwnHost("global.hosts.pages.name", func(s setting) bool { return !s.top("global.pages.host").on() }),
	}
}

func gitLabHost(hosts setting) string {
	if name := hosts.get("gitlab.name"); name.on() {
		return name.text()
	}
	if suffix := hosts.get("hostSuffix"); suffix.on() {
		return "gitlab-" + suffix.text() + "." + hosts.get("domain").text()
	}
	return "gitlab." + hosts.get("domain").text()
}
