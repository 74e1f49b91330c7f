//go:build bridge

// The suite in the files releases_* applies Flux HelmReleases and Argo CD Applications to a real API server with the definitions of Flux and Argo CD, on
// which the whole manager runs with the optional webhook.

package manager_test

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/gitops/admission"
	"github.com/portcullis-operator/portcullis/internal/operator"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/envtest/managers"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
	"github.com/portcullis-operator/portcullis/webhooks"
)

const (
	// chartPatience is how long a chart may take to be followed on a busy machine.
	chartPatience = 3 * time.Minute
	chartPoll     = 500 * time.Millisecond
)

var (
	releaseWorld  *managers.Installed
	webRepository *httptest.Server
)

func TestReleases(t *testing.T) {
	if !world.InOwnProcess(t) {
		return
	}
	webRepository = serveWebChart(t)
	host := strings.TrimPrefix(webRepository.URL, "http://")
	server := world.Start(t, world.Own(t), world.Policies(t), world.Routing(t), world.Flux(t), world.ArgoCD(t))
	releaseWorld = managers.InstallOn(t, server, managers.StandIns(t), func(o *operator.Options) {
		o.Releases, o.TrustedRegistries = operator.ReleaseOptions{Enabled: true, ChartHosts: []string{host}}, []string{host}
	})
	BeforeSuite(registerReleaseWebhook)
	runSpecs(t, "releases", "Releases at apply")
}

// serveWebChart is a chart repository with one chart, whose schema knows the number of replicas.
func serveWebChart(t *testing.T) *httptest.Server {
	t.Helper()
	archive := build.Packed(t, "1.0.0", `{"properties": {"replicas": {"type": "integer"}}}`)
	sum := sha256.Sum256(archive)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/index.yaml" {
			_, _ = fmt.Fprintf(w, "apiVersion: v1\nentries:\n  web:\n  - {name: web, version: 1.0.0, digest: %s, urls: [web.tgz]}\n", hex.EncodeToString(sum[:]))
			return
		}
		_, _ = w.Write(archive)
	}))
	t.Cleanup(server.Close)
	return server
}

func registerReleaseWebhook(ctx SpecContext) {
	text, err := os.ReadFile(filepath.Join("..", "..", "..", "charts", "portcullis", "files", "releases-role.yaml"))
	Expect(err).NotTo(HaveOccurred())
	role := &rbacv1.ClusterRole{}
	Expect(yaml.Unmarshal(text, role)).To(Succeed())
	Expect(releaseWorld.Live.Create(ctx, role)).To(Succeed())
	Expect(releaseWorld.Live.Create(ctx, &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: role.Name}, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role.Name},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: managers.Home, Name: "portcullis-manager"}},
	})).To(Succeed())
	registered := &admissionregistrationv1.ValidatingWebhookConfiguration{}
	Eventually(func(g Gomega) {
		g.Expect(releaseWorld.Live.Get(ctx, client.ObjectKey{Name: webhooks.ConfigurationName}, registered)).To(Succeed())
		g.Expect(registered.Webhooks[0].ClientConfig.CABundle).NotTo(BeEmpty())
		address, _, _ := strings.Cut(*registered.Webhooks[0].ClientConfig.URL, "/validate/")
		optional := webhooks.ReleaseConfiguration(webhooks.Target{URL: address, CABundle: registered.Webhooks[0].ClientConfig.CABundle})
		registered.Webhooks = append(registered.Webhooks, optional.Webhooks...)
		g.Expect(releaseWorld.Live.Update(ctx, registered)).To(Succeed())
	}, chartPatience, chartPoll).Should(Succeed())
}

// namespace makes one with a value of the gate label and a HelmRepository, and waits until the webhook's cache has both.
func namespace(ctx SpecContext, gate string) string {
	GinkgoHelper()
	n := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "spec-", Labels: map[string]string{admission.LabelGate: gate}}}
	Expect(releaseWorld.Live.Create(ctx, n)).To(Succeed())
	name := n.Name
	source := read(`apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: acme}
spec: {interval: 10m, url: ` + webRepository.URL + `}`)
	source.SetNamespace(name)
	Expect(releaseWorld.Live.Create(ctx, source)).To(Succeed())
	answer := ContainElement(ContainSubstring("is not downloaded yet"))
	if gate == admission.GateOff {
		answer = BeEmpty()
	}
	c, heard := listening()
	Eventually(func() (warnings, error) {
		*heard = nil
		err := c.Create(ctx, atVersion("9.x", release(name, "probe", "1")), client.DryRunAll)
		return *heard, err
	}, chartPatience, chartPoll).Should(answer)
	return name
}

// atVersion makes a HelmRelease ask for another range of versions.
func atVersion(version string, u *unstructured.Unstructured) *unstructured.Unstructured {
	GinkgoHelper()
	Expect(unstructured.SetNestedField(u.Object, version, "spec", "chart", "spec", "version")).To(Succeed())
	return u
}

// release is a HelmRelease of the chart with some replicas.
func release(namespace, name, replicas string) *unstructured.Unstructured {
	GinkgoHelper()
	u := read(`apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: ` + name + `, labels: {kustomize.toolkit.fluxcd.io/name: apps}}
spec:
  interval: 10m
  chart: {spec: {chart: web, version: 1.x, sourceRef: {kind: HelmRepository, name: acme}}}
  values: {replicas: ` + replicas + `}`)
	u.SetNamespace(namespace)
	return u
}

func read(text string) *unstructured.Unstructured {
	GinkgoHelper()
	u := &unstructured.Unstructured{}
	Expect(yaml.Unmarshal([]byte(text), &u.Object)).To(Succeed())
	return u
}

var _ = Describe("A HelmRelease with a wrong value", func() {
	It("is refused at its field where the namespace asks for it, once its chart is there", func(ctx SpecContext) {
		enforced, warned, off := namespace(ctx, admission.GateEnforce), namespace(ctx, ""), namespace(ctx, admission.GateOff)
		// The specs share one manager and run in any order. No other asks for this range, so its chart is missing at first.
		fresh := func(namespace, name, replicas string) *unstructured.Unstructured {
			return atVersion("~1.0", release(namespace, name, replicas))
		}
		By("passing as long as the chart is not there: what does not exist yet is never a reason to refuse")
		Expect(releaseWorld.Live.Create(ctx, fresh(enforced, "first", "many"))).To(Succeed())
		var refusal error
		Eventually(func() error {
			refusal = releaseWorld.Live.Create(ctx, fresh(enforced, "second", "many"), client.DryRunAll)
			return refusal
		}, chartPatience, chartPoll).ShouldNot(Succeed())
		Expect(apierrors.IsInvalid(refusal)).To(BeTrue(), refusal.Error())
		Expect(refusal.Error()).To(And(
			ContainSubstring("spec.values.replicas [SchemaViolation]\n  must be a whole number, not a string\n  Source: chart web 1.0.0"),
			ContainSubstring("Flux applies no other resource of Kustomization apps"),
		))

		By("leaving right releases and other namespaces alone")
		Expect(releaseWorld.Live.Create(ctx, fresh(enforced, "right", "2"))).To(Succeed())
		Expect(releaseWorld.Live.Create(ctx, fresh(warned, "web", "many"))).To(Succeed())
		Expect(releaseWorld.Live.Create(ctx, fresh(off, "web", "many"))).To(Succeed())

		By("letting a stored release be changed that has the fault already")
		stored := fresh(enforced, "first", "many")
		Expect(releaseWorld.Live.Get(ctx, client.ObjectKeyFromObject(stored), stored)).To(Succeed())
		Expect(unstructured.SetNestedField(stored.Object, "5m", "spec", "interval")).To(Succeed())
		Expect(releaseWorld.Live.Update(ctx, stored)).To(Succeed())
		Expect(unstructured.SetNestedField(stored.Object, "more", "spec", "values", "replicas")).To(Succeed())
		Expect(apierrors.IsForbidden(releaseWorld.Live.Update(ctx, stored))).To(BeTrue())
	})

	It("passes where its source does not exist yet", func(ctx SpecContext) {
		in := namespace(ctx, admission.GateEnforce)
		u := release(in, "web", "many")
		Expect(unstructured.SetNestedField(u.Object, "later", "spec", "chart", "spec", "sourceRef", "name")).To(Succeed())
		Expect(releaseWorld.Live.Create(ctx, u)).To(Succeed())
	})
})
