package importer

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// addSystem imports what belongs to no project.
func (b *builder) addSystem(ctx context.Context, s *state) {
	for _, r := range s.registries {
		b.registries.reference(r.ID)
	}

	for _, r := range s.replications {
		b.addReplication(ctx, r)
	}

	for _, g := range s.groups {
		b.groups.reference(g.ID)
	}

	for _, u := range s.users {
		b.addUser(ctx, u)
	}

	for _, r := range s.robots {
		b.addRobot(ctx, nil, r, cmp.Or(s.settings.text("robot_name_prefix"), "robot$"))
	}

	for _, l := range s.labels {
		b.addLabel(ctx, nil, l)
	}

	for _, scanner := range s.scanners {
		b.addScanner(ctx, scanner)
	}

	b.addSchedules(ctx, s)
	b.addConfiguration(ctx, s.settings, s.allowlist)
}

type scanner struct {
	object

	URL             string `json:"url"`
	SkipCertVerify  bool   `json:"skip_certVerify"`
	UseInternalAddr bool   `json:"use_internal_addr"`
	Disabled        bool   `json:"disabled"`
	Default         bool   `json:"is_default"`
}

func (b *builder) addScanner(ctx context.Context, s scanner) {
	id := b.identify("ScannerRegistration", nil, s.Name)
	b.add(ctx, id, &v1alpha1.ScannerRegistrationSpec{
		OwnedSpec:       b.adopting(),
		Name:            id.specName,
		URL:             s.URL,
		Description:     s.Description,
		SkipCertVerify:  s.SkipCertVerify,
		UseInternalAddr: s.UseInternalAddr,
		Disabled:        s.Disabled,
		Default:         s.Default,
	})
}

type schedule struct {
	Schedule v1alpha1.Schedule `json:"schedule"`
	// Parameters are JSON in a string.
	Parameters string `json:"job_parameters"`
}

// jobParameters are those of all scheduled jobs.
type jobParameters struct {
	v1alpha1.GCParameters

	RetentionHours int64  `json:"audit_retention_hour"`
	EventTypes     string `json:"include_event_types"`
}

func (b *builder) addSchedules(ctx context.Context, s *state) {
	common := b.adopting().SettingsSpec
	adopt := v1alpha1.CreationAdopt
	gc := b.identify("GCSchedule", nil, "gc")
	purge := b.identify("PurgeAuditSchedule", nil, "purge")
	scan := b.identify("ScanAllSchedule", nil, "scan")
	if p, ok := b.scheduled(gc, s.gc); ok {
		b.add(ctx, gc, &v1alpha1.GCScheduleSpec{
			SettingsSpec:   common,
			CreationPolicy: adopt,
			Schedule:       s.gc.Schedule,
			Parameters:     p.GCParameters,
		})
	}
	if p, ok := b.scheduled(purge, s.purge); ok {
		b.addPurge(ctx, purge, s.purge.Schedule, p)
	}
	if _, ok := b.scheduled(scan, s.scanAll); ok {
		b.add(ctx, scan, &v1alpha1.ScanAllScheduleSpec{
			SettingsSpec:   common,
			CreationPolicy: adopt,
			Schedule:       s.scanAll.Schedule,
		})
	}
}

func (b *builder) addPurge(ctx context.Context, id identity, when v1alpha1.Schedule, p jobParameters) {
	if p.EventTypes == "" {
		b.omit(id, "it has no event types, probably because it was set on an older Harbor; "+
			"a PurgeAuditSchedule needs Harbor 2.13 or later")

		return
	}

	b.add(ctx, id, &v1alpha1.PurgeAuditScheduleSpec{
		SettingsSpec:   b.adopting().SettingsSpec,
		CreationPolicy: v1alpha1.CreationAdopt,
		Schedule:       when,
		Parameters: v1alpha1.PurgeAuditParameters{
			AuditRetentionHour: p.RetentionHours,
			IncludeEventTypes:  p.EventTypes,
			DryRun:             p.DryRun,
		},
	})
}

// scheduled returns the parameters of a job, and whether there is a schedule to import.
func (b *builder) scheduled(id identity, s schedule) (jobParameters, bool) {
	var p jobParameters
	if s.Schedule.Type == "" || s.Schedule.Type == "None" {
		return p, false
	}
	if err := json.Unmarshal([]byte(cmp.Or(s.Parameters, "{}")), &p); err != nil {
		b.omit(id, "its parameters cannot be read: "+err.Error())
		return p, false
	}
	return p, true
}
