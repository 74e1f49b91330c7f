package cli_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/lint/replay"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// countingCache is a cache in memory that counts its reads and writes.
type countingCache struct {
	entries       sync.Map
	reads, writes atomic.Int64
	// releaseWrites counts the writes that hold the objects of a release.
	releaseWrites atomic.Int64
}

func (s *countingCache) Get(key []byte) ([]byte, bool) {
	s.reads.Add(1)
	found, _ := s.entries.Load(string(key))
	value, ok := found.([]byte)
	return value, ok
}

func (s *countingCache) Put(key, value []byte) {
	s.writes.Add(1)
	if bytes.Contains(value, []byte(`"Rendered":`)) {
		s.releaseWrites.Add(1)
	}

	s.entries.Store(string(key), value)
}

// run resets the counters, runs a command line with the cache, and returns its output followed by "exit N".
func (s *countingCache) run(t *testing.T, files repoFiles, args string) string {
	t.Helper()

	s.reads.Store(0)
	s.writes.Store(0)
	s.releaseWrites.Store(0)
	var out bytes.Buffer
	env := files.env(&out)
	env.Cache = func() memo.Store { return s }
	env.Puller = func(cli.PullOptions) replay.Puller { return files }
	code := cli.Run(t.Context(), env, strings.Fields(args))
	return fmt.Sprint(&out, "exit ", code)
}

// expectSuccess runs a command line with the cache, and requires the exit code 0.
func (s *countingCache) expectSuccess(t *testing.T, files repoFiles, args string) {
	t.Helper()

	if out := s.run(t, files, args); !strings.HasSuffix(out, "exit 0") {
		t.Fatalf("%s: want exit code 0, got:\n%s", args, out)
	}
}

type reportedFinding struct {
	Fingerprint, File, Code, Severity string
	Line                              int
}

// findings runs validate, and returns its findings by fingerprint.
func (s *countingCache) findings(t *testing.T, files repoFiles, args string) map[string]reportedFinding {
	t.Helper()

	var report struct{ Results []reportedFinding }
	text := s.run(t, files, "validate -o json "+args)
	if err := json.NewDecoder(strings.NewReader(text)).Decode(&report); err != nil {
		t.Fatalf("the output is not JSON: %v\n%s", err, text)
	}

	out := map[string]reportedFinding{}
	for _, f := range report.Results {
		if f.Code != "IgnoreUnused" { // Only a full run can tell.
			out[f.Fingerprint] = f
		}
	}

	return out
}

// threeReleases returns a valid repository: the Applications a and b of a local chart, and the HelmRelease db of a
// remote one.
func threeReleases() repoFiles {
	files := webChart()
	for name, contents := range fileVariants() {
		files[name] = contents[0]
	}

	return files
}

// fileVariants has the contents that each file may have, a valid one first. The empty one removes the file.
func fileVariants() map[string][]string {
	const release = `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: db, namespace: apps}
spec:
  interval: 5m
  chart: {spec: {chart: db, sourceRef: {kind: HelmRepository, name: charts}}}
  valuesFrom: [{kind: Secret, name: db}]
`
	const secretWithPort = `apiVersion: v1
kind: Secret
metadata: {name: db, namespace: apps}
stringData: {values.yaml: 'port: %s'}`
	const service = `apiVersion: v1
kind: Service
metadata: {name: db}
spec: {ports: [{port: {{ .Values.port }}}]}
`
	const widgetNamed = `apiVersion: example.com/v1
kind: Widget
metadata: {name: %s}
spec: {{ .Values.replicas }}`
	const crdWithMaximum = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Widget, plural: widgets}
  versions:
  - name: v1
    served: true
    storage: true
    schema: {openAPIV3Schema: {type: object, properties: {spec: {type: integer, maximum: %d}}}}`
	return map[string][]string{
		"a.yaml": {
			argoApp{name: "a", helm: "{valueFiles: [/shared.txt]}"}.yaml(),
			"\n" + argoApp{name: "a", helm: "{valuesObject: {replicas: 5}}"}.yaml(),
			argoApp{name: "a", helm: "{valuesObject: {replicas: x}}"}.yaml(),
		},
		"b.yaml": {
			argoApp{name: "b"}.yaml(),
			argoApp{name: "b", helm: "{releaseName: a}"}.yaml(), // Collides with the release a.
			"",
		},
		"shared.txt": {
			"replicas: 2",
			"replicas: 5",
			"replicas: x",   // Violates the schema.
			"\nreplicas: x", // The same error on another line.
			"region: a",     // An unknown key.
			"region: a # portcullis:ignore UnknownValue why",
			"",
		},
		"web/values.yaml":      {"replicas: 1", "replicas: 7"},
		"web/crds/widget.yaml": {fmt.Sprintf(crdWithMaximum, 9), fmt.Sprintf(crdWithMaximum, 3), ""},
		"web/templates/widget.yaml": {
			fmt.Sprintf(widgetNamed, "{{ .Release.Name }}"),
			fmt.Sprintf(widgetNamed, "same"), // Both releases render one object.
			fmt.Sprintf(widgetNamed, "h, annotations: {helm.sh/hook: pre-install}"),
		},
		"db.yaml": {release, release + "  postRenderers: [{kustomize: {patches: [{target: {kind: Service}, " +
			"patch: '- {op: add, path: /spec/type, value: Bad}'}]}}]"},
		"secret.yaml": {fmt.Sprintf(secretWithPort, "5432"), fmt.Sprintf(secretWithPort, "99999"), ""},
		"source.yaml": {`apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: charts, namespace: apps}
spec: {url: 'https://charts.example.com'}`},
		"../remote/Chart.yaml": {
			"apiVersion: v2\nname: db\nversion: 1.0.0",
			"apiVersion: v2\nname: db\nversion: 1.0.0\nkubeVersion: '>1.30'",
		},
		"../remote/templates/all.yaml": {service, service + "---\n" + service, "{{ fail `no` }}"},
		".portcullis.yaml": {
			"",
			"version: 1\nkubeVersion: 1.28",
			"version: 1\nseverity: {SchemaViolation: warning}",
		},
	}
}

// Find serves the chart in the folder ../remote, which the command does not read as files.
func (files repoFiles) Find(context.Context, chart.Query) (*chart.Chart, error) {
	return chart.Open(files.env(nil).DirFS("/"), "remote", chart.DefaultLimits())
}

// File serves no remote files. With Find, it lets a repository stand in for the downloads.
func (repoFiles) File(context.Context, string, bool) ([]byte, error) { return nil, fs.ErrNotExist }
