package kind

import (
	"context"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

const monthly = "0 0 0 1 * *"

// freshProject returns the scope of a policy whose project has five images that were just pushed.
func freshProject(t *testing.T) *retentionScope {
	t.Helper()
	server := httptest.NewServer(&largeProject{artifacts: 5})
	t.Cleanup(server.Close)
	harbor, err := harborclient.New(harborclient.Options{BaseURL: server.URL, Timeout: time.Minute, Conceal: func(context.Context, error) {}})
	if err != nil {
		t.Fatal(err)
	}
	return &retentionScope{Object: &v1alpha1.RetentionPolicy{}, Harbor: connection.Connection{Client: harbor}, Now: func() time.Time { return time.Unix(1e9, 0) }}
}

func keepingDays(days float64, cron string) retentionBody {
	return retentionBody{Trigger: scheduled(cron), project: "1", projectName: "shop", Rules: []retentionRuleBody{
		{Template: "nDaysSinceLastPush", Params: map[string]any{"nDaysSinceLastPush": days}, selectorsBody: selectorsOf(nil, nil)},
		{Template: "always", selectorsBody: selectorsOf([]v1alpha1.Selector{{Pattern: "build_*"}}, nil)},
	}}
}

func TestDaysAreCountedUpToTheNextRun(t *testing.T) {
	s := freshProject(t)
	for name, c := range map[string]struct {
		live, want retentionBody
		deleted    int64
		held       bool
	}{
		"first monthly run":   {want: keepingDays(2, monthly), deleted: 5, held: true},
		"first daily run":     {want: keepingDays(2, "0 0 0 * * *")},
		"run by hand":         {want: keepingDays(2, "")},
		"fewer days":          {live: keepingDays(60, monthly), want: keepingDays(2, monthly), deleted: 5, held: true},
		"expired in any case": {live: keepingDays(3, monthly), want: keepingDays(2, monthly), deleted: 5},
	} {
		d := decideRetention(t.Context(), s.Harbor.Client, s.Object, c.live, c.want, s.Now())
		if d.Forecast == nil || d.Forecast.WouldDelete != c.deleted || (d.Held != nil) != c.held {
			t.Errorf("%s: forecast %+v, held %v", name, d.Forecast, d.Held)
		}
	}
}

func TestAPlanShowsThatTheLimitDisarmsTheStoredRulesDuringADryRun(t *testing.T) {
	s, want := freshProject(t), keepingDays(60, monthly)
	s.Live, want.dryRun = keepingDays(2, monthly), true
	s.Object.Spec.DryRun, s.Object.Spec.Trigger = true, &v1alpha1.RetentionTrigger{}
	s.Object.Spec.Trigger.Settings.Cron = monthly
	for limit, disarmed := range map[int64]bool{4: true, 5: false} {
		s.Object.Spec.MaxDeletions = &limit
		var planned lifecycle.Planned
		if o := previewRetention(t.Context(), s, "1/1", want, &planned); o.Stops() || planned.Fields.Has("trigger") != disarmed {
			t.Errorf("limit %d: %v, %+v", limit, o, planned)
		}
	}
}
