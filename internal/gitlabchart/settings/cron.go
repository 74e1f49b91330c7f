package settings

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

const (
	cronJob    = "global.appConfig.cron_jobs.*"
	cronSource = "GitLab, lib/gitlab/sidekiq_config/cron_jobs.rb"
)

func cronRules() []rule {
	return []rule{
		{
			at:       cronJob + ".cron",
			severity: finding.Warning,
			broken:   when(func(s setting) bool { return isBrokenSchedule(s.text()) }),
			problem:  "is not a valid schedule, so Sidekiq does not schedule the job",
			remedy:   `write minute (0-59), hour (0-23), day (1-31), month (1-12) and weekday (0-7), as in "30 2 * * *"`,
			source:   "Fugit, cron.rb",
		},
		{
			at:       cronJob,
			severity: finding.Warning,
			broken: when(func(s setting) bool {
				job := mapOf(s.value)
				return s.key() != "poll_interval" && s.on() && !s.get("cron").on() &&
					(job == nil || job["schedule"] != nil)
			}),
			problem: "has no key cron, so this schedule is not used",
			remedy:  `write it as {cron: "30 2 * * *"}`,
			source:  cronSource,
		},
		{
			at:       cronJob,
			severity: finding.Warning,
			broken: func(s setting) (bool, string) {
				meant := meantJob(s.key())
				return meant != "", finding.DidYouMean(meant)
			},
			problem: "GitLab has no such job and ignores this schedule",
			remedy:  "use a name of config/schedule.yml",
			source:  cronSource,
		},
	}
}

// meantJob returns the documented job that another name is nearly. GitLab has hundreds, which
// change with every release.
func meantJob(name string) string {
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
	switch {
	case oneOf(name, documented...):
		return ""
	case oneOf(name+"_worker", documented...):
		return name + "_worker"
	}
	return schema.Nearest(name, documented)
}

var (
	// numericField is a field of a schedule without names or the extensions of Fugit.
	numericField = regexp.MustCompile(`^[\d*,/?-]+$`)
	numericItem  = regexp.MustCompile(`^(?:\*|(\d+)(?:-(\d+))?)(?:/(\d+))?$`)
)

// isBrokenSchedule reports what Fugit certainly refuses. Fugit also reads seconds, names, a time
// zone and plain English, and is far more lenient than Go's libraries, so only the count of fields
// and their numbers are judged.
func isBrokenSchedule(text string) bool {
	fields := strings.Fields(text)
	if len(fields) < 2 || !numericField.MatchString(fields[0]) || !numericField.MatchString(fields[1]) {
		return false
	}
	if last := fields[len(fields)-1]; len(fields) > 5 && (isZone(last) || strings.Contains(last, ":")) {
		fields = fields[:len(fields)-1]
	}

	limits := [][2]int{{0, 59}, {0, 59}, {0, 24}, {1, 31}, {1, 12}, {0, 7}}
	if len(fields) != 5 && len(fields) != 6 {
		return true
	}

	for i, field := range fields {
		if numericField.MatchString(field) && isOutside(field, limits[i+len(limits)-len(fields)]) {
			return true
		}
	}

	return false
}

func isOutside(field string, limits [2]int) bool {
	for item := range strings.SplitSeq(field, ",") {
		parts := numericItem.FindStringSubmatch(item)
		if parts == nil {
			continue
		}
		for _, bound := range parts[1:3] {
			if n, err := strconv.Atoi(bound); err == nil && (n < limits[0] || n > limits[1]) {
				return true
			}
		}
		if parts[3] == "0" {
			return true
		}
	}

	return false
}
