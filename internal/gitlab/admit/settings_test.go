package admit_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func settingsReviewer(t *testing.T, audience plan.Audience, connection string, renders *int) *admit.Reviewer {
	t.Helper()
	return build.Reviewer(t, build.Facts{
		Offline: true, Reader: &audience, Charts: build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.4.1")),
		Objects: map[string]plan.Content{"Secret storage": {Presence: plan.Present, Data: map[string]string{"connection": connection}}},
	}, func(ctx context.Context, req render.Request) (render.Result, error) {
		*renders++
		return render.Render(ctx, req)
	})
}

func TestASettingIsRefusedOnlyWhenItIsNew(t *testing.T) {
	withKey := func(key string) string {
		return good + "  chart: {values: {registry: {enabled: true, storage: {secret: storage, key: " + key + "}}}}\n"
	}
	r := settingsReviewer(t, plan.AnyCaller, "", new(int))
	for old, want := range map[string]string{"registry": "error", "connection": "warning"} {
		verdict, err := r.Verdict(t.Context(), object(t, withKey("connection")+"  edition: ce\n", ""), object(t, withKey(old), ""))
		if diff := cmp.Diff([]string{want + " spec.chart.values.registry.storage SecretFormat"}, codes(verdict)); err != nil || diff != "" {
			t.Errorf("from %s: %v\n%s", old, err, diff)
		}
	}
}

func TestAnInstanceThatRanIsRepairedWhateverItsSettings(t *testing.T) {
	renders := 0
	r := settingsReviewer(t, plan.ResourceReaders, "", &renders)
	core := build.GitLabCore(func(core *v2alpha1.GitLabCore) {
		core.Spec.ObjectStorage.ConnectionSecretRef = v2alpha1.SecretKeyRef{Name: "storage", Key: "connection"}
		core.Spec.Chart = &v2alpha1.Chart{Values: build.Values(`{"registry": {"enabled": true, "storage": {"secret": "storage", "key": "connection"}}}`)}
	})
	in, err := plan.Gather(t.Context(), r.Facts, plan.OfGitLabCore(core), r.Settings)
	if err != nil {
		t.Fatal(err)
	}
	review, err := r.Review(t.Context(), admit.Request{Inputs: &in})
	if err != nil || review.Outcome(true).Stops() || !review.Outcome(false).Stops() || renders != 1 {
		t.Errorf("after %d renders, it ran: %v; it did not: %v; %v", renders, review.Outcome(true), review.Outcome(false), err)
	}
}

func TestTheWebhookSaysNothingOfTheContentOfASecret(t *testing.T) {
	for audience, want := range map[plan.Audience][]string{
		plan.AnyCaller: nil, plan.ResourceReaders: {"warning spec.objectStorage.connectionSecretRef SecretFormat"},
	} {
		verdict, err := settingsReviewer(t, audience, "s3: {secretkey: hunter2}", new(int)).Verdict(t.Context(), object(t, good, ""), nil)
		if diff := cmp.Diff(want, codes(verdict)); err != nil || diff != "" || strings.Contains(fmt.Sprint(verdict), "hunter2") {
			t.Errorf("%v, %v\n%s", verdict, err, diff)
		}
	}
}
