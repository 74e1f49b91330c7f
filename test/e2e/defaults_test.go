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
})
