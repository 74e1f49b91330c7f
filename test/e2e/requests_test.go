//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file has the helpers with which the specs write resources and wait for them.
// Unless a helper takes a name, it acts on the GitLabCore named "instance".

// eventually polls for up to ten minutes, which is enough for another process on a busy machine.
func eventually(ctx context.Context, poll any) AsyncAssertion {
	return Eventually(poll).WithContext(ctx).WithTimeout(10 * time.Minute).WithPolling(500 * time.Millisecond)
}

// answer returns nil if a write is admitted, and otherwise its refusal.
// It tries again while the webhook is starting or too busy, and never after a refusal.
func answer(ctx context.Context, write func() error) error {
	GinkgoHelper()
	var err error
	eventually(ctx, func() error {
		err = write()
		return err
	}).Should(Or(Succeed(), Satisfy(apierrors.IsInvalid), Satisfy(apierrors.IsForbidden)))
	return err
}

// createCore creates a GitLabCore, and returns the webhook's refusal, if any.
func createCore(ctx context.Context, core *v2alpha1.GitLabCore, options ...client.CreateOption) error {
	GinkgoHelper()
	return answer(ctx, func() error { return cluster.Create(ctx, core.DeepCopy(), options...) })
}

// patchSpec merges JSON into the spec of the GitLabCore, and returns the webhook's refusal, if any.
func patchSpec(ctx context.Context, ns, spec string, options ...client.PatchOption) error {
	GinkgoHelper()
	return answer(ctx, func() error {
		return cluster.Patch(ctx, instance(ns), mergePatch(`{"spec":`+spec+`}`), options...)
	})
}

// createWithCleanup creates resources, and defers their deletion.
func createWithCleanup(ctx context.Context, resources ...client.Object) {
	GinkgoHelper()
	for _, resource := range resources {
		Expect(cluster.Create(ctx, resource)).To(Succeed())
		DeferCleanup(func(ctx context.Context) error { return cluster.Delete(ctx, resource) })
	}
}

// awaitCondition waits until a condition of the current generation has a reason, and returns the GitLabCore.
func awaitCondition(ctx context.Context, ns, conditionType, reason string) *v2alpha1.GitLabCore {
	GinkgoHelper()
	var core *v2alpha1.GitLabCore
	eventually(ctx, func(g Gomega) {
		core = &v2alpha1.GitLabCore{}
		g.Expect(cluster.Get(ctx, client.ObjectKey{Namespace: ns, Name: "instance"}, core)).To(Succeed())
		g.Expect(core.Status.Conditions).To(containCondition(conditionType, reason, core.Generation))
	}).Should(Succeed())
	return core
}

// awaitReconciled waits until the current generation of the GitLabCore is Ready, and returns the GitLabCore.
func awaitReconciled(ctx context.Context, ns string) *v2alpha1.GitLabCore {
	GinkgoHelper()
	return awaitCondition(ctx, ns, v2alpha1.ConditionReady, v2alpha1.ReasonReconcileSucceeded)
}

// expectReadyAt expects, without waiting, that a GitLabCore is Ready at a chart version, and returns it.
func expectReadyAt(ctx context.Context, ns, name, version string) *v2alpha1.GitLabCore {
	GinkgoHelper()
	core := &v2alpha1.GitLabCore{}
	Expect(cluster.Get(ctx, client.ObjectKey{Namespace: ns, Name: name}, core)).To(Succeed())
	Expect(core.Status.Conditions).To(containTrueCondition(v2alpha1.ConditionReady))
	Expect(core.Status.ObservedGeneration).To(Equal(core.Generation))
	Expect(core.Status.Version).To(Equal(version))
	return core
}

// awaitGone waits until a resource no longer exists.
func awaitGone(ctx context.Context, resource client.Object) {
	GinkgoHelper()
	Eventually(func() error { return cluster.Get(ctx, client.ObjectKeyFromObject(resource), resource) }).
		WithContext(ctx).WithTimeout(3 * time.Minute).WithPolling(300 * time.Millisecond).
		Should(Satisfy(apierrors.IsNotFound))
}

// containCondition matches conditions among which one has the given type, reason and generation.
func containCondition(conditionType, reason string, generation int64) OmegaMatcher {
	return ContainElement(And(
		HaveField("Type", conditionType),
		HaveField("Reason", reason),
		HaveField("ObservedGeneration", generation),
	))
}

// containTrueCondition matches conditions among which the given type is True.
func containTrueCondition(conditionType string) OmegaMatcher {
	return ContainElement(And(HaveField("Type", conditionType), HaveField("Status", metav1.ConditionTrue)))
}

// mergePatch turns JSON into a merge patch.
func mergePatch(text string) client.Patch {
	return client.RawPatch(types.MergePatchType, []byte(text))
}

// annotationPatch sets an annotation to a JSON value. The value null removes it.
func annotationPatch(key, jsonValue string) client.Patch {
	return mergePatch(fmt.Sprintf(`{"metadata":{"annotations":{%q:%s}}}`, key, jsonValue))
}

// mergeYAML applies a merge patch to a manifest.
func mergeYAML(manifest, patch string) string {
	GinkgoHelper()
	var object, change map[string]any
	Expect(yaml.Unmarshal([]byte(manifest), &object)).To(Succeed())
	Expect(yaml.Unmarshal([]byte(patch), &change)).To(Succeed())
	text, err := yaml.Marshal(values.MergePatch(object, change))
	Expect(err).NotTo(HaveOccurred())
	return string(text)
}

// decodeManifest parses one resource.
func decodeManifest(manifest string) *unstructured.Unstructured {
	GinkgoHelper()
	content, err := values.Decode([]byte(manifest))
	Expect(err).NotTo(HaveOccurred())
	return &unstructured.Unstructured{Object: content}
}

// toJSON converts YAML to JSON.
func toJSON(text string) string {
	GinkgoHelper()
	converted, err := yaml.YAMLToJSON([]byte(text))
	Expect(err).NotTo(HaveOccurred())
	return string(converted)
}
