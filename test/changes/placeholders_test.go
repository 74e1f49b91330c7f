package changes_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
	"github.com/portcullis-operator/portcullis/test/flux"
	"github.com/portcullis-operator/portcullis/test/judge/seeded"
)

// An ApplicationSet over unknown clusters has placeholders such as {{name}} in its paths. Each stands for every file
// that it could match, so an edit shows its effect whether or not the configuration lists the clusters.
func TestAPlaceholderInAPathMatchesTheFilesOfEveryCluster(t *testing.T) {
	for i, tt := range templatedLayouts() {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			files := tt.withSet(i + *hiddenSeeds)

			for _, edit := range tt.edits(files) {
				t.Run(edit.name, func(t *testing.T) {
					g := NewWithT(t)

					output, exitCode := runDiff(t, edit.before, edit.after, listedClusters)
					g.Expect(exitCode).To(Equal(cli.ExitOK), output)
					g.Expect(output).To(MatchRegexp(edit.wantMatch), "with the clusters listed")

					output, exitCode = runDiff(t, edit.before, edit.after)
					if tt.wantUnchecked {
						g.Expect(exitCode).To(Equal(cli.ExitFailure), output)
						g.Expect(output).To(ContainSubstring("argocd.clusters"))
					} else {
						g.Expect(exitCode).To(Equal(cli.ExitOK), output)
						g.Expect(output).To(MatchRegexp(edit.wantMatch), "without the clusters")
					}
				})
			}

			output, exitCode := runDiff(t, files, replaceInFile(files, "README.md", "one", "two"))
			Case{WantOutput: noChangesSummary}.CheckResult(t, output, exitCode)

			firstSeed := i * *hiddenSeeds
			for seed := range *hiddenSeeds / 4 {
				expectRandomEditNeedsNoClusters(t, tt, firstSeed+seed)
			}
		})
	}
}

const listedClusters = `argocd:
  clusters:
    - name: north
      server: https://north.example.com
      labels: {fleet: shops, zone: cold}
      annotations: {folder: eu/north, repo: '` + ownURL + `'}
    - name: south
      server: https://south.example.com
      labels: {fleet: shops, zone: warm}
      annotations: {folder: us/south, repo: '` + ownURL + `'}
`

const (
	setFile      = "argocd/shop.yaml"
	valuesOfShop = "tag: 'tag-1'\npersistence: true\n"
	ownSource    = "repoURL: '" + ownURL + "', "
)

// templatedLayout is a repository with one ApplicationSet for the clusters north and south.
type templatedLayout struct {
	name   string
	source string // The entries of the template's spec.source.
	files  Files

	edited     string // The file that gives north the image tag-1, and its claim.
	keepsClaim bool   // The edited file has no say in the claim.
	optional   bool   // The Application works without the edited file.

	wantUnchecked bool // Without the clusters, only exit code 2 can tell of an edit.
}

// templatedLayouts returns a layout for each place in which a placeholder can select a file.
func templatedLayouts() []templatedLayout {
	manifests := Workload{Kind: "Deployment", Name: "shop", AppLabel: "shop", Image: "shop:tag-1"}.YAML() +
		Claim{Name: "data"}.YAML()
	overlaysIn := func(north, south string) Files {
		return Files{
			north + "/kustomization.yaml": "resources: [all.yaml]\n",
			north + "/all.yaml":           manifests,
			south + "/kustomization.yaml": "resources: [all.yaml]\n",
			south + "/all.yaml":           manifests,
		}
	}
	chartsIn := func(north, south string) Files {
		return shopChart(north, valuesOfShop).With(shopChart(south, valuesOfShop))
	}
	helm := func(options string) string { return ownSource + "path: shop, helm: {" + options + "}" }

	return []templatedLayout{
		{
			name:   "chart anywhere",
			source: ownSource + "path: '{{metadata.annotations.folder}}'",
			files:  chartsIn("eu/north", "us/south"),
			edited: "eu/north/values.yaml",
		},
		{
			name:   "chart at any depth",
			source: ownSource + "path: 'apps/{{metadata.annotations.folder}}/shop'",
			files:  chartsIn("apps/eu/north/shop", "apps/us/south/shop"),
			edited: "apps/eu/north/shop/values.yaml",
		},
		{
			name:   "chart by label",
			source: ownSource + "path: 'apps/{{metadata.labels.zone}}/shop'",
			files:  chartsIn("apps/cold/shop", "apps/warm/shop"),
			edited: "apps/cold/shop/values.yaml",
		},
		{
			name:   "chart by name",
			source: ownSource + "path: 'apps/{{name}}/shop'",
			files:  chartsIn("apps/north/shop", "apps/south/shop"),
			edited: "apps/north/shop/values.yaml",
		},
		{
			name:          "chart of an unknown repository",
			source:        "repoURL: '{{metadata.annotations.repo}}', path: 'apps/{{name}}/shop'",
			files:         chartsIn("apps/north/shop", "apps/south/shop"),
			edited:        "apps/north/shop/values.yaml",
			wantUnchecked: true,
		},
		{
			name:   "component",
			source: ownSource + "path: shop, kustomize: {components: ['../parts/{{name}}']}",
			files: Files{
				"parts/north/kustomization.yaml": "kind: Component\nresources: [all.yaml]\n",
				"parts/north/all.yaml":           manifests,
				"parts/south/kustomization.yaml": "kind: Component\nresources: [all.yaml]\n",
				"parts/south/all.yaml":           manifests,
				"shop/kustomization.yaml":        "resources: [all.yaml]\n",
				"shop/all.yaml":                  ConfigMap{Data: "a: b"}.YAML(),
			},
			edited: "parts/north/all.yaml",
		},
		{
			name:   "directory",
			source: ownSource + "path: 'apps/{{metadata.labels.zone}}'",
			files: Files{
				"apps/cold/all.yaml": manifests,
				"apps/warm/all.yaml": manifests,
			},
			edited: "apps/cold/all.yaml",
		},
		{
			name:   "file parameter",
			source: helm("fileParameters: [{name: tag, path: '../tags/{{name}}.txt'}]"),
			files: sharedChart().With(Files{
				"tags/north.txt": "tag-1\n",
				"tags/south.txt": "tag-1\n",
			}),
			edited:     "tags/north.txt",
			keepsClaim: true,
		},
		{
			name:   "included file",
			source: ownSource + "path: apps, directory: {include: '{{name}}.yaml'}",
			files: Files{
				"apps/north.yaml": manifests,
				"apps/south.yaml": manifests,
			},
			edited: "apps/north.yaml",
		},
		{
			name:     "optional value file",
			source:   helm("valueFiles: ['../values/{{name}}.yaml'], ignoreMissingValueFiles: true"),
			files:    sharedChart("values/north.yaml", "values/south.yaml"),
			edited:   "values/north.yaml",
			optional: true,
		},
		{
			name:   "overlay",
			source: ownSource + "path: 'apps/{{name}}'",
			files:  overlaysIn("apps/north", "apps/south"),
			edited: "apps/north/all.yaml",
		},
		{
			name:   "override of a chart",
			source: ownSource + "path: shop",
			files: sharedChart().With(Files{
				"shop/.argocd-source-north-shop.yaml": "helm:\n  values: |\n    tag: tag-1\n    persistence: true\n",
			}),
			edited:   "shop/.argocd-source-north-shop.yaml",
			optional: true,
		},
		{
			name:   "override of an overlay",
			source: ownSource + "path: 'apps/{{metadata.labels.zone}}'",
			files: overlaysIn("apps/cold", "apps/warm").With(Files{
				"apps/cold/.argocd-source-argocd_north-shop.yaml": "kustomize: {images: ['shop:tag-1a']}\n",
			}),
			edited:     "apps/cold/.argocd-source-argocd_north-shop.yaml",
			keepsClaim: true,
			optional:   true,
		},
		{
			name:   "value file at any depth",
			source: helm("valueFiles: ['../values/{{metadata.annotations.folder}}.yaml']"),
			files:  sharedChart("values/eu/north.yaml", "values/us/south.yaml"),
			edited: "values/eu/north.yaml",
		},
		{
			name:   "value file by label",
			source: helm("valueFiles: ['../values/{{metadata.labels.zone}}.yaml']"),
			files:  sharedChart("values/cold.yaml", "values/warm.yaml"),
			edited: "values/cold.yaml",
		},
		{
			name:   "value file by name",
			source: helm("valueFiles: ['../values/{{name}}.yaml']"),
			files:  sharedChart("values/north.yaml", "values/south.yaml"),
			edited: "values/north.yaml",
		},
		{
			name: "value file of an unknown repository",
			source: "repoURL: '{{metadata.annotations.repo}}', " +
				"path: shop, helm: {valueFiles: ['../values/{{name}}.yaml']}",
			files:         sharedChart("values/north.yaml", "values/south.yaml"),
			edited:        "values/north.yaml",
			wantUnchecked: true,
		},
	}
}

// shopChart returns a chart whose values choose an image tag, and whether there is a claim.
func shopChart(folder, defaults string) Files {
	return Files{
		folder + "/Chart.yaml":  "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
		folder + "/values.yaml": defaults,
		folder +
			"/templates/all.yaml": Workload{
			Kind:     "Deployment",
			Name:     "shop",
			AppLabel: "shop",
			Image:    "shop:{{ .Values.tag | trim }}",
		}.YAML() +
			"{{- if .Values.persistence }}\n" + Claim{Name: "data"}.YAML() + "{{- end }}\n",
	}
}

// sharedChart returns the chart shop with the image tag-0 and no claim, and values files that override both.
func sharedChart(valuesFiles ...string) Files {
	files := shopChart("shop", "tag: tag-0\npersistence: false\n")
	for _, name := range valuesFiles {
		files[name] = valuesOfShop
	}

	return files
}

// withSet returns the files of a layout with its ApplicationSet, in a style that the seed chooses.
func (l templatedLayout) withSet(seed int) Files {
	random := rand.New(rand.NewPCG(uint64(seed), 0))
	destination := oneOf(random, "name: '{{name}}'", "server: '{{server}}'")
	selector := oneOf(random, "matchLabels: {fleet: shops}", "matchExpressions: [{key: zone, operator: Exists}]")
	spec := fmt.Sprintf(`  generators: [{clusters: {selector: {%s}}}]
  template:
    metadata: {name: '{{name}}-shop'}
    spec: {project: default, source: {%s}, destination: {namespace: web, %s}, %s}
`, selector, l.source, destination, AutomatedPrune)
	if random.IntN(2) == 0 {
		spec = "  goTemplate: true\n" + strings.ReplaceAll(spec, "{{", "{{.")
	}

	return l.files.With(Files{
		setFile: Object{
			APIVersion: "argoproj.io/v1alpha1",
			Kind:       "ApplicationSet",
			Name:       "shop",
			Namespace:  "argocd",
			Body:       "spec:\n" + spec,
		}.YAML(),
		"README.md": "one\n",
	})
}

// layoutEdit is a change whose effect the diff must show.
type layoutEdit struct {
	name          string
	before, after Files
	wantMatch     string
}

// edits returns the changes of the edited file that apply to the layout.
func (l templatedLayout) edits(files Files) []layoutEdit {
	newImage := replaceInFile(files, l.edited, "tag-1", "tag-2")
	edits := []layoutEdit{{name: "a new image", before: files, after: newImage, wantMatch: "-> shop:tag-2"}}

	if !l.keepsClaim {
		noClaim := replaceInFile(files, l.edited, "persistence: true", "persistence: false")
		noClaim = replaceInFile(noClaim, l.edited, Claim{Name: "data"}.YAML(), "")
		edits = append(
			edits,
			layoutEdit{name: "a lost claim", before: files, after: noClaim, wantMatch: `\[DataLoss\]`},
		)
	}
	if l.optional {
		noFile := withoutPath(files, l.edited)
		edits = append(
			edits,
			layoutEdit{name: "a new file", before: noFile, after: files, wantMatch: `shop:tag-\d -> shop:tag-1`},
			layoutEdit{name: "a deleted file", before: files, after: noFile, wantMatch: `shop:tag-1a? -> shop:tag-\d`},
		)
	}

	return edits
}

// expectRandomEditNeedsNoClusters checks that a run without the clusters neither hides an edit nor invents a loss.
func expectRandomEditNeedsNoClusters(t *testing.T, repository templatedLayout, seed int) {
	t.Helper()
	g := NewWithT(t)
	files := repository.withSet(seed)
	edited, description := seeded.EditBlindly(seed, flux.Files(files))

	fullOutput, exitCode := runDiff(t, files, Files(edited), listedClusters)
	if exitCode == cli.ExitFailure {
		return // The edit leaves nothing to compare with.
	}
	output, exitCode := runDiff(t, files, Files(edited))

	if passesAsUnchanged(output, exitCode) {
		g.Expect(fullOutput).To(
			ContainSubstring(noChangesSummary),
			"seed %d (%s) is hidden without the clusters",
			seed,
			description,
		)
	}
	if !strings.Contains(fullOutput, "[DataLoss]") {
		g.Expect(output).NotTo(
			MatchRegexp(`error: .*\[DataLoss\]`),
			"seed %d (%s) is no loss with the clusters",
			seed,
			description,
		)
	}
}
