package pods_test

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/test/charts"
	manifests "github.com/portcullis-operator/portcullis/test/install"
)

// helmObject is an object as Helm renders it, with the path of its template.
type helmObject struct {
	*unstructured.Unstructured

	template string
}

// renderWithHelm renders the chart with Helm's own engine, as the reference for the operator's render.
// It leaves out test hooks. An error means that the chart refuses the values.
func (env environment) renderWithHelm(t *testing.T, values map[string]any, apiVersions []string) ([]helmObject, error) {
	t.Helper()

	archive, err := charts.Archive(env.version)
	if env.isPublished {
		archive, err = os.ReadFile(filepath.Join(os.Getenv("PUBLISHED_CHARTS"), "gitlab-"+env.version+".tgz"))
	}
	must(t, err)
	loaded, err := loader.LoadArchive(bytes.NewReader(archive))
	must(t, err)
	must(t, chartutil.ProcessDependenciesWithMerge(loaded, values))

	cluster := &chartutil.Capabilities{
		KubeVersion: chartutil.KubeVersion{Version: "v1.37.2", Major: "1", Minor: "37"},
		APIVersions: apiVersions,
		HelmVersion: chartutil.DefaultCapabilities.HelmVersion,
	}
	release := chartutil.ReleaseOptions{Name: "gitlab", Namespace: "prod", Revision: 1, IsInstall: true}
	const skipSchemas = true // One of them refers to the network.
	renderValues, err := chartutil.ToRenderValuesWithSchemaValidation(loaded, values, release, cluster, skipSchemas)
	must(t, err)

	rendered, err := engine.Render(loaded, renderValues)
	if err != nil {
		return nil, err
	}
	return decodeTemplates(t, rendered), nil
}

// decodeTemplates returns the objects in rendered YAML templates, apart from test hooks.
func decodeTemplates(t *testing.T, rendered map[string]string) []helmObject {
	t.Helper()

	var out []helmObject
	for _, template := range slices.Sorted(maps.Keys(rendered)) {
		if extension := filepath.Ext(template); extension != ".yaml" && extension != ".yml" {
			continue
		}
		for _, obj := range manifests.Decode(t, []byte(rendered[template])) {
			if !strings.Contains(hookEvents(obj), "test") {
				out = append(out, helmObject{Unstructured: obj, template: strings.TrimPrefix(template, "gitlab/")})
			}
		}
	}
	return out
}

// hookEvents returns the events at which Helm runs an object, or "" if it is not a hook.
func hookEvents(obj *unstructured.Unstructured) string {
	events, _, _ := unstructured.NestedString(obj.Object, "metadata", "annotations", "helm.sh/hook")
	return events
}

// losses returns a sorted line for each object and each setting that Helm renders and the operator does not apply:
//
//	TEMPLATE: KIND NAME
//	TEMPLATE: KIND NAME: FIELD=VALUE
func losses(helm []helmObject, applied []*unstructured.Unstructured) []string {
	appliedSettings := map[string][]string{}
	for _, obj := range applied {
		appliedSettings[identity(obj)] = append(appliedSettings[identity(obj)], settingsOf("", obj.Object)...)
	}

	var out []string
	for _, obj := range helm {
		have, exists := appliedSettings[identity(obj.Unstructured)]
		if !exists {
			out = append(out, obj.template+": "+identity(obj.Unstructured))
			continue
		}
		for _, setting := range settingsOf("", obj.Object) {
			if !slices.Contains(have, setting) {
				out = append(out, obj.template+": "+identity(obj.Unstructured)+": "+setting)
			}
		}
	}

	slices.Sort(out)
	return slices.Compact(out)
}

// valuesHash is the part of a Job's name that the chart computes from the values.
var valuesHash = regexp.MustCompile(`-[0-9a-f]{7,10}\b`)

// identity returns the kind and name by which an object is matched between two renders.
func identity(obj *unstructured.Unstructured) string {
	return obj.GetKind() + " " + valuesHash.ReplaceAllString(obj.GetName(), "")
}

// settingsOf flattens an object into a "FIELD=VALUE" for each scalar, and for each line of a file.
// A list item has its name in place of its index, as in "spec.containers[web].image=nginx".
func settingsOf(prefix string, value any) []string {
	var out []string
	switch typed := value.(type) {
	case nil:
	case map[string]any:
		for key, child := range typed {
			out = append(out, settingsOf(prefix+"."+key, child)...)
		}
	case []any:
		for _, item := range typed {
			table, _ := item.(map[string]any)
			name, _ := table["name"].(string)
			out = append(out, settingsOf(prefix+"["+name+"]", item)...)
		}
	default:
		for line := range strings.Lines(fmt.Sprint(typed)) {
			if line = strings.TrimSpace(line); line != "" && prefix != ".metadata.name" {
				out = append(out, prefix[1:]+"="+line)
			}
		}
	}
	return out
}
