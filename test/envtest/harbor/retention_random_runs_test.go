package harbor_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// Each seed pushes random images, replaces one random policy by another, and lets Harbor run it.
// Images may tie for a rule's last places, so the forecast names every candidate and the run may delete fewer.
var _ = Describe("On any Harbor, a run that deletes", func() {
	for seed := range seedCount(8) {
		It(fmt.Sprintf("deletes nothing that the forecast does not name, seed %d", seed), func(ctx context.Context) {
			env := open(ctx)
			env.createReady(ctx, env.alphaProject())

			random := rand.New(rand.NewPCG(seed, 3))
			images := randomImages(random)

			// The pattern of an immutable tag rule, if any. A leading "!" excludes.
			immutable := oneOf(random, "", "v1*", "!pr-*", "!{pr-*,v*}")
			earlier, rules := randomRules(random), randomRules(random)
			if random.IntN(2) == 0 {
				earlier = append(earlier[1:], rules[0]) // Let both policies share a rule.
			}
			GinkgoWriter.Printf("immutable %q\nearlier %s\nrules %s\n", immutable, asJSON(earlier), asJSON(rules))
			env.pushImages(ctx, images...)
			if immutable != "" {
				env.makeImmutable(ctx, immutable)
			}

			By("applying the earlier rules, and then the new ones")
			cron := inTwoHours()
			policy := env.retentionPolicy(retentionSpec(cron, earlier...))

			// The operator holds suspicious rules back until spec.acceptRules has their digest.
			reconcileAndAccept := func() {
				if env.reconcile(ctx, policy) == v1alpha1.ReasonRetentionHeld {
					patchSpec(ctx, policy, `"acceptRules":"`+policy.Status.Held.Digest+`"`)
					env.reconcileToReady(ctx, policy)
				}
			}
			create(ctx, policy)
			reconcileAndAccept()
			patchStatus(ctx, policy, `"earlierRules":null`) // The first rules have had their run.
			patchSpec(ctx, policy, retentionSpec(cron, rules...))
			reconcileAndAccept()

			By("running the policy")
			forecast := policy.Status.Forecast
			deleted := env.runRetention(ctx)
			notNamed := without(deleted, sortedTags(forecast.Artifacts))
			report := fmt.Sprintf("seed %d: listed %d, named %d, at most %d, deleted %d, not named %d",
				seed, forecast.Total, forecast.WouldDelete, forecast.MostDeleted(), len(deleted), len(notNamed))
			AddReportEntry("run", report, ReportEntryVisibilityFailureOrVerbose)
			Expect(sortedTags(forecast.Artifacts)).To(ContainElements(deleted))
			Expect(len(deleted)).To(BeNumerically("<=", forecast.MostDeleted()))
			Expect(simulatedRun(ctx, images, immutable, rules)).
				To(Equal(deleted), "the simulated Harbor deletes the same")

			By("comparing with a run of the earlier rules")
			newly := without(deleted, simulatedRun(ctx, images, immutable, earlier))
			Expect(sortedTags(forecast.NewlyDeletedArtifacts)).
				To(ContainElements(newly), "what the earlier rules kept is told")
		})
	}
})

// randomImages returns builds, of which many share a second and most were never pulled, indexes of them and
// signatures, the oldest first.
func randomImages(random *rand.Rand) []image {
	var images []image
	// Ages stay within the first half of a day, and so hours away from a whole number of days.
	age := 9*day + 12*time.Hour
	for serial := range 18 + random.IntN(10) {
		age -= oneOf(random, 0, 0, time.Second, time.Minute, time.Minute)
		if random.IntN(4) == 0 && age > day {
			age -= day
		}

		img := image{repository: oneOf(random, "web", "web", "web", "web", "team/api"), pushedAgo: age, serial: serial}
		tags := oneOf(random, "pr-#", "pr-#", "pr-#", "v#", "v#-amd64", "v#,pr-#", "")
		img.tags = strings.ReplaceAll(tags, "#", strconv.Itoa(serial))
		img.signed = oneOf(random, "", "", "", signedByTag, signedByTag, signedAsReferrer)
		if random.IntN(4) == 0 {
			img.pulledAgo = min(age, time.Duration(24*random.IntN(3)+6)*time.Hour)
		}

		// One image in four is an index of two recent images of its repository.
		older := slices.DeleteFunc(slices.Clone(images), func(other image) bool {
			return other.repository != img.repository
		})
		if len(older) >= 2 && random.IntN(4) == 0 {
			places := random.Perm(min(len(older), 4))
			newest := len(older) - 1
			first, second := older[newest-places[0]], older[newest-places[1]]
			img.children = first.manifest() + "\n" + second.manifest()
		}
		images = append(images, img)
	}
	return images
}

// randomRules returns a rule that counts images, and up to two others.
func randomRules(random *rand.Rand) []keepRule {
	randomRule := func(templates ...string) keepRule {
		rule := keep(
			oneOf(random, templates...),
			1+random.IntN(9),
			oneOf(random, "**", "**", "v*", "pr-*", "!pr-*"),
			oneOf(random, "**", "**", "**", "web"),
		)
		rule.Tags[0].Extras = oneOf(random, "", `{"untagged":true}`, `{"untagged":false}`)
		return rule
	}

	rules := []keepRule{randomRule("latestPulledN", "latestPulledN", "latestPushedK", "latestActiveK")}
	for range random.IntN(3) {
		extra := randomRule("always", "latestPushedK", "latestPulledN",
			"nDaysSinceLastPush", "nDaysSinceLastPull", "lastXDays")
		if extra.Template == "always" {
			extra = keepTags(oneOf(random, "v*", "v1*", "pr-1*"))
		}
		rules = append(rules, extra)
	}
	return rules
}
