package changes

import (
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/lint/diskcache"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/gitfs"
)

// entangled is a chart whose releases affect each other: by a cluster-scoped object, by a CRD, and by a resource from the values.
// Its claim can shrink or go.
const entangled = `{{ if .Values.class }}
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: '{{ .Values.class }}'}
spec: {controller: example.com/ingress}
{{ end }}
---
{{ if .Values.maximum }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: disks.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Disk, plural: disks}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                size: {type: integer, maximum: {{ .Values.maximum }} }
{{ end }}
---
{{ with .Values.extra }}{{ toYaml . }}{{ end }}
---
{{ if .Values.storage }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: '{{ .Release.Name }}', annotations: {tag: 'v{{ .Values.tag }}'}}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: '{{ .Values.storage }}'}}}
{{ end }}`

// randomFleet returns two clusters of three releases and a plain resource, of Flux or Argo CD. A few values change, in one cluster or both.
func randomFleet(random *rand.Rand, argoCD, declared bool) Files {
	edited := true
	pick := func(options ...string) string {
		before, after := options[random.IntN(len(options))], options[random.IntN(len(options))]
		if !edited || random.IntN(3) > 0 {
			return before
		}
		return "<<" + before + "|" + after + ">>"
	}
	files := Chart(entangled).With(Files{
		"charts/web/values.yaml": "class: ''\nmaximum: 0\nextra: {}\nstorage: ''\ntag: ''\n", ".git/HEAD": "ref: refs/heads/main\n",
	})
	if argoCD && declared {
		files[".portcullis.yaml"] = "version: 1\nclusters: [{name: prod, paths: [clusters/prod]}, {name: test, paths: [clusters/test]}]\n"
	}
	for _, cluster := range []string{"prod", "test"} {
		for i, name := range []string{"a", "b", "c"} {
			values := "class: " + pick("''", "one", "two") + ", tag: " + pick("1.1", "1.10") + ", storage: " + pick("''", "1Gi", "2Gi") + pick("", "", ", stroage: 1Gi")
			if i == 0 {
				values += ", maximum: " + pick("2", "4", "6")
			} else {
				values += ", extra: {apiVersion: example.com/v1, kind: Disk, metadata: {name: " + name + "}, spec: {size: " + pick("1", "3", "5") + "}}"
			}
			file := "apps/" + cluster + "/" + name + ".yaml"
			if files[file] = HelmRelease(name, "targetNamespace: "+name+"\n  values: {"+values+"}"); argoCD {
				files[file] = strings.Replace(application(name, "charts/web, helm: {valuesObject: {"+values+"}}", prune), "project: default", "project: apps", 1)
			}
		}
		files["apps/"+cluster+"/disk.yaml"] = Object("example.com/v1", "Disk", "plain, namespace: web", "spec: {size: "+pick("1", "3", "5")+"}")
		files["clusters/"+cluster+"/sync.yaml"] = Cluster(cluster) + Kustomization("apps", "./apps/"+cluster, "prune: true")
		if argoCD {
			files["clusters/"+cluster+"/sync.yaml"] = application("root", "apps/"+cluster, prune)
			files["apps/"+cluster+"/project.yaml"] = Object("argoproj.io/v1alpha1", "AppProject", "apps, namespace: argocd", "spec: {sourceRepos: ['*'], "+
				"destinations: [{name: '*', namespace: '*'}], clusterResourceWhitelist: [{group: '"+pick("*", "apiextensions.k8s.io")+"', kind: '*'}]}")
		}
		edited = random.IntN(3) == 0
	}
	return files
}

// reported is a finding of the JSON report.
type reported struct {
	File, Severity, Code, Message, Fingerprint string
	Line                                       int
}

func (r reported) isHazard() bool {
	return slices.Contains([]string{"DataLoss", "UpdateRefused", "CRDNotUpgraded", "NotCompared"}, r.Code)
}

// findingsIn validates in a directory.
func findingsIn(t *testing.T, dir string, cache memo.Store, args ...string) []reported {
	t.Helper()
	var out, log strings.Builder
	cli.Run(t.Context(), cli.Env{
		Name: "portcullis", Stdout: &out, Stderr: &log, WorkingDir: dir, Lookup: func(string) (string, bool) { return "", false },
		Cache: func() memo.Store { return cache },
		DirFS: func(name string) fs.FS {
			if !filepath.IsAbs(name) {
				name = filepath.Join(dir, name)
			}
			return os.DirFS(name)
		},
	}, append([]string{"validate", "-o", "json"}, args...))
	var report struct{ Results []reported }
	if err := json.Unmarshal([]byte(out.String()), &report); err != nil {
		t.Fatalf("%v: %v\n%s", args, err, log.String())
	}
	return report.Results
}

func only(found []reported, keep func(reported) bool) []reported {
	return slices.DeleteFunc(slices.Clone(found), func(r reported) bool { return !keep(r) })
}

func sameFindings(t *testing.T, what string, got, want []reported) {
	t.Helper()
	lines := func(found []reported) string {
		out := make([]string, len(found))
		for i, r := range found {
			out[i] = fmt.Sprint(r)
		}
		slices.Sort(out)
		return strings.Join(out, "\n")
	}
	if lines(got) != lines(want) {
		t.Errorf("%s reports\n%s\nwant\n%s", what, lines(got), lines(want))
	}
}

// compareShortcuts checks one edit, and returns what --base reports.
func compareShortcuts(t *testing.T, files Files) []reported {
	t.Helper()
	dir, cache := files.Write(t), &diskcache.Store{Dir: t.TempDir(), MaxBytes: 1 << 24, Now: time.Now()}
	head := filepath.Join(dir, "new")
	before, after := findingsIn(t, filepath.Join(dir, "old"), cache, "."), findingsIn(t, head, nil, ".")
	sameFindings(t, "a warm cache", findingsIn(t, head, cache, "."), after)
	sameFindings(t, "two shards", append(findingsIn(t, head, cache, "--shard", "1/2", "."), findingsIn(t, head, cache, "--shard", "2/2", ".")...), after)
	for _, name := range append(slices.Sorted(maps.Keys(files)), "apps/prod", "apps") {
		inFile := func(r reported) bool { return r.File == name || strings.HasPrefix(r.File, name+"/") }
		if name == "apps" || strings.HasPrefix(name, "apps/prod") {
			named := findingsIn(t, head, cache, name)
			sameFindings(t, name, only(named, inFile), only(after, inFile))
			sameFindings(t, name+", beyond the full run,", only(named, func(r reported) bool { return !slices.Contains(after, r) }), nil)
		}
	}

	change := findingsIn(t, head, cache, "--base", "../old", ".")
	// A finding that only reads differently, such as for another limit, may count as the same one.
	isNew := func(r reported) bool {
		return !r.isHazard() && !slices.ContainsFunc(before, func(old reported) bool { return old.File == r.File && old.Code == r.Code })
	}
	asNew := inANewCluster(change)
	sameFindings(t, "--base", only(asNew, isNew), only(after, isNew))
	sameFindings(t, "--base, beyond what the full runs differ by,", only(asNew, func(r reported) bool {
		return !r.isHazard() && (slices.Contains(before, r) || !slices.Contains(after, r))
	}), nil)

	// Full runs find no hazards. A comment in each cluster makes a comparison check all of them.
	everywhere := files.With(nil)
	for _, name := range []string{"clusters/prod/sync.yaml", "clusters/test/sync.yaml"} {
		everywhere[name] += "<<|# edited\n>>"
	}
	sameFindings(t, "--base with a warm cache", change, findingsIn(t, filepath.Join(everywhere.Write(t), "new"), nil, "--base", "../old", "."))
	return change
}

// inANewCluster turns the warnings about what only a running cluster accepts back into errors.
func inANewCluster(found []reported) []reported {
	const note = "; the running cluster accepts it while the field stays as it is, but a new cluster fails"

	out := slices.Clone(found)
	for i, r := range out {
		if before, after, tolerated := strings.Cut(r.Message, note); tolerated {
			out[i].Severity, out[i].Message = "error", before+after
		}
	}
	return out
}

func TestShortcutsReportWhatFullRunsDo(t *testing.T) {
	for tool, argoCD := range map[string]bool{"Flux": false, "Argo CD": true} {
		t.Run(tool, func(t *testing.T) {
			t.Parallel()
			introduced := map[string]bool{}
			for seed := range uint64(6) {
				t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
					for _, r := range compareShortcuts(t, randomFleet(rand.New(rand.NewPCG(seed, 0)), argoCD, seed%2 == 0)) {
						introduced[fmt.Sprint(r.Severity, " hazard=", r.isHazard())] = true
					}
				})
			}
			if !introduced["error hazard=false"] || !introduced["warning hazard=false"] || !introduced["error hazard=true"] {
				t.Errorf("the edits should introduce errors, warnings and hazards, and introduce %v", introduced)
			}
		})
	}
}

func TestAnEditThatChangesNoValueIsChecked(t *testing.T) {
	files := Flux(configMap("tag: 'v{{ .Values.tag }}'"), "values: {tag: <<1.1|1.10>>}")
	if out, _ := Run(t, files.Write(t), "validate"); !strings.Contains(out, "ValueMisread") {
		t.Error(out)
	}
}

func TestATemplateOfAKustomizationIsNoErrorUnlessItIsApplied(t *testing.T) {
	const template = "resources:\n{% if private %}\n- a.yaml\n{% endif %}\n"
	for folder, want := range map[string]int{"templates/web": cli.ExitOK, "apps": cli.ExitFaults} {
		dir := Flux("", "").With(Files{folder + "/kustomization.yaml": template}).Write(t)
		if out, code := runAtRoot(t, filepath.Join(dir, "new"), "validate", "--allow-unchecked", "."); code != want || !strings.Contains(out, "kustomization.yaml:2") {
			t.Errorf("in %s: exit code %d:\n%s", folder, code, out)
		}
	}
}

func TestANamedFolderIsComparedWithItsCluster(t *testing.T) {
	files := Flux("", "").With(Files{"apps/claim.yaml": "<<" + Claim("data, namespace: web", "1Gi", "") + "|>>"})
	dir := files.Write(t)
	head := filepath.Join(dir, "new")
	git := func(tree string, args ...string) {
		options := []string{"--git-dir", filepath.Join(head, ".git"), "--work-tree", tree, "-c", "user.name=test", "-c", "user.email=test@example.com"}
		if out, err := exec.CommandContext(t.Context(), "git", append(options, args...)...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	git(head, "init", "-q")
	git(filepath.Join(dir, "old"), "add", "-A")
	git(head, "commit", "-qm", "base")
	var out strings.Builder
	code := cli.Run(t.Context(), cli.Env{
		Name: "portcullis", Stdout: &out, Stderr: &out, WorkingDir: head, Lookup: func(string) (string, bool) { return "", false },
		DirFS: func(name string) fs.FS { return os.DirFS(filepath.Join(head, strings.TrimPrefix(name, head))) },
		MergeBase: func(ctx context.Context, dir, revision string, work fs.FS) (workspace.Revision, error) {
			return gitfs.OpenBase(ctx, dir, revision, work)
		},
	}, []string{"validate", "--base", "HEAD", "apps"})
	if code != cli.ExitFaults || !strings.Contains(out.String(), "DataLoss") {
		t.Errorf("exit code %d:\n%s", code, out.String())
	}
}
