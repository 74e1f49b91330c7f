package settings

import "github.com/portcullis-operator/portcullis/internal/finding"

// databaseRules report PostgreSQL settings that do not reach GitLab.
//
// global.psql.sslMode looks as if it secured GitLab's database connections, but the chart passes it only to OpenBao,
// its optional secrets manager. GitLab itself takes the mode from the environment variable PGSSLMODE.
func databaseRules() []rule {
	return []rule{{
		path:       "global.psql.sslMode",
		severity:   finding.Warning,
		violatedBy: isSSLModeUnused,
		problem:    "has no effect, because only OpenBao reads it and OpenBao is off",
		remedy:     "set PGSSLMODE in global.extraEnv instead",
		source:     "GitLab chart, templates for PostgreSQL",
	}}
}

// isSSLModeUnused reports whether both switches for OpenBao are off, so that no component reads the value.
func isSSLModeUnused(sslMode setting) bool {
	isOpenBaoEnabled := sslMode.fromRoot("global.openbao.enabled").isTruthy()
	isOpenBaoInstalled := sslMode.fromRoot("openbao.install").isTruthy()
	return !isOpenBaoEnabled && !isOpenBaoInstalled
}
