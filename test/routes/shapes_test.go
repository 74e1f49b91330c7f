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
	shapesOfEachSort = flag.Int("shapes", 2, "how many names of each sort the test of law G12 changes")
	shapeSeed        = flag.Uint64("shape-seed", 1, "chooses those names")
)

// privateFields has the sort of name that a field holds, by the field's name and that of its parent.
var privateFields = map[string]string{
	"volumes.name": "volume", "volumeMounts.name": "volume", "volumeMounts.mountPath": "path", "items.path": "path",
	"containers.name": "container", "initContainers.name": "container", "env.name": "variable", "containers.args": "command",
	"labels.app": "label", "matchLabels.app": "label", "selector.app": "label",
	"labels.app.kubernetes.io/name": "label", "matchLabels.app.kubernetes.io/name": "label", "selector.app.kubernetes.io/name": "label",
}

// section matches the start of a part of a configuration file that a chart could load from elsewhere.
var section = regexp.MustCompile(`(?m)^(?:  (?:repositories|object_store|ldap)|database):$|"(?:seal|storage)":`)

// renamer returns the new form of a private name.
type renamer func(sort, name string) string

// apply returns a copy of the value of a field with its names replaced.
func (rename renamer) apply(parent, field string, value any) any {
	switch value := value.(type) {
	case string:
		if sort := privateFields[parent+"."+field]; sort != "" {
			return rename(sort, value)
		}
		if parent == "data" {
			return section.ReplaceAllStringFunc(value, func(name string) string { return rename("section", name) })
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

func (rename renamer) reshape(result render.Result) render.Result {
	reshaped := func(u *unstructured.Unstructured) *unstructured.Unstructured {
		content, _ := rename.apply("", u.GetKind(), u.Object).(map[string]any)
		return &unstructured.Unstructured{Object: content}
	}
	result.Objects, result.Hooks = slices.Clone(result.Objects), slices.Clone(result.Hooks)
	for i, u := range result.Objects {
		result.Objects[i] = reshaped(u)
	}
	for i, hook := range result.Hooks {
		result.Hooks[i].Object = reshaped(hook.Object)
	}
	return result
}

// shape is a chart in which one private name is another.
type shape struct{ sort, name string }

func (s shape) rename(sort, name string) string {
	switch {
	case s != shape{sort, name}:
		return name
	case sort == "section":
		return strings.ToUpper(name)
	case sort == "command":
		return "{ " + name + "\n} | cat"
	}
	return strings.TrimSuffix(name, "/") + "-next"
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
			out = append(out, shape{sort, all[i]})
		}
	}
	return out
}

// Law G12: a change of the chart's shape never turns a guard off in silence, and moves no data by itself.
func TestAChangeOfShapeTurnsNoGuardOffInSilence(t *testing.T) {
	t.Run("stand-in", func(t *testing.T) {
		checkShapes(t, build.Catalogue(t, build.Archives(t, charts.GitLab().Marked(), "10.6.0")), "10.6.0")
	})
	t.Run("published", func(t *testing.T) { checkShapes(t, published(t), "10.3.0") })
}

func checkShapes(t *testing.T, catalogue *chart.Catalogue, version string) {
	t.Helper()
	const oldShape = "global: {extraEnv: {OLD_SHAPE: x}}"
	var current shape
	var renders memo.Results[string, render.Result]
	renderer := render.NewInProcess()
	r := build.Reviewer(t, build.Facts{Charts: catalogue}, func(ctx context.Context, req render.Request) (render.Result, error) {
		result, err := renders.Get(fmt.Sprint(req.Values), func() (render.Result, error) { return renderer.Render(ctx, req) })
		if values.At(req.Values, "global", "extraEnv", "OLD_SHAPE") != nil {
			return result, err
		}
		return renamer(current.rename).reshape(result), err
	})
	first := review(t, r, nil, core(t, version, guarded...))
	if first.Plan.Rendered == nil || len(detached(first)) > 0 {
		t.Fatalf("the unchanged chart gets %v", first.Verdict.Faults)
	}
	shapes := append(drawShapes(*first.Plan.Rendered), shape{"file", "gitlab.yml.erb"}, shape{"label", "registry"}, shape{"path", "storage/config"}, shape{"path", ".s3cfg"})
	for _, current = range shapes {
		found := slices.DeleteFunc(reviewEdit(t, r, version, oldShape, ""), func(f finding.Fault) bool {
			return f.Severity != finding.Error && f.Code != finding.DataDetached
		})
		if len(found) > 0 {
			t.Errorf("seed %d, %q: the change of shape alone gets %v", *shapeSeed, current, found)
		}
		for _, e := range harmfulEdits {
			if !e.appliesTo(first.Plan.Chart) {
				continue
			}
			found := withCode(reviewEdit(t, r, version, e.before, e.values), finding.DataDetached, finding.NotCompared)
			if !slices.ContainsFunc(found, func(f finding.Fault) bool {
				return f.Code == finding.DataDetached || strings.Contains(f.Text(), e.guard)
			}) {
				t.Errorf("seed %d, %q: the edit of %s gets %v", *shapeSeed, current, e.guard, found)
			}
		}
	}
	t.Logf("%d shapes", len(shapes))
}

func TestEveryPublishedChartIsUnderstood(t *testing.T) {
	catalogue := published(t)
	r := reviewerOf(t, catalogue)
	versions, _ := catalogue.Versions("gitlab")
	for _, version := range versions {
		for _, part := range []string{
			"",
			"redis: {install: false}, global: {praefect: {enabled: true, psql: {host: pg}}, redis: {queues: {host: q}, traceChunks: {host: t}}}, " +
				"gitlab: {toolbox: {backups: {cron: {enabled: true}}}}",
			"global: {gitaly: {enabled: false, external: [{name: default, hostname: git}]}}, gitlab: {toolbox: {backups: {objectStorage: {backend: gcs}}}}",
			"gitlab: {webservice: {enabled: false}, migrations: {enabled: false}, toolbox: {backups: {objectStorage: {backend: azure}}}}, shared-secrets: {enabled: false}",
		} {
			if found := review(t, r, nil, core(t, version, backups, storage, chartValues(part))); found.Plan.Rendered == nil || len(detached(found)) > 0 {
				t.Errorf("chart %s with {%s}: %v", version, part, found.Verdict.Faults)
			}
		}
	}
}
