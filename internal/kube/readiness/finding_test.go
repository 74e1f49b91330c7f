package readiness

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestFindingsNameTheWorstFirst(t *testing.T) {
	slow := Finding{Name: "Deployment a", Message: "Deployment a has 1 of 2 pods available"}
	starting := Finding{Name: "StatefulSet b", Message: "StatefulSet b has 0 of 1 pods available", Down: true}
	limping := Finding{Name: "Deployment c", Message: "Deployment c has 1 of 2 pods available: no room", Stuck: true}
	broken := Finding{Name: "Deployment d", Message: "Deployment d has 0 of 2 pods available: no image", Stuck: true, Down: true}
	for name, c := range map[string]struct{ found, want []Finding }{
		"what is down for a reason before what only limps":   {[]Finding{limping, broken}, []Finding{broken, limping}},
		"one that only takes its time is named in full":      {[]Finding{slow}, []Finding{slow}},
		"what has no pod at all before what has some of its": {[]Finding{slow, starting}, []Finding{starting, {Message: "also rolling out: Deployment a"}}},
		"what takes its time last, by name": {
			[]Finding{slow, starting, limping, broken}, []Finding{broken, limping, {Message: "also rolling out: StatefulSet b, Deployment a"}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var want []string
			for _, f := range c.want {
				want = append(want, f.Message)
			}
			if diff := cmp.Diff(want, Findings(c.found)); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
		})
	}
}

const quota = `pods "web-7c9f-x2x" is forbidden: exceeded quota: small, requested: pods=1, used: pods=2, limited: pods=2`

func TestADeploymentSaysWhyItsPodsCannotBeCreated(t *testing.T) {
	failure := func(status string) map[string]any {
		return map[string]any{"conditions": []any{
			map[string]any{"type": "Available", "status": "True", "message": "x"},
			map[string]any{"type": "ReplicaFailure", "status": status, "reason": "FailedCreate", "message": quota},
		}}
	}
	want := "cannot create pods: exceeded quota: small, requested: pods=1, used: pods=2, limited: pods=2"
	if got := Refused(workload("Deployment", nil, failure("True"))).Cause; got != want {
		t.Errorf("got %q", got)
	}
	if got := Refused(workload("Deployment", nil, failure("False"))).Cause; got != "" {
		t.Errorf("a failure that is over is still told: %q", got)
	}
}

func TestTheLastEventSaysWhyPodsCannotBeCreated(t *testing.T) {
	at := func(second int64, message string) corev1.Event {
		return corev1.Event{LastTimestamp: metav1.NewTime(time.Unix(second, 0)), Message: message}
	}
	if got := RefusedPods(nil).Cause; got != "" {
		t.Errorf("without an event it says %q", got)
	}
	got := RefusedPods([]corev1.Event{at(1, "old"), at(3, "Error creating: "+quota), at(2, "older")}).Cause
	if got != "cannot create pods: exceeded quota: small, requested: pods=1, used: pods=2, limited: pods=2" {
		t.Errorf("got %q", got)
	}
	if got := RefusedPods([]corev1.Event{at(1, strings.Repeat("é", 500))}).Cause; len([]rune(got)) > 230 {
		t.Errorf("a long refusal is repeated whole: %d characters", len([]rune(got)))
	}
}

func TestAWorkloadLacksPods(t *testing.T) {
	two := map[string]any{"replicas": int64(2)}
	if set := workload("StatefulSet", two, nil); !TooFewPods(set, 1) || TooFewPods(set, 2) {
		t.Error("a StatefulSet lacks pods while it has fewer than its replicas")
	}
	if job := workload("Job", map[string]any{"parallelism": int64(1)}, nil); !TooFewPods(job, 0) || TooFewPods(job, 1) {
		t.Error("a Job lacks pods while it has fewer than its parallelism")
	}
}
