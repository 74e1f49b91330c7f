package release

import (
	"testing"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

func TestAConfigMapThatTheMigrationsReadIsNotKeptForPausedPods(t *testing.T) {
	g := NewWithT(t)
	var webservice, migrations unstructured.Unstructured
	g.Expect(yaml.Unmarshal([]byte(`
apiVersion: apps/v1
kind: Deployment
spec:
  paused: true
  template:
    spec:
      volumes:
        - configMap: {name: gitlab-webservice}
        - configMap: {name: shared}`), &webservice)).To(Succeed())
	g.Expect(yaml.Unmarshal([]byte(`
apiVersion: batch/v1
kind: Job
spec:
  template:
    spec:
      volumes:
        - configMap: {name: gitlab-migrations}
        - configMap: {name: shared}`), &migrations)).To(Succeed())

	kept := configMapHistory{}.namesForPausedPods(mountFacts{
		updates:  []workloadUpdate{{live: &webservice, rendered: &webservice}},
		unpaused: []*unstructured.Unstructured{&migrations},
	})

	g.Expect(kept).To(ConsistOf("gitlab-webservice"))
}
