package references_test

import (
	"slices"
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A folder named base may hold objects that only an overlay makes valid.
func TestAnIncompleteBaseFailsOnlyIfItIsApplied(t *testing.T) {
	// The Pod of the chart is invalid without the value server.
	const template = `{apiVersion: v1, kind: Pod, metadata: {name: '{{ .Release.Name }}'}, spec: {
  containers: [{name: a, image: a}],
  volumes: [{name: v, nfs: {path: /, server: '{{ .Values.server }}'}}]}}`
	// A valid cluster, and beside it the objects in FOLDER/store, which it does not apply.
	inFolder := func(folder, objects string) Files {
		return FluxRelease{Template: template, Spec: "values: {server: nas}"}.Files().With(Files{
			folder + "/kustomization.yaml":       "resources: [store]",
			folder + "/store/kustomization.yaml": "resources: [objects.yaml]",
			folder + "/store/objects.yaml":       objects,
		})
	}

	// Makes the cluster apply base/store, with values patched into the release.
	overlayWithValues := func(values string) Files {
		return Files{
			"apps/store.yaml": Kustomization{Name: "store", Path: "./prod", Spec: "prune: true"}.YAML(),
			"prod/kustomization.yaml": "resources: [../base/store]\npatches: [{target: {kind: HelmRelease}, " +
				"patch: '- {op: add, path: /spec/values, value: " + values + "}'}]",
		}
	}

	releaseWithoutServer := HelmRelease{Name: "store", Spec: "values: {}"}.YAML()
	// A host must not be a URL.
	invalidIngress := Object{
		APIVersion: "networking.k8s.io/v1",
		Kind:       "Ingress",
		Name:       "store",
		Namespace:  "web",
		Body:       "spec: {rules: [{host: 'https://example.com'}]}",
	}.YAML()
	baseAsCluster := Files{".portcullis.yaml": "version: 1\nclusters: [{name: lab, paths: [base]}]"}

	tests := []struct {
		name           string
		files          Files
		wantExitCode   int
		wantUnusedNote bool
	}{
		{
			name:         "passes if an overlay completes the release",
			files:        inFolder("base", releaseWithoutServer).With(overlayWithValues("{server: nas}")),
			wantExitCode: exitPassed,
		},
		{
			name:         "fails if the overlay does not complete it",
			files:        inFolder("base", releaseWithoutServer).With(overlayWithValues("{}")),
			wantExitCode: exitErrorsFound,
		},
		{
			name:         "is not checked without an overlay",
			files:        inFolder("base", releaseWithoutServer),
			wantExitCode: exitNotChecked,
		},
		{
			name:         "fails in a folder with another name",
			files:        inFolder("lab", releaseWithoutServer),
			wantExitCode: exitErrorsFound,
		},
		{
			name:         "fails if the base is declared as a cluster",
			files:        inFolder("base", releaseWithoutServer).With(baseAsCluster),
			wantExitCode: exitErrorsFound,
		},
		{
			name:           "only notes an invalid placeholder",
			files:          inFolder("base", invalidIngress),
			wantExitCode:   exitPassed,
			wantUnusedNote: true,
		},
		{
			name: "fails if no cluster is known",
			files: Files{
				"base/kustomization.yaml": "resources: [a.yaml]",
				"base/a.yaml":             invalidIngress,
			},
			wantExitCode: exitErrorsFound,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := validateRepository(t, tt.files)

			got.expectExitCode(t, tt.wantExitCode)
			got.expectNotePresence(t, `nothing applies: 1 \(base\)`, tt.wantUnusedNote)
			if want := tt.wantExitCode != exitPassed; (len(got.Results) > 0) != want {
				t.Errorf("findings = %+v, want any: %t", got.Results, want)
			}
		})
	}
}

// A Service has the unknown field prot. In a base that nothing applies, a note takes the place of the warning.
func TestAnUnknownFieldOfAnUnusedBaseIsReportedOnRequest(t *testing.T) {
	inFolder := func(folder string) Files {
		return Files{
			folder + "/kustomization.yaml": "resources: [a.yaml]",
			folder + "/a.yaml": Object{
				Kind:      "Service",
				Name:      "a",
				Namespace: "web",
				Body:      "spec: {ports: [{port: 80" + Added(", prot: TCP") + "}]}",
			}.YAML(),
			".git/HEAD": "ref: refs/heads/main\n",
		}
	}

	cluster := FluxCluster(Files{"apps/a.yaml": EmptyConfigMap("a")})
	withUnusedBase := cluster.With(inFolder("base/a"))

	tests := []struct {
		name         string
		files        Files
		paths        string
		wantOnlyNote bool
	}{
		{
			name:         "only notes it for the whole repository",
			files:        withUnusedBase,
			paths:        ".",
			wantOnlyNote: true,
		},
		{name: "reports it if its folder is named", files: withUnusedBase, paths: "base/a"},
		{name: "reports it if its file is named", files: withUnusedBase, paths: "base/a/a.yaml"},
		{
			name:  "reports it if its folder is named among others",
			files: withUnusedBase,
			paths: "base/a apps clusters",
		},
		{name: "reports it in an overlay", files: cluster.With(inFolder("lab/a")), paths: "."},
		{name: "reports it if no cluster is known", files: inFolder("base/a"), paths: "."},
		{
			name:  "reports it in a base that is used",
			files: withUnusedBase.With(Files{"apps/kustomization.yaml": "resources: [a.yaml, ../base/a]"}),
			paths: ".",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := validatePaths(t, tt.files, strings.Fields(tt.paths)...)

			got.expectNotePresence(t, `nothing applies: 1 \(base/a\)`, tt.wantOnlyNote)
			if reported := slices.Contains(got.codes(), "FieldUnknown"); reported == tt.wantOnlyNote {
				t.Errorf("reports FieldUnknown = %t, want %t; report: %+v", reported, !tt.wantOnlyNote, got)
			}
		})
	}

	RunCases(t, []Case{{
		Name:         "reports it in the change that adds it",
		Files:        withUnusedBase,
		WantFindings: []string{"warning FieldUnknown"},
	}})
}
