package settings

import "github.com/portcullis-operator/portcullis/internal/finding"

func databaseRules() []rule {
	return []rule{{
		at:       "global.psql.sslMode",
		severity: finding.Warning,
		broken: when(func(s setting) bool {
			return !s.top("global.openbao.enabled").on() && !s.top("openbao.install").on()
		}),
		problem: "has no effect, because only OpenBao reads it and OpenBao is off",
		remedy:  "set PGSSLMODE in global.extraEnv instead",
		source:  "GitLab chart, templates for PostgreSQL",
	}}
}
