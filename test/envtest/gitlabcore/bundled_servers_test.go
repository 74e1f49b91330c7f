package gitlabcore_test

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/facts"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
)

// Chart 9 bundles PostgreSQL and chart 10 does not, so an upgrade would remove the database that is in use.
var _ = Describe("A GitLabCore that uses a bundled server by the name of its Service", func() {
	It("upgrades to a chart without that server only after it has moved to another", func(ctx context.Context) {
		By("installing chart 9.11.4 on its bundled PostgreSQL")
		gitlab := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
			const ingress = "global: {ingress: {enabled: true, class: nginx, tls: {secretName: tls}}}"
			core := coreWithValues(namespace, "9.11.4", ingress)
			core.Spec.PostgreSQL.Host = "instance-postgresql"
			return core
		})
		catalogue := build.Catalogue(GinkgoTB(), build.Archives(GinkgoTB(), charts.GitLab(), "9.11.4", "10.0.2"))
		gitlab.reconciler.Reviewer.Facts = facts.WithSecrets{
			Cluster: engines.Facts(w.Server, gitlab.client, catalogue, time.Hour),
			Secrets: gitlab.client,
		}
		gitlab.createServerSecrets(ctx)
		core := gitlab.reconcileUntilUpgraded(ctx)
		Expect(core.Status.Version).To(Equal("9.11.4"))
		gitlab.finishJobsAndRollouts(ctx)
		gitlab.reconcile(ctx)

		By("refusing the major 10 in the webhook")
		latest := gitlab.read(ctx)
		latest.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest, Major: 10}
		findings := gitlab.webhookFindings(ctx, latest, gitlab.read(ctx))
		Expect(findings).To(ContainElement(And(HaveField("Severity", "error"), HaveField("Code", "ServerRemoved"))))

		By("holding it in the reconciler")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Version = latest.Spec.Version })
		gitlab.reconcile(ctx)
		gitlab.finishJobsAndRollouts(ctx)
		core = gitlab.reconcile(ctx)
		message := expectFalse(core, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightRejected)
		Expect(message).To(ContainSubstring("Service instance-postgresql"))
		Expect(core.Status.LastAttemptedVersion).To(Equal("9.11.4"))
		gitlab.expectPresent(ctx, &appsv1.StatefulSet{}, "instance-postgresql")

		By("beginning the upgrade after a move to an external PostgreSQL")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.PostgreSQL.Host = "postgresql" })
		gitlab.reconcile(ctx)
		gitlab.finishJobsAndRollouts(ctx)
		gitlab.reconcile(ctx)
		const retries = 3
		for range retries {
			gitlab.advanceClock(11 * time.Minute) // A rejected version is tried again after ten minutes.
			gitlab.finishJobsAndRollouts(ctx)
			core = gitlab.reconcile(ctx)
		}
		Expect(core.Status.LastAttemptedVersion).To(Equal("10.0.2"), "%v", core.Status.Conditions)
	})
})
