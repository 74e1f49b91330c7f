package rules

import (
	"fmt"
	"strings"
	"time"

	"github.com/robfig/cron/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// The webhook and the reconciler refuse a cron that never fires with the same words.
const (
	// NeverFiresFormat describes the problem. Its argument is the cron.
	NeverFiresFormat = "the cron %q never fires, which hangs the job service of Harbor before 2.16"
	// NeverFiresRemedy says how to correct it.
	NeverFiresRemedy = "choose a date that exists"
)

// cronFaults refuses a schedule that Harbor refuses: it has six fields, seconds first, and these must be 0. A replication may, besides, not run
// every minute. It also refuses a schedule that never fires.
func cronFaults(u *unstructured.Unstructured, notEveryMinute bool, path ...string) []finding.Fault {
	text, found, err := unstructured.NestedString(u.Object, path...)
	if err != nil || !found || text == "" {
		return nil
	}
	problem := cronProblem(text, notEveryMinute)
	field := strings.Join(path, ".")

	switch {
	case problem != "":
		return []finding.Fault{fault(finding.CronInvalid, field, text, fmt.Sprintf(
			"must have six fields, seconds first, such as \"0 0 3 * * *\" for three in the morning: %s (found %q)",
			problem, text))}
	case NeverFires(text):
		return withRemedy(reject(finding.CronInvalid, field, NeverFiresFormat, text), NeverFiresRemedy)
	default:
		return nil
	}
}

// NeverFires reports whether a well-formed cron matches no date, as "0 0 3 31 2 *" does.
func NeverFires(text string) bool {
	if cronProblem(text, allowEveryMinute) != "" {
		return false
	}

	// The library searches five years ahead, and those after 1970 include a leap day.
	_, fires := NextRun(text, time.Unix(0, 0))
	return !fires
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
