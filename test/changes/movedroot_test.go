package changes_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Flux first applies the old folder, in which the root's path changes, and then the new one.
// So both must be valid, and what the new folder lacks is pruned.
func TestMovingTheFluxRootToAnotherFolderComparesBothFolders(t *testing.T) {
	const syncFile = "clusters/prod/flux-system/gotk-sync.yaml"
	prod := prodClusterApplying(pgClaim())
	pathEdited := Files{syncFile: Changed(FluxBootstrap("prod"), FluxBootstrap("live"))}
	pathPatched := Files{
		"clusters/prod/flux-system/kustomization.yaml": "resources: [gotk-sync.yaml]\n" + Added(`patches:
- target: {kind: Kustomization, name: flux-system}
  patch: '- {op: replace, path: /spec/path, value: ./clusters/live}'
`),
	}
	declared := Files{".portcullis.yaml": "version: 1\nclusters: [{name: prod, paths: [clusters/prod]}]\n"}
	moved := prod.With(newFolderApplying("./db")).With(pathEdited)

	RunCases(t, []Case{
		{
			Name:  "accepts a new folder that applies the same claim",
			Files: moved,
		},
		{
			Name:         "refuses a new folder that lacks the claim",
			Files:        prod.With(newFolderApplying("./other")).With(pathEdited),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `error: .*web/pg is deleted`,
			WantNoMatch:  "prunes itself",
		},
		{
			Name:  "accepts the move of a declared cluster",
			Files: moved.With(declared),
		},
		{
			Name:         "refuses the move of a declared cluster away from the claim",
			Files:        prod.With(newFolderApplying("./other")).With(pathEdited).With(declared),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `error: .*web/pg is deleted`,
			WantNoMatch:  "prunes itself",
		},
		{
			Name: "refuses an invalid root in the old folder",
			Files: moved.With(Files{
				syncFile: Changed(
					FluxBootstrap("prod"),
					strings.Replace(FluxBootstrap("live"), "prune: true", "prune: 'yes'", 1),
				),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
			WantMatch:    `prod/flux-system/gotk-sync.yaml.*error: .*spec.prune`,
		},
		{
			Name: "refuses an old folder that no longer builds",
			Files: moved.With(Files{
				"clusters/prod/kustomization.yaml": Added(
					"resources: [flux-system/gotk-sync.yaml, db.yaml, gone.yaml]",
				),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
			WantMatch:    `error: .*"gone.yaml" not found`,
		},
		{
			Name:  "accepts a release that a patch completes in both folders",
			Files: moved.With(releaseCompletedByPatch()),
		},
		{
			Name: "accepts a child Kustomization with another timeout",
			Files: moved.With(Files{
				"clusters/live/db.yaml": Added(Kustomization{
					Name: "db",
					Path: "./db",
					Spec: "prune: true, timeout: 5m",
				}.YAML()),
			}),
		},
		{
			Name:  "accepts variables that keep the name of the claim",
			Files: claimNamedByVariable("pg").With(pathEdited),
		},
		{
			Name:         "refuses variables that rename the claim",
			Files:        claimNamedByVariable("other").With(pathEdited),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `error: .*web/pg is deleted.*replaced by`,
		},
		{
			Name: "refuses an old folder that drops the GitRepository",
			Files: moved.With(Files{
				syncFile: Changed(FluxBootstrap("prod"), pruningKustomization("flux-system", "./clusters/live")),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error SpecNotApplied"},
			WantMatch:    `error: .*prunes GitRepository.*SpecNotApplied`,
		},
		{
			Name:         "cannot check a move to a missing folder",
			Files:        prod.With(pathPatched),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
			WantOutput:   `"clusters/live" not found`,
		},
		{
			Name: "refuses two roots that swap their folders",
			Files: prod.With(pathEdited).With(Files{
				"clusters/live/flux-system/gotk-sync.yaml": Changed(FluxBootstrap("live"), FluxBootstrap("prod")),
				"clusters/live/db.yaml":                    pruningKustomization("db", "./other"),
				"other/all.yaml":                           Namespace("web"),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error DataLoss"},
			WantMatch:    `error: .*web/pg is deleted`,
		},
		{
			Name:  "accepts a move by a patch",
			Files: prod.With(newFolderApplying("./db")).With(pathPatched),
		},
		{
			Name:         "refuses a move by a patch away from the claim",
			Files:        prod.With(newFolderApplying("./other")).With(pathPatched),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `error: .*web/pg is deleted`,
		},
		{
			Name: "accepts renaming the root's file while a copy is removed",
			Files: prod.With(Files{
				syncFile:                  Removed(FluxBootstrap("prod")),
				"clusters/prod/sync.yaml": Added(FluxBootstrap("prod")),
				"install/sync.yaml":       Removed(FluxBootstrap("prod")),
			}),
		},
	})
}

// newFolderApplying adds clusters/live, which applies ./db (with the claim) or ./other (without it).
func newFolderApplying(path string) Files {
	return Files{
		"clusters/live/flux-system/gotk-sync.yaml": Added(FluxBootstrap("live")),
		"clusters/live/db.yaml":                    Added(pruningKustomization("db", path)),
		"other/all.yaml":                           Namespace("web"),
	}
}

// claimNamedByVariable returns a claim that the old folder names pg, and the new folder newName.
func claimNamedByVariable(newName string) Files {
	db := func(name string) string {
		return ConfigMap{Name: "settings", Namespace: "flux-system", Data: "claim: " + name}.YAML() +
			Kustomization{
				Name: "db",
				Path: "./db",
				Spec: "prune: true, postBuild: {substituteFrom: [{kind: ConfigMap, name: settings}]}",
			}.YAML()
	}
	claim := Claim{Name: "'${claim}'", Namespace: "web"}.YAML()

	return prodClusterApplying(claim).With(newFolderApplying("./db")).With(Files{
		"clusters/prod/db.yaml": db("pg"),
		"clusters/live/db.yaml": Added(db(newName)),
	})
}

// releaseCompletedByPatch gives both folders a release whose required value comes from a Kustomize patch.
func releaseCompletedByPatch() Files {
	const release = `---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: default}
spec:
  interval: 1h
  chart: {spec: {chart: ./chart, sourceRef: {kind: GitRepository, name: flux-system, namespace: flux-system}}}
`
	const kustomization = `resources: [flux-system/gotk-sync.yaml, db.yaml, web.yaml]
patches:
- target: {kind: HelmRelease}
  patch: '- {op: add, path: /spec/values, value: {host: a}}'
`

	return Files{
		"chart/Chart.yaml":                 "apiVersion: v2\nname: web\nversion: 1.0.0\n",
		"chart/templates/all.yaml":         `# {{ required "set host" .Values.host }}`,
		"clusters/prod/web.yaml":           release,
		"clusters/prod/kustomization.yaml": kustomization,
		"clusters/live/web.yaml":           Added(release),
		"clusters/live/kustomization.yaml": Added(kustomization),
	}
}
