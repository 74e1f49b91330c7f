package changes_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

const (
	declaredRoot      = "{version: 1, clusters: [{name: prod, rootCharts: [{path: root, namespace: argocd}]}]}"
	ownApplicationKey = "root/templates/root.yaml"
	rootChartsAdvice  = "declare them under clusters[].rootCharts in .portcullis.yaml"
)

// Only an Application that always installs the root chart, settles its values.
func TestALossBelowARootChartNamesAConditionUnlessItsValuesAreKnown(t *testing.T) {
	for lossName, loss := range lossesBelowARootChart() {
		for name, root := range rootsWithKnownValues() {
			t.Run(lossName+"/"+name, func(t *testing.T) {
				t.Parallel()

				Case{
					Files:        undeclaredRootChart().With(loss).With(root),
					WantExitCode: cli.ExitFaults,
					WantFindings: []string{"error DataLoss"},
					WantNoMatch:  "installed with other values",
				}.Check(t)
			})
		}

		for name, root := range rootsWithGuessedValues() {
			t.Run(lossName+"/"+name, func(t *testing.T) {
				t.Parallel()

				Case{
					Files:        undeclaredRootChart().With(loss).With(root),
					Flags:        []string{"--allow-unchecked"}, // Another revision or repository is not available.
					WantExitCode: cli.ExitFaults,
					WantFindings: []string{"error DataLoss"},
					WantOutput:   rootChartsAdvice,
				}.Check(t, "NotBuilt")
			})
		}
	}
}

// The chart's own Application names a values file, which decides the name of the claim.
func TestTheValuesFileOfARootChartsOwnApplicationHidesNoLoss(t *testing.T) {
	withClaimName := func(file, inDefaults, inFile string) Files {
		wiki := Application{
			Name:   "wiki",
			Path:   "charts/wiki",
			Source: "helm: {valuesObject: {claim: '{{ .Values.claim }}'}}",
			Spec:   AutomatedPrune,
		}
		return undeclaredRootChart().With(wikiChart()).With(Files{
			ownApplicationKey:          ownApplication("helm: {valueFiles: [/" + file + "]}"),
			"root/templates/wiki.yaml": wiki.YAML(),
			"root/values.yaml":         "claim: " + inDefaults,
			file:                       "claim: " + inFile,
		})
	}

	for _, file := range []string{"settings/root.yaml", "root/values-prod.yaml"} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			renamed := withClaimName(file, "sample", Changed("pages", "files"))
			declared := strings.Replace(declaredRoot, "argocd", "argocd, valuesFiles: ["+file+"]", 1)

			RunCases(t, []Case{
				{
					Name:         "refuses a rename in the file",
					Files:        renamed,
					WantExitCode: cli.ExitFaults,
					WantFindings: []string{"error DataLoss"},
					WantNoMatch:  "unless",
				},
				{
					Name:         "refuses the rename once the chart is declared",
					Files:        renamed.With(Files{configFile: declared}),
					WantExitCode: cli.ExitFaults,
					WantFindings: []string{"error DataLoss"},
				},
				{
					Name:  "accepts a rename in the defaults, which the file overrides",
					Files: withClaimName(file, Changed("pages", "example"), "pages"),
				},
				{
					Name:  "accepts an edit of the file that keeps the name",
					Files: withClaimName(file, "sample", Changed("pages", "'pages'")),
				},
			})
		})
	}
}

func TestDeclaringARootChartSettlesTheConditionOfALoss(t *testing.T) {
	for name, loss := range lossesBelowARootChart() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			files := undeclaredRootChart().With(loss)
			lost := []string{"error DataLoss"}
			Case{Files: files, WantExitCode: cli.ExitFaults, WantFindings: lost, WantOutput: rootChartsAdvice}.Check(t)

			files[configFile] = declaredRoot
			Case{Files: files, WantExitCode: cli.ExitFaults, WantFindings: lost, WantNoMatch: "unless"}.Check(t)

			// With these values no cluster has the Application.
			switchedOff := Files{ownApplicationKey: ownApplication("helm: {valuesObject: {wiki: false}}")}
			Case{Files: undeclaredRootChart().With(loss).With(switchedOff)}.Check(t)

			files[configFile] = strings.Replace(declaredRoot, "argocd", "argocd, values: {wiki: false}", 1)
			Case{Files: files}.Check(t)
		})
	}
}

func TestARootChartWithKnownValuesPrunesTheApplicationsThatItDrops(t *testing.T) {
	own := Application{Name: "root", Metadata: ResourcesFinalizer, Path: "root", Spec: AutomatedPrune}.YAML()
	wiki := Application{Name: "wiki", Metadata: ResourcesFinalizer, Path: "wiki", Spec: AutomatedPrune}.YAML()
	withTemplates := func(own, wiki string) Files {
		return undeclaredRootChart().With(Files{
			ownApplicationKey:          own,
			"root/templates/wiki.yaml": wiki,
			"wiki/all.yaml":            Claim{Name: "pages"}.YAML(),
		})
	}

	RunCases(t, []Case{
		{
			Name:         "refuses a dropped child",
			Files:        withTemplates(own, Removed(wiki)),
			WantExitCode: cli.ExitFaults,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "refuses the removal of its own Application",
			Files:        withTemplates(Removed(own), wiki),
			WantExitCode: cli.ExitFaults,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "refuses the last child of a chart that has no Application of its own",
			Files:        withoutPath(withTemplates(own, Removed(wiki)), ownApplicationKey),
			WantExitCode: cli.ExitFaults,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   rootChartsAdvice,
		},
		{
			Name: "accepts dropping the last child if it has no data",
			Files: withoutPath(withTemplates(own, Removed(wiki)), ownApplicationKey).
				With(Files{"wiki/all.yaml": ConfigMap{Name: "wiki"}.YAML()}),
		},
		{
			Name:         "refuses a dropped child if its own Application is conditional",
			Files:        withTemplates("{{ if .Values.managed }}\n"+own+"{{ end }}", Removed(wiki)),
			WantExitCode: cli.ExitFaults,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   rootChartsAdvice,
		},
	})
}

// Law C3: the declaration of a root chart is an input. Without it, a run still shows each loss or does not pass.
func TestAMissingDeclarationOfARootChartHidesNoLoss(t *testing.T) {
	losses := lossesBelowARootChart()
	roots := rootsWithKnownValues()
	maps.Copy(roots, rootsWithGuessedValues())

	for seed := range *hiddenSeeds {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		lossName := oneOf(random, slices.Sorted(maps.Keys(losses))...)
		rootName := oneOf(random, slices.Sorted(maps.Keys(roots))...)

		t.Run(fmt.Sprintf("%d/%s/%s", seed, lossName, rootName), func(t *testing.T) {
			t.Parallel()
			undeclared := undeclaredRootChart().With(losses[lossName]).With(roots[rootName])
			declared := undeclared.With(Files{configFile: declaredRoot})

			if output, _ := Validate(t, declared); !slices.Contains(Findings(output), "error DataLoss") {
				t.Fatalf("with the declaration the run prints\n%s\nwant an error DataLoss", output)
			}
			output, exitCode := Validate(t, undeclared)
			if exitCode != cli.ExitFailure && !strings.Contains(output, "[DataLoss]") {
				t.Errorf("without the declaration the run exits with %d and shows no loss:\n%s", exitCode, output)
			}

			expectRandomEditIsNotHidden(t, seed, baseOf(declared), baseOf(undeclared))
		})
	}
}

// baseOf returns the old revision of a change.
func baseOf(change Files) Files {
	files := Files{}
	for name, text := range change {
		for strings.Contains(text, "<<") {
			before, rest, _ := strings.Cut(text, "<<")
			old, rest, _ := strings.Cut(rest, "|")
			_, after, _ := strings.Cut(rest, ">>")
			text = before + old + after
		}
		if text != "" {
			files[name] = text
		}
	}

	return files
}

// undeclaredRootChart returns an app of apps without templates.
func undeclaredRootChart() Files {
	return Files{
		".git/config":      "[remote \"origin\"]\n\turl = " + ownURL + "\n",
		"root/Chart.yaml":  "{apiVersion: v2, name: root, version: 1.0.0}",
		"root/values.yaml": "{wiki: true, managed: true, stage: prod, revision: HEAD}",
	}
}

// lossesBelowARootChart returns changes that delete the claim of the Application wiki, which the root chart renders.
func lossesBelowARootChart() map[string]Files {
	template := func(wiki Application) string {
		wiki.Name = "wiki"
		wiki.Spec = AutomatedPrune
		return "{{ if .Values.wiki }}\n" + wiki.YAML() + "{{ end }}"
	}
	claim := Claim{Name: "pages"}.YAML()

	return map[string]Files{
		"the claim moves with the path": {
			"root/templates/wiki.yaml":     template(Application{Path: "wiki/" + Changed("base", "prod")}),
			"wiki/base/kustomization.yaml": "resources: [settings.yaml" + Removed(", claim.yaml") + "]",
			"wiki/base/settings.yaml":      ConfigMap{Name: "wiki"}.YAML(),
			"wiki/base/claim.yaml":         Removed(claim),
			"wiki/prod/kustomization.yaml": Added("resources: [../base, claim.yaml]"),
			"wiki/prod/claim.yaml":         Added(claim),
		},
		"a value renames the claim": wikiChart().With(Files{
			"root/templates/wiki.yaml": template(Application{
				Path:   "charts/wiki",
				Source: "helm: {valueFiles: [../../overrides/wiki.yaml]}",
			}),
			"overrides/wiki.yaml": "claim: " + Changed("pages", "files"),
		}),
	}
}

// ownApplication returns the Application with which the root chart installs itself. source has further entries.
func ownApplication(source string) string {
	return Application{Name: "root", Path: "root", Source: source, Spec: AutomatedPrune}.YAML()
}

func rootsWithKnownValues() map[string]Files {
	return map[string]Files{
		"its own Application":     {ownApplicationKey: ownApplication("")},
		"a revision from a value": {ownApplicationKey: ownApplication("targetRevision: '{{ .Values.revision }}'")},
		"a manual sync":           {ownApplicationKey: Application{Name: "root", Path: "root"}.YAML()},
		"a parameter without effect": {
			ownApplicationKey: ownApplication("helm: {parameters: [{name: stage, value: dev}]}"),
		},
		"a values file without effect": {
			ownApplicationKey:    ownApplication("helm: {valueFiles: [../settings/root.yaml]}"),
			"settings/root.yaml": "stage: dev",
		},
	}
}

func rootsWithGuessedValues() map[string]Files {
	own := ownApplication("")

	return map[string]Files{
		"no own Application":        {},
		"a conditional Application": {ownApplicationKey: "{{ if .Values.managed }}\n" + own + "{{ end }}"},
		"another cluster":           {ownApplicationKey: strings.Replace(own, "in-cluster", "edge", 1)},
		"another revision":          {ownApplicationKey: ownApplication("targetRevision: v1.0.0")},
		"another repository":        {ownApplicationKey: strings.Replace(own, "fleet.git", "other.git", 1)},
		"another path": {
			ownApplicationKey: strings.Replace(own, "path: root", "path: tools", 1),
			"tools/all.yaml":  ConfigMap{Name: "tools"}.YAML(),
		},
		"two own Applications": {ownApplicationKey: own + strings.Replace(own, "name: root", "name: copy", 1)},
		"a value that is passed on": {
			ownApplicationKey: ownApplication("helm: {valuesObject: {wiki: {{ .Values.wiki }} }}"),
		},
		"added by the change": {ownApplicationKey: Added(own)},
	}
}
