package changes_test

import (
	"regexp"
	"testing"

	. "github.com/onsi/gomega"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The folder clusters/prod is bootstrapped and applies a claim. Each case adds something else that points at it.
func TestABootstrappedFolderStaysAClusterWhenAnotherPointsAtIt(t *testing.T) {
	appliesCluster := func(name string) string { return pruningKustomization("to-"+name, "./clusters/"+name) }
	clusterOfClaim := regexp.MustCompile(`# Cluster: (.*)\n(?:#.*\n)*apiVersion: v1\nkind: PersistentVolumeClaim`)

	tests := []struct {
		name         string
		files        Files
		wantClaimIn  []string
		wantExitCode int
	}{
		{
			name:        "a copy of the bootstrap that sorts first gets the claim too",
			files:       Files{"clusters/dev/flux-system/gotk-sync.yaml": FluxBootstrap("prod")},
			wantClaimIn: []string{"clusters/dev", "clusters/prod"},
		},
		{
			name: "a copy with its own Kustomization db does not get the claim",
			files: Files{
				"clusters/stage/flux-system/gotk-sync.yaml":     FluxBootstrap("prod"),
				"clusters/stage/flux-system/kustomization.yaml": "resources: [gotk-sync.yaml]\n",
				"clusters/stage/db.yaml":                        pruningKustomization("db", "./other"),
				"other/a.yaml":                                  EmptyConfigMap("a"),
			},
			wantClaimIn: []string{"clusters/prod"},
		},
		{
			name: "a bootstrap of the folder above gets the claim too, " +
				"and fails on the duplicate GitRepository",
			files:        Files{"clusters/sync.yaml": FluxBootstrap("")},
			wantClaimIn:  []string{"clusters", "clusters/prod"},
			wantExitCode: 1,
		},
		{
			name:        "a hub that applies the folder gets the claim too",
			files:       Files{"clusters/hub/sync.yaml": FluxBootstrap("hub") + appliesCluster("prod")},
			wantClaimIn: []string{"clusters/hub", "clusters/prod"},
		},
		{
			name: "every cluster of a chain gets the claim",
			files: Files{
				"clusters/a/sync.yaml": FluxBootstrap("a") + appliesCluster("b"),
				"clusters/b/sync.yaml": FluxBootstrap("b") + appliesCluster("prod"),
			},
			wantClaimIn: []string{"clusters/a", "clusters/b", "clusters/prod"},
		},
		{
			name: "two clusters that apply each other both get the claim",
			files: Files{
				"clusters/hub/sync.yaml": FluxBootstrap("hub") + appliesCluster("prod"),
				"clusters/prod/hub.yaml": appliesCluster("hub"),
			},
			wantClaimIn: []string{"clusters/hub", "clusters/prod"},
		},
		{
			name: "a declared cluster is not found again",
			files: Files{
				"clusters/hub/sync.yaml": FluxBootstrap("hub") + appliesCluster("prod"),
				".portcullis.yaml":       "version: 1\nclusters: [{name: live, paths: [clusters/prod]}]\n",
			},
			wantClaimIn: []string{"clusters/hub", "live"},
		},
		{
			name: "a shared folder without a bootstrap is no cluster",
			files: Files{
				"clusters/prod/flux-system/gotk-sync.yaml": "", // Leaves the file out.
				"clusters/prod/self.yaml":                  pruningKustomization("shared", "./clusters/prod"),
				"clusters/hub/sync.yaml": FluxBootstrap("hub") +
					pruningKustomization("shared", "./clusters/prod"),
			},
			wantClaimIn: []string{"clusters/hub"},
		},
		{
			name: "a base whose path an overlay patches is no cluster",
			files: Files{
				"clusters/prod/kustomization.yaml": "resources: [flux-system/gotk-sync.yaml, db.yaml]\n",
				"clusters/eu/kustomization.yaml": `resources: [../prod]
patches:
- target: {kind: Kustomization, name: flux-system}
` + "  patch: '- {op: replace, path: /spec/path, value: ./clusters/eu}'\n",
			},
			wantClaimIn: []string{"clusters/eu"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			g := NewWithT(t)

			output, exitCode := runWithoutBase(t, prodClusterApplying(pgClaim()).With(tt.files), "build", ".")

			var clusters []string
			for _, match := range clusterOfClaim.FindAllStringSubmatch(output, -1) {
				clusters = append(clusters, match[1])
			}
			g.Expect(clusters).To(ConsistOf(tt.wantClaimIn), output)
			g.Expect(exitCode).To(Equal(tt.wantExitCode), output)
		})
	}
}

// A copy of prod's bootstrap file, or a hub that applies prod's folder, neither causes nor hides a loss in prod.
func TestACopyOfABootstrapFileDoesNotAffectTheLossesOfItsCluster(t *testing.T) {
	const remote = "prune: true, kubeConfig: {secretRef: {name: prod}}"
	stageWithCopy := Files{
		"clusters/stage/flux-system/gotk-sync.yaml": FluxBootstrap("prod"),
		"clusters/stage/db.yaml":                    pruningKustomization("db", "./other"),
		"other/a.yaml":                              EmptyConfigMap("a"),
	}
	copyRemoved := Files{"install/sync.yaml": Removed(FluxBootstrap("prod"))}
	copyCorrected := Files{
		"clusters/stage/flux-system/gotk-sync.yaml": Changed(FluxBootstrap("prod"), FluxBootstrap("stage")),
	}
	originalRemoved := Files{"clusters/prod/flux-system/gotk-sync.yaml": Removed(FluxBootstrap("prod"))}
	hub := Files{
		"clusters/hub/sync.yaml": FluxBootstrap("hub") +
			Kustomization{Name: "prod", Path: "./clusters/prod", Spec: remote}.YAML(),
	}

	RunCases(t, []Case{
		{
			Name:  "accepts adding the copy",
			Files: prodClusterApplying(pgClaim()).With(allAdded(stageWithCopy)),
		},
		{
			Name:         "refuses to remove a claim while the copy stays",
			Files:        prodClusterApplying(Removed(pgClaim())).With(stageWithCopy),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `error: .*web/pg is deleted`,
		},
		{
			Name:  "accepts removing the copy",
			Files: prodClusterApplying(pgClaim()).With(copyRemoved),
		},
		{
			Name:  "accepts pointing the copy at its own folder",
			Files: prodClusterApplying(pgClaim()).With(copyCorrected),
		},
		{
			Name:         "blames the removed claim, and not the removed copy",
			Files:        prodClusterApplying(Removed(pgClaim())).With(copyRemoved),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `error: .*web/pg is deleted.*it is removed`,
			WantNoMatch:  "prunes itself",
		},
		{
			Name:         "blames the removed claim, and not the corrected copy",
			Files:        prodClusterApplying(Removed(pgClaim())).With(copyCorrected),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `error: .*web/pg is deleted.*it is removed`,
			WantNoMatch:  "prunes itself",
		},
		{
			Name:         "refuses to remove the original while the copy stays",
			Files:        prodClusterApplying(pgClaim()).With(stageWithCopy).With(originalRemoved),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error DataLoss"},
			WantMatch:    `error: .*web/pg is deleted.*prunes itself`,
		},
		{
			Name:         "refuses to remove both the original and the copy",
			Files:        prodClusterApplying(pgClaim()).With(copyRemoved).With(originalRemoved),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error DataLoss", "warning ReferenceMissing"},
			WantMatch:    `error: .*web/pg is deleted.*prunes itself`,
		},
		{
			Name:  "accepts a new object in a folder that a hub applies",
			Files: prodClusterApplying(pgClaim() + Added(EmptyConfigMap("a"))).With(hub),
		},
		{
			Name:         "refuses to remove a claim that a hub applies",
			Files:        prodClusterApplying(Removed(pgClaim())).With(hub),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `error: .*web/pg is deleted`,
		},
	})
}
