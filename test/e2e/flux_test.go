//go:build e2e

package e2e

import (
	"context"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/flux"
)

// This file has the helpers with which the specs drive a real Flux through Git commits.

const (
	// fluxTimeout is longer than stepTimeout, so that a commit which has to wait for the one before fails its spec.
	fluxTimeout = time.Hour
	stepTimeout = 15 * time.Minute
	fluxPolling = 200 * time.Millisecond
)

// startGitServerForFlux is startGitServer, but skips the spec without Flux or Git.
func startGitServerForFlux() *flux.Server {
	GinkgoHelper()
	kustomization := schema.GroupKind{Group: "kustomize.toolkit.fluxcd.io", Kind: "Kustomization"}
	_, err := cluster.RESTMapper().RESTMapping(kustomization)
	if apimeta.IsNoMatchError(err) {
		Skip("the cluster has no Flux (go run -C test/cluster . up --flux)")
	}
	Expect(err).NotTo(HaveOccurred())

	if _, err := exec.LookPath("git"); err != nil {
		Skip("git is not installed")
	}
	return startGitServer()
}

// startGitServer serves Git and chart repositories until the spec ends.
func startGitServer() *flux.Server {
	GinkgoHelper()
	server, err := flux.NewServer(cluster, GinkgoT().TempDir())
	Expect(err).NotTo(HaveOccurred())
	DeferCleanup(server.Close)
	return server
}

// gitOps is a repository that Flux applies to a namespace.
type gitOps struct {
	*flux.Repository
	namespace, chartsURL string
}

// newGitOps creates an empty repository and a Kustomization for it, with force and wait.
func newGitOps(ctx context.Context, server *flux.Server, ns, chartsURL string) gitOps {
	GinkgoHelper()
	repository, err := server.NewRepository(ctx, ns, "apps")
	Expect(err).NotTo(HaveOccurred())
	Expect(repository.Sync(ctx, flux.Sync{Force: true, Wait: true, Timeout: fluxTimeout})).To(Succeed())
	return gitOps{Repository: repository, namespace: ns, chartsURL: chartsURL}
}

// manifest reads a file of testdata, with the namespace and the chart repository of the spec.
func (g gitOps) manifest(name string) string {
	GinkgoHelper()
	text := testfile.Text(GinkgoTB(), filepath.Join("testdata", name))
	return strings.NewReplacer(
		"namespace: shop", "namespace: "+g.namespace,
		"https://charts.example.com", g.chartsURL,
	).Replace(text)
}

// commit replaces the content of the repository, and returns the new revision.
func (g gitOps) commit(ctx context.Context, files flux.Files) string {
	GinkgoHelper()
	revision, err := g.Commit(ctx, files)
	Expect(err).NotTo(HaveOccurred())
	return revision
}

// awaitApplied waits until Flux is Ready at a revision. An attempt may fail first, while a webhook starts or is busy.
func (g gitOps) awaitApplied(ctx context.Context, revision string) {
	GinkgoHelper()
	g.awaitResult(ctx, revision, HaveField("Ready", true))
}

// awaitRefused waits until an attempt at a revision fails with the cause in its message. No attempt may succeed.
func (g gitOps) awaitRefused(ctx context.Context, revision, cause string) {
	GinkgoHelper()
	result := g.awaitResult(ctx, revision, Or(HaveField("Ready", true), HaveField("Message", ContainSubstring(cause))))
	Expect(result.Ready).To(BeFalse(), "Flux applied a commit that must fail with %s", cause)
}

// awaitResult waits until an attempt at a revision has the wanted result. It logs each new result.
func (g gitOps) awaitResult(ctx context.Context, revision string, want OmegaMatcher) flux.Result {
	GinkgoHelper()
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()

	var last flux.Result
	Eventually(func() (flux.Result, error) {
		result, err := g.Await(ctx, revision)
		if result != last {
			GinkgoWriter.Printf("Flux in %s: %+v\n", g.namespace, result)
		}
		last = result
		return result, err
	}).WithContext(ctx).WithPolling(fluxPolling).Should(want)
	return last
}

// getHelmRelease reads a HelmRelease.
func getHelmRelease(ctx context.Context, ns, name string) (*unstructured.Unstructured, error) {
	release := &unstructured.Unstructured{}
	release.SetAPIVersion("helm.toolkit.fluxcd.io/v2")
	release.SetKind("HelmRelease")
	err := cluster.Get(ctx, client.ObjectKey{Namespace: ns, Name: name}, release)
	return release, err
}
