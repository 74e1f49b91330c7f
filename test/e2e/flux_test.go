//go:build e2e

package e2e

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/test/flux"
)

const (
	// fluxTimeout is longer than stepTimeout, so that a commit which has to wait for the one before fails its spec.
	fluxTimeout = time.Hour
	stepTimeout = 15 * time.Minute
	fluxPolling = 200 * time.Millisecond
)

// fluxServer starts the Git server of a spec, which is skipped in a cluster without Flux.
func fluxServer() *flux.Server {
	GinkgoHelper()
	_, err := cluster.RESTMapper().RESTMapping(schema.GroupKind{Group: "kustomize.toolkit.fluxcd.io", Kind: "Kustomization"})
	if apimeta.IsNoMatchError(err) {
		Skip("the cluster has no Flux (go run -C test/cluster . up --flux)")
	}
	Expect(err).NotTo(HaveOccurred())
	if _, err := exec.LookPath("git"); err != nil {
		Skip("git is not installed")
	}
	server, err := flux.NewServer(cluster, GinkgoT().TempDir())
	Expect(err).NotTo(HaveOccurred())
	DeferCleanup(server.Close)
	return server
}

// gitOps is a namespace that Flux fills from a repository, with force and wait.
type gitOps struct {
	*flux.Repository
	namespace, chartsURL string
}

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
	text, err := os.ReadFile(filepath.Join("testdata", name))
	Expect(err).NotTo(HaveOccurred())
	return strings.NewReplacer("namespace: shop", "namespace: "+g.namespace, "https://charts.example.com", g.chartsURL).Replace(string(text))
}

func (g gitOps) commit(ctx context.Context, files flux.Files) string {
	GinkgoHelper()
	revision, err := g.Commit(ctx, files)
	Expect(err).NotTo(HaveOccurred())
	return revision
}

// lands waits until Flux is Ready at a revision. An attempt may fail first, while a webhook starts or is busy.
func (g gitOps) lands(ctx context.Context, revision string) {
	GinkgoHelper()
	g.ends(ctx, revision, HaveField("Ready", true))
}

// fails waits until Flux has given up an attempt at a revision for a cause, and demands that none succeeded.
func (g gitOps) fails(ctx context.Context, revision, cause string) {
	GinkgoHelper()
	result := g.ends(ctx, revision, Or(HaveField("Ready", true), HaveField("Message", ContainSubstring(cause))))
	Expect(result.Ready).To(BeFalse(), "Flux applied a commit that must fail with %s", cause)
}

func (g gitOps) ends(ctx context.Context, revision string, as OmegaMatcher) (result flux.Result) {
	GinkgoHelper()
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	Eventually(func() (_ flux.Result, err error) {
		before := result
		if result, err = g.Await(ctx, revision); result != before {
			GinkgoWriter.Printf("Flux in %s: %+v\n", g.namespace, result)
		}
		return result, err
	}).WithContext(ctx).WithPolling(fluxPolling).Should(as)
	return result
}
