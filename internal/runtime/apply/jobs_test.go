package apply

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// Operators up to 7a5bacce set no digest on a Job. Its pod template is immutable, so sending it again can fail.
func TestJobWithoutADigestGetsOneAndKeepsItsSpec(t *testing.T) {
	rendered := testfile.Object(t, `
apiVersion: batch/v1
kind: Job
metadata: {name: migrations}
spec: {template: {spec: {containers: [{name: migrations, image: toolbox}]}}}`)
	// An admission webhook has rewritten the image of the live Job.
	earlier := testfile.Object(t, `
apiVersion: batch/v1
kind: Job
metadata:
  name: migrations
  namespace: prod
  labels:
    operator.gitlab.com/release-name: acme
    operator.gitlab.com/release-namespace: prod
    operator.gitlab.com/release-kind: gitlabcore
  ownerReferences:
    - {apiVersion: apps.gitlab.com/v2alpha1, kind: GitLabCore, name: acme, uid: owner, controller: true}
spec: {template: {spec: {containers: [{name: migrations, image: mirror.example.com/toolbox}]}}}`)
	cluster := fake.NewClientBuilder().WithObjects(earlier).Build()
	before := earlier.DeepCopy()
	if err := cluster.Get(t.Context(), client.ObjectKeyFromObject(earlier), before); err != nil {
		t.Fatal(err)
	}
	engine := &Engine{Client: cluster, Manager: fieldManager}

	change := engine.send(t.Context(), acme, request{Unstructured: prepare(rendered, acme, place{namespaced: true})})

	if change.Err != nil {
		t.Fatalf("send() error = %v", change.Err)
	}

	after := earlier.DeepCopy()
	if err := cluster.Get(t.Context(), client.ObjectKeyFromObject(earlier), after); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(before.Object["spec"], after.Object["spec"]); diff != "" {
		t.Errorf("spec (-before +after):\n%s", diff)
	}
	if got, want := after.GetAnnotations()[AnnotationJobDigest], JobDigest(rendered); got != want {
		t.Errorf("digest = %q, want %q", got, want)
	}
}
