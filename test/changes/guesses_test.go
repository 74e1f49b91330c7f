package changes_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

const ignoreUncomparedApps = `version: 1
ignores: [{code: NotCompared, resource: "Kustomization flux-system/apps", reason: reviewed}]
`

// The work tree stands in for an artifact in both revisions, so it cannot show what another artifact deletes.
func TestAnotherArtifactIsNotCompared(t *testing.T) {
	source := func(kind, name, spec string) string {
		return Object{
			APIVersion: "source.toolkit.fluxcd.io/v1",
			Kind:       kind,
			Name:       name,
			Namespace:  "flux-system",
			Body:       "spec: {" + spec + "}",
		}.YAML()
	}
	oci := func(name, ref string) string {
		return source("OCIRepository", name, "interval: 1h, url: oci://registry.example.com/apps, ref: {"+ref+"}")
	}
	appsFrom := func(sourceRef, sources string) Files {
		const fromGit = "kind: GitRepository, name: flux-system"
		files := FluxApps{Spec: "prune: true"}.Files()
		apps := strings.Replace(files["clusters/prod/apps.yaml"], fromGit, sourceRef, 1)

		return files.With(Files{"clusters/prod/apps.yaml": apps + sources})
	}
	const bundle = "kind: OCIRepository, name: bundle"
	notCompared := []string{"warning NotCompared"}

	RunCases(t, []Case{
		{
			Name:         "stops at another tag",
			Files:        appsFrom(bundle, oci("bundle", "tag: "+Changed("v2", "v1"))),
			WantExitCode: 2,
			WantFindings: notCompared,
		},
		{
			Name: "stops at another source with another tag",
			Files: appsFrom(
				"kind: OCIRepository, name: "+Changed("next", "previous"),
				oci("next", "tag: v2")+oci("previous", "tag: v1"),
			),
			WantExitCode: 2,
			WantFindings: notCompared,
		},
		{
			Name: "stops at another bucket",
			Files: appsFrom(
				"kind: Bucket, name: bundle",
				source("Bucket", "bundle", "interval: 1h, endpoint: s3.example.com, bucketName: "+Changed("a", "b")),
			),
			WantExitCode: 2,
			WantFindings: notCompared,
		},
		{
			Name: "passes with the advised ignore",
			Files: appsFrom(bundle, oci("bundle", "tag: "+Changed("v2", "v1"))).With(Files{
				".portcullis.yaml": Added(ignoreUncomparedApps),
			}),
			WantOutput: "1 ignored",
		},
		{
			Name: "passes another interval",
			Files: appsFrom(bundle, source("OCIRepository", "bundle",
				"url: oci://registry.example.com/apps, ref: {tag: v1}, interval: "+Changed("1h", "2h"))),
		},
	})
}

func TestVariablesThatSeveralFilesDefineAreNotCompared(t *testing.T) {
	facts := func(data string) string {
		return ConfigMap{Name: "facts", Namespace: "flux-system", Data: data}.YAML()
	}
	repository := func(claimName, prodData, testData string) Files {
		return FluxApps{
			Spec:      "prune: true, postBuild: {substituteFrom: [{kind: ConfigMap, name: facts}]}",
			Manifests: Claim{Name: claimName, Namespace: "web"}.YAML(),
		}.Files().With(Files{"setup/prod/facts.yaml": facts(prodData), "setup/test/facts.yaml": facts(testData)})
	}
	const claimFromVariable = "'${STORE}'"
	renamedInProd := repository(claimFromVariable, "STORE: "+Changed("pages", "other"), "STORE: trial")
	notCompared := []string{"warning NotCompared"}

	RunCases(t, []Case{
		{
			Name:         "stops at an edit of the file that the build does not use",
			Files:        renamedInProd,
			WantExitCode: 2,
			WantFindings: notCompared,
			WantMatch:    `(?m)^new/setup/prod/facts.yaml:.*\$\{STORE\}`,
		},
		{
			Name:         "stops if a variable is replaced by its value in the last file",
			Files:        repository(Changed(claimFromVariable, "trial"), "STORE: pages", "STORE: trial"),
			WantExitCode: 2,
			WantFindings: notCompared,
		},
		{
			Name: "finds the loss once the cluster lists its file",
			Files: renamedInProd.With(Files{
				".portcullis.yaml": "version: 1\nclusters: [{name: prod, paths: [clusters/prod, setup/prod/facts.yaml]}]\n",
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:       "passes with the advised ignore",
			Files:      renamedInProd.With(Files{".portcullis.yaml": Added(ignoreUncomparedApps)}),
			WantOutput: "1 ignored",
		},
		{
			Name:  "passes an edit of a variable that nothing uses",
			Files: repository(claimFromVariable, "STORE: pages, ZONE: "+Changed("a", "b"), "STORE: trial, ZONE: c"),
		},
		{
			Name:  "passes a new use of a variable on which the files agree",
			Files: repository(Changed("pages", claimFromVariable), "STORE: pages, ZONE: a", "STORE: pages, ZONE: b"),
		},
	})
}

func TestAFolderWithNothingToCheckDoesNotPass(t *testing.T) {
	notes := Files{"notes/mkdocs.yml": "site_name: Notes\n"}

	runCasesWithoutBase(t, []Case{
		{
			Name:         "stops at a folder without a resource",
			Files:        notes,
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
			WantOutput:   "nothing was checked",
		},
		{
			Name:         "passes with the advised flag",
			Files:        notes,
			Flags:        []string{"--allow-unchecked"},
			WantFindings: []string{"warning NotBuilt"},
		},
	})
	RunCases(t, []Case{
		{
			Name:         "stops if neither revision has a resource",
			Files:        Files{"notes/mkdocs.yml": "site_name: " + Changed("Notes", "Pages") + "\n"},
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
		},
		{
			Name:       "passes a change that leaves every resource alone",
			Files:      FluxApps{}.Files().With(Files{"README.md": Changed("Fleet", "Our fleet")}),
			WantOutput: "no release or resource differs",
		},
	})
}
