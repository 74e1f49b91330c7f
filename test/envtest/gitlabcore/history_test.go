package gitlabcore_test

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/controller/gitlabcore"
	"github.com/portcullis-operator/portcullis/internal/gitlab/facts"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/spec"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
)

var (
	historyCount  = flag.Int("histories", 0, "how many histories with a second actor to run; by default 4, or 100 with ALL_TRIALS")
	firstHistory  = flag.Int("first-history", 1, "the seed of the first history")
	shrinkHistory = flag.Bool("shrink", true, "look for the fewest steps of the first history that fails")
)

// untilRest is more rounds than any change needs.
const untilRest = 60

// history is one GitLabCore with its user, a second actor, the real reconciler and a judge.
type history struct {
	historyCluster
	transport *historyTransport
	config    *rest.Config
	policies  *policyWebhook
	rules     admissionRules
	operator  *gitlabcore.Reconciler
	now       time.Time

	declared, earlier declaration
	// reverted says that earlier values came back. Their Job has been pruned, and runs again as it does under Helm.
	reverted bool
	// expectsEmptyVolume says that the instance is new, or that the user has accepted the loss of its data.
	expectsEmptyVolume bool
	// hasKEDA says that Sidekiq has a ScaledObject, and undisturbed that only harmless actors have acted since a rest.
	hasKEDA, undisturbed bool
	// installed names the objects that the first values gave, and claimSpec is that of Gitaly's first claim.
	installed []string
	claimSpec corev1.PersistentVolumeClaimSpec
	// mountedWhenReady names the signer and the CA that the pods had when the instance was last Ready.
	mountedWhenReady []string

	log       []string
	violation string
}

// newHistory installs an instance. Policies is nil for a history that needs none.
func newHistory(ctx context.Context, policies *policyWebhook, chartVersion string, hooks bool) *history {
	GinkgoHelper()
	h := &history{policies: policies, now: time.Now(), expectsEmptyVolume: true, config: rest.CopyConfig(w.Config)}
	h.transport = &historyTransport{answers: map[string]map[string]storedAnswer{}}
	h.config.Wrap(h.transport.wrap)
	c, err := client.NewWithWatch(h.config, client.Options{Scheme: w.Scheme, Mapper: w.Live.RESTMapper()})
	Expect(err).NotTo(HaveOccurred())
	h.historyCluster = historyCluster{
		client: c, pods: map[string]runningPods{}, volumes: map[string]string{}, retained: map[string]bool{}, succeeded: map[string]int{},
		starting: map[string]int{},
	}
	if policies != nil {
		h.namespace = policies.namespace(ctx)
	} else {
		h.namespace = w.Namespace(ctx, GinkgoTB())
	}
	(&instance{namespace: h.namespace}).serverSecrets(ctx)
	Expect(c.Create(ctx, h.valuesSource())).To(Succeed())
	Expect(c.Create(ctx, small(h.namespace))).To(Succeed())
	h.declared = declaration{chart: chartVersion, gitalyMemory: 100, sidekiqReplicas: 1, hooks: hooks}
	h.declare(ctx, h.declared)
	h.startOperator()
	h.run(ctx, untilRest)
	h.expect(ctx, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
	for _, o := range h.objects(ctx) {
		if o.GetKind() != "Job" && o.GetAnnotations()["helm.sh/hook"] == "" {
			h.installed = append(h.installed, o.GetKind()+" "+o.GetName())
		}
	}
	h.claimSpec = h.claim(ctx).Spec
	return h
}

func (h *history) valuesSource() *corev1.ConfigMap {
	return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{
		Namespace: h.namespace, Name: "values", Labels: map[string]string{"operator.gitlab.com/config-source": "true"},
	}}
}

func (h *history) declare(ctx context.Context, d declaration) {
	h.earlier = h.declared
	h.declared = d
	h.patch(ctx, h.valuesSource(), fmt.Sprintf(`{"data":{"values.yaml":"global: {extraEnv: {REFERENCED: '%d'}}"}}`, d.referenced))
	if d.cache != h.earlier.cache {
		extra := map[bool]string{true: cacheServer}[d.cache]
		h.patch(ctx, h.core(ctx), `{"spec":{"chart":{"values":{"extraResources":[`+extra+`]}}}}`)
	}
	h.patch(ctx, h.core(ctx), fmt.Sprintf(`{"spec":{"suspend":%t,"version":{"version":%q},"chart":{"valuesFrom":[{"kind":"ConfigMap","name":"values"}],
		"values":{"shared-secrets":{"enabled":%t},"global":{%s,"extraEnv":{"MARKER":"%d"}},"gitlab":{"gitlab-shell":{"enabled":%t},"sidekiq":{"replicas":%d},
		"gitaly":{"resources":{"requests":{"memory":"%dMi"}}}}}}}}`, d.suspended, d.chart, d.hooks, d.mountValues(), d.marker, !d.noShell, d.sidekiqReplicas, d.gitalyMemory))
}

func (h *history) core(ctx context.Context) *v2alpha1.GitLabCore {
	core := &v2alpha1.GitLabCore{}
	Expect(h.get(ctx, "instance", core)).To(BeTrue())
	return core
}

// startOperator replaces the reconciler with one that has an empty memory.
func (h *history) startOperator() {
	h.operator = reconciler(h.client, func() time.Time { return h.now })
	h.operator.Engine.Events = engines.RecordEvents(&events.FakeRecorder{})
	h.takeAway(h.transport.away)
}

// takeAway lets an API group stop answering, or all groups answer again. The operator's last discovery has expired by then.
func (h *history) takeAway(group string) {
	h.transport.away = group
	d := discovery.NewDiscoveryClientForConfigOrDie(h.config)
	d.UseLegacyDiscovery = group != "" // It asks each group.
	h.operator.Reviewer.Facts.(facts.WithSecrets).Served = &facts.Snapshot{
		TTL: 24 * time.Hour, Now: time.Now, Read: func(ctx context.Context) (plan.Capabilities, error) { return facts.ReadCapabilities(ctx, d) },
	}
}

// round plays the cluster, reconciles once and judges. It reports whether anything moved.
func (h *history) round(ctx context.Context) bool {
	moved := h.play(ctx)
	before := h.core(ctx)
	templates := h.railsTemplates(ctx)
	claim := h.claim(ctx)
	atRisk := claim != nil && claim.DeletionTimestamp != nil && h.volumes[claim.Spec.VolumeName] == repositories && !h.stopsGitaly(ctx)

	h.now = h.now.Add(time.Second)
	h.transport.writes = nil
	h.transport.operatorActs = true
	h.transport.policies = fmt.Sprint(h.rules)
	if h.policies != nil {
		h.policies.rules.Store(h.namespace, h.rules)
		defer h.policies.rules.Delete(h.namespace)
	}
	result, err := h.operator.Reconcile(ctx, request(h.namespace))
	engines.Note(h.namespace, fmt.Sprintf("again after %s, error %v", result.RequeueAfter, err))
	h.transport.operatorActs = false

	ready := h.ready(ctx)
	h.log = append(h.log, fmt.Sprintf("    %d writes, Ready=%s %s: %s", len(h.transport.writes), ready.Status, ready.Reason, ready.Message))
	if atRisk && h.stopsGitaly(ctx) {
		h.violate("the operator destroyed a volume: it restarted Gitaly on a deleted claim")
	}
	if ready.Reason == v2alpha1.ReasonApplyFailed && len(h.rules.denied) == 0 && h.rules.mirrors && strings.Contains(fmt.Sprint(err), "immutable") {
		h.violate("a Job was applied again: %s", ready.Message)
	}
	h.judge(ctx)
	h.judgeMounts(ctx, templates, before.Status.LastAttemptedVersion)
	return moved || h.core(ctx).ResourceVersion != before.ResourceVersion
}

// run makes rounds until nothing moves any more, or the given number is reached.
func (h *history) run(ctx context.Context, rounds int) {
	for still := 0; rounds > 0 && still < 2 && h.violation == ""; rounds-- {
		still++
		if h.round(ctx) {
			still = 0
		}
	}
}

func (h *history) take(ctx context.Context, s historyStep) {
	h.log = append(h.log, s.Action)
	h.undisturbed = h.undisturbed && slices.Contains(harmlessActions, s.Action)
	h.act(ctx, s)
	h.run(ctx, s.Rounds)
}

// heal ends all interference and follows the status's advice. The instance must then become Ready, and stay so without a write.
func (h *history) heal(ctx context.Context) {
	h.log = append(h.log, "the second actor stops")
	h.rules.denied = nil
	h.failNextJob = false
	h.takeAway("")
	if h.declared.suspended {
		h.act(ctx, historyStep{Action: "suspend"})
	}
	h.run(ctx, untilRest)
	// The longest wait is for a rejected version, which is tried again after ten minutes.
	for _, wait := range []time.Duration{30 * time.Second, 30 * time.Second, 5 * time.Minute, 5 * time.Minute, time.Minute, time.Minute} {
		if h.violation != "" || h.ready(ctx).Status == metav1.ConditionTrue {
			break
		}
		h.followAdvice(ctx)
		h.now = h.now.Add(wait)
		h.run(ctx, untilRest)
	}
	if ready := h.ready(ctx); ready.Status != metav1.ConditionTrue {
		h.violate("the advice does not lead to Ready: %s", ready.Reason)
	}
	if len(h.transport.writes) > 0 {
		h.violate("writes at rest: %s", h.transport.writes[0])
	}
}

// expect demands a condition Ready that breaks no law, and returns its message.
func (h *history) expect(ctx context.Context, status metav1.ConditionStatus, reason string) string {
	GinkgoHelper()
	Expect(h.violation).To(BeEmpty(), "%s", strings.Join(h.log, "\n"))
	return says(h.core(ctx), v2alpha1.ConditionReady, status, reason)
}

// historySteps draws the steps of a history. The second actor takes about two of three. Harmless actors
// take two more at the start, and two in between.
func historySteps(seed int) []historyStep {
	random := rand.New(rand.NewPCG(uint64(seed), 0))
	actions := slices.Concat(userActions, otherActions, policyActions)
	steps := make([]historyStep, 4+random.IntN(4))
	for i := range steps {
		steps[i] = historyStep{Action: actions[random.IntN(len(actions))], Pick: random.IntN(1000), Rounds: []int{0, 1, 3, untilRest, untilRest}[random.IntN(5)]}
	}
	for _, at := range []int{1 + random.IntN(len(steps)), 1 + random.IntN(len(steps)), 0, 0} {
		action := harmlessActions[random.IntN(len(harmlessActions))]
		steps = slices.Insert(steps, at, historyStep{Action: action, Rounds: []int{1, untilRest}[random.IntN(2)]})
	}
	return steps
}

func runHistory(ctx context.Context, policies *policyWebhook, seed int, steps []historyStep) *history {
	if !slices.ContainsFunc(steps, func(s historyStep) bool { return slices.Contains(policyActions, s.Action) }) {
		policies = nil
	}
	h := newHistory(ctx, policies, []string{"10.3.0", "10.4.0"}[seed%2], seed%3 == 0)
	if slices.ContainsFunc(steps, func(s historyStep) bool { return s.Action == "delete an unused claim" }) {
		h.addCache(ctx)
	}
	h.undisturbed = true
	for _, s := range steps {
		if h.violation == "" {
			h.take(ctx, s)
		}
	}
	h.heal(ctx)
	return h
}

// shrink leaves out each step without which the history still fails.
func shrink(ctx context.Context, policies *policyWebhook, seed int, steps []historyStep, failed *history) *history {
	for i := range slices.Backward(steps) {
		fewer := slices.Delete(slices.Clone(steps), i, i+1)
		if h := runHistory(ctx, policies, seed, fewer); h.violation != "" {
			steps = fewer
			failed = h
		}
	}
	return failed
}

// runHistories runs a history for each seed, and reports those that break a law.
func runHistories(ctx context.Context, stepsOf func(seed int) []historyStep) {
	GinkgoHelper()
	count := cmp.Or(*historyCount, 4)
	if spec.AllTrials() {
		count = cmp.Or(*historyCount, 100)
	}
	seeds := make([]int, count)
	for i := range seeds {
		seeds[i] = *firstHistory + i
	}
	policies := startPolicyWebhook(ctx)
	failed := make([]*history, count)
	spec.SideBySide(seeds, func(seed int) {
		if h := runHistory(ctx, policies, seed, stepsOf(seed)); h.violation != "" {
			failed[seed-*firstHistory] = h
		}
	})
	var report []string
	for i, h := range failed {
		if h == nil {
			continue
		}
		if len(report) == 0 && *shrinkHistory {
			h = shrink(ctx, policies, seeds[i], stepsOf(seeds[i]), h)
		}
		report = append(report, fmt.Sprintf("seed %d: %s\n%s", seeds[i], h.violation, strings.Join(slices.Compact(h.log), "\n")))
	}
	if len(report) > 0 {
		Fail(fmt.Sprintf("%d of %d histories fail:\n%s", len(report), count, strings.Join(report, "\n\n")))
	}
}

var _ = Describe("Whatever else acts on the cluster", Label("histories"), func() {
	// Laws G10 and G13.
	It("Ready means that the declared pods run on the recorded data, and that nothing undeclared is left", func(ctx context.Context) {
		runHistories(ctx, historySteps)
	})

	// Law G17.
	It("a pod that is kept for a missing mount, or paused for a migration, can restart", func(ctx context.Context) {
		runHistories(ctx, mountSteps)
	})
})
