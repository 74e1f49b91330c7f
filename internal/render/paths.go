package render

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// withPaths adds the values that are read where a template failed: in the expressions of the chain, the innermost first, or,
// where the chart itself refuses, on the line that does.
func withPaths(e *Error, cause error, c *helmchart.Chart) *Error {
	text := cause.Error()
	if place, ok := strings.CutPrefix(text, "execution error at ("); ok {
		place, _, _ = strings.Cut(place, "): ")
		at := position(place)
		text := line(c, at)
		if _, needed, found := strings.Cut(text, "required "); found {
			text = needed
		}
		e.Paths = valuesIn(text, e.Template)
		return e
	}
	frames, _ := splitChain(text)
	for _, frame := range slices.Backward(frames) {
		e.Paths = append(e.Paths, valuesIn(frame.expr, e.Template)...)
	}
	return e
}

// valuesIn returns the paths in an expression, from the root of the values on. The template that is rendered says whose values
// they are.
func valuesIn(expression, template string) []values.Path {
	all := readValue().FindAllString(expression, -1)
	out := make([]values.Path, 0, len(all))
	for _, found := range all {
		out = append(out, InSubchart(template, strings.Split(found, ".")[2:]))
	}
	return out
}

// fromRoot writes the values in an expression as a person does, from the root on and without the engine's words.
func fromRoot(expression, template string) string {
	return readValue().ReplaceAllStringFunc(expression, func(found string) string {
		return InSubchart(template, strings.Split(found, ".")[2:]).String()
	})
}

// readValue matches a value that a template reads by its path, such as $.Values.tls.secret.
func readValue() *regexp.Regexp { return regexp.MustCompile(`\$?\.Values(?:\.[\w-]+)+`) }

// InSubchart returns the path, from the root on, of a value that a template calls by the path it has in its own chart: of
// config in openbao/templates it is openbao.config. Globals are the same everywhere.
func InSubchart(template string, path values.Path) values.Path {
	if len(path) > 0 && path[0] == chartutil.GlobalKey {
		return path
	}
	folder, _, _ := strings.Cut(template, "/templates/")
	return append(values.Path(strings.Split(folder, "/charts/")[1:]), path...)
}

// line returns the line of a template that an error names.
func line(c *helmchart.Chart, at frame) string {
	number, err := strconv.Atoi(at.line)
	if err != nil {
		return ""
	}
	for _, file := range templateFiles(c, c.Name()) {
		if lines := strings.Split(string(file.Data), "\n"); file.Name == at.file && number <= len(lines) {
			return lines[number-1]
		}
	}
	return ""
}

// templateFiles returns the templates of a chart and its subcharts under the names they have in errors.
func templateFiles(c *helmchart.Chart, name string) []helmchart.File {
	out := make([]helmchart.File, 0, len(c.Templates))
	for _, file := range c.Templates {
		out = append(out, helmchart.File{Name: path.Join(name, file.Name), Data: file.Data})
	}
	for _, sub := range c.Dependencies() {
		out = append(out, templateFiles(sub, name+"/charts/"+sub.Name())...)
	}
	return out
}
