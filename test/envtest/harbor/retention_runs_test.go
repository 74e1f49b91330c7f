package harbor_test

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// These specs let Harbor run the policy, and compare the artifacts that are gone with the operator's forecast.
var _ = Describe("On any Harbor, a run that deletes", func() {
	var env *stage

	BeforeEach(func(ctx context.Context) {
		env = open(ctx)
		env.createReady(ctx, env.alphaProject())
	})

	It("may take any build that was never pulled, and the limit allows for that", func(ctx context.Context) {
		By("pushing 24 builds, of which three were pulled")
		var builds []image
		for n := 1; n <= 24; n++ {
			builds = append(builds, image{
				repository: "app",
				tags:       fmt.Sprintf("build-%02d", n),
				pushedAgo:  time.Hour - time.Duration(n)*time.Second,
			})
			if n == 3 || n == 9 || n == 15 {
				builds[n-1].pulledAgo = time.Minute - time.Duration(n)*time.Second
			}
		}
		env.pushImages(ctx, builds...)

		By("holding the policy, because the 21 others tie for seven places")
		// The first rule keeps 10 of 24, so up to 14 go. The second saves 4 of the 21, which leaves 17 candidates.
		rules := []keepRule{keep("latestPulledN", 10, "**", "**"), keepTags("build-{10,12,16,17}")}
		policy := env.retentionPolicy(`"maxDeletions":10,` + retentionSpec(inTwoHours(), rules...))
		env.createExpectingReason(ctx, policy, v1alpha1.ReasonRetentionHeld)
		Expect(readyMessage(policy)).To(ContainSubstring("up to 14 of 24 artifacts, chosen among 17"))

		By("running it with a limit that allows the worst case")
		patchSpec(ctx, policy, `"maxDeletions":14`)
		env.reconcileToReady(ctx, policy)
		deleted := env.runRetention(ctx)
		Expect(deleted).To(HaveLen(14))

		// Harbor does not break the tie by push time: even the newest builds go.
		Expect(deleted).To(ContainElements("app:build-20", "app:build-22", "app:build-23", "app:build-24"))
		Expect(policy.Status.Forecast.Artifacts).To(ContainElements(deleted))
	})

	// Harbor deletes an image with its signature, and so cannot if the signature's tag is immutable. A signature that
	// is a referrer has no tag, which leaves pr-1 unprotected.
	It("spares the children of a kept index, and images with immutable signatures", func(ctx context.Context) {
		age := time.Hour
		var images []image

		// add appends an image that is newer than the last, and returns its manifest.
		add := func(img image) string {
			age -= time.Minute
			img.repository, img.pushedAgo = "app", age
			images = append(images, img)
			return img.manifest()
		}
		for _, version := range []string{"v1.0.0", "v1.1.0", "v1.2.0"} {
			amd64 := add(image{tags: version + "-amd64"})
			arm64 := add(image{tags: version + "-arm64"})
			add(image{tags: version, children: amd64 + "\n" + arm64})
		}
		nestedIndex := add(image{children: add(image{tags: "v1.3.0-amd64"})})
		add(image{tags: "v1.3.0", children: nestedIndex})
		add(image{tags: "pr-1", signed: signedAsReferrer})
		add(image{tags: "pr-2", signed: signedByTag})
		add(image{tags: "pr-3"})
		env.pushImages(ctx, images...)

		By("making all other tags immutable, which covers the signature of pr-2")
		env.makeImmutable(ctx, "!{pr-*,v*}")

		By("keeping the release indexes and the newest pull request")
		rules := []keepRule{keepTags("v*.*.[0-9]"), keepNewestOf(1, "pr-*")}
		policy := env.retentionPolicy(`"maxDeletions":1,` + retentionSpec(inTwoHours(), rules...))
		env.createReady(ctx, policy)
		Expect(policy.Status.Forecast.Artifacts).To(Equal([]string{"app:pr-1"}))
		Expect(env.runRetention(ctx)).To(Equal([]string{"app:pr-1"}))
	})
})

// inTwoHours returns a schedule that runs so soon that its forecast is also that of a run now.
func inTwoHours() string { return time.Now().UTC().Add(2 * time.Hour).Format(cronLayout) }
