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
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/flux"
)

const unrelatedConfigMap = `{apiVersion: v1, kind: ConfigMap, metadata: {name: unrelated}}`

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
		Expect(resource.GetGeneration()).To(BeEquivalentTo(1), name)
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

var _ = Describe("Stored defaults", func() {
	It("are no drift for Flux", Label("flux"), func(ctx context.Context) {
		server, ns := fluxServer(), namespace(ctx)
		serveWebhooks(ctx, os.Getenv("HELM_CHARTS"), namespace(ctx))
		awaitWebhooks(ctx, ns)

		repository, err := server.NewRepository(ctx, ns, "apps")
		Expect(err).NotTo(HaveOccurred())
		Expect(repository.Sync(ctx, flux.Sync{Path: "apps", TargetNamespace: ns})).To(Succeed())
		git, files := gitOps{Repository: repository, namespace: ns}, resourcesWithoutDefaults()

		// Flux lists each object that it has changed or corrected in an event.
		changes := func() string {
			events := &corev1.EventList{}
			Expect(cluster.List(ctx, events, client.InNamespace(ns), client.MatchingFields{"involvedObject.kind": "Kustomization"})).To(Succeed())
			var messages strings.Builder
			for _, event := range events.Items {
				messages.WriteString(event.Message + "\n")
			}
			return messages.String()
		}

		git.lands(ctx, git.commit(ctx, files))
		files["apps/unrelated.yaml"] = unrelatedConfigMap
		git.lands(ctx, git.commit(ctx, files))
		eventually(ctx, changes).Should(ContainSubstring("ConfigMap/" + ns + "/unrelated created"))
		Expect(changes()).NotTo(ContainSubstring(" configured"))
		expectStoredDefaults(ctx, ns)

		By("removing the parent of a default, which Flux does report")
		files["apps/gitlab.yaml"] = strings.Replace(files["apps/gitlab.yaml"], ", tls: {secretName: nats}", "", 1)
		git.lands(ctx, git.commit(ctx, files))
		eventually(ctx, changes).Should(ContainSubstring("Siphon/" + ns + "/events configured"))

		siphon := &v2alpha1.Siphon{}
		Expect(cluster.Get(ctx, client.ObjectKey{Namespace: ns, Name: "events"}, siphon)).To(Succeed())
		Expect(siphon.Spec.Queue.TLS).To(BeNil())
	}, NodeTimeout(6*time.Minute))

	It("are no drift for Argo CD, however it applies and compares", Label("argocd"), func(ctx context.Context) {
		if os.Getenv("ARGOCD") == "" {
			Skip("ARGOCD names that program (bash scripts/judge.sh journey)")
		}
		startArgoCD(ctx)
		serveWebhooks(ctx, os.Getenv("HELM_CHARTS"), namespace(ctx))

		server, err := flux.NewServer(cluster, GinkgoT().TempDir())
		Expect(err).NotTo(HaveOccurred())
		DeferCleanup(server.Close)
		remote, err := server.NewRemote(ctx, "fleet")
		Expect(err).NotTo(HaveOccurred())
		revision, err := remote.Push(ctx, resourcesWithoutDefaults())
		Expect(err).NotTo(HaveOccurred())

		for _, mode := range []struct{ apply, compare string }{
			{"ServerSideApply=false", "ServerSideDiff=false"},
			{"ServerSideApply=true", "ServerSideDiff=false"},
			{"ServerSideApply=true", "ServerSideDiff=true"},
			{"ServerSideApply=true", "ServerSideDiff=true,IncludeMutationWebhook=true"},
		} {
			By(mode.apply + " and " + mode.compare)
			git := argoRepository{remote, namespace(ctx)}
			awaitWebhooks(ctx, git.namespace)

			manifest := strings.Replace(git.manifest("apps", git.folder("apps")), "ServerSideApply=true", mode.apply, 1)
			content, err := values.Decode([]byte(manifest))
			Expect(err).NotTo(HaveOccurred())
			app := &unstructured.Unstructured{Object: content}
			app.SetAnnotations(map[string]string{"argocd.argoproj.io/compare-options": mode.compare})
			Expect(cluster.Create(ctx, app)).To(Succeed())

			phase, message := git.syncs(ctx, "apps", revision)
			Expect(phase).To(Equal("Succeeded"), message)
			eventually(ctx, func(g Gomega) {
				g.Expect(cluster.Get(ctx, client.ObjectKeyFromObject(app), app)).To(Succeed())
				g.Expect(values.At(app.Object, "status", "resources")).To(And(HaveLen(3), HaveEach(HaveKeyWithValue("status", "Synced"))))
			}).Should(Succeed())
			expectStoredDefaults(ctx, git.namespace)
		}
	}, NodeTimeout(10*time.Minute))
})
