package build

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// syncOf is what flux bootstrap writes into a cluster's folder.
func syncOf(cluster string) string {
	return `
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: flux-system, namespace: flux-system}
spec: {url: "ssh://git@github.com/acme/fleet"}
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: flux-system, namespace: flux-system}
spec:
  path: ./clusters/` + cluster + `
  sourceRef: {kind: GitRepository, name: flux-system}
`
}

const apps = `
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: apps
  namespace: flux-system
spec:
  path: ./apps
  sourceRef:
    kind: GitRepository
    name: flux-system
`

const release = `
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: web
spec:
  values:
`

func TestAFluxKustomizationIsFollowedOutOfItsFolder(t *testing.T) {
	result := buildOf(t, map[string]string{
		"clusters/production/flux-system/sync.yaml": syncOf("production"),
		"clusters/production/apps.yaml": apps + `
  targetNamespace: web
  namePrefix: acme-
  commonMetadata:
    labels: {team: web}
  images: [{name: nginx, newTag: "2"}]
  components: [../components/extra, ../components/absent]
  ignoreMissingComponents: true
  patches:
    - target: {kind: HelmRelease}
      patch: |
        - op: add
          path: /spec/values/added
          value: true
`,
		"apps/web/release.yaml": release + "    replicas: 2\n",
		"apps/pod.yaml":         "apiVersion: v1\nkind: Pod\nmetadata: {name: pod}\nspec: {containers: [{name: a, image: nginx:1}]}\n",
		"components/extra/kustomization.yaml": `
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [extra.yaml]
`,
		"components/extra/extra.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: extra}\n",
	}, "clusters")
	web := named(t, result, "HelmRelease", "acme-web")
	if diff := cmp.Diff(map[string]any{
		"name": "acme-web", "namespace": "web", "labels": map[string]any{"team": "web"},
	}, web.Object["metadata"]); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	if web.BuiltBy != "Kustomization flux-system/apps" || web.Cluster != "production" {
		t.Errorf("built by %q in %q", web.BuiltBy, web.Cluster)
	}
	want := Position{File: "clusters/production/apps.yaml", Line: 24, Column: 11}
	if got, _ := web.Position(values.Path{"spec", "values", "added"}); got != want {
		t.Errorf("the patched value is at %v, want %v", got, want)
	}
	pod := named(t, result, "Pod", "acme-pod")
	if got := findStringPaths(pod.Object, func(s string) bool { return s == "nginx:2" }); len(got) != 1 {
		t.Errorf("the image was not changed: %v", pod.Object)
	}
	named(t, result, "ConfigMap", "acme-extra")
	if len(result.Skipped)+len(result.Problems) > 0 {
		t.Errorf("skipped %v, problems %v", result.Skipped, result.Problems)
	}
}

func TestEachClusterGetsItsOwnVariables(t *testing.T) {
	settings := func(domain string) string {
		return "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings, namespace: flux-system}\ndata: {DOMAIN: " + domain + "}\n"
	}
	postBuild := "  postBuild: {substituteFrom: [{kind: ConfigMap, name: settings}]}\n"
	result := buildOf(t, map[string]string{
		"clusters/production/sync.yaml":     syncOf("production"),
		"clusters/production/apps.yaml":     apps + postBuild,
		"clusters/production/settings.yaml": settings("example.com"),
		"clusters/staging/sync.yaml":        syncOf("staging"),
		"clusters/staging/apps.yaml":        apps + postBuild,
		"clusters/staging/settings.yaml":    settings("example.org"),
		"apps/release.yaml":                 release + "    host: web.${DOMAIN}\n",
	}, "clusters")
	got := map[string]any{}
	for _, r := range result.Resources {
		if r.Object["kind"] == "HelmRelease" {
			got[r.Cluster] = values.At(r.Object, "spec", "values", "host")
		}
	}
	if diff := cmp.Diff(map[string]any{"production": "web.example.com", "staging": "web.example.org"}, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestAConfigMapMayBeBuiltAfterItsVariablesAreNeeded(t *testing.T) {
	result := buildOf(t, map[string]string{
		"clusters/a/sync.yaml":  syncOf("a"),
		"clusters/a/apps.yaml":  apps + "  postBuild: {substituteFrom: [{kind: ConfigMap, name: settings}]}\n",
		"clusters/a/later.yaml": strings.NewReplacer("name: apps", "name: later", "./apps", "./later").Replace(apps),
		"apps/release.yaml":     release + "    host: ${DOMAIN}\n",
		"later/kustomization.yaml": `
namespace: flux-system
generatorOptions: {disableNameSuffixHash: true}
configMapGenerator:
  - name: settings
    literals: [DOMAIN=example.com]
`,
	}, "clusters")
	web := named(t, result, "HelmRelease", "web")
	if got := values.At(web.Object, "spec", "values", "host"); got != "example.com" {
		t.Errorf("host is %v", got)
	}
}

func TestAFluxKustomizationMayPatchItself(t *testing.T) {
	result := buildOf(t, map[string]string{
		"clusters/a/flux-system/sync.yaml": syncOf("a"),
		"clusters/a/flux-system/kustomization.yaml": `
resources: [sync.yaml]
patches:
  - patch: |
      apiVersion: kustomize.toolkit.fluxcd.io/v1
      kind: Kustomization
      metadata: {name: flux-system, namespace: flux-system}
      spec: {postBuild: {substitute: {A: a}}}
`,
		"clusters/a/release.yaml": release + "    a: ${A}\n",
	}, "clusters")
	if got := values.At(named(t, result, "HelmRelease", "web").Object, "spec", "values", "a"); got != "a" {
		t.Errorf("it became %v", got)
	}
}

func TestOnlyFoldersOfThisRepositoryAreBuilt(t *testing.T) {
	for name, c := range map[string]struct {
		source, path string
		built        bool
	}{
		"this repository over HTTPS":              {"url: https://github.com/ACME/fleet.git", "./apps", true},
		"a fork with the same folder":             {"url: https://github.com/me/fleet", "./apps", false},
		"another repository":                      {"url: https://github.com/acme/other", "./deploy", false},
		"the root of another repository":          {"url: https://github.com/acme/other", "./", false},
		"a path that Flux keeps in the source":    {"url: https://github.com/acme/fleet", "../../apps", true},
		"a folder that this repository has not":   {"url: https://github.com/acme/fleet", "./absent", false},
		"a path that starts at the root by slash": {"url: https://github.com/acme/fleet", "/apps", true},
	} {
		t.Run(name, func(t *testing.T) {
			result := buildOf(t, map[string]string{
				"clusters/a/apps.yaml": strings.NewReplacer("name: flux-system", "name: source", "./apps", c.path).Replace(apps) +
					"---\napiVersion: source.toolkit.fluxcd.io/v1\nkind: GitRepository\nmetadata: {name: source, namespace: flux-system}\nspec:\n  " + c.source + "\n",
				"apps/release.yaml": release + "    a: 1\n",
			}, "clusters")
			if built := len(result.Resources) > 2; built != c.built || built == (len(result.Skipped)+len(result.Problems) > 0) {
				t.Errorf("%d resources, skipped %v", len(result.Resources), result.Skipped)
			}
			for _, s := range result.Skipped {
				if s.File != "clusters/a/apps.yaml" || s.Line != 7 || s.Name != "Kustomization flux-system/apps" {
					t.Errorf("skipped %v", s)
				}
			}
		})
	}
}

func TestAnArtifactOfCopiedFoldersIsFollowed(t *testing.T) {
	for name, c := range map[string]struct{ from, to, path string }{
		"the content of a folder": {"@repo/deploy/apps/**", "@artifact/", "./web"},
		"below another folder":    {"@repo/deploy/apps/**", "@artifact/x/", "./x/web"},
		"with a slash":            {"@repo/deploy/apps/web/", "@artifact/y/", "./y"},
		"a slash keeps the name":  {"@repo/deploy/apps/", "@artifact/", "apps/web"},
		"the folder itself":       {"@repo/deploy/apps", "@artifact/", "apps/web"},
	} {
		t.Run(name, func(t *testing.T) {
			result := buildOf(t, map[string]string{
				"clusters/a/sync.yaml": syncOf("a"),
				"clusters/a/apps.yaml": strings.NewReplacer("GitRepository", "ExternalArtifact", "name: flux-system", "name: copied", "./apps", c.path).Replace(apps),
				"clusters/a/generator.yaml": `
apiVersion: source.extensions.fluxcd.io/v1beta1
kind: ArtifactGenerator
metadata: {name: any, namespace: flux-system}
spec:
  sources: [{alias: repo, kind: GitRepository, name: flux-system}]
  artifacts:
    - name: copied
      copy: [{from: "` + c.from + `", to: "` + c.to + `"}]
`,
				"deploy/apps/web/release.yaml": release + "    a: 1\n",
			}, "clusters")
			named(t, result, "HelmRelease", "web")
		})
	}
}
