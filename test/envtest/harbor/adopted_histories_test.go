package harbor_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// A resource adopts a person's policy, goes through a few random steps, and is deleted.
// The judge compares the policy in Harbor before and after each reconcile, and reads no status.
var _ = Describe("On any Harbor, an adopted policy in a random history", func() {
	const maxSteps = 5

	for _, kindName := range []string{"RetentionPolicy", "WebhookPolicy", "ReplicationPolicy"} {
		for seed := range seedCount(8) {
			name := fmt.Sprintf("stops with its %s only if that changed it, seed %d", kindName, seed)
			It(name, func(ctx context.Context) {
				history := beginPolicyHistory(ctx, kindName, seed)
				for range history.random.IntN(maxSteps + 1) {
					history.step(ctx)
				}

				history.deleteAndJudge(ctx)
			})
		}
	}
})

// policyHistory is the state of one history, as a person who watches Harbor knows it.
type policyHistory struct {
	*policyStage

	random   *rand.Rand
	resource lifecycle.Managed
	// edits are the spec fields that were applied so far, in their order.
	edits []string
	// wasChanged says that a reconcile has turned the policy on, or changed what it deletes or sends.
	wasChanged bool
}

func beginPolicyHistory(ctx context.Context, kindName string, seed uint64) *policyHistory {
	GinkgoHelper()

	random := rand.New(rand.NewPCG(seed, 8))
	h := &policyHistory{policyStage: openPolicyStage(ctx, kindName, random.IntN(4) > 0), random: random}
	h.resource = h.adopter("")
	create(ctx, h.resource)
	h.reconcileAndWatch(ctx)
	return h
}

// randomEdit returns spec fields. Some of them change nothing, or nothing that Harbor deletes or sends.
func (h *policyHistory) randomEdit() string {
	switch h.kindName {
	case "WebhookPolicy":
		return oneOf(h.random, `"description":"ours"`, `"enabled":true`, `"enabled":false`,
			`"eventTypes":["PULL_ARTIFACT"]`,
			`"targets":[{"type":"http","address":"https://ci.example.com/"}]`,
			`"targets":[{"type":"http","address":"https://partner.example.com/"}]`)
	case "ReplicationPolicy":
		return oneOf(h.random, `"description":"ours"`, `"enabled":true`, `"enabled":false`, `"speed":10`,
			`"destNamespace":"copy"`,
			`"filters":[{"type":"name","value":"alpha/**"}]`,
			`"filters":[{"type":"name","value":"**"}]`)
	default:
		return oneOf(h.random, `"maxDeletions":3`, `"trigger":{"settings":{"cron":"`+yearly+`"}}`,
			`"rules":[{"template":"latestPushedK","params":{"latestPushedK":5}}]`)
	}
}

func (h *policyHistory) step(ctx context.Context) {
	action := oneOf(h.random, "edit", "edit", "refused edit", "unanswered edit", "toggle", "rename", "restore")
	By(action)

	switch action {
	case "refused edit":
		h.harbor.Fail(fakeharbor.Fault{Method: http.MethodPut, Status: http.StatusBadRequest})
		h.edit(ctx)
	case "unanswered edit":
		h.harbor.Fail(fakeharbor.Fault{Method: http.MethodPut, Status: http.StatusBadGateway, After: true})
		h.edit(ctx)
	case "edit":
		h.edit(ctx)
	case "toggle":
		h.setRuns(!h.runs())
	case "rename":
		old := h.resource
		h.createAgain(ctx, old.GetName()+"x")
		h.expectNoWrites(func() { h.deleteAndExpectGone(ctx, old) })
	case "restore":
		deleteWithoutFinalizer(ctx, h.resource)
		h.createAgain(ctx, h.resource.GetName())
	}

	h.reconcileAndWatch(ctx)
	h.harbor.Heal()
}

func (h *policyHistory) edit(ctx context.Context) {
	fields := h.randomEdit()
	By(fields)

	h.edits = append(h.edits, fields)
	patchSpec(ctx, h.resource, fields)
}

// createAgain creates a resource with the current spec and no status.
func (h *policyHistory) createAgain(ctx context.Context, name string) {
	h.resource = h.adopter("")
	h.resource.SetName(name)
	create(ctx, h.resource)
	for _, fields := range h.edits {
		patchSpec(ctx, h.resource, fields)
	}
}

func (h *policyHistory) reconcileAndWatch(ctx context.Context) {
	ran := h.runs()
	effect := h.effect()

	h.reconcile(ctx, h.resource)

	wasTurnedOn := !ran && h.runs()
	h.wasChanged = h.wasChanged || wasTurnedOn || h.effect() != effect
}

func (h *policyHistory) deleteAndJudge(ctx context.Context) {
	isOrphaned := h.random.IntN(5) == 0
	if isOrphaned {
		patchSpec(ctx, h.resource, `"deletionPolicy":"Orphan"`)
	}

	if isOrphaned || !h.wasChanged {
		h.expectNoWrites(func() { h.deleteAndExpectGone(ctx, h.resource) })
		return
	}

	effect := h.effect()
	h.deleteAndExpectGone(ctx, h.resource)
	Expect(h.runs()).To(BeFalse(), "the policy still runs")
	Expect(h.effect()).To(Equal(effect), "the rest of the policy")
}
