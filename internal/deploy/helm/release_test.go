package helm

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

// Each line reads "stage: applied objects; resolves objects whose kinds must be known by then".
// A star marks an awaited object. In an atomic stage, one refused object stops all.
func TestInstallAppliesCRDsThenHooksByWeightAroundTheTemplates(t *testing.T) {
	crd := manifest.Deployed(t, "apiextensions.k8s.io/v1 CustomResourceDefinition", "crd", "")
	crd.InCRDFolder = true
	objects := []deploy.Object{
		crd,
		manifest.Deployed(t, "apps/v1 Deployment", "web", "argocd.argoproj.io/hook: PreSync"),
		manifest.Deployed(t, "batch/v1 Job", "job", ""),
		manifest.Deployed(t, "example.com/v1 Database", "db", ""),
		manifest.Deployed(t, "v1 Secret", "key", "helm.sh/hook: 'Pre-Install, pre-upgrade', helm.sh/hook-weight: -5"),
		manifest.Deployed(t, "v1 Pod", "check", "helm.sh/hook: pre-install, helm.sh/hook-weight: soon"),
		manifest.Deployed(t, "batch/v1 Job", "seed", "helm.sh/hook: post-install, helm.sh/hook-weight: '2'"),
		manifest.Deployed(t, "batch/v1 Job", "migrate", "helm.sh/hook: pre-upgrade"),
	}

	tests := []struct {
		name    string
		release Release
		want    []string
	}{
		{
			name: "runs hooks and awaits workloads by default",
			want: []string{
				"from the crds folder: crd; resolves ",
				"as a regular template: ; resolves web job db",
				"as a pre-install hook of weight -5: key; resolves key; atomic",
				"as a pre-install hook of weight 0: check*; resolves check; atomic",
				"as a regular template: web* job* db; resolves ",
				"as a post-install hook of weight 2: seed*; resolves seed; atomic",
				"later: migrate",
			},
		},
		{
			name:    "can skip hooks and the wait for Jobs",
			release: Release{NoHooks: true, NoWaitForJobs: true},
			want: []string{
				"from the crds folder: crd; resolves ",
				"as a regular template: ; resolves web job db",
				"as a regular template: web* job db; resolves ",
				"later: key check seed migrate",
			},
		},
		{
			name:    "can skip hooks and all waiting",
			release: Release{NoHooks: true, NoWait: true},
			want: []string{
				"from the crds folder: crd; resolves ",
				"as a regular template: ; resolves web job db",
				"as a regular template: web job db; resolves ",
				"later: key check seed migrate",
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if diff := cmp.Diff(tt.want, manifest.Stages(tt.release.Stages(objects))); diff != "" {
				t.Errorf("Stages() (-want +got):\n%s", diff)
			}
		})
	}
}

func TestHookOfReadsWhenAHookRunsAndWhenItIsDeleted(t *testing.T) {
	const (
		job = "batch/v1 Job"
		crd = "apiextensions.k8s.io/v1 CustomResourceDefinition"
	)
	skippedHooks := []string{"post-upgrade"}

	tests := []struct {
		name                string
		kind                string
		annotations         string
		want                deploy.HookRun
		wantPersists        bool
		wantDeletedOnUpdate bool
	}{
		{
			name: "an object without annotations is no hook",
			kind: job,
		},
		{
			name:         "an install hook stays by default",
			kind:         job,
			annotations:  "helm.sh/hook: post-install",
			want:         deploy.HookRun{Annotation: AnnotationHook, OnInstall: true, DeletedBefore: true},
			wantPersists: true,
		},
		{
			name:                "an upgrade hook is recreated in each upgrade",
			kind:                job,
			annotations:         "helm.sh/hook: pre-upgrade",
			want:                deploy.HookRun{Annotation: AnnotationHook, OnUpdate: true, DeletedBefore: true},
			wantPersists:        true,
			wantDeletedOnUpdate: true,
		},
		{
			name:                "hook-succeeded deletes it after the run, ignoring capitals",
			kind:                job,
			annotations:         "helm.sh/hook: pre-upgrade, helm.sh/hook-delete-policy: Hook-Succeeded",
			want:                deploy.HookRun{Annotation: AnnotationHook, OnUpdate: true, DeletedAfter: true},
			wantDeletedOnUpdate: true,
		},
		{
			name:         "hook-failed keeps a successful hook",
			kind:         job,
			annotations:  "helm.sh/hook: pre-upgrade, helm.sh/hook-delete-policy: hook-failed",
			want:         deploy.HookRun{Annotation: AnnotationHook, OnUpdate: true},
			wantPersists: true,
		},
		{
			name:        "a skipped hook never runs",
			kind:        job,
			annotations: "helm.sh/hook: post-upgrade",
			want:        deploy.HookRun{Annotation: AnnotationHook, DeletedBefore: true},
		},
		{
			name:         "a CRD is never deleted",
			kind:         crd,
			annotations:  "helm.sh/hook: pre-upgrade, helm.sh/hook-delete-policy: hook-succeeded",
			want:         deploy.HookRun{Annotation: AnnotationHook, OnUpdate: true},
			wantPersists: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			object := manifest.Deployed(t, tt.kind, "a", tt.annotations)

			hook := HookOf(object.Unstructured, skippedHooks)

			if diff := cmp.Diff(tt.want, hook); diff != "" {
				t.Errorf("HookOf() (-want +got):\n%s", diff)
			}
			if got := hook.PersistsBetweenRuns(); got != tt.wantPersists {
				t.Errorf("PersistsBetweenRuns() = %v, want %v", got, tt.wantPersists)
			}
			if got := hook.DeletedOnUpdate(); got != tt.wantDeletedOnUpdate {
				t.Errorf("DeletedOnUpdate() = %v, want %v", got, tt.wantDeletedOnUpdate)
			}
		})
	}
}
