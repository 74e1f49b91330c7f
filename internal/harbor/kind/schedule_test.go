package kind

import (
	"slices"
	"testing"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

func TestAScheduleKeepsTheParametersThatAreNotNamed(t *testing.T) {
	h := fakeharbor.Start(t)
	a := adapterOf[*v1alpha1.GCSchedule, scheduleBody](t, gcSchedule(), h)
	o := &v1alpha1.GCSchedule{Spec: v1alpha1.GCScheduleSpec{
		Schedule: v1alpha1.Schedule{Type: "Custom", Cron: "0 0 3 * * *"}, Parameters: v1alpha1.GCParameters{DeleteUntagged: true, DryRun: true, Workers: 4},
	}}
	want := func() scheduleBody {
		body, _ := a.Desired(t.Context(), nil, o)
		return body
	}
	settle(t, a, "0", want())
	o.Spec.Parameters = v1alpha1.GCParameters{}
	_, live := settle(t, a, "0", want())
	if live.Parameters["workers"] != 4.0 || live.Parameters["delete_untagged"] != false {
		t.Fatalf("the parameters are %v", live.Parameters)
	}
	if has := h.Objects("gc")[0]["parameters"].(fakeharbor.Object); has["dry_run"] != false {
		t.Fatalf("the parameters are %v", has)
	}
}

func TestADryRunIsSentAgainAsHarborDoesNotShowIt(t *testing.T) {
	a := adapterOf[*v1alpha1.GCSchedule, scheduleBody](t, gcSchedule(), fakeharbor.Start(t))
	o := &v1alpha1.GCSchedule{Spec: v1alpha1.GCScheduleSpec{Schedule: v1alpha1.Schedule{Type: "Custom", Cron: "0 0 3 * * *"}}}
	wet, _ := a.Desired(t.Context(), nil, o)
	o.Spec.Parameters.DryRun = true
	dry, _ := a.Desired(t.Context(), nil, o)
	secrets := rowOf[*v1alpha1.GCSchedule, scheduleBody](t, gcSchedule()).Secrets
	if _, live := settle(t, a, "0", wet); !same(a, live, dry) || slices.Equal(secrets(wet), secrets(dry)) {
		t.Fatal("only what was sent tells the two apart")
	}
}

func TestAScheduleOfTypeNoneIsNoSchedule(t *testing.T) {
	h := fakeharbor.Start(t)
	a := adapterOf[*v1alpha1.PurgeAuditSchedule, scheduleBody](t, purgeAuditSchedule(), h)
	o := &v1alpha1.PurgeAuditSchedule{Spec: v1alpha1.PurgeAuditScheduleSpec{
		Schedule: v1alpha1.Schedule{Type: "None", Cron: "0 0 0 * * *"}, Parameters: v1alpha1.PurgeAuditParameters{AuditRetentionHour: 24, IncludeEventTypes: "pull_artifact"},
	}}
	none, _ := a.Desired(t.Context(), nil, o)
	settle(t, a, "0", none)
	if requests := h.Requests(); slices.Contains(requests, "PUT /system/purgeaudit/schedule") {
		t.Fatalf("Harbor has no schedule, and none is wanted: %v", requests)
	}
	o.Spec.Schedule.Type = "Daily"
	daily, _ := a.Desired(t.Context(), nil, o)
	settle(t, a, "0", daily)
	settle(t, a, "0", none)
	if left := h.Objects("purgeaudit"); len(left) != 0 {
		t.Fatalf("Harbor still has %v", left)
	}
}
