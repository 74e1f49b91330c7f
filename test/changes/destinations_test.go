package changes

import (
	"strings"
	"testing"
)

func TestANamedFolderShowsOnlyItsClusters(t *testing.T) {
	files := Files{}
	for _, name := range []string{"prod", "stage"} {
		files["clusters/"+name+"/sync.yaml"] = Cluster(name) + Kustomization("shared", "./shared", "prune: true") + Kustomization("own", "./"+name, "prune: true")
		files[name+"/all.yaml"] = InWeb("Service", name, "spec: {ports: [{port: 99999}]}")
	}
	files["shared/all.yaml"] = InWeb("Service", "shared", "spec: {ports: [{port: 99999}]}")
	out := runOnNew(t, files, nil, "validate", "-o", "json", "clusters/prod")
	if !strings.Contains(out, "prod/all.yaml") || !strings.Contains(out, "shared/all.yaml") || strings.Contains(out, "stage") {
		t.Errorf("want the findings of prod alone, got\n%s", out)
	}
}

func TestADestinationByNameAndByServerIsOne(t *testing.T) {
	const byName, byServer = "name: edge", "server: 'https://edge.example.com'"
	to := func(destination, name, dir string) string {
		return strings.Replace(Application(name, dir, prune), "name: in-cluster", destination, 1)
	}
	registered := Files{
		"root.yaml": Application("root", "argo", prune), "w/a/all.yaml": ConfigMap("") + pgClaim(),
		"argo/edge.yaml": Object("v1", "Secret", "edge, namespace: argocd, labels: {argocd.argoproj.io/secret-type: cluster}", "stringData: {"+byName+", "+byServer+"}"),
	}
	for name, v := range map[string]verdict{
		"two Applications collide": {
			registered.With(Files{"argo/a.yaml": to(byName, "a", "w/a"), "argo/b.yaml": "<<|" + to(byServer, "b", "w/b") + ">>", "w/b/all.yaml": "<<|" + pgClaim() + ">>"}),
			0, `\[OwnerConflict\]`, "",
		},
		"the spelling changes": {registered.With(Files{"argo/a.yaml": to("<<"+byServer+"|"+byName+">>", "a", "w/a")}), 0, "", anyFinding},
		"it changes while a claim goes": {
			registered.With(Files{"argo/a.yaml": to("<<"+byServer+"|"+byName+">>", "a", "w/a"), "w/a/all.yaml": ConfigMap("") + "<<" + pgClaim() + "|>>"}),
			1, `error: .*web/pg is deleted`, "",
		},
	} {
		t.Run(name, v.check)
	}
}

func TestAnOverlayThatNothingAppliesIsNoCluster(t *testing.T) {
	overlay := Files{"old/kustomization.yaml": "resources: [all.yaml]\n", "old/all.yaml": pgClaim()}
	files := Manifests(overlay.With(Files{"apps/all.yaml": InWeb("ConfigMap", "settings", "")}))
	if out := runOnNew(t, files, nil, "build", "."); strings.Contains(out, "name: pg") || !strings.Contains(out, "nothing applies them: 1 (old)") {
		t.Errorf("want the overlay named and left out, got\n%s", out)
	}
	for _, out := range []string{runOnNew(t, files, nil, "build", "--cluster", "old", "."), runOnNew(t, overlay, nil, "build", ".")} {
		if !strings.Contains(out, "name: pg") {
			t.Errorf("want the overlay if it is asked for or is all there is, got\n%s", out)
		}
	}
}

func TestBuildLeavesOutAReleaseThatNothingApplies(t *testing.T) {
	files := Flux(ConfigMap(""), "").With(Files{"old/store.yaml": HelmRelease("store", "")})
	out := runOnNew(t, files, nil, "build", ".")
	if strings.Contains(out, "name: store") || !strings.Contains(out, "name: settings") || !strings.Contains(out, "nothing applies their files: old/store.yaml") {
		t.Errorf("want the release named and left out, got\n%s", out)
	}
}

func TestAnIgnoreMayNameAClusterByAFolderOfIt(t *testing.T) {
	files := Files{"root.yaml": Application("root", "argo", prune), "argo/apps.yaml": Application("a", "w/a", prune) + Application("b", "w/b", prune)}
	for _, name := range []string{"a", "b"} {
		files["w/"+name+"/kustomization.yaml"], files["w/"+name+"/all.yaml"] = "resources: [all.yaml]\n", InWeb("Service", name, "spec: {ports: [{port: 99999}]}")
	}
	files[".portcullis.yaml"] = "version: 1\nignores: [{code: FieldInvalid, cluster: w/a, reason: known}]\n"
	if out := runOnNew(t, files, nil, "validate", "."); strings.Contains(out, "w/a/all.yaml") || !strings.Contains(out, "w/b/all.yaml") {
		t.Errorf("want only the findings of w/b, got\n%s", out)
	}
}
