package facts

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
)

// oneSecret serves a Secret and its metadata, and counts how often the content is read.
type oneSecret struct {
	client.Reader
	secret corev1.Secret
	reads  int
}

func (s *oneSecret) Get(_ context.Context, _ client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	switch into := into.(type) {
	case *corev1.Secret:
		*into = s.secret
		s.reads++
	case *metav1.PartialObjectMetadata:
		into.ObjectMeta = s.secret.ObjectMeta
	}
	return nil
}

func TestASecretIsReadOnceForEachVersion(t *testing.T) {
	server := &oneSecret{}
	facts := WithSecrets{Cluster: &Cluster{}, Secrets: server, Seen: &Seen{SecretVersions: server}}
	for i, step := range []struct{ content, want string }{{"provider: aws", "has an unknown provider"}, {"provider: AWS", ""}} {
		server.secret = corev1.Secret{ObjectMeta: metav1.ObjectMeta{UID: "u", ResourceVersion: step.content}, Data: map[string][]byte{"k": []byte(step.content)}}
		for range 3 {
			if got := facts.SecretProblem(t.Context(), "n", settings.SecretUse{Name: "s", Key: "k"}); got != step.want || server.reads != i+1 {
				t.Errorf("%s: %q after %d reads", step.content, got, server.reads)
			}
		}
	}
}
