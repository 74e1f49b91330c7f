package admit_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// mustReview reviews a request, and ends the test if the review itself fails. A refusal is not a failure.
func mustReview(t *testing.T, reviewer *admit.Reviewer, request admit.Request) admit.Review {
	t.Helper()

	review, err := reviewer.Review(t.Context(), request)
	if err != nil {
		t.Fatalf("Review() error = %v", err)
	}

	return review
}

// findingLines returns a line "severity code: text" for each finding that has one of the codes.
func findingLines(verdict finding.Verdict, wanted ...finding.Code) string {
	var lines []string
	for _, fault := range verdict.Faults {
		if slices.Contains(wanted, fault.Code) {
			lines = append(lines, fmt.Sprintf("%s %s: %s", fault.Severity, fault.Code, fault.Text()))
		}
	}

	return strings.Join(lines, "\n")
}

// gitlabCharts returns a catalogue with the given versions of the stand-in GitLab chart.
func gitlabCharts(t *testing.T, versions ...string) *chart.Catalogue {
	t.Helper()

	return build.Catalogue(t, build.Archives(t, charts.GitLab(), versions...))
}

// chartsWithTemplate returns the stand-in charts of all kinds, each with one more template and without its top schema.
func chartsWithTemplate(t *testing.T, template string) *chart.Catalogue {
	t.Helper()

	folder := fstest.MapFS{}
	for _, standIn := range charts.All() {
		for _, version := range standIn.Versions() {
			files, err := standIn.Files(version)
			if err != nil {
				t.Fatalf("reading chart %s %s: %v", standIn.Name(), version, err)
			}
			delete(files, "values.schema.json")
			files["templates/store.yaml"] = []byte(template)

			for name, data := range files {
				folder[standIn.Name()+version+"/"+name] = &fstest.MapFile{Data: data}
			}
		}
	}

	return build.Catalogue(t, folder)
}

// countingRenderer returns the real renderer, which also counts its calls in renders.
func countingRenderer(renders *int) build.Renderer {
	return func(ctx context.Context, request render.Request) (render.Result, error) {
		*renders++
		return render.Render(ctx, request)
	}
}

// coreWithValues returns a valid GitLabCore of chart 10.4.1 with values such as "global: {edition: ce}".
func coreWithValues(t *testing.T, values string) *unstructured.Unstructured {
	t.Helper()

	return object(t, good+"  chart: {values: {"+values+"}}\n", "")
}

// toUnstructured converts a typed resource, and sets its kind.
func toUnstructured(t *testing.T, typed plan.Object) *unstructured.Unstructured {
	t.Helper()

	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(typed)
	if err != nil {
		t.Fatalf("ToUnstructured() error = %v", err)
	}
	resource := &unstructured.Unstructured{Object: content}
	resource.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(kinds.Of(typed)))

	return resource
}

// withValue returns a copy of the resource with a value at a path below spec.chart.values.
func withValue(t *testing.T, resource *unstructured.Unstructured, path []string, value any) *unstructured.Unstructured {
	t.Helper()

	edited := resource.DeepCopy()
	field := slices.Concat([]string{"spec", "chart", "values"}, path)
	if err := unstructured.SetNestedField(edited.Object, value, field...); err != nil {
		t.Fatalf("setting %q: %v", field, err)
	}

	return edited
}

// outcomeIfRunning returns the reconciler's decision about a release that runs, and has no record of its last apply.
func outcomeIfRunning(t *testing.T, review admit.Review) outcome.Outcome {
	t.Helper()
	return review.Decide(t.Context(), admit.Terms{Last: build.Unrecorded{}, HasRun: true}).Outcome
}

// outcomeIfNew returns the reconciler's decision about a release that has never run.
func outcomeIfNew(t *testing.T, review admit.Review) outcome.Outcome {
	t.Helper()
	return review.Decide(t.Context(), admit.Terms{Last: build.Unrecorded{}}).Outcome
}
