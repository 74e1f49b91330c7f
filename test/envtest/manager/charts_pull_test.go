//go:build bridge

package manager_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/operator"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/managers"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// withoutChart is a part of every answer that was given without the chart of the version.
const withoutChart = "the chart of this version is not available yet"

// The installation bundles only chart 10.2.1, and has no ConfigMap with keys. Each step builds on those before it.
func TestAnInstanceRunsAChartFromARepository(t *testing.T) {
	if !world.InOwnProcess(t) {
		return
	}
	const (
		wrongClass = `{"global":{"ingress":{"enabled":true,"class":"NGINX"}}}`
		noVolume   = `{"gitlab":{"gitaly":{"persistence":{"enabled":false}}}}`
	)
	g := NewWithT(t)
	g.SetDefaultEventuallyTimeout(patience)
	g.SetDefaultEventuallyPollingInterval(300 * time.Millisecond)
	ctx := t.Context()

	repository := serveCharts(t, listedCharts{
		signed:   []string{"10.3.0", "10.4.1", "10.5.0"},
		missing:  []string{"10.2.4", "10.4.0"},
		busyOnce: "10.3.0",
	})
	bundledKey := filepath.Join(t.TempDir(), "keyring.gpg")
	installed := managers.Install(t, build.Archives(t, charts.GitLab(), "10.2.1"), func(o *operator.Options) {
		o.ChartPull = operator.ChartPull{
			Repository:     repository.address,
			AllowHTTP:      true,
			CacheFolder:    t.TempDir(),
			CacheTTL:       time.Hour,
			Keyring:        filepath.Join(t.TempDir(), "keyring"),
			DefaultKeyring: bundledKey,
		}
	})
	user := newDryRunClient(t, installed)
	core := build.GitLabCore(func(c *v2alpha1.GitLabCore) {
		c.Namespace = installed.Namespace(ctx, t)
		c.Spec.Version.Version = "10.2.1"
		c.Spec.Chart = &v2alpha1.Chart{Values: build.Values(build.MinimalValues)}
	})
	readyStatus := func(g Gomega) v2alpha1.GitLabCoreStatus { return statusAfterRollout(ctx, g, installed.Live, core) }

	t.Log("without any key, the answer has the command that adds one")
	g.Eventually(func() string { return user.tryCreate(ctx, core, "10.3.0", build.MinimalValues) }).
		Should(ContainSubstring("kubectl -n portcullis-system create configmap portcullis-chart-keys"))
	must(t, os.Rename(repository.keyring, bundledKey))

	t.Log("the first request for a version is checked against its chart, although the repository answers 503 once")
	expectFirstAnswer(t, repository, "10.3.0",
		func(version string) string { return user.tryCreate(ctx, core, version, wrongClass) },
		ContainSubstring("refused"),
		ContainSubstring("spec.chart.values.global.ingress.class"),
		Not(ContainSubstring(withoutChart)),
	)

	t.Log("so is the first update of a running instance")
	must(t, user.Create(ctx, core))
	g.Eventually(readyStatus).Should(HaveField("Version", "10.2.1"))
	removeVolume := func(version string) string { return user.tryUpdate(ctx, core, version, noVolume) }
	expectFirstAnswer(t, repository, "10.4.1", removeVolume,
		ContainSubstring("refused"),
		ContainSubstring("gitaly.persistence.enabled"),
		Not(ContainSubstring(withoutChart)),
	)

	t.Log("if the chart cannot be pulled, the running chart checks the values")
	expectFirstAnswer(t, repository, "10.4.0", removeVolume,
		ContainSubstring("refused"),
		ContainSubstring("gitaly.persistence.enabled [DataDetached]\n  with the running chart 10.2.1"),
		ContainSubstring("10.4.0 cannot be pulled"),
		ContainSubstring(withoutChart),
	)

	t.Log("the newer patch is pulled before anything asks for it")
	g.Eventually(repository.pulled).WithArguments("10.2.4").Should(BeTrue(), "chart 10.2.4 was not prefetched")

	t.Log("a static version is warned of its newer patch")
	answer := user.tryCreate(ctx, core, "10.2.1", build.MinimalValues)
	g.Expect(answer).To(ContainSubstring("chart 10.2.1 has the newer patch 10.2.4 (GitLab 19.2.3)"))
	wantPatch := &v2alpha1.NewerPatch{Version: "10.2.4", GitLabVersion: "19.2.3"}
	g.Eventually(readyStatus).Should(HaveField("NewerPatch", wantPatch))

	t.Log("10.2 is no longer maintained, because the repository has 10.5")
	answer = user.tryCreate(ctx, core, "10.2.1", build.MinimalValues)
	g.Expect(answer).To(ContainSubstring("no more security patches"))
	patchesStopped := And(
		HaveField("Type", v2alpha1.ConditionPatchesStopped),
		HaveField("Status", metav1.ConditionTrue),
	)
	g.Eventually(readyStatus).Should(HaveField("Conditions", ContainElement(patchesStopped)))

	t.Log("an instance that follows patches stays Ready if the patch cannot be pulled")
	follow := `{"spec":{"version":{"type":"Patch","minor":"10.2","version":null}}}`
	must(t, user.Patch(ctx, core, jsonMergePatch(follow)))
	pullFailed := And(
		HaveField("Type", v2alpha1.ConditionUpgradeable),
		HaveField("Reason", v2alpha1.ReasonChartPullFailed),
	)
	g.Eventually(readyStatus).Should(And(
		HaveField("Conditions", ContainElement(pullFailed)),
		HaveField("NewerPatch", BeNil()),
	))

	t.Log("an instance that follows releases gets the newest one")
	latest := build.GitLabCore(func(c *v2alpha1.GitLabCore) {
		c.Namespace = installed.Namespace(ctx, t)
		c.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest, Major: 10}
		c.Spec.Chart = &v2alpha1.Chart{Values: build.Values(build.MinimalValues)}
	})
	must(t, user.Create(ctx, latest))
	g.Eventually(func(g Gomega) {
		g.Expect(user.Get(ctx, client.ObjectKeyFromObject(latest), latest)).To(Succeed())
		g.Expect(latest.Status.Version).To(Equal("10.5.0"), "status: %+v", latest.Status)
	}).Should(Succeed())
}

// dryRunClient returns the answer to a dry run as text: the warnings, and then "admitted" or "refused: ...".
type dryRunClient struct {
	client.Client
	warnings strings.Builder
}

func newDryRunClient(t *testing.T, installed *managers.Installed) *dryRunClient {
	t.Helper()
	u := &dryRunClient{}
	config := rest.CopyConfig(installed.Config)
	config.WarningHandler = rest.NewWarningWriter(&u.warnings, rest.WarningWriterOptions{})
	config.WarningHandlerWithContext = nil

	var err error
	u.Client, err = client.New(config, client.Options{Scheme: installed.Live.Scheme()})
	must(t, err)
	return u
}

// tryCreate returns the answer to the creation of core with another version and other values.
func (u *dryRunClient) tryCreate(ctx context.Context, core *v2alpha1.GitLabCore, version, values string) string {
	other := core.DeepCopy()
	other.Spec.Version.Version = version
	other.Spec.Chart.Values = build.Values(values)
	return u.answer(u.Create(ctx, other, client.DryRunAll))
}

// tryUpdate returns the answer to an update of the version and the values of core.
func (u *dryRunClient) tryUpdate(ctx context.Context, core *v2alpha1.GitLabCore, version, values string) string {
	patch := fmt.Sprintf(`{"spec":{"version":{"version":%q},"chart":{"values":%s}}}`, version, values)
	return u.answer(u.Patch(ctx, core.DeepCopy(), jsonMergePatch(patch), client.DryRunAll))
}

// answer is what kubectl would print for the last request.
func (u *dryRunClient) answer(err error) string {
	defer u.warnings.Reset()
	if err != nil {
		return u.warnings.String() + "refused: " + err.Error()
	}
	return u.warnings.String() + "admitted"
}

// expectFirstAnswer sends the first request that needs a version.
// It repeats only a request that used up its wait for the chart, as happens on a busy machine.
func expectFirstAnswer(
	t *testing.T,
	repository *signedRepository,
	version string,
	request func(version string) string,
	wantAll ...OmegaMatcher,
) {
	t.Helper()
	if repository.pulled(version) {
		t.Fatalf("chart %s was pulled before the first request", version)
	}

	want := And(wantAll...)
	for range 10 {
		began := time.Now()
		answer := request(version)

		matches, err := want.Match(answer)
		must(t, err)
		if matches {
			return
		}
		if time.Since(began) < 3*time.Second {
			t.Fatalf("first answer for %s: %s", version, want.FailureMessage(answer))
		}
	}
	t.Fatalf("no request for %s was answered in time", version)
}

// statusAfterRollout completes the workloads and Jobs of core, and fails unless its present spec is Ready.
func statusAfterRollout(
	ctx context.Context,
	g Gomega,
	live client.Client,
	core *v2alpha1.GitLabCore,
) v2alpha1.GitLabCoreStatus {
	// After a conflict with the manager, the caller's next poll writes again.
	_ = world.RollOut(ctx, live, core.Namespace)
	var jobs batchv1.JobList
	g.Expect(live.List(ctx, &jobs, client.InNamespace(core.Namespace))).To(Succeed())
	for _, job := range jobs.Items {
		if job.Status.CompletionTime == nil {
			_ = world.EndJob(ctx, live, client.ObjectKeyFromObject(&job), batchv1.JobComplete)
		}
	}

	g.Expect(live.Get(ctx, client.ObjectKeyFromObject(core), core)).To(Succeed())
	g.Expect(core.Status.Conditions).To(ContainElement(And(
		HaveField("Type", "Ready"),
		HaveField("Status", metav1.ConditionTrue),
		HaveField("ObservedGeneration", core.Generation),
	)))
	return core.Status
}
