package chart_test

import (
	"errors"
	"fmt"
	"path"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// aliased returns YAML whose aliases stand for about so many MiB.
func aliased(mebibytes int) string {
	return "text: &text " + strings.Repeat("x", 1<<16) + "\ncopies: [" + strings.Repeat("*text, ", 16*mebibytes) + "]\n"
}

func metadata(name string) string { return "apiVersion: v1\nname: " + name + "\nversion: 1.0.0\n" }

// chartWith returns the files of a chart, one of which ends with a text.
func chartWith(name, file, text string) map[string]string {
	files := map[string]string{"Chart.yaml": metadata(name)}
	files[file] += text
	return files
}

func archiveOf(tb testing.TB, files map[string]string) []byte {
	tb.Helper()
	entries := make([]entry, 0, len(files))
	for name, text := range files {
		entries = append(entries, entry{name: "top/" + name, body: text})
	}
	return tgz(tb, entries...)
}

// loadErrors loads a chart from files and from an archive.
func loadErrors(tb testing.TB, files map[string]string) []error {
	tb.Helper()
	list := make([]chart.File, 0, len(files))
	for name, text := range files {
		list = append(list, chart.File{Name: name, Data: []byte(text)})
	}
	load := func(c *chart.Chart, err error) error {
		if err == nil {
			_, err = c.Helm()
		}
		return err
	}
	return []error{load(chart.FromFiles(list, chart.DefaultLimits())), load(chart.FromArchive(archiveOf(tb, files), chart.DefaultLimits()))}
}

func TestAliasesAreBoundedInEveryFileThatHelmParses(t *testing.T) {
	unpacked := func(sub map[string]string) map[string]string {
		files := map[string]string{"Chart.yaml": metadata("parent")}
		for name, text := range sub {
			files[path.Join("charts/sub", name)] = text
		}
		return files
	}
	packed := func(sub map[string]string) map[string]string {
		return chartWith("parent", "charts/sub-1.0.0.tgz", string(archiveOf(t, sub)))
	}
	places := map[string]func(map[string]string) map[string]string{
		"the chart": func(own map[string]string) map[string]string { return own }, "a folder": unpacked, "an archive": packed,
		"an archive in a folder": func(sub map[string]string) map[string]string { return unpacked(packed(sub)) },
		"a folder in an archive": func(sub map[string]string) map[string]string { return packed(unpacked(sub)) },
	}
	for place, put := range places {
		for _, file := range []string{"values.yaml", "Chart.yaml", "Chart.lock", "requirements.yaml", "requirements.lock"} {
			for _, err := range loadErrors(t, put(chartWith("web", file, aliased(20)))) {
				if problem, ok := errors.AsType[*chart.Problem](err); !ok || !strings.Contains(problem.Sentence, file+" is too large once its YAML aliases") {
					t.Errorf("%s in %s: got %v", file, place, err)
				}
			}
			if err := errors.Join(loadErrors(t, put(chartWith("web", file, aliased(0)+"copy: *text\n")))...); err != nil {
				t.Errorf("%s in %s with one alias: %v", file, place, err)
			}
		}
		if err := errors.Join(loadErrors(t, put(chartWith("web", "files/values.yaml", aliased(20))))...); err != nil {
			t.Errorf("a file in %s that Helm does not parse: %v", place, err)
		}
	}
}

func TestTheAliasesOfAChartCountTogether(t *testing.T) {
	subcharts := chartWith("parent", "values.yaml", "{}\n")
	for i := range 3 {
		name := fmt.Sprint("sub", i)
		subcharts["charts/"+name+"/Chart.yaml"], subcharts["charts/"+name+"/values.yaml"] = metadata(name), aliased(3)
	}
	for name, files := range map[string]map[string]string{
		"three subcharts": subcharts, "a later document": chartWith("web", "values.yaml", "a: b\n---\n"+aliased(20)),
	} {
		for _, err := range loadErrors(t, files) {
			if err == nil || !strings.Contains(err.Error(), "aliases") {
				t.Errorf("%s: got %v", name, err)
			}
		}
	}
}
