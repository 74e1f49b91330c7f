package releases

import (
	"encoding/json"
	"io"
	"log"
	"log/slog"
	"math/rand/v2"
	"testing"

	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/chart/common/util"
	"helm.sh/helm/v4/pkg/chart/loader/archive"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// TestTheValuesThatHelm4RefusesAreRefused is about what Helm does with values before the schemas see them: defaults that are null, nulls
// that take a default away, and subcharts.
func TestTheValuesThatHelm4RefusesAreRefused(t *testing.T) {
	slog.SetDefault(slog.New(slog.DiscardHandler))
	log.SetOutput(io.Discard)
	valid, invalid := 0, 0
	for seed := range uint64(3000) {
		r := rand.New(rand.NewPCG(seed, 2))
		files, given := randomChart(t, r), randomMap(r, 3)
		opened, err := chart.FromFiles(files, chart.DefaultLimits())
		if err != nil {
			t.Fatal(err)
		}
		checker := schema.NewChecker()
		checker.Helm4 = true
		faults, err := checker.Check(t.Context(), opened, values.Merge(values.Tree(values.FreeForm, "spec.values", given)))
		if err != nil {
			t.Fatal(err)
		}
		_, refusal := helmValues(t, files, given)
		if refused := (finding.Verdict{Faults: faults}).Refused(); refused != (refusal != nil) {
			t.Fatalf("seed %d: Helm says %v, and the gate %v\nvalues: %s\n%s", seed, refusal, faults, jsonOf(t, given), textOf(files))
		}
		if refusal == nil {
			valid++
		} else {
			invalid++
		}
	}
	if valid < 500 || invalid < 500 {
		t.Errorf("%d valid and %d invalid: the generator is out of balance", valid, invalid)
	}
}

// helmValues returns what the templates of a chart see, or why Helm installs no release with these values.
func helmValues(t *testing.T, files []chart.File, given map[string]any) (any, error) {
	t.Helper()
	var buffered []*archive.BufferedFile
	for _, f := range files {
		buffered = append(buffered, &archive.BufferedFile{Name: f.Name, Data: f.Data})
	}
	loaded, err := loader.LoadFiles(buffered)
	if err != nil {
		t.Fatal(err)
	}
	given = runtime.DeepCopyJSON(given)
	if err := chartutil.ProcessDependencies(loaded, given); err != nil {
		return nil, err
	}
	out, err := util.ToRenderValues(loaded, given, common.ReleaseOptions{Name: "web", Namespace: "apps", IsInstall: true}, nil)
	return out["Values"], err
}

// randomChart returns a chart with a subchart; both have defaults and a schema for the keys a to d.
func randomChart(t *testing.T, r *rand.Rand) []chart.File {
	t.Helper()
	defaults := func() []byte { return []byte(jsonOf(t, randomMap(r, 3))) }
	schemaOf := func() []byte {
		properties := map[string]any{}
		for _, key := range []string{"a", "b", "c", "d"} {
			if r.IntN(5) == 0 {
				properties[key] = randomSchema(r, 2)
			}
		}
		document := map[string]any{"type": "object", "properties": properties}
		if r.IntN(4) == 0 {
			document["required"] = []string{"a"}
		}
		return []byte(jsonOf(t, document))
	}
	return []chart.File{
		{Name: "Chart.yaml", Data: []byte("apiVersion: v2\nname: web\nversion: 1.0.0\ndependencies: [{name: d, version: 1.0.0, repository: ''}]\n")},
		{Name: "values.yaml", Data: defaults()},
		{Name: "values.schema.json", Data: schemaOf()},
		{Name: "charts/d/Chart.yaml", Data: []byte("apiVersion: v2\nname: d\nversion: 1.0.0\n")},
		{Name: "charts/d/values.yaml", Data: defaults()},
		{Name: "charts/d/values.schema.json", Data: schemaOf()},
	}
}

func randomSchema(r *rand.Rand, depth int) map[string]any {
	if depth > 0 && r.IntN(3) == 0 {
		return map[string]any{"type": "object", "properties": map[string]any{"a": randomSchema(r, depth-1), "b": randomSchema(r, depth-1)}}
	}
	types := []any{"string", "integer", "object", "boolean", "array", []string{"string", "null"}, []string{"object", "null"}, []string{"integer", "string", "boolean"}}
	return map[string]any{"type": types[r.IntN(len(types))]}
}

func textOf(files []chart.File) string {
	text, _ := json.MarshalIndent(func() map[string]string {
		out := map[string]string{}
		for _, f := range files {
			out[f.Name] = string(f.Data)
		}
		return out
	}(), "", "  ")
	return string(text)
}
