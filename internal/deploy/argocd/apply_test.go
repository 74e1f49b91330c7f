package argocd

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestApplicationApplyFollowsTheSyncOptions(t *testing.T) {
	serverSide := deploy.Apply{ServerSide: true, OnlyServerSide: true}
	recreated := deploy.Apply{Force: true, Replace: true, Recreates: true, RecreatesRefused: true}

	tests := []struct {
		name        string
		syncOption  string // An entry of the Application's spec.syncPolicy.syncOptions.
		ignoredKind string // The kind in the Application's spec.ignoreDifferences.
		object      string
		liveObject  string
		want        deploy.Apply
	}{
		{name: "applies client-side by default"},
		{
			name:   "Force recreates an object whose update is refused",
			object: withSyncOptions("Force=true"),
			want:   deploy.Apply{Force: true, RecreatesRefused: true},
		},
		{
			name:       "Force has no effect on the Application",
			syncOption: "Force=true",
		},
		{
			name:   "Flux's force annotation has no effect",
			object: manifest.Annotated("kustomize.toolkit.fluxcd.io/force: enabled"),
		},
		{
			name:       "Force does not recreate in a server-side apply",
			syncOption: "ServerSideApply=true",
			object:     withSyncOptions("Force=true"),
			want:       deploy.Apply{Force: true, ServerSide: true, OnlyServerSide: true},
		},
		{
			name:   "Replace wins over ServerSideApply",
			object: withSyncOptions("Replace=true,ServerSideApply=true"),
			want:   deploy.Apply{Replace: true},
		},
		{
			name:   "Force with Replace always recreates",
			object: withSyncOptions("Force=true,Replace=true"),
			want:   recreated,
		},
		{
			name:       "the options of the live object count too",
			liveObject: withSyncOptions("Force=true,Replace=true"),
			want:       recreated,
		},
		{
			name:       "an object cannot turn off the Application's Replace",
			syncOption: "Replace=true",
			object:     withSyncOptions("Force=true,Replace=false"),
			want:       recreated,
		},
		{
			name:   "a Namespace is never recreated",
			object: "apiVersion: v1, kind: Namespace, " + withSyncOptions("Force=true,Replace=true"),
			want:   deploy.Apply{Force: true, Replace: true},
		},
		{
			name: "a CRD is never recreated",
			object: "apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, " +
				withSyncOptions("Force=true,Replace=true"),
			want: deploy.Apply{Force: true, Replace: true},
		},
		{
			name:   "an object can turn on ServerSideApply",
			object: withSyncOptions("ServerSideApply=true"),
			want:   serverSide,
		},
		{
			name:       "an object can turn off ServerSideApply",
			syncOption: "ServerSideApply=true",
			object:     withSyncOptions("ServerSideApply=false"),
		},
		{
			name:       "ApplyOutOfSyncOnly applies only what changed",
			syncOption: "ApplyOutOfSyncOnly=true",
			want:       deploy.Apply{OnlyChanged: true},
		},
		{
			name:   "a Skip hook is never updated",
			object: manifest.Annotated(AnnotationHook + ": Skip"),
			want:   deploy.Apply{CreateOnly: true},
		},
		{
			name:        "RespectIgnoreDifferences keeps the fields of an ignored kind",
			syncOption:  "RespectIgnoreDifferences=true",
			ignoredKind: "Job",
			object:      "kind: Job",
			want:        deploy.Apply{KeepsIgnored: true},
		},
		{
			name:        "RespectIgnoreDifferences accepts a wildcard for the kind",
			syncOption:  "RespectIgnoreDifferences=true",
			ignoredKind: "*",
			want:        deploy.Apply{KeepsIgnored: true},
		},
		{
			name:        "RespectIgnoreDifferences does not affect another kind",
			syncOption:  "RespectIgnoreDifferences=true",
			ignoredKind: "Pod",
			object:      "kind: Job",
		},
		{
			name:        "ignoreDifferences alone does not affect the apply",
			ignoredKind: "*",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			application := Application{Resource: manifest.Of(t, `spec: {
				syncPolicy: {syncOptions: ['`+tt.syncOption+`']},
				ignoreDifferences: [{kind: '`+tt.ignoredKind+`'}]
			}`)}
			object := deploy.Object{Unstructured: manifest.Of(t, tt.object)}

			got := application.Apply(object, manifest.Of(t, tt.liveObject))

			want := tt.want
			want.ForceAnnotation = AnnotationSyncOptions + ": Force=true,Replace=true" // The same advice in every case.
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("Apply() (-want +got):\n%s", diff)
			}
		})
	}
}

func TestApplicationSetUpdatesApplicationsOnlyIfItsPolicyAllows(t *testing.T) {
	tests := []struct {
		policy         string
		wantCreateOnly bool
	}{
		{policy: "sync"},
		{policy: "create-update"},
		{policy: "create-only", wantCreateOnly: true},
		{policy: "create-delete", wantCreateOnly: true},
	}
	for _, tt := range tests {
		t.Run(tt.policy, func(t *testing.T) {
			set := ApplicationSet{Resource: manifest.Of(t, "spec: {syncPolicy: {applicationsSync: "+tt.policy+"}}")}

			got := set.Apply(deploy.Object{}, nil)

			if diff := cmp.Diff(deploy.Apply{CreateOnly: tt.wantCreateOnly}, got); diff != "" {
				t.Errorf("Apply() (-want +got):\n%s", diff)
			}
		})
	}
}

func TestApplyReadsTheOptionsOfAnObjectWithoutAnApplicationOrALiveObject(t *testing.T) {
	object := deploy.Object{Unstructured: manifest.Of(t, withSyncOptions("Force=true,Replace=true"))}

	got := Application{}.Apply(object, nil)

	if !got.Recreates {
		t.Errorf("Apply() = %+v, want Recreates", got)
	}
}

// withSyncOptions returns the metadata of an object with Argo CD's sync-options annotation.
func withSyncOptions(options string) string {
	return manifest.Annotated(AnnotationSyncOptions + ": '" + options + "'")
}
