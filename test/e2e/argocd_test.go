//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/argocd"
	"github.com/portcullis-operator/portcullis/test/flux"
)

// This file has the helpers with which the specs drive a real Argo CD.

// skipWithoutArgoCD skips a spec unless Argo CD's program is available.
func skipWithoutArgoCD() {
	if os.Getenv("ARGOCD") == "" {
		Skip("ARGOCD names that program (bash scripts/judge.sh journey)")
	}
}

// startArgoCD runs Argo CD with the health script of the manual until the spec ends.
func startArgoCD(ctx context.Context) {
	GinkgoHelper()
	stop, err := argocd.Installation{
		Program:     os.Getenv("ARGOCD"),
		Definitions: os.Getenv("ARGOCD_CRDS"),
		Kubeconfig:  os.Getenv("KUBECONFIG"),
		Folder:      GinkgoT().TempDir(),
	}.Start(ctx)
	Expect(err).NotTo(HaveOccurred())
	DeferCleanup(stop)

	healthScript := testfile.Text(GinkgoTB(), "../../examples/install/argocd-health.yaml")
	settings := &corev1.ConfigMap{Namespace: argocd.Namespace, Name: "argocd-cm"}
	Expect(cluster.Patch(ctx, settings, mergePatch(toJSON(healthScript)))).To(Succeed())
}

// argoRepository is a Git repository whose Applications live in the namespace that they deploy to.
type argoRepository struct {
	*flux.Remote
	namespace string
}

// applicationYAML returns an Application that syncs a source automatically. The source is a YAML flow mapping.
func (r argoRepository) applicationYAML(name, source string) string {
	return fmt.Sprintf(`
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: %[1]s, namespace: %[2]s}
spec:
  project: default
  source: %[3]s
  destination: {server: "https://kubernetes.default.svc", namespace: %[2]s}
  syncPolicy:
    automated: {prune: true}
    syncOptions: [ServerSideApply=true]
    retry: {limit: 2, backoff: {duration: 1s}}
`, name, r.namespace, source)
}

// folderApplicationYAML returns an Application that syncs the folder of the same name.
func (r argoRepository) folderApplicationYAML(name string) string {
	return r.applicationYAML(name, fmt.Sprintf("{repoURL: %q, targetRevision: main, path: %s}", r.URL, name))
}

// application returns an empty Application, to read or patch the one of that name.
func (r argoRepository) application(name string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "argoproj.io/v1alpha1",
		"kind":       "Application",
		"metadata":   map[string]any{"namespace": r.namespace, "name": name},
	}}
}

// commit replaces the content of the repository, and returns the new revision.
func (r argoRepository) commit(ctx context.Context, files flux.Files) string {
	GinkgoHelper()
	revision, err := r.Push(ctx, files)
	Expect(err).NotTo(HaveOccurred())
	return revision
}

// awaitSync refreshes an Application, waits until its sync of a revision has ended, and returns the outcome.
func (r argoRepository) awaitSync(ctx context.Context, name, revision string) (phase, message string) {
	GinkgoHelper()
	app := r.application(name)
	refresh := mergePatch(`{"metadata":{"annotations":{"argocd.argoproj.io/refresh":"normal"}}}`)
	eventually(ctx, func() error { return cluster.Patch(ctx, app, refresh) }).Should(Succeed())

	eventually(ctx, func(g Gomega) {
		g.Expect(cluster.Get(ctx, client.ObjectKeyFromObject(app), app)).To(Succeed())
		synced := values.StringAt(app.Object, "status", "operationState", "syncResult", "revision")
		g.Expect(synced).To(Equal(revision), "%v", app.Object["status"])
		g.Expect(app.Object).NotTo(HaveKey("operation"), "the sync is still running")
	}).Should(Succeed())

	phase = values.StringAt(app.Object, "status", "operationState", "phase")
	message = values.StringAt(app.Object, "status", "operationState", "message")
	return phase, message
}

// awaitApplied waits until an Application is synced and healthy at a revision.
func (r argoRepository) awaitApplied(ctx context.Context, name, revision string) {
	GinkgoHelper()
	phase, message := r.awaitSync(ctx, name, revision)
	Expect(phase).To(Equal("Succeeded"), message)

	app := r.application(name)
	eventually(ctx, func(g Gomega) {
		g.Expect(cluster.Get(ctx, client.ObjectKeyFromObject(app), app)).To(Succeed())
		g.Expect(values.StringAt(app.Object, "status", "sync", "status")).To(Equal("Synced"))
		g.Expect(values.StringAt(app.Object, "status", "sync", "revision")).To(Equal(revision))
		g.Expect(values.StringAt(app.Object, "status", "health", "status")).To(Equal("Healthy"))
	}).Should(Succeed())
}

// awaitRefused waits until the sync of a revision has failed with a message that contains the cause.
func (r argoRepository) awaitRefused(ctx context.Context, name, revision, cause string) {
	GinkgoHelper()
	phase, message := r.awaitSync(ctx, name, revision)
	Expect(phase).To(Equal("Failed"), message)
	Expect(message).To(ContainSubstring(cause))
}
