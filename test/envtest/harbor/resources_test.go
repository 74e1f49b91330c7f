package harbor_test

import (
	"cmp"
	"context"
	"encoding/json"
	"reflect"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// These helpers build, store and read resources. Their parameter fields is a JSON object without its outer braces.

// adopting is the spec field that lets a resource take over an existing object.
const adopting = `"creationPolicy":"Adopt"`

// alphaProject returns a new Project named alpha, to which the samples of a project's contents refer.
func (s *stage) alphaProject() lifecycle.Managed { return s.project().object }

// upstreamRegistry returns a new Registry named upstream, of the type docker-registry.
func (s *stage) upstreamRegistry() lifecycle.Managed { return s.registry().object }

// firstScanner returns a new ScannerRegistration named first.
func (s *stage) firstScanner() lifecycle.Managed { return s.scanner().object }

// sampleResource returns a new sample resource of a kind.
func (s *stage) sampleResource(kind string) lifecycle.Managed { return s.samples()[kind].object }

// sampleWith returns a new sample resource with further spec fields.
func (s *stage) sampleWith(kind, fields string) lifecycle.Managed {
	return withSpec(s.sampleResource(kind), fields)
}

// withParents returns the resources of a sample, parents first.
func (fixture sample) withParents() []lifecycle.Managed {
	var resources []lifecycle.Managed
	for _, parent := range fixture.needs {
		resources = append(resources, parent.object)
	}
	return append(resources, fixture.object)
}

// isDeletable reports whether the object goes with its resource. Harbor keeps quotas and settings, for example.
func (fixture sample) isDeletable() bool { return !fixture.keeps }

// isDeletableKind is isDeletable for use before a stage is open.
func isDeletableKind(kind string) bool { return (&stage{}).samples()[kind].isDeletable() }

// objectsInHarbor returns all objects of a sample's kind.
func (s *stage) objectsInHarbor(fixture sample) []fakeharbor.Object {
	return s.harbor.Objects(fixture.sort)
}

// withSpec sets fields of a spec, and ignores those that the kind does not have.
func withSpec(resource lifecycle.Managed, fields string) lifecycle.Managed {
	GinkgoHelper()

	Expect(json.Unmarshal([]byte(`{"spec":{`+fields+`}}`), resource)).To(Succeed())
	return resource
}

// asJSON encodes a value for use in such fields.
func asJSON(value any) string {
	text, err := json.Marshal(value)
	Expect(err).NotTo(HaveOccurred())
	return string(text)
}

// kindNameOf returns the kind of a resource, which a typed object does not carry.
func kindNameOf(resource lifecycle.Managed) string { return reflect.TypeOf(resource).Elem().Name() }

// create stores a resource without reconciling it.
func create(ctx context.Context, resource client.Object) {
	GinkgoHelper()

	Expect(w.Live.Create(ctx, resource)).To(Succeed())
}

// addFinalizer sets the operator's finalizer, so that a deleted resource stays.
func addFinalizer(ctx context.Context, resource client.Object) {
	GinkgoHelper()

	patch(ctx, resource, `{"metadata":{"finalizers":["`+v1alpha1.Finalizer+`"]}}`)
}

// requestDeletion deletes a resource without reconciling it, so its finalizer stays.
func requestDeletion(ctx context.Context, resource client.Object) {
	GinkgoHelper()

	Expect(w.Live.Delete(ctx, resource)).To(Succeed())
}

// deleteWithoutFinalizer removes objects as the loss of a cluster does: no finalizer runs.
func deleteWithoutFinalizer(ctx context.Context, resources ...lifecycle.Managed) {
	GinkgoHelper()

	for _, resource := range resources {
		patch(ctx, resource, `{"metadata":{"finalizers":null}}`)
		requestDeletion(ctx, resource)
	}
}

// patchSpec merges fields into the stored spec. A null removes a field.
func patchSpec(ctx context.Context, resource client.Object, fields string) {
	GinkgoHelper()

	patch(ctx, resource, `{"spec":{`+fields+`}}`)
}

// patchStatus merges fields into the stored status.
func patchStatus(ctx context.Context, resource client.Object, fields string) {
	GinkgoHelper()

	merge := client.RawPatch(types.MergePatchType, []byte(`{"status":{`+fields+`}}`))
	Expect(w.Live.Status().Patch(ctx, resource, merge)).To(Succeed())
}

// reload replaces a resource by the stored one, and reports whether there is one.
func reload(ctx context.Context, resource lifecycle.Managed) bool {
	GinkgoHelper()

	stored := reflect.New(reflect.TypeOf(resource).Elem())
	err := w.Live.Get(ctx, client.ObjectKeyFromObject(resource), stored.Interface().(client.Object))
	Expect(client.IgnoreNotFound(err)).To(Succeed())
	if err == nil {
		reflect.ValueOf(resource).Elem().Set(stored.Elem())
	}
	return err == nil
}

// conditionOf returns a condition, or the zero value if the resource lacks it.
func conditionOf(resource lifecycle.Managed, conditionType string) metav1.Condition {
	found := apimeta.FindStatusCondition(resource.GetHarborStatus().Conditions, conditionType)
	return *cmp.Or(found, &metav1.Condition{})
}

// readyMessage returns the message of the Ready condition.
func readyMessage(resource lifecycle.Managed) string { return conditionOf(resource, "Ready").Message }

// expectConditionMessage expects a condition whose message contains a text.
func expectConditionMessage(resource lifecycle.Managed, conditionType, want string) {
	GinkgoHelper()

	Expect(conditionOf(resource, conditionType).Message).To(ContainSubstring(want), "condition %s", conditionType)
}

// expectNoCondition expects a resource to lack a condition.
func expectNoCondition(resource lifecycle.Managed, conditionType string) {
	GinkgoHelper()

	Expect(conditionOf(resource, conditionType)).To(BeZero(), "condition %s", conditionType)
}
