//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// minorSteps are the steps of an upgrade that create a Job.
var minorSteps = []v2alpha1.UpgradeStep{v2alpha1.UpgradePreMigrations, v2alpha1.UpgradeMigrations, v2alpha1.UpgradeBatchedMigrations}

// jobs notes every Job of an upgrade that is ever seen in a namespace.
type jobs struct {
	mu   sync.Mutex
	seen map[types.UID]string
}

// watchObjects returns every change of the objects of a list's kind until the spec ends. Polling would miss a state that is over quickly.
func watchObjects(ctx context.Context, list client.ObjectList, options ...client.ListOption) watch.Interface {
	GinkgoHelper()
	config, err := ctrl.GetConfig()
	Expect(err).NotTo(HaveOccurred())
	watching, err := client.NewWithWatch(config, client.Options{Scheme: cluster.Scheme()})
	Expect(err).NotTo(HaveOccurred())
	events, err := watching.Watch(ctx, list, options...)
	Expect(err).NotTo(HaveOccurred())
	DeferCleanup(events.Stop)
	return events
}

func watchJobs(ctx context.Context, namespace string) *jobs {
	GinkgoHelper()
	j := &jobs{seen: map[types.UID]string{}}
	events := watchObjects(ctx, &batchv1.JobList{}, client.InNamespace(namespace), client.HasLabels{upgrade.LabelStep})
	go func() {
		for e := range events.ResultChan() {
			if job, ok := e.Object.(*batchv1.Job); ok {
				j.mu.Lock()
				j.seen[job.UID] = job.Annotations["operator.gitlab.com/upgrade-version"] + " " + job.Labels[upgrade.LabelStep]
				j.mu.Unlock()
			}
		}
	}()
	return j
}

func (j *jobs) all() []string {
	j.mu.Lock()
	defer j.mu.Unlock()
	return slices.Sorted(maps.Values(j.seen))
}

// backupStorage are the values of toolbox that charts 10.0 to 10.2 ask for.
const backupStorage = `{"backups":{"objectStorage":{"config":{"secret":"storage","key":"s3cfg"}}}}`

// change writes values of the migrations' pods and a version into the spec. A Job whose pods fail is retried for hours.
func change(ctx context.Context, namespace, version string, podAnnotations map[string]string) {
	GinkgoHelper()
	values, err := json.Marshal(map[string]any{"gitlab": map[string]any{
		"gitaly": map[string]any{"persistence": map[string]any{"enabled": false}}, "migrations": map[string]any{"podAnnotations": podAnnotations, "backoffLimit": 100},
		"toolbox": json.RawMessage(backupStorage),
	}})
	Expect(err).NotTo(HaveOccurred())
	Eventually(func() error {
		core := &v2alpha1.GitLabCore{}
		if err := cluster.Get(ctx, client.ObjectKey{Namespace: namespace, Name: "instance"}, core); err != nil {
			return err
		}
		core.Spec.Version.Version, core.Spec.Chart.Values = version, build.Values(string(values))
		core.Spec.Upgrade = &v2alpha1.Upgrade{SkipPreflight: podAnnotations[simulated] == "fail"} // Its pod would fail as well.
		return cluster.Update(ctx, core)
	}).WithTimeout(time.Minute).Should(Succeed())
}

// at returns how far the upgrade is: version and step, and the version that runs.
func at(ctx context.Context, namespace string) (place, runs string) {
	core := &v2alpha1.GitLabCore{}
	if err := cluster.Get(ctx, client.ObjectKey{Namespace: namespace, Name: "instance"}, core); err != nil || core.Status.Upgrade == nil {
		return "", core.Status.Version
	}
	return core.Status.Upgrade.Version + " " + string(core.Status.Upgrade.Step), core.Status.Version
}

// serverSecrets creates the Secrets that an instance names, which an upgrade waits for.
func serverSecrets(ctx context.Context, namespace string) {
	GinkgoHelper()
	for _, name := range []string{"postgresql", "redis", "storage"} {
		Expect(cluster.Create(ctx, &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}, StringData: map[string]string{"password": "for-a-test", "connection": "provider: AWS"},
		})).To(Succeed())
	}
}

// old is an instance of an earlier version that runs.
func old(ctx context.Context, version string) string {
	GinkgoHelper()
	ns := namespace(ctx)
	install(ctx, ns, version)
	return ns
}

func install(ctx context.Context, ns, version string) {
	GinkgoHelper()
	serverSecrets(ctx, ns)
	core := instance(ns)
	core.Spec.Version.Version = version
	core.Spec.Chart.Values = build.Values(`{"gitlab":{"gitaly":{"persistence":{"enabled":false}},"toolbox":` + backupStorage + `}}`)
	Expect(cluster.Create(ctx, core)).To(Succeed())
	Expect(ready(ctx, ns).Status.Version).To(Equal(version))
}

var _ = Describe("An upgrade over three minors", Label("core"), func() {
	It("ends at its target although the manager is killed in every step, with each Job created once", func(ctx context.Context) {
		running := manager()
		ns := old(ctx, "10.2.1")
		seen := watchJobs(ctx, ns)
		change(ctx, ns, "10.5.0", map[string]string{"portcullis.dev/simulate": "slow", "portcullis.dev/simulate-delay": "1s"})
		places := map[string]bool{}
		for runs := ""; runs != "10.5.0"; {
			var place string
			Eventually(func() bool {
				place, runs = at(ctx, ns)
				return runs == "10.5.0" || place != "" && !places[place]
			}).WithContext(ctx).WithTimeout(2 * time.Minute).WithPolling(50 * time.Millisecond).Should(BeTrue())
			if places[place] || place == "" {
				break
			}
			places[place] = true
			By("killing the manager at " + place)
			kill(running)
			running = manager()
		}
		DeferCleanup(func() { kill(running) })
		Expect(ready(ctx, ns).Status.Version).To(Equal("10.5.0"))
		Expect(len(places)).To(BeNumerically(">=", 9), "it was killed in %v", slices.Sorted(maps.Keys(places)))
		var want []string
		for _, version := range []string{"10.3.0", "10.4.1", "10.5.0"} {
			for _, step := range minorSteps {
				want = append(want, fmt.Sprintf("%s %s", version, step))
			}
		}
		slices.Sort(want)
		Expect(seen.all()).To(Equal(want))
	}, NodeTimeout(10*time.Minute))
})

var _ = Describe("Migrations that fail", Label("core"), func() {
	progressing := func(ctx context.Context, ns, reason string) string {
		GinkgoHelper()
		message := ""
		Eventually(func(g Gomega) {
			core := &v2alpha1.GitLabCore{}
			g.Expect(cluster.Get(ctx, client.ObjectKey{Namespace: ns, Name: "instance"}, core)).To(Succeed())
			c := apimeta.FindStatusCondition(core.Status.Conditions, v2alpha1.ConditionProgressing)
			g.Expect(c).NotTo(BeNil())
			g.Expect(c.Reason).To(Equal(reason), c.Message)
			message = c.Message
		}).WithContext(ctx).WithTimeout(4 * time.Minute).WithPolling(200 * time.Millisecond).Should(Succeed())
		return message
	}

	It("are told from those that are tried again, and a change of the spec tries once more", func(ctx context.Context) {
		running := manager()
		DeferCleanup(func() { kill(running) })
		ns := old(ctx, "10.4.1")
		change(ctx, ns, "10.5.0", map[string]string{"portcullis.dev/simulate": "fail"})
		progressing(ctx, ns, "RetryingPreMigrations")
		By("lowering the Job's backoff limit, so that Kubernetes gives up")
		var retried batchv1.JobList
		Expect(cluster.List(ctx, &retried, client.InNamespace(ns), client.MatchingLabels{upgrade.LabelStep: string(v2alpha1.UpgradePreMigrations)})).To(Succeed())
		Expect(retried.Items).To(HaveLen(1))
		Expect(cluster.Patch(ctx, &retried.Items[0], client.RawPatch(types.MergePatchType, []byte(`{"spec":{"backoffLimit":0}}`)))).To(Succeed())
		// The operator may see the last pod fail before Kubernetes has given the Job a reason. A later message has that reason.
		Eventually(func() string { return progressing(ctx, ns, v2alpha1.ReasonMigrationsFailed) }).
			WithContext(ctx).WithTimeout(4 * time.Minute).WithPolling(200 * time.Millisecond).Should(And(
			ContainSubstring("BackoffLimitExceeded"), ContainSubstring("kubectl delete job"), ContainSubstring("exit code 1"), ContainSubstring("kubectl logs"),
		))
		var pods corev1.PodList
		Expect(cluster.List(ctx, &pods, client.InNamespace(ns), client.MatchingLabels{"app": "migrations"})).To(Succeed())
		Expect(pods.Items).To(ContainElement(HaveField("Status.Phase", corev1.PodFailed)), "its log can be read")
		change(ctx, ns, "10.5.0", nil)
		Expect(ready(ctx, ns).Status.Version).To(Equal("10.5.0"))
	}, NodeTimeout(10*time.Minute))
})
