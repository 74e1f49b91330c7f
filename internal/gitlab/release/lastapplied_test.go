package release

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// The file has the status and the Secret that the manager of release bbbcee83 left on a test cluster.
func TestLastAppliedReadsEveryObjectThatAnEarlierReleaseStored(t *testing.T) {
	var recorded struct {
		Status v2alpha1.GitLabCoreStatus `json:"status"`
		Secret corev1.Secret             `json:"secret"`
	}
	text := testfile.Text(t, "testdata/bbbcee83-last-applied.json")
	if err := json.Unmarshal([]byte(text), &recorded); err != nil {
		t.Fatalf("parsing the recording: %v", err)
	}
	instance := Instance{
		Object:    &v2alpha1.GitLabCore{Status: recorded.Status},
		OldStatus: recorded.Status.ReleaseStatus,
	}
	instance.Owner.Release = object.ReleaseKey{Namespace: recorded.Secret.Namespace, Name: "gitlab", Kind: "gitlabcore"}
	engine := &Engine{Client: oneSecret{secret: &recorded.Secret}}

	objects, err := engine.Reader().LastApplied(t.Context(), instance)
	if err != nil {
		t.Fatalf("LastApplied() error = %v", err)
	}

	if diff := cmp.Diff(unzipObjects(t, &recorded.Secret), asJSONList(t, objects)); diff != "" {
		t.Errorf("LastApplied() (-want +got):\n%s", diff)
	}
}

// unzipObjects reads the objects in the Secret without the code under test.
func unzipObjects(t *testing.T, secret *corev1.Secret) []any {
	t.Helper()

	unzipped, err := gzip.NewReader(bytes.NewReader(secret.Data["objects.json.gz"]))
	if err != nil {
		t.Fatalf("unzipping the recorded objects: %v", err)
	}
	var content struct {
		Objects []any `json:"objects"`
	}
	if err := json.NewDecoder(unzipped).Decode(&content); err != nil {
		t.Fatalf("parsing the recorded objects: %v", err)
	}
	if len(content.Objects) == 0 {
		t.Fatal("the recording has no objects")
	}

	return content.Objects
}

// asJSONList converts a slice to plain JSON values.
func asJSONList(t *testing.T, objects any) []any {
	t.Helper()

	text, err := json.Marshal(objects)
	if err != nil {
		t.Fatalf("encoding the objects: %v", err)
	}
	var list []any
	if err := json.Unmarshal(text, &list); err != nil {
		t.Fatalf("decoding the objects: %v", err)
	}

	return list
}

// oneSecret is a cluster that has only this Secret.
type oneSecret struct {
	client.Client
	secret *corev1.Secret
}

func (c oneSecret) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	if secret, ok := into.(*corev1.Secret); ok && key == client.ObjectKeyFromObject(c.secret) {
		c.secret.DeepCopyInto(secret)
	}
	return nil
}
