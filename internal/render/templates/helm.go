package templates

import (
	"errors"
	"fmt"
	"path"
	"strconv"
	"strings"
)

// Release is a chart with its values, as one major version of Helm presents them to templates.
type Release struct {
	files []file
	// helm runs Helm's own engine on the chart, with one template in place of those of the chart and of each subchart.
	helm func(template string) error
	// about is .Release, which all charts share.
	about map[string]any
	// enter sets .Template in the dot of a chart.
	enter func(dot any, f file)
	// functions are those of Helm that are left to its engine, and evaluate runs a template there with some values.
	functions string
	evaluate  func(template string, values map[string]any) error
}

// file is a template under the path it has in a release. A subchart with two aliases has two.
type file struct {
	name, basePath string
	source         *[]byte
}

func (r *Release) add(chartPath, chartType, name string, source *[]byte) {
	if isPartial(name) || !strings.EqualFold(chartType, "library") {
		r.files = append(r.files, file{path.Join(chartPath, name), chartPath + "/templates", source})
	}
}

// scopes has Helm build the dot of the chart and of each subchart, and returns them by .Template.BasePath.
func (r *Release) scopes() (map[string]any, error) {
	scopes := map[string]any{}
	r.about["scopes"] = scopes
	defer delete(r.about, "scopes")
	if err := r.helm("{{ $_ := set .Release.scopes .Template.BasePath . }}"); err != nil {
		return nil, fmt.Errorf("prepare the template data: %w", err)
	}
	return scopes, nil
}

// call calls one of Helm's template functions. They are not exported, so it takes a template of one line.
func (r *Release) call(name string, arguments ...any) (any, error) {
	words := append(make([]string, 0, 1+len(arguments)), name)
	named := map[string]any{}
	for i, argument := range arguments {
		key := "a" + strconv.Itoa(i)
		words = append(words, ".Values."+key)
		named[key] = argument
	}
	if err := r.evaluate("{{ $_ := "+strings.Join(words, " ")+` | set .Values "result" }}`, named); err != nil {
		_, cause, _ := strings.Cut(err.Error(), ">:")
		return nil, errors.New(strings.TrimPrefix(strings.TrimSpace(cause), "error calling "+name+": "))
	}
	return named["result"], nil
}
