package webhooks

import (
	"context"
	"encoding/json"
	"maps"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// nothing is a render with nothing in it.
func nothing(context.Context, render.Request) (render.Result, error) { return render.Result{}, nil }

// reviewerOf returns the real check over the test charts, on a cluster with no referenced objects.
func reviewerOf(tb testing.TB, renderer build.Renderer) *admit.Reviewer {
	tb.Helper()
	versions := build.Archives(tb, charts.GitLab(), "10.3.0", "10.4.0", "10.4.1", "10.5.0")
	maps.Copy(versions, build.Archives(tb, charts.Siphon(), "1.18.0"))
	maps.Copy(versions, build.Archives(tb, charts.Orbit(), "4.1.0"))
	return build.Reviewer(tb, build.Facts{Charts: build.Catalogue(tb, versions)}, renderer)
}

// handlerOf returns the entry that is asked first.
func handlerOf(tb testing.TB, renderer build.Renderer) *Handler {
	tb.Helper()
	return &Handler{Reviewer: reviewerOf(tb, renderer), Verdicts: memory(), Warn: true}
}

func memory() *Verdicts { return &Verdicts{TTL: 10 * time.Second, Limit: 16, Now: time.Now} }

// object reads YAML.
func object(tb testing.TB, text string) *unstructured.Unstructured {
	tb.Helper()
	return testfile.Object(tb, text)
}

const good = `
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab, namespace: prod}
spec:
  version: {type: Static, version: 10.4.1}
  hostname: gitlab.example.com
`

// changed is the good object with another spec.
func changed(tb testing.TB, with map[string]any) *unstructured.Unstructured {
	tb.Helper()
	u := object(tb, good)
	maps.Copy(u.Object["spec"].(map[string]any), with)
	return u
}

// request is what the API server asks. Stored is nil for a new object.
func request(tb testing.TB, next, stored *unstructured.Unstructured) admission.Request {
	tb.Helper()
	req := admission.Request{AdmissionRequest: admissionv1.AdmissionRequest{UID: "1", Namespace: "prod", Operation: admissionv1.Create}}
	req.Object = raw(tb, next)
	if stored != nil {
		req.Operation, req.OldObject = admissionv1.Update, raw(tb, stored)
	}
	return req
}

func raw(tb testing.TB, u *unstructured.Unstructured) runtime.RawExtension {
	tb.Helper()
	text, err := json.Marshal(u.Object)
	if err != nil {
		tb.Fatal(err)
	}
	return runtime.RawExtension{Raw: text}
}
