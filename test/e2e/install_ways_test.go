//go:build e2e

package e2e

import (
	"context"
	"io"
	"log"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
	ocitypes "github.com/google/go-containerregistry/pkg/v1/types"
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/manual"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/flux"
)

const snapshot = "0.0.0-snapshot"

// pack writes the chart of the clone into its folder dist, with the versions of a snapshot, and returns the archive.
func (c clone) pack() string {
	GinkgoHelper()
	chart, err := loader.LoadDir(filepath.Join(c.folder, "charts", "portcullis"))
	Expect(err).NotTo(HaveOccurred())
	chart.Metadata.Version, chart.Metadata.AppVersion = snapshot, snapshot
	file, err := chartutil.Save(chart, filepath.Join(c.folder, "dist"))
	Expect(err).NotTo(HaveOccurred())
	return file
}

// publish puts the chart of the clone into a registry of its own, as helm push does, and returns the chart's address.
func (c clone) publish() string {
	GinkgoHelper()
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	DeferCleanup(server.Close)
	archive, err := os.ReadFile(c.pack())
	Expect(err).NotTo(HaveOccurred())
	artifact := mutate.ConfigMediaType(mutate.MediaType(empty.Image, ocitypes.OCIManifestSchema1), "application/vnd.cncf.helm.config.v1+json")
	artifact, err = mutate.AppendLayers(artifact, static.NewLayer(archive, "application/vnd.cncf.helm.chart.content.v1.tar+gzip"))
	Expect(err).NotTo(HaveOccurred())
	repository := server.Listener.Addr().String() + "/charts/portcullis"
	tag, err := name.NewTag(repository + ":" + snapshot)
	Expect(err).NotTo(HaveOccurred())
	Expect(remote.Write(tag, artifact)).To(Succeed())
	return "oci://" + repository
}

// works demands that an installation refuses a wrong resource, and reconciles a right one in a namespace.
func (c clone) works(ctx context.Context, ns string) {
	GinkgoHelper()
	c.check(ctx)
	Expect(answer(ctx, func() error { return cluster.Create(ctx, instance(ns)) })).To(Succeed())
	awaitFinalizer(ctx, ns)
}

var _ = Describe("The operator, installed as the manual says", func() {
	It("works with Kustomize, and leaves no finalizer", func(ctx context.Context) {
		ns := namespace(ctx)
		by := newClone(ctx, startNode(ctx), "")
		const overlay = "examples/install/kustomize"
		by.write(overlay+"/kustomization.yaml", testfile.Text(GinkgoTB(), "../../"+overlay+"/kustomization.yaml")+
			"commonAnnotations: {portcullis.dev/simulate: hang}\nreplicas: [{name: portcullis-manager, count: 1}, {name: portcullis-webhooks, count: 1}]\n")
		DeferCleanup(func(ctx context.Context) {
			by.run(ctx, "kubectl delete --ignore-not-found -k "+overlay+"; kubectl delete --ignore-not-found -f config/rbac/gitlab.yaml -f config/rbac/harbor.yaml")
		})
		by.run(ctx, manual.Script(GinkgoTB(), installPage, "kubectl apply --server-side"))
		by.works(ctx, ns)

		const manager = "go run -tags bridge ./cmd/manager"
		by.run(ctx, strings.Replace(manual.Script(GinkgoTB(), installPage, manager), manager, `"$MANAGER"`, 1))
		Expect(finalizers(ctx, ns)).To(BeEmpty())
	}, NodeTimeout(15*time.Minute))

	It("works as a HelmRelease, and leaves its resources without finalizers when that is removed", Label("flux"), func(ctx context.Context) {
		server, ns := fluxServer(), namespace(ctx)
		by := newClone(ctx, startNode(ctx), "")
		example := strings.ReplaceAll(testfile.Text(GinkgoTB(), "../../examples/install/flux.yaml"), "flux-system", ns)
		source, release, _ := strings.Cut(example, "---\n")
		git := newGitOps(ctx, server, ns, "")
		files := flux.Files{
			"source.yaml":  patched(source, `spec: {insecure: true, url: "`+by.publish()+`"}`),
			"release.yaml": patched(release, "spec: {values: "+smallValues+"}"),
		}
		git.lands(ctx, git.commit(ctx, files))
		by.works(ctx, ns)

		delete(files, "release.yaml")
		git.lands(ctx, git.commit(ctx, files))
		gone := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "helm.toolkit.fluxcd.io/v2", "kind": "HelmRelease"}}
		eventually(ctx, func() error { return cluster.Get(ctx, client.ObjectKey{Namespace: ns, Name: "portcullis"}, gone) }).Should(Satisfy(apierrors.IsNotFound))
		Expect(finalizers(ctx, ns)).To(BeEmpty())
	}, NodeTimeout(20*time.Minute))

	It("works as an Application", Label("argocd"), func(ctx context.Context) {
		if os.Getenv("ARGOCD") == "" {
			Skip("ARGOCD names that program (bash scripts/judge.sh journey)")
		}
		ns := namespace(ctx)
		by := newClone(ctx, startNode(ctx), "")
		startArgoCD(ctx)
		server, err := flux.NewServer(cluster, GinkgoT().TempDir())
		Expect(err).NotTo(HaveOccurred())
		DeferCleanup(server.Close)
		url, err := server.ServeCharts("portcullis", filepath.Dir(by.pack()))
		Expect(err).NotTo(HaveOccurred())
		application, err := values.Decode([]byte(patched(testfile.Text(GinkgoTB(), "../../examples/install/argocd.yaml"),
			`spec: {source: {repoURL: "`+url+`", helm: {valuesObject: `+smallValues+`}}}`)))
		Expect(err).NotTo(HaveOccurred())
		app := &unstructured.Unstructured{Object: application}
		Expect(cluster.Create(ctx, app)).To(Succeed())
		argoRepository{namespace: app.GetNamespace()}.lands(ctx, app.GetName(), snapshot)
		by.works(ctx, ns)

		By("deleting the Application, for which Argo CD runs the chart's hook")
		by.run(ctx, "kubectl -n argocd delete application portcullis --timeout 10m")
		Expect(finalizers(ctx, ns)).To(BeEmpty())
	}, NodeTimeout(20*time.Minute))

	It("is upgraded from the previous release without restarting a GitLab", func(ctx context.Context) {
		if os.Getenv("HELM") == "" || os.Getenv("PREVIOUS_MANAGER") == "" || os.Getenv("PREVIOUS_CHART") == "" {
			Skip("PREVIOUS_MANAGER and PREVIOUS_CHART name the manager and the chart's folder of the previous release")
		}
		ns := namespace(ctx)
		by := newClone(ctx, startNode(ctx), os.Getenv("HELM"))
		by.copy(os.Getenv("PREVIOUS_CHART"), "previous")
		by.run(ctx, "helm install portcullis previous --namespace portcullis-system --take-ownership --wait --values small.yaml "+
			"--set gitlab.enabled=true --set harbor.enabled=true --set image.tag="+previousTag)
		core := instance(ns)
		// The operator's default for this switch has changed, which restarts an instance that leaves it out.
		core.Spec.Chart.Values = build.Values(`{"gitlab":{"gitaly":{"persistence":{"enabled":false}}},"global":{"registry":{"enabled":false}}}`)
		Expect(answer(ctx, func() error { return cluster.Create(ctx, core) })).To(Succeed())
		before := atRest(ctx, ready(ctx, ns))

		by.run(ctx, manual.Command(GinkgoTB(), installPage, "helm upgrade"))
		eventually(ctx, func() int { return len(pods(ctx)) }).Should(Equal(2), "the old pods are gone")
		by.run(ctx, "kubectl -n "+ns+` patch gitlabcore instance --type merge -p '{"metadata":{"finalizers":null}}'`)
		awaitFinalizer(ctx, ns) // The new manager has the lease.
		Consistently(func() []string { return state(ctx, ready(ctx, ns)) }).WithTimeout(time.Minute).WithPolling(5 * time.Second).Should(ContainElements(before))
		by.uninstall(ctx)
	}, NodeTimeout(20*time.Minute))
})
