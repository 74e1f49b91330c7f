//go:build bridge

package manager_test

import (
	"maps"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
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

// The built manager gets the manual's example. Only the controllers of workloads are simulated.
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

	t.Log("a value that renders an invalid object is refused")
	// Until the manager listens, the API server answers that it cannot reach the webhook.
	dryRun := func() error { return server.Live.Create(ctx, wrong.DeepCopy(), client.DryRunAll) }
	g.Eventually(dryRun, patience, poll).Should(Satisfy(apierrors.IsInvalid))
	err := server.Live.Create(ctx, wrong)
	g.Expect(err).To(MatchError(ContainSubstring("spec.chart.values.global.ingress.class")))

	t.Log("a value of the wrong type is refused")
	mistyped := right.DeepCopy()
	minReplicas := []string{"spec", "chart", "values", "gitlab", "webservice", "minReplicas"}
	g.Expect(unstructured.SetNestedField(mistyped.Object, "two", minReplicas...)).To(Succeed())
	err = server.Live.Create(ctx, mistyped)
	g.Expect(err).To(MatchError(ContainSubstring("webservice.minReplicas")))
	g.Expect(err).To(MatchError(ContainSubstring("[SchemaViolation]")))

	t.Log("the demo's Orbit is refused for two values, once its port is corrected")
	demoOrbit := testfile.Text(t, "../../demo/refused-orbit.yaml")
	orbit := testfile.Object(t, strings.Replace(demoOrbit, "port: 9000", "port: 8123", 1))
	orbit.SetNamespace(namespace)
	err = server.Live.Create(ctx, orbit)
	g.Expect(err).To(MatchError(ContainSubstring("values.dashboards.enabled")))
	g.Expect(err).To(MatchError(ContainSubstring("sdlc.keda.enabled")))

	t.Log("the unchanged example becomes Ready")
	g.Expect(server.Live.Create(ctx, right)).To(Succeed())
	playUntilReady(t, server, right)

	t.Log("a downgrade is refused")
	downgrade := jsonMergePatch(`{"spec": {"version": {"type": "Static", "version": "10.2.1", "minor": null}}}`)
	err = server.Live.Patch(ctx, right, downgrade)
	g.Expect(err).To(MatchError(ContainSubstring("[VersionDowngrade]")))

	t.Log("the status warns of installCertmanager, but not of a value that overrides the default of spec.edition")
	overrides := `{"spec": {"chart": {"values": {"global": {"edition": "ce"}, "installCertmanager": true}}}}`
	g.Expect(server.Live.Patch(ctx, right, jsonMergePatch(overrides))).To(Succeed())
	core := &v2alpha1.GitLabCore{}
	g.Eventually(func(g Gomega) {
		g.Expect(server.Live.Get(ctx, client.ObjectKeyFromObject(right), core)).To(Succeed())
		g.Expect(core.Status.Conditions).To(haveMessageWith("installCertmanager"))
	}, patience, poll).Should(Succeed())
	g.Expect(core.Spec.Edition).To(Equal(v2alpha1.EditionEE))
	g.Expect(core.Status.Conditions).NotTo(haveMessageWith("spec.edition"))
}

// The value is in a Secret, so the webhook cannot refuse it. Only the whole manager also knows the cluster's CRDs.
func TestTheManagerLeavesAnInvalidGitLabSecretsToTheAPIServer(t *testing.T) {
	t.Parallel()
	g := NewWithT(t)
	ctx := t.Context()
	server := world.Start(t, world.Own(t), world.Routing(t))
	managers.RunProgram(t, server, program.Manager(t), build.Archives(t, charts.GitLab(), "10.5.0"))
	namespace := server.Namespace(ctx, t)

	values := testfile.Object(t, `
apiVersion: v1
kind: Secret
metadata:
  name: values
  annotations: {operator.gitlab.com/config-source: "true"}
stringData:
  values.yaml: "shared-secrets: {selfsign: {keyAlgorithm: ed25519}}"
`)
	values.SetNamespace(namespace)
	g.Expect(server.Live.Create(ctx, values)).To(Succeed())

	// Without a TLS Secret, chart 10.5 renders a GitLabSecrets that asks for a self-signed certificate.
	written := testfile.Object(t, strings.NewReplacer(
		`"10.3"`, `"10.5"`,
		", tls: {secretName: gitlab-tls}", "",
		"  chart:\n", "  chart:\n    valuesFrom: [{kind: Secret, name: values}]\n",
	).Replace(testfile.Text(t, "../../../examples/gitlab.yaml")))
	written.SetNamespace(namespace)
	g.Eventually(func() error { return server.Live.Create(ctx, written) }, patience, poll).Should(Succeed())

	applyFailed := expect.HaveCondition(
		v2alpha1.ConditionInitialized,
		metav1.ConditionFalse,
		v2alpha1.ReasonApplyFailed,
	)
	core := &v2alpha1.GitLabCore{}
	g.Eventually(func(g Gomega) {
		g.Expect(server.Live.Get(ctx, client.ObjectKeyFromObject(written), core)).To(Succeed())
		g.Expect(core).To(applyFailed)
	}, patience, poll).Should(Succeed())
	g.Expect(core.Status.Conditions).To(haveMessageWith("authority.algorithm: Unsupported value"))
	g.Expect(core.Status.Conditions).NotTo(haveMessageWith("ed25519"), "the status reveals a value of the Secret")
}

// haveMessageWith matches conditions of which one has the text in its message.
func haveMessageWith(text string) OmegaMatcher {
	return ContainElement(HaveField("Message", ContainSubstring(text)))
}
