package flux

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestNamespaceSourceAndRetryCommandDependOnTheKind(t *testing.T) {
	const (
		kustomization = "apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization"
		release       = "apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease"
	)

	tests := []struct {
		name                    string
		kind                    string
		spec                    string
		wantTargetNamespace     string
		wantCreatesOwnNamespace bool
		wantSourceField         string
		wantRetry               string
	}{
		{
			name:                "a Kustomization has a target namespace and a source",
			kind:                kustomization,
			spec:                "targetNamespace: a, sourceRef: {name: b}",
			wantTargetNamespace: "a",
			wantSourceField:     "spec.sourceRef",
			wantRetry:           "flux reconcile kustomization x -n y",
		},
		{
			name:                    "a HelmRelease without a target creates its own namespace",
			kind:                    release,
			spec:                    "install: {createNamespace: true}, chartRef: {name: b}",
			wantCreatesOwnNamespace: true,
			wantSourceField:         "spec.chartRef",
			wantRetry:               "flux reconcile helmrelease x -n y --force",
		},
		{
			name:      "a HelmRelease with a target does not create its own namespace",
			kind:      release,
			spec:      "install: {createNamespace: true}, targetNamespace: a",
			wantRetry: "flux reconcile helmrelease x -n y --force",
		},
		{
			name:      "an empty HelmRelease has only a retry command",
			kind:      release,
			wantRetry: "flux reconcile helmrelease x -n y --force",
		},
		{
			name: "a kind of another group has nothing",
			kind: "apiVersion: example.com/v1, kind: HelmRelease",
			spec: "install: {createNamespace: true}, sourceRef: {name: b}",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			resource := manifest.Of(t, tt.kind+", spec: {"+tt.spec+"}")

			if got := TargetNamespace(resource); got != tt.wantTargetNamespace {
				t.Errorf("TargetNamespace() = %q, want %q", got, tt.wantTargetNamespace)
			}
			if got := CreatesOwnNamespace(resource); got != tt.wantCreatesOwnNamespace {
				t.Errorf("CreatesOwnNamespace() = %v, want %v", got, tt.wantCreatesOwnNamespace)
			}
			if got := SourceField(resource).String(); got != tt.wantSourceField {
				t.Errorf("SourceField() = %q, want %q", got, tt.wantSourceField)
			}
			if got := RetryCommand(deploy.KindOf(resource), "y", "x"); got != tt.wantRetry {
				t.Errorf("RetryCommand() = %q, want %q", got, tt.wantRetry)
			}
		})
	}
}

func TestRetryCommandOmitsAnUnknownNamespace(t *testing.T) {
	if got, want := RetryCommand(KindKustomization, "", "x"), "flux reconcile kustomization x"; got != want {
		t.Errorf("RetryCommand() = %q, want %q", got, want)
	}
}

func TestPatchTargetsListsOnlyTargetsWithAName(t *testing.T) {
	release := releaseWith(t, "postRenderers: [{kustomize: {patches: [{target: {kind: Job}}, {target: {name: a}}]}}]")

	targets := release.PatchTargets()

	if len(targets) != 1 {
		t.Fatalf("PatchTargets() = %+v, want one", targets)
	}
	if got, want := targets[0].Field, "spec.postRenderers[0].kustomize.patches[1].target.name"; got != want {
		t.Errorf("Field = %q, want %q", got, want)
	}
}

func TestIsOperatorKindAcceptsOnlyKindsOfTheFluxOperator(t *testing.T) {
	for _, kind := range []string{"FluxInstance", "ResourceSet", "ResourceSetInputProvider"} {
		if !IsOperatorKind(kind) {
			t.Errorf("IsOperatorKind(%q) = false, want true", kind)
		}
	}
	if IsOperatorKind("HelmRelease") {
		t.Error(`IsOperatorKind("HelmRelease") = true, want false`)
	}
}
