package changes_test

import (
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The command init writes down the clusters that validate guesses, so validate agrees with and without that file.
// The folders w/a, w/b and w/copy have the same claim: a conflict shows that two are taken to be in one cluster.
func TestInitListsTheClustersOfALayout(t *testing.T) {
	const listsApp = "resources: [app.yaml]\n"
	kustomization := func(name, dir string) string {
		return Kustomization{Name: name, Path: "./" + dir, Spec: "prune: true"}.YAML()
	}
	workloads := Files{
		"w/a/all.yaml":    pgClaim() + ConfigMap{}.YAML(),
		"w/copy/all.yaml": pgClaim() + ConfigMap{}.YAML(),
		"w/b/all.yaml":    pgClaim() + EmptyConfigMap("b") + EmptyConfigMap("c"),
	}

	tests := []struct {
		name          string
		files         Files
		wantClusters  []string // The name of each, and then its paths.
		wantConflicts int
	}{
		{
			name: "Applications in several folders are one cluster that needs no entry",
			files: Files{
				"a/app.yaml": pruningApplication("a", "w/a"),
				"b/app.yaml": pruningApplication("b", "w/b"),
			},
			wantConflicts: 1,
		},
		{
			name: "Applications in sibling overlays are one cluster",
			files: Files{
				"argo/a/app.yaml":           pruningApplication("a", "w/a"),
				"argo/a/kustomization.yaml": listsApp,
				"argo/b/app.yaml":           pruningApplication("b", "w/b"),
				"argo/b/kustomization.yaml": listsApp,
			},
			wantClusters:  []string{"argo [argo/a, argo/b]"},
			wantConflicts: 1,
		},
		{
			name: "two apps of apps are one cluster",
			files: Files{
				"argo/infra/root.yaml": pruningApplication("infra", "x"),
				"x/a.yaml":             pruningApplication("a", "w/a"),
				"argo/teams/root.yaml": pruningApplication("teams", "z"),
				"z/b.yaml":             pruningApplication("b", "w/b"),
			},
			wantClusters:  []string{"argo [argo/infra/root.yaml, argo/teams/root.yaml]"},
			wantConflicts: 1,
		},
		{
			name: "a leftover beside an app of apps is no cluster",
			files: Files{
				"boot/root.yaml": pruningApplication("root", "x"),
				"x/a.yaml":       pruningApplication("a", "w/a"),
				"old/b.yaml":     pruningApplication("b", "w/b"),
			},
			wantClusters: []string{"x [boot/root.yaml]"},
		},
		{
			name: "folders that repeat the name of an Application are separate clusters",
			files: Files{
				"eu/x/a.yaml": pruningApplication("a", "w/a"),
				"eu/y/b.yaml": pruningApplication("b", "w/b"),
				"us/x/a.yaml": pruningApplication("a", "w/a"),
			},
			wantClusters:  []string{"eu [eu/x/a.yaml, eu/y/b.yaml]", "us/x [us/x]"},
			wantConflicts: 1,
		},
		{
			name: "folders that deploy the same objects are separate clusters",
			files: Files{
				"eu/a.yaml": pruningApplication("a-eu", "w/a"),
				"us/a.yaml": pruningApplication("a-us", "w/copy"),
			},
			wantClusters: []string{"eu [eu]", "us [us]"},
		},
		{
			name: "folders named like environments are separate clusters",
			files: Files{
				"prod/a.yaml":  pruningApplication("a", "w/a"),
				"stage/b.yaml": pruningApplication("b", "w/b"),
			},
			wantClusters: []string{"prod [prod]", "stage [stage]"},
		},
		{
			name:         "a chart of Applications is a cluster",
			files:        WebChart(pruningApplication("a", "w/a")),
			wantClusters: []string{"charts/web charts/web"},
		},
		{
			name: "Flux subfolders of an environment are one cluster",
			files: Files{
				"envs/eu/x/a.yaml": kustomization("a", "w/a"),
				"envs/eu/y/b.yaml": kustomization("b", "w/b"),
			},
			wantClusters:  []string{"envs/eu [envs/eu]"},
			wantConflicts: 1,
		},
		{
			name: "Flux folders that repeat a name are separate clusters",
			files: Files{
				"eu/x/a.yaml": kustomization("a", "w/a"),
				"eu/y/b.yaml": kustomization("b", "w/b"),
				"us/x/a.yaml": kustomization("a", "w/a"),
				"us/y/b.yaml": kustomization("b", "w/b"),
			},
			wantClusters:  []string{"eu [eu]", "us [us]"},
			wantConflicts: 1,
		},
		{
			name: "Flux environments of a region are separate clusters",
			files: Files{
				"clusters/eu/prod/a.yaml":  kustomization("a-prod", "w/a"),
				"clusters/eu/stage/a.yaml": kustomization("a-stage", "w/copy"),
			},
			wantClusters: []string{"clusters/eu/prod [clusters/eu/prod]", "clusters/eu/stage [clusters/eu/stage]"},
		},
		{
			name: "Flux overlays are clusters, and their base is not",
			files: Files{
				"clusters/eu/base/app.yaml":           kustomization("a", "w/a"),
				"clusters/eu/base/kustomization.yaml": listsApp,
				"clusters/eu/00/kustomization.yaml":   "resources: [../base]\n",
				"clusters/eu/01/kustomization.yaml":   "resources: [../base]\n",
			},
			wantClusters: []string{"clusters/eu/00 [clusters/eu/00]", "clusters/eu/01 [clusters/eu/01]"},
		},
		{
			name: "Flux layers are one cluster",
			files: Files{
				"flux/live/apps/a.yaml":  kustomization("a", "w/a"),
				"flux/live/infra/b.yaml": kustomization("b", "w/c"),
				"w/c/all.yaml":           EmptyConfigMap("c"),
			},
			wantClusters: []string{"flux/live [flux/live]"},
		},
		{
			name: "dev-portal is not the name of an environment",
			files: Files{
				"argo/dev-portal/a.yaml": pruningApplication("a", "w/a"),
				"argo/shop/b.yaml":       pruningApplication("b", "w/b"),
			},
			wantConflicts: 1,
		},
		{
			name: "eu-prod and eu-stage are names of environments",
			files: Files{
				"eu-prod/a.yaml":  pruningApplication("a", "w/a"),
				"eu-stage/b.yaml": pruningApplication("b", "w/b"),
			},
			wantClusters: []string{"eu-prod [eu-prod]", "eu-stage [eu-stage]"},
		},
		{
			name: "a Kustomization that no overlay lists is no cluster",
			files: Files{
				"clusters/eu/sync.yaml":             FluxBootstrap("eu") + kustomization("apps", "apps"),
				"apps/kustomization.yaml":           listsApp,
				"apps/app.yaml":                     EmptyConfigMap("on"),
				"apps/dev-tools/app.yaml":           kustomization("a", "w/a"),
				"apps/dev-tools/kustomization.yaml": listsApp,
			},
			wantClusters: []string{"clusters/eu [clusters/eu]"},
		},
		{
			name: "a flat folder beside a bootstrapped cluster is a cluster",
			files: Files{
				"clusters/eu/sync.yaml": FluxBootstrap("eu"),
				"flux/edge/a.yaml":      kustomization("a", "w/a"),
			},
			wantClusters: []string{"clusters/eu [clusters/eu]", "flux/edge [flux/edge]"},
		},
		{
			name: "sibling folders are separate clusters if two deploy the same objects",
			files: Files{
				"flux/apps/a.yaml":  kustomization("a", "w/a"),
				"flux/infra/b.yaml": kustomization("b", "w/b"),
				"flux/edge/c.yaml":  kustomization("c", "w/copy"),
			},
			wantClusters: []string{"flux/apps [flux/apps]", "flux/edge [flux/edge]", "flux/infra [flux/infra]"},
		},
		{
			name: "one folder named like an environment makes its sibling a cluster",
			files: Files{
				"argo/eu-staging/a.yaml": pruningApplication("a", "w/a"),
				"argo/live/b.yaml":       pruningApplication("b", "w/b"),
			},
			wantClusters: []string{"argo/eu-staging [argo/eu-staging]", "argo/live [argo/live]"},
		},
		{
			name:         "a file whose comment resembles the output of build is read",
			files:        Files{"clusters/eu/eu_db_ks.yaml": "# Cluster: eu\n" + kustomization("a", "w/a")},
			wantClusters: []string{"clusters/eu [clusters/eu]"},
		},
		{
			name: "the output of build is no cluster",
			files: Files{
				"clusters/eu/sync.yaml": FluxBootstrap("eu"),
				"built/clusters_eu/flux-system_kustomization_flux-system.yaml": "# Cluster: clusters/eu\n" +
					FluxBootstrap("eu"),
			},
			wantClusters: []string{"clusters/eu [clusters/eu]"},
		},
		{
			name:         "a bootstrapped folder named docs is a cluster",
			files:        Files{"clusters/docs/sync.yaml": FluxBootstrap("docs")},
			wantClusters: []string{"clusters/docs [clusters/docs]"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			g := NewWithT(t)
			files := workloads.With(tt.files)

			config, exitCode := runWithoutBase(t, files, "init", "--dry-run")

			g.Expect(exitCode).To(Equal(cli.ExitOK), config)
			g.Expect(clustersInConfig(config)).To(Equal(tt.wantClusters), config)
			expectConflicts(t, files, tt.wantConflicts)
			expectConflicts(t, files.With(Files{".portcullis.yaml": config}), tt.wantConflicts)
		})
	}
}

// clustersInConfig returns the name and the paths of each cluster of a configuration.
func clustersInConfig(config string) []string {
	var clusters []string
	for _, match := range regexp.MustCompile(`- name: (.*)\n(?s:.*?)paths?: (.*)`).FindAllStringSubmatch(config, -1) {
		clusters = append(clusters, match[1]+" "+match[2])
	}

	return clusters
}

// expectConflicts checks how many conflicts validate reports. The layouts may have other findings too.
func expectConflicts(t *testing.T, files Files, want int) {
	t.Helper()

	output, exitCode := runWithoutBase(t, files, "validate", ".")
	if exitCode == cli.ExitFailure {
		t.Errorf("exit code = %d, want a complete check:\n%s", exitCode, output)
	}
	if got := strings.Count(output, "[OwnerConflict]"); got != want {
		t.Errorf("conflicts = %d, want %d with the configuration %q:\n%s", got, want, files[".portcullis.yaml"], output)
	}
}
