//go:build e2e

package e2e

import (
	"context"
	"os"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/flux"
)

const unrelatedConfigMap = `{apiVersion: v1, kind: ConfigMap, metadata: {name: unrelated}}`

// The cluster stores defaults that the manifests in Git lack. A GitOps tool must not try to remove them.
var _ = Describe("Stored defaults", func() {
	It("are no drift for Flux", Label("flux"), func(ctx context.Context) {
		server := startGitServerForFlux()
		ns := namespace(ctx)
		serveWebhooks(ctx, os.Getenv("HELM_CHARTS"), namespace(ctx))
		awaitWebhooks(ctx, ns)

		repository, err := server.NewRepository(ctx, ns, "apps")
		Expect(err).NotTo(HaveOccurred())
		Expect(repository.Sync(ctx, flux.Sync{Path: "apps", TargetNamespace: ns})).To(Succeed())
		git := gitOps{Repository: repository, namespace: ns}
		fluxEvents := func() string { return kustomizationEvents(ctx, ns) }

		By("applying resources without their defaults")
		files := resourcesWithoutDefaults()
		git.awaitApplied(ctx, git.commit(ctx, files))

		By("applying an unrelated commit, for which Flux corrects nothing")
		files["apps/unrelated.yaml"] = unrelatedConfigMap
		git.awaitApplied(ctx, git.commit(ctx, files))
		eventually(ctx, fluxEvents).Should(ContainSubstring("ConfigMap/" + ns + "/unrelated created"))
		Expect(fluxEvents()).NotTo(ContainSubstring(" configured"))
		expectStoredDefaults(ctx, ns)

		By("removing the parent of a default, which Flux does report")
		files["apps/gitlab.yaml"] = strings.Replace(files["apps/gitlab.yaml"], ", tls: {secretName: nats}", "", 1)
		git.awaitApplied(ctx, git.commit(ctx, files))
		eventually(ctx, fluxEvents).Should(ContainSubstring("Siphon/" + ns + "/events configured"))

		siphon := &v2alpha1.Siphon{}
		Expect(cluster.Get(ctx, client.ObjectKey{Namespace: ns, Name: "events"}, siphon)).To(Succeed())
		Expect(siphon.Spec.Queue.TLS).To(BeNil())
	}, NodeTimeout(6*time.Minute))

	It("are no drift for Argo CD, however it applies and compares", Label("argocd"), func(ctx context.Context) {
		skipWithoutArgoCD()
		startArgoCD(ctx)
		serveWebhooks(ctx, os.Getenv("HELM_CHARTS"), namespace(ctx))

		fleet, err := startGitServer().NewRemote(ctx, "fleet")
		Expect(err).NotTo(HaveOccurred())
		revision, err := fleet.Push(ctx, resourcesWithoutDefaults())
		Expect(err).NotTo(HaveOccurred())

		modes := []struct{ apply, compare string }{
			{apply: "ServerSideApply=false", compare: "ServerSideDiff=false"},
			{apply: "ServerSideApply=true", compare: "ServerSideDiff=false"},
			{apply: "ServerSideApply=true", compare: "ServerSideDiff=true"},
			{apply: "ServerSideApply=true", compare: "ServerSideDiff=true,IncludeMutationWebhook=true"},
		}
		for _, mode := range modes {
			By("syncing with " + mode.apply + " and " + mode.compare)
			git := argoRepository{Remote: fleet, namespace: namespace(ctx)}
			awaitWebhooks(ctx, git.namespace)

			manifest := strings.Replace(git.folderApplicationYAML("apps"), "ServerSideApply=true", mode.apply, 1)
			app := decodeManifest(manifest)
			app.SetAnnotations(map[string]string{"argocd.argoproj.io/compare-options": mode.compare})
			Expect(cluster.Create(ctx, app)).To(Succeed())

			phase, message := git.awaitSync(ctx, "apps", revision)
			Expect(phase).To(Equal("Succeeded"), message)
			eventually(ctx, func(g Gomega) {
				g.Expect(cluster.Get(ctx, client.ObjectKeyFromObject(app), app)).To(Succeed())
				resources := values.At(app.Object, "status", "resources")
				g.Expect(resources).To(HaveLen(3))
				g.Expect(resources).To(HaveEach(HaveKeyWithValue("status", "Synced")))
			}).Should(Succeed())
			expectStoredDefaults(ctx, git.namespace)
		}
	}, NodeTimeout(10*time.Minute))
})

// resourcesWithoutDefaults returns the files of a repository with a GitLabCore, a Siphon and an Orbit.
func resourcesWithoutDefaults() flux.Files {
	return flux.Files{"apps/gitlab.yaml": gitOps{}.manifest("defaults.yaml")}
}

// expectStoredDefaults demands that the three resources have their defaults, and that no spec has changed since.
func expectStoredDefaults(ctx context.Context, ns string) {
	GinkgoHelper()
	core, siphon, orbit := &v2alpha1.GitLabCore{}, &v2alpha1.Siphon{}, &v2alpha1.Orbit{}
	for name, resource := range map[string]client.Object{"gitlab": core, "events": siphon, "graph": orbit} {
		Expect(cluster.Get(ctx, client.ObjectKey{Namespace: ns, Name: name}, resource)).To(Succeed())
		Expect(resource.GetGeneration()).To(BeEquivalentTo(1), "the generation of %s", name)
	}

	Expect(core.Spec.Edition).To(Equal(v2alpha1.EditionEE))
	Expect(core.Spec.Upgrade.Window.TimeZone).To(Equal("UTC"))
	Expect(siphon.Spec.Queue.TLS.CACertKey).To(Equal("ca.crt"))
	Expect(orbit.Spec.Graph.Port).To(BeEquivalentTo(8123))
}

// awaitWebhooks waits until a GitLabCore can be created.
func awaitWebhooks(ctx context.Context, ns string) {
	GinkgoHelper()
	eventually(ctx, func() error { return cluster.Create(ctx, instance(ns), client.DryRunAll) }).Should(Succeed())
}

// kustomizationEvents returns the messages in which Flux lists each object that it has changed or corrected.
func kustomizationEvents(ctx context.Context, ns string) string {
	GinkgoHelper()
	var list corev1.EventList
	ofKustomizations := client.MatchingFields{"involvedObject.kind": "Kustomization"}
	Expect(cluster.List(ctx, &list, client.InNamespace(ns), ofKustomizations)).To(Succeed())

	var messages strings.Builder
	for _, event := range list.Items {
		messages.WriteString(event.Message + "\n")
	}
	return messages.String()
}
