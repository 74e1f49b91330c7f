package harbor_test

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

var _ = Describe("On any Harbor that is real", func() {
	It("a large project that exceeds its limit at the last moment loses nothing", func(ctx context.Context) {
		if !usesRealHarbor() {
			Skip("the simulated Harbor has no scheduler")
		}
		env := open(ctx)
		env.createReady(ctx, env.project().object)

		By("filling the project with 2,001 artifacts")
		env.push(ctx, image{repository: "web", tags: "seed", pushed: 24 * time.Hour})
		copyFirstArtifact(ctx, 1, 2000)

		By("scheduling a run in three minutes that deletes 9, with a limit of 50")
		runTime := time.Now().UTC().Add(3 * time.Minute).Truncate(time.Minute)
		policy := env.retentionPolicy(
			`"maxDeletions":50,` + retentionSpec(runTime.Format(cronLayout), keepNewest(1992)),
		)
		env.createReady(ctx, policy)

		By("reconciling until only the check at the time of the run is left")
		for policy.Status.NextForecast.Time.Before(runTime.Add(-5 * time.Second)) {
			time.Sleep(time.Until(policy.Status.NextForecast.Time))
			env.expectReady(ctx, policy)
		}
		Expect(time.Until(runTime)).To(BeNumerically(">", 5*time.Second), "the reading ends in time")

		By("pushing 100 more artifacts at the last moment")
		copyFirstArtifact(ctx, 2001, 2100)
		time.Sleep(time.Until(policy.Status.NextForecast.Time))
		env.expectReason(ctx, policy, v1alpha1.ReasonRetentionHeld)
		report := fmt.Sprintf("held %s after the run's time\n%s", time.Since(runTime), env.drainEvents())
		AddReportEntry("run", report, ReportEntryVisibilityFailureOrVerbose)

		By("keeping every artifact")
		artifactCount := func() any { return env.harbor.Objects("repositories")[0]["artifact_count"] }
		Consistently(artifactCount, 90*time.Second, 10*time.Second).Should(BeEquivalentTo(2101))

		By("removing the copies")
		runSQL(ctx, `delete from artifact where digest like 'sha256:00000000%'`)
	})
})

// copyFirstArtifact inserts numbered copies into Harbor's database, each a second newer than the last.
func copyFirstArtifact(ctx context.Context, from, to int) {
	GinkgoHelper()

	const columns = "project_id, repository_id, repository_name, type, " +
		"media_type, manifest_media_type, artifact_type, size, pull_time"
	const insert = `insert into artifact (%s, digest, push_time) ` +
		`select %[1]s, 'sha256:' || lpad(n::text, 64, '0'), push_time + n * interval '1 second' ` +
		`from (select * from artifact order by id limit 1) seed, generate_series(%d, %d) n`
	runSQL(ctx, fmt.Sprintf(insert, columns, from, to))
}
