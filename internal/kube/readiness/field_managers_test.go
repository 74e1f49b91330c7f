package readiness_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

func TestOnlyTheReleaseMayPauseOrStopAWorkload(t *testing.T) {
	const (
		fields       = `"f:spec":{"f:paused":{},"f:replicas":{}}`
		label        = `"f:metadata":{"f:labels":{"f:operator.gitlab.com/release-name":{}}}`
		byRelease    = `{"operation":"Apply","fieldsV1":{` + label + `,` + fields + `}}`
		byBackupTool = `{"operation":"Update","fieldsV1":{` + label + `,` + fields + `}}`
		byPerson     = `{"operation":"Update","fieldsV1":{` + fields + `}}`
	)
	for entries, want := range map[string]struct{ paused, stopped bool }{
		byRelease: {}, byPerson: {true, true}, "": {true, true}, byRelease + "," + byPerson: {paused: true}, byBackupTool: {stopped: true},
	} {
		u := &unstructured.Unstructured{}
		text := `{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"managedFields":[` + entries + `]},"spec":{"paused":true,"replicas":0}}`
		if err := u.UnmarshalJSON([]byte(text)); err != nil {
			t.Fatal(err)
		}
		ready, message := readiness.Check(u)
		if stopped := readiness.ScaledToZeroByOthers(u); ready == want.paused || stopped != want.stopped {
			t.Errorf("%s: ready %t (%s), stopped %t; want %+v", entries, ready, message, stopped, want)
		}
	}
}

func TestAPodPastItsDeletionTimeIsTheCause(t *testing.T) {
	due := metav1.Unix(1000, 0)
	pods := []corev1.Pod{{ObjectMeta: metav1.ObjectMeta{Name: "gitaly-0", DeletionTimestamp: &due}, Spec: corev1.PodSpec{NodeName: "node-1"}}}
	for _, c := range []struct {
		kind string
		late time.Duration
		want bool
	}{{"StatefulSet", time.Minute, true}, {"StatefulSet", time.Second, false}, {"Deployment", time.Minute, false}} {
		u := &unstructured.Unstructured{}
		u.SetKind(c.kind)
		if got := readiness.StuckTerminating(u, pods, due.Add(c.late)); strings.HasPrefix(got, "pod gitaly-0 hangs in Terminating on node node-1") != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
