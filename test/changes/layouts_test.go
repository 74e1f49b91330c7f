package changes_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/repo/gitfs"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

var layoutSeeds = flag.Uint64("layouts", 4, "number of seeds for each case in the tests of random layouts")

// rootKind is the way in which a cluster finds its apps.
type rootKind string

const (
	fluxWithSync      rootKind = "Flux with gotk-sync.yaml"
	fluxWithoutSync   rootKind = "Flux without gotk-sync.yaml"
	argoSelfManaged   rootKind = "Argo CD with a root that applies itself"
	argoRootElsewhere rootKind = "Argo CD with a root elsewhere"
	argoRootChart     rootKind = "Argo CD with a chart of Applications"
)

// The same apps are written once plainly, and once with random file names, unapplied leftovers, ignored files and
// annotations for the other tool. None of that reaches the cluster, so the findings and the objects must be equal.
func TestTheLayoutOfARepositoryChangesNeitherFindingsNorObjects(t *testing.T) {
	for _, root := range []rootKind{fluxWithSync, fluxWithoutSync, argoSelfManaged, argoRootElsewhere, argoRootChart} {
		t.Run(string(root), func(t *testing.T) {
			t.Parallel()
			g := NewWithT(t)

			var allFindings []string
			for seed := range *layoutSeeds {
				random := rand.New(rand.NewPCG(seed, 0))
				apps := randomApps(random)
				plain := layout{root: root, files: Files{}}
				varied := layout{root: root, files: Files{}, random: random}

				wantFindings, wantObjects := plain.validateAndBuild(t, apps)
				findings, objects := varied.validateAndBuild(t, apps)

				input := fmt.Sprintf("seed %d with the files %v", seed, varied.files)
				g.Expect(findings).To(ConsistOf(wantFindings), input)
				g.Expect(objects).To(ConsistOf(wantObjects), input)
				deployments := strings.Count(strings.Join(objects, "\n"), "{Deployment ")
				g.Expect(deployments).To(Equal(len(apps)), "want a Deployment for each app from %s", input)
				allFindings = append(allFindings, findings...)
			}

			g.Expect(allFindings).To(ContainElement(ContainSubstring("99999")), "no seed has an invalid port")
			g.Expect(allFindings).To(ContainElement(ContainSubstring("-setings")), "no seed has a misspelled name")
		})
	}
}

// shopApp has the manifests of an app. A layout replaces the word ANNOTATIONS in them.
type shopApp struct{ configMap, service, deployment string }

// randomApps returns three apps in one namespace. Each reads the ConfigMap of the next, and some have a mistake.
func randomApps(random *rand.Rand) []shopApp {
	names := []string{"till", "board", "stock"}
	apps := make([]shopApp, len(names))
	for i, name := range names {
		next := names[(i+1)%len(names)]
		settings, port := next+"-settings", "80"
		switch random.IntN(3) {
		case 0:
			settings = next + "-setings"
		case 1:
			port = "99999"
		}

		deployment := Workload{
			Kind:        "Deployment",
			Name:        name,
			Namespace:   "shop",
			Annotations: "ANNOTATIONS",
			AppLabel:    name,
			Image:       "a:1",
		}.YAML()
		apps[i] = shopApp{
			configMap: ConfigMap{
				Name:        name + "-settings",
				Namespace:   "shop",
				Annotations: "ANNOTATIONS",
				Data:        "a: b",
			}.YAML(),
			service: Object{
				Kind:        "Service",
				Name:        name,
				Namespace:   "shop",
				Annotations: "ANNOTATIONS",
				Body:        "spec: {selector: {app: " + name + "}, ports: [{port: " + port + ", targetPort: 80}]}",
			}.YAML(),
			deployment: withContainerFields(deployment, "envFrom: [{configMapRef: {name: "+settings+"}}]"),
		}
	}

	return apps
}

// layout arranges apps in files. Without a source of randomness it takes the first of all choices.
type layout struct {
	random *rand.Rand
	root   rootKind
	files  Files
}

// validateAndBuild lays the apps out, and returns the findings and the cluster's objects without any path.
func (l layout) validateAndBuild(t *testing.T, apps []shopApp) (findings, objects []string) {
	t.Helper()

	owners := l.addApps(apps)
	l.addLeftovers(apps, owners)
	cluster := l.addRoot(owners)
	dir := filepath.Join(l.files.Write(t), "new")
	runGit(t, "init", "-q", dir)

	var output struct {
		Results []jsonFinding
		Objects []struct {
			Object struct {
				Kind       string
				Metadata   struct{ Name, Namespace string }
				Spec, Data map[string]any
			}
		}
	}
	for _, args := range [][]string{{"validate"}, {"build", "--cluster", cluster}} {
		var stdout, stderr strings.Builder
		env := cliEnv(dir, &stdout, &stderr)
		env.Ignored = gitfs.Ignored
		exitCode := cli.Run(t.Context(), env, append(args, "-o", "json", "."))
		if err := json.Unmarshal([]byte(stdout.String()), &output); err != nil {
			t.Fatalf("%q exits with %d and prints no JSON: %v\n%s\n%v", args, exitCode, err, stderr.String(), l.files)
		}
	}

	for _, result := range output.Results {
		findings = append(findings, result.Severity+" "+result.Code+": "+result.Message)
	}
	for _, built := range output.Objects {
		delete(built.Object.Spec, "path")
		delete(built.Object.Spec, "source")
		objects = append(objects, fmt.Sprint(built.Object))
	}

	return findings, objects
}

// addApps gives each app a folder, and returns the manifests that apply those folders.
func (l layout) addApps(apps []shopApp) (owners []string) {
	annotations := l.pick("", "argocd.argoproj.io/hook: Skip", "argocd.argoproj.io/hook: PreSync")
	if !l.isFlux() {
		annotations = l.pick(
			"",
			"kustomize.toolkit.fluxcd.io/ssa: Ignore",
			"kustomize.toolkit.fluxcd.io/reconcile: disabled",
		)
	}
	annotate := strings.NewReplacer("ANNOTATIONS", annotations).Replace

	for i, app := range apps {
		parent := l.pick("apps", "dispatcher", "patches", "a/docs", "z/clusters")
		dir := fmt.Sprint(parent, "/", l.pick("app", "patchwork"), i)
		manifests := []string{annotate(app.configMap), annotate(app.service), annotate(app.deployment)}
		if i == 0 {
			manifests = append(manifests, Namespace("shop"))
		}

		files := l.addFolder(dir, manifests, "all.yaml", "more.yml", "patch.yaml")
		if l.maybe() {
			l.files[dir+"/kustomization.yaml"] = "resources: [" + strings.Join(files, ", ") + "]\n"
			l.files[dir+"/unapplied.yaml"] = Object{Kind: "ConfigMap", Name: "till-setings", Namespace: "shop"}.YAML()
		}
		if l.maybe() {
			l.files[dir+"/local.yaml"] = Object{Kind: "ConfigMap", Name: "board-setings", Namespace: "shop"}.YAML()
		}
		owners = append(owners, l.owner(fmt.Sprint("app", i), dir))
	}

	return owners
}

// addLeftovers adds unapplied and ignored files, which would cause or hide findings if they counted.
func (l layout) addLeftovers(apps []shopApp, owners []string) {
	if l.maybe() {
		l.files["unapplied/old/kustomization.yaml"] = "resources: [all.yaml]\n"
		l.files["unapplied/old/all.yaml"] = Object{Kind: "ConfigMap", Name: "stock-setings", Namespace: "shop"}.YAML()
		l.files["unapplied/owner.yaml"] = l.owner("old", "unapplied/old")
	}
	if l.maybe() { // An earlier copy of all apps, in which each misspells its ConfigMap.
		configMaps := apps[0].configMap + apps[1].configMap + apps[2].configMap
		deployments := apps[0].deployment + apps[1].deployment + apps[2].deployment
		misspell := strings.NewReplacer("ANNOTATIONS", "", "-settings}", "-setings}").Replace
		l.files["unapplied/copy/kustomization.yaml"] = "resources: [all.yaml]\n"
		l.files["unapplied/copy/all.yaml"] = misspell(configMaps + deployments)
	}
	if l.maybe() {
		l.files["built/owners.yaml"] = strings.Join(owners, "")
	}
	l.files[".gitignore"] = "built/\nlocal.yaml\n"
}

// addRoot adds the owners and whatever applies them, and returns the name of the cluster.
func (l layout) addRoot(owners []string) string {
	dir := "clusters/" + l.pick("prod", "dispatcher")
	root := l.owner("root", dir)

	switch l.root {
	case fluxWithSync:
		l.files[dir+"/flux-system/gotk-sync.yaml"] = FluxBootstrap(filepath.Base(dir))
		fallthrough
	case fluxWithoutSync:
		l.addFolder(dir, owners, "apps.yaml", "a/apps.yaml", "z/deep/apps.yaml")
	case argoSelfManaged:
		l.addCopy(root)
		l.addApplications(dir, append(owners, root))
	case argoRootElsewhere:
		l.files[l.pick("bootstrap", "z")+"/root.yaml"] = root
		l.addCopy(root)
		l.addApplications(dir, owners)
	case argoRootChart:
		l.files[dir+"/root.yaml"] = l.owner("root", "chart")
		l.files["chart/Chart.yaml"] = "apiVersion: v2\nname: apps\nversion: 1.0.0\n"
		l.addCopy(l.owner("root", "chart"))
		l.addFolder("chart/templates", owners, "apps.yaml", "more.yaml")
	}

	return dir
}

// addApplications writes Applications into a plain folder or an overlay.
func (l layout) addApplications(dir string, applications []string) {
	files := l.addFolder(dir, applications, "apps.yaml", "more.yaml")
	if l.maybe() {
		l.files[dir+"/kustomization.yaml"] = "resources: [" + strings.Join(files, ", ") + "]\n"
	}
}

// addCopy repeats a root in a file or an overlay that nothing applies.
func (l layout) addCopy(root string) {
	if l.random == nil {
		return
	}
	file := l.pick(
		"backup/root.yaml",
		"a/root.yaml",
		"docs/root.yaml",
		"zz/root.yaml",
		"bootstrap/root-old.yaml",
		"old/root.yaml",
	)
	hasNeutralName := file == "a/root.yaml" || file == "zz/root.yaml"
	if hasNeutralName && l.root == argoSelfManaged {
		return // It would be the file that is applied by hand, and so a part of the cluster.
	}
	l.files[file] = root
	if file == "old/root.yaml" {
		l.files["old/kustomization.yaml"] = "resources: [root.yaml]\n"
	}
}

// addFolder spreads manifests over files, and returns those.
func (l layout) addFolder(dir string, manifests []string, names ...string) (files []string) {
	for _, manifest := range manifests {
		name := l.pick(names...)
		l.files[dir+"/"+name] += manifest
		if !slices.Contains(files, name) {
			files = append(files, name)
		}
	}

	return files
}

// owner returns the Kustomization or Application that applies a folder.
func (l layout) owner(name, dir string) string {
	if l.isFlux() {
		return pruningKustomization(name, "./"+dir)
	}

	return strings.Replace(Application{Name: name, Path: dir}.YAML(), "namespace: web", "namespace: shop", 1)
}

func (l layout) isFlux() bool { return l.root == fluxWithSync || l.root == fluxWithoutSync }

// pick draws an option. The plain layout takes the first.
func (l layout) pick(options ...string) string {
	if l.random == nil {
		return options[0]
	}

	return options[l.random.IntN(len(options))]
}

// maybe tosses a coin. The plain layout always says no.
func (l layout) maybe() bool { return l.pick("no", "yes") == "yes" }
