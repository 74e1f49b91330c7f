//go:build bridge

package manager_test

import (
	"cmp"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// followsChanges checks the watches of a running manager whose periodic reconcile is off.
func followsChanges(t *testing.T, s *world.Server, harbor *fakeharbor.Harbor, project *v1alpha1.Project) {
	t.Helper()
	g, ctx := NewWithT(t), t.Context()
	g.SetDefaultEventuallyTimeout(time.Minute)
	g.SetDefaultEventuallyPollingInterval(100 * time.Millisecond)
	at := func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: project.Namespace, Name: name}
	}
	ref := &v1alpha1.ResourceReference{Name: project.Name}
	robot := &v1alpha1.Robot{ObjectMeta: at("puller"), Spec: v1alpha1.RobotSpec{Level: "project", Permissions: []v1alpha1.RobotPermission{{
		Kind: "project", ProjectRef: ref, Access: []v1alpha1.RobotAccess{{Resource: "repository", Action: "pull"}},
	}}}}
	label := &v1alpha1.Label{ObjectMeta: at("stable"), Spec: v1alpha1.LabelSpec{Scope: "p", ProjectRef: ref}}
	labelReady := func() *metav1.Condition {
		return cmp.Or(apimeta.FindStatusCondition(label.Status.Conditions, "Ready"), &metav1.Condition{})
	}
	g.Expect(s.Live.Create(ctx, robot)).To(Succeed())
	g.Expect(s.Live.Create(ctx, label)).To(Succeed())
	secret := &corev1.Secret{ObjectMeta: at("puller-secret")}
	get := func(o client.Object) error { return s.Live.Get(ctx, client.ObjectKeyFromObject(o), o) }
	change := func(o client.Object, text string) {
		g.Expect(s.Live.Patch(ctx, o, client.RawPatch(types.MergePatchType, []byte(text)))).To(Succeed())
	}
	g.Eventually(get).WithArguments(secret).Should(Succeed())
	g.Expect(s.Live.Delete(ctx, secret)).To(Succeed())
	g.Eventually(get).WithArguments(secret).Should(Succeed(), "a deleted token Secret comes back")

	labelID := func() string {
		if get(label) != nil || labelReady().Status != metav1.ConditionTrue {
			return ""
		}
		return label.GetRemoteID()
	}
	g.Eventually(labelID).Should(Equal("1"))
	harbor.Remove("projects")
	harbor.Remove("robots")
	change(robot, `{"spec":{"reconcileNonce":"1"}}`)
	g.Eventually(labelID).Should(Equal("2"), "the robot wakes the project, whose new id wakes the label")

	g.Expect(s.Live.Status().Patch(ctx, label, client.RawPatch(types.MergePatchType, []byte(`{"status":null}`)))).To(Succeed())
	label.Status = v1alpha1.LabelStatus{}
	g.Eventually(labelID).Should(Equal("2"), "an erased status comes back")

	change(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: home, Name: "harbor"}}, `{"stringData":{"access_secret":"stale"}}`)
	g.Eventually(func() (string, error) { err := get(label); return labelReady().Reason, err }).Should(Equal(v1alpha1.ReasonUnauthorized))

	change(label, `{"spec":{"suspend":true}}`)
	g.Expect(s.Live.Delete(ctx, label)).To(Succeed())
	g.Eventually(func() ([]corev1.Event, error) {
		var found corev1.EventList
		err := s.Live.List(ctx, &found, client.InNamespace(home), client.MatchingFields{"reason": v1alpha1.EventLeftInHarbor})
		return found.Items, err
	}).Should(HaveLen(1), "the operator's namespace has the report")
}
