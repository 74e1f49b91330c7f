package facts

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
)

func TestSecretProblemReadsEachVersionOfASecretOnce(t *testing.T) {
	server := &oneSecret{}
	facts := WithSecrets{Cluster: &Cluster{}, Secrets: server, Seen: &Seen{SecretVersions: server}}
	use := settings.SecretUse{Name: "storage", Key: "connection"}

	// The user corrects the provider in the second version.
	versions := []struct{ resourceVersion, content, wantProblem string }{
		{resourceVersion: "1", content: "provider: aws", wantProblem: "has an unknown provider"},
		{resourceVersion: "2", content: "provider: AWS"},
	}
	for _, version := range versions {
		server.reads = 0
		server.secret = corev1.Secret{
			UID: "uid", ResourceVersion: version.resourceVersion,
			Data: map[string][]byte{use.Key: []byte(version.content)},
		}

		for call := 1; call <= 3; call++ {
			got := facts.SecretProblem(t.Context(), "prod", use)

			if got != version.wantProblem {
				t.Errorf(
					"call %d for %q: SecretProblem() = %q, want %q",
					call,
					version.content,
					got,
					version.wantProblem,
				)
			}
			if server.reads != 1 {
				t.Errorf("call %d for %q: reads so far = %d, want 1", call, version.content, server.reads)
			}
		}
	}
}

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
