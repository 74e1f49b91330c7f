package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// An object that is applied before its CRD, Namespace or ServiceAccount gets a warning only if the change causes that.
// In most cases the Kustomization a has the object, and b has what it needs but waits for a. A finding that the base
// had too is not printed, and the summary counts it as "1 existing".
func TestOnlyANewWrongOrderIsReported(t *testing.T) {
	const appliedTooLate = `\[AppliedTooLate\]`
	crd := DiskCRD{Group: "example.com"}.YAML()
	diskNamed := func(name string) string {
		return Object{
			APIVersion: "example.com/v1",
			Kind:       "Disk",
			Name:       name,
			Namespace:  "web",
			Body:       "spec: {}",
		}.YAML()
	}
	configMapInShop := Object{Kind: "ConfigMap", Name: "c", Namespace: "shop"}.YAML()
	hookBeforeItsAccount := func(name, image string) string {
		hook := PodOwner{
			Kind:        "Job",
			Name:        name,
			Annotations: helmHook("pre-install"),
			PodSpec:     "serviceAccountName: runner",
		}.YAML()
		return withImage(hook, image) + Object{Kind: "ServiceAccount", Name: "runner", Namespace: "web"}.YAML()
	}

	RunCases(t, []Case{
		{
			Name: "accepts an unrelated edit",
			Files: TwoKustomizations{
				ManifestsA: diskNamed("one") + EmptyConfigMap(Changed("c", "d")),
				SpecB:      "dependsOn: [{name: a}]",
				ManifestsB: crd,
			}.Files(),
			WantOutput:  "1 existing",
			WantNoMatch: appliedTooLate,
		},
		{
			Name: "accepts a second object that waits for the same CRD",
			Files: TwoKustomizations{
				ManifestsA: Added(diskNamed("first")) + diskNamed("one"),
				SpecB:      "dependsOn: [{name: a}]",
				ManifestsB: crd,
			}.Files(),
			WantOutput:  "1 existing",
			WantNoMatch: appliedTooLate,
		},
		{
			Name: "accepts a rename of the waiting object",
			Files: TwoKustomizations{
				ManifestsA: diskNamed(Changed("one", "two")),
				SpecB:      "dependsOn: [{name: a}]",
				ManifestsB: crd,
			}.Files(),
			WantOutput:  "1 existing",
			WantNoMatch: appliedTooLate,
		},
		{
			Name: "accepts a move of the waiting object to another file",
			Files: TwoKustomizations{SpecB: "dependsOn: [{name: a}]", ManifestsB: crd}.Files().With(Files{
				Changed("a/x.yaml", "a/y.yaml"): diskNamed("one"),
			}),
			WantOutput:  "1 existing",
			WantNoMatch: appliedTooLate,
		},
		{
			Name: "accepts an edit of a waiting hook",
			Files: FluxRelease{
				Template:      hookBeforeItsAccount(Changed("job", "task"), Changed("a:1", "a:2")),
				WithNamespace: true,
			}.Files(),
			WantOutput:  "1 existing",
			WantNoMatch: appliedTooLate,
		},
		{
			Name: "warns of a new dependsOn that delays the CRD",
			Files: TwoKustomizations{
				ManifestsA: diskNamed("one"),
				SpecB:      Added("dependsOn: [{name: a}]"),
				ManifestsB: crd,
			}.Files(),
			WantFindings: []string{"warning AppliedTooLate"},
			WantMatch:    appliedTooLate,
			WantNoMatch:  "existing",
		},
		{
			Name: "warns of the first object that needs the CRD",
			Files: TwoKustomizations{
				ManifestsA: Added(diskNamed("one")),
				SpecB:      "dependsOn: [{name: a}]",
				ManifestsB: crd,
			}.Files(),
			WantFindings: []string{"warning AppliedTooLate"},
			WantMatch:    appliedTooLate,
			WantNoMatch:  "existing",
		},
		{
			Name: "warns only of the new one of two needs",
			Files: TwoKustomizations{
				ManifestsA: diskNamed("one") + Added(configMapInShop),
				SpecB:      "dependsOn: [{name: a}]",
				ManifestsB: crd + Namespace("shop"),
			}.Files(),
			WantFindings: []string{"warning AppliedTooLate"},
			WantMatch:    "Namespace shop.*" + appliedTooLate,
			WantNoMatch:  "Disk",
		},
	})
}

// The chart with the CRD renders only after the change, so the base could not show the wrong order.
func TestAWrongOrderIsNotNewJustBecauseTheBaseDoesNotRender(t *testing.T) {
	const appliedTooLate = `\[AppliedTooLate\]`
	diskManifest := Object{
		APIVersion: "example.com/v1",
		Kind:       "Disk",
		Name:       "one",
		Namespace:  "web",
		Body:       "spec: {}",
	}.YAML()
	besideRepairedChart := func(manifests string) Files {
		files := FluxRelease{Template: DiskCRD{Group: "example.com"}.YAML(), WithNamespace: true}.Files().With(Files{
			"apps/disk.yaml": manifests,
		})
		files["charts/web/templates/old.yaml"] = Removed(
			`{{ if not (lookup "v1" "Secret" "web" "a") }}{{ fail "no" }}{{ end }}`,
		)
		return files
	}

	RunCases(t, []Case{
		{
			Name:         "does not report the order of an existing object",
			Files:        besideRepairedChart(diskManifest),
			WantExitCode: 2,
			WantFindings: []string{"warning NotCompared"},
			WantNoMatch:  appliedTooLate,
		},
		{
			Name:         "reports the order of a new object",
			Files:        besideRepairedChart(Added(diskManifest)),
			WantExitCode: 2,
			WantFindings: []string{"warning AppliedTooLate", "warning NotCompared"},
			WantMatch:    appliedTooLate,
		},
	})
}
