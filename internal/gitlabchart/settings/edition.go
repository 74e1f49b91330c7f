package settings

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// editionRules report a global.edition such as "community" or "CE". The chart only compares the value with "ce".
func editionRules() []rule {
	return []rule{{
		path:        "global.edition",
		severity:    finding.Warning,
		quotesValue: true,
		violatedBy: func(edition setting) bool {
			if edition.origin().Kind == values.Derived {
				return false // The CRD checks spec.edition.
			}

			meansEnterprise := isOneOf(strings.ToLower(edition.text()), "", "ee", "enterprise")
			return edition.text() != "ce" && !meansEnterprise
		},
		problem: "is neither ce nor ee, so the chart installs the Enterprise Edition",
		remedy:  "write ce for a new Community Edition, or ee to keep the Enterprise Edition",
		source:  "GitLab chart, templates/_image.tpl",
	}}
}
