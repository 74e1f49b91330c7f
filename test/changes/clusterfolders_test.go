package changes_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Flux is installed from outside the repository. It cannot apply clusters/edge as a whole, because the overlay
// includes another part of that folder.
func TestAClusterFolderThatIncludesAPartTwiceStartsAtItsOverlay(t *testing.T) {
	const overlay = "clusters/edge/overlays/public/kustomization.yaml"
	base := Files{
		"clusters/edge/base/kustomization.yaml": "resources: [namespace.yaml]",
		"clusters/edge/base/namespace.yaml":     Namespace("web"),
	}
	layouts := map[string]Files{
		"a base": base.With(Files{overlay: "resources: [../../base, db.yaml]"}),
		"a base behind a folder outside the cluster": base.With(Files{
			overlay:                     "resources: [../../../../common, db.yaml]",
			"common/kustomization.yaml": "resources: [../clusters/edge/base]",
		}),
		"a base that two overlays share": base.With(Files{
			overlay: "resources: [../../base, db.yaml]",
			"clusters/edge/overlays/private/kustomization.yaml": "resources: [../../base, cache.yaml]",
			"clusters/edge/overlays/private/cache.yaml":         pruningKustomization("cache", "./cache"),
			"cache/all.yaml": ConfigMap{Name: "cache", Namespace: "web"}.YAML(),
		}),
		"a component": {
			overlay: "{resources: [db.yaml], components: [../../namespaces]}",
			"clusters/edge/namespaces/kustomization.yaml": "{apiVersion: kustomize.config.k8s.io/v1alpha1, " +
				"kind: Component, resources: [web.yaml]}",
			"clusters/edge/namespaces/web.yaml": Namespace("web"),
		},
		"a file": {
			overlay:                        "resources: [../../namespace.yaml, db.yaml]",
			"clusters/edge/namespace.yaml": Namespace("web"),
		},
	}

	for name, layout := range layouts {
		applying := func(kustomization, manifests string) Files {
			return layout.With(Files{
				"clusters/edge/overlays/public/db.yaml": kustomization,
				"db/all.yaml":                           ConfigMap{Namespace: "web"}.YAML() + manifests,
			})
		}
		db := pruningKustomization("db", "./db")
		editedDB := Kustomization{Name: "db", Path: "./db", Spec: "prune: true" + Added(", wait: true")}.YAML()

		t.Run(name, func(t *testing.T) {
			RunCases(t, []Case{
				{Name: "accepts an edit of the overlay", Files: applying(editedDB, pgClaim())},
				{
					Name:         "refuses to prune a claim",
					Files:        applying(db, Removed(pgClaim())),
					WantExitCode: 1,
					WantFindings: []string{"error DataLoss"},
				},
				{
					Name:         "refuses to break the overlay",
					Files:        applying(db+Added(db), pgClaim()),
					WantExitCode: 1,
					WantFindings: []string{"error ManifestInvalid"},
				},
			})
		})
	}
}

// Whether the whole folder builds depends on the change, but the root that Flux has does not.
func TestAChangedGuessDoesNotMoveTheRoot(t *testing.T) {
	cluster := func(overlay string) Files {
		return Files{
			"clusters/edge/base/kustomization.yaml":            "resources: [claim.yaml]",
			"clusters/edge/base/claim.yaml":                    pgClaim(),
			"clusters/edge/overlays/public/kustomization.yaml": "resources: [" + overlay + "db.yaml, namespace.yaml]",
			"clusters/edge/overlays/public/db.yaml":            pruningKustomization("db", "./db"),
			"clusters/edge/overlays/public/namespace.yaml":     Namespace("web"),
			"db/all.yaml": ConfigMap{Namespace: "web"}.YAML(),
		}
	}

	RunCases(t, []Case{
		{
			Name:         "the overlay drops a base with a claim",
			Files:        cluster(Removed("../../base, ")),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantNoMatch:  `spec\.path`,
		},
		{
			Name: "the overlay drops a base without data",
			Files: cluster(Removed("../../base, ")).With(Files{
				"clusters/edge/base/claim.yaml": ConfigMap{Name: "old", Namespace: "web"}.YAML(),
			}),
		},
		{
			Name:         "the overlay gains a base that the folder has",
			Files:        cluster(Added("../../base, ")),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
		},
	})
}

// The subfolders of clusters/edge are independent in the base, so Flux applies the whole folder.
func TestAChangeThatBreaksAGuessedClusterFolderIsAnError(t *testing.T) {
	cluster := Files{
		"clusters/edge/apps/kustomization.yaml":  "resources: [db.yaml]",
		"clusters/edge/apps/db.yaml":             pruningKustomization("db", "./db"),
		"clusters/edge/infra/kustomization.yaml": "resources: [namespace.yaml]",
		"clusters/edge/infra/namespace.yaml":     Namespace("web"),
		"db/all.yaml":                            pgClaim(),
	}
	edits := map[string]Files{
		"a second copy of an object": {"clusters/edge/copy.yaml": Added(Namespace("web"))},
		"one subfolder includes the other": {
			"clusters/edge/apps/kustomization.yaml": "resources: [db.yaml" + Added(", ../infra") + "]",
		},
		"a new overlay includes a subfolder": {
			"clusters/edge/extra/kustomization.yaml": Added("resources: [../apps]"),
		},
		"a missing file": {
			"clusters/edge/infra/kustomization.yaml": "resources: [namespace.yaml" + Added(", missing.yaml") + "]",
		},
	}

	for name, edit := range edits {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			Case{Files: cluster.With(edit), WantExitCode: 1, WantFindings: []string{"error ManifestInvalid"}}.Check(t)
		})
	}
}
