package argocd

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestApplicationPrunesARemovedObjectAccordingToItsSyncPolicy(t *testing.T) {
	const (
		notPruned           = "not pruned"
		prunedByHand        = "pruned by hand"
		prunedAutomatically = "pruned automatically"
	)

	tests := []struct {
		name       string
		metadata   string // The metadata of the Application.
		syncPolicy string
		object     string
		lastObject bool
		want       string
	}{
		{
			name:       "prunes in an automated sync",
			syncPolicy: "automated: {prune: true}",
			want:       prunedAutomatically,
		},
		{
			name: "waits without automation",
			want: prunedByHand,
		},
		{
			name:       "waits if the automation does not prune",
			syncPolicy: "automated: {}",
			want:       prunedByHand,
		},
		{
			name:       "waits if the automation is disabled",
			syncPolicy: "automated: {prune: true, enabled: false}",
			want:       prunedByHand,
		},
		{
			name:       "waits if the Application is not reconciled",
			metadata:   "annotations: {argocd.argoproj.io/skip-reconcile: 'true'}",
			syncPolicy: "automated: {prune: true}",
			want:       prunedByHand,
		},
		{
			name:       "waits for a confirmation",
			syncPolicy: "automated: {prune: true}",
			object:     withSyncOptions("Prune=confirm"),
			want:       prunedByHand,
		},
		{
			name:       "waits before it prunes the last object",
			syncPolicy: "automated: {prune: true}",
			lastObject: true,
			want:       prunedByHand,
		},
		{
			name:       "prunes the last object with allowEmpty",
			syncPolicy: "automated: {prune: true, allowEmpty: true}",
			lastObject: true,
			want:       prunedAutomatically,
		},
		{
			name:       "keeps an object with Prune=false",
			syncPolicy: "automated: {prune: true}",
			object:     withSyncOptions("Delete=false, Prune=false"),
			want:       notPruned,
		},
		{
			name:       "keeps every object if the Application has Prune=false",
			syncPolicy: "automated: {prune: true}, syncOptions: [Prune=false]",
			want:       notPruned,
		},
		{
			name:       "prefers the object's option to the Application's",
			syncPolicy: "automated: {prune: true}, syncOptions: [Prune=false]",
			object:     withSyncOptions("Prune=confirm"),
			want:       prunedByHand,
		},
		{
			name:       "ignores the annotations of Helm and Flux",
			syncPolicy: "automated: {prune: true}",
			object: manifest.Annotated(
				"helm.sh/resource-policy: keep, kustomize.toolkit.fluxcd.io/prune: disabled",
			),
			want: prunedAutomatically,
		},
		{
			name:       "keeps a CRD",
			syncPolicy: "automated: {prune: true}",
			object:     "apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition",
			want:       notPruned,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			resource := manifest.Of(t, "metadata: {"+tt.metadata+"}, spec: {syncPolicy: {"+tt.syncPolicy+"}}")
			object := deploy.Object{Unstructured: manifest.Of(t, tt.object)}

			deletion := Application{Resource: resource}.Delete(object, deploy.OwnerState{Empty: tt.lastObject})

			got := prunedAutomatically
			if !deletion.Prunes {
				got = notPruned
			} else if deletion.Manual {
				got = prunedByHand
			}
			if got != tt.want {
				t.Errorf("outcome = %q, want %q", got, tt.want)
			}
			if deletion.Manual != (deletion.PruneUnless != "") {
				t.Errorf("Delete() = %+v, want PruneUnless exactly if Manual is set", deletion)
			}
			if deletion.Orphans {
				t.Error("Orphans = true, want false by default")
			}
		})
	}
}

func TestOrphanPropagationPolicyOrphansTheDependentsOfAPrunedObject(t *testing.T) {
	resource := manifest.Of(t, "spec: {syncPolicy: {syncOptions: [PrunePropagationPolicy=orphan]}}")
	object := deploy.Object{Unstructured: manifest.Of(t, "")}

	got := Application{Resource: resource}.Delete(object, deploy.OwnerState{})

	if !got.Orphans {
		t.Errorf("Delete() = %+v, want Orphans", got)
	}
}

func TestDeletingAnApplicationCascadesOnlyWithTheResourcesFinalizer(t *testing.T) {
	const (
		resourcesFinalizer = "resources-finalizer.argocd.argoproj.io"
		applicationSet     = "apiVersion: argoproj.io/v1alpha1, kind: ApplicationSet"
	)

	tests := []struct {
		name         string
		finalizers   string
		parent       string
		object       string
		wantCascades bool
	}{
		{name: "keeps objects without a finalizer"},
		{
			name:         "cascades with the finalizer",
			finalizers:   resourcesFinalizer,
			wantCascades: true,
		},
		{
			name:         "cascades with the background finalizer",
			finalizers:   resourcesFinalizer + "/background",
			wantCascades: true,
		},
		{
			name:       "keeps objects with an unrelated finalizer",
			finalizers: "example.com/a",
		},
		{
			name:         "cascades if an ApplicationSet adds the finalizer",
			parent:       applicationSet,
			wantCascades: true,
		},
		{
			name:       "keeps objects if a generated Application has its own finalizers",
			parent:     applicationSet,
			finalizers: "example.com/a",
		},
		{
			name:   "keeps objects if the ApplicationSet preserves them",
			parent: applicationSet + ", spec: {syncPolicy: {preserveResourcesOnDeletion: true}}",
		},
		{
			name:       "keeps an object with Delete=false",
			finalizers: resourcesFinalizer,
			object:     withSyncOptions("Delete=false"),
		},
		{
			name:       "keeps an object with Delete=confirm",
			finalizers: resourcesFinalizer,
			object:     withSyncOptions("Delete=confirm"),
		},
		{
			name:         "cascades despite Prune=false",
			finalizers:   resourcesFinalizer,
			object:       withSyncOptions("Prune=false"),
			wantCascades: true,
		},
		{
			name:       "keeps an object with Helm's keep policy",
			finalizers: resourcesFinalizer,
			object:     manifest.Annotated("helm.sh/resource-policy: keep"),
		},
		{
			name:       "keeps a CRD",
			finalizers: resourcesFinalizer,
			object:     "apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			application := Application{Resource: manifest.Of(t, "metadata: {finalizers: ["+tt.finalizers+"]}")}
			object := deploy.Object{Unstructured: manifest.Of(t, tt.object)}

			got := application.Delete(object, deploy.OwnerState{Parent: manifest.Of(t, tt.parent)})

			if got.Cascades != tt.wantCascades {
				t.Errorf("Cascades = %v, want %v", got.Cascades, tt.wantCascades)
			}
		})
	}
}

func TestApplicationSetPrunesApplicationsOnlyIfItsPolicyAllows(t *testing.T) {
	tests := []struct {
		policy string
		want   deploy.Delete
	}{
		{policy: "sync", want: deploy.Delete{Prunes: true, Cascades: true}},
		{policy: "create-delete", want: deploy.Delete{Prunes: true, Cascades: true}},
		{policy: "create-only", want: deploy.Delete{Cascades: true, CascadeRaces: true}},
		{policy: "create-update", want: deploy.Delete{Cascades: true, CascadeRaces: true}},
	}
	for _, tt := range tests {
		t.Run(tt.policy, func(t *testing.T) {
			set := ApplicationSet{Resource: manifest.Of(t, "spec: {syncPolicy: {applicationsSync: "+tt.policy+"}}")}

			if diff := cmp.Diff(tt.want, set.Delete(deploy.Object{}, deploy.OwnerState{})); diff != "" {
				t.Errorf("Delete() (-want +got):\n%s", diff)
			}
		})
	}
}

func TestPruneLastCountsOnTheApplicationAndOnTheObject(t *testing.T) {
	with := manifest.Of(t, withSyncOptions("PruneLast=true")+", spec: {syncPolicy: {syncOptions: [PruneLast=true]}}")
	without := manifest.Of(t, "")

	if !PrunesLast(with, without) {
		t.Error("PrunesLast() = false with the option on the Application, want true")
	}
	if !PrunesLast(without, with) {
		t.Error("PrunesLast() = false with the option on the object, want true")
	}
	if PrunesLast(without, without) {
		t.Error("PrunesLast() = true without the option, want false")
	}
}
