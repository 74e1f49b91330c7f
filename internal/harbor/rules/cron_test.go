package rules_test

import (
	"fmt"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// specsWithCron returns a spec of each kind that has a schedule, with %s for its cron.
func specsWithCron() map[string]string {
	const (
		schedule = "schedule: {type: Custom, cron: '%s'}"
		settings = "settings: {cron: '%s'}"
	)

	return map[string]string{
		"GCSchedule":      "{" + schedule + "}",
		"ScanAllSchedule": "{" + schedule + "}",
		"PurgeAuditSchedule": "{" + schedule +
			", parameters: {auditRetentionHour: 24, includeEventTypes: pull_artifact}}",
		"RetentionPolicy":   "{projectRef: {name: apps}, rules: [{template: always}], trigger: {" + settings + "}}",
		"ReplicationPolicy": "{sourceRegistryRef: {name: hub}, trigger: {type: scheduled, " + settings + "}}",
	}
}

func TestACronThatNeverFiresIsRefusedInEveryKind(t *testing.T) {
	for kind, spec := range specsWithCron() {
		runSpecCases(t, kind, spec, []specCase{
			{input: "0 0 3 31 2 *", want: refused, wantText: "never fires"},
			{input: "0 0 3 30 FEB ?", want: refused, wantText: "never fires"},
			{input: "0 0 3 31 4,6,9,11 *", want: refused, wantText: "never fires"},
			{name: "an empty list of weekdays", input: "0 0 3 * * ,", want: refused, wantText: "never fires"},
			{name: "a leap day", input: "0 0 3 29 2 *"},
			{name: "one month that has the day", input: "0 0 3 31 2,3 *"},
			{name: "a weekday, which is enough", input: "0 0 3 30 FEB MON"},
		})
	}
}

func TestAStoredCronThatNeverFiresBlocksNoOtherUpdate(t *testing.T) {
	for kind, spec := range specsWithCron() {
		t.Run(kind, func(t *testing.T) {
			stored := resource(t, kind, fmt.Sprintf(spec, "0 0 3 31 2 *"))
			edited := resource(t, kind, fmt.Sprintf("{reconcileNonce: again, "+spec[1:], "0 0 3 31 2 *"))
			withAnotherCron := resource(t, kind, fmt.Sprintf(spec, "0 0 3 30 2 *"))

			if got := onlyFinding(t, review(t, edited, stored).Faults); got.Severity != finding.Warning {
				t.Errorf("finding for another field = %+v, want a warning", got)
			}
			if got := onlyFinding(t, review(t, withAnotherCron, stored).Faults); got.Severity != finding.Error {
				t.Errorf("finding for another such cron = %+v, want an error", got)
			}
		})
	}
}
