//go:build bridge

package manager_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/operator"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/managers"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

const (
	wrongClass = `{"global":{"ingress":{"enabled":true,"class":"NGINX"}}}`
	noVolume   = `{"gitlab":{"gitaly":{"persistence":{"enabled":false}}}}`
	// withoutChart is a part of every answer that was given without the chart of the version.
	withoutChart = "the chart of this version is not available yet"
)

// TestAnInstanceRunsAChartFromARepository goes through the life of an installation that bundles only chart 10.2.1, and has no
// ConfigMap with keys. Each step builds on those before it.
func TestAnInstanceRunsAChartFromARepository(t *testing.T) {
	if !world.InOwnProcess(t) {
		return
	}
	repository := serve(t, []string{"10.3.0", "10.4.1", "10.5.0"}, []string{"10.2.4", "10.4.0"})
	bundledKey := filepath.Join(t.TempDir(), "keyring.gpg")
	installed := managers.Install(t, build.Archives(t, charts.GitLab(), "10.2.1"), func(o *operator.Options) {
		o.ChartPull = operator.ChartPull{
			Repository: repository.address, AllowHTTP: true, CacheFolder: t.TempDir(), CacheTTL: time.Hour,
			Keyring: filepath.Join(t.TempDir(), "keyring"), DefaultKeyring: bundledKey,
		}
	})
	ctx := t.Context()
	u := newUser(t, installed)
	core := build.GitLabCore(func(c *v2alpha1.GitLabCore) {
		c.Namespace = installed.Namespace(ctx, t)
		c.Spec.Version.Version = "10.2.1"
		c.Spec.Chart = &v2alpha1.Chart{Values: build.Values(build.MinimalValues)}
	})
	create := func(version, values string) string {
		other := core.DeepCopy()
		other.Spec.Version.Version = version
		other.Spec.Chart.Values = build.Values(values)
		return u.answer(u.Create(ctx, other, client.DryRunAll))
	}
	update := func(version, values string) string {
		patch := fmt.Appendf(nil, `{"spec":{"version":{"version":%q},"chart":{"values":%s}}}`, version, values)
		return u.answer(u.Patch(ctx, core.DeepCopy(), client.RawPatch(types.MergePatchType, patch), client.DryRunAll))
	}

	t.Log("without any key, the answer has the command that adds one")
	await(t, core, func() bool {
		return strings.Contains(create("10.3.0", build.MinimalValues), "kubectl -n portcullis-system create configmap portcullis-chart-keys")
	})
	must(t, os.Rename(repository.keyring, bundledKey))

	t.Log("the first request for a version is checked against its chart")
	firstAnswer(t, repository, "10.3.0", func() string { return create("10.3.0", wrongClass) }, "refused", "spec.chart.values.global.ingress.class")
	must(t, u.Create(ctx, core))
	awaitReady(t, installed, core, func() bool { return true })
	firstAnswer(t, repository, "10.4.1", func() string { return update("10.4.1", noVolume) }, "refused", "gitaly.persistence.enabled")

	t.Log("where the chart cannot be had, the running one checks the values")
	firstAnswer(t, repository, "10.4.0", func() string { return update("10.4.0", noVolume) },
		"refused", "gitaly.persistence.enabled [DataDetached]\n  with the running chart 10.2.1",
		"10.4.0 cannot be pulled", withoutChart)

	t.Log("the version that the instance can go to is pulled before anything asks for it")
	await(t, core, func() bool { return repository.pulled("10.2.4") })

	t.Log("a fixed version is told of its newer patch, and one that follows patches is not")
	if answer := create("10.2.1", build.MinimalValues); !strings.Contains(answer, "chart 10.2.1 has the newer patch 10.2.4 (GitLab 19.2.3)") {
		t.Errorf("no warning of the patch: %s", answer)
	}
	awaitReady(t, installed, core, func() bool {
		return core.Status.NewerPatch != nil && *core.Status.NewerPatch == v2alpha1.NewerPatch{Version: "10.2.4", GitLabVersion: "19.2.3"}
	})

	t.Log("beside 10.5, that minor is no longer maintained")
	if answer := create("10.2.1", build.MinimalValues); !strings.Contains(answer, "no more security patches") {
		t.Errorf("no warning of the minor: %s", answer)
	}
	awaitReady(t, installed, core, func() bool {
		return apimeta.IsStatusConditionTrue(core.Status.Conditions, v2alpha1.ConditionPatchesStopped)
	})

	t.Log("a newer release that cannot be pulled does not count against what runs")
	follow := `{"spec":{"version":{"type":"Patch","minor":"10.2","version":null}}}`
	must(t, u.Patch(ctx, core, client.RawPatch(types.MergePatchType, []byte(follow))))
	awaitReady(t, installed, core, func() bool {
		c := apimeta.FindStatusCondition(core.Status.Conditions, v2alpha1.ConditionUpgradeable)
		return c != nil && c.Reason == v2alpha1.ReasonChartPullFailed && core.Status.NewerPatch == nil
	})

	t.Log("an instance that follows releases gets the newest one")
	latest := build.GitLabCore(func(c *v2alpha1.GitLabCore) {
		c.Namespace = installed.Namespace(ctx, t)
		c.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest, Major: 10}
		c.Spec.Chart = &v2alpha1.Chart{Values: build.Values(build.MinimalValues)}
	})
	must(t, u.Create(ctx, latest))
	await(t, latest, func() bool {
		return u.Get(ctx, client.ObjectKeyFromObject(latest), latest) == nil && latest.Status.Version == "10.5.0"
	})
}

// user is a client that keeps its warnings.
type user struct {
	client.Client
	warnings strings.Builder
}

func newUser(t *testing.T, installed *managers.Installed) *user {
	t.Helper()
	u := &user{}
	config := rest.CopyConfig(installed.Config)
	config.WarningHandler = rest.NewWarningWriter(&u.warnings, rest.WarningWriterOptions{})
	config.WarningHandlerWithContext = nil
	var err error
	u.Client, err = client.New(config, client.Options{Scheme: installed.Live.Scheme()})
	must(t, err)
	return u
}

// answer is what kubectl would print for the last request.
func (u *user) answer(err error) string {
	defer u.warnings.Reset()
	if err != nil {
		return u.warnings.String() + "refused: " + err.Error()
	}
	return u.warnings.String() + "admitted"
}

// firstAnswer sends the first request that needs a version. Only a request that used up its wait, on a loaded machine, is repeated.
func firstAnswer(t *testing.T, r *repository, version string, request func() string, want ...string) {
	t.Helper()
	if r.pulled(version) {
		t.Fatalf("chart %s was pulled before", version)
	}
	for range 10 {
		began := time.Now()
		answer := request()
		if missing := strings.Contains(answer, withoutChart); containsAll(answer, want) && missing == slices.Contains(want, withoutChart) {
			return
		}
		if time.Since(began) < 3*time.Second {
			t.Fatalf("the answer for %s should have %q:\n%s", version, want, answer)
		}
	}
	t.Fatalf("no request for %s was answered in time", version)
}

func containsAll(text string, parts []string) bool {
	for _, part := range parts {
		if !strings.Contains(text, part) {
			return false
		}
	}
	return true
}

// awaitReady plays the workload controllers until the present spec is Ready and something else holds.
func awaitReady(t *testing.T, installed *managers.Installed, core *v2alpha1.GitLabCore, also func() bool) {
	t.Helper()
	ctx := t.Context()
	await(t, core, func() bool {
		_ = world.RollOut(ctx, installed.Live, core.Namespace) // A conflict is tried again.
		var jobs batchv1.JobList
		must(t, installed.Live.List(ctx, &jobs, client.InNamespace(core.Namespace)))
		for _, job := range jobs.Items {
			if job.Status.CompletionTime == nil {
				_ = world.EndJob(ctx, installed.Live, client.ObjectKeyFromObject(&job), batchv1.JobComplete)
			}
		}
		must(t, installed.Live.Get(ctx, client.ObjectKeyFromObject(core), core))
		ready := apimeta.FindStatusCondition(core.Status.Conditions, "Ready")
		return ready != nil && ready.Status == "True" && ready.ObservedGeneration == core.Generation && also()
	})
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// await polls until something holds.
func await(t *testing.T, core *v2alpha1.GitLabCore, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); !holds(); time.Sleep(300 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("gave up waiting; the status is %+v", core.Status)
		}
	}
}
