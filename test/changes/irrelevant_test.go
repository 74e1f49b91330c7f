package changes

import (
	"encoding/json"
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/repo/gitfs"
)

var layoutSeeds = flag.Uint64("layouts", 4, "number of seeds for each kind of root in TestWhatIsIrrelevantChangesNothing")

// shop is what a cluster gets: the manifests of each app. ANNOTATIONS stands for those that no tool of the cluster reads.
type shop [][]string

// randomShop returns three apps in one namespace. Each reads the ConfigMap of the next, and some have a mistake.
func randomShop(random *rand.Rand) shop {
	out := make(shop, 3)
	for i := range out {
		names := []string{"till", "board", "stock"}
		metadata, settings, port := names[i]+", namespace: shop, annotations: {ANNOTATIONS}", names[(i+1)%3]+"-settings", "80"
		switch random.IntN(3) {
		case 0:
			settings = strings.Replace(settings, "tt", "t", 1)
		case 1:
			port = "99999"
		}
		out[i] = []string{
			Object("v1", "ConfigMap", names[i]+"-settings, namespace: shop, annotations: {ANNOTATIONS}", "data: {a: b}"),
			Object("v1", "Service", metadata, "spec: {selector: {app: "+names[i]+"}, ports: [{port: "+port+", targetPort: 80}]}"),
			strings.Replace(Workload("Deployment", metadata, names[i], "a:1", ""), "'a:1'", "'a:1', envFrom: [{configMapRef: {name: "+settings+"}}]", 1),
		}
	}
	out[0] = append(out[0], Object("v1", "Namespace", "shop", ""))
	return out
}

// layout writes a shop down. Without a source of randomness it takes the first of all choices.
type layout struct {
	random *rand.Rand
	root   string
	files  Files
}

func (l layout) pick(options ...string) string {
	if l.random == nil {
		return options[0]
	}
	return options[l.random.IntN(len(options))]
}

func (l layout) maybe() bool { return l.pick("no", "yes") == "yes" }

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

// write returns the name of the cluster.
func (l layout) write(s shop) string {
	argoCD, annotations := strings.HasPrefix(l.root, "Argo CD"), l.pick("", "argocd.argoproj.io/hook: Skip", "argocd.argoproj.io/hook: PreSync")
	if argoCD {
		annotations = l.pick("", "kustomize.toolkit.fluxcd.io/ssa: Ignore", "kustomize.toolkit.fluxcd.io/reconcile: disabled")
	}
	owner := func(name, dir string) string {
		if !argoCD {
			return Kustomization(name, "./"+dir, "prune: true")
		}
		return Object("argoproj.io/v1alpha1", "Application", name+", namespace: argocd", "spec: {project: default, destination: {name: in-cluster, namespace: shop}, "+
			"source: {repoURL: 'https://git.example.com/fleet.git', path: "+dir+"}}")
	}
	var owners []string
	for i, manifests := range s {
		dir := fmt.Sprint(l.pick("apps", "dispatcher", "patches", "a/docs", "z/clusters"), "/", l.pick("app", "patchwork"), i)
		var annotated []string
		for _, manifest := range manifests {
			annotated = append(annotated, strings.ReplaceAll(manifest, "ANNOTATIONS", annotations))
		}
		if files := l.addFolder(dir, annotated, "all.yaml", "more.yml", "patch.yaml"); l.maybe() {
			l.files[dir+"/kustomization.yaml"] = "resources: [" + strings.Join(files, ", ") + "]\n"
			l.files[dir+"/unapplied.yaml"] = Object("v1", "ConfigMap", "till-setings, namespace: shop", "")
		}
		if l.maybe() {
			l.files[dir+"/local.yaml"] = Object("v1", "ConfigMap", "board-setings, namespace: shop", "")
		}
		owners = append(owners, owner(fmt.Sprint("app", i), dir))
	}
	if l.maybe() {
		l.files["unapplied/old/kustomization.yaml"] = "resources: [all.yaml]\n"
		l.files["unapplied/old/all.yaml"] = Object("v1", "ConfigMap", "stock-setings, namespace: shop", "")
		l.files["unapplied/owner.yaml"] = owner("old", "unapplied/old")
	}
	if l.maybe() { // An earlier copy of all apps, in which each misspells its ConfigMap.
		earlier := slices.Concat(s[0][:1], s[1][:1], s[2][:1], s[0][2:3], s[1][2:3], s[2][2:3])
		l.files["unapplied/copy/kustomization.yaml"] = "resources: [all.yaml]\n"
		l.files["unapplied/copy/all.yaml"] = strings.NewReplacer("ANNOTATIONS", "", "-settings}", "-setings}").Replace(strings.Join(earlier, ""))
	}
	if l.maybe() {
		l.files["built/owners.yaml"] = strings.Join(owners, "")
	}
	l.files[".gitignore"] = "built/\nlocal.yaml\n"
	return l.addRoot(owners, owner)
}

func (l layout) addRoot(owners []string, owner func(name, dir string) string) string {
	dir := "clusters/" + l.pick("prod", "dispatcher")
	switch l.root {
	case "Flux with gotk-sync.yaml":
		l.files[dir+"/flux-system/gotk-sync.yaml"] = Cluster(filepath.Base(dir))
		fallthrough
	case "Flux without gotk-sync.yaml":
		l.addFolder(dir, owners, "apps.yaml", "a/apps.yaml", "z/deep/apps.yaml")
	case "Argo CD with a root that applies itself":
		owners = append(owners, owner("root", dir))
		l.addCopy(owner("root", dir))
		if files := l.addFolder(dir, owners, "apps.yaml", "more.yaml"); l.maybe() {
			l.files[dir+"/kustomization.yaml"] = "resources: [" + strings.Join(files, ", ") + "]\n"
		}
	case "Argo CD with a root elsewhere":
		l.files[l.pick("bootstrap", "z")+"/root.yaml"] = owner("root", dir)
		l.addCopy(owner("root", dir))
		if files := l.addFolder(dir, owners, "apps.yaml", "more.yaml"); l.maybe() {
			l.files[dir+"/kustomization.yaml"] = "resources: [" + strings.Join(files, ", ") + "]\n"
		}
	case "Argo CD with a chart of Applications":
		l.files[dir+"/root.yaml"], l.files["chart/Chart.yaml"] = owner("root", "chart"), "apiVersion: v2\nname: apps\nversion: 1.0.0\n"
		l.addCopy(owner("root", "chart"))
		l.addFolder("chart/templates", owners, "apps.yaml", "more.yaml")
	}
	return dir
}

// addCopy repeats a root in a file or an overlay that nothing applies.
func (l layout) addCopy(root string) {
	if l.random == nil {
		return
	}
	file := l.pick("backup/root.yaml", "a/root.yaml", "docs/root.yaml", "zz/root.yaml", "bootstrap/root-old.yaml", "old/root.yaml")
	if isPlain := file == "a/root.yaml" || file == "zz/root.yaml"; isPlain && strings.HasSuffix(l.root, "applies itself") {
		return // It would be the file that is applied by hand, and so a part of the cluster.
	}
	l.files[file] = root
	if file == "old/root.yaml" {
		l.files["old/kustomization.yaml"] = "resources: [root.yaml]\n"
	}
}

// observe returns the findings of a layout and the objects of its cluster, without the names of files.
func (l layout) observe(t *testing.T, s shop) (findings, objects []string) {
	t.Helper()
	cluster := l.write(s)
	dir := filepath.Join(l.files.Write(t), "new")
	if out, err := exec.CommandContext(t.Context(), "git", "init", "-q", dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	var output struct {
		Results []reported
		Objects []struct {
			Object struct {
				Kind       string
				Metadata   struct{ Name, Namespace string }
				Spec, Data map[string]any
			}
		}
	}
	for _, args := range [][]string{{"validate"}, {"build", "--cluster", cluster}} {
		var out, log strings.Builder
		cli.Run(t.Context(), cli.Env{
			Name: "portcullis", Stdout: &out, Stderr: &log, WorkingDir: dir, Lookup: func(string) (string, bool) { return "", false }, Ignored: gitfs.Ignored,
			DirFS: func(name string) fs.FS { return os.DirFS(filepath.Join(dir, strings.TrimPrefix(name, dir))) },
		}, append(args, "-o", "json", "."))
		if err := json.Unmarshal([]byte(out.String()), &output); err != nil {
			t.Fatalf("%v: %v\n%s\n%v", args, err, log.String(), l.files)
		}
	}
	for _, r := range output.Results {
		findings = append(findings, r.Severity+" "+r.Code+": "+r.Message)
	}
	for _, o := range output.Objects {
		delete(o.Object.Spec, "path")
		delete(o.Object.Spec, "source")
		objects = append(objects, fmt.Sprint(o.Object))
	}
	slices.Sort(findings)
	slices.Sort(objects)
	return findings, objects
}

func TestWhatIsIrrelevantChangesNothing(t *testing.T) {
	for _, root := range []string{
		"Flux with gotk-sync.yaml", "Flux without gotk-sync.yaml",
		"Argo CD with a root that applies itself", "Argo CD with a root elsewhere", "Argo CD with a chart of Applications",
	} {
		t.Run(root, func(t *testing.T) {
			t.Parallel()
			var all []string
			for seed := range *layoutSeeds {
				random := rand.New(rand.NewPCG(seed, 0))
				s, other := randomShop(random), layout{random, root, Files{}}
				wantFindings, wantObjects := layout{nil, root, Files{}}.observe(t, s)
				findings, objects := other.observe(t, s)
				want, got := strings.Join(append(wantFindings, wantObjects...), "\n"), strings.Join(append(findings, objects...), "\n")
				if got != want || strings.Count(got, "{Deployment ") != len(s) {
					t.Fatalf("seed %d gives\n%s\nwant, with a Deployment for each app,\n%s\nfrom %v", seed, got, want, other.files)
				}
				all = append(all, findings...)
			}
			if text := strings.Join(all, "\n"); !strings.Contains(text, "99999") || !strings.Contains(text, "-setings") {
				t.Errorf("the seeds should have an invalid port and a slip between two apps, and have\n%s", text)
			}
		})
	}
}
