//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/manual"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/flux"
)

// smallKustomization is the counterpart of smallValues for Kustomize.
const smallKustomization = `commonAnnotations: {portcullis.dev/simulate: hang}
replicas: [{name: portcullis-manager, count: 1}, {name: portcullis-webhooks, count: 1}]
`

// noHelm is the Helm program of a clone in which no Helm command runs.
const noHelm = ""

var _ = Describe("The operator, installed as the manual says", func() {
	It("works with Kustomize, and leaves no finalizer", func(ctx context.Context) {
		ns := namespace(ctx)
		checkout := newClone(ctx, startNode(ctx), noHelm)
		const overlay = "examples/install/kustomize"
		checkout.write(overlay+"/kustomization.yaml", installExample("kustomize/kustomization.yaml")+smallKustomization)
		DeferCleanup(func(ctx context.Context) {
			checkout.run(ctx, "kubectl delete --ignore-not-found -k "+overlay)
			checkout.run(ctx, "kubectl delete --ignore-not-found -f config/rbac/gitlab.yaml -f config/rbac/harbor.yaml")
		})

		By("applying the overlay")
		checkout.run(ctx, manual.Script(GinkgoTB(), installPage, "kubectl apply --server-side"))
		checkout.expectOperatorWorks(ctx, ns)

		By("uninstalling, with the built manager in place of go run")
		const goRun = "go run -tags bridge ./cmd/manager"
		uninstall := manual.Script(GinkgoTB(), installPage, goRun)
		checkout.run(ctx, strings.Replace(uninstall, goRun, `"$MANAGER"`, 1))
		Expect(finalizers(ctx, ns)).To(BeEmpty())
	}, NodeTimeout(15*time.Minute))

	It("works as a HelmRelease, and leaves no finalizer", Label("flux"), func(ctx context.Context) {
		server := startGitServerForFlux()
		ns := namespace(ctx)
		checkout := newClone(ctx, startNode(ctx), noHelm)
		git := newGitOps(ctx, server, ns, "")

		By("committing the example, with a local registry as its source")
		example := strings.ReplaceAll(installExample("flux.yaml"), "flux-system", ns)
		source, release, _ := strings.Cut(example, "---\n")
		files := flux.Files{
			"source.yaml":  mergeYAML(source, `spec: {insecure: true, url: "`+checkout.publish()+`"}`),
			"release.yaml": mergeYAML(release, "spec: {values: "+smallValues+"}"),
		}
		git.awaitApplied(ctx, git.commit(ctx, files))
		checkout.expectOperatorWorks(ctx, ns)

		By("removing the HelmRelease")
		delete(files, "release.yaml")
		git.awaitApplied(ctx, git.commit(ctx, files))
		eventually(ctx, func() error {
			_, err := getHelmRelease(ctx, ns, "portcullis")
			return err
		}).Should(Satisfy(apierrors.IsNotFound))
		Expect(finalizers(ctx, ns)).To(BeEmpty())
	}, NodeTimeout(20*time.Minute))

	It("works as an Application, and leaves no finalizer", Label("argocd"), func(ctx context.Context) {
		skipWithoutArgoCD()
		ns := namespace(ctx)
		checkout := newClone(ctx, startNode(ctx), noHelm)
		startArgoCD(ctx)
		chartsURL, err := startGitServer().ServeCharts("portcullis", filepath.Dir(checkout.pack()))
		Expect(err).NotTo(HaveOccurred())

		By("creating the example, with a local repository as its source")
		localSource := fmt.Sprintf("spec: {source: {repoURL: %q, helm: {valuesObject: %s}}}", chartsURL, smallValues)
		app := decodeManifest(mergeYAML(installExample("argocd.yaml"), localSource))
		Expect(cluster.Create(ctx, app)).To(Succeed())
		argoRepository{namespace: app.GetNamespace()}.awaitApplied(ctx, app.GetName(), snapshot)
		checkout.expectOperatorWorks(ctx, ns)

		By("deleting the Application, for which Argo CD runs the chart's hook")
		checkout.run(ctx, "kubectl -n argocd delete application portcullis --timeout 10m")
		Expect(finalizers(ctx, ns)).To(BeEmpty())
	}, NodeTimeout(20*time.Minute))

	It("is upgraded from the previous release without restarting a GitLab", func(ctx context.Context) {
		skipUnlessSet("HELM", "PREVIOUS_MANAGER", "PREVIOUS_CHART")
		ns := namespace(ctx)
		checkout := newClone(ctx, startNode(ctx), os.Getenv("HELM"))

		By("running a GitLab under the previous release")
		checkout.copy(os.Getenv("PREVIOUS_CHART"), "previous")
		checkout.run(ctx, "helm install portcullis previous --namespace portcullis-system --take-ownership --wait "+
			"--values small.yaml --set gitlab.enabled=true --set harbor.enabled=true --set image.tag="+previousTag)
		core := instance(ns)
		// The default of global.registry.enabled has changed, which restarts an instance that leaves it out.
		core.Spec.Chart.Values = build.Values(toJSON(`
gitlab: {gitaly: {persistence: {enabled: false}}}
global: {registry: {enabled: false}}`))
		Expect(createCore(ctx, core)).To(Succeed())
		objectsBefore := atRest(ctx, ready(ctx, ns))

		By("upgrading the operator")
		checkout.run(ctx, manual.Command(GinkgoTB(), installPage, "helm upgrade"))
		eventually(ctx, func() int { return len(pods(ctx)) }).Should(Equal(2), "only the two new pods must remain")

		By("waiting until the new manager restores a finalizer, which shows that it has the lease")
		const removeFinalizers = `patch gitlabcore instance --type merge -p '{"metadata":{"finalizers":null}}'`
		checkout.run(ctx, "kubectl -n "+ns+" "+removeFinalizers)
		awaitFinalizer(ctx, ns)

		By("keeping each object, and the generation of each workload")
		objects := func() []string { return state(ctx, ready(ctx, ns)) }
		Consistently(objects, time.Minute, 5*time.Second).Should(ContainElements(objectsBefore))
		checkout.uninstall(ctx)
	}, NodeTimeout(20*time.Minute))
})

// installExample reads a file of examples/install.
func installExample(file string) string {
	GinkgoHelper()
	return testfile.Text(GinkgoTB(), "../../examples/install/"+file)
}

// expectOperatorWorks expects that an invalid GitLabCore is refused, and that a valid one gets its finalizer.
func (c clone) expectOperatorWorks(ctx context.Context, ns string) {
	GinkgoHelper()
	c.check(ctx)
	Expect(createCore(ctx, instance(ns))).To(Succeed())
	awaitFinalizer(ctx, ns)
}
