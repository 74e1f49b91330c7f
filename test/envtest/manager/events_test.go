//go:build bridge

package manager_test

import (
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/expect"
	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/managers"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// Only the real recorder merges events, so this test needs the whole manager. It edits only Services,
// because a new status of the GitLabCore would separate the events by itself.
func TestEachCorrectionOfDriftHasItsOwnEvent(t *testing.T) {
	t.Parallel()
	g := NewWithT(t)
	ctx := t.Context()
	server := world.Start(t, world.Own(t), world.Routing(t))
	managers.RunProgram(t, server, program.Manager(t), build.Archives(t, charts.GitLab(), "10.3.0"))

	namespace := client.InNamespace(server.Namespace(ctx, t))
	core := testfile.Object(t, testfile.Text(t, "../../../examples/gitlab.yaml"))
	core.SetNamespace(string(namespace))
	g.Eventually(func() error { return server.Live.Create(ctx, core) }, patience, poll).Should(Succeed())
	playUntilReady(t, server, core)

	var services corev1.ServiceList
	g.Expect(server.Live.List(ctx, &services, namespace)).To(Succeed())
	g.Expect(len(services.Items)).To(BeNumerically(">=", 2))
	first, second := &services.Items[0], &services.Items[1]

	events := func() ([]eventsv1.Event, error) {
		var list eventsv1.EventList
		err := server.Live.List(ctx, &list, namespace, client.MatchingFields{"reason": v2alpha1.EventDriftCorrected})
		return list.Items, err
	}
	expectEvent := func(note string) {
		t.Helper()
		want := And(HaveField("Note", ContainSubstring(note)), HaveField("Action", "Apply"))
		g.Eventually(events, patience, poll).Should(ContainElement(want))
	}

	g.Expect(server.Live.Delete(ctx, first)).To(Succeed())
	expectEvent("recreated after deletion: Service " + client.ObjectKeyFromObject(first).String())

	g.Expect(server.Live.Delete(ctx, second)).To(Succeed())
	expectEvent("recreated after deletion: Service " + client.ObjectKeyFromObject(second).String())

	edit := jsonPatch(`[{"op": "replace", "path": "/spec/ports/0/targetPort", "value": 1}]`)
	g.Expect(server.Live.Patch(ctx, second, edit)).To(Succeed())
	expectEvent("reverted external change: Service " + client.ObjectKeyFromObject(second).String())
}

// playUntilReady plays the controllers of an instance's workloads until the instance is Ready.
func playUntilReady(t *testing.T, server *world.Server, instance client.Object) {
	t.Helper()
	ctx := t.Context()
	NewWithT(t).Eventually(func(g Gomega) {
		g.Expect(world.EndJobs(ctx, server.Live, instance.GetNamespace())).To(Succeed())
		g.Expect(world.RollOut(ctx, server.Live, instance.GetNamespace())).To(Succeed())

		core := &v2alpha1.GitLabCore{}
		g.Expect(server.Live.Get(ctx, client.ObjectKeyFromObject(instance), core)).To(Succeed())
		ready := expect.HaveCondition(v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
		g.Expect(core).To(ready)
	}, patience, poll).Should(Succeed())
}
