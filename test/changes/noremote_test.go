package changes

import (
	"strings"
	"testing"
)

func TestACheckoutWithoutARemoteIsOneRepository(t *testing.T) {
	private := func(manifest string) string { return strings.ReplaceAll(manifest, "fleet.git", "private.git") }
	added := func(manifest string) string { return "<<|" + manifest + ">>" }
	valuesOf := func(repository string) string {
		return added(Object("argoproj.io/v1alpha1", "Application", "chart, namespace: argocd", "spec: {project: default, destination: {name: in-cluster, namespace: web}, sources: ["+
			"{repoURL: 'https://git.example.com/"+repository+"', ref: values}, "+
			"{repoURL: 'https://git.example.com/fleet.git', path: charts/web, helm: {valueFiles: [$values/web/absent.yaml]}}]}"))
	}
	folders := Chart(Object("v1", "ConfigMap", "chart", "")).With(Files{"web/a.yaml": ConfigMap(""), "db/a.yaml": Object("v1", "ConfigMap", "db", "")})
	argo := folders.With(Files{"argo/root.yaml": Application("root", "argo", ""), "argo/web.yaml": Application("web", "web", "")})
	source := Object("source.toolkit.fluxcd.io/v1", "GitRepository", "other, namespace: flux-system", "spec: {interval: 1m, url: 'https://git.example.com/fleet.git'}")
	ofOther := func(manifest string) string {
		return strings.ReplaceAll(manifest, "GitRepository, name: flux-system", "GitRepository, name: other")
	}
	flux := func(manifests string) Files {
		return folders.With(Manifests(Files{"apps/a.yaml": ConfigMap(""), "clusters/prod/more.yaml": added(manifests)}))
	}
	const unavailable, ownUnavailable = `git.example.com/private is not available`, `git.example.com/fleet is not available`
	for name, v := range map[string]verdict{
		"a folder of another repository": {argo.With(Files{"argo/b.yaml": added(private(Application("b", "web", "")))}), 2, unavailable, `OwnerConflict|` + ownUnavailable},
		"a folder of the same":           {argo.With(Files{"argo/b.yaml": added(Application("b", "web", ""))}), 0, `OwnerConflict`, `not available`},
		"values of another repository":   {argo.With(Files{"argo/b.yaml": valuesOf("private.git")}), 2, unavailable, `not found`},
		"values of the same":             {argo.With(Files{"argo/b.yaml": valuesOf("fleet")}), 1, `absent.yaml" not found`, `not available`},
		"a twin names the folder of the Applications": {
			folders.With(Files{"argo/all.yaml": added(private(Application("twin", "argo", "")) + Application("a", "web", "") + Application("b", "db", ""))}),
			2, unavailable, ownUnavailable,
		},
		"more folders decide": {
			folders.With(Files{"argo/all.yaml": added(Application("a", "web", "") + Application("b", "db", "") + private(Application("c", "web", "")))}),
			2, unavailable, `OwnerConflict|` + ownUnavailable,
		},
		"a tie": {folders.With(Files{"argo/all.yaml": added(Application("a", "web", "") + private(Application("b", "web", "")))}), 2, ownUnavailable, `OwnerConflict`},
		"an example has no say": {
			folders.With(Files{"argo/a.yaml": added(Application("a", "web", "")), "examples/b.yaml": private(Application("b", "db", ""))}), 2, unavailable, ownUnavailable,
		},
		"a Kustomization of another repository": {flux(private(source) + ofOther(Kustomization("b", "./apps", "prune: true"))), 2, unavailable, `OwnerConflict`},
		"a Kustomization of the same":           {flux(source + ofOther(Kustomization("b", "./db", "prune: true, targetNamespace: web"))), 0, "", `not available`},
		"a chart of another repository":         {flux(private(source) + "---\n" + ofOther(HelmRelease("web", ""))), 2, unavailable, ""},
	} {
		t.Run(name, v.check)
	}
}
