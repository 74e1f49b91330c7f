package admit_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// In these tests, the key "connection" of the Secret "storage" is the object storage connection of Rails.
// The registry needs another format, so it is a mistake to give it the same key.

func TestRegistryKeyInTheWrongFormatIsRefusedOnlyWhenItIsNew(t *testing.T) {
	reviewer := build.Reviewer(t, factsWithStorageSecret(t, plan.AnyCaller, ""), render.Render)
	specWithRegistryKey := func(key string) string {
		return good + "  chart: {values: {registry: {enabled: true, storage: {secret: storage, key: " + key + "}}}}\n"
	}

	tests := []struct {
		name      string
		storedKey string
		want      []string
	}{
		{
			name:      "refuses an edit that makes the mistake",
			storedKey: "registry",
			want:      []string{"error spec.chart.values.registry.storage SecretFormat"},
		},
		{
			name:      "only warns if the mistake is stored already",
			storedKey: "connection",
			want:      []string{"warning spec.chart.values.registry.storage SecretFormat"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			stored := object(t, specWithRegistryKey(tt.storedKey), "")
			edited := object(t, specWithRegistryKey("connection")+"  edition: ce\n", "")

			verdict, err := reviewer.Verdict(t.Context(), edited, stored)
			if err != nil {
				t.Fatalf("Verdict() error = %v", err)
			}

			if diff := cmp.Diff(tt.want, codes(verdict)); diff != "" {
				t.Errorf("findings (-want +got):\n%s", diff)
			}
		})
	}
}

func TestRegistryKeyInTheWrongFormatStopsTheReconcilerOnlyForANewInstance(t *testing.T) {
	renders := 0
	reviewer := build.Reviewer(t, factsWithStorageSecret(t, plan.ResourceReaders, ""), countingRenderer(&renders))
	core := build.GitLabCore()
	core.Spec.ObjectStorage.ConnectionSecretRef = v2alpha1.SecretKeyRef{Name: "storage", Key: "connection"}
	core.Spec.Chart = &v2alpha1.Chart{
		Values: build.Values(`{"registry": {"enabled": true, "storage": {"secret": "storage", "key": "connection"}}}`),
	}
	inputs, err := plan.Gather(t.Context(), reviewer.Facts, plan.OfGitLabCore(core), reviewer.Settings)
	if err != nil {
		t.Fatalf("Gather() error = %v", err)
	}

	review := mustReview(t, reviewer, admit.Request{Inputs: &inputs})

	if got := outcomeIfRunning(t, review); got.Stops() {
		t.Errorf("outcome for an instance that ran = %#v, want it to continue", got)
	}
	if got := outcomeIfNew(t, review); !got.Stops() {
		t.Errorf("outcome for a new instance = %#v, want it to stop", got)
	}
	if renders != 1 {
		t.Errorf("renders = %d, want 1", renders)
	}
}

func TestVerdictDoesNotRevealTheContentOfAMalformedSecret(t *testing.T) {
	const password = "hunter2"

	tests := []struct {
		name     string
		audience plan.Audience
		want     []string
	}{
		{
			name:     "a caller of the webhook learns nothing",
			audience: plan.AnyCaller,
		},
		{
			name:     "a reader of the resource learns that the format is wrong",
			audience: plan.ResourceReaders,
			want:     []string{"warning spec.objectStorage.connectionSecretRef SecretFormat"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			facts := factsWithStorageSecret(t, tt.audience, "s3: {secretkey: "+password+"}")

			verdict, err := build.Reviewer(t, facts, render.Render).Verdict(t.Context(), object(t, good, ""), nil)
			if err != nil {
				t.Fatalf("Verdict() error = %v", err)
			}

			if diff := cmp.Diff(tt.want, codes(verdict)); diff != "" {
				t.Errorf("findings (-want +got):\n%s", diff)
			}
			if got := fmt.Sprint(verdict); strings.Contains(got, password) {
				t.Errorf("verdict = %s, want it not to reveal %q", got, password)
			}
		})
	}
}

// factsWithStorageSecret returns a cluster whose Secret "storage" has the given text in the key "connection".
func factsWithStorageSecret(t *testing.T, audience plan.Audience, connection string) build.Facts {
	t.Helper()

	return build.Facts{
		Offline: true,
		Reader:  &audience,
		Charts:  gitlabCharts(t, "10.4.1"),
		Objects: map[string]plan.Content{
			"Secret storage": {Presence: plan.Present, Data: map[string]string{"connection": connection}},
		},
	}
}
