package references_test

import (
	"regexp"
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A Deployment has a misspelt reference (old-setings) and a misspelt field (imagePulPolicy). The field is always
// reported. The reference matters only if a cluster may apply the file.
func TestReferencesAreNotCheckedInFilesThatNoClusterApplies(t *testing.T) {
	const mistakes = "envFrom: [{configMapRef: {name: old-setings}}], imagePulPolicy: Always"
	valid := Workload{Kind: "Deployment", Name: "old", Namespace: "web", AppLabel: "old", Image: "a:1"}.YAML()
	// The mistakes are inserted into the container, after its image.
	deployment := strings.Replace(valid, "'a:1'", "'a:1', "+mistakes, 1)
	app := Files{
		"w/old/kustomization.yaml": "resources: [all.yaml]\n",
		"w/old/all.yaml":           deployment + EmptyConfigMap("old-settings"),
	}

	kustomizationOfApp := Kustomization{Name: "old", Path: "./w/old", Spec: "prune: true"}.YAML()
	clusterListing := func(resources string) Files {
		return app.With(Files{
			"clusters/eu/sync.yaml":          FluxBootstrap("eu"),
			"clusters/eu/kustomization.yaml": "resources: [" + resources + "]\n",
		})
	}

	cluster := clusterListing("sync.yaml") // It applies only itself, and not w/old.

	tests := []struct {
		name          string
		files         Files
		wantUnapplied string // The path that a note names in place of the warning about the reference.
	}{
		{name: "notes an overlay that nothing applies", files: cluster, wantUnapplied: "w/old"},
		{
			name:          "notes a Kustomization that is not listed",
			files:         cluster.With(Files{"clusters/eu/old.yaml": kustomizationOfApp}),
			wantUnapplied: "clusters/eu/old.yaml",
		},
		{
			name:          "notes a folder that is not listed",
			files:         cluster.With(Files{"clusters/eu/off/ks.yaml": kustomizationOfApp}),
			wantUnapplied: "clusters/eu/off",
		},
		{
			name:  "checks a Kustomization that is listed",
			files: clusterListing("sync.yaml, old.yaml").With(Files{"clusters/eu/old.yaml": kustomizationOfApp}),
		},
		{
			name:  "checks a Kustomization of another cluster",
			files: cluster.With(Files{"flux/edge/ks.yaml": kustomizationOfApp}),
		},
		{
			name:  "checks a Kustomization if no root is known",
			files: app.With(Files{"off/ks.yaml": kustomizationOfApp}),
		},
		{name: "checks an overlay if no cluster is known", files: app},
		{
			name: "checks an overlay in the configured paths of a cluster",
			files: cluster.With(
				Files{".portcullis.yaml": "version: 1\nclusters: [{name: eu, paths: [clusters/eu, w/old]}]"},
			),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := validateRepository(t, tt.files)

			if tt.wantUnapplied == "" {
				got.expectFindings(t, "FieldUnknown", "ReferenceMissing")
				got.expectNotePresence(t, "nothing applies: ", false)
			} else {
				got.expectFindings(t, "FieldUnknown")
				got.expectNotePresence(t, regexp.QuoteMeta("nothing applies: 1 ("+tt.wantUnapplied+")"), true)
			}
		})
	}
}

// The new release takes values from a ConfigMap that does not exist. The cluster applies only the folder apps.
func TestMissingValuesAreReportedOnlyWhereAClusterGetsTheRelease(t *testing.T) {
	release := HelmRelease{Name: "other", Spec: "valuesFrom: [{kind: ConfigMap, name: settings}]"}.YAML()
	addedIn := func(folder string) Files {
		return FluxRelease{}.Files().With(Files{
			folder + "/release.yaml":       Added(release),
			folder + "/kustomization.yaml": Added("resources: [release.yaml]"),
		})
	}

	RunCases(t, []Case{
		{
			Name:         "reports it in an applied folder",
			Files:        addedIn("apps/other"),
			WantFindings: []string{"warning ReferenceMissing"},
		},
		{
			Name:  "does not report it in a folder that nothing applies",
			Files: addedIn("unused/other"),
		},
	})
}

// The new object has an outdated API version. The cluster applies only the folder apps.
// A folder counts as a sample by its name, such as archive or examples.
func TestWarningsAreLeftOutInSampleFoldersThatNothingApplies(t *testing.T) {
	outdated := Object{
		APIVersion: "source.toolkit.fluxcd.io/v1beta1",
		Kind:       "HelmRepository",
		Name:       "old",
		Namespace:  "flux-system",
		Body:       "spec: {interval: 1h, url: 'https://example.com'}",
	}.YAML()
	addedIn := func(folder string) Files {
		return FluxRelease{}.Files().With(Files{folder + "/source.yaml": Added(outdated)})
	}

	const versionWarning, leftOutNote = "v1beta1", "warnings are left out"

	RunCases(t, []Case{
		{
			Name:         "warns in an archive that is applied",
			Files:        addedIn("apps/archive"),
			WantFindings: []string{"warning APINotServed"},
			WantOutput:   versionWarning,
			WantNoMatch:  leftOutNote,
		},
		{
			Name:         "warns in an ordinary folder that is not applied",
			Files:        addedIn("other"),
			WantFindings: []string{"warning APINotServed"},
			WantOutput:   versionWarning,
			WantNoMatch:  leftOutNote,
		},
		{
			Name:        "only notes an archive that is not applied",
			Files:       addedIn("archive/apps"),
			WantOutput:  leftOutNote,
			WantNoMatch: versionWarning,
		},
		{
			Name:        "only notes examples that are not applied",
			Files:       addedIn("other/examples"),
			WantOutput:  leftOutNote,
			WantNoMatch: versionWarning,
		},
	})
}
