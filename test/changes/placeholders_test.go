package changes

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/test/flux"
	"github.com/portcullis-operator/portcullis/test/judge/seeded"
)

const listedClusters = `argocd:
  clusters:
    - {name: north, server: 'https://north.example.com', labels: {fleet: shops, zone: cold}, annotations: {folder: eu/north, repo: '` + ownURL + `'}}
    - {name: south, server: 'https://south.example.com', labels: {fleet: shops, zone: warm}, annotations: {folder: us/south, repo: '` + ownURL + `'}}
`

// templated is a repository with one ApplicationSet. Its source has parameters such as {{name}}.
type templated struct {
	source string
	files  Files
	// edited is a file of the cluster north. It has the image tag 1 and, unless the layout keepsClaim, the text that gives a claim.
	edited     string
	keepsClaim bool
	// optional says that the Application works without that file, and unchecked that only exit code 2 can tell of its edit.
	optional, unchecked bool
}

const (
	valuesOfShop = "tag: 'tag-1'\npersistence: true\n"
	ownSource    = "repoURL: '" + ownURL + "', "
)

func shopChart(folder, defaults string) Files {
	return Files{
		folder + "/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n", folder + "/values.yaml": defaults,
		folder + "/templates/all.yaml": Workload("Deployment", "shop", "shop", "shop:{{ .Values.tag | trim }}", "") +
			"{{- if .Values.persistence }}\n" + Claim("data", "1Gi", "") + "{{- end }}\n",
	}
}

// perCluster returns the files of both clusters, given the name of each in their paths.
func perCluster(north, south string, of func(name string) Files) Files {
	return of(north).With(of(south))
}

func templatedLayouts() map[string]templated {
	manifests := Workload("Deployment", "shop", "shop", "shop:tag-1", "") + Claim("data", "1Gi", "")
	overlay := func(folder string) Files {
		return Files{folder + "/kustomization.yaml": "resources: [all.yaml]\n", folder + "/all.yaml": manifests}
	}
	chartIn := func(name string) Files { return shopChart("apps/"+name+"/shop", valuesOfShop) }
	fileOf := func(pattern, text string) func(string) Files {
		return func(name string) Files { return Files{fmt.Sprintf(pattern, name): text} }
	}
	chart := shopChart("shop", "tag: tag-0\npersistence: false\n")
	withValues := func(north, south string) Files {
		return chart.With(perCluster(north, south, fileOf("values/%s.yaml", valuesOfShop)))
	}
	helm := func(options string) string { return ownSource + "path: shop, helm: {" + options + "}" }
	return map[string]templated{
		"chart by name":  {source: ownSource + "path: 'apps/{{name}}/shop'", files: perCluster("north", "south", chartIn), edited: "apps/north/shop/values.yaml"},
		"chart by label": {source: ownSource + "path: 'apps/{{metadata.labels.zone}}/shop'", files: perCluster("cold", "warm", chartIn), edited: "apps/cold/shop/values.yaml"},
		"chart at any depth": {
			source: ownSource + "path: 'apps/{{metadata.annotations.folder}}/shop'", files: perCluster("eu/north", "us/south", chartIn), edited: "apps/eu/north/shop/values.yaml",
		},
		"chart anywhere": {
			source: ownSource + "path: '{{metadata.annotations.folder}}'", edited: "eu/north/values.yaml",
			files: perCluster("eu/north", "us/south", func(name string) Files { return shopChart(name, valuesOfShop) }),
		},
		"chart of an unknown repository": {
			source: "repoURL: '{{metadata.annotations.repo}}', path: 'apps/{{name}}/shop'", files: perCluster("north", "south", chartIn),
			edited: "apps/north/shop/values.yaml", unchecked: true,
		},
		"overlay": {
			source: ownSource + "path: 'apps/{{name}}'", edited: "apps/north/all.yaml",
			files: perCluster("apps/north", "apps/south", overlay),
		},
		"directory": {
			source: ownSource + "path: 'apps/{{metadata.labels.zone}}'", edited: "apps/cold/all.yaml",
			files: perCluster("cold", "warm", fileOf("apps/%s/all.yaml", manifests)),
		},
		"included file": {
			source: ownSource + "path: apps, directory: {include: '{{name}}.yaml'}", edited: "apps/north.yaml",
			files: perCluster("north", "south", fileOf("apps/%s.yaml", manifests)),
		},
		"component": {
			source: ownSource + "path: shop, kustomize: {components: ['../parts/{{name}}']}", edited: "parts/north/all.yaml",
			files: perCluster("north", "south", fileOf("parts/%s/all.yaml", manifests)).
				With(perCluster("north", "south", fileOf("parts/%s/kustomization.yaml", "kind: Component\nresources: [all.yaml]\n"))).
				With(Files{"shop/kustomization.yaml": "resources: [all.yaml]\n", "shop/all.yaml": ConfigMap("a: b")}),
		},
		"value file by name":  {source: helm("valueFiles: ['../values/{{name}}.yaml']"), files: withValues("north", "south"), edited: "values/north.yaml"},
		"value file by label": {source: helm("valueFiles: ['../values/{{metadata.labels.zone}}.yaml']"), files: withValues("cold", "warm"), edited: "values/cold.yaml"},
		"value file at any depth": {
			source: helm("valueFiles: ['../values/{{metadata.annotations.folder}}.yaml']"), files: withValues("eu/north", "us/south"), edited: "values/eu/north.yaml",
		},
		"optional value file": {
			source: helm("valueFiles: ['../values/{{name}}.yaml'], ignoreMissingValueFiles: true"), files: withValues("north", "south"),
			edited: "values/north.yaml", optional: true,
		},
		"value file of an unknown repository": {
			source: "repoURL: '{{metadata.annotations.repo}}', path: shop, helm: {valueFiles: ['../values/{{name}}.yaml']}", files: withValues("north", "south"),
			edited: "values/north.yaml", unchecked: true,
		},
		"file parameter": {
			source: helm("fileParameters: [{name: tag, path: '../tags/{{name}}.txt'}]"), edited: "tags/north.txt", keepsClaim: true,
			files: chart.With(perCluster("north", "south", fileOf("tags/%s.txt", "tag-1\n"))),
		},
		"override of a chart": {
			source: ownSource + "path: shop", edited: "shop/.argocd-source-north-shop.yaml", optional: true,
			files: chart.With(Files{"shop/.argocd-source-north-shop.yaml": "helm:\n  values: |\n    tag: tag-1\n    persistence: true\n"}),
		},
		"override of an overlay": {
			source: ownSource + "path: 'apps/{{metadata.labels.zone}}'", edited: "apps/cold/.argocd-source-argocd_north-shop.yaml", keepsClaim: true, optional: true,
			files: perCluster("apps/cold", "apps/warm", overlay).
				With(Files{"apps/cold/.argocd-source-argocd_north-shop.yaml": "kustomize: {images: ['shop:tag-1a']}\n"}),
		},
	}
}

// withSet returns the files of a layout with its ApplicationSet, in a style that the seed chooses.
func (l templated) withSet(seed int) Files {
	random := rand.New(rand.NewPCG(uint64(seed), 0))
	destination := []string{"name: '{{name}}'", "server: '{{server}}'"}[random.IntN(2)]
	generator := []string{"clusters: {selector: {matchLabels: {fleet: shops}}}", "clusters: {selector: {matchExpressions: [{key: zone, operator: Exists}]}}"}[random.IntN(2)]
	spec := "  generators: [{" + generator + "}]\n  template:\n    metadata: {name: '{{name}}-shop'}\n" +
		"    spec: {project: default, source: {" + l.source + "}, destination: {namespace: web, " + destination + "}, " + prune + "}\n"
	if random.IntN(2) == 0 {
		spec = "  goTemplate: true\n" + strings.ReplaceAll(spec, "{{", "{{.")
	}
	return l.files.With(Files{"argocd/shop.yaml": Object("argoproj.io/v1alpha1", "ApplicationSet", "shop, namespace: argocd", "spec:\n"+spec), "README.md": "one\n"})
}

// diffOf returns the output and the exit code of diff with some settings.
func diffOf(t *testing.T, before, after Files, settings string) (string, int) {
	t.Helper()
	dir := t.TempDir()
	writeAll(t, filepath.Join(dir, "old"), before)
	writeAll(t, filepath.Join(dir, "new"), after)
	writeAll(t, dir, map[string]string{
		"new/.git/HEAD": "ref: refs/heads/main\n", "new/.git/config": "[remote \"origin\"]\n\turl = " + ownURL + "\n", "config.yaml": "version: 1\n" + settings,
	})
	return Run(t, dir, "diff", "--config", filepath.Join(dir, "config.yaml"))
}

func (f Files) replacing(file string, pairs ...string) Files {
	return f.With(Files{file: strings.NewReplacer(pairs...).Replace(f[file])})
}

func (f Files) without(prefix string) Files {
	out := maps.Clone(f)
	maps.DeleteFunc(out, func(name, _ string) bool { return strings.HasPrefix(name, prefix) })
	return out
}

// knownEdit is a change whose effect both runs must show.
type knownEdit struct {
	before, after Files
	shows         string
}

func (l templated) knownEdits(files Files) map[string]knownEdit {
	edits := map[string]knownEdit{"a new image": {files, files.replacing(l.edited, "tag-1", "tag-2"), "-> shop:tag-2"}}
	if !l.keepsClaim {
		edits["a lost claim"] = knownEdit{files, files.replacing(l.edited, "persistence: true", "persistence: false", Claim("data", "1Gi", ""), ""), `\[DataLoss\]`}
	}
	if l.optional {
		edits["a new file"] = knownEdit{files.without(l.edited), files, `shop:tag-\d -> shop:tag-1`}
		edits["a deleted file"] = knownEdit{files, files.without(l.edited), `shop:tag-1a? -> shop:tag-\d`}
	}
	return edits
}

func TestAPlaceholderIsAWildcard(t *testing.T) {
	layouts := templatedLayouts()
	for i, name := range slices.Sorted(maps.Keys(layouts)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := layouts[name]
			files := l.withSet(i + *hiddenSeeds)
			for what, edit := range l.knownEdits(files) {
				shows := regexp.MustCompile(edit.shows).MatchString
				if out, _ := diffOf(t, edit.before, edit.after, listedClusters); !shows(out) {
					t.Errorf("%s: with the clusters the output lacks /%s/:\n%s", what, edit.shows, out)
				}
				out, code := diffOf(t, edit.before, edit.after, "")
				if l.unchecked && (code != cli.ExitFailure || !strings.Contains(out, "argocd.clusters")) || !l.unchecked && (code != cli.ExitOK || !shows(out)) {
					t.Errorf("%s: without the clusters the exit code is %d:\n%s", what, code, out)
				}
			}
			if out, code := diffOf(t, files, files.replacing("README.md", "one", "two"), ""); code != cli.ExitOK || !strings.Contains(out, noChangesSummary) {
				t.Errorf("an edit of the README gives exit code %d:\n%s", code, out)
			}
			for seed := range *hiddenSeeds / 4 {
				checkWithoutClusters(t, l, i**hiddenSeeds+seed)
			}
		})
	}
}

// checkWithoutClusters holds law C3 for one blind edit. Neither may the run without the clusters invent a certain loss.
func checkWithoutClusters(t *testing.T, l templated, seed int) {
	t.Helper()
	files := l.withSet(seed)
	edited, why := seeded.EditBlindly(seed, flux.Files(files))
	whole, code := diffOf(t, files, Files(edited), listedClusters)
	if code == cli.ExitFailure {
		return
	}
	out, code := diffOf(t, files, Files(edited), "")
	isSilent := code == cli.ExitOK && strings.Contains(out, noChangesSummary) && !strings.Contains(whole, noChangesSummary)
	certainLoss := regexp.MustCompile(`error: .*\[DataLoss\]`).MatchString
	if isSilent || certainLoss(out) && !strings.Contains(whole, "[DataLoss]") {
		t.Errorf("seed %d (%s): without the clusters the run gives\n%s\nand with them\n%s", seed, why, out, whole)
	}
}

func TestNoLossIsInferredFromAPlaceholder(t *testing.T) {
	const set = "argocd/shop.yaml"
	manifests := Claim("data", "1Gi", "") + ConfigMap("a: b")
	fixed := templated{source: ownSource + "path: apps/north", files: Files{"apps/north/all.yaml": manifests}}.withSet(1)
	parameter := func(name string) string {
		if strings.Contains(fixed[set], "goTemplate") {
			return "{{." + name + "}}"
		}
		return "{{" + name + "}}"
	}
	withPath := func(path string) Files { return fixed.replacing(set, "apps/north", "'"+path+"'") }
	byName := withPath("apps/" + parameter("name")).With(Files{"apps/south/all.yaml": manifests})
	withGenerator := func(files Files, generator string) Files {
		return files.With(Files{set: regexp.MustCompile(`generators: .*`).ReplaceAllLiteralString(files[set], "generators: [{"+generator+"}]")})
	}
	listed := withGenerator(fixed, "list: {elements: [{name: north, server: 'https://north.example.com'}]}")
	ofPlugin := withGenerator(byName, "plugin: {configMapRef: {name: shops}}")
	const cure = "(?s)NotCompared.*argocd.clusters"
	for name, c := range map[string]struct {
		knownEdit
		code int
	}{
		"the path gets the name":      {knownEdit{fixed, byName, cure}, cli.ExitFailure},
		"the path loses the name":     {knownEdit{byName, fixed, cure}, cli.ExitFailure},
		"the path is all placeholder": {knownEdit{fixed, withPath(parameter("metadata.annotations.folder")), cure}, cli.ExitFailure},
		"the path matches no folder":  {knownEdit{fixed, withPath("other/" + parameter("name")), "argocd.clusters"}, cli.ExitFailure},
		"a list becomes a selector":   {knownEdit{listed, fixed, cure}, cli.ExitFailure},
		"a cluster's folder goes":     {knownEdit{byName, byName.without("apps/south"), cure}, cli.ExitFailure},
		"a preview's folder goes":     {knownEdit{ofPlugin, ofPlugin.without("apps/south"), "kept PersistentVolumeClaim(?s:.*)0 warnings"}, cli.ExitOK},
		"a cluster's folder comes":    {knownEdit{byName.without("apps/south"), byName, "added PersistentVolumeClaim"}, cli.ExitOK},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out, code := diffOf(t, c.before, c.after, "")
			if code != c.code || strings.Contains(out, "DataLoss") || !regexp.MustCompile(c.shows).MatchString(out) {
				t.Errorf("want exit code %d with /%s/ and no loss, got %d:\n%s", c.code, c.shows, code, out)
			}
			if out, code := diffOf(t, c.before, c.after, listedClusters); c.code == cli.ExitFailure && code == cli.ExitFailure {
				t.Errorf("listing the clusters does not cure it:\n%s", out)
			}
		})
	}
	for name, files := range map[string]Files{"a fixed path": fixed, "a path with the name": byName} {
		t.Run("renamed Applications with "+name, func(t *testing.T) {
			t.Parallel()
			files = files.replacing(set, "-shop'}", "-shop', finalizers: [resources-finalizer.argocd.argoproj.io]}")
			if out, _ := diffOf(t, files, files.replacing(set, "-shop'", "-shop-v2'"), ""); !strings.Contains(out, "[DataLoss]") {
				t.Errorf("the loss is not reported:\n%s", out)
			}
		})
	}
}

func TestAReleasePerValueFileUsesWhatAnotherSetProvides(t *testing.T) {
	const set = "argocd/shop.yaml"
	files := templatedLayouts()["value file by label"].withSet(0)
	files = files.replacing("shop/templates/all.yaml", "image:", "envFrom: [{configMapRef: {name: settings}}], image:").With(Files{
		"argocd/infra.yaml": regexp.MustCompile(`path: shop, helm: .*\]\}`).ReplaceAllLiteralString(strings.NewReplacer("-shop", "-infra", "name: shop", "name: infra").Replace(files[set]), "path: infra"),
		"infra/all.yaml":    ConfigMap("a: b") + InWeb("ConfigMap", "other", ""),
	})
	if out, _ := diffOf(t, files, files.replacing("infra/all.yaml", ConfigMap("a: b"), ""), ""); !strings.Contains(Findings(out), "ReferenceMissing") {
		t.Errorf("the broken reference is not reported:\n%s", out)
	}
}
