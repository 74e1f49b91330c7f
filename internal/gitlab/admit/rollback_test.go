package admit_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

type unreadableDeployments struct{ build.Facts }

func (unreadableDeployments) ChartLabels(context.Context, string) (map[string]string, error) {
	return nil, errors.New("forbidden")
}

func TestADowngradeKeepsItsCodeIfTheDeploymentsCannotBeRead(t *testing.T) {
	siphonAt := func(version string) *unstructured.Unstructured {
		siphon := build.Siphon()
		siphon.Spec.Version.Version = version
		siphon.Status.Version = version

		content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(siphon)
		if err != nil {
			t.Fatal(err)
		}
		converted := &unstructured.Unstructured{Object: content}
		converted.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(v2alpha1.KindSiphon))
		return converted
	}

	catalogue := build.Catalogue(t, build.Archives(t, charts.Siphon(), "1.18.0"))
	reviewer := build.Reviewer(t, unreadableDeployments{build.Facts{Charts: catalogue}}, render.Render)
	review, err := reviewer.Review(t.Context(), admit.Request{Old: siphonAt("1.19.0"), New: siphonAt("1.18.0")})
	if err != nil {
		t.Fatal(err)
	}

	got := codes(review.Verdict)
	for _, want := range []string{"warning spec.version NotCompared", "warning spec.version ChartDowngrade"} {
		if !slices.Contains(got, want) {
			t.Errorf("got %q, want %q among them", got, want)
		}
	}
}
