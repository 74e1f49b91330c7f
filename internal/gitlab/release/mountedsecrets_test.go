package release

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// Operators before 432d8ca8 postponed a workload for a missing Secret, but applied its new ConfigMaps.
// Every object that the old pod template names exists then, and yet a new pod would crash.
func TestPostponedWorkloadBesideItsNewConfigMapCannotBeRestarted(t *testing.T) {
	webservice := testfile.Object(t, `
apiVersion: apps/v1
kind: Deployment
metadata: {name: gitlab-webservice, namespace: prod}
spec:
  template:
    spec:
      volumes:
        - configMap: {name: gitlab-webservice}`)
	readsUnmountedFile := &corev1.ConfigMap{
		Namespace: "prod",
		Name:      "gitlab-webservice",
		Data:      map[string]string{"smtp_settings.rb": `password: File.read("/etc/gitlab/smtp/smtp-password")`},
	}
	core := &v2alpha1.GitLabCore{Namespace: "prod", Name: "gitlab", UID: "gitlab-uid"}
	inst := Instance{Object: core, Owner: OwnerOf(plan.OfGitLabCore(core), v2alpha1.KindGitLabCore)}

	tests := []struct {
		name            string
		postponed       map[object.Ref]postponedWorkload
		wantMissesMount bool
	}{
		{
			name: "the update waits for a Secret",
			postponed: map[object.Ref]postponedWorkload{
				object.RefOf(webservice): {live: webservice, secrets: []secretUse{{Name: "smtp", Key: "password"}}},
			},
			wantMissesMount: true,
		},
		{
			name: "the live objects alone show no missing mount",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := fake.NewClientBuilder().WithObjects(readsUnmountedFile.DeepCopy()).Build()
			engine := &Engine{Client: cluster, Memory: NewMemory()}
			lastApply := Applied{Outcome: outcome.Continue{}, mounts: missingMounts{postponed: tt.postponed}}
			engine.Memory.Remember(inst.UID(), lastApply)

			got, err := engine.Reader().missesMount(t.Context(), inst, webservice, nil)
			if err != nil {
				t.Fatalf("missesMount() error = %v", err)
			}

			if got != tt.wantMissesMount {
				t.Errorf("missesMount() = %t, want %t", got, tt.wantMissesMount)
			}
		})
	}
}
