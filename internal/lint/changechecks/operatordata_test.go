package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The MariaDB operator keeps the claims of a deleted resource, but a successor does not find them.
func TestACustomResourceThatLeavesItsVolumesBehindIsDataLoss(t *testing.T) {
	const storage = "storage: {size: 1Gi}"

	type server struct{ name, spec string }
	mariaDB := func(s server) string {
		return Object{
			APIVersion: "k8s.mariadb.com/v1alpha1",
			Kind:       "MariaDB",
			Name:       s.name,
			Namespace:  "web",
			Body:       "spec: {" + s.spec + "}",
		}.YAML()
	}

	RunCases(t, []Case{
		{
			Name: "refuses a rename",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: mariaDB(server{name: Changed("a", "b"), spec: storage}),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "MariaDB web/b replaces MariaDB web/a and starts on empty volumes",
		},
		{
			Name:         "refuses a rename in a chart",
			Files:        FluxRelease{Template: mariaDB(server{name: Changed("a", "b"), spec: storage})}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:  "accepts a rename without storage",
			Files: FluxApps{Spec: "prune: true", Manifests: mariaDB(server{name: Changed("a", "b")})}.Files(),
		},
		{
			Name: "accepts a rename without pruning",
			Files: FluxApps{
				Spec:      "prune: false",
				Manifests: mariaDB(server{name: Changed("a", "b"), spec: storage}),
			}.Files(),
		},
		{
			Name: "refuses a rename if the claims are deleted",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: mariaDB(server{
					name: Changed("a", "b"),
					spec: storage + ", retention: {whenDeleted: Delete}",
				}),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses removed storage",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: mariaDB(server{name: "a", spec: Removed(storage)}),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "no longer asks for storage",
		},
		{
			Name: "accepts larger storage",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: mariaDB(server{name: "a", spec: "storage: {size: " + Changed("1Gi", "2Gi") + "}"}),
			}.Files(),
		},
		{
			Name:  "accepts a removal without a successor",
			Files: FluxApps{Spec: "prune: true", Manifests: Removed(mariaDB(server{name: "a", spec: storage}))}.Files(),
		},
	})
}
