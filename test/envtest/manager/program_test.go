//go:build bridge

package manager_test

import (
	"maps"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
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
	archives := build.Archives(t, charts.GitLab(), "10.2.1", "10.3.0")
	maps.Copy(archives, build.Archives(t, charts.Orbit(), "4.1.0"))
	managers.RunProgram(t, server, program.Manager(t), archives)

	// Until the manager listens, the API server answers that it cannot reach the webhook.
	g.Eventually(func() error { return server.Live.Create(ctx, wrong.DeepCopy(), client.DryRunAll) }, patience, poll).Should(Satisfy(apierrors.IsInvalid))
	g.Expect(server.Live.Create(ctx, wrong)).To(MatchError(ContainSubstring("spec.chart.values.global.ingress.class")))

	mistyped := right.DeepCopy()
	g.Expect(unstructured.SetNestedField(mistyped.Object, "two", "spec", "chart", "values", "gitlab", "webservice", "minReplicas")).To(Succeed())
	g.Expect(server.Live.Create(ctx, mistyped)).To(MatchError(And(ContainSubstring("webservice.minReplicas"), ContainSubstring("[SchemaViolation]"))))

	orbit := testfile.Object(t, strings.Replace(testfile.Text(t, "../../demo/refused-orbit.yaml"), "port: 9000", "port: 8123", 1))
	orbit.SetNamespace(namespace)
	g.Expect(server.Live.Create(ctx, orbit)).To(MatchError(And(ContainSubstring("values.dashboards.enabled"), ContainSubstring("sdlc.keda.enabled"))))

	g.Expect(server.Live.Create(ctx, right)).To(Succeed())
	g.Eventually(func(g Gomega) {
		g.Expect(world.EndJobs(ctx, server.Live, namespace)).To(Succeed())
		g.Expect(world.RollOut(ctx, server.Live, namespace)).To(Succeed())
		core := &v2alpha1.GitLabCore{}
		g.Expect(server.Live.Get(ctx, client.ObjectKeyFromObject(right), core)).To(Succeed())
		g.Expect(core).To(expect.HaveCondition(v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded))
	}, patience, poll).Should(Succeed())

	downgrade := client.RawPatch(types.MergePatchType, []byte(`{"spec": {"version": {"type": "Static", "version": "10.2.1", "minor": null}}}`))
	g.Expect(server.Live.Patch(ctx, right, downgrade)).To(MatchError(ContainSubstring("[VersionDowngrade]")))

	// The controller warns about the second value, and not about the stored default that the first one overrides.
	overrides := `{"spec": {"chart": {"values": {"global": {"edition": "ce"}, "installCertmanager": true}}}}`
	g.Expect(server.Live.Patch(ctx, right, client.RawPatch(types.MergePatchType, []byte(overrides)))).To(Succeed())
	core := &v2alpha1.GitLabCore{}
	g.Eventually(func(g Gomega) {
		g.Expect(server.Live.Get(ctx, client.ObjectKeyFromObject(right), core)).To(Succeed())
		g.Expect(core.Status.Conditions).To(ContainElement(HaveField("Message", ContainSubstring("installCertmanager"))))
	}, patience, poll).Should(Succeed())
	g.Expect(core.Spec.Edition).To(Equal(v2alpha1.EditionEE))
	g.Expect(core.Status.Conditions).NotTo(ContainElement(HaveField("Message", ContainSubstring("spec.edition"))))
}

// The value is in a Secret, so the webhook cannot refuse it. Only the whole manager also knows the cluster's CRDs.
func TestTheManagerLeavesAnInvalidGitLabSecretsToTheAPIServer(t *testing.T) {
	t.Parallel()
	g := NewWithT(t)
	ctx := t.Context()
	server := world.Start(t, world.Own(t), world.Routing(t))
	managers.RunProgram(t, server, program.Manager(t), build.Archives(t, charts.GitLab(), "10.5.0"))
	namespace := server.Namespace(ctx, t)
	g.Expect(server.Live.Create(ctx, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "values", Annotations: map[string]string{"operator.gitlab.com/config-source": "true"}},
		StringData: map[string]string{"values.yaml": "shared-secrets: {selfsign: {keyAlgorithm: ed25519}}"},
	})).To(Succeed())
	written := testfile.Object(t, strings.NewReplacer(
		`"10.3"`, `"10.5"`,
		", tls: {secretName: gitlab-tls}", "",
		"  chart:\n", "  chart:\n    valuesFrom: [{kind: Secret, name: values}]\n",
	).Replace(testfile.Text(t, "../../../examples/gitlab.yaml")))
	written.SetNamespace(namespace)
	g.Eventually(func() error { return server.Live.Create(ctx, written) }, patience, poll).Should(Succeed())

	core := &v2alpha1.GitLabCore{}
	g.Eventually(func(g Gomega) {
		g.Expect(server.Live.Get(ctx, client.ObjectKeyFromObject(written), core)).To(Succeed())
		g.Expect(core).To(expect.HaveCondition(v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonApplyFailed))
	}, patience, poll).Should(Succeed())
	g.Expect(core.Status.Conditions).To(ContainElement(HaveField("Message", ContainSubstring("authority.algorithm: Unsupported value"))))
	g.Expect(core.Status.Conditions).NotTo(ContainElement(HaveField("Message", ContainSubstring("ed25519"))))
}
