package release

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"os"
	"reflect"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// oneSecret is a cluster that has nothing else.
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

// The file has the status and the Secret that the released manager left on the test cluster, for the stand-in chart.
func TestWhatTheReleaseBbbcee83LastAppliedOpensWhole(t *testing.T) {
	var recorded struct {
		Status v2alpha1.GitLabCoreStatus `json:"status"`
		Secret corev1.Secret             `json:"secret"`
	}
	text, err := os.ReadFile("testdata/bbbcee83-last-applied.json")
	if err == nil {
		err = json.Unmarshal(text, &recorded)
	}
	if err != nil {
		t.Fatal(err)
	}
	var written struct {
		Objects []any `json:"objects"`
	}
	zip, err := gzip.NewReader(bytes.NewReader(recorded.Secret.Data["objects.json.gz"]))
	if err == nil {
		err = json.NewDecoder(zip).Decode(&written)
	}
	if err != nil || len(written.Objects) == 0 {
		t.Fatalf("the recording has %d objects: %v", len(written.Objects), err)
	}

	inst := Instance{Object: &v2alpha1.GitLabCore{Status: recorded.Status}, OldStatus: recorded.Status.ReleaseStatus}
	inst.Owner.Release = object.ReleaseKey{Namespace: recorded.Secret.Namespace, Name: "gitlab", Kind: "gitlabcore"}
	engine := &Engine{Client: oneSecret{secret: &recorded.Secret}}
	objects, err := engine.Reader().LastApplied(t.Context(), inst)
	if err == nil {
		text, err = json.Marshal(objects)
	}
	var opened []any
	if err != nil || json.Unmarshal(text, &opened) != nil || !reflect.DeepEqual(opened, written.Objects) {
		t.Errorf("%d of %d objects are opened, or not as they were written: %v", len(opened), len(written.Objects), err)
	}
}
