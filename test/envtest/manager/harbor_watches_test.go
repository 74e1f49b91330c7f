//go:build bridge

package manager_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// followsChanges checks that each change wakes the Harbor controllers. The test in harbor_test.go calls it with a
// manager whose periodic reconcile is off, so only a watch can cause a reconcile.
func followsChanges(t *testing.T, s *world.Server, harbor *fakeharbor.Harbor, project *v1alpha1.Project) {
	t.Helper()
	ctx := t.Context()
	g := NewWithT(t)
	g.SetDefaultEventuallyTimeout(time.Minute)
	g.SetDefaultEventuallyPollingInterval(100 * time.Millisecond)

	robot, label := robotAndLabelOf(project)
	g.Expect(s.Live.Create(ctx, robot)).To(Succeed())
	g.Expect(s.Live.Create(ctx, label)).To(Succeed())
	get := func(o client.Object) error { return s.Live.Get(ctx, client.ObjectKeyFromObject(o), o) }
	readyOfLabel := func(g Gomega) *metav1.Condition {
		g.Expect(get(label)).To(Succeed())
		ready := apimeta.FindStatusCondition(label.Status.Conditions, "Ready")
		g.Expect(ready).NotTo(BeNil(), "the Label has no Ready condition")
		return ready
	}
	readyLabelID := func(g Gomega) string {
		g.Expect(readyOfLabel(g)).To(HaveField("Status", metav1.ConditionTrue))
		return label.GetRemoteID()
	}

	t.Log("a robot's deleted token Secret comes back")
	token := &corev1.Secret{Namespace: project.Namespace, Name: "puller-secret"}
	g.Eventually(get).WithArguments(token).Should(Succeed())
	g.Expect(s.Live.Delete(ctx, token)).To(Succeed())
	g.Eventually(get).WithArguments(token).Should(Succeed())

	t.Log("a Robot that finds its project gone wakes the Project, whose new ID wakes the Label")
	g.Eventually(readyLabelID).Should(Equal("1"))
	harbor.Remove("projects")
	harbor.Remove("robots")
	g.Expect(s.Live.Patch(ctx, robot, jsonMergePatch(`{"spec":{"reconcileNonce":"1"}}`))).To(Succeed())
	g.Eventually(readyLabelID).Should(Equal("2"), "the label must be created again")

	t.Log("an erased status comes back")
	g.Expect(s.Live.Status().Patch(ctx, label, jsonMergePatch(`{"status":null}`))).To(Succeed())
	label.Status = v1alpha1.LabelStatus{}
	g.Eventually(readyLabelID).Should(Equal("2"))

	t.Log("a changed password of the connection wakes the Label")
	password := &corev1.Secret{Namespace: home, Name: "harbor"}
	g.Expect(s.Live.Patch(ctx, password, jsonMergePatch(`{"stringData":{"access_secret":"stale"}}`))).To(Succeed())
	g.Eventually(readyOfLabel).Should(HaveField("Reason", v1alpha1.ReasonUnauthorized))

	t.Log("deleting a suspended Label leaves an event in the operator's namespace")
	g.Expect(s.Live.Patch(ctx, label, jsonMergePatch(`{"spec":{"suspend":true}}`))).To(Succeed())
	g.Expect(s.Live.Delete(ctx, label)).To(Succeed())
	g.Eventually(func() ([]corev1.Event, error) {
		var found corev1.EventList
		leftInHarbor := client.MatchingFields{"reason": v1alpha1.EventLeftInHarbor}
		err := s.Live.List(ctx, &found, client.InNamespace(home), leftInHarbor)
		return found.Items, err
	}).Should(HaveLen(1))
}

// robotAndLabelOf returns the Robot "puller" and the Label "stable", which both refer to the project.
func robotAndLabelOf(project *v1alpha1.Project) (*v1alpha1.Robot, *v1alpha1.Label) {
	ref := &v1alpha1.ResourceReference{Name: project.Name}
	robot := &v1alpha1.Robot{
		Namespace: project.Namespace, Name: "puller",
		Spec: v1alpha1.RobotSpec{
			Level: "project",
			Permissions: []v1alpha1.RobotPermission{{
				Kind:       "project",
				ProjectRef: ref,
				Access:     []v1alpha1.RobotAccess{{Resource: "repository", Action: "pull"}},
			}},
		},
	}
	label := &v1alpha1.Label{
		Namespace: project.Namespace, Name: "stable",
		Spec: v1alpha1.LabelSpec{Scope: "p", ProjectRef: ref},
	}
	return robot, label
}
