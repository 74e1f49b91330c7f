package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// An operator's webhook may refuse an update. With force, Flux then deletes the resource, and its data with it.
func TestForceWarnsOfAChangedCustomResourceWithData(t *testing.T) {
	const adviceToTurnForceOff = "first deploy a commit that turns the force setting off"

	type cluster struct{ metadata, size string }
	database := func(c cluster) string {
		return Object{
			APIVersion: "postgresql.cnpg.io/v1",
			Kind:       "Cluster",
			Name:       "db",
			Namespace:  "web",
			Metadata:   c.metadata,
			Body:       "spec: {storage: {size: " + c.size + "}}",
		}.YAML()
	}

	smaller := Changed("10Gi", "5Gi")
	forceTurnedOff := "prune: true, force: " + Changed("true", "false")
	shrunkDatabase := database(cluster{size: smaller})
	editedDashboard := Object{
		APIVersion: "example.com/v1",
		Kind:       "Dashboard",
		Name:       "web",
		Namespace:  "web",
		Body:       "spec: {title: " + Changed("a", "b") + "}",
	}.YAML()

	RunCases(t, []Case{
		{
			Name:         "warns of force in the Kustomization",
			Files:        FluxApps{Spec: "prune: true, force: true", Manifests: shrunkDatabase}.Files(),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   adviceToTurnForceOff,
		},
		{
			Name: "warns of force in an annotation",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: database(cluster{
					metadata: annotations("kustomize.toolkit.fluxcd.io/force: enabled"),
					size:     smaller,
				}),
			}.Files(),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   adviceToTurnForceOff,
		},
		{
			Name: "warns of force that the change turns on",
			Files: FluxApps{
				Spec:      "prune: true, force: " + Changed("false", "true"),
				Manifests: shrunkDatabase,
			}.Files(),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "keep the force setting off",
		},
		{
			Name:         "warns of force that the change turns off",
			Files:        FluxApps{Spec: forceTurnedOff, Manifests: shrunkDatabase}.Files(),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   adviceToTurnForceOff,
		},
		{
			Name: "accepts force that is turned off before the Kustomization runs",
			Files: FluxApps{
				Spec:      forceTurnedOff + ", dependsOn: [{name: flux-system}]",
				Manifests: shrunkDatabase,
			}.Files(),
		},
		{
			Name: "accepts an update that removes the annotation",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: database(cluster{
					metadata: Removed(annotations("kustomize.toolkit.fluxcd.io/force: enabled")),
					size:     smaller,
				}),
			}.Files(),
		},
		{
			Name:  "accepts a commit that only turns force off",
			Files: FluxApps{Spec: forceTurnedOff, Manifests: database(cluster{size: "10Gi"})}.Files(),
		},
		{
			Name:  "accepts the update once force is off",
			Files: FluxApps{Spec: "prune: true", Manifests: shrunkDatabase}.Files(),
		},
		{
			Name: "accepts a new label",
			Files: FluxApps{
				Spec:      "prune: true, force: true",
				Manifests: database(cluster{metadata: Added("labels: {team: web}"), size: "10Gi"}),
			}.Files(),
		},
		{
			Name: "accepts a resource that Flux never updates",
			Files: FluxApps{
				Spec:      "prune: true, force: true",
				Manifests: database(cluster{metadata: annotations(fluxNeverUpdates), size: smaller}),
			}.Files(),
		},
		{
			Name:  "accepts a resource without data",
			Files: FluxApps{Spec: "prune: true, force: true", Manifests: editedDashboard}.Files(),
		},
	})
}
