package harbor_test

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
)

var _ = Describe("On any Harbor", Label("slow"), func() {
	seeds, err := strconv.Atoi(os.Getenv("HARBOR_SEEDS"))
	if err != nil {
		seeds = 2
	}
	for seed := range uint64(seeds) {
		It(fmt.Sprintf("a rename in Git changes nothing, and the operator does what was planned, seed %d", seed), func(ctx context.Context) {
			r := newRepository(ctx, seed)
			commit := func() map[string]string {
				GinkgoHelper()
				planned := r.planned(ctx, true)
				did := r.sync(ctx)
				Expect(did).To(Equal(planned))
				return did
			}
			blocked := func(did map[string]string) int {
				return strings.Count(fmt.Sprint(did), "blocked") + strings.Count(fmt.Sprint(did), "hold")
			}
			Expect(r.planned(ctx, false)).To(Equal(r.planned(ctx, true)), "an empty cluster adds nothing to a plan")
			did := commit()
			Expect(blocked(did)).To(BeZero(), "%v", did)
			Expect(r.planned(ctx, false)).To(HaveEach(Or(Equal("unchanged"), Equal("adopt"))))
			r.push(ctx, image{repository: "web", tags: "v1", pushed: 3 * day}, image{repository: "web", tags: "pr-1", pushed: 2 * day}, image{repository: "web", tags: "pr-2", pushed: day})
			for range 3 {
				token, before := r.token(ctx), blocked(did)
				r.rename()
				planned := r.planned(ctx, true)
				r.readsOnly(func() { did = r.sync(ctx) })
				Expect(did).To(Equal(planned))
				Expect(blocked(did)).To(Equal(before), "%v", did)
				Expect(r.token(ctx)).To(Equal(token))
				r.edit()
				did = commit()
			}
		})
	}
})
