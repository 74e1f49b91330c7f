package harbor_test

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// Harbor reads a whole repository before it deletes from it. In a large project, that leaves the operator time to stop
// a run that has already started. This spec waits in real time.
var _ = Describe("On any Harbor that is real", func() {
	const (
		earlyCopies      = 2000
		lateCopies       = 100
		initialArtifacts = 1 + earlyCopies
	)

	It("a large project that exceeds its limit at the last moment loses nothing", func(ctx context.Context) {
		if !usesRealHarbor() {
			Skip("the simulated Harbor has no scheduler")
		}
		env := open(ctx)
		env.createReady(ctx, env.alphaProject())

		By("filling the project with 2,001 artifacts")
		env.pushImages(ctx, image{repository: "web", tags: "seed", pushedAgo: 24 * time.Hour})
		copyFirstArtifact(ctx, 1, earlyCopies)

		By("scheduling a run in three minutes that deletes 9, with a limit of 50")
		runTime := time.Now().UTC().Add(3 * time.Minute).Truncate(time.Minute)
		policy := env.retentionPolicy(
			`"maxDeletions":50,` + retentionSpec(runTime.Format(cronLayout), keepNewest(initialArtifacts-9)),
		)
		env.createReady(ctx, policy)

		By("reconciling until only the check at the time of the run is left")
		for policy.Status.NextForecast.Time.Before(runTime.Add(-5 * time.Second)) {
			time.Sleep(time.Until(policy.Status.NextForecast.Time))
			env.reconcileToReady(ctx, policy)
		}
		Expect(time.Until(runTime)).To(BeNumerically(">", 5*time.Second), "the reading ends in time")

		By("pushing 100 more artifacts at the last moment")
		copyFirstArtifact(ctx, earlyCopies+1, earlyCopies+lateCopies)
		time.Sleep(time.Until(policy.Status.NextForecast.Time))
		env.reconcileExpecting(ctx, policy, v1alpha1.ReasonRetentionHeld)
		report := fmt.Sprintf("held %s after the run's time\n%s", time.Since(runTime), env.drainEvents())
		AddReportEntry("run", report, ReportEntryVisibilityFailureOrVerbose)

		By("keeping every artifact")
		artifactCount := func() any { return env.harbor.Objects("repositories")[0]["artifact_count"] }
		Consistently(artifactCount, 90*time.Second, 10*time.Second).
			Should(BeEquivalentTo(initialArtifacts + lateCopies))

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
