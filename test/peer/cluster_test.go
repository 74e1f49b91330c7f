//go:build e2e && linux

package peer_test

import (
	"fmt"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// cluster is the API server that both controllers of the benchmark work on.
type cluster struct {
	client.Client

	b *testing.B
}

// instanceBuilder returns the GitLabCore or the HelmRelease for a namespace.
type instanceBuilder func(namespace string) *unstructured.Unstructured

// install creates all instances at once, in the namespaces PREFIX-0, PREFIX-1 and so on.
// It returns what their controller has used by the time that all are Ready.
func (c cluster) install(installer controller, prefix string, newInstance instanceBuilder) usage {
	resources := make([]*unstructured.Unstructured, *instances)
	for i := range resources {
		namespace := fmt.Sprintf("%s-%d", prefix, i)
		c.prepareNamespace(namespace)
		resources[i] = newInstance(namespace)
	}

	usageSoFar := installer.startMeasuring()
	for _, resource := range resources {
		Expect(c.Create(c.b.Context(), resource)).To(Succeed())
	}

	peakMiB := 0.0
	timeout := 2*time.Minute + time.Duration(*instances)*20*time.Second
	Eventually(func() (int, error) {
		peakMiB = max(peakMiB, installer.memoryMiB())
		return c.countReady(resources[0].GroupVersionKind())
	}, timeout, 500*time.Millisecond).Should(Equal(*instances), "Ready instances of %s", prefix)

	used := usageSoFar()
	used.peakMiB = peakMiB
	return used
}

// prepareNamespace creates a namespace with the Secret that an instance refers to.
func (c cluster) prepareNamespace(name string) {
	c.create(fmt.Sprintf(`{apiVersion: v1, kind: Namespace, metadata: {name: %s}}`, name))
	c.create(fmt.Sprintf(`
apiVersion: v1
kind: Secret
metadata: {name: services, namespace: %s}
stringData: {password: a, connection: b}
`, name))
}

// create creates and returns the object of a manifest.
func (c cluster) create(manifest string) *unstructured.Unstructured {
	object := testfile.Object(c.b, manifest)
	Expect(c.Create(c.b.Context(), object)).To(Succeed())
	return object
}

// createAndAwaitReady creates the only resource of its kind, and waits until it is Ready.
func (c cluster) createAndAwaitReady(manifest string) {
	kind := c.create(manifest).GroupVersionKind()
	Eventually(c.countReady, 2*time.Minute, 200*time.Millisecond).
		WithArguments(kind).
		Should(Equal(1), "Ready resources of the kind %s", kind.Kind)
}

// countReady counts the Ready resources of a kind. A Stalled resource ends the surrounding Eventually.
func (c cluster) countReady(kind schema.GroupVersionKind) (int, error) {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(kind)
	if err := c.List(c.b.Context(), list); err != nil {
		return 0, err
	}

	count := 0
	for _, resource := range list.Items {
		if stalled := findCondition(resource, "Stalled"); stalled["status"] == "True" {
			return 0, StopTrying(fmt.Sprint(kind.Kind, " is stalled: ", stalled["message"]))
		}
		if ready := findCondition(resource, "Ready"); ready["status"] == "True" {
			count++
		}
	}
	return count, nil
}

// findCondition returns a status condition, or nil if the resource does not have it yet.
func findCondition(resource unstructured.Unstructured, conditionType string) map[string]any {
	conditions, _, _ := unstructured.NestedSlice(resource.Object, "status", "conditions")
	for _, condition := range conditions {
		if fields, ok := condition.(map[string]any); ok && fields["type"] == conditionType {
			return fields
		}
	}
	return nil
}

// deploymentNames lists the Deployments of a namespace.
func (c cluster) deploymentNames(namespace string) []string {
	list := &unstructured.UnstructuredList{Object: map[string]any{"apiVersion": "apps/v1", "kind": "DeploymentList"}}
	Expect(c.List(c.b.Context(), list, client.InNamespace(namespace))).To(Succeed())

	var names []string
	for _, deployment := range list.Items {
		names = append(names, deployment.GetName())
	}
	return names
}
