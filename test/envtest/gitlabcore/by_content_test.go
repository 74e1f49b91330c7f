package gitlabcore_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
)

// Chart 9 installs its bundled servers unless the values turn them off, and chart 10 has none.
const (
	olderChartWithServers = "9.10.0"
	chartWithServers      = "9.11.4"
	chartWithoutServers   = "10.0.2"

	serversOff = `spec: {chart: {values: {
  postgresql: {install: false}, redis: {install: false}, global: {minio: {enabled: false}}}}}`
	withoutServerSwitches = "spec: {chart: {values: {postgresql: null, redis: null, global: {minio: null}}}}"
)

var releasesWithServers = sync.OnceValue(func() *engines.Releases {
	archives := build.Archives(
		GinkgoTB(),
		charts.GitLab(),
		olderChartWithServers,
		chartWithServers,
		chartWithoutServers,
	)
	return engines.New(GinkgoTB(), w.Server, build.Catalogue(GinkgoTB(), archives))
})

// waitingForChartWithoutServers returns an instance of chart 9 that has asked for chart 10 in an edit of its own.
func waitingForChartWithoutServers(ctx context.Context, patches ...string) *twin {
	GinkgoHelper()
	patches = append([]string{useVersionRef, requireApproval, serversOff}, patches...)
	gitlab := runningWithSources(ctx, releasesWithServers(), chartWithServers, patches...)
	gitlab.writeVersion(ctx, chartWithoutServers)
	gitlab.settle(ctx)
	return gitlab
}

func (t *twin) approveAndExpectUpgrade(ctx context.Context, version string) {
	GinkgoHelper()
	t.patchAndSettle(ctx, "metadata: {annotations: {operator.gitlab.com/approve-upgrade: "+version+"}}")
	Expect(t.core(ctx).Status.Version).To(Equal(version))
	t.expectReady(ctx)
}

var _ = Describe("Values that are tidied for the next chart", Label("waits"), func() {
	It("install no server on the running chart, and are applied by the upgrade", func(ctx context.Context) {
		gitlab := waitingForChartWithoutServers(ctx)
		before := gitlab.objects(ctx)

		gitlab.patchAndSettle(ctx, withoutServerSwitches)

		message := gitlab.expectFalse(ctx, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonWaitingForApproval)
		Expect(message).To(MatchRegexp(`would create \w+ gitlab-(minio|postgresql|redis-master)`))
		Expect(differences(before, gitlab.objects(ctx))).To(BeEmpty())

		By("restarting the operator")
		gitlab.startOperator()
		gitlab.settle(ctx)
		Expect(gitlab.expectFalse(ctx, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonWaitingForApproval)).
			To(Equal(message))
		Expect(differences(before, gitlab.objects(ctx))).To(BeEmpty())

		gitlab.approveAndExpectUpgrade(ctx, chartWithoutServers)
	})

	It("install no server with a chart on the way either", func(ctx context.Context) {
		gitlab := runningWithSources(ctx, releasesWithServers(), olderChartWithServers, useVersionRef, serversOff)
		gitlab.writeVersion(ctx, chartWithoutServers)
		before := gitlab.objects(ctx)

		gitlab.patchAndSettle(ctx, withoutServerSwitches)

		message := gitlab.expectFalse(ctx, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightRejected)
		Expect(message).To(MatchRegexp(`chart 9.11.4 would create .*; revert the values .* until chart 9.11.4 runs`))
		Expect(differences(before, gitlab.objects(ctx))).To(BeEmpty())

		By("reverting them, as advised")
		gitlab.patchAndSettle(ctx, serversOff)
		gitlab.settle(ctx)
		Expect(gitlab.core(ctx).Status.Version).To(Equal(chartWithoutServers))
	})

	It("keep a failover waiting until they are reverted, as advised", Label("slow"), func(ctx context.Context) {
		gitlab := waitingForChartWithoutServers(ctx)
		gitlab.patchAndSettle(ctx, withoutServerSwitches)

		gitlab.administrator.patchAndSettle(ctx, "spec: {postgresql: {host: standby.example.com}}")
		Expect(gitlab.webhookWarnings).To(ContainElement(HavePrefix("ChangePostponed: ")))
		message := gitlab.expectFalse(ctx, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonWaitingForApproval)
		Expect(message).To(ContainSubstring("revert the values that are written for the newer chart"))

		gitlab.webhookWarnings = nil
		gitlab.administrator.patchAndSettle(ctx, serversOff)

		Expect(gitlab.webhookWarnings).NotTo(ContainElement(HavePrefix("ChangePostponed: ")))
		Expect(gitlab.objects(ctx)["ConfigMap gitlab-webservice"]).To(ContainSubstring("standby.example.com"))
		Expect(gitlab.objects(ctx)).NotTo(HaveKey("StatefulSet gitlab-postgresql"))
	})
})

var _ = Describe("A chart that rejects two keys", Label("waits"), func() {
	const (
		oldVolume   = "spec: {chart: {values: {bell: {volume: 7}}}}"
		movedVolume = "spec: {chart: {values: {bell: null, chime: {volume: 7}}}}"
	)
	var gitlab *twin

	BeforeEach(func(ctx context.Context) {
		gitlab = runningWithOldKey(ctx, useVersionRef, requireApproval, oldVolume)
		gitlab.take(ctx, actionStep{do: writeNextVersion})
	})

	DescribeTable("keeps the move of one key from the running chart",
		func(ctx context.Context, firstMove, secondMove string) {
			before := gitlab.objects(ctx)["ConfigMap gitlab-door"]

			gitlab.patchAndSettle(ctx, firstMove)

			message := gitlab.expectFalse(ctx, v2alpha1.ConditionProgressing, v2alpha1.ReasonValuesHeld)
			Expect(message).To(ContainSubstring("ConfigMap gitlab-door"))
			Expect(gitlab.objects(ctx)).To(HaveKeyWithValue("ConfigMap gitlab-door", before))

			gitlab.patchAndSettle(ctx, secondMove)

			Expect(gitlab.objects(ctx)).To(HaveKeyWithValue("ConfigMap gitlab-door", before))
			expectMoveToWaitFor(ctx, gitlab, approvalGate)
		},
		Entry("a string", movedKey, movedVolume),
		Entry("a number", Label("slow"), movedVolume, movedKey),
	)

	It("lets the running chart have another value for a rejected key", Label("slow"), func(ctx context.Context) {
		gitlab.patchAndSettle(ctx, "spec: {chart: {values: {bell: null}}}")
		Expect(gitlab.objects(ctx)["ConfigMap gitlab-door"]).To(ContainSubstring(`"volume":"12"`))

		gitlab.patchAndSettle(ctx, "spec: {chart: {values: {bell: {volume: 2}}}}")
		Expect(gitlab.objects(ctx)["ConfigMap gitlab-door"]).To(ContainSubstring(`"volume":"2"`))
	})

	It("advises one edit, because deleting the keys alone is applied", Label("slow"), func(ctx context.Context) {
		message := gitlab.expectFalse(ctx, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightRejected)
		Expect(message).To(ContainSubstring("remove the old keys and add the new keys in one edit"))

		gitlab.patchAndSettle(ctx, "spec: {chart: {values: {door: null, bell: null}}}")
		Expect(gitlab.objects(ctx)["ConfigMap gitlab-door"]).NotTo(ContainSubstring(doorAddress))

		By("setting the version and the values back")
		gitlab.writeVersion(ctx, chartWithOldKey)
		gitlab.patchAndSettle(ctx, "spec: {chart: {values: {"+oldKey+"}}}")
		gitlab.expectDoorOnChart(ctx, chartWithOldKey)
	})
})

var _ = Describe("An everyday edit after the cure of a rejection", Label("waits"), func() {
	It("is applied, whatever came before", Label("slow"), func(ctx context.Context) {
		for seed := *firstWait; seed < *firstWait+max(*waitCount/10, 1); seed++ {
			By(fmt.Sprint("seed ", seed))
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			naming := drawOne(random, byStaticVersion, byVersionRef, byLatest)
			gitlab := rejectedForOldKey(ctx, naming, drawOne(random, windowGate, approvalGate))
			takeActionsDuringRejection(ctx, gitlab, random)

			gitlab.patchAndSettle(ctx, withoutOldKey)

			Expect(gitlab.core(ctx).Status.Upgrade).To(HaveField("ValuesHeld", false))
			takeActionsDuringRejection(ctx, gitlab, random)
		}
	})

	It("is applied if it is a revert that follows a restart", Label("slow"), func(ctx context.Context) {
		gitlab := rejectedForOldKey(ctx, byVersionRef, approvalGate)
		gitlab.startOperator()

		gitlab.administrator.patchAndSettle(ctx, withoutOldKey)

		Expect(gitlab.webhookWarnings).NotTo(ContainElement(HavePrefix("ChangePostponed: ")))
		Expect(gitlab.objects(ctx)["ConfigMap gitlab-door"]).NotTo(ContainSubstring(doorAddress))
		gitlab.take(ctx, applyDatabaseHost("standby.example.com"))
	})
})
