package lifecycle_test

import (
	"cmp"
	"net/http"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// The policy of these tests keeps 3 of 8 images, and has a rule for tags that do not exist yet.
const (
	limit         = 5
	hourly        = "0 0 * * * *"
	noSchedule    = ""
	limitedPolicy = "maxDeletions: 5, trigger: {settings: {cron: '" + hourly + "'}}"
)

// forever is the end of an outage or removal that outlasts the test.
const forever = 24 * time.Hour

// scenario is what happens around one scheduled run. Its times count from the run.
type scenario struct {
	// burstAt is when 12 more images arrive, zero for never.
	burstAt  time.Duration
	outages  []outage
	removals []removal
	// adopted says that the policy was made by hand, so that it has no marker.
	adopted bool
}

// removal is a time in which something that the policy refers to is missing.
type removal struct {
	from, to time.Duration
	// of is "Project", "Secret" or "connection".
	of string
}

// scheduler is a Harbor that runs its retention schedule, on the clock of package synctest, with an operator that
// comes back when it asks to.
type scheduler struct {
	*world
	scenario

	policy  resource
	run     time.Time
	ran     bool // The time of the run has passed.
	images  int  // How many images were pushed.
	deleted int  // How many artifacts the run deleted.
}

// newScheduler has a policy that is Ready an hour before its run.
func newScheduler(t *testing.T, given scenario) *scheduler {
	t.Helper()

	harbor := fakeharbor.New()
	harbor.URL = "http://harbor.invalid"
	s := &scheduler{
		world:    newWorldOf(t, harbor),
		scenario: given,
		run:      time.Now().Truncate(time.Hour).Add(2 * time.Hour),
	}
	s.settings.Connections.Guard = func(*http.Transport) http.RoundTripper { return s }
	s.settings.Connections.Timeout = 30 * time.Second

	s.createReady("Project", oldNamespace, orphan)
	s.policy = s.createReady("RetentionPolicy", oldNamespace, orphan, limitedPolicy)
	if given.adopted {
		s.delete(s.policy)
		s.reconcileExpecting(s.policy, gone)
		s.removeOwnershipMarker()
		s.createReady("RetentionPolicy", oldNamespace, adopting, limitedPolicy)
	}

	time.Sleep(time.Hour + time.Second) // After its first run, what a policy deletes is routine.
	s.reconcileExpecting(s.policy, v1alpha1.ReasonReconciled)
	s.push(8)
	s.harbor.Requests()
	return s
}

// operateUntil reconciles the policy whenever it asks for that, until a time after the run. No event wakes it, so it
// cannot rely on one.
func (s *scheduler) operateUntil(until time.Duration) {
	missing := map[string]bool{}
	for time.Since(s.run) < until {
		for _, gap := range s.removals {
			now := time.Since(s.run)
			if isMissing := gap.from <= now && now < gap.to; isMissing != missing[gap.of] {
				missing[gap.of] = isMissing
				s.setMissing(gap.of, isMissing)
			}
		}

		result, err := s.reconcileOnce(s.policy)
		if err != nil {
			result.RequeueAfter = 30 * time.Second // The longest pause of the work queue.
		}
		time.Sleep(min(cmp.Or(result.RequeueAfter, time.Hour), time.Until(s.run.Add(until))))
		s.catchUp()
	}
}

// setMissing takes away what the policy refers to, or brings it back.
func (s *scheduler) setMissing(of string, missing bool) {
	project := shop("Project", oldNamespace)
	secret := metav1.ObjectMeta{Namespace: oldNamespace, Name: "harbor"}

	switch {
	case of == "connection" && missing:
		s.patchSpec(s.policy, `"harborConnectionRef":{"name":"typo"}`)
	case of == "connection":
		s.patchSpec(s.policy, `"harborConnectionRef":{"name":"harbor"}`)
	case of == "Secret" && missing:
		s.must(s.cluster.Delete(s.t.Context(), &corev1.Secret{ObjectMeta: secret}))
	case of == "Secret":
		s.must(s.cluster.Create(s.t.Context(), passwordSecret(secret)))
	case missing:
		s.delete(project)
		s.reconcileExpecting(project, gone)
	default:
		s.apply("Project", oldNamespace, adopting, orphan)
		s.reconcile(project)
	}
}

// status returns the stored status of the policy.
func (s *scheduler) status() v1alpha1.RetentionPolicyStatus {
	var policy v1alpha1.RetentionPolicy
	s.must(s.cluster.Get(s.t.Context(), client.ObjectKeyFromObject(s.policy.object()), &policy))
	return policy.Status
}

// condition returns a condition of the policy, or the zero value.
func (s *scheduler) condition(conditionType string) metav1.Condition {
	return *cmp.Or(apimeta.FindStatusCondition(s.status().Conditions, conditionType), &metav1.Condition{})
}

// expectNoCondition expects the policy to lack a condition.
func (s *scheduler) expectNoCondition(conditionType string) {
	s.t.Helper()

	if got := s.condition(conditionType); got.Type != "" {
		s.t.Errorf("condition %s = %v, want none", conditionType, got)
	}
}

// expectHarborSchedule expects the schedule that Harbor runs.
func (s *scheduler) expectHarborSchedule(want string) {
	s.t.Helper()

	if got := s.harborSchedule(); got != want {
		s.t.Errorf("schedule in Harbor = %q, want %q", got, want)
	}
}

// expectStatusSchedule expects the schedule that the policy's status shows.
func (s *scheduler) expectStatusSchedule(want string) {
	s.t.Helper()

	if got := s.status().Schedule; got != want {
		s.t.Errorf("status.schedule = %q, want %q", got, want)
	}
}
