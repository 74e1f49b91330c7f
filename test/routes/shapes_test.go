package routes_test

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
)

var (
	shapesOfEachSort = flag.Int("shapes", 2, "how many names of each sort are changed in the rendered chart")
	shapeSeed        = flag.Uint64("shape-seed", 1, "chooses those names")
)

// shape is a variant of the chart in which one private name is changed, as a future chart might do.
type shape struct {
	sort string // What is named, such as "volume", "file" or "label".
	name string
}

// fixedShapes are tried on every run, beside the random ones.
var fixedShapes = []shape{
	{sort: "file", name: "gitlab.yml.erb"},
	{sort: "label", name: "registry"},
	{sort: "path", name: "storage/config"},
	{sort: "path", name: ".s3cfg"},
}

// The operator finds GitLab's data by reading the rendered objects. If a chart renames a file or a volume, that alone
// must not count as a move of data. A harmful edit must still be reported, or a finding must say that it is unchecked.
func TestAChangeOfShapeTurnsNoGuardOffInSilence(t *testing.T) {
	t.Run("stand-in", func(t *testing.T) {
		checkShapes(t, build.Catalogue(t, build.Archives(t, charts.GitLab().Marked(), "10.6.0")), "10.6.0")
	})
	t.Run("published", func(t *testing.T) { checkShapes(t, publishedCharts(t), "10.3.0") })
}

// checkShapes tries the change to each shape, and then each harmful edit on that shape.
func checkShapes(t *testing.T, catalogue *chart.Catalogue, version string) {
	t.Helper()

	renderer := &reshapingRenderer{inner: render.NewInProcess()}
	reviewer := build.Reviewer(t, build.Facts{Charts: catalogue}, renderer.Render)
	original := reviewCreate(t, reviewer, gitLabCore(t, version, allDataComponents...))
	requireRender(t, original)
	expectNoFindings(t, dataFindings(original))

	for _, variant := range append(drawShapes(*original.Plan.Rendered), fixedShapes...) {
		t.Run(fmt.Sprintf("seed %d renames %s %.60s", *shapeSeed, variant.sort, variant.name), func(t *testing.T) {
			renderer.shape = variant

			for _, fault := range reviewEdit(t, reviewer, version, keepOriginalShape, "") {
				if fault.Severity == finding.Error || fault.Code == finding.DataDetached {
					t.Errorf("the rename alone gets %v, want no error and no DataDetached", fault)
				}
			}

			for _, edit := range harmfulEdits {
				if !edit.appliesTo(original.Plan.Chart) {
					continue
				}
				faults := reviewEdit(t, reviewer, version, edit.before, edit.after)
				if !reportsOrAdmitsUnchecked(faults, edit.guard) {
					t.Errorf("an edit of %s gets %v, want DataDetached or NotCompared for it", edit.guard, faults)
				}
			}
		})
	}
}

// reportsOrAdmitsUnchecked reports whether a finding says that data is detached, or that a guard could not check it.
func reportsOrAdmitsUnchecked(faults []finding.Fault, guard string) bool {
	return slices.ContainsFunc(faults, func(fault finding.Fault) bool {
		isUnchecked := fault.Code == finding.NotCompared && strings.Contains(fault.Text(), guard)
		return isUnchecked || fault.Code == finding.DataDetached
	})
}

// keepOriginalShape are chart values for which reshapingRenderer renames nothing.
const keepOriginalShape = "global: {extraEnv: {OLD_SHAPE: x}}"

// reshapingRenderer renders each set of values once, and applies the current shape to the result.
type reshapingRenderer struct {
	inner *render.InProcess
	cache memo.Results[string, render.Result]
	shape shape
}

func (s *reshapingRenderer) Render(ctx context.Context, req render.Request) (render.Result, error) {
	result, err := s.cache.Get(fmt.Sprint(req.Values), func() (render.Result, error) {
		return s.inner.Render(ctx, req)
	})
	if values.At(req.Values, "global", "extraEnv", "OLD_SHAPE") != nil {
		return result, err
	}
	return renamer(s.shape.rename).reshape(result), err
}

// drawShapes chooses among all private names of a render, whether or not the product reads them.
func drawShapes(result render.Result) []shape {
	names := map[string][]string{}
	renamer(func(sort, name string) string {
		if name != "repo-data" { // The name of a claim template is not private: another one gets an empty volume.
			names[sort] = append(names[sort], name)
		}
		return name
	}).reshape(result)

	random := rand.New(rand.NewPCG(*shapeSeed, 12))
	var out []shape
	for _, sort := range slices.Sorted(maps.Keys(names)) {
		all := slices.Compact(slices.Sorted(slices.Values(names[sort])))
		for _, i := range random.Perm(len(all))[:min(len(all), *shapesOfEachSort)] {
			out = append(out, shape{sort: sort, name: all[i]})
		}
	}
	return out
}

// rename changes the shape's own name, and returns any other as it is.
func (s shape) rename(sort, name string) string {
	switch {
	case s != shape{sort: sort, name: name}:
		return name
	case sort == "section":
		return strings.ToUpper(name)
	case sort == "command":
		return "{ " + name + "\n} | cat"
	}
	return strings.TrimSuffix(name, "/") + "-next"
}

// privateFields has the sort of name that a field holds, by the field's name and that of its parent.
var privateFields = map[string]string{
	"volumes.name":                       "volume",
	"volumeMounts.name":                  "volume",
	"volumeMounts.mountPath":             "path",
	"items.path":                         "path",
	"containers.name":                    "container",
	"initContainers.name":                "container",
	"env.name":                           "variable",
	"containers.args":                    "command",
	"labels.app":                         "label",
	"matchLabels.app":                    "label",
	"selector.app":                       "label",
	"labels.app.kubernetes.io/name":      "label",
	"matchLabels.app.kubernetes.io/name": "label",
	"selector.app.kubernetes.io/name":    "label",
}

// configSection matches the start of a part of a configuration file that a chart could load from elsewhere.
var configSection = regexp.MustCompile(`(?m)^(?:  (?:repositories|object_store|ldap)|database):$|"(?:seal|storage)":`)

// renamer returns the new form of a private name.
type renamer func(sort, name string) string

// reshape returns a copy of a render with the names in its objects and hooks replaced.
func (rename renamer) reshape(result render.Result) render.Result {
	reshaped := func(obj *unstructured.Unstructured) *unstructured.Unstructured {
		content, _ := rename.apply("", obj.GetKind(), obj.Object).(map[string]any)
		return &unstructured.Unstructured{Object: content}
	}

	result.Objects, result.Hooks = slices.Clone(result.Objects), slices.Clone(result.Hooks)
	for i, obj := range result.Objects {
		result.Objects[i] = reshaped(obj)
	}
	for i, hook := range result.Hooks {
		result.Hooks[i].Object = reshaped(hook.Object)
	}
	return result
}

// apply returns a copy of the value of a field with its names replaced.
func (rename renamer) apply(parent, field string, value any) any {
	switch value := value.(type) {
	case string:
		if sort := privateFields[parent+"."+field]; sort != "" {
			return rename(sort, value)
		}
		if parent == "data" {
			return configSection.ReplaceAllStringFunc(value, func(name string) string {
				return rename("section", name)
			})
		}
	case []any:
		out := make([]any, len(value))
		for i, item := range value {
			out[i] = rename.apply(parent, field, item)
		}
		return out
	case map[string]any:
		out := map[string]any{}
		for key, child := range value {
			if parent == "ConfigMap" && field == "data" {
				key = rename("file", key)
			}
			out[key] = rename.apply(field, key, child)
		}
		return out
	}
	return value
}
