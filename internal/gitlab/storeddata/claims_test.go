package storeddata

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

func TestAClaimPassesOnlyWithItsData(t *testing.T) {
	type claim = corev1.PersistentVolumeClaim
	recorded := version.Claim{Name: "data-gitaly-0", UID: "11111111-a", Volume: "pvc-11111111-a"}
	replace := func(c *claim) {
		c.UID = "22222222-b"
		c.Spec.VolumeName = "pvc-22222222-b"
	}
	for _, c := range []struct {
		name, accepted string
		replaced       bool
		change         func(*claim)
		reason         outcome.Reason
	}{
		{name: "unchanged"},
		{name: "terminating", change: func(c *claim) { c.DeletionTimestamp = &metav1.Time{} }, reason: v2alpha1.ReasonClaimTerminating},
		{name: "missing", change: func(c *claim) { *c = claim{} }, reason: v2alpha1.ReasonClaimLost},
		{name: "its volume is gone", change: func(c *claim) { c.Status.Phase = corev1.ClaimLost }, reason: v2alpha1.ReasonClaimLost},
		{name: "empty", replaced: true, reason: v2alpha1.ReasonClaimLost},
		{name: "empty and not bound", replaced: true, change: func(c *claim) { c.Spec.VolumeName = "" }, reason: v2alpha1.ReasonClaimLost},
		{name: "any free volume", replaced: true, reason: v2alpha1.ReasonClaimLost, change: func(c *claim) {
			c.Spec.VolumeName = "disk-7"
			c.Annotations = map[string]string{"pv.kubernetes.io/bound-by-controller": "yes"}
		}},
		{name: "another loss is accepted", replaced: true, accepted: "data-gitaly-0@00000000", reason: v2alpha1.ReasonClaimLost},
		{name: "accepted", replaced: true, accepted: "data-gitaly-0@11111111"},
		{name: "the same volume", replaced: true, change: func(c *claim) {
			c.Spec.VolumeName = recorded.Volume
			c.Annotations = map[string]string{"pv.kubernetes.io/bound-by-controller": "yes"}
		}},
		{name: "a chosen volume", replaced: true, change: func(c *claim) { c.Spec.VolumeName = "restored" }},
		{name: "a snapshot", replaced: true, change: func(c *claim) { c.Spec.DataSource = &corev1.TypedLocalObjectReference{} }},
		{name: "a manifest from a backup", replaced: true, reason: v2alpha1.ReasonClaimLost, change: func(c *claim) {
			c.Labels = map[string]string{"velero.io/restore-name": "nightly"}
		}},
		{name: "Velero's data mover", replaced: true, change: func(c *claim) {
			c.Spec.Selector = &metav1.LabelSelector{MatchLabels: map[string]string{"velero.io/dynamic-pv-restore": "x"}}
		}},
	} {
		live := claim{
			ObjectMeta: metav1.ObjectMeta{Name: recorded.Name, UID: types.UID(recorded.UID)},
			Spec:       corev1.PersistentVolumeClaimSpec{VolumeName: recorded.Volume}, Status: corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimBound},
		}
		if c.replaced {
			replace(&live)
		}
		if c.change != nil {
			c.change(&live)
		}
		core := &v2alpha1.GitLabCore{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{v2alpha1.AnnotationAcceptLostClaims: c.accepted}}}
		verdict := CheckClaims(core, Claims{Recorded: []version.Claim{recorded}, Live: []claim{live}})
		refusal, _ := verdict.Outcome.(outcome.Refuse)
		want := recorded
		if c.reason == "" {
			want = version.Claim{Name: live.Name, UID: string(live.UID), Volume: live.Spec.VolumeName}
		}
		if refusal.Reason != c.reason || (len(verdict.AtRisk) > 0) != (c.reason != "") || !slices.Equal(verdict.Record, []version.Claim{want}) {
			t.Errorf("%s: got %+v, want the reason %q and the record %v", c.name, verdict, c.reason, want)
		}
	}
}

func TestWhichClaimsHoldData(t *testing.T) {
	const templates = `"volumeClaimTemplates":[{"metadata":{"name":"data"}}]`
	const mounts = `"template":{"spec":{"volumes":[{"persistentVolumeClaim":{"claimName":"disk"}}]}}`
	for _, c := range []struct {
		app, spec, claim string
		want             bool
	}{
		{"gitaly", templates, "data-set-0", true},
		{"gitaly", templates, "data-set-1", false},
		{"gitaly", templates, "data-set-other-0", false},
		{"gitaly", templates + `,"replicas":2`, "data-set-1", true},
		{"gitaly", templates + `,"replicas":0`, "data-set-1", true},
		{"minio", mounts, "disk", true},
		{"toolbox", mounts, "disk", false},
	} {
		workload := &unstructured.Unstructured{}
		text := fmt.Appendf(nil, `{"apiVersion":"apps/v1","kind":"StatefulSet","metadata":{"name":"set","labels":{"app":%q}},"spec":{%s}}`, c.app, c.spec)
		if err := workload.UnmarshalJSON(text); err != nil {
			t.Fatal(err)
		}
		if got := KeepsDataIn(workload, c.claim); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

func TestOnlyKeysThatDecryptDataAreCalledLost(t *testing.T) {
	for _, secret := range []KeySecret{{Name: "rails", Rails: true}, {Name: "unseal", Unseal: true}, {Name: "ssh", HostKeys: true}, {Name: "tls"}} {
		secret.Recorded = true
		verdict := CheckKeys(Keys{Core: &v2alpha1.GitLabCore{}, Listed: true, Secrets: []KeySecret{secret}})
		decrypts := secret.Rails || secret.Unseal
		lost := verdict.Condition.Reason == v2alpha1.ReasonSecretLost
		if !verdict.Outcome.Stops() || lost != decrypts || strings.Contains(verdict.Condition.Message, "Do not restart") != decrypts {
			t.Errorf("%s: %+v", secret.Name, verdict.Condition)
		}
	}
}
