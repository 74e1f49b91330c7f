package argocd

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

// Each line reads "stage: applied objects; resolves objects whose kinds must be known by then".
// A star marks an object that must be healthy before the next stage.
func TestStagesOrderObjectsByPhaseAndWave(t *testing.T) {
	objects := []deploy.Object{
		manifest.Deployed(t, "apps/v1 Deployment", "web", AnnotationWave+": '10'"),
		manifest.Deployed(t, "example.com/v1 Database", "db",
			AnnotationWave+": '2', "+AnnotationSyncOptions+": SkipDryRunOnMissingResource=true"),
		manifest.Deployed(t, "v1 Namespace", "shop", AnnotationWave+": '20'"),
		manifest.Deployed(t, "batch/v1 Job", "migrate", "helm.sh/hook: pre-upgrade, helm.sh/hook-weight: '30'"),
		manifest.Deployed(t, "batch/v1 Job", "seed", "helm.sh/hook: post-install"),
		manifest.Deployed(t, "batch/v1 Job", "alarm", AnnotationHook+": SyncFail"),
	}
	settings := settingsOf(t, `kind: ConfigMap, metadata: {name: argocd-cm},
		data: {resource.customizations.health.example.com_Database: x}`)

	tests := []struct {
		name         string
		syncOption   string
		wantInDryRun string
	}{
		{name: "the dry run needs the kinds of objects that do not opt out", wantInDryRun: "web migrate seed"},
		{name: "the Application can opt out for all objects", syncOption: "SkipDryRunOnMissingResource=true"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			resource := manifest.Of(t, "spec: {syncPolicy: {syncOptions: ["+tt.syncOption+"]}}")

			order := Application{Resource: resource, Settings: settings}.Stages(objects)

			want := []string{
				"with the CRDs and Namespaces: shop; resolves ",
				"in the dry run: ; resolves " + tt.wantInDryRun,
				"in wave 30 of the PreSync phase: migrate*; resolves ",
				"in wave 2 of the Sync phase: db; resolves ",
				"in wave 10 of the Sync phase: web*; resolves ",
				"in wave 0 of the PostSync phase: seed*; resolves ",
				"later: alarm",
			}
			if diff := cmp.Diff(want, manifest.Stages(order)); diff != "" {
				t.Errorf("Stages() (-want +got):\n%s", diff)
			}
		})
	}
}

func TestSyncedBeforeHoldsOnlyForAnEarlierWave(t *testing.T) {
	wave2 := manifest.Deployed(t, "example.com/v1 Database", "db", AnnotationWave+": '2'")
	wave10 := manifest.Deployed(t, "apps/v1 Deployment", "web", AnnotationWave+": '10'")
	onFailure := manifest.Deployed(t, "batch/v1 Job", "alarm", AnnotationHook+": SyncFail")

	tests := []struct {
		name          string
		first, second deploy.Object
		want          bool
	}{
		{name: "an earlier wave", first: wave2, second: wave10, want: true},
		{name: "a later wave", first: wave10, second: wave2},
		{name: "the same wave", first: wave10, second: wave10},
		{name: "a SyncFail hook precedes nothing", first: onFailure, second: wave10},
		{name: "a SyncFail hook follows nothing", first: wave10, second: onFailure},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := SyncedBefore(tt.first.Unstructured, tt.second.Unstructured); got != tt.want {
				t.Errorf("SyncedBefore() = %v, want %v", got, tt.want)
			}
		})
	}
}

func TestWavesAwaitChildApplicationsOnlyWithACustomHealthCheck(t *testing.T) {
	const (
		healthCheck       = "resource.customizations.health.argoproj.io_Application: x"
		legacyHealthCheck = "resource.customizations: 'argoproj.io/Application: x'"
	)

	tests := []struct {
		name         string
		object       string
		wantSettings bool
		wantAwaits   bool
	}{
		{
			name:         "waits with a health check in argocd-cm",
			object:       "kind: ConfigMap, metadata: {name: argocd-cm}, data: {" + healthCheck + "}",
			wantAwaits:   true,
			wantSettings: true,
		},
		{
			name:         "waits with a health check in the legacy format",
			object:       "kind: ConfigMap, metadata: {name: argocd-cm}, data: {" + legacyHealthCheck + "}",
			wantAwaits:   true,
			wantSettings: true,
		},
		{
			name:         "ignores another key",
			object:       "kind: ConfigMap, metadata: {name: argocd-cm}, data: {Application: x}",
			wantSettings: true,
		},
		{
			name:   "ignores another ConfigMap",
			object: "kind: ConfigMap, metadata: {name: other}, data: {" + healthCheck + "}",
		},
		{
			name:   "ignores a Secret named argocd-cm",
			object: "kind: Secret, metadata: {name: argocd-cm}, data: {" + healthCheck + "}",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			settings, found := ReadSettings(manifest.Of(t, tt.object))
			order := Application{Settings: settings}.Stages(nil)

			if found != tt.wantSettings {
				t.Errorf("ReadSettings() found settings = %v, want %v", found, tt.wantSettings)
			}
			if order.AwaitsChildren != tt.wantAwaits {
				t.Errorf("AwaitsChildren = %v, want %v", order.AwaitsChildren, tt.wantAwaits)
			}
		})
	}
}

// settingsOf reads Argo CD's settings from the fields of its ConfigMap.
func settingsOf(t *testing.T, configMap string) Settings {
	t.Helper()

	settings, found := ReadSettings(manifest.Of(t, configMap))
	if !found {
		t.Fatalf("ReadSettings() found no settings in %s", configMap)
	}

	return settings
}
