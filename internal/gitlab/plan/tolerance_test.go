package plan_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

func TestOnlyAnErrorThatIsNotOnRecordIsNew(t *testing.T) {
	at := func(field, value string) finding.Fault {
		return finding.Fault{Code: finding.SettingInvalid, Field: field, Value: finding.Digest(value)}
	}
	type faults = []finding.Fault
	recorded := finding.Identities(faults{at("servers[0].filter", "(")})
	for name, c := range map[string]struct {
		unchanged  bool
		next, want faults
	}{
		"the same error":           {next: faults{at("servers[0].filter", "(")}},
		"it moves in its list":     {next: faults{at("servers[1].filter", "(")}},
		"another wrong value":      {next: faults{at("servers[0].filter", ")")}, want: faults{at("servers[0].filter", ")")}},
		"a second one like it":     {next: faults{at("servers[0].filter", "("), at("servers[1].filter", "(")}, want: faults{at("servers[1].filter", "(")}},
		"a new rule and no change": {unchanged: true, next: faults{at("time_zone", "Mars")}},
	} {
		got := plan.Tolerance{Known: true, Unchanged: c.unchanged, Errors: recorded}.NewErrors(c.next)
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s: -want +got:\n%s", name, diff)
		}
	}
}
