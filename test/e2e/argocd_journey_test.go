//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/flux"
)

const (
	// argoFinalizer makes Argo CD delete the resources of an Application along with it.
	argoFinalizer = "resources-finalizer.argocd.argoproj.io"
	// forceSyncPatch makes Argo CD delete and re-create a resource that it cannot update.
	forceSyncPatch = `metadata: {annotations: {argocd.argoproj.io/sync-options: "Force=true,ServerSideApply=false"}}`
)

// The Application "root" manages two others: first "instance" with the chart, and then "gitlab" with the GitLabCore.
var _ = Describe("A GitLab that only Git commits change, under Argo CD", Label("argocd"), func() {
	It("goes from chart 9.11.4 to a GitLabCore of 10.3.0, and keeps its route and its data", func(ctx context.Context) {
		skipWithoutArgoCD()
		skipUnlessSet("PORTCULLIS")
		startArgoCD(ctx)
		server := startGitServer()
		chartFolder := chartsFrom9()
		ns := namespace(ctx)
		chartsURL, err := server.ServeCharts("gitlab", chartFolder)
		Expect(err).NotTo(HaveOccurred())
		fleet, err := server.NewRemote(ctx, "fleet")
		Expect(err).NotTo(HaveOccurred())
		serveWebhooks(ctx, chartFolder, namespace(ctx))
		runControllers(chartFolder, ns)
		git := argoRepository{Remote: fleet, namespace: ns}

		By("installing the chart as an Application")
		servers, chartValues := readFluxFixtures(ns)
		source := fmt.Sprintf("{repoURL: %q, chart: gitlab, targetRevision: 9.11.4, helm: {values: %q}}",
			chartsURL, chartValues)
		chartApp := mergeYAML(git.applicationYAML("instance", source), "metadata: {finalizers: ["+argoFinalizer+"]}")
		files := flux.Files{"root/servers.yaml": servers, "root/chart.yaml": chartApp}
		revision := git.commit(ctx, files)
		Expect(cluster.Create(ctx, decodeManifest(git.folderApplicationYAML("root")))).To(Succeed())
		git.awaitApplied(ctx, "root", revision)

		// The chart's health stays Degraded here: the autoscaler has no metrics, and the Ingress no address.
		phase, message := git.awaitSync(ctx, "instance", "9.11.4")
		Expect(phase).To(Equal("Succeeded"), message)
		gitalyClaim := client.ObjectKey{Namespace: ns, Name: "repo-data-instance-gitaly-0"}
		eventually(ctx, func() error {
			return cluster.Get(ctx, gitalyClaim, &corev1.PersistentVolumeClaim{})
		}).Should(Succeed())
		monitor := monitorLosses(ctx, ns)

		By("importing its values")
		imported := runProgram(ctx, "PORTCULLIS", "import", "gitlab", "--values", writeValuesFile(chartValues),
			"--chart-version", "9.11.4", "--name", "instance", "--namespace", ns, "--charts", chartFolder)
		core := mergeYAML(string(imported), `spec: {chart: {valuesFrom: [{kind: ConfigMap, name: values}]}}`)

		By("handing over, commit 1: removing the finalizer and the automatic sync of the chart's Application")
		const detachPatch = `{metadata: {finalizers: null}, spec: {syncPolicy: {automated: null}}}`
		files["root/chart.yaml"] = mergeYAML(chartApp, detachPatch)
		git.awaitApplied(ctx, "root", git.commit(ctx, files))
		detached := git.application("instance")
		Expect(cluster.Get(ctx, client.ObjectKeyFromObject(detached), detached)).To(Succeed())
		Expect(detached.GetFinalizers()).NotTo(ContainElement(argoFinalizer))

		By("handing over, commit 2: deleting that Application, which leaves its resources")
		delete(files, "root/chart.yaml")
		git.awaitApplied(ctx, "root", git.commit(ctx, files))
		eventually(ctx, func() error {
			return cluster.Get(ctx, client.ObjectKeyFromObject(detached), git.application("instance"))
		}).Should(Satisfy(apierrors.IsNotFound))
		monitor.expectNothingLost(ctx)

		By("handing over, commit 3: adding the GitLabCore")
		labelResourcesForOperator(ctx, detached)
		files["gitlab/gitlab.yaml"] = core
		files["gitlab/values.yaml"] = valuesConfigMap(ns, configSourceLabel, valuesOf9)
		files["root/gitlab.yaml"] = git.folderApplicationYAML("gitlab")
		revision = git.commit(ctx, files)
		git.awaitApplied(ctx, "root", revision)
		git.awaitApplied(ctx, "gitlab", revision)
		uid := expectReadyAt(ctx, ns, "instance", "9.11.4").UID
		monitor.expectSameCoreAt(ctx, uid, "9.11.4")

		commitCore := func(manifest string) string {
			GinkgoHelper()
			files["gitlab/gitlab.yaml"] = manifest
			return git.commit(ctx, files)
		}

		By("refusing a bad value and a downgrade, although they come with Force=true")
		templates := podTemplates(ctx, ns)
		forced := mergeYAML(core, forceSyncPatch)
		badValue := mergeYAML(forced, `spec: {chart: {values: {gitlab: {webservice: {minReplicas: many}}}}}`)
		git.awaitRefused(ctx, "gitlab", commitCore(badValue), "minReplicas")
		downgrade := mergeYAML(forced, `spec: {version: {version: 9.11.3}}`)
		git.awaitRefused(ctx, "gitlab", commitCore(downgrade), "VersionDowngrade")
		Expect(podTemplates(ctx, ns)).To(BeComparableTo(templates))
		monitor.expectSameCoreAt(ctx, uid, "9.11.4")

		By("upgrading, together with the edit of the ConfigMap that this needs")
		core = mergeYAML(core, `spec: {version: {version: 10.3.0}}`)
		files["gitlab/values.yaml"] = valuesConfigMap(ns, configSourceLabel, valuesOf10)
		git.awaitApplied(ctx, "gitlab", commitCore(core))
		monitor.expectSameCoreAt(ctx, uid, "10.3.0")

		By("holding back a new value while the instance is suspended")
		git.awaitApplied(ctx, "gitlab", commitCore(mergeYAML(core, `spec: {suspend: true}`)))
		core = mergeYAML(core, `spec: {chart: {values: {global: {extraEnv: {AFTER_RESUME: "yes"}}}}}`)
		git.awaitApplied(ctx, "gitlab", commitCore(mergeYAML(core, `spec: {suspend: true}`)))
		eventually(ctx, func(g Gomega) {
			live := instance(ns)
			g.Expect(cluster.Get(ctx, client.ObjectKeyFromObject(live), live)).To(Succeed())
			g.Expect(live.Status.Conditions).To(containTrueCondition(v2alpha1.ConditionSuspended))
		}).Should(Succeed())
		Expect(fmt.Sprint(podTemplates(ctx, ns))).NotTo(ContainSubstring("AFTER_RESUME"))

		By("applying that value once it is resumed")
		git.awaitApplied(ctx, "gitlab", commitCore(core))
		monitor.expectSameCoreAt(ctx, uid, "10.3.0")
		Expect(fmt.Sprint(podTemplates(ctx, ns))).To(ContainSubstring("AFTER_RESUME"))
	}, NodeTimeout(30*time.Minute))
})

// readFluxFixtures returns the manifests for GitLab's servers and the values of chart 9, as the spec for Flux has them.
func readFluxFixtures(ns string) (servers, chartValues string) {
	GinkgoHelper()
	testdata := gitOps{namespace: ns}
	_, servers, _ = strings.Cut(testdata.manifest("gitlab-surroundings.yaml"), "---\n")

	release := decodeManifest(testdata.manifest("gitlab-helmrelease.yaml"))
	inlineValues, err := yaml.Marshal(values.At(release.Object, "spec", "values"))
	Expect(err).NotTo(HaveOccurred())
	return servers, mergeYAML(string(inlineValues), valuesOf9)
}

// labelResourcesForOperator replaces Argo CD's tracking annotation on an Application's resources by our labels.
func labelResourcesForOperator(ctx context.Context, app *unstructured.Unstructured) {
	GinkgoHelper()
	const relabel = `
metadata:
  annotations: {argocd.argoproj.io/tracking-id: null}
  labels:
    operator.gitlab.com/release-name: instance
    operator.gitlab.com/release-namespace: %q
    operator.gitlab.com/release-kind: gitlabcore`

	for _, entry := range values.MapsAt(app.Object, "status", "resources") {
		if entry["hook"] == true || entry["namespace"] == nil {
			continue
		}

		resource := &unstructured.Unstructured{}
		resource.SetGroupVersionKind(schema.GroupVersionKind{
			Group:   values.StringAt(entry, "group"),
			Version: values.StringAt(entry, "version"),
			Kind:    values.StringAt(entry, "kind"),
		})
		resource.SetNamespace(values.StringAt(entry, "namespace"))
		resource.SetName(values.StringAt(entry, "name"))

		labelPatch := mergePatch(toJSON(fmt.Sprintf(relabel, resource.GetNamespace())))
		Expect(cluster.Patch(ctx, resource, labelPatch)).To(Succeed())
	}
}
