package gitlabcore_test

import (
	"context"
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/status"
)

// This file has the helpers with which the specs of the manual inspect an instance.

// expectTrue expects a condition to be True with a reason, and returns its message.
func (a *administrator) expectTrue(ctx context.Context, conditionType, reason string) string {
	GinkgoHelper()
	return expectTrue(a.core(ctx), conditionType, reason)
}

// expectFalse expects a condition to be False with a reason, and returns its message.
func (a *administrator) expectFalse(ctx context.Context, conditionType, reason string) string {
	GinkgoHelper()
	return expectFalse(a.core(ctx), conditionType, reason)
}

// expectReady expects the instance to be Ready, with no restart pending.
func (a *administrator) expectReady(ctx context.Context) {
	GinkgoHelper()
	a.expectTrue(ctx, v2alpha1.ConditionReady, v2alpha1.ReasonReconcileSucceeded)
	expectNoCondition(a.core(ctx), v2alpha1.ConditionRestartRequired)
}

// status returns the report of portcullis status.
func (a *administrator) status(ctx context.Context) status.Report {
	GinkgoHelper()
	report, err := status.Read(ctx, liveLister{}, status.Query{Namespace: a.namespace, Name: a.name})
	Expect(err).NotTo(HaveOccurred())
	return report
}

// liveLister lets portcullis status read from the test API server.
type liveLister struct{}

func (liveLister) List(
	ctx context.Context,
	resource schema.GroupVersionResource,
	namespace string,
	options metav1.ListOptions,
) (*unstructured.UnstructuredList, error) {
	gvk, err := w.Live.RESTMapper().KindFor(resource)
	if err != nil {
		return nil, err
	}

	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(gvk.GroupVersion().WithKind(gvk.Kind + "List"))
	selector, err := labels.Parse(options.LabelSelector)
	if err != nil {
		return nil, err
	}

	err = w.Live.List(ctx, list, client.InNamespace(namespace), client.MatchingLabelsSelector{Selector: selector})
	return list, err
}

// mustGet reads an object of the namespace, and fails without it.
func (a *administrator) mustGet(ctx context.Context, name string, into client.Object) {
	GinkgoHelper()
	Expect(w.Live.Get(ctx, client.ObjectKey{Namespace: a.namespace, Name: name}, into)).To(Succeed())
}

// webservice returns the Deployment of webservice.
func (a *administrator) webservice(ctx context.Context) *appsv1.Deployment {
	GinkgoHelper()
	deployment := &appsv1.Deployment{}
	a.mustGet(ctx, a.name+"-webservice-default", deployment)
	return deployment
}

// expectKeysLost expects the status to report lost keys, and returns the message.
func (a *administrator) expectKeysLost(ctx context.Context) string {
	GinkgoHelper()
	return a.expectFalse(ctx, v2alpha1.ConditionKeysPresent, v2alpha1.ReasonSecretLost)
}

// expectDeletedServiceToReturn deletes the Service of webservice, and expects it back.
func (a *administrator) expectDeletedServiceToReturn(ctx context.Context) {
	GinkgoHelper()
	service := &corev1.Service{}
	a.mustGet(ctx, "gitlab-webservice-default", service)
	mustDelete(ctx, service)
	a.reconcileUntilIdle(ctx)
	a.mustGet(ctx, "gitlab-webservice-default", service)
}

// gitalySize returns the size in Gitaly's claim template.
func (a *administrator) gitalySize(ctx context.Context) string {
	GinkgoHelper()
	gitaly := &appsv1.StatefulSet{}
	a.mustGet(ctx, "gitlab-gitaly", gitaly)
	return gitaly.Spec.VolumeClaimTemplates[0].Spec.Resources.Requests.Storage().String()
}

// jobNamed returns the one Job whose name contains a text.
func (a *administrator) jobNamed(ctx context.Context, part string) *unstructured.Unstructured {
	GinkgoHelper()
	jobs := slices.DeleteFunc(a.list(ctx, "batch/v1/Job"), func(job unstructured.Unstructured) bool {
		return !strings.Contains(job.GetName(), part)
	})
	Expect(jobs).To(HaveLen(1), part)
	return &jobs[0]
}

// workloadStates returns a snapshot that changes when a workload is created, changed or deleted.
func (a *administrator) workloadStates(ctx context.Context) []string {
	GinkgoHelper()
	return (&instance{namespace: a.namespace}).workloadStates(ctx)
}
