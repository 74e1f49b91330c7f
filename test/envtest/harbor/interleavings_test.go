package harbor_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strconv"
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

// interleaving is one seeded run. Every object of the stranger has the text "theirs", or is a public project.
type interleaving struct {
	*stage

	random  *rand.Rand
	ours    []sample
	restore func()
	// kill, if set, ends the operator during its next write to Harbor.
	kill atomic.Pointer[context.CancelFunc]
}

var _ = Describe("On any Harbor", func() {
	seeds, err := strconv.Atoi(os.Getenv("HARBOR_SEEDS"))
	if err != nil {
		seeds = 6
	}
	for seed := range uint64(seeds) {
		It(fmt.Sprintf("interleaved failures change nothing foreign and duplicate nothing, seed %d", seed), spec.SlowUnless(seed < 2), func(ctx context.Context) {
			run := newInterleaving(ctx, seed)
			for range 60 {
				run.disturb(ctx, &run.ours[run.random.IntN(len(run.ours))])
			}
			for _, it := range run.ours {
				run.check(func() { run.step(ctx, it.object) })
				Expect(conditionOf(it.object, "Ready").Reason).To(BeElementOf(v1alpha1.ReasonReconciled, v1alpha1.ReasonConflict))
			}
			for _, it := range run.ours {
				run.check(func() { run.discard(ctx, it.object) })
			}
		})
	}
})

func newInterleaving(ctx context.Context, seed uint64) *interleaving {
	run := &interleaving{stage: open(ctx), random: rand.New(rand.NewPCG(seed, 0))}
	described := run.harbor.Inspect
	run.harbor.Inspect = func(r *http.Request) {
		described(r)
		if kill := run.kill.Load(); kill != nil && r.Method != http.MethodGet {
			(*kill)()
		}
	}
	run.establish(ctx, run.project().object, run.registry().object)
	run.restore = run.backUpHarbor(ctx)
	for _, kind := range []string{"Project", "Label", "WebhookPolicy", "ReplicationPolicy", "Robot", "RetentionPolicy"} {
		it := run.samples()[kind]
		Expect(w.Live.Create(ctx, it.object)).To(Succeed())
		run.ours = append(run.ours, it)
	}
	return run
}

// disturb lets one random thing happen to a resource or to Harbor.
func (run *interleaving) disturb(ctx context.Context, it *sample) {
	kind, choice := kindNameOf(it.object), run.random.IntN(12)
	GinkgoWriter.Println(kind, choice)
	run.drainEvents()
	switch choice {
	case 0, 1, 2:
		status := []int{0, http.StatusInternalServerError, http.StatusGatewayTimeout}[choice]
		for _, method := range []string{http.MethodPost, http.MethodPut} {
			run.harbor.Fail(fakeharbor.Fault{Method: method, Status: status, After: run.random.IntN(2) == 0})
		}
		run.check(func() { run.step(ctx, it.object) })
		run.harbor.Heal()
	case 3:
		run.check(func() { run.killed(ctx, it) })
	case 4, 5:
		run.strangerCreates(ctx, it)
	case 6:
		run.restore()
	case 7:
		run.restore = run.backUpHarbor(ctx)
	case 8:
		run.rename(ctx, it)
	case 9: // The cluster is restored without status.
		vanish(ctx, it.object)
		it.object = run.samples()[kind].object
		Expect(w.Live.Create(ctx, it.object)).To(Succeed())
	default:
		run.check(func() { run.step(ctx, it.object) })
	}
}

// killed reconciles with an operator that ends while Harbor handles its first write, so that nothing after that is recorded.
func (run *interleaving) killed(ctx context.Context, it *sample) {
	doomed, kill := context.WithCancel(ctx)
	defer kill()
	run.kill.Store(&kill)
	_, _ = run.reconcilers[kindNameOf(it.object)].Reconcile(doomed, ctrl.Request{NamespacedName: client.ObjectKeyFromObject(it.object)})
	run.kill.Store(nil)
	run.restart()
	reload(ctx, it.object)
}

// rename renames the object of a resource that is Ready, if Harbor allows that for its kind.
func (run *interleaving) rename(ctx context.Context, it *sample) {
	run.check(func() { run.step(ctx, it.object) })
	if conditionOf(it.object, "Ready").Reason != v1alpha1.ReasonReconciled || !slices.Contains([]string{"labels", "webhooks", "replications"}, it.sort) {
		return
	}
	run.harbor.Change(it.sort, func(o fakeharbor.Object) {
		if o["description"] != "theirs" {
			o["name"] = "renamed"
		}
	})
}

// strangerCreates asks for an object with the name that a resource wants. Harbor refuses it if the name is taken.
func (run *interleaving) strangerCreates(ctx context.Context, it *sample) {
	project, registry := run.project().object, run.registry().object
	reload(ctx, project)
	reload(ctx, registry)
	request := map[string][2]string{
		"projects": {"/projects", `{"project_name":"beta","metadata":{"public":"true"}}`},
		"labels":   {"/labels", `{"name":"stable","description":"theirs","scope":"p","project_id":PROJECT}`},
		"webhooks": {"/projects/PROJECT/webhook/policies", `{"name":"chat","description":"theirs","event_types":["PUSH_ARTIFACT"],` +
			`"targets":[{"type":"http","address":"https://chat.example.com"}]}`},
		"replications": {"/replication/policies", `{"name":"mirror","description":"theirs","src_registry":{"id":REGISTRY},"trigger":{"type":"manual"}}`},
		"robots": {"/robots", `{"name":"puller","description":"theirs","level":"project","duration":-1,` +
			`"permissions":[{"kind":"project","namespace":"alpha","access":[{"resource":"repository","action":"pull"}]}]}`},
		"retentions": {"/retentions", `{"algorithm":"or","scope":{"level":"project","ref":PROJECT},"trigger":{"kind":"Schedule","settings":{"cron":""}},` +
			`"rules":[{"action":"retain","template":"always","tag_selectors":[{"kind":"doublestar","decoration":"excludes","pattern":"theirs"}],` +
			`"scope_selectors":{"repository":[{"kind":"doublestar","decoration":"repoMatches","pattern":"**"}]}}]}`},
	}[it.sort]
	ids := strings.NewReplacer("PROJECT", project.GetRemoteID(), "REGISTRY", registry.GetRemoteID())
	if _, err := run.asAdmin().Post(ctx, ids.Replace(request[0]), json.RawMessage(ids.Replace(request[1])), nil); err != nil {
		Expect(err).To(MatchError(MatchRegexp("answers 409|already has retention policy")))
	}
}

// check lets the operator act, and expects that the stranger's objects are unchanged and that no resource has two objects.
func (run *interleaving) check(act func()) {
	GinkgoHelper()
	before, _ := run.objects()
	act()
	after, ours := run.objects()
	Expect(after).To(Equal(before), "the stranger's objects")
	for sort, count := range ours {
		Expect(count).To(BeNumerically("<=", 1), sort)
	}
}

// objects returns the stranger's objects as text, and counts the others by sort.
func (run *interleaving) objects() (foreign []string, ours map[string]int) {
	ours = map[string]int{}
	for _, it := range run.ours {
		for _, o := range run.harbor.Objects(it.sort) {
			switch text := fmt.Sprint(o); {
			case strings.Contains(text, "theirs"), it.sort == "projects" && !strings.Contains(text, "auto_scan") && o["name"] == "beta":
				foreign = append(foreign, text)
			case o["name"] != "alpha":
				ours[it.sort]++
			}
		}
	}
	return foreign, ours
}
