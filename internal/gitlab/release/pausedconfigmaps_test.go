package release

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// During an upgrade, paused Deployments keep their old ConfigMaps. The migrations need the new content of theirs.
func TestAConfigMapThatTheMigrationsReadIsNotKeptForPausedPods(t *testing.T) {
	webservice := testfile.Object(t, `
apiVersion: apps/v1
kind: Deployment
spec:
  paused: true
  template:
    spec:
      volumes:
        - configMap: {name: gitlab-webservice}
        - configMap: {name: shared}`)
	migrations := testfile.Object(t, `
apiVersion: batch/v1
kind: Job
spec:
  template:
    spec:
      volumes:
        - configMap: {name: gitlab-migrations}
        - configMap: {name: shared}`)

	kept := configMapHistory{}.namesForPausedPods(mountFacts{
		updates:  []workloadUpdate{{live: webservice, rendered: webservice}},
		unpaused: []*unstructured.Unstructured{migrations},
	})

	if want := []string{"gitlab-webservice"}; !slices.Equal(kept, want) {
		t.Errorf("kept ConfigMaps = %q, want %q", kept, want)
	}
}
