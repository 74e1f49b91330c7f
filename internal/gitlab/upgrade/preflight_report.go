package upgrade

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// reportLine matches one line of the report that a preflight or backup script leaves as its termination message,
// such as "postgresql-version main 16". All other text is dropped, because a container's output may hold secrets.
var reportLine = regexp.MustCompile(`^([a-z-]+) ([a-z_]{1,32}) ([0-9]{1,9})$`)

// codeBatchedPending is the code for batched background migrations that have not finished.
const codeBatchedPending = "batched-pending"

// reportEntry is a parsed line of a report.
type reportEntry struct {
	// code identifies the result of a check, such as "redis-login".
	code string
	// subject names the checked connection or store, such as "main" or "cache".
	subject string
	// number is a version or a count, depending on the code.
	number string
}

// Findings translates the report of a preflight Job for the user.
// It returns each failure with its remedy, and the names of the checks that the Job could not make.
func Findings(job *unstructured.Unstructured, report string) (failures, unchecked []string) {
	// The version is needed only for a message, so a missing annotation is tolerated.
	minPostgreSQL, _ := strconv.Atoi(job.GetAnnotations()[annotationMinPostgreSQL])

	for _, entry := range parsePreflightReport(report) {
		if failure := entry.describeFailure(minPostgreSQL); failure != "" {
			failures = append(failures, failure)
		}
		if check := entry.skippedCheck(); check != "" {
			unchecked = append(unchecked, check+entry.qualifier())
		}
	}

	return failures, unchecked
}

// hasPendingBatchedMigrations reports whether a preflight has found unfinished batched background migrations.
func hasPendingBatchedMigrations(report string) bool {
	return slices.ContainsFunc(parsePreflightReport(report), func(entry reportEntry) bool {
		return entry.code == codeBatchedPending
	})
}

func parsePreflightReport(report string) []reportEntry {
	var entries []reportEntry
	for line := range strings.Lines(report) {
		if entry, ok := parseReportLine(strings.TrimSpace(line)); ok {
			entries = append(entries, entry)
		}
	}
	return entries
}

func parseReportLine(line string) (reportEntry, bool) {
	match := reportLine.FindStringSubmatch(line)
	if match == nil {
		return reportEntry{}, false
	}
	return reportEntry{code: match[1], subject: match[2], number: match[3]}, true
}

// qualifier returns the suffix that names the subject, as in "Redis (cache)". The main connection has no suffix.
func (e reportEntry) qualifier() string {
	if e.subject == "main" {
		return ""
	}
	return " (" + e.subject + ")"
}

// skippedCheck names the check that the script could not make. It returns "" for any other entry.
func (e reportEntry) skippedCheck() string {
	switch e.code {
	case "postgresql-unchecked":
		return "PostgreSQL"
	case "redis-unchecked":
		return "Redis"
	case "redis-version-unchecked":
		return "the version of Redis"
	case "clickhouse-unchecked":
		return "ClickHouse"
	case "store-unchecked":
		return "the server of the object store"
	case "batched-unchecked":
		return "batched background migrations"
	default:
		return ""
	}
}

// describeFailure returns the message and the remedy for a failed check. It returns "" for any other entry.
func (e reportEntry) describeFailure(minPostgreSQL int) string {
	suffix := e.qualifier()

	switch e.code {
	case "postgresql-version":
		return fmt.Sprintf("PostgreSQL%s has version %s, and the new GitLab needs %d or later: upgrade PostgreSQL",
			suffix, e.number, minPostgreSQL)
	case "postgresql-login":
		return "PostgreSQL" + suffix +
			" refuses the login: correct the user, the password in its Secret, or pg_hba.conf"
	case "postgresql-database":
		return "PostgreSQL" + suffix + " has no database of the configured name: correct the name or the host"
	case "postgresql-unreachable":
		return "PostgreSQL" + suffix + " does not answer: check its host, port, certificates and network policies"

	case "redis-login":
		return "Redis" + suffix + " refuses the login: correct the user, or the password in its Secret"
	case "redis-unreachable":
		return "Redis" + suffix + " does not answer: check its host, port and network policies"
	case "redis-version":
		return fmt.Sprintf("Redis%s has version %s, and the new GitLab needs %d or later: upgrade Redis",
			suffix, e.number, redisForGitLab19)

	case "clickhouse-login":
		return "ClickHouse" + suffix + " refuses the login: correct the user, or the password in its Secret"
	case "clickhouse-database":
		return "ClickHouse" + suffix + " has no database of the configured name: correct the name or the URL"
	case "clickhouse-unreachable":
		return "ClickHouse" + suffix + " does not answer: check its URL, certificates and network policies"

	case "store-removed":
		return "the connection of the object store" + suffix + " names a server that the upgrade removes: " +
			"copy the objects to another store, and change the Secret with the running version first"

	case codeBatchedPending:
		return fmt.Sprintf("batched background migrations%s are pending (%s): wait for them, and resume paused ones",
			suffix, e.number)
	case "batched-failed":
		return fmt.Sprintf("batched background migrations%s have failed (%s): "+
			"retry them under Admin > Monitoring > Background migrations", suffix, e.number)

	default:
		return ""
	}
}
