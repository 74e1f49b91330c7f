package rules

import (
	"encoding/json"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// The functions in this file build findings. Most return a slice, so that a check can return their result directly.
//
// An update may keep an error that the stored resource already has. Fault.Value is the digest by which admission
// recognizes such an error, so it must change whenever the offending value does.

// fault returns an error that is identified by the offending value. The message need not quote that value.
func fault(code finding.Code, field, value, message string) finding.Fault {
	return finding.Fault{Code: code, Field: field, Value: finding.Digest(value), Message: message}
}

// reject returns one error. It is identified by its text, which must therefore quote the offending value.
func reject(code finding.Code, field, format string, args ...any) []finding.Fault {
	message := fmt.Sprintf(format, args...)
	return []finding.Fault{fault(code, field, message, message)}
}

// warn returns one warning, which is identified by its text.
func warn(code finding.Code, field, format string, args ...any) []finding.Fault {
	message := fmt.Sprintf(format, args...)
	return []finding.Fault{{
		Severity: finding.Warning,
		Code:     code,
		Field:    field,
		Value:    finding.Digest(message),
		Message:  message,
	}}
}

// withRemedy sets the remedy of the findings in place.
// The remedy may be the only text that quotes the offending value, so it becomes part of the digest.
func withRemedy(findings []finding.Fault, format string, args ...any) []finding.Fault {
	for i := range findings {
		findings[i].Remedy = fmt.Sprintf(format, args...)
		findings[i].Value = finding.Digest(findings[i].Text())
	}
	return findings
}

// withFixes adds fixes to the findings in place and updates their digests.
// Unlike a remedy, a fix can have alternatives, a condition, steps or a text to copy.
func withFixes(findings []finding.Fault, fixes ...finding.Fix) []finding.Fault {
	for i := range findings {
		findings[i] = findings[i].WithFix(fixes...)
		findings[i].Value = finding.Digest(findings[i].Text())
	}
	return findings
}

// withNote adds an explanatory note to the findings in place.
func withNote(findings []finding.Fault, note string) []finding.Fault {
	for i := range findings {
		findings[i] = findings[i].WithNote(note)
	}
	return findings
}

// softenForDisabledRule lowers all errors to warnings, because Harbor does not evaluate a disabled rule.
func softenForDisabledRule(findings []finding.Fault) []finding.Fault {
	return finding.Soften(findings, finding.Because("the rule is disabled"), func(finding.Fault) bool { return true })
}

// quoteJSON returns the first 80 characters of a value's JSON, for use in a message.
func quoteJSON(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		return "the value"
	}
	return fmt.Sprintf("%.80s", text)
}
