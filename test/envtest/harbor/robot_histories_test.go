package harbor_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// In each step of a history, something happens to the Robot. One reconcile then runs with a fault, and one without.
// The judge logs in with every token that was ever in the Robot's Secret, and checks the account's expiry.
var _ = Describe("On any Harbor, a Robot in a random history", func() {
	const steps = 16

	for seed := range seedCount(6) {
		It(fmt.Sprint("can log in while Ready, and not with a revoked token, seed ", seed), func(ctx context.Context) {
			history := beginRobotHistory(ctx, seed)
			for range steps {
				history.step(ctx)
			}
		})
	}
})

// robotHistory is the state of one history, as the Robot's user knows it.
type robotHistory struct {
	*robotStage

	random *rand.Rand
	// supplied says that the token comes from spec.tokenFrom.
	supplied bool
	disabled bool
	// missing has the Projects that are deleted.
	missing map[string]bool
	// issued lists every token so far, and revoked those that the user has revoked or that have expired.
	issued, revoked []string
	// lifetime is the lifetime that the manual promises for the current token.
	lifetime promisedLifetime
}

// promisedLifetime counts in days since the beginning of a history.
type promisedLifetime struct {
	// duration is spec.duration.
	duration int
	// expiry is the day on which the token expires, or never.
	expiry int
	// issued is the day on which the token was set.
	issued int
}

// restart gives a new token the whole duration.
func (l *promisedLifetime) restart(today int) {
	l.issued = today
	l.countFrom(today)
}

func (l *promisedLifetime) countFrom(start int) {
	l.expiry = start + l.duration
	if l.duration < 0 {
		l.expiry = never
	}
}

// setDuration follows an edit of spec.duration. An expired token stays expired.
func (l *promisedLifetime) setDuration(duration, today int, supplied bool) {
	isChanged := duration != l.duration
	l.duration = duration

	switch {
	case !supplied:
		l.countFrom(l.issued)
	case isChanged && today < l.expiry:
		l.countFrom(today)
	}
}

func beginRobotHistory(ctx context.Context, seed uint64) *robotHistory {
	GinkgoHelper()

	h := &robotHistory{
		robotStage: openRobotStage(ctx),
		random:     rand.New(rand.NewPCG(seed, 0)),
		supplied:   seed%2 == 1,
		missing:    map[string]bool{},
		lifetime:   promisedLifetime{duration: 30, expiry: 30},
	}
	h.createReady(ctx, h.namedProject("one"), h.namedProject("two"))

	fields := pullFrom("one", "two") + `,"duration":30,"pullSecret":"pull"`
	if h.supplied {
		h.supply(ctx, "Given-token-0")
		fields += "," + fromMine
	}
	h.issued = []string{h.createReadyRobot(ctx, fields)}
	return h
}

func (h *robotHistory) step(ctx context.Context) {
	if h.supplied {
		h.passTime(ctx, day) // A lifetime that starts again then differs from one that goes on.
	}

	tokensBefore := len(h.issued)
	mayRotate := h.act(ctx)

	writesFail := h.injectFault()
	h.reconcileDespiteErrors(ctx)
	statusWritten := !h.statusDenied
	h.heal()
	h.judge(ctx, statusWritten, !writesFail)

	h.reconcile(ctx, h.ci)
	works := h.judge(ctx, true, true)
	if !h.supplied && h.account()["disable"] != true {
		Expect(works).To(BeTrue(), "a generated token is renewed in time")
	}

	allowed := 0
	if mayRotate {
		allowed = 1
	}
	Expect(len(h.issued)-tokensBefore).To(BeNumerically("<=", allowed), "new tokens in this step")

	if len(h.issued) > tokensBefore {
		h.lifetime.restart(h.today())
	}
	h.judgeExpiry()

	if h.today() >= h.lifetime.expiry {
		h.revoked = slices.Clone(h.issued) // An expired token must never work again.
	}
}

func (h *robotHistory) today() int { return int(h.elapsed / day) }

// judgeExpiry checks the expiry in Harbor and in the status, after a reconcile without a fault.
func (h *robotHistory) judgeExpiry() {
	if h.lifetime.expiry == never {
		Expect(h.daysLeft()).To(Equal(never), "days left")
		Expect(h.ci.Status.ExpiresAt).To(BeNil())
		return
	}

	Expect(h.daysLeft()).To(Equal(h.lifetime.expiry-h.today()), "days left")
	Expect(h.ci.Status.ExpiresAt.Time).To(BeTemporally("~", time.Now().AddDate(0, 0, h.lifetime.expiry), day/2))
}

// act does one random thing, and reports whether that is a reason for a new token.
func (h *robotHistory) act(ctx context.Context) (mayRotate bool) {
	action := oneOf(h.random, "revoke", "revoke", "wait", "wait", "duration", "duration",
		"drift", "drift", "disable", "revoke in Harbor", "project", "project", "permission", "none")
	By(action)

	switch action {
	case "revoke":
		h.revoked = slices.Clone(h.issued)
		if h.supplied {
			h.supply(ctx, fmt.Sprint("Given-token-", len(h.issued)))
		} else {
			patchSpec(ctx, h.ci, fmt.Sprintf(`"tokenNonce":"%d"`, len(h.issued)))
		}
		return true
	case "revoke in Harbor":
		if h.supplied {
			h.revoked = slices.Clone(h.issued)
			h.revokeInHarbor(ctx)
		}
	case "wait":
		h.passTime(ctx, oneOf(h.random, time.Minute, 11*day, 21*day, 40*day))
		return !h.supplied
	case "duration":
		duration := oneOf(h.random, 10, 30, 90, -1)
		h.lifetime.setDuration(duration, h.today(), h.supplied)
		setDuration(duration)(ctx, h.robotStage)
		return !h.supplied
	case "drift":
		editInHarbor(oneOf(h.random, 1, 1000, -1))(ctx, h.robotStage)
	case "disable":
		h.disabled = !h.disabled
		patchSpec(ctx, h.ci, fmt.Sprintf(`"disable":%t`, h.disabled))
	case "project":
		name := oneOf(h.random, "one", "two")
		if h.missing[name] {
			h.createReady(ctx, h.namedProject(name))
		} else {
			h.deleteAndExpectGone(ctx, h.namedProject(name))
		}
		h.missing[name] = !h.missing[name]
	case "permission":
		patchSpec(ctx, h.ci, oneOf(h.random, invalidPermission, pullFrom("one"), pullFrom("one", "two")))
	}
	return false
}

// injectFault begins a random fault, and reports whether it can make a write to Harbor fail.
func (h *robotHistory) injectFault() (writesFail bool) {
	fault := oneOf(h.random, "no fault", "status", "status", "logins", "address", http.MethodPut, http.MethodPatch)
	By("reconciling with the fault: " + fault)

	switch fault {
	case "status":
		h.statusDenied = true
	case "logins":
		h.failingLogins.Store(2)
	case "address":
		h.addressHidden.Store(true)
	case http.MethodPut, http.MethodPatch:
		h.harbor.Fail(fakeharbor.Fault{Method: fault, Status: http.StatusServiceUnavailable, Times: 1})
		return true
	}
	return false
}

func (h *robotHistory) heal() {
	h.statusDenied = false
	h.failingLogins.Store(0)
	h.addressHidden.Store(false)
	h.harbor.Heal()
}

// judge checks the promises after a reconcile, and reports whether the token in the Secret works.
func (h *robotHistory) judge(ctx context.Context, statusWritten, harborWritable bool) bool {
	current := h.token(ctx)
	if !slices.Contains(h.issued, current) {
		h.issued = append(h.issued, current)
	}
	working := h.working(ctx, h.issued...)

	isReady := statusWritten && conditionOf(h.ci, "Ready").Status == metav1.ConditionTrue
	if isReady && !h.disabled {
		Expect(working).To(ConsistOf(current), "working tokens of a Ready Robot")
	}
	if isReady || harborWritable {
		Expect(working).NotTo(ContainElement(BeElementOf(h.revoked)), "a revoked token works")
		Expect(h.disabled && len(working) > 0).To(BeFalse(), "a disabled account can log in")
	}

	works := slices.Contains(working, current)
	if works {
		Expect(h.pullTokens(ctx)).To(And(HaveLen(2), HaveEach(current)), "hosts of the pull Secret")
	}
	return works
}
