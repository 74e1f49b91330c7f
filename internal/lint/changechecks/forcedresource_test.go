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

	larger := Changed("100Gi", "1Ti")
	forceTurnedOff := "prune: true, force: " + Changed("true", "false")
	grownDatabase := database(cluster{size: larger})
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
			Files:        FluxApps{Spec: "prune: true, force: true", Manifests: grownDatabase}.Files(),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   adviceToTurnForceOff,
		},
		{
			Name: "warns of force in an annotation",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: database(cluster{
					metadata: annotations("kustomize.toolkit.fluxcd.io/force: enabled"),
					size:     larger,
				}),
			}.Files(),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   adviceToTurnForceOff,
		},
		{
			Name: "warns of force that the change turns on",
			Files: FluxApps{
				Spec:      "prune: true, force: " + Changed("false", "true"),
				Manifests: grownDatabase,
			}.Files(),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "keep the force setting off",
		},
		{
			Name:         "warns of force that the change turns off",
			Files:        FluxApps{Spec: forceTurnedOff, Manifests: grownDatabase}.Files(),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   adviceToTurnForceOff,
		},
		{
			Name: "accepts force that is turned off before the Kustomization runs",
			Files: FluxApps{
				Spec:      forceTurnedOff + ", dependsOn: [{name: flux-system}]",
				Manifests: grownDatabase,
			}.Files(),
		},
		{
			Name: "accepts an update that removes the annotation",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: database(cluster{
					metadata: Removed(annotations("kustomize.toolkit.fluxcd.io/force: enabled")),
					size:     larger,
				}),
			}.Files(),
		},
		{
			Name:  "accepts a commit that only turns force off",
			Files: FluxApps{Spec: forceTurnedOff, Manifests: database(cluster{size: "10Gi"})}.Files(),
		},
		{
			Name:  "accepts the update once force is off",
			Files: FluxApps{Spec: "prune: true", Manifests: grownDatabase}.Files(),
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
				Manifests: database(cluster{metadata: annotations(fluxNeverUpdates), size: larger}),
			}.Files(),
		},
		{
			Name:  "accepts a resource without data",
			Files: FluxApps{Spec: "prune: true, force: true", Manifests: editedDashboard}.Files(),
		},
	})
}

// CloudNativePG refuses a smaller volume, so force is sure to delete the database.
func TestForceRefusesASmallerVolumeOfADatabase(t *testing.T) {
	forced := func(spec string) Files {
		database := Object{
			APIVersion: "postgresql.cnpg.io/v1",
			Kind:       "Cluster",
			Name:       "db",
			Namespace:  "web",
			Body:       "spec: " + spec,
		}
		return FluxApps{Spec: "prune: true, force: true", Manifests: database.YAML()}.Files()
	}
	smaller := "{size: " + Changed("1Ti", "100Gi") + "}"

	RunCases(t, []Case{
		{
			Name:         "refuses smaller storage",
			Files:        forced("{instances: " + Changed("3", "2") + ", storage: " + smaller + "}"),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "(?s)spec.storage.size.*# portcullis:ignore DataLoss REASON",
		},
		{
			Name:         "refuses smaller storage for the WAL",
			Files:        forced("{storage: {size: 1Gi}, walStorage: " + smaller + "}"),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses a smaller request in a claim's template",
			Files: forced(
				"{storage: {pvcTemplate: {resources: {requests: {storage: " + Changed("2Gi", "1Gi") + "}}}}}"),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:        "accepts it with the comment that the error prints",
			Files:       forced("{storage: " + smaller + "}" + Added(" # portcullis:ignore DataLoss restored later")),
			WantNoMatch: anyErrorOrWarning,
		},
		{
			Name:         "warns of the same size in another unit",
			Files:        forced("{storage: {size: " + Changed("1024Mi", "1Gi") + "}}"),
			WantFindings: []string{"warning DataLoss"},
		},
		{
			Name: "warns of less memory",
			Files: forced(
				"{storage: {size: 1Gi}, resources: {requests: {memory: " + Changed("2Gi", "1Gi") + "}}}"),
			WantFindings: []string{"warning DataLoss"},
		},
	})
}
