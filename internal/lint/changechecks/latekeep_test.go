package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Each setting makes an owner annotate its objects so that they stay. It protects only the objects that it has reached.
// A claim that the same commit removes is never applied again, and so never gets the annotation.
func TestAKeepAnnotationMustArriveBeforeTheRemoval(t *testing.T) {
	tests := []struct {
		name    string
		owner   func(keepChange) Files
		setting string
	}{
		{
			name:    "common annotation of a Kustomization",
			owner:   inKustomization,
			setting: commonMetadata("annotations", fluxPruneDisabled),
		},
		{
			name:    "common label of a Kustomization",
			owner:   inKustomization,
			setting: commonMetadata("labels", fluxPruneDisabled),
		},
		{
			name:    "patch of a Kustomization",
			owner:   inKustomization,
			setting: patchClaims(`"kustomize.toolkit.fluxcd.io/prune": "disabled"`),
		},
		{
			name:    "common annotation of a HelmRelease",
			owner:   inHelmRelease,
			setting: commonMetadata("annotations", helmKeepPolicy),
		},
		{
			name:    "post-renderer of a HelmRelease",
			owner:   inHelmRelease,
			setting: "postRenderers: [{kustomize: {" + patchClaims(`"helm.sh/resource-policy": "keep"`) + "}}]",
		},
		{
			name:    "common annotation of a ResourceSet",
			owner:   inResourceSet,
			setting: commonMetadata("annotations", "fluxcd.controlplane.io/prune: disabled"),
		},
		{
			name:    "common annotation of an Application",
			owner:   inApplication,
			setting: "kustomize: {commonAnnotations: {argocd.argoproj.io/sync-options: Prune=false}}",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			RunCases(t, []Case{
				{
					Name:         "refuses the setting and the removal in one commit",
					Files:        tt.owner(keepChange{setting: Added(tt.setting), removesClaim: true}),
					WantExitCode: 1,
					WantFindings: []string{"error DataLoss"},
					WantOutput:   "first deploy this annotation on PersistentVolumeClaim web/data",
				},
				{
					Name:  "accepts the setting alone",
					Files: tt.owner(keepChange{setting: Added(tt.setting)}),
				},
				{
					Name:  "accepts the removal after the setting",
					Files: tt.owner(keepChange{setting: tt.setting, removesClaim: true}),
				},
			})
		})
	}
}

// Flux does not prune an object that it is told to ignore, but these annotations too must reach the claim first.
func TestAnIgnoreAnnotationMustArriveBeforeTheRemoval(t *testing.T) {
	for _, option := range []string{"reconcile: disabled", "ssa: Ignore"} {
		t.Run(option, func(t *testing.T) {
			t.Parallel()
			setting := commonMetadata("annotations", "kustomize.toolkit.fluxcd.io/"+option)

			Case{
				Files:        inKustomization(keepChange{setting: Added(setting), removesClaim: true}),
				WantExitCode: 1,
				WantFindings: []string{"error DataLoss"},
			}.Check(t)
		})
	}
}

// keepChange is a change to an owner that has a claim.
type keepChange struct {
	setting      string
	removesClaim bool
}

// claim marks the claim's manifest as removed if the change removes it.
func (c keepChange) claim(manifest string) string {
	if c.removesClaim {
		return Removed(manifest)
	}

	return manifest
}

// inKustomization makes the change in a Kustomization. Without dependsOn, its old spec would lose the claim anyway.
func inKustomization(c keepChange) Files {
	return FluxApps{
		Spec:      "prune: true, dependsOn: [{name: flux-system}], " + c.setting,
		Manifests: c.claim(dataClaim),
	}.Files()
}

// inHelmRelease makes the change in a HelmRelease, which removes the claim through a value.
func inHelmRelease(c keepChange) Files {
	store := "true"
	if c.removesClaim {
		store = Changed("true", "false")
	}

	return FluxRelease{
		Template:      EmptyConfigMap("web") + renderedIf(".Values.store", dataClaim),
		Spec:          "values: {store: " + store + "}\n  " + c.setting,
		WithNamespace: true,
	}.Files()
}

// inResourceSet makes the change in a ResourceSet.
func inResourceSet(c keepChange) Files {
	set := Object{
		APIVersion: "fluxcd.controlplane.io/v1",
		Kind:       "ResourceSet",
		Name:       "tenant",
		Namespace:  "web",
		Body:       "spec: {resources: [" + c.claim(inlineClaim{}.YAML()) + "], " + c.setting + "}",
	}.YAML()

	return FluxApps{Spec: "prune: true", Manifests: set}.Files()
}

// inApplication makes the change in the source of an Application.
func inApplication(c keepChange) Files {
	return Files{
		"root.yaml": Application{
			Name:   "web",
			Path:   "apps",
			Source: c.setting,
			Spec:   AutomatedPrune,
		}.YAML(),
		"apps/kustomization.yaml": "resources: [all.yaml]",
		"apps/all.yaml":           EmptyConfigMap("web") + c.claim(dataClaim),
	}
}

// patchClaims returns the Kustomize setting that gives every claim an annotation, which is written as JSON.
func patchClaims(annotation string) string {
	operation := `{"op": "add", "path": "/metadata/annotations", "value": {` + annotation + "}}"

	return "patches: [{target: {kind: PersistentVolumeClaim}, patch: '[" + operation + "]'}]"
}
