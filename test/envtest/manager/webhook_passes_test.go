package manager_test

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/webhooks"
)

func goodSpecWithDefaults() v2alpha1.GitLabCoreSpec {
	spec := good("").Spec
	spec.Edition, spec.OnSecretChange = "ee", "Report"
	return spec
}

var _ = Describe("A good GitLabCore", func() {
	It("passes a dry run on the server, which leaves nothing behind", func(ctx SpecContext) {
		namespace := webhookSuite.namespace(ctx, "dry-run")
		core := good(namespace)
		Expect(webhookSuite.Live.Create(ctx, core, client.DryRunAll)).To(Succeed())
		Expect(core.Spec).To(Equal(goodSpecWithDefaults()), "a dry run shows what would be stored")
		Expect(apierrors.IsNotFound(webhookSuite.Live.Get(ctx, client.ObjectKeyFromObject(core), core))).To(BeTrue())
		for _, list := range []client.ObjectList{&corev1.ConfigMapList{}, &corev1.SecretList{}, &v2alpha1.GitLabCoreList{}} {
			Expect(webhookSuite.Live.List(ctx, list, client.InNamespace(namespace))).To(Succeed())
			items, err := countOf(list)
			Expect(err).NotTo(HaveOccurred())
			Expect(items).To(BeZero(), "%T", list)
		}
	})

	It("is created with its defaults, and updated to itself without a change", func(ctx SpecContext) {
		core := good(webhookSuite.namespace(ctx, "itself"))
		Expect(webhookSuite.Live.Create(ctx, core)).To(Succeed())
		stored := &v2alpha1.GitLabCore{}
		Expect(webhookSuite.Live.Get(ctx, client.ObjectKeyFromObject(core), stored)).To(Succeed())
		Expect(stored.Spec).To(Equal(goodSpecWithDefaults()))
		stored.Status.ObservedGeneration = 1 // The first write of any kind stores the default status.
		Expect(webhookSuite.Live.Status().Update(ctx, stored)).To(Succeed())
		again := stored.DeepCopy()
		Expect(webhookSuite.Live.Update(ctx, again)).To(Succeed())
		Expect(again.ResourceVersion).To(Equal(stored.ResourceVersion))
		applied := untyped(good(core.Namespace))
		for range 2 {
			Expect(webhookSuite.Live.Apply(ctx, client.ApplyConfigurationFromUnstructured(applied.DeepCopy()), client.FieldOwner("gitops"), client.ForceOwnership)).To(Succeed())
		}
		Expect(webhookSuite.Live.Get(ctx, client.ObjectKeyFromObject(core), stored)).To(Succeed())
		Expect(stored.Generation).To(BeEquivalentTo(1), "applying it twice changes nothing")
	})

	It("may have its name generated", func(ctx SpecContext) {
		core := good(webhookSuite.namespace(ctx, "generated"))
		core.Name, core.GenerateName = "", "gitlab-"
		Expect(webhookSuite.Live.Create(ctx, core)).To(Succeed())
		Expect(core.Name).To(HavePrefix("gitlab-"))
		wrong := with(core, `global: {hosts: {https: "yes"}}`)
		wrong.ObjectMeta = metav1.ObjectMeta{GenerateName: "gitlab-", Namespace: core.Namespace}
		Expect(webhookSuite.Live.Create(ctx, wrong)).To(MatchError(ContainSubstring(`GitLabCore "gitlab-*" has 1 error:`)))
	})
})

func countOf(list client.ObjectList) (int, error) {
	n := 0
	switch l := list.(type) {
	case *corev1.ConfigMapList:
		for _, c := range l.Items {
			if c.Name != "kube-root-ca.crt" {
				n++
			}
		}
	case *corev1.SecretList:
		n = len(l.Items)
	case *v2alpha1.GitLabCoreList:
		n = len(l.Items)
	}
	return n, nil
}

var _ = Describe("The webhook configurations", func() {
	It("are stored as they are written, but for the bundle, which stays when they are applied again", func(ctx SpecContext) {
		mutating, validating := webhooks.Configurations(webhooks.Target{URL: webhookSuite.url}, kinds.Checked()...)
		for range 2 {
			for _, written := range []client.Object{mutating, validating} {
				u := &unstructured.Unstructured{}
				Expect(webhookSuite.Scheme.Convert(written, u, nil)).To(Succeed())
				u.SetGroupVersionKind(written.GetObjectKind().GroupVersionKind())
				Expect(webhookSuite.Live.Apply(ctx, client.ApplyConfigurationFromUnstructured(u), client.FieldOwner("gitops"), client.ForceOwnership)).To(Succeed())
			}
			storedMutating := &admissionregistrationv1.MutatingWebhookConfiguration{}
			Expect(webhookSuite.Live.Get(ctx, client.ObjectKeyFromObject(mutating), storedMutating)).To(Succeed())
			storedValidating := &admissionregistrationv1.ValidatingWebhookConfiguration{}
			Expect(webhookSuite.Live.Get(ctx, client.ObjectKeyFromObject(validating), storedValidating)).To(Succeed())
			for i := range mutating.Webhooks {
				for _, bundle := range []*[]byte{&storedMutating.Webhooks[i].ClientConfig.CABundle, &storedValidating.Webhooks[i].ClientConfig.CABundle} {
					Expect(*bundle).NotTo(BeEmpty())
					*bundle = nil
				}
			}
			Expect(storedMutating.Webhooks).To(Equal(mutating.Webhooks))
			Expect(storedValidating.Webhooks[:len(validating.Webhooks)]).To(Equal(validating.Webhooks), "the entry after them is the optional one for ConfigMaps")
		}
	})
})
