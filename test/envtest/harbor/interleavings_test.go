package harbor_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
	"github.com/portcullis-operator/portcullis/internal/testing/spec"
)

// Each seed mixes failed requests, killed operators, restores and a stranger who takes our names. After each step, the
// stranger's objects are unchanged, and no resource has two objects in Harbor.
var _ = Describe("On any Harbor", func() {
	const disturbancesPerSeed = 60

	for seed := range seedCount(6) {
		title := fmt.Sprintf("interleaved failures change nothing foreign and duplicate nothing, seed %d", seed)

		It(title, spec.SlowUnless(seed < 2), func(ctx context.Context) {
			run := newInterleaving(ctx, seed)

			By("disturbing random resources")
			for range disturbancesPerSeed {
				run.disturb(ctx, &run.ours[run.random.IntN(len(run.ours))])
			}

			By("settling each resource as Ready or in conflict")
			for _, fixture := range run.ours {
				run.expectNoDamage(func() { run.reconcile(ctx, fixture.object) })
				Expect(conditionOf(fixture.object, "Ready").Reason).
					To(BeElementOf(v1alpha1.ReasonReconciled, v1alpha1.ReasonConflict))
			}

			By("deleting each resource")
			for _, fixture := range run.ours {
				run.expectNoDamage(func() { run.deleteAndExpectGone(ctx, fixture.object) })
			}
		})
	}
})

// interleaving is one seeded run. Every object of the stranger has the text "theirs", or is a public project.
type interleaving struct {
	*stage

	random  *rand.Rand
	ours    []sample
	restore func()
	// kill, if set, ends the operator during its next write to Harbor.
	kill atomic.Pointer[context.CancelFunc]
}

// newInterleaving creates six resources, and reconciles none of them yet.
func newInterleaving(ctx context.Context, seed uint64) *interleaving {
	run := &interleaving{stage: open(ctx), random: rand.New(rand.NewPCG(seed, 0))}
	checkAgainstOpenAPI := run.harbor.Inspect
	run.harbor.Inspect = func(r *http.Request) {
		checkAgainstOpenAPI(r)
		if kill := run.kill.Load(); kill != nil && r.Method != http.MethodGet {
			(*kill)()
		}
	}

	run.createReady(ctx, run.alphaProject(), run.upstreamRegistry())
	run.restore = run.backUpHarbor(ctx)
	for _, kind := range []string{
		"Project",
		"Label",
		"WebhookPolicy",
		"ReplicationPolicy",
		"Robot",
		"RetentionPolicy",
	} {
		fixture := run.samples()[kind]
		create(ctx, fixture.object)
		run.ours = append(run.ours, fixture)
	}
	return run
}

// The choices of disturb. The remaining ones, up to disturbanceCount, are plain reconciles.
const (
	writesGetNoAnswer = iota
	writesGet500
	writesGet504
	operatorKilled
	nameTaken
	nameTakenToo // Makes a taken name twice as likely.
	harborRestored
	harborBackedUp
	objectRenamed
	statusLost

	disturbanceCount = 12
)

// disturb lets one random thing happen to a resource or to Harbor.
func (run *interleaving) disturb(ctx context.Context, fixture *sample) {
	kind := kindNameOf(fixture.object)
	choice := run.random.IntN(disturbanceCount)
	run.drainEvents()

	switch choice {
	case writesGetNoAnswer, writesGet500, writesGet504:
		By("failing the writes of the " + kind)
		status := []int{
			writesGetNoAnswer: 0,
			writesGet500:      http.StatusInternalServerError,
			writesGet504:      http.StatusGatewayTimeout,
		}[choice]
		for _, method := range []string{http.MethodPost, http.MethodPut} {
			takesEffect := run.random.IntN(2) == 0
			run.harbor.Fail(fakeharbor.Fault{Method: method, Status: status, After: takesEffect})
		}
		run.expectNoDamage(func() { run.reconcile(ctx, fixture.object) })
		run.harbor.Heal()
	case operatorKilled:
		By("killing the operator during a write of the " + kind)
		run.expectNoDamage(func() { run.reconcileAndKill(ctx, fixture) })
	case nameTaken, nameTakenToo:
		By("letting the stranger create the " + kind)
		run.strangerCreates(ctx, fixture)
	case harborRestored:
		By("restoring Harbor")
		run.restore()
	case harborBackedUp:
		By("backing up Harbor")
		run.restore = run.backUpHarbor(ctx)
	case objectRenamed:
		By("renaming the " + kind + " in Harbor")
		run.rename(ctx, fixture)
	case statusLost:
		By("restoring the " + kind + " without its status")
		deleteWithoutFinalizer(ctx, fixture.object)
		fixture.object = run.sampleResource(kind)
		create(ctx, fixture.object)
	default:
		By("reconciling the " + kind)
		run.expectNoDamage(func() { run.reconcile(ctx, fixture.object) })
	}
}

// reconcileAndKill reconciles with an operator that ends while Harbor handles its first write, so that nothing after
// that is recorded.
func (run *interleaving) reconcileAndKill(ctx context.Context, fixture *sample) {
	doomed, kill := context.WithCancel(ctx)
	defer kill()
	run.kill.Store(&kill)
	request := ctrl.Request{NamespacedName: client.ObjectKeyFromObject(fixture.object)}
	_, _ = run.reconcilers[kindNameOf(fixture.object)].Reconcile(doomed, request) // A killed operator has no result.

	run.kill.Store(nil)
	run.restart()
	reload(ctx, fixture.object)
}

// rename renames the object of a resource that is Ready, if Harbor allows that for its kind.
func (run *interleaving) rename(ctx context.Context, fixture *sample) {
	run.expectNoDamage(func() { run.reconcile(ctx, fixture.object) })
	isReady := conditionOf(fixture.object, "Ready").Reason == v1alpha1.ReasonReconciled
	canRename := slices.Contains([]string{"labels", "webhooks", "replications"}, fixture.sort)
	if !isReady || !canRename {
		return
	}

	run.harbor.Change(fixture.sort, func(o fakeharbor.Object) {
		if o["description"] != "theirs" {
			o["name"] = "renamed"
		}
	})
}

// strangerCreates asks for an object with the name that a resource wants. Harbor refuses it if the name is taken.
func (run *interleaving) strangerCreates(ctx context.Context, fixture *sample) {
	project, registry := run.alphaProject(), run.upstreamRegistry()
	reload(ctx, project)
	reload(ctx, registry)

	request := strangerRequests[fixture.sort]
	ids := strings.NewReplacer("PROJECT", project.GetRemoteID(), "REGISTRY", registry.GetRemoteID())
	_, err := run.asAdmin().Post(ctx, ids.Replace(request.path), json.RawMessage(ids.Replace(request.body)), nil)
	if err != nil {
		Expect(err).To(MatchError(MatchRegexp("answers 409|already has retention policy")))
	}
}

// expectNoDamage lets the operator act, and expects that the stranger's objects are unchanged and that no resource has
// two objects.
func (run *interleaving) expectNoDamage(act func()) {
	GinkgoHelper()

	before, _ := run.objects()
	act()
	after, ours := run.objects()
	Expect(after).To(Equal(before), "the stranger's objects")
	for sort, count := range ours {
		Expect(count).To(BeNumerically("<=", 1), "number of our %s", sort)
	}
}

// objects returns the stranger's objects as text, and counts the others by sort.
func (run *interleaving) objects() (foreign []string, ours map[string]int) {
	ours = map[string]int{}
	for _, fixture := range run.ours {
		for _, o := range run.harbor.Objects(fixture.sort) {
			text := fmt.Sprint(o)

			// Both sides want the project beta, and only ours sets auto_scan.
			isTheirProject := fixture.sort == "projects" && o["name"] == "beta" && !strings.Contains(text, "auto_scan")
			switch {
			case isTheirProject, strings.Contains(text, "theirs"):
				foreign = append(foreign, text)
			case o["name"] != "alpha": // The project alpha only holds the other objects.
				ours[fixture.sort]++
			}
		}
	}
	return foreign, ours
}

// strangerRequests create objects with the names of our samples. PROJECT and REGISTRY stand for ids.
var strangerRequests = map[string]struct{ path, body string }{
	"projects": {path: "/projects", body: `{"project_name":"beta","metadata":{"public":"true"}}`},
	"labels":   {path: "/labels", body: `{"name":"stable","description":"theirs","scope":"p","project_id":PROJECT}`},
	"webhooks": {
		path: "/projects/PROJECT/webhook/policies",
		body: `{"name":"chat","description":"theirs","event_types":["PUSH_ARTIFACT"],
			"targets":[{"type":"http","address":"https://chat.example.com"}]}`,
	},
	"replications": {
		path: "/replication/policies",
		body: `{"name":"mirror","description":"theirs","src_registry":{"id":REGISTRY},"trigger":{"type":"manual"}}`,
	},
	"robots": {
		path: "/robots",
		body: `{"name":"puller","description":"theirs","level":"project","duration":-1,"permissions":[
			{"kind":"project","namespace":"alpha","access":[{"resource":"repository","action":"pull"}]}]}`,
	},
	"retentions": {
		path: "/retentions",
		body: `{"algorithm":"or","scope":{"level":"project","ref":PROJECT},
			"trigger":{"kind":"Schedule","settings":{"cron":""}},
			"rules":[{"action":"retain","template":"always",
				"tag_selectors":[{"kind":"doublestar","decoration":"excludes","pattern":"theirs"}],
				"scope_selectors":{"repository":[{"kind":"doublestar","decoration":"repoMatches","pattern":"**"}]}}]}`,
	},
}
