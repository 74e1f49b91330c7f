package cli_test

import "testing"

func fluxKustomization(name string) string {
	return "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: " + name + ", namespace: flux-system}\n" +
		"spec: {interval: 1m, prune: true, path: ./" + name + ", sourceRef: {kind: GitRepository, name: flux-system}}\n"
}

func namedConfigMap(name string) string {
	return "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: " + name + "\n"
}

func TestANamedFileReportsTheBuildThatItBreaks(t *testing.T) {
	files := tree{
		"base/kustomization.yaml": "resources: [a.yaml]", "base/a.yaml": namedConfigMap("renamed"),
		"prod/kustomization.yaml": "resources: [../base]\npatches: [{path: edit.yaml}]", "prod/edit.yaml": namedConfigMap("old"),
		"other/kustomization.yaml": "resources: [a.yaml]", "other/a.yaml": namedConfigMap("a"),
	}
	for _, applier := range []string{fluxKustomization("prod"), argoApp("prod", "prod", "null"), ""} {
		files["clusters/one/prod.yaml"] = applier
		for _, name := range []string{".", "base/a.yaml", "base/kustomization.yaml", "prod/edit.yaml", "prod/kustomization.yaml"} {
			files.expect(t, "validate "+name, 1, "^prod/edit.yaml:1:.*no resource matches")
		}
		files.expect(t, "validate other/a.yaml", 0, "!no resource matches")
	}
}

func TestAFailedBuildHidesNoDeletionInAnother(t *testing.T) {
	files := tree{"old/db/claim.yaml": "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data, namespace: db}\n" +
		"spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}\n"}
	for _, side := range []string{"old/", "new/"} {
		for _, name := range []string{"db", "db-tools"} {
			files[side+"clusters/one/"+name+".yaml"], files[side+name+"/a.yaml"] = fluxKustomization(name), namedConfigMap(name)
		}
	}
	files["new/db-tools/again.yaml"] = namedConfigMap("db-tools")
	files.expect(t, "validate --base old new", 1, "db-tools: .*ManifestInvalid", "data.*DataLoss")
}
