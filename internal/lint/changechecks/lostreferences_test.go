package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A new Deployment mounts the ConfigMap till-settings, which no file has. It might come from an OCI artifact. The
// artifact cannot be read, so its Kustomization's name and namespace decide whether the warning is dropped.
func TestAnUnbuiltKustomizationExcusesOnlyTheObjectsThatItLikelyProvides(t *testing.T) {
	deploymentMounting := func(name, configMap string) string {
		return PodOwner{
			Kind:      "Deployment",
			Name:      name,
			Namespace: "web",
			PodSpec:   "volumes: [{name: s, configMap: {name: " + configMap + "}}]",
		}.YAML()
	}

	type kustomization struct{ name, spec, moreApps string }
	// besideArtifact adds that Deployment to a cluster with a Kustomization that cannot be built.
	besideArtifact := func(k kustomization) Files {
		vendor := withOCISource(
			Kustomization{Name: k.name, Path: "./deploy", Spec: "prune: true, " + k.spec},
			"artifact",
		) +
			Object{
				APIVersion: "source.toolkit.fluxcd.io/v1",
				Kind:       "OCIRepository",
				Name:       "artifact",
				Namespace:  "flux-system",
				Body:       "spec: {interval: 1h, url: 'oci://registry.example.com/a'}",
			}.YAML()
		return FluxApps{
			Spec: "prune: true",
			Manifests: ConfigMap{Name: "till-options", Namespace: "web", Data: "a: b"}.YAML() +
				Added(deploymentMounting("server", "till-settings")) + k.moreApps,
		}.Files().With(Files{"clusters/prod/vendor.yaml": vendor})
	}

	RunCases(t, []Case{
		{
			Name:         "warns if nothing links the Kustomization to the ConfigMap",
			Files:        besideArtifact(kustomization{name: "snapshots"}),
			WantFindings: []string{"warning ReferenceMissing"},
			WantOutput:   "unless it comes from a part of the cluster that was not built",
		},
		{
			Name:         "warns if the Kustomization targets another namespace",
			Files:        besideArtifact(kustomization{name: "till", spec: "targetNamespace: other"}),
			WantFindings: []string{"warning ReferenceMissing"},
			WantOutput:   "cannot start; did you mean",
		},
		{
			Name:  "accepts the change if the Kustomization targets the same namespace",
			Files: besideArtifact(kustomization{name: "snapshots", spec: "targetNamespace: web"}),
		},
		{
			Name:  "accepts the change if the Kustomization is named after the ConfigMap",
			Files: besideArtifact(kustomization{name: "till"}),
		},
		{
			Name:  "accepts the change if the Kustomization is named after the kind",
			Files: besideArtifact(kustomization{name: "configs"}),
		},
		{
			// The unchanged Deployment worker also mounts a ConfigMap that no file has.
			Name:  "accepts the change if other ConfigMaps already come from outside",
			Files: besideArtifact(kustomization{name: "snapshots", moreApps: deploymentMounting("worker", "outside")}),
		},
	})
}

// The chart stops rendering its own Secret, and mounts one that is made by hand.
func TestASwitchToAnExistingSecretIsNoLostReference(t *testing.T) {
	t.Parallel()

	template := renderedIf("not .Values.existing", Object{
		Kind:      "Secret",
		Name:      "own",
		Namespace: "web",
		Body:      "stringData: {a: b}",
	}.YAML()) +
		PodOwner{
			Kind:      "Deployment",
			Name:      "server",
			Namespace: "web",
			PodSpec:   `volumes: [{name: s, secret: {secretName: {{ .Values.existing | default "own" }} }}]`,
		}.YAML()

	Case{
		Files: FluxRelease{
			Template:      template,
			Spec:          "values: {existing: " + Changed("''", "by-hand") + "}",
			WithNamespace: true,
		}.Files(),
	}.Check(t)
}
