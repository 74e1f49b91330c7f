package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A cluster whose own source follows a feature branch no longer gets what is merged.
func TestAFluxSourceThatMovesToAFeatureBranchGetsAWarning(t *testing.T) {
	changeRef := func(before, after string) Files {
		files := FluxApps{Spec: "prune: true"}.Files()
		return files.With(Files{
			"clusters/prod/sync.yaml": strings.Replace(
				files["clusters/prod/sync.yaml"],
				"branch: main",
				Changed(before, after),
				1,
			),
		})
	}
	fluxInstance := Object{
		APIVersion: "fluxcd.controlplane.io/v1",
		Kind:       "FluxInstance",
		Name:       "flux",
		Namespace:  "flux-system",
		Body: "spec: {distribution: {version: 2.x, registry: ghcr.io/fluxcd}, sync: {kind: GitRepository, " +
			"url: 'https://git.example.com/fleet.git', path: clusters/prod, ref: " +
			Changed("refs/heads/main", "refs/heads/basket") + "}}",
	}.YAML()
	vendorSource := Object{
		APIVersion: "source.toolkit.fluxcd.io/v1",
		Kind:       "GitRepository",
		Name:       "vendor",
		Namespace:  "web",
		Body: "spec: {interval: 1m, url: 'https://git.example.com/vendor.git', ref: {branch: " +
			Changed("main", "feature/basket") + "}}",
	}.YAML()

	RunCases(t, []Case{
		{
			Name:         "warns of a move to a feature branch",
			Files:        changeRef("branch: main", "branch: feature/basket"),
			WantFindings: []string{"warning SourceLeavesBranch"},
		},
		{
			Name:         "warns of a branch given by its full name",
			Files:        changeRef("branch: main", "name: refs/heads/basket"),
			WantFindings: []string{"warning SourceLeavesBranch"},
		},
		{
			Name:         "warns of a move between feature branches",
			Files:        changeRef("branch: feature/till", "branch: feature/basket"),
			WantFindings: []string{"warning SourceLeavesBranch"},
		},
		{
			Name:  "accepts a return to main",
			Files: changeRef("branch: feature/basket", "branch: main"),
		},
		{
			Name:  "accepts a return to what may be the default branch",
			Files: changeRef("branch: feature/basket", "branch: trunk"),
		},
		{
			Name:  "accepts a tag",
			Files: changeRef("branch: main", "tag: stable"),
		},
		{
			Name:  "accepts a version range",
			Files: changeRef("branch: main", "semver: 1.x"),
		},
		{
			Name:  "accepts a pinned commit on a branch",
			Files: changeRef("branch: main", "branch: basket, commit: 363a6a8fe6a7f13e05d34c163b0ef02a777da20a"),
		},
		{
			Name:  "accepts a feature branch of another repository",
			Files: FluxApps{Spec: "prune: true", Manifests: vendorSource}.Files(),
		},
		{
			Name: "accepts a new cluster on a feature branch",
			Files: FluxApps{Spec: "prune: true"}.Files().With(Files{
				"clusters/test/sync.yaml": Added(strings.Replace(FluxBootstrap("test"), "main", "feature/basket", 1)),
			}),
		},
		{
			Name:         "warns once of a FluxInstance that moves to a feature branch",
			Files:        Files{"clusters/prod/flux.yaml": fluxInstance},
			WantFindings: []string{"warning SourceLeavesBranch"},
			WantOutput:   "FluxInstance flux-system/flux: spec.sync.ref",
		},
	})
}

// In Argo CD, the rule holds only for the root Application.
func TestARootApplicationThatMovesToAFeatureBranchGetsAWarning(t *testing.T) {
	changeRootRevision := func(before, after string) Files {
		return Files{
			"root.yaml": Application{
				Name:   "root",
				Path:   "apps",
				Source: "targetRevision: " + Changed(before, after),
				Spec:   AutomatedPrune,
			}.YAML(),
			"apps/all.yaml": EmptyConfigMap("web"),
		}
	}

	RunCases(t, []Case{
		{
			Name:         "warns of a move to a feature branch",
			Files:        changeRootRevision("HEAD", "feature/basket"),
			WantFindings: []string{"warning SourceLeavesBranch"},
		},
		{
			Name: "warns of the move of a root that applies itself",
			Files: Files{
				"apps/root.yaml": Application{
					Name:   "root",
					Path:   "apps",
					Source: "targetRevision: " + Changed("main", "basket"),
					Spec:   AutomatedPrune,
				}.YAML(),
				"apps/all.yaml": EmptyConfigMap("web"),
			},
			WantFindings: []string{"warning SourceLeavesBranch"},
		},
		{
			Name:  "accepts a return to HEAD",
			Files: changeRootRevision("feature/basket", "HEAD"),
		},
		{
			Name:         "does not take a version for a branch",
			Files:        changeRootRevision("main", "v1.2.0"),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
		},
		{
			Name:         "does not take a commit for a branch",
			Files:        changeRootRevision("main", "363a6a8"),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
		},
		{
			Name: "accepts a feature branch below the root",
			Files: Files{
				"root.yaml": pruningRootApplication("apps"),
				"apps/web.yaml": Application{
					Name:   "web",
					Path:   "web",
					Source: "targetRevision: " + Changed("main", "feature/basket"),
					Spec:   AutomatedPrune,
				}.YAML(),
				"web/all.yaml": EmptyConfigMap("web"),
			},
		},
	})
}
