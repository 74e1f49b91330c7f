package settings

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// maxFindings limits the findings of one rule, and with them the work on values with thousands of entries.
	maxFindings = 20
	// maxQuotedLength is the length of the longest value that a finding repeats.
	maxQuotedLength = 64
)

// rule describes one known mistake in the values of GitLab's chart: where it occurs, how to detect it, and how to
// explain it to the user.
type rule struct {
	// path selects the values to check. A "*" matches every key of a map or item of a list, as in
	// "global.appConfig.ldap.servers.*.port".
	path string
	// violatedBy reports whether a selected value has the mistake.
	violatedBy func(setting) bool
	// dependsOnUnset marks a mistake that a missing value can cause. Such a rule also runs on unset values, and is
	// skipped if some of the release's values could not be read.
	dependsOnUnset bool

	// severity is Error only if the source shows that the failure is certain, or the rule is preventive.
	severity finding.Severity
	// preventive marks a mistake with which GitLab runs, but leaks a credential; see finding.Fault.Preventive.
	preventive bool
	// needsAcceptance marks a preventive rule whose mistake no value can declare as intended. Its path has no "*".
	needsAcceptance bool
	// storedKey identifies an error in the digests that running instances store, so that the message can be reworded.
	// A warning needs none.
	storedKey string

	// problem is the finding's message.
	problem string
	// quotesValue appends the value to the message, unless it comes from a Secret.
	quotesValue bool
	// remedy tells the user how to correct the mistake.
	remedy string
	// hint optionally replaces remedy with advice for the particular value, such as a spelling. It may return "".
	hint func(setting) string
	// alternative is an optional second remedy.
	alternative string
	// source names the code or the documentation that the rule is based on.
	source string
}

// rules lists the rules that select their values by path, in the order in which they are reported.
func rules() []rule {
	return slices.Concat(
		timeZoneRules(),
		ldapRules(),
		omniAuthRules(),
		mailRules(),
		hostRules(),
		cronRules(),
		backupScheduleRules(),
		sidekiqRules(),
		pagesRules(),
		bucketRules(),
		proxyRules(),
		autoscalerRules(),
		databaseRules(),
		editionRules(),
	)
}

// checkRule returns a finding for each value that violates a rule, up to maxFindings.
func (r Release) checkRule(rule rule) []finding.Fault {
	var faults []finding.Fault
	for _, selected := range r.root().glob(strings.Split(rule.path, ".")) {
		if len(faults) == maxFindings {
			break
		}
		if selected.value == nil && !rule.dependsOnUnset {
			continue
		}
		if values.IsScalar(selected.value) && selected.hasPlaceholder() {
			continue // The real value of "${ZONE}" is not known yet.
		}

		if rule.violatedBy(selected) && selected.hasUserField() {
			faults = append(faults, rule.report(selected))
		}
	}
	return faults
}

// report builds the finding for a value that violates the rule.
func (r rule) report(invalid setting) finding.Fault {
	origin := invalid.origin()
	message := r.problem
	remedy := r.remedy

	// Both a quote and a hint repeat the value, so a value from a Secret gets neither.
	if !origin.Sensitive {
		if text := invalid.text(); r.quotesValue && text != "" && len(text) <= maxQuotedLength {
			message += " (found " + strconv.Quote(text) + ")"
		}
		if r.hint != nil {
			remedy = cmp.Or(r.hint(invalid), r.remedy)
		}
	}

	digestKey := cmp.Or(r.storedKey, r.problem)
	fault := finding.Fault{
		Severity:   r.severity,
		Preventive: r.preventive,
		Code:       finding.SettingInvalid,
		Message:    message,
		Value:      values.Digest(map[string]any{digestKey: invalid.value}),
	}
	if r.needsAcceptance {
		fault.Setting = r.path
	}
	return fault.Advise(remedy).Advise(r.alternative).WithSource(r.source).At(origin)
}

func isOneOf(text string, candidates ...string) bool {
	return slices.Contains(candidates, text)
}
