package settings

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

const (
	cronJobPath = "global.appConfig.cron_jobs.*"
	cronSource  = "GitLab, lib/gitlab/sidekiq_config/cron_jobs.rb"
)

// cronRules report schedules for GitLab's background jobs that would have no effect. A valid entry of cron_jobs is:
//
//	ldap_sync_worker: {cron: "30 2 * * *"}
func cronRules() []rule {
	return []rule{
		{
			path:       cronJobPath + ".cron",
			severity:   finding.Warning,
			violatedBy: func(schedule setting) bool { return isInvalidSchedule(schedule.text()) },
			problem:    "is not a valid schedule, so Sidekiq does not schedule the job",
			remedy:     `write minute (0-59), hour (0-23), day (1-31), month (1-12) and weekday (0-7), as in "30 2 * * *"`,
			source:     "Fugit, cron.rb",
		},
		{
			path:       cronJobPath,
			severity:   finding.Warning,
			violatedBy: hasMisplacedSchedule,
			problem:    "has no key cron, so this schedule is not used",
			remedy:     `write it as {cron: "30 2 * * *"}`,
			source:     cronSource,
		},
		{
			path:       cronJobPath,
			severity:   finding.Warning,
			violatedBy: func(job setting) bool { return suggestJobName(job.key()) != "" },
			hint:       func(job setting) string { return finding.DidYouMean(suggestJobName(job.key())) },
			problem:    "GitLab has no such job and ignores this schedule",
			remedy:     "use a name of config/schedule.yml",
			source:     cronSource,
		},
	}
}

// hasMisplacedSchedule reports whether a job has its schedule as a bare value, or under "schedule" instead of "cron".
func hasMisplacedSchedule(job setting) bool {
	if job.key() == "poll_interval" {
		return false // This entry is an option, not a job.
	}
	if !job.isTruthy() || job.get("cron").isTruthy() {
		return false
	}

	fields := mapOf(job.value)
	return fields == nil || fields["schedule"] != nil
}

// suggestJobName corrects a misspelled job name, such as ldap_sync for ldap_sync_worker, or returns "". GitLab has
// hundreds of jobs that change with every release, so only near misses of the documented jobs are corrected.
func suggestJobName(name string) string {
	documented := []string{
		"admin_email_worker",
		"ci_archive_traces_cron_worker",
		"ci_runner_versions_reconciliation_worker",
		"ci_runners_stale_machines_cleanup_worker",
		"expire_build_artifacts_worker",
		"historical_data_worker",
		"ldap_group_sync_worker",
		"ldap_sync_worker",
		"pages_domain_verification_cron_worker",
		"pipeline_schedule_worker",
		"repository_archive_cache_worker",
		"repository_check_worker",
		"schedule_migrate_external_diffs_worker",
		"stuck_ci_jobs_worker",
	}

	if slices.Contains(documented, name) {
		return ""
	}
	if slices.Contains(documented, name+"_worker") {
		return name + "_worker"
	}
	return finding.Nearest(name, documented)
}

// A cron schedule has five fields, or six if it starts with seconds.
const (
	fieldsWithoutSeconds = 5
	fieldsWithSeconds    = 6
)

var (
	// numericField matches a field such as "*/5" or "1,2", but not names and extensions such as "mon#1" or "L".
	numericField = regexp.MustCompile(`^[\d*,/?-]+$`)
	// numericItem matches one comma-separated item, such as "1-5" or "*/5". It captures the start, end and step.
	numericItem = regexp.MustCompile(`^(?:\*|(\d+)(?:-(\d+))?)(?:/(\d+))?$`)
)

// isInvalidSchedule reports whether GitLab's cron parser, Fugit, certainly refuses a schedule such as "0 25 * * *".
// Fugit is far more lenient than Go's cron libraries, so only the number of fields and their ranges are checked.
func isInvalidSchedule(schedule string) bool {
	fields := strings.Fields(schedule)
	if len(fields) < 2 || !numericField.MatchString(fields[0]) || !numericField.MatchString(fields[1]) {
		return false // Fugit also reads "@daily" and "every day at five".
	}

	// Drop a trailing time zone, such as "Europe/Berlin" or "+08:00".
	if len(fields) > fieldsWithoutSeconds {
		last := fields[len(fields)-1]
		if isTimeZone(last) || strings.Contains(last, ":") {
			fields = fields[:len(fields)-1]
		}
	}
	if len(fields) != fieldsWithoutSeconds && len(fields) != fieldsWithSeconds {
		return true
	}

	ranges := []cronRange{
		{low: 0, high: 59}, // second
		{low: 0, high: 59}, // minute
		{low: 0, high: 24}, // hour; Fugit accepts 24
		{low: 1, high: 31}, // day of the month
		{low: 1, high: 12}, // month
		{low: 0, high: 7},  // day of the week
	}
	if len(fields) == fieldsWithoutSeconds {
		ranges = ranges[1:]
	}

	for i, field := range fields {
		if numericField.MatchString(field) && ranges[i].rejects(field) {
			return true
		}
	}
	return false
}

// cronRange is the inclusive range of the numbers that one field of a schedule allows.
type cronRange struct {
	low, high int
}

// rejects reports whether a field has a number outside the range, or a step of zero.
func (r cronRange) rejects(field string) bool {
	for item := range strings.SplitSeq(field, ",") {
		match := numericItem.FindStringSubmatch(item)
		if match == nil {
			continue
		}

		start, end, step := match[1], match[2], match[3]
		if r.excludes(start) || r.excludes(end) || step == "0" {
			return true
		}
	}
	return false
}

func (r cronRange) excludes(bound string) bool {
	number, err := strconv.Atoi(bound)
	if err != nil {
		return false // An item such as "*" has no bounds.
	}
	return number < r.low || number > r.high
}
