package gitlabcore_test

import (
	"context"
	"regexp"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

const railsKeys = "instance-rails-secret"

func (i *instance) lost(ctx context.Context) string {
	GinkgoHelper()
	core := i.pass(ctx)
	says(core, v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonWaitingForSecrets)
	return says(core, v2alpha1.ConditionKeysPresent, metav1.ConditionFalse, v2alpha1.ReasonSecretLost)
}

// healthyWithKeys is installedWithSecrets once it is rolled out.
func healthyWithKeys(ctx context.Context) *instance {
	GinkgoHelper()
	i := installedWithSecrets(ctx)
	Expect(w.Live.Create(ctx, i.railsSecret("instance-gitlab-shell-host-keys"))).To(Succeed()) // The hook makes both.
	i.serverSecrets(ctx)
	i.ended(ctx, nil)
	i.rolledOut(ctx)
	says(i.pass(ctx), v2alpha1.ConditionKeysPresent, metav1.ConditionTrue, v2alpha1.ReasonKeysFound)
	return i
}

func (i *instance) hookRuns(ctx context.Context) bool {
	GinkgoHelper()
	job := &batchv1.Job{}
	return i.exists(ctx, job, secretsJob) && len(job.Status.Conditions) == 0
}

var _ = Describe("A lost Rails Secret", Label("guard"), func() {
	It("is reported, and stops hooks, values and hops until it is back", func(ctx context.Context) {
		i := healthyWithKeys(ctx)
		before := i.webservice(ctx).Spec
		i.setValues(ctx, `{"global":{"extraEnv":{"NEW":"x"}}}`)
		i.pass(ctx)
		if !i.hookRuns(ctx) { // The Job of the last run goes first.
			i.collected(ctx, secretsJob)
			i.pass(ctx)
		}
		Expect(i.hookRuns(ctx)).To(BeTrue())
		Expect(w.Live.Delete(ctx, i.railsSecret(railsKeys))).To(Succeed())
		Expect(i.lost(ctx)).To(And(ContainSubstring(railsKeys), ContainSubstring("running pod")))
		Expect(i.hookRuns(ctx)).To(BeFalse(), "it would generate new keys")
		i.asks(ctx, "10.4.1")
		i.lost(ctx)
		Expect(i.told(v2alpha1.ReasonSecretLost)).To(HaveLen(1))

		By("losing its record too, and getting a Secret of that name without the keys")
		i.removeConfigMap(ctx, versionRecord)
		i.restart()
		i.lost(ctx)
		wrong := i.railsSecret(railsKeys)
		wrong.StringData = map[string]string{"keys.yml": "production: {}"}
		Expect(w.Live.Create(ctx, wrong)).To(Succeed())
		i.lost(ctx)
		Expect(i.hookRuns(ctx)).To(BeFalse())
		Expect(i.webservice(ctx).Spec).To(Equal(before))

		Expect(w.Live.Update(ctx, i.railsSecret(railsKeys))).To(Succeed())
		says(i.pass(ctx), v2alpha1.ConditionKeysPresent, metav1.ConditionTrue, v2alpha1.ReasonKeysFound)
		Expect(i.hookRuns(ctx)).To(BeTrue())
	})

	It("is not replaced by an accepted change to a Secret without its keys", func(ctx context.Context) {
		i := healthyWithKeys(ctx)
		before := i.webservice(ctx).Spec
		i.setValues(ctx, `{"global":{"railsSecrets":{"secret":"empty"}}}`)
		refusal := says(i.pass(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonDataDetached)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			metav1.SetMetaDataAnnotation(&core.ObjectMeta, "operator.gitlab.com/accept-data-change", regexp.MustCompile(`rails-keys\.\w+`).FindString(refusal))
		})
		Expect(says(i.pass(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonWaitingForSecrets)).To(ContainSubstring("Copy Secret " + railsKeys))
		Expect(i.hookRuns(ctx)).To(BeFalse())
		Expect(i.webservice(ctx).Spec).To(Equal(before))
	})

	It("gets new keys once that loss is accepted, which accepts no later one", func(ctx context.Context) {
		i := healthyWithKeys(ctx)
		Expect(w.Live.Delete(ctx, i.railsSecret(railsKeys))).To(Succeed())
		i.follows(ctx, i.lost(ctx))
		says(i.pass(ctx), v2alpha1.ConditionKeysPresent, metav1.ConditionFalse, v2alpha1.ReasonLossAccepted)
		Expect(i.hookRuns(ctx)).To(BeTrue())
		Expect(w.Live.Create(ctx, i.railsSecret(railsKeys))).To(Succeed())
		i.ended(ctx, nil)
		says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)

		i.now = i.now.Add(time.Minute)
		Expect(w.Live.Delete(ctx, i.railsSecret(railsKeys))).To(Succeed())
		i.lost(ctx)
	})

	It("stays lost when it comes back with other keys, until the earlier ones are back or given up", func(ctx context.Context) {
		i := healthyWithKeys(ctx)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.OnSecretChange = v2alpha1.SecretChangeRestart })
		i.webservicePod(ctx, i.now.Add(-time.Hour))
		holds := func(keys string) {
			i.patchSecret(ctx, railsKeys, `{"stringData":{"secrets.yml":"production: {`+keys+`}"}}`)
		}
		sound := func() {
			GinkgoHelper()
			says(i.pass(ctx), v2alpha1.ConditionKeysPresent, metav1.ConditionTrue, v2alpha1.ReasonKeysFound)
		}
		holds("db_key_base: first-key")
		sound()
		before := i.webservice(ctx).Spec

		Expect(w.Live.Delete(ctx, i.railsSecret(railsKeys))).To(Succeed())
		i.lost(ctx)
		Expect(w.Live.Create(ctx, i.railsSecret(railsKeys))).To(Succeed()) // The hook would fill it.
		i.restart()
		Expect(i.lost(ctx)).To(And(ContainSubstring("different keys"), Not(ContainSubstring("first-key"))))
		Expect(i.hookRuns(ctx)).To(BeFalse())
		Expect(i.webservice(ctx).Spec).To(Equal(before))
		holds("otp_key_base: added, db_key_base: 'first-key'")
		sound()

		By("being overwritten in place")
		i.now = i.now.Add(time.Minute)
		holds("db_key_base: second-key")
		i.follows(ctx, i.lost(ctx))
		sound()
		i.restart()
		sound()

		By("being restored with the keys that were given up")
		i.now = i.now.Add(time.Minute)
		holds("db_key_base: first-key")
		i.restore(ctx, nil)
		Expect(i.lost(ctx)).To(ContainSubstring("different keys"))
	})

	It("is not joined by the Secret of a component that is switched off", func(ctx context.Context) {
		i := old(ctx)
		keys := i.railsSecret("instance-gitlab-shell-host-keys")
		Expect(w.Live.Create(ctx, keys)).To(Succeed())
		says(i.pass(ctx), v2alpha1.ConditionKeysPresent, metav1.ConditionTrue, v2alpha1.ReasonKeysFound)
		i.setValues(ctx, `{"gitlab":{"gitlab-shell":{"enabled":false}}}`)
		i.pass(ctx)
		i.pass(ctx)
		Expect(w.Live.Delete(ctx, keys)).To(Succeed())
		says(i.pass(ctx), v2alpha1.ConditionKeysPresent, metav1.ConditionTrue, v2alpha1.ReasonKeysFound)
	})

	It("is reported where the user provided it after the installation, also while the resource is suspended", func(ctx context.Context) {
		i := old(ctx)
		Expect(w.Live.Create(ctx, i.railsSecret(railsKeys))).To(Succeed())
		i.pass(ctx)
		i.setValues(ctx, `{"global":{"extraEnv":{"NEW":"x"}}}`)
		i.pass(ctx)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = true })
		Expect(w.Live.Delete(ctx, i.railsSecret(railsKeys))).To(Succeed())
		says(i.pass(ctx), v2alpha1.ConditionKeysPresent, metav1.ConditionFalse, v2alpha1.ReasonSecretLost)
	})
})

var _ = Describe("An instance with an external Gitaly", func() {
	It("takes patches by itself, and a new minor only when approved or declared safe", Label("slow"), func(ctx context.Context) {
		i := old(ctx)
		i.setValues(ctx, `{"global":{"gitaly":{"external":[{"name":"outside","hostname":"gitaly.example.com"}]}}}`)
		i.pass(ctx)
		i.ended(ctx, nil)
		i.rolledOut(ctx)
		i.asks(ctx, "10.4.0")
		message := i.blocked(ctx, v2alpha1.ReasonWaitingForApproval)
		Expect(message).To(And(ContainSubstring("Gitaly"), ContainSubstring("19.4")))
		i.follows(ctx, message)
		i.migrated(ctx)
		i.asks(ctx, "10.5.0")
		i.blocked(ctx, v2alpha1.ReasonWaitingForApproval)
		i.asks(ctx, "10.4.1")
		i.migrated(ctx)
		i.asks(ctx, "10.5.0")
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Upgrade.ExternalGitalyKeptAhead = true })
		says(i.pass(ctx), v2alpha1.ConditionUpgradeable, metav1.ConditionTrue, v2alpha1.ReasonUpgradePathValid)
	})
})

var _ = Describe("A patch that is written during a hop", func() {
	batched := func(ctx context.Context) *instance {
		i := old(ctx)
		i.asks(ctx, "10.4.0")
		for n := 0; i.pass(ctx).Status.Upgrade.Step != v2alpha1.UpgradeBatchedMigrations; n++ {
			Expect(n).To(BeNumerically("<", 20), "%+v", i.read(ctx).Status)
			i.ended(ctx, nil)
			i.rolledOut(ctx)
		}
		i.pass(ctx)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version.Version = "10.4.1"
			core.Spec.Upgrade.RequireApproval = true
		})
		Expect(i.pass(ctx).Status.RanVersion()).To(Equal("10.4.0"))
		return i
	}

	It("waits for that hop and then for its own gates", func(ctx context.Context) {
		i := batched(ctx)
		i.ended(ctx, nil)
		i.rolledOut(ctx)
		Expect(i.pass(ctx).Status.Version).To(Equal("10.4.0"))
		Expect(i.blocked(ctx, v2alpha1.ReasonWaitingForApproval)).To(HaveSuffix("=10.4.1"))
	})

	It("is applied at once after a migration has failed", func(ctx context.Context) {
		i := batched(ctx)
		for _, job := range i.stepJobs(ctx) {
			if len(job.Status.Conditions) == 0 {
				i.ends(ctx, job.Name, batchv1.JobFailed)
			}
		}
		Expect(i.pass(ctx).Status.RanVersion()).To(Equal("10.4.1"))
	})

	It("is applied at once by the command in the status", func(ctx context.Context) {
		i := batched(ctx)
		i.follows(ctx, says(i.read(ctx), v2alpha1.ConditionProgressing, metav1.ConditionTrue, string(v2alpha1.UpgradeBatchedMigrations)))
		Expect(i.pass(ctx).Status.RanVersion()).To(Equal("10.4.1"))
	})
})

var _ = Describe("An instance that is restored without its workloads", func() {
	DescribeTable("starts its recorded version", func(ctx context.Context, next string, approved bool, reason string) {
		i := healthyWithKeys(ctx)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version.Version = next
			core.Spec.Upgrade.RequireApproval = !approved
		})
		i.restore(ctx, func(u *unstructured.Unstructured) bool {
			return u.GetKind() == "Secret" || u.GetKind() == v2alpha1.KindGitLabCore || u.GetName() == versionRecord
		})
		Expect(i.blocked(ctx, reason)).NotTo(ContainSubstring(v2alpha1.AnnotationIgnoreHealth))
		Expect(i.exists(ctx, &appsv1.Deployment{}, webservice)).To(BeFalse(), "its hook comes first")
		i.ended(ctx, nil)
		Expect(i.pass(ctx).Status.RanVersion()).To(Equal("10.4.0"))
		Expect(i.image(ctx)).To(HaveSuffix("v19.4.0"))
	},
		Entry("while a hop waits", "10.5.0", false, v2alpha1.ReasonWaitingForApproval),
		Entry("while a later version has no chart", "10.4.9", true, v2alpha1.ReasonChartUnavailable),
		Entry("before a patch that could begin", "10.4.1", true, v2alpha1.ReasonInstanceUnhealthy))
})

var _ = Describe("Values that come with a version that cannot be gone to", func() {
	const failsLater = `"extraEnvTpl":"{{ if eq .Chart.Version \"10.4.1\" }}{{ fail \"not here\" }}{{ end }}"`
	hasVariable := ContainElement(HaveField("Name", "NEW"))

	DescribeTable("wait with it, and leave the running version repaired", func(ctx context.Context, version, reason string) {
		i := old(ctx)
		i.asks(ctx, version)
		i.setValues(ctx, `{"global":{"extraEnv":{"NEW":"x"},`+failsLater+`}}`)
		i.blocked(ctx, reason)
		Expect(w.Live.Delete(ctx, i.webservice(ctx))).To(Succeed())
		i.restart()
		Expect(says(i.pass(ctx), v2alpha1.ConditionProgressing, metav1.ConditionFalse, v2alpha1.ReasonValuesHeld)).To(HaveSuffix("set spec.version to 10.3.0"))
		Expect(i.webservice(ctx).Spec.Template.Spec.Containers[0].Env).NotTo(hasVariable)

		i.asks(ctx, "10.3.0")
		says(i.pass(ctx), v2alpha1.ConditionProgressing, metav1.ConditionFalse, v2alpha1.ReasonUpgradeComplete)
		Expect(i.webservice(ctx).Spec.Template.Spec.Containers[0].Env).To(hasVariable)

		By("applying those that are written later than the version")
		i.asks(ctx, version)
		i.blocked(ctx, reason)
		i.setValues(ctx, `{"global":{"extraEnv":null}}`)
		i.blocked(ctx, reason)
		Expect(i.webservice(ctx).Spec.Template.Spec.Containers[0].Env).NotTo(hasVariable)
	},
		Entry("a rejected one", "10.4.1", v2alpha1.ReasonPreflightRejected),
		Entry("one without a chart", "10.4.9", v2alpha1.ReasonChartUnavailable))
})

func (i *instance) event(ctx context.Context, about client.Object, eventType, reason, message string) {
	GinkgoHelper()
	i.now = i.now.Add(time.Second)
	Expect(w.Live.Create(ctx, &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Namespace: i.namespace, GenerateName: "event-"},
		InvolvedObject: corev1.ObjectReference{Namespace: i.namespace, Name: about.GetName(), UID: about.GetUID()},
		Type:           eventType, Reason: reason, Message: message, LastTimestamp: metav1.NewTime(i.now),
	})).To(Succeed())
}

var _ = Describe("A pod before a hop that cannot start", func() {
	It("says why at once, and no longer when the cause is gone", func(ctx context.Context) {
		i := prepared(ctx)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version.Version = "10.4.1"
			core.Spec.Upgrade.Backup = &v2alpha1.BackupBeforeUpgrade{Enabled: true}
		})
		i.pass(ctx)
		preflight := i.preparation(ctx, v2alpha1.UpgradePreflight)
		i.event(ctx, &preflight, corev1.EventTypeWarning, "FailedCreate", `Error creating: pods "a" is forbidden: exceeded quota: compute`)
		Expect(i.blocked(ctx, v2alpha1.ReasonPreflightFailed)).To(And(ContainSubstring("exceeded quota: compute"), Not(ContainSubstring("check the image"))))
		i.exits(ctx, preflight, 0, "")
		i.pass(ctx)

		template := i.preparation(ctx, v2alpha1.UpgradeBackup).Spec.Template
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: "backup", Labels: template.Labels}, Spec: template.Spec}
		pod.Spec.NodeName = "node"
		Expect(w.Live.Create(ctx, pod)).To(Succeed())
		for reason, cause := range map[string]string{"FailedAttachVolume": "Multi-Attach error", "FailedMount": `secret "storage" not found`} {
			i.event(ctx, pod, corev1.EventTypeWarning, reason, cause)
			Expect(i.blocked(ctx, v2alpha1.ReasonBackupFailed)).To(ContainSubstring(cause))
		}
		i.event(ctx, pod, corev1.EventTypeNormal, "Pulling", "Pulling image")
		Expect(says(i.pass(ctx), v2alpha1.ConditionProgressing, metav1.ConditionTrue, string(v2alpha1.UpgradeBackup))).To(ContainSubstring("waits for its pod"))
		i.now = i.now.Add(time.Hour)
		Expect(i.blocked(ctx, v2alpha1.ReasonBackupFailed)).To(ContainSubstring("has not started for 30 minutes"))
	})
})
