package changes

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint/diskcache"
)

// entangled is a chart whose releases affect each other: by a cluster-scoped object, by a CRD, and by a resource from the values.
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
{{ with .Values.extra }}{{ toYaml . }}{{ end }}`

// randomFleet returns two clusters of three releases and a plain resource, in which a few values change.
func randomFleet(random *rand.Rand) Files {
	pick := func(options ...string) string {
		before, after := options[random.IntN(len(options))], options[random.IntN(len(options))]
		if random.IntN(4) > 0 {
			return before
		}
		return "<<" + before + "|" + after + ">>"
	}
	files := Chart(entangled).With(Files{"charts/web/values.yaml": "class: ''\nmaximum: 0\nextra: {}\n", ".git/HEAD": "ref: refs/heads/main\n"})
	for _, cluster := range []string{"prod", "test"} {
		files["clusters/"+cluster+"/sync.yaml"] = Cluster(cluster) + Kustomization("apps", "./apps/"+cluster, "prune: true")
		for i, name := range []string{"a", "b", "c"} {
			values := "class: " + pick("''", "one", "two")
			if i == 0 {
				values += ", maximum: " + pick("2", "4", "6")
			} else {
				values += ", extra: {apiVersion: example.com/v1, kind: Disk, metadata: {name: " + name + "}, spec: {size: " + pick("1", "3", "5") + "}}"
			}
			files["apps/"+cluster+"/"+name+".yaml"] = HelmRelease(name, "targetNamespace: "+name+"\n  values: {"+values+"}")
		}
		files["apps/"+cluster+"/disk.yaml"] = Object("example.com/v1", "Disk", "plain, namespace: web", "spec: {size: "+pick("1", "3", "5")+"}")
	}
	return files
}

// findingsIn validates in a directory, and returns "file code message" for each error.
func findingsIn(t *testing.T, dir string, cache gitops.Store, args ...string) []string {
	t.Helper()
	var out, log strings.Builder
	cli.Run(t.Context(), cli.Env{
		Name: "portcullis", Stdout: &out, Stderr: &log, WorkingDir: dir, Lookup: func(string) (string, bool) { return "", false },
		Cache: func() gitops.Store { return cache },
		DirFS: func(name string) fs.FS {
			if !filepath.IsAbs(name) {
				name = filepath.Join(dir, name)
			}
			return os.DirFS(name)
		},
	}, append([]string{"validate", "-o", "json"}, args...))
	var report struct {
		Results []struct{ File, Severity, Code, Message string }
	}
	if err := json.Unmarshal([]byte(out.String()), &report); err != nil {
		t.Fatalf("%v: %v\n%s", args, err, log.String())
	}
	var found []string
	for _, r := range report.Results {
		if r.Severity == "error" {
			found = append(found, r.File+" "+r.Code+" "+r.Message)
		}
	}
	slices.Sort(found)
	return found
}

func TestShortcutsReportWhatFullRunsDo(t *testing.T) {
	introduced := 0
	for seed := range uint64(12) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			files := randomFleet(rand.New(rand.NewPCG(seed, 0)))
			dir := files.Write(t)
			head, cache := filepath.Join(dir, "new"), &diskcache.Store{Dir: t.TempDir(), MaxBytes: 1 << 24, Now: time.Now()}
			before, after := findingsIn(t, filepath.Join(dir, "old"), cache, "."), findingsIn(t, head, nil, ".")
			equal := func(what string, got, want []string) {
				t.Helper()
				if slices.Sort(got); !slices.Equal(got, want) {
					t.Errorf("%s reports\n%s\nwant\n%s", what, strings.Join(got, "\n"), strings.Join(want, "\n"))
				}
			}
			equal("a warm cache", findingsIn(t, head, cache, "."), after)
			equal("two shards", append(findingsIn(t, head, cache, "--shard", "1/2", "."), findingsIn(t, head, cache, "--shard", "2/2", ".")...), after)
			for _, name := range slices.Sorted(maps.Keys(files)) {
				if strings.HasPrefix(name, "apps/prod/") {
					equal(name, findingsIn(t, head, cache, name), slices.DeleteFunc(slices.Clone(after), func(f string) bool { return !strings.HasPrefix(f, name) }))
				}
			}
			// A finding that only reads differently, such as for another limit, may count as the same one.
			isOld := func(f string) bool {
				subject := strings.Join(strings.Fields(f)[:2], " ")
				return slices.ContainsFunc(before, func(old string) bool { return strings.HasPrefix(old, subject) })
			}
			change := findingsIn(t, head, cache, "--base", "../old", ".")
			for _, f := range change {
				if slices.Contains(before, f) || !slices.Contains(after, f) {
					t.Errorf("--base reports what the full runs do not differ by: %s", f)
				}
			}
			want := slices.DeleteFunc(slices.Clone(after), isOld)
			equal("--base", slices.DeleteFunc(change, isOld), want)
			introduced += len(want)
		})
	}
	if introduced == 0 {
		t.Error("no edit introduces an error")
	}
}
