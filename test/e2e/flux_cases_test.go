//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/flux"
	"github.com/portcullis-operator/portcullis/webhooks"
)

const webClaim = `{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: web}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}`

// webCharts is a folder with a chart that has a claim. Its version 1 takes the number a alone, and its version 2 the number b.
func webCharts() string {
	GinkgoHelper()
	folder := GinkgoT().TempDir()
	for version, key := range map[string]string{"1.0.0": "a", "2.0.0": "b"} {
		_, err := chartutil.Save(&chart.Chart{
			Metadata:  &chart.Metadata{APIVersion: "v2", Name: "web", Version: version},
			Schema:    fmt.Appendf(nil, `{"type": "object", "additionalProperties": false, "properties": {%q: {"type": "integer"}}}`, key),
			Templates: []*chart.File{{Name: "templates/claim.yaml", Data: []byte(webClaim)}},
		}, folder)
		Expect(err).NotTo(HaveOccurred())
	}
	return folder
}

// serveAll runs one manager with all webhooks, that for HelmReleases included, for some namespaces.
func serveAll(ctx context.Context, chartsURL string, namespaces []string) {
	GinkgoHelper()
	address, err := url.Parse(chartsURL)
	Expect(err).NotTo(HaveOccurred())
	listens := port(freeAddress())
	target := webhooks.Target{URL: "https://localhost:" + listens}
	mutating, validating := webhooks.Configurations(target, kinds.Checked()...)
	validating.Webhooks = append(validating.Webhooks, webhooks.ReleaseConfiguration(target).Webhooks...)
	for _, o := range []client.Object{mutating, validating} {
		Expect(cluster.Create(ctx, o)).To(Succeed())
		DeferCleanup(func(ctx context.Context) error { return cluster.Delete(ctx, o) })
	}
	DeferCleanup(kill, managerWith([]string{
		"--namespace", namespaces[0], "--watch-namespaces", strings.Join(namespaces, ","),
		"--webhook-host", "127.0.0.1", "--webhook-port", listens, "--webhook-dns-names", "localhost",
		"--release-webhook", "--release-chart-hosts", address.Host, "--trusted-registries", address.Hostname(),
	}))
}

func webRelease(ctx context.Context, ns string) *unstructured.Unstructured {
	GinkgoHelper()
	u := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "helm.toolkit.fluxcd.io/v2", "kind": "HelmRelease"}}
	Expect(cluster.Get(ctx, client.ObjectKey{Namespace: ns, Name: "web"}, u)).To(Succeed())
	return u
}

// awaitGate waits until the webhook has the chart of a HelmRelease: before that, it lets everything pass.
func awaitGate(ctx context.Context, ns string) {
	GinkgoHelper()
	wrong := client.RawPatch(types.MergePatchType, []byte(`{"spec":{"values":{"a":"probe"}}}`))
	eventually(ctx, func() error { return cluster.Patch(ctx, webRelease(ctx, ns), wrong, client.DryRunAll) }).Should(MatchError(ContainSubstring("spec.values.a")))
}

var _ = Describe("Flux with force and wait", Label("flux"), Ordered, ContinueOnFailure, func() {
	cases, first := map[string]gitOps{}, map[string]string{}
	files := func(name, revision string) flux.Files {
		return flux.Files{"all.yaml": cases[name].manifest("under-flux/" + name + "/" + revision + ".yaml")}
	}

	// All first commits are made at once, so that the instances come up side by side.
	BeforeAll(func(ctx context.Context) {
		server := fluxServer()
		chartsURL, err := server.ServeCharts("web", webCharts())
		Expect(err).NotTo(HaveOccurred())
		folders, err := os.ReadDir("testdata/under-flux")
		Expect(err).NotTo(HaveOccurred())
		namespaces := make([]string, 0, len(folders))
		for _, folder := range folders {
			ns := &corev1.Namespace{}
			ns.Name = namespace(ctx)
			Expect(cluster.Patch(ctx, ns, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"labels":{"portcullis.dev/gate":"enforce"}}}`)))).To(Succeed())
			cases[folder.Name()], namespaces = newGitOps(ctx, server, ns.Name, chartsURL), append(namespaces, ns.Name)
		}
		serveAll(ctx, chartsURL, namespaces)
		for name, git := range cases {
			first[name] = git.commit(ctx, files(name, "old"))
		}
	})

	It("waits for a new GitLabCore, and keeps it when its update is refused", func(ctx context.Context) {
		const name = "force-deletes-gitlab"
		git := cases[name]
		git.lands(ctx, first[name])
		before, templates := readyNow(ctx, git.namespace, "gitlab", "10.5.0"), podTemplates(ctx, git.namespace)

		By("showing the layout of the refusal in the status of the Kustomization")
		const layout = "has 1 error:\n\n* spec.chart.values.global.hosts.https [SchemaViolation]\n  "
		git.fails(ctx, git.commit(ctx, files(name, "new")), layout)

		By("quoting a value with the words after which Flux deletes an object")
		const quoted = "https: true\n      gitlab: {webservice: {resources: {limits: {memory: field is immutable}}}}"
		quoting := strings.Replace(files(name, "new")["all.yaml"], "https: 'yes'", quoted, 1)
		git.fails(ctx, git.commit(ctx, flux.Files{"all.yaml": quoting}), "field is unchangeable")

		after := readyNow(ctx, git.namespace, "gitlab", "10.5.0")
		Expect(after.UID).To(Equal(before.UID))
		Expect(after.Generation).To(Equal(before.Generation))
		Expect(podTemplates(ctx, git.namespace)).To(BeComparableTo(templates))
	}, NodeTimeout(6*time.Minute))

	It("keeps a HelmRelease and its claim when its update is refused", func(ctx context.Context) {
		const name = "force-deletes-helmrelease"
		git := cases[name]
		git.lands(ctx, first[name])
		awaitGate(ctx, git.namespace)
		before, data := webRelease(ctx, git.namespace), storedData(ctx, git.namespace)
		git.fails(ctx, git.commit(ctx, files(name, "new")), "spec.values.a")
		after := webRelease(ctx, git.namespace)
		Expect(after.GetUID()).To(Equal(before.GetUID()))
		Expect(after.GetGeneration()).To(Equal(before.GetGeneration()))
		Expect(storedData(ctx, git.namespace)).To(Equal(data))
	}, NodeTimeout(6*time.Minute))

	It("applies a new chart of a chartRef together with its new key", func(ctx context.Context) {
		const name = "stale-chartref"
		git := cases[name]
		git.lands(ctx, first[name])
		awaitGate(ctx, git.namespace)
		data := storedData(ctx, git.namespace)
		git.lands(ctx, git.commit(ctx, files(name, "new")))
		eventually(ctx, func() any { return values.At(webRelease(ctx, git.namespace).Object, "status", "history") }).
			Should(ContainElement(And(HaveKeyWithValue("chartVersion", "2.0.0"), HaveKeyWithValue("status", "deployed"))))
		Expect(storedData(ctx, git.namespace)).To(Equal(data))
	}, NodeTimeout(6*time.Minute))

	It("applies the correction of a ConfigMap that stopped the first install", func(ctx context.Context) {
		const name = "stale-configmap-first-install"
		git := cases[name]
		git.fails(ctx, first[name], "SchemaViolation")
		git.lands(ctx, git.commit(ctx, files(name, "new")))
		readyNow(ctx, git.namespace, "gitlab", "10.5.0")
	}, NodeTimeout(6*time.Minute))

	It("applies an upgrade together with the edit of the ConfigMap that it needs", func(ctx context.Context) {
		const name = "stale-configmap-upgrade"
		git := cases[name]
		git.lands(ctx, first[name])
		before := readyNow(ctx, git.namespace, "gitlab", "10.4.1")
		git.lands(ctx, git.commit(ctx, files(name, "new")))
		Expect(readyNow(ctx, git.namespace, "gitlab", "10.5.0").UID).To(Equal(before.UID))
	}, NodeTimeout(6*time.Minute))
})
