package settings

import (
	"strings"
	"time"

	"github.com/robfig/cron/v3"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// backupScheduleRules report a schedule such as "* 2 * * *", which looks like one backup at 02:00 but starts sixty.
func backupScheduleRules() []rule {
	return []rule{{
		path:       "gitlab.toolbox.backups.cron.schedule",
		severity:   finding.Warning,
		violatedBy: startsBackupEveryMinute,
		problem:    "starts a backup in every minute, and by default each one stops the backup that is still running",
		remedy:     `name one minute in the first field, as in "0 2 * * *" for a backup at 02:00`,
		source:     "Kubernetes manual, CronJob",
	}}
}

func startsBackupEveryMinute(schedule setting) bool {
	cronJob := schedule.parent()
	isPaused := cronJob.child("suspend").isTruthy() || schedule.fromRoot("gitlab.toolbox.enabled").isFalse()
	return isEnabled(cronJob) && !isPaused && isDueEveryMinute(schedule.text())
}

// isDueEveryMinute reports whether a CronJob's schedule selects all minutes of an hour, as "*", "*/1" and "0-59" do.
func isDueEveryMinute(schedule string) bool {
	if text, isInterval := strings.CutPrefix(schedule, "@every "); isInterval {
		interval, err := time.ParseDuration(text)
		return err == nil && interval <= time.Minute
	}

	fields := strings.Fields(schedule)
	if len(fields) != fieldsWithoutSeconds || !numericField.MatchString(fields[0]) {
		return false
	}

	parsed, err := cron.NewParser(cron.Minute).Parse(fields[0])
	if err != nil {
		return false // The API server refuses this schedule.
	}

	const allMinutes = 1<<60 - 1 // One bit for each minute.
	spec, isSpec := parsed.(*cron.SpecSchedule)
	return isSpec && spec.Minute&allMinutes == allMinutes
}
