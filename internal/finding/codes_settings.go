package finding

import "slices"

// Codes about values that a chart accepts and its application does not. docs/reference/codes/gitlab.md explains each.
const (
	// SettingInvalid is a value that GitLab refuses when it starts, or that breaks sign-in, mail or jobs.
	SettingInvalid Code = "SettingInvalid"
	// SecretFormat is a key of a Secret that does not have the format that its reader needs.
	SecretFormat Code = "SecretFormat"
	// ValueDeprecated is a notice of the chart that something which the release uses will be removed.
	ValueDeprecated Code = "ValueDeprecated"
)

// StopsRender reports whether an error makes rendering pointless. One about a setting does not: the
// chart renders all the same, and an instance that runs with that setting is still repaired.
func StopsRender(faults []Fault) bool {
	return slices.ContainsFunc(faults, func(f Fault) bool {
		return f.Severity == Error && f.Code != SettingInvalid && f.Code != SecretFormat
	})
}
