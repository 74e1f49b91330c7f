package additions_test

import (
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/test/additions"
)

var chartFolder = flag.String("charts", "", "a folder with archives of GitLab's chart to compare with verdicts.yaml")

// scripts/check_support.sh runs this test with -charts.
func TestEachAdditionIsClassified(t *testing.T) {
	if *chartFolder == "" {
		t.Skip("pass -charts with a folder of GitLab's charts")
	}
	list, err := additions.CommittedList()
	if err != nil {
		t.Fatalf("CommittedList() error = %v", err)
	}

	results := check(t, os.DirFS(*chartFolder), list)

	fmt.Print(additions.Report(results))
	if slices.ContainsFunc(results, additions.Result.Failed) {
		t.Errorf("correct %s; its header explains the entries", additions.ListFile)
	}
}

// files are the files of a small chart, by name.
type files map[string]string

const (
	notes       = "{{ if .Values.old }}\nWARNING: old is on.\n{{ end }}\n"
	secretsList = "- name: first\n  generators:\n    - key: token\n      persistent: true\n"
)

func TestAnAdditionFailsUntilItIsClassified(t *testing.T) {
	tests := []struct {
		name  string
		added files
		// wantItem is also the entry that classifies the addition.
		wantItem additions.Item
	}{
		{
			name:     "a value in a branch that is off",
			added:    files{"templates/new.yaml": "{{ if .Values.old }}{{ .Values.folder }}{{ end }}"},
			wantItem: additions.Item{Category: additions.Values, Name: "folder"},
		},
		{
			name:     "a value in a loop",
			added:    files{"templates/new.yaml": "{{ range .Values.servers }}{{ .login }}{{ end }}"},
			wantItem: additions.Item{Category: additions.Values, Name: "servers.*.login"},
		},
		{
			name:     "a default in a map that is printed whole",
			added:    files{"values.yaml": "storage: {bucket: new}\nunread: 1"},
			wantItem: additions.Item{Category: additions.Values, Name: "storage.bucket"},
		},
		{
			name:     "a global value of a subchart",
			added:    files{"charts/registry/templates/new.yaml": "{{ .Values.global.folder }}"},
			wantItem: additions.Item{Category: additions.Values, Name: "global.folder"},
		},
		{
			name:     "a kind that only another chart had",
			added:    files{"charts/registry/templates/new.yaml": "kind: ConfigMap"},
			wantItem: additions.Item{Category: additions.Kinds, Name: "registry/ConfigMap"},
		},
		{
			name: "a persistent Secret",
			added: files{"templates/_list.tpl": secretsList + `- name: {{ include "second.secret" . }}
  generators:
    - key: plain
      persistent: false
    - key: password
      persistent: true`},
			wantItem: additions.Item{Category: additions.Secrets, Name: "second.secret/password"},
		},
		{
			name:     "a persistent mark above its key",
			added:    files{"templates/_list.tpl": secretsList + "    - persistent: true\n      key: password"},
			wantItem: additions.Item{Category: additions.Secrets, Name: "first/token/2"},
		},
		{
			name:     "a warning",
			added:    files{"templates/NOTES.txt": notes + "WARNING: move\n  the data."},
			wantItem: additions.Item{Category: additions.Warnings, Name: "gitlab/7af6e578cf6f"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			folder := chartsWith(map[string]files{"10.3.0": nil, "10.4.0": tt.added})

			unclassified := check(t, folder, parse(t, "- chart: 10.4.0"))[1]
			if len(unclassified.Additions) != 1 || unclassified.Additions[0].Item != tt.wantItem {
				t.Fatalf("additions = %v, want only %q", unclassified.Additions, tt.wantItem)
			}
			if !unclassified.Failed() {
				t.Error("Failed() = false without a verdict, want true")
			}

			entry := fmt.Sprintf("%s: [%q]", tt.wantItem.Category, tt.wantItem.Name)
			classified := check(t, folder, parse(t, harmless("10.4.0", entry)))
			if classified[1].Failed() {
				t.Errorf("Failed() = true with a verdict, want false:\n%s", additions.Report(classified))
			}
		})
	}
}

func TestTheReportSaysWhatWasCompared(t *testing.T) {
	readsFolder := files{"templates/new.yaml": "{{ .Values.storage.folder }}"}
	standInMetadata := "{apiVersion: v2, name: gitlab, version: 10.4.0, " +
		"annotations: {" + chart.StandInAnnotation + ": 'true'}}"

	tests := []struct {
		name       string
		charts     map[string]files
		list       string
		wantLine   string
		wantFailed bool
	}{
		{
			name: "ignores a third party's subchart",
			charts: map[string]files{"10.3.0": nil, "10.4.0": {
				"charts/traefik/Chart.yaml":         "{apiVersion: v2, name: traefik, version: 1.0.0}",
				"charts/traefik/templates/new.yaml": "kind: Pod\n{{ .Values.new }}",
			}},
			list:     "- chart: 10.4.0",
			wantLine: "10.4.0 adds to 10.3.0: 0 harmless, 0 covered, 0 uncovered, 0 artifact, 0 unclassified",
		},
		{
			name:       "locates a warning",
			charts:     map[string]files{"10.3.0": nil, "10.4.0": {"templates/NOTES.txt": notes + "\nNew."}},
			list:       "- chart: 10.4.0",
			wantLine:   "(gitlab/templates/NOTES.txt:5)",
			wantFailed: true,
		},
		{
			name:     "compares a new major with the newest patch of the last minor",
			charts:   map[string]files{"10.11.2": nil, "10.11.10": readsFolder, "11.0.0": readsFolder},
			list:     "- chart: 10.11.2",
			wantLine: "11.0.0 adds to 10.11.10:",
		},
		{
			name:     "applies a pattern to its own minor",
			charts:   map[string]files{"10.3.0": nil, "10.4.1": readsFolder},
			list:     harmless("10.4.0", "values: [storage.**]"),
			wantLine: "10.4.1 harmless values: storage.folder",
		},
		{
			name:       "applies no pattern to a later minor",
			charts:     map[string]files{"10.4.1": nil, "10.5.0": readsFolder},
			list:       harmless("10.4.0", "values: [storage.**]"),
			wantLine:   "10.5.0 UNCLASSIFIED values: storage.folder",
			wantFailed: true,
		},
		{
			name:     "finds the verdict for a value that a patch carries to an older minor",
			charts:   map[string]files{"10.3.0": nil, "10.4.9": readsFolder, "10.5.0": readsFolder},
			list:     "- chart: 10.4.0\n" + harmless("10.5.0", "values: [storage.folder]"),
			wantLine: "10.4.9 harmless values: storage.folder",
		},
		{
			name:     "repeats an uncovered addition",
			charts:   map[string]files{"10.3.0": nil, "10.4.0": readsFolder},
			list:     "- {chart: 10.4.0, entries: [{verdict: uncovered, reason: r, values: [storage.folder]}]}",
			wantLine: "0 unclassified 10.4.0 uncovered values: storage.folder",
		},
		{
			name:       "names a stale entry, even without a baseline",
			charts:     map[string]files{"10.4.0": nil},
			list:       harmless("10.4.0", "kinds: [gitlab/Pod]"),
			wantLine:   `10.4.0 FAILED: stale entry "kinds: gitlab/Pod"`,
			wantFailed: true,
		},
		{
			name:       "names a stale pattern",
			charts:     map[string]files{"10.3.0": nil, "10.4.0": nil},
			list:       harmless("10.4.0", "values: [gone.**]"),
			wantLine:   `10.4.0 FAILED: stale entry "values: gone.**"`,
			wantFailed: true,
		},
		{
			name:     "skips a classified minor without a baseline",
			charts:   map[string]files{"10.5.3": nil},
			list:     "- chart: 10.5.0",
			wantLine: "10.5.3 not compared: the folder has no chart of the minor before it",
		},
		{
			name:       "fails for a new minor without a baseline",
			charts:     map[string]files{"10.5.0": nil, "10.7.0": nil},
			list:       "- chart: 10.5.0",
			wantLine:   "10.7.0 FAILED: the list has no section for this minor",
			wantFailed: true,
		},
		{
			name:     "skips a minor before the list",
			charts:   map[string]files{"10.2.0": nil, "10.3.0": readsFolder},
			list:     "- chart: 10.4.0",
			wantLine: "10.3.0 not compared: the list begins at a later minor",
		},
		{
			name:     "skips a stand-in",
			charts:   map[string]files{"10.4.0": {"Chart.yaml": standInMetadata}},
			list:     harmless("10.4.0", "kinds: [gitlab/Pod]"),
			wantLine: "10.4.0 not compared: it is a stand-in",
		},
		{
			name:       "fails if it recognizes no persistent Secret any more",
			charts:     map[string]files{"10.3.0": nil, "10.4.0": {"templates/_list.tpl": "- {name: a, keep: true}"}},
			list:       "- chart: 10.4.0",
			wantLine:   "10.4.0 FAILED: found no secrets, unlike in 10.3.0",
			wantFailed: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			results := check(t, chartsWith(tt.charts), parse(t, tt.list))

			report := additions.Report(results)
			if !strings.Contains(strings.Join(strings.Fields(report), " "), tt.wantLine) {
				t.Errorf("report = %s, want it to contain %q", report, tt.wantLine)
			}
			if got := slices.ContainsFunc(results, additions.Result.Failed); got != tt.wantFailed {
				t.Errorf("failed = %t, want %t", got, tt.wantFailed)
			}
		})
	}
}

func TestCheckFailsIfItCannotListAdditions(t *testing.T) {
	tests := []struct {
		name    string
		charts  map[string]files
		wantErr string
	}{
		{name: "an empty folder", wantErr: "no archive"},
		{
			name:    "a chart that prints all values",
			charts:  map[string]files{"10.4.0": {"templates/new.yaml": "{{ toYaml .Values }}"}},
			wantErr: "may read any value",
		},
		{
			name:    "notes with a syntax error",
			charts:  map[string]files{"10.4.0": {"templates/NOTES.txt": "{{ if }}"}},
			wantErr: "parse the notes",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := additions.Check(openCharts(t, chartsWith(tt.charts)), nil)

			if err == nil || !strings.Contains(err.Error(), tt.wantErr) {
				t.Errorf("Check() error = %v, want it to contain %q", err, tt.wantErr)
			}
		})
	}
}

// chartsWith returns a folder with one small chart for each version. The given files are added, or replace others.
func chartsWith(changesByVersion map[string]files) fs.FS {
	folder := fstest.MapFS{}
	for version, changes := range changesByVersion {
		chartFiles := files{
			"Chart.yaml":                 "{apiVersion: v2, name: gitlab, version: " + version + "}",
			"charts/registry/Chart.yaml": "{apiVersion: v2, name: registry, version: 1.0.0}",
			"templates/NOTES.txt":        notes,
			"templates/_list.tpl":        secretsList,
			"templates/config.yaml":      "kind: ConfigMap\n{{ toYaml .Values.storage }}{{ len .Values.servers }}",
		}
		maps.Copy(chartFiles, changes)

		for name, text := range chartFiles {
			folder["gitlab-"+version+"/"+name] = &fstest.MapFile{Data: []byte(text)}
		}
	}
	return folder
}

// harmless returns a section with one entry.
func harmless(version, names string) string {
	return fmt.Sprintf("- {chart: %s, entries: [{verdict: harmless, reason: a test, %s}]}", version, names)
}

func parse(t *testing.T, text string) additions.List {
	t.Helper()

	list, err := additions.ParseList([]byte(text))
	if err != nil {
		t.Fatalf("ParseList() error = %v", err)
	}
	return list
}

func check(t *testing.T, folder fs.FS, list additions.List) []additions.Result {
	t.Helper()

	results, err := additions.Check(openCharts(t, folder), list)
	if err != nil {
		t.Fatalf("Check() error = %v", err)
	}
	return results
}

func openCharts(t *testing.T, folder fs.FS) *chart.Catalogue {
	t.Helper()

	catalogue, problems := chart.OpenCatalogue(folder, chart.DefaultLimits())
	if len(problems) > 0 {
		t.Fatalf("charts that cannot be used: %v", problems)
	}
	return catalogue
}
