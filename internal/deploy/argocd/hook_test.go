package argocd

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestHookOfReadsWhenAHookRunsAndWhenItIsDeleted(t *testing.T) {
	tests := []struct {
		name        string
		annotations string
		want        deploy.HookRun
	}{
		{name: "an object without annotations is no hook"},
		{
			name:        "Helm's crd-install is no hook",
			annotations: "helm.sh/hook: crd-install",
		},
		{
			name:        "PreSync runs in every sync",
			annotations: "argocd.argoproj.io/hook: PreSync",
			want: deploy.HookRun{
				Annotation:    AnnotationHook,
				OnInstall:     true,
				OnUpdate:      true,
				DeletedBefore: true,
			},
		},
		{
			name:        "an unknown phase never runs",
			annotations: "argocd.argoproj.io/hook: Typo",
			want:        deploy.HookRun{Annotation: AnnotationHook, DeletedBefore: true},
		},
		{
			name:        "SyncFail does not run in a successful sync",
			annotations: "argocd.argoproj.io/hook: SyncFail",
			want:        deploy.HookRun{Annotation: AnnotationHook, DeletedBefore: true},
		},
		{
			name:        "Helm's pre-install also runs in updates",
			annotations: "helm.sh/hook: pre-install",
			want: deploy.HookRun{
				Annotation:    "helm.sh/hook",
				OnInstall:     true,
				OnUpdate:      true,
				DeletedBefore: true,
			},
		},
		{
			name:        "Helm's test never runs",
			annotations: "helm.sh/hook: test",
			want:        deploy.HookRun{Annotation: "helm.sh/hook", DeletedBefore: true},
		},
		{
			name:        "Skip wins over Helm's annotation",
			annotations: "argocd.argoproj.io/hook: Skip, helm.sh/hook: pre-install",
			want:        deploy.HookRun{Annotation: AnnotationHook, DeletedBefore: true},
		},
		{
			name:        "HookSucceeded deletes it after the run instead of before",
			annotations: "argocd.argoproj.io/hook: Sync, argocd.argoproj.io/hook-delete-policy: HookSucceeded",
			want: deploy.HookRun{
				Annotation:   AnnotationHook,
				OnInstall:    true,
				OnUpdate:     true,
				DeletedAfter: true,
			},
		},
		{
			name:        "HookFailed keeps a successful hook",
			annotations: "argocd.argoproj.io/hook: Sync, argocd.argoproj.io/hook-delete-policy: HookFailed",
			want:        deploy.HookRun{Annotation: AnnotationHook, OnInstall: true, OnUpdate: true},
		},
		{
			name: "BeforeHookCreation counts among several policies",
			annotations: "argocd.argoproj.io/hook: Sync, argocd.argoproj.io/hook-delete-policy: 'HookFailed, " +
				"BeforeHookCreation'",
			want: deploy.HookRun{Annotation: AnnotationHook, OnInstall: true, OnUpdate: true, DeletedBefore: true},
		},
		{
			name:        "Helm's delete policy counts too",
			annotations: "argocd.argoproj.io/hook: PostSync, helm.sh/hook-delete-policy: hook-succeeded",
			want: deploy.HookRun{
				Annotation:   AnnotationHook,
				OnInstall:    true,
				OnUpdate:     true,
				DeletedAfter: true,
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			job := manifest.Deployed(t, "batch/v1 Job", "a", tt.annotations)

			if diff := cmp.Diff(tt.want, HookOf(job.Unstructured)); diff != "" {
				t.Errorf("HookOf() (-want +got):\n%s", diff)
			}
		})
	}
}
