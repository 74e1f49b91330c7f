package gitlabcore_test

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/facts"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
)

var _ = Describe("A GitLabCore that uses a bundled server by the name of its Service", func() {
	It("does not follow the releases to a chart without it, until it has moved", func(ctx context.Context) {
		i := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
			core := gateCore(namespace, "9.11.4", "global: {ingress: {enabled: true, class: nginx, tls: {secretName: tls}}}")
			core.Spec.PostgreSQL.Host = "instance-postgresql"
			return core
		})
		catalogue := build.Catalogue(GinkgoTB(), build.Archives(GinkgoTB(), charts.GitLab(), "9.11.4", "10.0.2"))
		i.reconciler.Reviewer.Facts = facts.WithSecrets{Cluster: engines.Facts(w.Server, i.client, catalogue, time.Hour), Secrets: i.client}
		i.serverSecrets(ctx)
		Expect(i.upgraded(ctx).Status.Version).To(Equal("9.11.4"))
		settle := func() *v2alpha1.GitLabCore {
			i.ended(ctx, nil)
			i.rolledOut(ctx)
			return i.pass(ctx)
		}
		settle()

		latest := i.read(ctx)
		latest.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest, Major: 10}
		Expect(i.admitted(ctx, latest, i.read(ctx))).To(ContainElement(And(HaveField("Severity", "error"), HaveField("Code", "ServerRemoved"))))
		follow := func(host string) *v2alpha1.GitLabCore {
			i.edit(ctx, func(core *v2alpha1.GitLabCore) {
				core.Spec.Version, core.Spec.PostgreSQL.Host = latest.Spec.Version, host
			})
			i.pass(ctx)
			return settle()
		}
		held := follow("instance-postgresql")
		Expect(says(held, v2alpha1.ConditionUpgradeable, metav1.ConditionFalse, v2alpha1.ReasonPreflightRejected)).To(ContainSubstring("Service instance-postgresql"))
		Expect(held.Status.LastAttemptedVersion).To(Equal("9.11.4"))
		Expect(i.exists(ctx, &appsv1.StatefulSet{}, "instance-postgresql")).To(BeTrue())

		By("applying the move with the running chart, and only then beginning the hop")
		moved := follow("postgresql")
		for range 3 {
			i.now = i.now.Add(11 * time.Minute)
			moved = settle()
		}
		Expect(moved.Status.LastAttemptedVersion).To(Equal("10.0.2"), "%v", moved.Status.Conditions)
	})
})
