package build

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

func argoApplication(source string) string {
	return "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: app}\nspec:\n  source: {repoURL: 'https://github.com/acme/fleet', " + source + "}\n"
}

// outcomes lists the HelmReleases of a result with their cluster and applier, and where it has findings.
func outcomes(result *Result) string {
	var out []string
	for _, r := range result.Resources {
		if r.Object["kind"] == "HelmRelease" {
			at := r.positionAt("spec", "values", "replicas")
			out = append(out, fmt.Sprintf("%s:%d in %s by %s", at.File, at.Line, r.Cluster, r.BuiltBy))
		}
	}
	for _, s := range result.Skipped {
		out = append(out, fmt.Sprintf("unchecked %s:%d", s.File, s.Line))
	}
	for _, p := range result.Problems {
		out = append(out, fmt.Sprintf("error %s:%d", p.File, p.Line))
	}
	return strings.Join(out, "; ")
}

func TestWhatAControllerApplies(t *testing.T) {
	type tree = map[string]string
	const byApps, listed, other = " in clusters/a by Kustomization flux-system/apps", "resources: [web.yaml]\n", "https://example.com/acme/other"
	flux := func(more tree) tree {
		out := tree{"clusters/a/sync.yaml": syncOf("a"), "clusters/a/apps.yaml": apps}
		maps.Copy(out, more)
		return out
	}
	mapped := repositoryOf(tree{"apps/kustomization.yaml": listed, "apps/web.yaml": base, "out/kustomization.yaml": "resources: [../../../secret.yaml]"})
	for name, c := range map[string]struct {
		files tree
		want  string
	}{
		"a missing folder":       {flux(nil), "error clusters/a/apps.yaml:7"},
		"an empty submodule":     {flux(tree{".gitmodules": "[submodule \"a\"]\npath = apps"}), "unchecked clusters/a/apps.yaml:7"},
		"an unknown field":       {flux(tree{"apps/kustomization.yaml": "namespace: a\nresorces: []"}), "error apps/kustomization.yaml:2"},
		"a duplicate key":        {flux(tree{"apps/web.yaml": base + "    replicas: 2\n"}), "error apps/web.yaml:16"},
		"an ignored overlay":     {flux(tree{"apps/web.yaml": base, "apps/old/web.yaml": base, "apps/old/kustomization.yaml": listed, "apps/.sourceignore": "old"}), "apps/web.yaml:10" + byApps},
		"a needed, ignored file": {flux(tree{"apps/web.yaml": base, "apps/kustomization.yaml": listed, ".sourceignore": "web.yaml"}), "apps/web.yaml:10" + byApps + "; error clusters/a/apps.yaml:7"},
		"spec.ignore": {
			flux(tree{"clusters/a/sync.yaml": strings.Replace(syncOf("a"), "{url:", "{ignore: old/, url:", 1), "apps/web.yaml": base, "apps/old/web.yaml": base}),
			"apps/web.yaml:10" + byApps,
		},
		"a variable leads to what looked like a root": {
			flux(tree{
				"clusters/a/apps.yaml": strings.NewReplacer("name: apps", "name: mid", "./apps", "./${DIR}").Replace(apps), "a/apps.yaml": apps,
				"clusters/a/sync.yaml": syncOf("a") + "  postBuild: {substitute: {DIR: a}}\n", "apps/web.yaml": base,
			}),
			"apps/web.yaml:10" + byApps,
		},
		"another GitRepository": {
			flux(tree{"clusters/a/apps.yaml": strings.Replace(apps, "name: flux-system", "name: other", 1) +
				"---\napiVersion: source.toolkit.fluxcd.io/v1\nkind: GitRepository\nmetadata: {name: other}\nspec: {url: '" + other + "'}\n"}),
			other + "//apps/web.yaml:10" + byApps,
		},
		"a FluxInstance": {
			tree{"clusters/a/apps.yaml": apps, "apps/web.yaml": base, "z.yaml": "apiVersion: fluxcd.controlplane.io/v1\nkind: FluxInstance\nmetadata: {name: flux}\n" +
				"spec: {sync: {kind: GitRepository, url: 'https://github.com/acme/fleet', ref: refs/heads/main, path: clusters/a}}\n"},
			"apps/web.yaml:10" + byApps,
		},
		"a resourcesTemplate": {
			tree{"set.yaml": "apiVersion: fluxcd.controlplane.io/v1\nkind: ResourceSet\nmetadata: {name: set}\nspec:\n  inputs: [{count: 2}]\n  resourcesTemplate: |" +
				strings.NewReplacer("\n", "\n    ", "replicas: 1", "replicas: << inputs.count >>").Replace(base)},
			"set.yaml:16 in  by ResourceSet set",
		},
		"a remote base":                   {tree{"a/kustomization.yaml": "namespace: a\nresources: ['" + other + "//apps?ref=main']"}, other + "//apps/web.yaml?ref=main:10 in a by a"},
		"a remote base that is not there": {tree{"a/kustomization.yaml": "resources: ['" + other + "//typo']"}, "error a/kustomization.yaml:1"},
		"a remote base stays in its tree": {tree{"a/kustomization.yaml": "resources: ['" + other + "//out']", "secret.yaml": base}, "error " + other + "//out/kustomization.yaml:1"},
		"a base that an Application applies": {
			tree{"app.yaml": argoApplication("path: a"), "a/kustomization.yaml": listed, "a/web.yaml": base, "b/kustomization.yaml": "resources: [../a]"},
			"a/web.yaml:10 in  by Application app; a/web.yaml:10 in b by b",
		},
		"Jsonnet": {
			tree{"app.yaml": argoApplication("path: a, directory: {recurse: true, exclude: '{old/*,x}'}"), "a/b/c.jsonnet": "", "a/old/deep/c.jsonnet": ""},
			"unchecked a/b/c.jsonnet:1",
		},
	} {
		t.Run(name, func(t *testing.T) {
			options := optionsOf(c.files)
			options.Repositories.Others = []remote.Checkout{{Files: mapped, URLs: []string{other}}}
			result, err := Build(t.Context(), repositoryOf(c.files), []string{"."}, options)
			if err != nil {
				t.Fatal(err)
			}
			if got := outcomes(result); got != c.want {
				t.Errorf("got  %s\nwant %s\n%v %v", got, c.want, result.Skipped, result.Problems)
			}
		})
	}
}

func TestKustomizeOptionsOfAnApplication(t *testing.T) {
	result := buildOf(t, map[string]string{
		"app.yaml": argoApplication("path: a, kustomize: {namePrefix: p-, namespace: ns, replicas: [{name: web, count: '3'}], " +
			"commonLabels: {by: $ARGOCD_APP_NAME}, labelWithoutSelector: true}"),
		"a/.argocd-source.yaml": "kustomize: {images: ['web=example.com:5000/web:2']}",
		"a/kustomization.yaml":  "resources: [web.yaml]",
		"a/web.yaml":            "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {template: {spec: {containers: [{image: web}]}}}",
	}, ".")
	got, _ := json.Marshal(named(t, result, "Deployment", "p-web").Object)
	const want = `{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"labels":{"by":"app"},"name":"p-web","namespace":"ns"},` +
		`"spec":{"replicas":3,"template":{"spec":{"containers":[{"image":"example.com:5000/web:2"}]}}}}`
	if string(got) != want || len(result.Resources) != 1 {
		t.Errorf("%d resources: %s", len(result.Resources), got)
	}
}
