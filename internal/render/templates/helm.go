package templates

import (
	"errors"
	"fmt"
	"path"
	"strconv"
	"strings"
)

// Release is a chart with its values, ready for Engine.Render. It hides the differences between the Helm SDKs;
// create one with Helm3 or Helm4.
//
// Helm exports neither its template functions nor the code that builds a chart's scope, which is the value of "."
// in its templates. A Release reaches both by running one-line templates in Helm's own engine.
type Release struct {
	// files are the templates of the chart and of all its subcharts.
	files []file
	// releaseObject is the built-in object .Release, which the chart and its subcharts share.
	releaseObject map[string]any
	// delegatedFunctions names the template functions that are left to Helm's engine, separated by spaces.
	delegatedFunctions string

	// runInEachChart runs a template in Helm's engine, once in the chart and once in each subchart.
	runInEachChart func(template string) error
	// runWithValues runs a template in Helm's engine, in an empty chart with the given .Values.
	runWithValues func(template string, values map[string]any) error
	// setTemplateObject makes the built-in object .Template of a scope describe a file.
	setTemplateObject func(scope any, f file)
}

// file is a template file in a release. A subchart with two aliases contributes each of its files twice.
type file struct {
	// name is the full path of the file, which templates see as .Template.Name.
	name string
	// basePath is the templates folder of the file's chart, which templates see as .Template.BasePath.
	basePath string
	// source is the content of the file. It is a pointer so that a file can be a map key.
	source *[]byte
}

// addFile adds a template file to the release. As in Helm, a library chart contributes only its partials.
func (r *Release) addFile(chartPath, chartType, name string, source *[]byte) {
	if strings.EqualFold(chartType, "library") && !isPartial(name) {
		return
	}

	r.files = append(r.files, file{
		name:     path.Join(chartPath, name),
		basePath: chartPath + "/templates",
		source:   source,
	})
}

// buildScopes returns the scopes of the chart and of each subchart, keyed by .Template.BasePath.
func (r *Release) buildScopes() (map[string]any, error) {
	// Every chart sees the same .Release, so each can store its scope in a temporary entry there.
	scopes := map[string]any{}
	r.releaseObject["scopes"] = scopes
	defer delete(r.releaseObject, "scopes")

	if err := r.runInEachChart("{{ $_ := set .Release.scopes .Template.BasePath . }}"); err != nil {
		return nil, fmt.Errorf("prepare the template data: %w", err)
	}
	return scopes, nil
}

// callHelmFunction calls one of Helm's template functions. The arguments and the result travel in .Values:
//
//	{{ $_ := toToml .Values.a0 | set .Values "result" }}
func (r *Release) callHelmFunction(name string, args ...any) (any, error) {
	command := make([]string, 0, 1+len(args))
	command = append(command, name)

	values := map[string]any{}
	for i, arg := range args {
		key := "a" + strconv.Itoa(i)
		values[key] = arg
		command = append(command, ".Values."+key)
	}

	template := "{{ $_ := " + strings.Join(command, " ") + ` | set .Values "result" }}`
	if err := r.runWithValues(template, values); err != nil {
		// Keep only the function's own message. A position in the generated template would confuse the user.
		_, cause, _ := strings.Cut(err.Error(), ">:")
		cause = strings.TrimPrefix(strings.TrimSpace(cause), "error calling "+name+": ")
		return nil, errors.New(cause)
	}

	return values["result"], nil
}
