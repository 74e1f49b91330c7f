package build

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

func TestBuildFindsWhatFluxAndArgoCDApply(t *testing.T) {
	type tree = map[string]string
	const helmRelease = base // Sets spec.values.replicas on line 10.
	asTemplate := strings.NewReplacer("\n", "\n    ", "replicas: 1", "replicas: << inputs.count >>")

	const otherURL = "https://example.com/acme/other"
	otherRepository := repositoryOf(tree{
		"apps/kustomization.yaml": "resources: [web.yaml]\n",
		"apps/web.yaml":           helmRelease,
		"out/kustomization.yaml":  "resources: [../../../secret.yaml]",
	})

	tests := []struct {
		name  string
		files tree
		want  string // See describeResult.
	}{
		{
			name:  "reports a path that does not exist",
			files: withFluxCluster(nil),
			want:  "error clusters/a/apps.yaml:7",
		},
		{
			name:  "skips a path in an empty submodule",
			files: withFluxCluster(tree{".gitmodules": "[submodule \"a\"]\npath = apps"}),
			want:  "unchecked clusters/a/apps.yaml:7",
		},
		{
			name:  "reports an unknown field in a kustomization file",
			files: withFluxCluster(tree{"apps/kustomization.yaml": "namespace: a\nresorces: []"}),
			want:  "error apps/kustomization.yaml:2",
		},
		{
			name:  "reports a duplicate key",
			files: withFluxCluster(tree{"apps/web.yaml": helmRelease + "    replicas: 2\n"}),
			want:  "error apps/web.yaml:16",
		},
		{
			name: "leaves out an overlay that .sourceignore excludes",
			files: withFluxCluster(tree{
				"apps/web.yaml":               helmRelease,
				"apps/old/web.yaml":           helmRelease,
				"apps/old/kustomization.yaml": "resources: [web.yaml]\n",
				"apps/.sourceignore":          "old",
			}),
			want: "apps/web.yaml:10 in clusters/a by Kustomization flux-system/apps",
		},
		{
			name: "reports a needed file that .sourceignore excludes",
			files: withFluxCluster(tree{
				"apps/web.yaml":           helmRelease,
				"apps/kustomization.yaml": "resources: [web.yaml]\n",
				".sourceignore":           "web.yaml",
			}),
			want: "apps/web.yaml:10 in clusters/a by Kustomization flux-system/apps; error clusters/a/apps.yaml:7",
		},
		{
			name: "leaves out a folder that spec.ignore excludes",
			files: withFluxCluster(tree{
				"clusters/a/sync.yaml": strings.Replace(syncOf("a"), "{url:", "{ignore: old/, url:", 1),
				"apps/web.yaml":        helmRelease,
				"apps/old/web.yaml":    helmRelease,
			}),
			want: "apps/web.yaml:10 in clusters/a by Kustomization flux-system/apps",
		},
		{
			name: "follows a variable to a folder that looks like a root",
			files: withFluxCluster(tree{
				"clusters/a/apps.yaml": fluxKustomizationOf("mid", "./${DIR}"),
				"a/apps.yaml":          apps,
				"clusters/a/sync.yaml": syncOf("a") + "  postBuild: {substitute: {DIR: a}}\n",
				"apps/web.yaml":        helmRelease,
			}),
			want: "apps/web.yaml:10 in clusters/a by Kustomization flux-system/apps",
		},
		{
			name: "follows a GitRepository to another repository",
			files: withFluxCluster(tree{
				"clusters/a/apps.yaml": strings.Replace(apps, "name: flux-system", "name: other", 1) + `---
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: other}
spec: {url: '` + otherURL + `'}
`,
			}),
			want: otherURL + "//apps/web.yaml:10 in clusters/a by Kustomization flux-system/apps",
		},
		{
			name: "starts at the sync path of a FluxInstance",
			files: tree{
				"clusters/a/apps.yaml": apps,
				"apps/web.yaml":        helmRelease,
				"z.yaml": `
apiVersion: fluxcd.controlplane.io/v1
kind: FluxInstance
metadata: {name: flux}
spec: {sync: {kind: GitRepository, url: 'https://github.com/acme/fleet', ref: refs/heads/main, path: clusters/a}}
`,
			},
			want: "apps/web.yaml:10 in clusters/a by Kustomization flux-system/apps",
		},
		{
			name: "expands the template of a ResourceSet",
			files: tree{"set.yaml": `
apiVersion: fluxcd.controlplane.io/v1
kind: ResourceSet
metadata: {name: set}
spec:
  inputs: [{count: 2}]
  resourcesTemplate: |` + asTemplate.Replace(helmRelease)},
			want: "set.yaml:16 by ResourceSet set",
		},
		{
			name:  "reads a remote base",
			files: tree{"a/kustomization.yaml": "namespace: a\nresources: ['" + otherURL + "//apps?ref=main']"},
			want:  otherURL + "//apps/web.yaml?ref=main:10 in a by a",
		},
		{
			name:  "reports a remote base that does not exist",
			files: tree{"a/kustomization.yaml": "resources: ['" + otherURL + "//typo']"},
			want:  "error a/kustomization.yaml:1",
		},
		{
			name: "reports a remote base that reaches outside its repository",
			files: tree{
				"a/kustomization.yaml": "resources: ['" + otherURL + "//out']",
				"secret.yaml":          helmRelease,
			},
			want: "error " + otherURL + "//out/kustomization.yaml:1",
		},
		{
			name: "builds a base on its own if an Application applies it",
			files: tree{
				"app.yaml":             argoApplication("path: a"),
				"a/kustomization.yaml": "resources: [web.yaml]\n",
				"a/web.yaml":           helmRelease,
				"b/kustomization.yaml": "resources: [../a]",
			},
			want: "a/web.yaml:10 by Application app; a/web.yaml:10 in b by b",
		},
		{
			name: "skips Jsonnet, and does not mention excluded files",
			files: tree{
				"app.yaml":             argoApplication("path: a, directory: {recurse: true, exclude: '{old/*,x}'}"),
				"a/b/c.jsonnet":        "",
				"a/old/deep/c.jsonnet": "",
			},
			want: "unchecked a/b/c.jsonnet:1",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			options := optionsOf(tt.files)
			options.Repositories.Others = []remote.Checkout{{Files: otherRepository, URLs: []string{otherURL}}}

			result, err := Build(t.Context(), repositoryOf(tt.files), []string{"."}, options)
			if err != nil {
				t.Fatalf("building the repository: %v", err)
			}

			if got := describeResult(result); got != tt.want {
				t.Errorf("result = %q, want %q\nskipped: %v\nproblems: %v",
					got, tt.want, result.Skipped, result.Problems)
			}
		})
	}
}

// describeResult lists "FILE:LINE [in CLUSTER] by APPLIER" for the replicas of each HelmRelease,
// then "unchecked FILE:LINE" for each skipped build and "error FILE:LINE" for each problem.
func describeResult(result *Result) string {
	var parts []string
	for _, found := range result.Resources {
		if found.Object["kind"] != "HelmRelease" {
			continue
		}
		at := found.positionAt("spec", "values", "replicas")
		place := fmt.Sprintf("%s:%d", at.File, at.Line)
		if found.Cluster != "" {
			place += " in " + found.Cluster
		}
		parts = append(parts, place+" by "+found.BuiltBy)
	}
	for _, skipped := range result.Skipped {
		parts = append(parts, fmt.Sprintf("unchecked %s:%d", skipped.File, skipped.Line))
	}
	for _, problem := range result.Problems {
		parts = append(parts, fmt.Sprintf("error %s:%d", problem.File, problem.Line))
	}

	return strings.Join(parts, "; ")
}

// withFluxCluster adds the cluster "a", whose apps.yaml names the path ./apps on line 7. The given files win.
func withFluxCluster(files map[string]string) map[string]string {
	all := map[string]string{"clusters/a/sync.yaml": syncOf("a"), "clusters/a/apps.yaml": apps}
	maps.Copy(all, files)

	return all
}

// fluxKustomizationOf returns a Flux Kustomization that applies a path of this repository.
func fluxKustomizationOf(name, path string) string {
	return strings.NewReplacer("name: apps", "name: "+name, "./apps", path).Replace(apps)
}

// argoApplication returns the Application "app" for this repository, with further fields of spec.source.
func argoApplication(source string) string {
	return `
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: app}
spec:
  source: {repoURL: 'https://github.com/acme/fleet', ` + source + `}
`
}
