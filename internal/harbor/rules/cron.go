package rules

import (
	"fmt"
	"strings"
	"time"

	"github.com/robfig/cron/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// cronFaults refuses a schedule that Harbor refuses: it has six fields, seconds first, and these must be 0. A replication may, besides, not run
// every minute.
func cronFaults(u *unstructured.Unstructured, notEveryMinute bool, path ...string) []finding.Fault {
	text, found, err := unstructured.NestedString(u.Object, path...)
	if err != nil || !found || text == "" {
		return nil
	}
	problem := cronProblem(text, notEveryMinute)
	if problem == "" {
		return nil
	}
	return []finding.Fault{fault(finding.CronInvalid, strings.Join(path, "."), text, fmt.Sprintf(
		"must have six fields, seconds first, such as \"0 0 3 * * *\" for three in the morning: %s (found %q)", problem, text))}
}

func cronProblem(text string, notEveryMinute bool) string {
	fields := strings.Split(text, " ")
	switch {
	case len(fields) != 6: //nolint:mnd // the message says it
		return fmt.Sprintf("this has %d", len(strings.Fields(text)))
	case fields[0] != "0":
		return "the seconds must be 0"
	case notEveryMinute && fields[1] == "*":
		return "the minutes must not be *"
	}
	if _, err := cronParser().Parse(text); err != nil {
		return err.Error()
	}
	return ""
}

func cronParser() cron.Parser {
	return cron.NewParser(cron.Second | cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow)
}

// NextRun returns when Harbor next runs a schedule, which it reads in UTC. It is false for one that never runs.
func NextRun(text string, after time.Time) (time.Time, bool) {
	if len(strings.Fields(text)) != 6 { // The parser panics on a time zone without fields
		return time.Time{}, false
	}
	schedule, err := cronParser().Parse(strings.Join(strings.Fields(text), " "))
	if err != nil {
		return time.Time{}, false
	}
	next := schedule.Next(after.UTC())
	return next, !next.IsZero()
}
