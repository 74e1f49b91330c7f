package chart_test

import (
	"errors"
	"path"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// chartFiles has the content of a chart's files by their path.
type chartFiles map[string]string

func TestAliasesAreBoundedInEveryFileThatHelmParses(t *testing.T) {
	inArchive := func(sub chartFiles) chartFiles {
		return chartWith("parent", "charts/sub-1.0.0.tgz", string(archiveOf(t, sub)))
	}
	places := []struct {
		name string
		wrap func(chartFiles) chartFiles
	}{
		{name: "the chart itself", wrap: func(own chartFiles) chartFiles { return own }},
		{name: "a subchart folder", wrap: inFolder},
		{name: "a subchart archive", wrap: inArchive},
		{name: "an archive in a folder", wrap: func(sub chartFiles) chartFiles { return inFolder(inArchive(sub)) }},
		{name: "a folder in an archive", wrap: func(sub chartFiles) chartFiles { return inArchive(inFolder(sub)) }},
	}
	parsedFiles := []string{"values.yaml", "Chart.yaml", "Chart.lock", "requirements.yaml", "requirements.lock"}
	tooManyAliases := aliasesOfMiB(20)
	oneAlias := aliasesOfMiB(0) + "copy: *text\n"

	for _, place := range places {
		for _, file := range parsedFiles {
			t.Run(place.name+"/refuses many aliases in "+file, func(t *testing.T) {
				files := place.wrap(chartWith("web", file, tooManyAliases))
				expectLoadProblem(t, files, file+" is too large once its YAML aliases")
			})
			t.Run(place.name+"/accepts one alias in "+file, func(t *testing.T) {
				expectLoads(t, place.wrap(chartWith("web", file, oneAlias)))
			})
		}
		t.Run(place.name+"/accepts many aliases in a file that Helm does not parse", func(t *testing.T) {
			expectLoads(t, place.wrap(chartWith("web", "files/values.yaml", tooManyAliases)))
		})
	}
}

func TestAliasesOfAllSubchartsCountTogether(t *testing.T) {
	files := chartWith("parent", "values.yaml", "{}\n")
	for _, name := range []string{"sub0", "sub1", "sub2"} {
		files["charts/"+name+"/Chart.yaml"] = metadata(name)
		files["charts/"+name+"/values.yaml"] = aliasesOfMiB(3)
	}

	expectLoadProblem(t, files, "aliases")
}

func TestAliasesInALaterDocumentCount(t *testing.T) {
	files := chartWith("web", "values.yaml", "a: b\n---\n"+aliasesOfMiB(20))

	expectLoadProblem(t, files, "aliases")
}

// aliasesOfMiB returns YAML with the anchor "text", whose aliases expand to about so many MiB.
func aliasesOfMiB(mebibytes int) string {
	return "text: &text " + strings.Repeat("x", 1<<16) + "\n" +
		"copies: [" + strings.Repeat("*text, ", 16*mebibytes) + "]\n"
}

// metadata returns a Chart.yaml.
func metadata(name string) string { return "apiVersion: v1\nname: " + name + "\nversion: 1.0.0\n" }

// chartWith returns the files of a chart, one of which ends with a text.
func chartWith(name, file, text string) chartFiles {
	files := chartFiles{"Chart.yaml": metadata(name)}
	files[file] += text
	return files
}

// inFolder returns a chart that has sub as an unpacked subchart.
func inFolder(sub chartFiles) chartFiles {
	files := chartFiles{"Chart.yaml": metadata("parent")}
	for name, text := range sub {
		files[path.Join("charts/sub", name)] = text
	}
	return files
}

// archiveOf packs a chart.
func archiveOf(tb testing.TB, files chartFiles) []byte {
	tb.Helper()
	entries := make([]entry, 0, len(files))
	for name, text := range files {
		entries = append(entries, entry{name: "top/" + name, body: text})
	}
	return tgz(tb, entries...)
}

// expectLoads requires that both loaders accept a chart.
func expectLoads(t *testing.T, files chartFiles) {
	t.Helper()
	for loader, err := range loadErrors(t, files) {
		if err != nil {
			t.Errorf("%s() error = %v, want none", loader, err)
		}
	}
}

// expectLoadProblem requires that both loaders refuse a chart with the text.
func expectLoadProblem(t *testing.T, files chartFiles, want string) {
	t.Helper()
	for loader, err := range loadErrors(t, files) {
		problem, ok := errors.AsType[*chart.Problem](err)
		if !ok || !strings.Contains(problem.Sentence, want) {
			t.Errorf("%s() error = %v, want a Problem with %q", loader, err, want)
		}
	}
}

// loadErrors loads a chart from files and from an archive, and returns the error of each loader.
func loadErrors(tb testing.TB, files chartFiles) map[string]error {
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
	return map[string]error{
		"FromFiles":   load(chart.FromFiles(list, chart.DefaultLimits())),
		"FromArchive": load(chart.FromArchive(archiveOf(tb, files), chart.DefaultLimits())),
	}
}
