package upgrade_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// rendered returns the objects of a chart with the given values of its migrations.
func rendered(t *testing.T, version string, migrations map[string]any) []*unstructured.Unstructured {
	t.Helper()
	files, err := charts.Files(version)
	if err != nil {
		t.Fatal(err)
	}
	list := make([]chart.File, 0, len(files))
	for name, data := range files {
		list = append(list, chart.File{Name: name, Data: data})
	}
	c, err := chart.FromFiles(list, chart.DefaultLimits())
	if err != nil {
		t.Fatal(err)
	}
	out, err := render.Render(t.Context(), render.Request{
		Release: object.ReleaseKey{Name: "gitlab", Namespace: "prod"}, Chart: c, Capabilities: render.BuiltIn("v1.37.2"),
		Values: map[string]any{
			"global": map[string]any{
				"appConfig":  map[string]any{"object_store": map[string]any{"enabled": true, "connection": map[string]any{"secret": "storage"}}},
				"gatewayApi": map[string]any{"enabled": false, "installEnvoy": false},
			},
			"certmanager-issuer": map[string]any{"email": "a@example.com"},
			"gitlab":             map[string]any{"migrations": migrations},
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	return out.Objects
}

func typed[T any](t *testing.T, u *unstructured.Unstructured) *T {
	t.Helper()
	out := new(T)
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, out); err != nil {
		t.Fatal(err)
	}
	return out
}

func value(env []corev1.EnvVar, name string) string {
	at := slices.IndexFunc(env, func(e corev1.EnvVar) bool { return e.Name == name })
	if at < 0 {
		return ""
	}
	return env[at].Value
}

func TestTheWorkloadsInEachStep(t *testing.T) {
	objects := rendered(t, "10.4.1", nil)
	parts := upgrade.Split(objects)
	if len(parts.Workloads) != 2 || parts.Migrations == nil || parts.Batched != nil {
		t.Fatalf("got %d workloads, migrations %v, batched %v", len(parts.Workloads), parts.Migrations, parts.Batched)
	}
	type form struct{ Paused, Bypasses bool }
	want := map[v2alpha1.UpgradeStep]form{
		v2alpha1.UpgradePreMigrations: {Paused: true}, v2alpha1.UpgradeRollout: {Bypasses: true}, v2alpha1.UpgradeMigrations: {Bypasses: true},
		v2alpha1.UpgradeRestart: {}, v2alpha1.UpgradeBatchedMigrations: {},
	}
	for _, step := range upgrade.Steps() {
		applied := parts.Objects(step)
		if len(applied) != len(objects)-1 {
			t.Errorf("%s applies %d objects of %d: all but the migrations", step, len(applied), len(objects))
		}
		for _, o := range upgrade.Split(applied).Workloads {
			d := typed[appsv1.Deployment](t, o)
			at := slices.IndexFunc(d.Spec.Template.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == "dependencies" })
			got := form{d.Spec.Paused, at >= 0 && value(d.Spec.Template.Spec.InitContainers[at].Env, "BYPASS_SCHEMA_VERSION") == "true"}
			if got != want[step] {
				t.Errorf("%s in %s: got %+v, want %+v", d.Name, step, got, want[step])
			}
		}
	}
}

func TestTheJobsOfAnUpgrade(t *testing.T) {
	parts := upgrade.Split(rendered(t, "10.4.1", nil))
	attempt := func(step v2alpha1.UpgradeStep, generation int64) upgrade.Attempt {
		return upgrade.Attempt{Step: step, Version: "10.4.1", Generation: generation}
	}
	pre := typed[batchv1.Job](t, parts.Job(attempt(v2alpha1.UpgradePreMigrations, 3)))
	full := typed[batchv1.Job](t, parts.Job(attempt(v2alpha1.UpgradeMigrations, 3)))
	wait := typed[batchv1.Job](t, parts.Job(attempt(v2alpha1.UpgradeBatchedMigrations, 3)))
	if got := value(pre.Spec.Template.Spec.Containers[0].Env, "SKIP_POST_DEPLOYMENT_MIGRATIONS"); got != "true" {
		t.Errorf("the first Job runs all migrations")
	}
	if full.Name == parts.Migrations.GetName() || value(full.Spec.Template.Spec.Containers[0].Env, "SKIP_POST_DEPLOYMENT_MIGRATIONS") != "" {
		t.Errorf("the second Job has the name of the chart's, or leaves migrations out: %s", full.Name)
	}
	if args := value(wait.Spec.Template.Spec.Containers[0].Env, "WAIT_FOR_BATCHED_MIGRATIONS"); !strings.Contains(args, "BatchedMigration") || wait.Spec.ActiveDeadlineSeconds != nil {
		t.Errorf("the third Job does not wait for batched migrations, as long as they take: %s", args)
	}
	again := typed[batchv1.Job](t, parts.Job(attempt(v2alpha1.UpgradePreMigrations, 4)))
	names := []string{pre.Name, full.Name, wait.Name, again.Name}
	slices.Sort(names)
	if len(slices.Compact(names)) != 4 {
		t.Errorf("names are not unique: %v", names)
	}
	for _, name := range names {
		if len(name) > 63 {
			t.Errorf("%s is too long for a label of its pods", name)
		}
	}
}

func TestTheChartsOwnWaitForBatchedMigrationsIsUsedInUpgradesOnly(t *testing.T) {
	objects := rendered(t, "10.4.1", map[string]any{"batchedBackgroundMigrationsCheck": map[string]any{"enabled": true}})
	parts := upgrade.Split(objects)
	if parts.Batched == nil || parts.Migrations == nil || parts.Batched.GetName() == parts.Migrations.GetName() {
		t.Fatalf("one of the Jobs is taken for the other")
	}
	job := parts.Job(upgrade.Attempt{Step: v2alpha1.UpgradeBatchedMigrations, Version: "10.4.1"})
	if job.GetName() != parts.Batched.GetName() {
		t.Errorf("got Job %s", job.GetName())
	}
	if rest := upgrade.AtRest(objects); len(rest) != len(objects)-1 || upgrade.Split(rest).Batched != nil {
		t.Errorf("an instance at rest waits for batched migrations")
	}
}

func TestSuspendingDoesNotChangeTheSpecOfAJob(t *testing.T) {
	core := &v2alpha1.GitLabCore{}
	core.Generation = 4
	parts := upgrade.Parts{Migrations: &unstructured.Unstructured{Object: map[string]any{"kind": "Job", "metadata": map[string]any{"name": "gitlab-migrations-abc"}}}}
	job := parts.Job(upgrade.Attempt{Step: v2alpha1.UpgradeMigrations, Version: "10.4.1", Generation: 4})
	check := func(what string, resuming, wantSame, wantPatch bool) {
		t.Helper()
		if same, patch := upgrade.SameSpec(job, core, resuming); same != wantSame || (patch != nil) != wantPatch {
			t.Errorf("%s: got %t and patch %q", what, same, patch)
		}
	}
	check("an earlier operator's, in its generation", false, true, true)
	core.Generation = 6
	check("an earlier operator's, when the resource is resumed", true, true, true)
	check("an earlier operator's, after an edit", false, false, false)
	upgrade.MarkSpec(job, core.Spec)
	core.Generation, core.Spec.Suspend = 7, true
	check("suspended", false, true, false)
	core.Spec.Hostname = "git.example.com"
	check("edited while suspended", true, false, false)
}

func TestTheUsersOwnBypassIsNoUnfinishedUpgrade(t *testing.T) {
	for env, permanent := range map[string]bool{"[]": false, `[{name: BYPASS_SCHEMA_VERSION, value: "true"}]`: true} {
		parts := upgrade.Parts{Workloads: []*unstructured.Unstructured{manifest(t, `{apiVersion: apps/v1, kind: Deployment, metadata: {labels: {app: webservice}},
  spec: {template: {spec: {initContainers: [{name: dependencies, env: `+env+`}], containers: [{name: webservice, env: `+env+`}]}}}}`)}}
		for step, want := range map[v2alpha1.UpgradeStep]bool{
			v2alpha1.UpgradePreMigrations: true, v2alpha1.UpgradeRollout: !permanent, v2alpha1.UpgradeRestart: false,
		} {
			if got := upgrade.Interrupted(parts.Objects(step)[0]); got != want {
				t.Errorf("%s with the variables %s: got %t", step, env, got)
			}
		}
	}
}

func TestPodsStartDuringAnUpgradeWhateverTheirInitContainerIsCalled(t *testing.T) {
	web := manifest(t, "{apiVersion: apps/v1, kind: Deployment, metadata: {labels: {app: webservice}}, spec: {template: {spec: {initContainers: [{name: wait}]}}}}")
	if got := fmt.Sprint(upgrade.Split([]*unstructured.Unstructured{web}).Objects(v2alpha1.UpgradeRollout)[0]); !strings.Contains(got, "BYPASS_SCHEMA_VERSION") {
		t.Errorf("got %s", got)
	}
}
