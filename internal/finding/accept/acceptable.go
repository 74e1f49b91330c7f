package accept

import "github.com/portcullis-operator/portcullis/internal/finding"

// Codes returns the codes whose warnings can be accepted. They are listed one by one, so that a new code is not
// acceptable by default.
//
// No code belongs here that enforces a policy or a tenant's limits, blocks a loss of data or backups, orders versions,
// or says that something was not checked.
func Codes() []finding.Code {
	return []finding.Code{
		// Chart values
		finding.UnknownValue,
		finding.ValueMisread,
		finding.ValueDeprecated,
		finding.OverriddenValue,
		finding.ShadowedField,
		finding.TableReplaced,
		finding.NullWithoutEffect,
		finding.ReplicasIgnored,

		// GitLab's settings
		finding.SettingInvalid,
		finding.SecretFormat,
		finding.ComponentOff,
		finding.BundledServer,
		finding.NotProvided,
		finding.NoRoute,
		finding.RouteTimeout,
		finding.WindowDayOrWeekday,

		// Rendered objects
		finding.RouteNotAccepted,
		finding.SelectorUnmatched,
		finding.RolloutBlocked,
		finding.DrainBlocked,

		// Harbor
		finding.RuleMisread,
		finding.HarborFieldIgnored,
		finding.HarborValueInvalid,
		finding.PermissionUnknown,
	}
}

// ErrorCode is the only code whose errors can be accepted. It predicts the behaviour of GitLab, which can change.
// Other errors are facts, unless they are preventive.
const ErrorCode = finding.SettingInvalid

// intendedCode returns the acceptable code of which a code is a misspelling, or "".
func intendedCode(code finding.Code) string {
	codes := Codes()
	names := make([]string, len(codes))
	for i, acceptable := range codes {
		names[i] = string(acceptable)
	}
	return finding.Nearest(string(code), names)
}

// isAcceptable reports whether an entry that names the finding has an effect on it.
func isAcceptable(fault finding.Fault) bool {
	if fault.Transition || fault.Unchecked != "" {
		return false
	}
	return !isError(fault) || fault.Code == ErrorCode
}

// isError also counts an error that was lowered to a warning, for example because the stored resource has it too.
// A preventive error does not count: it predicts a risk, which the user may take like that of a warning.
func isError(fault finding.Fault) bool {
	if fault.Preventive {
		return false
	}

	// A permission that only a newer Harbor has is lowered from the start, and no edit could clear its warning.
	isLoweredError := fault.Lowered != "" && fault.Code != finding.PermissionUnknown
	return fault.Severity == finding.Error || isLoweredError
}
