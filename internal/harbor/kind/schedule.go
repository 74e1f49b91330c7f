package kind

import (
	"context"
	"encoding/json"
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
	Parameters map[string]any `json:"parameters,omitempty"`
	// Shown are the parameters in Harbor's answers: JSON in a text, and not all of them.
	Shown string `json:"job_parameters,omitempty"`
}

type scheduleTime struct {
	Type string `json:"type"`
	Cron string `json:"cron"`
}

// never is the type of a job that does not run. Harbor keeps no schedule of it.
const never = "None"

// schedules speaks of one job.
type schedules[P lifecycle.Managed] struct {
	harbor *harborclient.Client
	path   string
	want   func(P) scheduleBody
}

// schedule is the row of one job: Harbor has one schedule for each, which stays when its resource goes.
func schedule[P lifecycle.Managed](name, path string, empty func() P, list func() client.ObjectList, want func(P) scheduleBody) lifecycle.Registrable {
	return lifecycle.Kind[P, scheduleBody]{
		Name: name, New: empty, List: list, Keeps: true,
		Adapter: func(c *harborclient.Client) lifecycle.Adapter[P, scheduleBody] {
			return schedules[P]{harbor: c, path: "/system/" + path + "/schedule", want: want}
		},
		Identity:       func(P) string { return "" },
		Administrative: func(P) bool { return true },
		Secrets: func(want scheduleBody) []string {
			if dry, _ := want.Parameters["dry_run"].(bool); dry {
				return []string{strconv.FormatBool(dry)}
			}
			return nil
		},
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
				"audit_retention_hour": p.AuditRetentionHour, "include_event_types": p.IncludeEventTypes, "dry_run": p.DryRun,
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
		return "", live, err
	}
	_ = json.Unmarshal([]byte(live.Shown), &live.Parameters)
	return id, live, nil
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
	return s.harbor.Put(ctx, s.path, want)
}

// Delete leaves the schedule as it is.
func (schedules[P]) Delete(context.Context, string, string) error { return nil }

// Same compares the time, and the parameters that Harbor shows.
func (schedules[P]) Same(live, want scheduleBody) bool {
	if want.Schedule.Type == never {
		return live.Schedule.Type == "" || live.Schedule.Type == never
	}
	shown := map[string]any{}
	for name, value := range want.Parameters {
		if _, ok := live.Parameters[name]; ok {
			shown[name] = value
		}
	}
	return live.Schedule == want.Schedule && covers(live.Parameters, shown)
}
