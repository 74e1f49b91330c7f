package upgrade

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// exitNotFound is the exit code of an entry point that does not find its command.
const exitNotFound = 127

// reportLine is a line of the script's report. Other text is dropped: what a container writes may hold secrets.
var reportLine = regexp.MustCompile(`^([a-z-]+) ([a-z_]{1,32}) ([0-9]{1,9})$`)

// Findings turns the report of a preflight Job into sentences: what failed and what to do, and what was not checked.
func Findings(job *unstructured.Unstructured, report string) (failures, unchecked []string) {
	minimum, _ := strconv.Atoi(job.GetAnnotations()[annotationMinimum])
	for line := range strings.Lines(report) {
		m := reportLine.FindStringSubmatch(strings.TrimSpace(line))
		if m == nil {
			continue
		}

		code := m[1]
		number := m[3]
		which := ""
		if m[2] != "main" {
			which = " (" + m[2] + ")"
		}
		if text := failure(code, which, number, minimum); text != "" {
			failures = append(failures, text)
		}

		switch code {
		case "postgresql-unchecked":
			unchecked = append(unchecked, "PostgreSQL"+which)
		case "redis-unchecked":
			unchecked = append(unchecked, "Redis"+which)
		case "redis-version-unchecked":
			unchecked = append(unchecked, "the version of Redis"+which)
		case "clickhouse-unchecked":
			unchecked = append(unchecked, "ClickHouse"+which)
		case "store-unchecked":
			unchecked = append(unchecked, "the server of the object store"+which)
		case "batched-unchecked":
			unchecked = append(unchecked, "batched background migrations"+which)
		}
	}

	return failures, unchecked
}

// reportHas reports whether a report has a line with a code.
func reportHas(report, code string) bool {
	for line := range strings.Lines(report) {
		if m := reportLine.FindStringSubmatch(strings.TrimSpace(line)); m != nil && m[1] == code {
			return true
		}
	}
	return false
}

func failure(code, which, number string, minimum int) string {
	switch code {
	case "postgresql-version":
		return fmt.Sprintf(
			"PostgreSQL%s has version %s, and the new GitLab needs %d or later: upgrade PostgreSQL",
			which,
			number,
			minimum,
		)
	case "postgresql-login":
		return "PostgreSQL" + which + " refuses the login: correct the user, the password in its Secret, or pg_hba.conf"
	case "postgresql-database":
		return "PostgreSQL" + which + " has no database of the configured name: correct the name or the host"
	case "postgresql-unreachable":
		return "PostgreSQL" + which + " does not answer: check its host, port, certificates and network policies"
	case "redis-login":
		return "Redis" + which + " refuses the login: correct the user, or the password in its Secret"
	case "redis-unreachable":
		return "Redis" + which + " does not answer: check its host, port and network policies"
	case "redis-version":
		return fmt.Sprintf(
			"Redis%s has version %s, and the new GitLab needs %d or later: upgrade Redis",
			which,
			number,
			redisForGitLab19,
		)
	case "clickhouse-login":
		return "ClickHouse" + which + " refuses the login: correct the user, or the password in its Secret"
	case "clickhouse-database":
		return "ClickHouse" + which + " has no database of the configured name: correct the name or the URL"
	case "clickhouse-unreachable":
		return "ClickHouse" + which + " does not answer: check its URL, certificates and network policies"
	case "store-removed":
		return "the connection of the object store" + which + " names a server that the upgrade removes: copy the objects to another store, " +
			"and change the Secret with the running version first"
	case "batched-pending":
		return fmt.Sprintf(
			"batched background migrations%s are pending (%s): wait for them, and resume paused ones",
			which,
			number,
		)
	case "batched-failed":
		return fmt.Sprintf(
			"batched background migrations%s have failed (%s): retry them under Admin > Monitoring > Background migrations",
			which,
			number,
		)
	}

	return ""
}
