package changes_test

import (
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Without the list of clusters, it is unknown which folder an ApplicationSet deploys where.
// The run then asks for that list instead of reporting a loss, and the list must settle the question.
func TestNoLossIsInferredFromAPlaceholder(t *testing.T) {
	const asksForClusters = "(?s)NotCompared.*argocd.clusters"
	fixedPath := setWithPath("apps/north")
	pathByName := setWithFolderPerCluster()
	previews := withGenerator(pathByName, "plugin: {configMapRef: {name: shops}}")

	tests := []struct {
		name         string
		before       Files
		after        Files
		wantExitCode int
		wantMatch    string
	}{
		{
			name:         "cannot compare a path that gains a placeholder",
			before:       fixedPath,
			after:        pathByName,
			wantExitCode: cli.ExitFailure,
			wantMatch:    asksForClusters,
		},
		{
			name:         "cannot compare a path that loses its placeholder",
			before:       pathByName,
			after:        fixedPath,
			wantExitCode: cli.ExitFailure,
			wantMatch:    asksForClusters,
		},
		{
			name:         "cannot compare a path that is only a placeholder",
			before:       fixedPath,
			after:        setWithPath("'{{metadata.annotations.folder}}'"),
			wantExitCode: cli.ExitFailure,
			wantMatch:    asksForClusters,
		},
		{
			name:         "cannot compare a path that matches no folder",
			before:       fixedPath,
			after:        setWithPath("'other/{{name}}'"),
			wantExitCode: cli.ExitFailure,
			wantMatch:    "argocd.clusters",
		},
		{
			name: "cannot compare a list that becomes a selector",
			before: withGenerator(
				fixedPath,
				"list: {elements: [{name: north, server: 'https://north.example.com'}]}",
			),
			after:        fixedPath,
			wantExitCode: cli.ExitFailure,
			wantMatch:    asksForClusters,
		},
		{
			name:         "cannot compare the removal of a cluster's folder",
			before:       pathByName,
			after:        withoutPath(pathByName, "apps/south"),
			wantExitCode: cli.ExitFailure,
			wantMatch:    asksForClusters,
		},
		{
			name:      "keeps the claim when the folder of a preview is removed",
			before:    previews,
			after:     withoutPath(previews, "apps/south"),
			wantMatch: "kept PersistentVolumeClaim(?s:.*)0 warnings",
		},
		{
			name:      "shows the claim of a new cluster's folder",
			before:    withoutPath(pathByName, "apps/south"),
			after:     pathByName,
			wantMatch: "added PersistentVolumeClaim",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			g := NewWithT(t)

			output, exitCode := runDiff(t, tt.before, tt.after)
			g.Expect(exitCode).To(Equal(tt.wantExitCode), output)
			g.Expect(output).To(MatchRegexp(tt.wantMatch))
			g.Expect(output).NotTo(ContainSubstring("DataLoss"))

			output, exitCode = runDiff(t, tt.before, tt.after, listedClusters)
			g.Expect(exitCode).To(Equal(cli.ExitOK), "with the clusters listed:\n%s", output)
		})
	}
}

// Whatever the clusters are, the old Applications are deleted, and their finalizer deletes the claims.
func TestRenamingGeneratedApplicationsIsALoss(t *testing.T) {
	tests := []struct {
		name         string
		files        Files
		wantFindings []string
	}{
		{
			name:         "certain for a fixed path",
			files:        setWithPath("apps/north"),
			wantFindings: []string{"error DataLoss"},
		},
		{
			name:         "possible for each folder that a placeholder matches",
			files:        setWithFolderPerCluster(),
			wantFindings: []string{"error DataLoss", "error DataLoss"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			before := replaceInFile(tt.files, setFile, "-shop'}", "-shop', "+ResourcesFinalizer+"}")
			after := replaceInFile(before, setFile, "-shop'", "-shop-v2'")

			output, exitCode := runDiff(t, before, after)

			Case{WantFindings: tt.wantFindings}.CheckResult(t, output, exitCode)
		})
	}
}

// The sets shop and infra select the same unknown clusters, so the releases of shop rely on the ConfigMap of infra.
func TestRemovingAConfigMapThatAnotherSetUsesIsReported(t *testing.T) {
	shop := templatedLayout{
		source: ownSource + "path: shop, helm: {valueFiles: ['../values/{{metadata.labels.zone}}.yaml']}",
		files:  sharedChart("values/cold.yaml", "values/warm.yaml"),
	}.withSet(0)
	shop = replaceInFile(
		shop,
		"shop/templates/all.yaml",
		"image:",
		"envFrom: [{configMapRef: {name: settings}}], image:",
	)
	infra := templatedLayout{source: ownSource + "path: infra", files: Files{}}.withSet(0)
	before := shop.With(Files{
		"argocd/infra.yaml": strings.NewReplacer(
			"-shop",
			"-infra",
			"name: shop",
			"name: infra",
		).Replace(infra[setFile]),
		"infra/all.yaml": ConfigMap{Name: "settings", Data: "a: b"}.YAML() + EmptyConfigMap("other"),
	})
	after := before.With(Files{"infra/all.yaml": EmptyConfigMap("other")})

	output, exitCode := runDiff(t, before, after)

	Case{WantFindings: []string{"warning ReferenceMissing"}}.CheckResult(t, output, exitCode)
}

// setWithPath returns an ApplicationSet that deploys a path to each cluster, and a claim in apps/north.
func setWithPath(path string) Files {
	return templatedLayout{
		source: ownSource + "path: " + path,
		files:  Files{"apps/north/all.yaml": Claim{Name: "data"}.YAML() + ConfigMap{Data: "a: b"}.YAML()},
	}.withSet(1)
}

// setWithFolderPerCluster returns an ApplicationSet of apps/{{name}}, with claims in apps/north and apps/south.
func setWithFolderPerCluster() Files {
	files := setWithPath("'apps/{{name}}'")

	return files.With(Files{"apps/south/all.yaml": files["apps/north/all.yaml"]})
}

// withGenerator replaces the generator of the ApplicationSet.
func withGenerator(files Files, generator string) Files {
	line := regexp.MustCompile(`generators: .*`).FindString(files[setFile])

	return replaceInFile(files, setFile, line, "generators: [{"+generator+"}]")
}
