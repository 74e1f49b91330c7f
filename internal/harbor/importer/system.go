package importer

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// defaultRobotPrefix is Harbor's default for the setting robot_name_prefix.
const defaultRobotPrefix = "robot$"

// addSystemObjects generates the resources for the Harbor objects that belong to no project.
func (b *builder) addSystemObjects(ctx context.Context, harbor *snapshot) {
	for _, registry := range harbor.registries {
		b.registries.ensureImported(registry.ID)
	}

	for _, policy := range harbor.replications {
		b.addReplication(ctx, policy)
	}

	for _, group := range harbor.groups {
		b.groups.ensureImported(group.ID)
	}

	for _, user := range harbor.users {
		b.addUser(ctx, user)
	}

	robotPrefix := cmp.Or(harbor.settings.stringValue("robot_name_prefix"), defaultRobotPrefix)
	for _, robot := range harbor.robots {
		b.addRobot(ctx, nil, robot, robotPrefix)
	}

	for _, label := range harbor.labels {
		b.addLabel(ctx, nil, label)
	}

	for _, scanner := range harbor.scanners {
		b.addScanner(ctx, scanner)
	}

	b.addGCSchedule(ctx, harbor.gcSchedule)
	b.addPurgeAuditSchedule(ctx, harbor.purgeSchedule)
	b.addScanAllSchedule(ctx, harbor.scanAllSchedule)
	b.addConfiguration(ctx, harbor.settings, harbor.allowlist)
}

// scanner is a vulnerability scanner as Harbor's API returns it.
type scanner struct {
	object

	URL             string `json:"url"`
	SkipCertVerify  bool   `json:"skip_certVerify"`
	UseInternalAddr bool   `json:"use_internal_addr"`
	Disabled        bool   `json:"disabled"`
	Default         bool   `json:"is_default"`
}

// addScanner generates a ScannerRegistration without credentials.
func (b *builder) addScanner(ctx context.Context, scanner scanner) {
	id := b.reserveName("ScannerRegistration", scanner.Name)
	b.addResource(ctx, id, &v1alpha1.ScannerRegistrationSpec{
		OwnedSpec:       b.adoptionSpec(),
		Name:            id.specName,
		URL:             scanner.URL,
		Description:     scanner.Description,
		SkipCertVerify:  scanner.SkipCertVerify,
		UseInternalAddr: scanner.UseInternalAddr,
		Disabled:        scanner.Disabled,
		Default:         scanner.Default,
	})
}

// schedule is the schedule of a system job, as Harbor's API returns it.
type schedule struct {
	Schedule v1alpha1.Schedule `json:"schedule"`
	// Parameters is a string that holds jobParameters as JSON.
	Parameters string `json:"job_parameters"`
}

// jobParameters combines the parameters of garbage collection and of the audit log purge. Both use DryRun.
type jobParameters struct {
	v1alpha1.GCParameters

	RetentionHours int64  `json:"audit_retention_hour"`
	EventTypes     string `json:"include_event_types"`
}

// addGCSchedule generates a GCSchedule if garbage collection is scheduled.
func (b *builder) addGCSchedule(ctx context.Context, job schedule) {
	id := b.reserveName("GCSchedule", "gc")
	parameters, ok := b.decodeScheduledJob(id, job)
	if !ok {
		return
	}

	b.addResource(ctx, id, &v1alpha1.GCScheduleSpec{
		SettingsSpec:   b.adoptionSpec().SettingsSpec,
		CreationPolicy: v1alpha1.CreationAdopt,
		Schedule:       job.Schedule,
		Parameters:     parameters.GCParameters,
	})
}

// addPurgeAuditSchedule generates a PurgeAuditSchedule if the purge of the audit log is scheduled.
func (b *builder) addPurgeAuditSchedule(ctx context.Context, job schedule) {
	id := b.reserveName("PurgeAuditSchedule", "purge")
	parameters, ok := b.decodeScheduledJob(id, job)
	if !ok {
		return
	}

	if parameters.EventTypes == "" {
		b.omit(id, "it has no event types, probably because it was set on an older Harbor; "+
			"a PurgeAuditSchedule needs Harbor 2.13 or later")
		return
	}

	b.addResource(ctx, id, &v1alpha1.PurgeAuditScheduleSpec{
		SettingsSpec:   b.adoptionSpec().SettingsSpec,
		CreationPolicy: v1alpha1.CreationAdopt,
		Schedule:       job.Schedule,
		Parameters: v1alpha1.PurgeAuditParameters{
			AuditRetentionHour: parameters.RetentionHours,
			IncludeEventTypes:  parameters.EventTypes,
			DryRun:             parameters.DryRun,
		},
	})
}

// addScanAllSchedule generates a ScanAllSchedule if the scan of all artifacts is scheduled.
func (b *builder) addScanAllSchedule(ctx context.Context, job schedule) {
	id := b.reserveName("ScanAllSchedule", "scan")
	if _, ok := b.decodeScheduledJob(id, job); !ok {
		return
	}

	b.addResource(ctx, id, &v1alpha1.ScanAllScheduleSpec{
		SettingsSpec:   b.adoptionSpec().SettingsSpec,
		CreationPolicy: v1alpha1.CreationAdopt,
		Schedule:       job.Schedule,
	})
}

// decodeScheduledJob returns the parameters of a job. ok is false if the job is not scheduled, or if its parameters
// are unreadable. Only the second case is recorded as an omission.
func (b *builder) decodeScheduledJob(id resourceID, job schedule) (parameters jobParameters, ok bool) {
	if job.Schedule.Type == "" || job.Schedule.Type == "None" {
		return jobParameters{}, false
	}
	if job.Parameters == "" {
		return jobParameters{}, true
	}

	if err := json.Unmarshal([]byte(job.Parameters), &parameters); err != nil {
		b.omit(id, "its parameters cannot be read: "+err.Error())
		return jobParameters{}, false
	}

	return parameters, true
}
