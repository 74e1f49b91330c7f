package storeddata

import (
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

func TestCheckClaimsAcceptsAClaimOnlyIfItCanHaveTheRecordedData(t *testing.T) {
	type pvc = corev1.PersistentVolumeClaim
	recorded := version.Claim{Name: "data-gitaly-0", UID: "11111111-a", Volume: "pvc-11111111-a"}
	recreated := version.Claim{Name: "data-gitaly-0", UID: "22222222-b", Volume: "pvc-22222222-b"}
	boundByController := map[string]string{"pv.kubernetes.io/bound-by-controller": "yes"}

	tests := []struct {
		name         string
		live         version.Claim
		change       func(*pvc)
		acceptedLoss string
		wantRefusal  outcome.Reason
	}{
		{
			name: "unchanged",
			live: recorded,
		},
		{
			name:        "terminating",
			live:        recorded,
			change:      func(c *pvc) { c.DeletionTimestamp = &metav1.Time{} },
			wantRefusal: v2alpha1.ReasonClaimTerminating,
		},
		{
			name:        "missing",
			change:      func(c *pvc) { *c = pvc{} },
			wantRefusal: v2alpha1.ReasonClaimLost,
		},
		{
			name:        "the volume is gone",
			live:        recorded,
			change:      func(c *pvc) { c.Status.Phase = corev1.ClaimLost },
			wantRefusal: v2alpha1.ReasonClaimLost,
		},
		{
			name:        "recreated with an empty volume",
			live:        recreated,
			wantRefusal: v2alpha1.ReasonClaimLost,
		},
		{
			name:        "recreated and not bound",
			live:        recreated,
			change:      func(c *pvc) { c.Spec.VolumeName = "" },
			wantRefusal: v2alpha1.ReasonClaimLost,
		},
		{
			name: "recreated and bound to any free volume",
			live: recreated,
			change: func(c *pvc) {
				c.Spec.VolumeName = "disk-7"
				c.Annotations = boundByController
			},
			wantRefusal: v2alpha1.ReasonClaimLost,
		},
		{
			name:         "the user accepts the loss of another UID",
			live:         recreated,
			acceptedLoss: "data-gitaly-0@00000000",
			wantRefusal:  v2alpha1.ReasonClaimLost,
		},
		{
			name:         "the user accepts this loss",
			live:         recreated,
			acceptedLoss: "data-gitaly-0@11111111",
		},
		{
			name: "recreated and bound to the recorded volume",
			live: recreated,
			change: func(c *pvc) {
				c.Spec.VolumeName = recorded.Volume
				c.Annotations = boundByController
			},
		},
		{
			name:   "recreated with a volume that the user chose",
			live:   recreated,
			change: func(c *pvc) { c.Spec.VolumeName = "restored" },
		},
		{
			name:   "restored from a snapshot",
			live:   recreated,
			change: func(c *pvc) { c.Spec.DataSource = &corev1.TypedLocalObjectReference{} },
		},
		{
			name:        "Velero restores only the manifest",
			live:        recreated,
			change:      func(c *pvc) { c.Labels = map[string]string{"velero.io/restore-name": "nightly"} },
			wantRefusal: v2alpha1.ReasonClaimLost,
		},
		{
			name: "Velero's data mover restores the volume",
			live: recreated,
			change: func(c *pvc) {
				c.Spec.Selector = &metav1.LabelSelector{
					MatchLabels: map[string]string{"velero.io/dynamic-pv-restore": "x"},
				}
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			live := pvc{
				Name: tt.live.Name, UID: types.UID(tt.live.UID),
				Spec:   corev1.PersistentVolumeClaimSpec{VolumeName: tt.live.Volume},
				Status: corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimBound},
			}
			if tt.change != nil {
				tt.change(&live)
			}
			core := &v2alpha1.GitLabCore{}
			core.Annotations = map[string]string{v2alpha1.AnnotationAcceptLostClaims: tt.acceptedLoss}

			verdict := CheckClaims(core, Claims{Recorded: []version.Claim{recorded}, Live: []pvc{live}})

			if refusal, _ := verdict.Outcome.(outcome.Refuse); refusal.Reason != tt.wantRefusal {
				t.Errorf("refusal = %q, want %q", refusal.Reason, tt.wantRefusal)
			}
			if got, want := len(verdict.AtRisk) > 0, tt.wantRefusal != ""; got != want {
				t.Errorf("at risk = %t, want %t", got, want)
			}

			// Only an accepted claim replaces the record.
			wantRecord := recorded
			if tt.wantRefusal == "" {
				wantRecord = version.Claim{Name: live.Name, UID: string(live.UID), Volume: live.Spec.VolumeName}
			}
			if !slices.Equal(verdict.Record, []version.Claim{wantRecord}) {
				t.Errorf("record = %+v, want only %+v", verdict.Record, wantRecord)
			}
		})
	}
}

func TestKeepsDataInMatchesOnlyTheClaimsOfAStatefulComponent(t *testing.T) {
	const (
		claimTemplate = "volumeClaimTemplates: [{metadata: {name: data}}]"
		mountsDisk    = "template: {spec: {volumes: [{persistentVolumeClaim: {claimName: disk}}]}}"
	)

	tests := []struct {
		name  string
		app   string
		spec  string
		claim string
		want  bool
	}{
		{
			name:  "the only replica",
			app:   "gitaly",
			spec:  claimTemplate,
			claim: "data-set-0",
			want:  true,
		},
		{
			name:  "a replica that does not exist",
			app:   "gitaly",
			spec:  claimTemplate,
			claim: "data-set-1",
		},
		{
			name:  "a StatefulSet with a longer name",
			app:   "gitaly",
			spec:  claimTemplate,
			claim: "data-set-other-0",
		},
		{
			name:  "the second of two replicas",
			app:   "gitaly",
			spec:  claimTemplate + ", replicas: 2",
			claim: "data-set-1",
			want:  true,
		},
		{
			name:  "any replica while scaled to zero",
			app:   "gitaly",
			spec:  claimTemplate + ", replicas: 0",
			claim: "data-set-1",
			want:  true,
		},
		{
			name:  "the disk of MinIO",
			app:   "minio",
			spec:  mountsDisk,
			claim: "disk",
			want:  true,
		},
		{
			name:  "the scratch disk of the toolbox",
			app:   "toolbox",
			spec:  mountsDisk,
			claim: "disk",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			workload := testfile.Object(t, fmt.Sprintf(`
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: set, labels: {app: %s}}
spec: {%s}`, tt.app, tt.spec))

			if got := KeepsDataIn(workload, tt.claim); got != tt.want {
				t.Errorf("KeepsDataIn(%q) = %t, want %t", tt.claim, got, tt.want)
			}
		})
	}
}
