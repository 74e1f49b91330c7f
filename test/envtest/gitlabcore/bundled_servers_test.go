package gitlabcore_test

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/facts"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
)

// Chart 9 bundles PostgreSQL and chart 10 does not, so an upgrade would remove the database that is in use.
var _ = Describe("A GitLabCore that uses a bundled server by the name of its Service", func() {
	It("upgrades to a chart without that server only after it has moved to another", func(ctx context.Context) {
		By("installing chart 9.11.4 on its bundled PostgreSQL")
		gitlab := runningOnChart9(ctx, useBundledDatabase)

		By("refusing the major 10 in the webhook")
		latest := gitlab.read(ctx)
		latest.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest, Major: 10}
		findings := gitlab.webhookFindings(ctx, latest, gitlab.read(ctx))
		Expect(findings).To(ContainElement(serverRemoved("error")))

		By("holding it in the reconciler")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Version = latest.Spec.Version })
		gitlab.reconcile(ctx)
		gitlab.finishJobsAndRollouts(ctx)
		core := gitlab.reconcile(ctx)
		message := expectFalse(core, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightRejected)
		Expect(message).To(ContainSubstring("Service instance-postgresql"))
		Expect(core.Status.LastAttemptedVersion).To(Equal("9.11.4"))
		gitlab.expectPresent(ctx, &appsv1.StatefulSet{}, "instance-postgresql")

		By("beginning the upgrade after a move to an external PostgreSQL")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.PostgreSQL.Host = "postgresql" })
		gitlab.reconcile(ctx)
		gitlab.finishJobsAndRollouts(ctx)
		gitlab.reconcile(ctx)
		core = gitlab.retryPreflight(ctx)
		Expect(core.Status.LastAttemptedVersion).To(Equal("10.0.2"), "%v", core.Status.Conditions)
	})
})

// The first step of an upgrade deletes the server, and the old pods serve until a later step.
var _ = Describe("A GitLabCore that moves off a bundled server with the annotation", func() {
	It("keeps the server if the move comes with the version, and upgrades as advised", func(ctx context.Context) {
		gitlab := runningOnChart9(ctx, useBundledDatabase)
		moveAndUpgrade := func(core *v2alpha1.GitLabCore) {
			core.Spec.Version.Version = "10.0.2"
			core.Spec.PostgreSQL.Host = "postgresql"
			acceptRemovalOfDatabase(core)
		}

		By("refusing the edit in the webhook")
		Expect(gitlab.findingsOfEdit(ctx, moveAndUpgrade)).To(ContainElement(serverRemoved("error")))

		By("holding it in the reconciler")
		gitlab.edit(ctx, moveAndUpgrade)
		core := gitlab.retryPreflight(ctx)
		message := expectFalse(core, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightRejected)
		Expect(message).To(ContainSubstring("set spec.version to 9.11.4 (the running version) with type Static"))
		Expect(core.Status.LastAttemptedVersion).To(Equal("9.11.4"))
		gitlab.expectPresent(ctx, &appsv1.StatefulSet{}, "instance-postgresql")

		By("moving with the running version")
		pin := func(core *v2alpha1.GitLabCore) {
			core.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: "9.11.4"}
		}
		Expect(gitlab.findingsOfEdit(ctx, pin)).NotTo(ContainElement(HaveField("Severity", "error")))
		gitlab.edit(ctx, pin)
		gitlab.reconcile(ctx)
		gitlab.finishJobsAndRollouts(ctx)
		expectReady(gitlab.reconcile(ctx))
		gitlab.expectPresent(ctx, &appsv1.StatefulSet{}, "instance-postgresql")

		By("upgrading afterwards")
		upgrade := func(core *v2alpha1.GitLabCore) { core.Spec.Version.Version = "10.0.2" }
		Expect(gitlab.findingsOfEdit(ctx, upgrade)).NotTo(ContainElement(HaveField("Severity", "error")))
		gitlab.edit(ctx, upgrade)
		Expect(gitlab.reconcileUntilUpgraded(ctx).Status.Version).To(Equal("10.0.2"))
		gitlab.expectAbsent(ctx, &appsv1.StatefulSet{}, "instance-postgresql")
	})

	It("moves first, and then upgrades, if that was requested before", Label("slow"), func(ctx context.Context) {
		By("requesting chart 10, which does not render without an object storage")
		gitlab := runningOnChart9(ctx, func(core *v2alpha1.GitLabCore) {
			useBundledDatabase(core)
			core.Spec.ObjectStorage = nil
		})
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Version.Version = "10.0.2" })
		expectFalse(gitlab.reconcile(ctx), v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightRejected)

		By("refusing the move without the annotation")
		move := func(core *v2alpha1.GitLabCore) {
			core.Spec.PostgreSQL.Host = "postgresql"
			core.Spec.ObjectStorage = build.GitLabCore().Spec.ObjectStorage
		}
		offersAnnotation := HaveField("Message", ContainSubstring("server.instance-postgresql"))
		Expect(gitlab.findingsOfEdit(ctx, move)).To(ContainElement(And(serverRemoved("error"), offersAnnotation)))

		By("admitting the move with the annotation")
		acceptedMove := func(core *v2alpha1.GitLabCore) {
			move(core)
			acceptRemovalOfDatabase(core)
		}
		findings := gitlab.findingsOfEdit(ctx, acceptedMove)
		Expect(findings).To(ContainElement(serverRemoved("warning")))
		Expect(findings).NotTo(ContainElement(HaveField("Severity", "error")))

		By("refusing the same move along with another version")
		findings = gitlab.findingsOfEdit(ctx, func(core *v2alpha1.GitLabCore) {
			acceptedMove(core)
			core.Spec.Version.Version = "10.1.2"
		})
		Expect(findings).To(ContainElement(serverRemoved("error")))

		By("moving with the running chart before the upgrade begins")
		gitlab.edit(ctx, acceptedMove)
		Expect(gitlab.reconcile(ctx).Status.LastAttemptedVersion).To(Equal("9.11.4"))
		gitlab.finishJobsAndRollouts(ctx)
		gitlab.expectPresent(ctx, &appsv1.StatefulSet{}, "instance-postgresql")

		Expect(gitlab.reconcileUntilUpgraded(ctx).Status.Version).To(Equal("10.0.2"))
		gitlab.expectAbsent(ctx, &appsv1.StatefulSet{}, "instance-postgresql")
	})

	It("keeps the server while an old pod is left, even if health is ignored", func(ctx context.Context) {
		gitlab := runningOnChart9(ctx, useBundledDatabase)

		By("moving with a rollout that gets stuck")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.PostgreSQL.Host = "postgresql" })
		gitlab.reconcile(ctx)
		gitlab.finishJobsAndRollouts(ctx)
		stuck := gitlab.webservice(ctx)
		stuck.Status.Replicas++
		mustUpdateStatus(ctx, stuck)

		By("requesting the upgrade")
		gitlab.setVersion(ctx, "10.0.2")
		gitlab.annotate(ctx, v2alpha1.AnnotationIgnoreHealth, "10.0.2/Preflight")
		core := gitlab.reconcileTwice(ctx)
		message := expectFalse(core, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonInstanceUnhealthy)
		Expect(message).To(ContainSubstring("which old pods may still use"))
		Expect(core.Status.LastAttemptedVersion).To(Equal("9.11.4"))

		By("upgrading once the old pod is gone")
		gitlab.finishRollouts(ctx)
		Expect(gitlab.reconcileUntilUpgraded(ctx).Status.Version).To(Equal("10.0.2"))
		gitlab.expectAbsent(ctx, &appsv1.StatefulSet{}, "instance-postgresql")
	})

	DescribeTable("keeps the server through a restart while the move waits for a Secret",
		func(ctx context.Context, valuesWithVersion string) {
			gitlab := runningOnChart9(ctx, useBundledDatabase)

			By("moving with a password that does not exist yet")
			gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) {
				core.Spec.PostgreSQL.Host = "postgresql"
				core.Spec.PostgreSQL.PasswordSecretRef.Name = "later"
			})
			gitlab.reconcile(ctx)
			gitlab.completeJobs(ctx)
			gitlab.reconcile(ctx)
			gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) {
				core.Spec.Version.Version = "10.0.2"
				core.Spec.Chart.Values.Raw = mergeYAML(string(core.Spec.Chart.Values.Raw), valuesWithVersion)
			})
			gitlab.annotate(ctx, v2alpha1.AnnotationIgnoreHealth, "10.0.2/Preflight")
			gitlab.reconcile(ctx)

			By("creating the Secret while the operator is down")
			gitlab.restartOperator()
			gitlab.provideChart9()
			key := gitlab.read(ctx).Spec.PostgreSQL.PasswordSecretRef.Key
			mustCreate(ctx, &corev1.Secret{
				ObjectMeta: objectMeta(gitlab.namespace, "later"),
				StringData: map[string]string{key: "example"},
			})
			core := gitlab.reconcileTwice(ctx)
			message := expectFalse(core, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonInstanceUnhealthy)
			Expect(message).To(ContainSubstring("which old pods may still use: Deployment"))

			By("upgrading once the pods are replaced")
			gitlab.finishJobsAndRollouts(ctx)
			Expect(gitlab.reconcileUntilUpgraded(ctx).Status.Version).To(Equal("10.0.2"))
		},
		Entry("and the values stay", "{}"),
		Entry("and other values are postponed", Label("slow"), "global: {time_zone: Europe/Berlin}"),
	)

	It("upgrades after a restart without the copy of the last apply", Label("slow"), func(ctx context.Context) {
		gitlab := runningOnChart9(ctx, func(*v2alpha1.GitLabCore) {})
		gitlab.deleteSecret(ctx, "instance-last-applied")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version.Version = "10.0.2"
			core.Spec.Chart.Values.Raw = mergeYAML(string(core.Spec.Chart.Values.Raw), "global: {time_zone: UTC}")
		})
		gitlab.restartOperator()
		gitlab.provideChart9()

		Expect(gitlab.reconcileUntilUpgraded(ctx).Status.Version).To(Equal("10.0.2"))
		gitlab.expectAbsent(ctx, &appsv1.StatefulSet{}, "instance-postgresql")
	})
})

var _ = Describe("A GitLabCore whose next minor waits, and still bundles its server", func() {
	runningInstance := func(ctx context.Context) *administrator {
		GinkgoHelper()
		admin := newAdmin(ctx)
		admin.stopOperator()
		archives := build.Archives(GinkgoTB(), charts.GitLab(), "9.10.0", "9.11.4")
		admin.releases = engines.New(GinkgoTB(), w.Server, build.Catalogue(GinkgoTB(), archives))
		admin.startOperator()
		admin.createAndSettle(ctx, "9.10.0", `
spec:
  upgrade: {requireApproval: true}
  postgresql: {host: gitlab-postgresql}
  chart: {values: {postgresql: {install: true}}}`)
		admin.expectReady(ctx)
		return admin
	}
	waitingInstance := func(ctx context.Context, valuesWithVersion string) *administrator {
		GinkgoHelper()
		admin := runningInstance(ctx)
		admin.patchAndSettle(ctx, "spec: {version: {version: 9.11.4}, chart: {values: "+valuesWithVersion+"}}")
		return admin
	}
	findingsOfLeaving := func(ctx context.Context, admin *administrator) []reportedFinding {
		edited := admin.core(ctx)
		edited.Spec.PostgreSQL.Host = "postgresql"
		edited.Spec.Chart.Values.Raw = mergeYAML(string(edited.Spec.Chart.Values.Raw), "postgresql: {install: false}")
		return (&instance{reconciler: admin.reconciler}).webhookFindings(ctx, edited, admin.core(ctx))
	}

	It("leaves the server and turns it off in one edit, and then upgrades", func(ctx context.Context) {
		admin := waitingInstance(ctx, "{}")

		By("admitting the edit with a warning")
		findings := findingsOfLeaving(ctx, admin)
		Expect(findings).NotTo(ContainElement(HaveField("Severity", "error")))
		Expect(findings).To(ContainElement(HaveField("Code", "DataDetached")))

		By("applying it with the running chart")
		admin.patchAndSettle(ctx,
			"spec: {postgresql: {host: postgresql}, chart: {values: {postgresql: {install: false}}}}")
		Expect(admin.core(ctx).Status.Version).To(Equal("9.10.0"))
		gitlab := &instance{namespace: admin.namespace}
		gitlab.expectAbsent(ctx, &appsv1.StatefulSet{}, "gitlab-postgresql")

		By("upgrading after the approval")
		admin.patchAndSettle(ctx, "metadata: {annotations: {"+v2alpha1.AnnotationApproveUpgrade+": 9.11.4}}")
		admin.expectReady(ctx)
		Expect(admin.core(ctx).Status.Version).To(Equal("9.11.4"))
	})

	It("is refused that edit until the status shows the request", func(ctx context.Context) {
		admin := runningInstance(ctx)
		mustPatch(ctx, admin.core(ctx), "spec: {version: {version: 9.11.4}}")

		By("refusing the edit, and offering no annotation, which the reconciler would not honour")
		findings := findingsOfLeaving(ctx, admin)
		advice := HaveField("Message", ContainSubstring("set spec.version to 9.10.0"))
		Expect(findings).To(ContainElement(And(serverRemoved("error"), advice)))
		Expect(findings).NotTo(ContainElement(HaveField("Message", ContainSubstring("if the data is moved already"))))

		By("moving with the running version, as advised")
		admin.patchAndSettle(ctx, `
spec: {version: {version: 9.10.0}, postgresql: {host: postgresql}, chart: {values: {postgresql: {install: false}}}}`)
		admin.expectReady(ctx)
		gitlab := &instance{namespace: admin.namespace}
		gitlab.expectAbsent(ctx, &appsv1.StatefulSet{}, "gitlab-postgresql")
	})

	It("is refused that edit if it would be postponed until the upgrade", func(ctx context.Context) {
		admin := waitingInstance(ctx, "{global: {time_zone: Europe/Berlin}}")

		Expect(findingsOfLeaving(ctx, admin)).To(ContainElement(serverRemoved("error")))
	})
})

// runningOnChart9 installs chart 9.11.4, which bundles PostgreSQL, Redis and MinIO, after a change of the spec.
func runningOnChart9(ctx context.Context, change func(*v2alpha1.GitLabCore)) *instance {
	GinkgoHelper()
	gitlab := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
		const ingress = "global: {ingress: {enabled: true, class: nginx, tls: {secretName: tls}}}"
		core := coreWithValues(namespace, "9.11.4", ingress)
		change(core)
		return core
	})

	gitlab.provideChart9()
	gitlab.createServerSecrets(ctx)

	Expect(gitlab.reconcileUntilUpgraded(ctx).Status.Version).To(Equal("9.11.4"))
	gitlab.finishJobsAndRollouts(ctx)
	gitlab.reconcile(ctx)
	return gitlab
}

// provideChart9 gives the operator chart 9.11.4 and its successors, until the next restart.
func (i *instance) provideChart9() {
	archives := build.Archives(GinkgoTB(), charts.GitLab(), "9.11.4", "10.0.2", "10.1.2")
	i.reconciler.Reviewer.Facts = facts.WithSecrets{
		Cluster: engines.Facts(w.Server, i.client, build.Catalogue(GinkgoTB(), archives), time.Hour),
		Secrets: i.client,
	}
}

func useBundledDatabase(core *v2alpha1.GitLabCore) {
	core.Spec.PostgreSQL.Host = "instance-postgresql"
}

func acceptRemovalOfDatabase(core *v2alpha1.GitLabCore) {
	metav1.SetMetaDataAnnotation(&core.ObjectMeta, binding.AnnotationAccept, "server.instance-postgresql")
}

func serverRemoved(severity string) OmegaMatcher {
	return And(HaveField("Severity", severity), HaveField("Code", "ServerRemoved"))
}

// findingsOfEdit returns what the webhook says of an edit, without storing the edit.
func (i *instance) findingsOfEdit(ctx context.Context, edit func(*v2alpha1.GitLabCore)) []reportedFinding {
	GinkgoHelper()
	edited := i.read(ctx)
	edit(edited)
	return i.webhookFindings(ctx, edited, i.read(ctx))
}

// retryPreflight reconciles until a rejected version has been tried again several times.
func (i *instance) retryPreflight(ctx context.Context) (core *v2alpha1.GitLabCore) {
	GinkgoHelper()
	const retries = 3
	for range retries {
		i.advanceClock(11 * time.Minute) // A rejected version is tried again after ten minutes.
		i.finishJobsAndRollouts(ctx)
		core = i.reconcile(ctx)
	}
	return core
}
