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
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/flux"
	"github.com/portcullis-operator/portcullis/webhooks"
)

// fluxCase is a folder of testdata/under-flux, with a namespace and a repository of its own.
// The folder's old.yaml is committed before the specs start, and the spec commits its new.yaml.
type fluxCase struct {
	gitOps

	oldRevision string
	newYAML     string
}

// With force, Flux deletes and re-creates an object if it takes a refusal for the change of an immutable field.
var _ = Describe("Flux with force and wait", Label("flux"), Ordered, ContinueOnFailure, func() {
	var cases map[string]*fluxCase

	BeforeAll(func(ctx context.Context) { cases = startFluxCases(ctx) })

	It("waits for a new GitLabCore, and keeps it when its update is refused", func(ctx context.Context) {
		git := cases["force-deletes-gitlab"]
		git.awaitApplied(ctx, git.oldRevision)
		before := expectReadyAt(ctx, git.namespace, "gitlab", "10.5.0")
		templates := podTemplates(ctx, git.namespace)

		By("showing the layout of the refusal in the status of the Kustomization")
		const wantLayout = "has 1 error:\n\n* spec.chart.values.global.hosts.https [SchemaViolation]\n  "
		git.awaitRefused(ctx, git.commitYAML(ctx, git.newYAML), wantLayout)

		By("rewording a quoted value that has the words after which Flux deletes an object")
		const badMemory = "https: true\n      gitlab: {webservice: {resources: {limits: {memory: field is immutable}}}}"
		revision := git.commitYAML(ctx, strings.Replace(git.newYAML, "https: 'yes'", badMemory, 1))
		git.awaitRefused(ctx, revision, "field is unchangeable")

		after := expectReadyAt(ctx, git.namespace, "gitlab", "10.5.0")
		Expect(after.UID).To(Equal(before.UID), "the GitLabCore was re-created")
		Expect(after.Generation).To(Equal(before.Generation), "the spec was changed")
		Expect(podTemplates(ctx, git.namespace)).To(BeComparableTo(templates))
	}, NodeTimeout(6*time.Minute))

	It("keeps a HelmRelease and its claim when its update is refused", func(ctx context.Context) {
		git := cases["force-deletes-helmrelease"]
		git.awaitApplied(ctx, git.oldRevision)
		awaitReleaseWebhook(ctx, git.namespace)
		before := webRelease(ctx, git.namespace)
		data := storedData(ctx, git.namespace)

		revision := git.commitYAML(ctx, git.newYAML)

		git.awaitRefused(ctx, revision, "spec.values.a")
		after := webRelease(ctx, git.namespace)
		Expect(after.GetUID()).To(Equal(before.GetUID()), "the HelmRelease was re-created")
		Expect(after.GetGeneration()).To(Equal(before.GetGeneration()), "the spec was changed")
		Expect(storedData(ctx, git.namespace)).To(Equal(data))
	}, NodeTimeout(6*time.Minute))

	It("applies a new chart of a chartRef together with its new key", func(ctx context.Context) {
		git := cases["stale-chartref"]
		git.awaitApplied(ctx, git.oldRevision)
		awaitReleaseWebhook(ctx, git.namespace)
		data := storedData(ctx, git.namespace)

		revision := git.commitYAML(ctx, git.newYAML)

		git.awaitApplied(ctx, revision)
		history := func() any { return values.At(webRelease(ctx, git.namespace).Object, "status", "history") }
		eventually(ctx, history).Should(ContainElement(And(
			HaveKeyWithValue("chartVersion", "2.0.0"),
			HaveKeyWithValue("status", "deployed"),
		)))
		Expect(storedData(ctx, git.namespace)).To(Equal(data))
	}, NodeTimeout(6*time.Minute))

	It("applies the correction of a ConfigMap that stopped the first install", func(ctx context.Context) {
		git := cases["stale-configmap-first-install"]
		git.awaitRefused(ctx, git.oldRevision, "SchemaViolation")

		revision := git.commitYAML(ctx, git.newYAML)

		git.awaitApplied(ctx, revision)
		expectReadyAt(ctx, git.namespace, "gitlab", "10.5.0")
	}, NodeTimeout(6*time.Minute))

	It("applies an upgrade together with the edit of the ConfigMap that it needs", func(ctx context.Context) {
		git := cases["stale-configmap-upgrade"]
		git.awaitApplied(ctx, git.oldRevision)
		before := expectReadyAt(ctx, git.namespace, "gitlab", "10.4.1")

		revision := git.commitYAML(ctx, git.newYAML)

		git.awaitApplied(ctx, revision)
		after := expectReadyAt(ctx, git.namespace, "gitlab", "10.5.0")
		Expect(after.UID).To(Equal(before.UID), "the GitLabCore was re-created")
	}, NodeTimeout(6*time.Minute))
})

// startFluxCases commits every old.yaml at once, so that the instances come up side by side.
func startFluxCases(ctx context.Context) map[string]*fluxCase {
	GinkgoHelper()
	server := startGitServerForFlux()
	chartsURL, err := server.ServeCharts("web", writeWebCharts())
	Expect(err).NotTo(HaveOccurred())
	folders, err := os.ReadDir("testdata/under-flux")
	Expect(err).NotTo(HaveOccurred())

	cases := map[string]*fluxCase{}
	namespaces := make([]string, 0, len(folders))
	enforce := mergePatch(`{"metadata":{"labels":{"portcullis.dev/gate":"enforce"}}}`)
	for _, folder := range folders {
		ns := namespace(ctx)
		Expect(cluster.Patch(ctx, &corev1.Namespace{Name: ns}, enforce)).To(Succeed())
		namespaces = append(namespaces, ns)
		cases[folder.Name()] = &fluxCase{gitOps: newGitOps(ctx, server, ns, chartsURL)}
	}
	runManagerWithReleaseWebhook(ctx, chartsURL, namespaces)

	for folder, git := range cases {
		git.oldRevision = git.commitYAML(ctx, git.manifest("under-flux/"+folder+"/old.yaml"))
		git.newYAML = git.manifest("under-flux/" + folder + "/new.yaml")
	}
	return cases
}

// commitYAML makes the manifests the whole content of the repository, and returns the revision.
func (c *fluxCase) commitYAML(ctx context.Context, manifests string) string {
	GinkgoHelper()
	return c.commit(ctx, flux.Files{"all.yaml": manifests})
}

// writeWebCharts returns a folder with the chart "web". Version 1 accepts only the integer a, and version 2 only b.
func writeWebCharts() string {
	GinkgoHelper()
	const valuesSchema = `{"type": "object", "additionalProperties": false, "properties": {%q: {"type": "integer"}}}`
	const webClaim = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: web}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}`

	folder := GinkgoT().TempDir()
	for version, key := range map[string]string{"1.0.0": "a", "2.0.0": "b"} {
		_, err := chartutil.Save(&chart.Chart{
			Metadata:  &chart.Metadata{APIVersion: "v2", Name: "web", Version: version},
			Schema:    fmt.Appendf(nil, valuesSchema, key),
			Templates: []*chart.File{{Name: "templates/claim.yaml", Data: []byte(webClaim)}},
		}, folder)
		Expect(err).NotTo(HaveOccurred())
	}
	return folder
}

// runManagerWithReleaseWebhook runs the controllers and all webhooks, including the one for HelmReleases.
func runManagerWithReleaseWebhook(ctx context.Context, chartsURL string, namespaces []string) {
	GinkgoHelper()
	address, err := url.Parse(chartsURL)
	Expect(err).NotTo(HaveOccurred())

	listenPort := port(freeAddress())
	target := webhooks.Target{URL: "https://localhost:" + listenPort}
	mutating, validating := webhooks.Configurations(target, kinds.Checked()...)
	validating.Webhooks = append(validating.Webhooks, webhooks.ReleaseConfiguration(target).Webhooks...)
	createWithCleanup(ctx, mutating, validating)

	DeferCleanup(kill, managerWith([]string{
		"--namespace", namespaces[0],
		"--watch-namespaces", strings.Join(namespaces, ","),
		"--webhook-host", "127.0.0.1",
		"--webhook-port", listenPort,
		"--webhook-dns-names", "localhost",
		"--release-webhook",
		"--release-chart-hosts", address.Host,
		"--trusted-registries", address.Hostname(),
	}))
}

// webRelease reads the HelmRelease "web".
func webRelease(ctx context.Context, ns string) *unstructured.Unstructured {
	GinkgoHelper()
	release, err := getHelmRelease(ctx, ns, "web")
	Expect(err).NotTo(HaveOccurred())
	return release
}

// awaitReleaseWebhook waits until the webhook has the chart of the HelmRelease. Before that, it admits everything.
func awaitReleaseWebhook(ctx context.Context, ns string) {
	GinkgoHelper()
	wrong := mergePatch(`{"spec":{"values":{"a":"probe"}}}`)
	eventually(ctx, func() error {
		return cluster.Patch(ctx, webRelease(ctx, ns), wrong, client.DryRunAll)
	}).Should(MatchError(ContainSubstring("spec.values.a")))
}
