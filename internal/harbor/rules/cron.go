package rules

import (
	"fmt"
	"strings"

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
	if _, err := cron.NewParser(cron.Second | cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow).Parse(text); err != nil {
		return err.Error()
	}
	return ""
}
