package build_test

import (
	"maps"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func TestEveryResourceIsValid(t *testing.T) {
	folder := build.Archives(t, charts.GitLab(), "10.4.1")
	maps.Copy(folder, build.Archives(t, charts.Siphon(), "1.18.0"))
	maps.Copy(folder, build.Archives(t, charts.Orbit(), "4.1.0"))
	reviewer := build.Reviewer(t, build.Facts{Charts: build.Catalogue(t, folder)}, render.Render)
	for kind, resource := range map[string]any{
		v2alpha1.KindGitLabCore: build.GitLabCore(build.WithClickHouse), v2alpha1.KindSiphon: build.Siphon(),
		v2alpha1.KindOrbit: build.Orbit(), v2alpha1.KindGitLabSecrets: build.GitLabSecrets(),
	} {
		content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(resource)
		if err != nil {
			t.Fatal(err)
		}
		delete(content, "status")
		u := &unstructured.Unstructured{Object: content}
		u.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(kind))
		review, err := reviewer.Review(t.Context(), admit.Request{New: u, Strict: true})
		if err != nil || review.Verdict.Refused() {
			t.Errorf("the %s is refused: %v, %+v", kind, err, review.Verdict.Errors())
		}
	}
}
