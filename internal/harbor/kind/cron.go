package kind

// The methods in this file implement lifecycle.Scheduled.

// Cron returns the schedule of a job. It is empty for the type None.
func (schedules[P]) Cron(job scheduleBody) string { return job.Schedule.Cron }

// Cron returns the schedule of a retention policy. A dry run sets no schedule.
func (retentions) Cron(policy retentionBody) string {
	if policy.dryRun {
		return ""
	}
	return policy.Trigger.cron()
}

// Cron returns the schedule of a replication policy. Harbor does not schedule a disabled policy.
func (replications) Cron(policy replicationBody) string {
	if !valueOrZero(policy.Enabled) || policy.Trigger.Type != "scheduled" {
		return ""
	}
	return policy.Trigger.Settings.Cron
}
