package kind

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strconv"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// scheduleBody is when and how a job of all of Harbor runs.
type scheduleBody struct {
	Schedule   scheduleTime   `json:"schedule"`
	Parameters map[string]any `json:"parameters,omitzero"`
	// Shown are the parameters in Harbor's answers: JSON in a text, and not all of them.
	Shown string `json:"job_parameters,omitempty"`
}

type scheduleTime struct {
	Type string `json:"type"`
	Cron string `json:"cron"`
}

// never is the type of a job that does not run. Harbor keeps no schedule of it.
const never = "None"

// A purge selects audit records by event type since Harbor 2.13, and by operation before.
const (
	purgeEventTypes = "include_event_types"
	purgeOperations = "include_operations"
)

// schedules speaks of one job.
type schedules[P lifecycle.Managed] struct {
	harbor    *harborclient.Client
	job, path string
	want      func(P) scheduleBody
}

// schedule is the row of one job: Harbor has one schedule for each, which stays when its resource goes.
func schedule[P lifecycle.Managed](name, path string, empty func() P, list func() client.ObjectList, want func(P) scheduleBody) lifecycle.Registrable {
	return lifecycle.Kind[P, scheduleBody]{
		Name: name, New: empty, List: list, Keeps: true,
		Adapter: func(c *harborclient.Client) lifecycle.Adapter[P, scheduleBody] {
			return schedules[P]{harbor: c, job: path, path: "/system/" + path + "/schedule", want: want}
		},
		Identity:    func(P) string { return "" },
		SecretField: parameterField(path, "dry_run"),
		BeforeWrite: func(_ context.Context, s *lifecycle.Scope[P, scheduleBody], _ string, want scheduleBody) outcome.Outcome {
			return keepHiddenDryRun(path, s, want)
		},
		Preview: func(_ context.Context, s *lifecycle.Scope[P, scheduleBody], _ string, want scheduleBody, planned *lifecycle.Planned) outcome.Outcome {
			if !s.Live.isSet() && want.isSet() {
				describeFirstParameters(path, want, planned)
			}
			if len(planned.Fields) == 0 {
				return outcome.Continue{}
			}
			return keepHiddenDryRun(path, s, want)
		},
		Publish: func(
			_ context.Context, s *lifecycle.Scope[P, scheduleBody], _ string, _ scheduleBody,
		) (lifecycle.Again, outcome.Outcome) {
			claimMissingSchedule(path, s) // An adoption with the type None writes nothing.
			return 0, outcome.Continue{}
		},
		HasSecrets: func(live, _ scheduleBody) bool { return live.Parameters["dry_run"] == true },
		Secrets: func(want scheduleBody) []string {
			if dry, _ := want.Parameters["dry_run"].(bool); dry {
				return []string{strconv.FormatBool(dry)}
			}
			return nil
		},
	}
}

const dryRunField = "parameters.dry_run"

// claimMissingSchedule records that dry_run is the resource's own, if Harbor has no garbage collection at the adoption.
// A schedule that is missing only later may have been a dry run.
func claimMissingSchedule[P lifecycle.Managed](job string, scope *lifecycle.Scope[P, scheduleBody]) {
	record := scope.Object.GetHarborStatus().Ownership
	if job == "gc" && scope.Adopted && !scope.Live.isSet() && !slices.Contains(record.Fields, dryRunField) {
		record.Fields = append(record.Fields, dryRunField)
	}
}

// keepHiddenDryRun refuses to replace an adopted garbage collection until the spec says whether it is a dry run.
// Harbor does not show dry_run, and an update without it would make a dry run delete for real.
func keepHiddenDryRun[P lifecycle.Managed](job string, scope *lifecycle.Scope[P, scheduleBody], want scheduleBody) outcome.Outcome {
	claimMissingSchedule(job, scope)

	record := scope.Object.GetHarborStatus().Ownership
	_, isShown := scope.Live.Parameters["dry_run"]
	isKnown := isShown || record.Origin != v1alpha1.OriginAdopted || slices.Contains(record.Fields, dryRunField)
	if job != "gc" || isKnown || !want.isSet() {
		return outcome.Continue{}
	}

	return outcome.Refuse{
		Reason: v1alpha1.ReasonConflict,
		Message: "Harbor does not show whether the adopted schedule is a dry run, and this update would end one; " +
			"set spec.parameters.dry_run to true, or to false to delete for real",
	}
}

// describeFirstParameters adds the parameters of a job that had no schedule. Diff finds none, since Harbor shows nothing to compare with.
func describeFirstParameters(job string, want scheduleBody, planned *lifecycle.Planned) {
	for name, value := range want.Parameters {
		field := parameterField(job, name)
		listed := slices.ContainsFunc(planned.Changes, func(c lifecycle.Change) bool { return c.Field == field })
		if value != false && value != "" && !listed {
			planned.Changes = append(planned.Changes, lifecycle.Change{Field: field, New: describeValue(value)})
		}
	}
}

func timeOf(s v1alpha1.Schedule) scheduleTime {
	if s.Type == never {
		return scheduleTime{Type: never}
	}
	return scheduleTime{Type: s.Type, Cron: s.Cron}
}

func gcSchedule() lifecycle.Registrable {
	return schedule("GCSchedule", "gc", func() *v1alpha1.GCSchedule { return &v1alpha1.GCSchedule{} },
		func() client.ObjectList { return &v1alpha1.GCScheduleList{} },
		func(o *v1alpha1.GCSchedule) scheduleBody {
			p := o.Spec.Parameters
			parameters := map[string]any{"delete_untagged": p.DeleteUntagged, "delete_tag": p.DeleteTag, "dry_run": p.DryRun}
			if p.Workers > 0 {
				parameters["workers"] = p.Workers
			}
			return scheduleBody{Schedule: timeOf(o.Spec.Schedule), Parameters: parameters}
		})
}

func purgeAuditSchedule() lifecycle.Registrable {
	return schedule("PurgeAuditSchedule", "purgeaudit", func() *v1alpha1.PurgeAuditSchedule { return &v1alpha1.PurgeAuditSchedule{} },
		func() client.ObjectList { return &v1alpha1.PurgeAuditScheduleList{} },
		func(o *v1alpha1.PurgeAuditSchedule) scheduleBody {
			p := o.Spec.Parameters
			return scheduleBody{Schedule: timeOf(o.Spec.Schedule), Parameters: map[string]any{
				"audit_retention_hour": p.AuditRetentionHour, purgeEventTypes: p.IncludeEventTypes, "dry_run": p.DryRun,
			}}
		})
}

func scanAllSchedule() lifecycle.Registrable {
	return schedule("ScanAllSchedule", "scanAll", func() *v1alpha1.ScanAllSchedule { return &v1alpha1.ScanAllSchedule{} },
		func() client.ObjectList { return &v1alpha1.ScanAllScheduleList{} },
		func(o *v1alpha1.ScanAllSchedule) scheduleBody { return scheduleBody{Schedule: timeOf(o.Spec.Schedule)} })
}

// Desired returns the schedule that the resource asks for.
func (s schedules[P]) Desired(_ context.Context, _ *lifecycle.References, o P) (scheduleBody, outcome.Outcome) {
	return s.want(o), outcome.Continue{}
}

// Find reads the schedule. Harbor answers with nothing where no schedule is set.
func (s schedules[P]) Find(ctx context.Context, id string, _ scheduleBody) (string, scheduleBody, error) {
	var live scheduleBody
	if err := s.harbor.Get(ctx, s.path, &live); err != nil {
		return "", live, explainMissingScanner(err)
	}
	if !live.isSet() {
		return id, live, s.harbor.CheckLogin(ctx) // An empty answer may be that of a proxy.
	}
	_ = json.Unmarshal([]byte(live.Shown), &live.Parameters)
	return id, live, nil
}

// explainMissingScanner adds advice to Harbor's "no scanner is configured", which means that none is the default.
func explainMissingScanner(err error) error {
	if !refusedWith(err, harborclient.Blocked, "no scanner") {
		return err
	}
	return harborclient.WithAdvice(err, "Harbor has no default scanner: "+chooseDefaultScanner)
}

// Create is never called: a schedule is always found.
func (s schedules[P]) Create(ctx context.Context, want scheduleBody) (string, error) {
	return "0", s.Update(ctx, "", scheduleBody{}, want)
}

// Update sets the schedule, whether there is one or not.
func (s schedules[P]) Update(ctx context.Context, _ string, live, want scheduleBody) error {
	if want.Parameters != nil {
		want.Parameters = over(live.Parameters, want.Parameters)
		if want.Parameters["workers"] == 0.0 {
			delete(want.Parameters, "workers") // Harbor shows 0 for its default, and refuses it.
		}
	}

	// With its operations, an old Harbor would accept the schedule, and purge records that the spec does not select.
	if want.isSet() && want.Parameters[purgeEventTypes] != nil {
		delete(want.Parameters, purgeOperations)
	}

	err := s.harbor.Put(ctx, s.path, want)
	if refusedWith(err, harborclient.Invalid, purgeOperations) {
		const hint = "the likely cause is Harbor's version: a PurgeAuditSchedule needs Harbor 2.13 or later"

		return withVersionHint(ctx, s.harbor, err, "2.13", hint)
	}

	return err
}

// Delete leaves the schedule as it is.
func (schedules[P]) Delete(context.Context, string) error { return nil }

func (b scheduleBody) isSet() bool { return b.Schedule.Type != "" && b.Schedule.Type != never }

// Diff compares the time, and the parameters that Harbor shows.
func (s schedules[P]) Diff(live, want scheduleBody) []string {
	var names []string
	if live.Schedule != want.Schedule && (live.isSet() || want.isSet()) {
		names = append(names, "schedule")
	}
	for _, name := range slices.Sorted(maps.Keys(want.Parameters)) {
		if live.isSet() && want.isSet() && !live.hasParameter(name, want.Parameters[name]) {
			names = append(names, parameterField(s.job, name))
		}
	}
	return names
}

// hasParameter reports whether a stored schedule runs with the wanted value, as far as Harbor shows it.
func (b scheduleBody) hasParameter(name string, want any) bool {
	stored, shown := b.Parameters[name]

	switch {
	case name == purgeEventTypes && b.Parameters[purgeOperations] != nil:
		return false // An old Harbor shows the event types that it was sent, but ignores them.
	case shown:
		return textOf(stored) == textOf(want)
	case name == "dry_run":
		return true // Garbage collection honours this parameter without showing it.
	default:
		return isZero(want)
	}
}

// Preserve drops the parameters that are not named, which Update takes from Harbor.
func (s schedules[P]) Preserve(_, want scheduleBody, named lifecycle.Fields) scheduleBody {
	want.Parameters = maps.Clone(want.Parameters)
	maps.DeleteFunc(want.Parameters, func(name string, _ any) bool { return !named.Has(parameterField(s.job, name)) })
	return want
}

// Reset wants one worker, which is Harbor's default. The other parameters are never left open.
func (s schedules[P]) Reset(live, want scheduleBody, reset func(field string) bool) scheduleBody {
	if workers, _ := live.Parameters["workers"].(float64); workers > 1 && want.Parameters != nil && reset("parameters.workers") {
		want.Parameters = maps.Clone(want.Parameters)
		want.Parameters["workers"] = 1
	}
	return want
}

// parameterField is the field of the spec for a parameter of a job.
func parameterField(job, name string) string {
	if job == "purgeaudit" {
		name = map[string]string{"audit_retention_hour": "auditRetentionHour", purgeEventTypes: "includeEventTypes", "dry_run": "dryRun"}[name]
	}
	return "parameters." + name
}
