//go:build bridge

package manager_test

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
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

// The manager is the built program here, and the resource is the manual's. Only the controllers of workloads are played.
func TestTheManagerRefusesAWrongGitLabCoreAndRunsARightOne(t *testing.T) {
	t.Parallel()
	g := NewWithT(t)
	ctx := t.Context()
	server := world.Start(t, world.Own(t), world.Routing(t))
	example := testfile.Text(t, "../../../examples/gitlab.yaml")
	right := testfile.Object(t, example)
	wrong := testfile.Object(t, strings.Replace(example, "class: nginx", "class: NGINX", 1))
	namespace := server.Namespace(ctx, t)
	right.SetNamespace(namespace)
	wrong.SetNamespace(namespace)
	managers.RunProgram(t, server, program.Manager(t), build.Archives(t, charts.GitLab(), "10.3.0"))

	// Until the manager listens, the API server answers that it cannot reach the webhook.
	g.Eventually(func() error { return server.Live.Create(ctx, wrong.DeepCopy(), client.DryRunAll) }, patience, poll).Should(Satisfy(apierrors.IsInvalid))
	g.Expect(server.Live.Create(ctx, wrong)).To(MatchError(ContainSubstring("spec.chart.values.global.ingress.class")))

	g.Expect(server.Live.Create(ctx, right)).To(Succeed())
	g.Eventually(func(g Gomega) {
		g.Expect(world.EndJobs(ctx, server.Live, namespace)).To(Succeed())
		g.Expect(world.RollOut(ctx, server.Live, namespace)).To(Succeed())
		core := &v2alpha1.GitLabCore{}
		g.Expect(server.Live.Get(ctx, client.ObjectKeyFromObject(right), core)).To(Succeed())
		g.Expect(core).To(expect.HaveCondition(v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded))
	}, patience, poll).Should(Succeed())
}
