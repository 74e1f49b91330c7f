package build

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// repositoryOf makes a repository of texts.
func repositoryOf(files map[string]string) fstest.MapFS {
	out := fstest.MapFS{}
	for name, text := range files {
		out[name] = &fstest.MapFile{Data: []byte(strings.TrimPrefix(text, "\n"))}
	}
	return out
}

func optionsOf(files map[string]string) Options {
	return Options{Repositories: &remote.Resolver{Own: remote.Checkout{Files: repositoryOf(files), URLs: []string{"https://github.com/acme/fleet"}}}}
}

func buildOf(t *testing.T, files map[string]string, dirs ...string) *Result {
	t.Helper()
	result, err := Build(t.Context(), repositoryOf(files), dirs, optionsOf(files))
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// named returns the only resource of a kind and name.
func named(t *testing.T, result *Result, kind, name string) Resource {
	t.Helper()
	var found []Resource
	for _, r := range result.Resources {
		if values.StringAt(r.Object, "kind") == kind && values.StringAt(r.Object, "metadata", "name") == name {
			found = append(found, r)
		}
	}
	if len(found) != 1 {
		t.Fatalf("found %d resources %s %s; skipped %v, problems %v", len(found), kind, name, result.Skipped, result.Problems)
	}
	return found[0]
}

const base = `
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: web
spec:
  chart:
    spec:
      chart: web
  values:
    replicas: 1
    ingress:
      enabled: false
    hosts:
      - name: a
      - name: b
`

func TestAPatchedValueKeepsTheLineOfThePatch(t *testing.T) {
	result := buildOf(t, map[string]string{
		"apps/base/web.yaml":           base,
		"apps/base/kustomization.yaml": "resources: [web.yaml]\n",
		"apps/production/kustomization.yaml": `
namespace: web
resources:
  - ../base
patches:
  - path: replicas.yaml
  - target:
      kind: HelmRelease
    patch: |
      - op: add
        path: /spec/values/ingress/host
        value: web.example.com
      - op: replace
        path: /spec/values/hosts/1/name
        value: c
  - patch: |
      apiVersion: helm.toolkit.fluxcd.io/v2
      kind: HelmRelease
      metadata:
        name: web
      spec:
        values:
          ingres:
            enabled: true
`,
		"apps/production/replicas.yaml": `
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: web
spec:
  values:
    replicas: 3
`,
	}, "apps")
	web := named(t, result, "HelmRelease", "web")
	if got := values.StringAt(web.Object, "metadata", "namespace"); got != "web" {
		t.Errorf("namespace is %q", got)
	}
	if diff := cmp.Diff(map[string]any{
		"replicas": int64(3), "ingress": map[string]any{"enabled": false, "host": "web.example.com"},
		"ingres": map[string]any{"enabled": true},
		"hosts":  []any{map[string]any{"name": "a"}, map[string]any{"name": "c"}},
	}, values.At(web.Object, "spec", "values")); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	for path, want := range map[string]Position{
		"spec.values.replicas":         {File: "apps/production/replicas.yaml", Line: 7, Column: 5},
		"spec.values.ingress":          {File: "apps/base/web.yaml", Line: 11, Column: 5},
		"spec.values.ingress.enabled":  {File: "apps/base/web.yaml", Line: 12, Column: 7},
		"spec.values.ingress.host":     {File: "apps/production/kustomization.yaml", Line: 11, Column: 9},
		"spec.values.hosts.0.name":     {File: "apps/base/web.yaml", Line: 14, Column: 9},
		"spec.values.hosts.1.name":     {File: "apps/production/kustomization.yaml", Line: 14, Column: 9},
		"spec.values.ingres":           {File: "apps/production/kustomization.yaml", Line: 22, Column: 11},
		"spec.values.ingres.enabled":   {File: "apps/production/kustomization.yaml", Line: 23, Column: 13},
		"spec.values.ingress.absent.x": {File: "apps/base/web.yaml", Line: 11, Column: 5},
		"spec.chart.spec.chart":        {File: "apps/base/web.yaml", Line: 8, Column: 7},
		"metadata.name":                {File: "apps/base/web.yaml", Line: 4, Column: 3},
		"spec":                         {File: "apps/base/web.yaml", Line: 5, Column: 1},
	} {
		got, ok := web.Position(values.Path(strings.Split(path, ".")))
		if !ok || got != want {
			t.Errorf("%s is at %v, want %v", path, got, want)
		}
	}
	if web.BuiltBy != "apps/production" || web.Cluster != "production" {
		t.Errorf("built by %q in %q", web.BuiltBy, web.Cluster)
	}
	if diff := cmp.Diff(map[string]bool{
		"apps/base/web.yaml": true, "apps/base/kustomization.yaml": true, "apps/production/kustomization.yaml": true, "apps/production/replicas.yaml": true,
	}, result.Consumed); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestFoldersThatOverlapAreBuiltOnce(t *testing.T) {
	files := map[string]string{
		"apps/web/kustomization.yaml": "resources: [web.yaml]\n", "apps/web/web.yaml": base,
	}
	for _, dirs := range [][]string{{"apps", "apps/web"}, {"apps/web", "apps"}, {".", "apps/"}, {"apps", "apps"}} {
		if result := buildOf(t, files, dirs...); len(result.Resources) != 1 {
			t.Errorf("%v: %d resources", dirs, len(result.Resources))
		}
	}
}

func TestAFaultyFileIsReportedAndTheRestIsBuilt(t *testing.T) {
	result := buildOf(t, map[string]string{
		"apps/kustomization.yaml": "resources:\n  - web.yaml\n  - absent.yaml\n  - broken.yaml\npatches:\n  - path: gone.yaml\n",
		"apps/web.yaml":           base,
		"apps/broken.yaml":        "a: 1\nb: c: d\n",
	}, "apps")
	named(t, result, "HelmRelease", "web")
	want := []Problem{
		{File: "apps/broken.yaml", Line: 2, Name: "apps", Message: "apps/broken.yaml is not valid YAML (line 2): mapping values are not allowed in this context"},
		{File: "apps/kustomization.yaml", Line: 3, Name: "apps", Message: `resource "absent.yaml" not found`,
			Remedy: "correct the path, or add the missing file"},
		{File: "apps/kustomization.yaml", Line: 6, Name: "apps", Message: `patch "gone.yaml" not found`,
			Remedy: "correct the path, or add the missing file"},
	}
	if diff := cmp.Diff(want, result.Problems); diff != "" || !result.Consumed["apps/broken.yaml"] {
		t.Errorf("-want +got:\n%s\nconsumed %v", diff, result.Consumed)
	}
}

func TestABuildThatFailsLeavesItsFilesToTheCaller(t *testing.T) {
	result := buildOf(t, map[string]string{
		"clusters/a/kustomization.yaml": "resources: [apps.yaml]\npatches: [{patch: '{apiVersion: v1, kind: Pod, metadata: {name: absent}}'}]\n",
		"clusters/a/apps.yaml":          apps,
		"apps/web.yaml":                 base,
	}, "clusters")
	if web := named(t, result, "HelmRelease", "web"); web.Cluster != "a" {
		t.Errorf("cluster %q", web.Cluster)
	}
	if len(result.Problems) != 1 || !strings.Contains(result.Problems[0].Message, "Pod") || result.Consumed["clusters/a/apps.yaml"] {
		t.Errorf("problems %v, consumed %v", result.Problems, result.Consumed)
	}
}

func TestPatchesForARemoteBaseDoNotStopTheBuild(t *testing.T) {
	result := buildOf(t, map[string]string{
		"apps/kustomization.yaml": "resources: ['https://example.com/install.yaml', web.yaml]\n" +
			"patches: [{patch: '{apiVersion: apps/v1, kind: Deployment, metadata: {name: remote}, spec: {replicas: 2}}'}, {path: patch.yaml}]\n",
		"apps/web.yaml":   base,
		"apps/patch.yaml": strings.Replace(base, "replicas: 1", "replicas: 3", 1),
	}, "apps")
	if got := values.At(named(t, result, "HelmRelease", "web").Object, "spec", "values", "replicas"); got != int64(3) {
		t.Errorf("replicas are %v", got)
	}
	want := []Skipped{{"apps/kustomization.yaml", 1, "https://example.com/install.yaml", "remote files are not fetched", causeRemoteFile, "use --pull"}}
	if diff := cmp.Diff(want, result.Skipped); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// BenchmarkBuild builds a home cluster: 150 Flux Kustomizations with a release each, all of which share a component.
func BenchmarkBuild(b *testing.B) {
	files := map[string]string{
		"flux/apps.yaml": apps,
		"components/common/kustomization.yaml": "kind: Component\napiVersion: kustomize.config.k8s.io/v1alpha1\n" +
			"patches: [{target: {kind: HelmRelease}, patch: '- {op: add, path: /spec/interval, value: 1h}'}]\n",
	}
	for i := range 150 {
		dir := "apps/app" + index(i)
		files[dir+"/ks.yaml"] = strings.NewReplacer("name: apps", "name: app"+index(i), "./apps", "./"+dir+"/app").Replace(apps) +
			"  components: [../../../components/common]\n  postBuild: {substitute: {APP: app" + index(i) + "}}\n"
		files[dir+"/kustomization.yaml"] = "resources: [ks.yaml]\n"
		files[dir+"/app/kustomization.yaml"] = "resources: [web.yaml]\n"
		files[dir+"/app/web.yaml"] = strings.Replace(base, "name: web", "name: ${APP}", 1)
	}
	repository := repositoryOf(files)
	for b.Loop() {
		result, err := Build(b.Context(), repository, []string{"flux"}, Options{})
		if err != nil || len(result.Resources) != 300 {
			b.Fatalf("%d resources, %v, skipped %v, problems %v", len(result.Resources), err, result.Skipped, result.Problems)
		}
		for _, r := range result.Resources {
			r.Position(nil)
		}
	}
}
