package cli_test

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/lint/diskcache"
	"github.com/portcullis-operator/portcullis/internal/lint/replay"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// countingStore is a cache in memory.
type countingStore struct {
	entries    sync.Map
	gets, puts atomic.Int64
	// releases counts the puts that hold the objects of one.
	releases atomic.Int64
}

func (s *countingStore) Get(key []byte) ([]byte, bool) {
	s.gets.Add(1)
	found, _ := s.entries.Load(string(key))
	value, ok := found.([]byte)
	return value, ok
}

func (s *countingStore) Put(key, value []byte) {
	s.puts.Add(1)
	if bytes.Contains(value, []byte(`"Rendered":`)) {
		s.releases.Add(1)
	}
	s.entries.Store(string(key), value)
}

// Find serves the chart in the folder ../remote, which the command does not read as files.
func (files tree) Find(context.Context, chart.Query) (*chart.Chart, error) {
	return chart.Open(files.env(nil).DirFS("/"), "remote", chart.DefaultLimits())
}

func (tree) File(context.Context, string, bool) ([]byte, error) { return nil, fs.ErrNotExist }

// run returns the output and the exit code, and counts the use of the store from zero.
func (s *countingStore) run(t *testing.T, files tree, args string) string {
	t.Helper()
	s.gets.Store(0)
	s.puts.Store(0)
	s.releases.Store(0)
	var out bytes.Buffer
	env := files.env(&out)
	env.Cache, env.Puller = func() memo.Store { return s }, func(cli.PullOptions) replay.Puller { return files }
	code := cli.Run(t.Context(), env, strings.Fields(args))
	return fmt.Sprint(&out, "exit ", code)
}

type reported struct {
	Fingerprint, File, Code, Severity string
	Line                              int
}

// findings returns those about releases, by fingerprint.
func (s *countingStore) findings(t *testing.T, files tree, args string) map[string]reported {
	t.Helper()
	var report struct{ Results []reported }
	if text := s.run(t, files, "validate -o json "+args); json.NewDecoder(strings.NewReader(text)).Decode(&report) != nil {
		t.Fatalf("no JSON: %s", text)
	}
	out := map[string]reported{}
	for _, f := range report.Results {
		if f.Code != "IgnoreUnused" { // Only a full run can tell.
			out[f.Fingerprint] = f
		}
	}
	return out
}

// edits has the contents that each file may have, a valid one first. The empty one removes the file.
func edits() map[string][]string {
	const release = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: db, namespace: apps}\nspec:\n  interval: 5m\n" +
		"  chart: {spec: {chart: db, sourceRef: {kind: HelmRepository, name: charts}}}\n  valuesFrom: [{kind: Secret, name: db}]\n"
	const secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: db, namespace: apps}\nstringData: {values.yaml: 'port: %s'}"
	const service = "apiVersion: v1\nkind: Service\nmetadata: {name: db}\nspec: {ports: [{port: {{ .Values.port }}}]}\n"
	const widget = "apiVersion: example.com/v1\nkind: Widget\nmetadata: {name: %s}\nspec: {{ .Values.replicas }}"
	const crd = "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: widgets.example.com}\n" +
		"spec: {group: example.com, scope: Namespaced, names: {kind: Widget, plural: widgets}, versions: [{name: v1, served: true, storage: true, " +
		"schema: {openAPIV3Schema: {type: object, properties: {spec: {type: integer, maximum: %d}}}}}]}"
	return map[string][]string{
		"a.yaml":                       {argoApp("a", "web", "{valueFiles: [/shared.txt]}"), "\n" + argoApp("a", "web", "{valuesObject: {replicas: 5}}"), argoApp("a", "web", "{valuesObject: {replicas: x}}")},
		"b.yaml":                       {argoApp("b", "web", "{}"), argoApp("b", "web", "{releaseName: a}"), ""},
		"shared.txt":                   {"replicas: 2", "replicas: 5", "replicas: x", "\nreplicas: x", "region: a", "region: a # portcullis:ignore UnknownValue why", ""},
		"web/values.yaml":              {"replicas: 1", "replicas: 7"},
		"web/crds/widget.yaml":         {fmt.Sprintf(crd, 9), fmt.Sprintf(crd, 3), ""},
		"web/templates/widget.yaml":    {fmt.Sprintf(widget, "{{ .Release.Name }}"), fmt.Sprintf(widget, "same"), fmt.Sprintf(widget, "h, annotations: {helm.sh/hook: pre-install}")},
		"db.yaml":                      {release, release + "  postRenderers: [{kustomize: {patches: [{target: {kind: Service}, patch: '- {op: add, path: /spec/type, value: Bad}'}]}}]"},
		"secret.yaml":                  {fmt.Sprintf(secret, "5432"), fmt.Sprintf(secret, "99999"), ""},
		"source.yaml":                  {"apiVersion: source.toolkit.fluxcd.io/v1\nkind: HelmRepository\nmetadata: {name: charts, namespace: apps}\nspec: {url: 'https://charts.example.com'}"},
		"../remote/Chart.yaml":         {"apiVersion: v2\nname: db\nversion: 1.0.0", "apiVersion: v2\nname: db\nversion: 1.0.0\nkubeVersion: '>1.30'"},
		"../remote/templates/all.yaml": {service, service + "---\n" + service, "{{ fail `no` }}"},
		".portcullis.yaml":             {"", "version: 1\nkubeVersion: 1.28", "version: 1\nseverity: {SchemaViolation: warning}"},
	}
}

func editable() tree {
	files := webChart()
	for name, contents := range edits() {
		files[name] = contents[0]
	}
	return files
}

func TestTheCacheNeverChangesTheOutput(t *testing.T) {
	random, store, files, outputs := rand.New(rand.NewPCG(1, 29)), &countingStore{}, editable(), map[string]bool{}
	names := slices.Sorted(maps.Keys(edits()))
	for step := range 50 {
		before, name := maps.Clone(files), names[random.IntN(len(names))]
		if files[name] = edits()[name][random.IntN(len(edits()[name]))]; files[name] == "" {
			delete(files, name)
		}
		both := maps.Clone(files)
		for name, text := range before {
			if fs.ValidPath(name) {
				both["../base/"+name] = text
			} else {
				before[name] = files[name] // Both revisions get the remote chart as it is now.
			}
		}
		commands := []string{"validate -o json .", []string{"validate a.yaml", "validate --base ../base .", "diff --base ../base ."}[step%3]}
		for _, args := range commands {
			want := store.run(t, both, args+" --no-cache")
			if store.gets.Load()+store.puts.Load() > 0 {
				t.Fatal("--no-cache uses the cache")
			}
			if got := store.run(t, both, args); got != want {
				t.Fatalf("step %d edits %s; %s prints\n%s\nand without the cache\n%s", step, name, args, got, want)
			}
			outputs[want] = true
		}
		// A changed-only run reports every finding that the edit adds, and none that a full run does not have.
		old, full, changed := store.findings(t, before, "--all-warnings ."), store.findings(t, files, "--all-warnings ."), store.findings(t, both, "--base ../base .")
		for id, f := range changed {
			if whole := full[id]; f.Code == "ReferenceMissing" && whole.Code == f.Code && whole.Severity == f.Severity {
				changed[id] = whole // It stands at the changed line instead of at the reference.
			}
		}
		for id, f := range full {
			if _, existed := old[id]; !existed && changed[id] != f {
				t.Errorf("step %d edits %s; --base reports %v instead of %v", step, name, changed[id], f)
			}
		}
		for id, f := range changed {
			isRemoval := f.Code == "ReferenceMissing" && f.File == name && files[name] == "" // A Secret that is merely absent is no finding.
			lostKind := f.Code == "ReferenceMissing" && name == "web/crds/widget.yaml"       // Nor is a kind without a CRD.
			if full[id] != f && !isRemoval && !lostKind && !slices.Contains([]string{"DataLoss", "UpdateRefused", "NotCompared"}, f.Code) {
				t.Errorf("step %d edits %s; only --base reports %v", step, name, f)
			}
		}
	}
	if len(outputs) < 20 {
		t.Errorf("the edits lead to only %d outputs", len(outputs))
	}
}

func TestTheCacheChecksOnlyWhatChanged(t *testing.T) {
	store, files := &countingStore{}, editable()
	for _, cluster := range []string{"east", "west"} {
		files[cluster+"/kustomization.yaml"], files[cluster+"/b.yaml"] = "resources: [b.yaml]", files["b.yaml"]
	}
	// Each distinct release is checked once.
	expect := func(what string, releases int64) {
		t.Helper()
		if out := store.run(t, files, "validate ."); store.releases.Load() != releases || !strings.HasSuffix(out, "exit 0") {
			t.Errorf("%s: %d releases are stored, want %d\n%s", what, store.releases.Load(), releases, out)
		}
	}
	expect("the first run", 3)
	if expect("nothing changed", 0); store.gets.Load() != 1 || store.puts.Load() != 0 {
		t.Errorf("nothing changed: %d reads and %d writes, want only the last output read", store.gets.Load(), store.puts.Load())
	}
	files["shared.txt"] = "replicas: 3"
	expect("one value changed", 1)
}

// TestTheCacheStoresNoSecretValue reads the folder of the cache, and then every entry that a reader without the Secret can open.
func TestTheCacheStoresNoSecretValue(t *testing.T) {
	const secret = "hunter2"
	disk, files := &diskcache.Store{Dir: t.TempDir(), MaxBytes: 1 << 24, Now: time.Now()}, editable()
	files["secret.yaml"] = strings.Replace(files["secret.yaml"], "5432", "5432\n\n  owner: "+secret, 1)
	files["../remote/templates/owner.yaml"] = "{apiVersion: v1, kind: ConfigMap, metadata: {name: owner}, data: {k: {{ .Values.owner }}}}"
	files["web/templates/secret.yaml"] = "{apiVersion: v1, kind: Secret, metadata: {name: {{ .Release.Name }}}, stringData: {k: " + secret + "}}"
	files["overlay/kustomization.yaml"] = "secretGenerator: [{name: made, literals: [k=" + secret + "]}]"
	own, guessing := &countingStore{}, &countingStore{}
	if out := own.run(t, files, "validate ."); !strings.HasSuffix(out, "exit 0") || own.releases.Load() == 0 {
		t.Fatalf("%d releases are stored:\n%s", own.releases.Load(), out)
	}
	for key, value := range own.entries.Range {
		disk.Put([]byte(key.(string)), value.([]byte))
	}
	for name, text := range files {
		files[name] = strings.ReplaceAll(text, secret, "guessed")
	}
	guessing.run(t, files, "validate .")
	var readable [][]byte
	for key := range guessing.entries.Range {
		if value, found := disk.Get([]byte(key.(string))); found {
			readable = append(readable, value)
		}
	}
	stored, _ := filepath.Glob(filepath.Join(disk.Dir, "*"))
	if len(readable) == 0 || len(stored) == 0 {
		t.Fatalf("%d of %d entries can be opened", len(readable), len(stored))
	}
	for _, file := range stored {
		readable = append(readable, []byte(testfile.Text(t, file)))
	}
	for _, value := range readable {
		if bytes.Contains(value, []byte(secret)) || bytes.Contains(value, []byte(base64.StdEncoding.EncodeToString([]byte(secret)))) {
			t.Errorf("the cache holds %q", value)
		}
	}
}
