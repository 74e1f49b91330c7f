//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/argocd"
	"github.com/portcullis-operator/portcullis/test/flux"
)

// startArgoCD starts Argo CD with the health script of the manual.
func startArgoCD(ctx context.Context) {
	GinkgoHelper()
	stop, err := argocd.Installation{
		Program: os.Getenv("ARGOCD"), Definitions: os.Getenv("ARGOCD_CRDS"), Kubeconfig: os.Getenv("KUBECONFIG"), Folder: GinkgoT().TempDir(),
	}.Start(ctx)
	Expect(err).NotTo(HaveOccurred())
	DeferCleanup(stop)
	patch, err := os.ReadFile("../../examples/install/argocd-health.yaml")
	Expect(err).NotTo(HaveOccurred())
	script, err := yaml.YAMLToJSON(patch)
	Expect(err).NotTo(HaveOccurred())
	settings := &corev1.ConfigMap{}
	settings.Namespace, settings.Name = argocd.Namespace, "argocd-cm"
	Expect(cluster.Patch(ctx, settings, client.RawPatch(types.MergePatchType, script))).To(Succeed())
}

// argoRepository is a repository whose Applications live in the namespace that they fill.
type argoRepository struct {
	*flux.Remote
	namespace string
}

func (r argoRepository) manifest(name, source string) string {
	return fmt.Sprintf(`{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: %s, namespace: %[2]s}, spec: {project: default, source: %[3]s,
  destination: {server: "https://kubernetes.default.svc", namespace: %[2]s},
  syncPolicy: {automated: {prune: true}, syncOptions: [ServerSideApply=true], retry: {limit: 2, backoff: {duration: 1s}}}}}`, name, r.namespace, source)
}

func (r argoRepository) folder(path string) string {
	return fmt.Sprintf("{repoURL: %q, targetRevision: main, path: %s}", r.URL, path)
}

func (r argoRepository) application(name string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "argoproj.io/v1alpha1", "kind": "Application", "metadata": map[string]any{"namespace": r.namespace, "name": name},
	}}
}

// syncs refreshes an Application and waits until it has synced a revision. It returns the phase and the message of the sync.
func (r argoRepository) syncs(ctx context.Context, name, revision string) (phase, message string) {
	GinkgoHelper()
	app := r.application(name)
	refresh := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"annotations":{"argocd.argoproj.io/refresh":"normal"}}}`))
	eventually(ctx, func() error { return cluster.Patch(ctx, app, refresh) }).Should(Succeed())
	eventually(ctx, func(g Gomega) {
		g.Expect(cluster.Get(ctx, client.ObjectKeyFromObject(app), app)).To(Succeed())
		g.Expect(values.StringAt(app.Object, "status", "operationState", "syncResult", "revision")).To(Equal(revision), "%v", app.Object["status"])
		g.Expect(app.Object).NotTo(HaveKey("operation"))
	}).Should(Succeed())
	return values.StringAt(app.Object, "status", "operationState", "phase"), values.StringAt(app.Object, "status", "operationState", "message")
}

// lands waits until an Application is synced and healthy at a revision.
func (r argoRepository) lands(ctx context.Context, name, revision string) {
	GinkgoHelper()
	phase, message := r.syncs(ctx, name, revision)
	Expect(phase).To(Equal("Succeeded"), message)
	app := r.application(name)
	eventually(ctx, func(g Gomega) {
		g.Expect(cluster.Get(ctx, client.ObjectKeyFromObject(app), app)).To(Succeed())
		g.Expect(values.At(app.Object, "status", "sync")).To(And(HaveKeyWithValue("status", "Synced"), HaveKeyWithValue("revision", revision)))
		g.Expect(values.StringAt(app.Object, "status", "health", "status")).To(Equal("Healthy"))
	}).Should(Succeed())
}

func (r argoRepository) fails(ctx context.Context, name, revision, cause string) {
	GinkgoHelper()
	phase, message := r.syncs(ctx, name, revision)
	Expect(phase).To(Equal("Failed"))
	Expect(message).To(ContainSubstring(cause))
}

// handOver labels the objects that an Application had for the operator, and removes Argo CD's mark from them.
func handOver(ctx context.Context, resources []map[string]any) {
	GinkgoHelper()
	for _, resource := range resources {
		if resource["hook"] == true || resource["namespace"] == nil {
			continue
		}
		text := func(key string) string { return values.StringAt(resource, key) }
		u := &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": strings.TrimPrefix(text("group")+"/"+text("version"), "/"), "kind": text("kind"),
			"metadata": map[string]any{"namespace": text("namespace"), "name": text("name")},
		}}
		Expect(cluster.Patch(ctx, u, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata": {"annotations": {"argocd.argoproj.io/tracking-id": null}, "labels": {
  "operator.gitlab.com/release-name": "instance", "operator.gitlab.com/release-namespace": %q, "operator.gitlab.com/release-kind": "gitlabcore"}}}`, text("namespace"))))).To(Succeed())
	}
}

var _ = Describe("A GitLab that only Git commits change, under Argo CD", Label("argocd"), func() {
	It("goes from an Application of chart 9.11.4 to a GitLabCore of 10.3.0, and keeps its route and its data", func(ctx context.Context) {
		if os.Getenv("PORTCULLIS") == "" || os.Getenv("ARGOCD") == "" {
			Skip("PORTCULLIS and ARGOCD name those programs (bash scripts/judge.sh journey)")
		}
		startArgoCD(ctx)
		server, err := flux.NewServer(cluster, GinkgoT().TempDir())
		Expect(err).NotTo(HaveOccurred())
		DeferCleanup(server.Close)
		folder, ns := chartsFrom9(), namespace(ctx)
		url, err := server.ServeCharts("gitlab", folder)
		Expect(err).NotTo(HaveOccurred())
		remote, err := server.NewRemote(ctx, "fleet")
		Expect(err).NotTo(HaveOccurred())
		serveWebhooks(ctx, folder, namespace(ctx))
		DeferCleanup(kill, managerWith([]string{"--webhook-port", "0", "--watch-namespaces", ns}, "HELM_CHARTS="+folder))
		git, testdata := argoRepository{remote, ns}, gitOps{namespace: ns}
		_, servers, _ := strings.Cut(testdata.manifest("gitlab-surroundings.yaml"), "---\n")
		files := flux.Files{"root/servers.yaml": servers}
		commit := func(file, text string) string {
			GinkgoHelper()
			if files[file] = text; text == "" {
				delete(files, file)
			}
			revision, err := git.Push(ctx, files)
			Expect(err).NotTo(HaveOccurred())
			return revision
		}

		By("installing the chart")
		release, err := values.Decode([]byte(testdata.manifest("gitlab-helmrelease.yaml")))
		Expect(err).NotTo(HaveOccurred())
		own, err := yaml.Marshal(values.At(release, "spec", "values"))
		Expect(err).NotTo(HaveOccurred())
		all := patched(string(own), valuesOf9)
		chart := patched(git.manifest("instance", fmt.Sprintf("{repoURL: %q, chart: gitlab, targetRevision: 9.11.4, helm: {values: %q}}", url, all)),
			`metadata: {finalizers: [resources-finalizer.argocd.argoproj.io]}`)
		revision := commit("root/chart.yaml", chart)
		root, err := values.Decode([]byte(git.manifest("root", git.folder("root"))))
		Expect(err).NotTo(HaveOccurred())
		Expect(cluster.Create(ctx, &unstructured.Unstructured{Object: root})).To(Succeed())
		git.lands(ctx, "root", revision)
		// Its health stays Degraded here: the autoscaler has no metrics, and the Ingress no address.
		phase, message := git.syncs(ctx, "instance", "9.11.4")
		Expect(phase).To(Equal("Succeeded"), message)
		eventually(ctx, func() error {
			return cluster.Get(ctx, client.ObjectKey{Namespace: ns, Name: "repo-data-instance-gitaly-0"}, &corev1.PersistentVolumeClaim{})
		}).Should(Succeed())
		lost, data := watchRoute(ctx, ns), storedData(ctx, ns)
		intact := func() {
			GinkgoHelper()
			Expect(route(ctx, ns)).To(Succeed())
			Expect(lost).NotTo(Receive())
			now := storedData(ctx, ns)
			for key, digest := range data {
				Expect(now).To(HaveKeyWithValue(key, digest))
			}
			maps.Copy(data, now)
		}

		By("importing it")
		file := filepath.Join(GinkgoT().TempDir(), "values.yaml")
		Expect(os.WriteFile(file, []byte(all), 0o600)).To(Succeed())
		core := string(output(ctx, "PORTCULLIS", "import", "gitlab", "--values", file, "--chart-version", "9.11.4", "--name", "instance", "--namespace", ns, "--charts", folder))
		core = patched(core, `spec: {chart: {valuesFrom: [{kind: ConfigMap, name: values}]}}`)

		By("handing it over in three commits")
		git.lands(ctx, "root", commit("root/chart.yaml", patched(chart, `{metadata: {finalizers: null}, spec: {syncPolicy: {automated: null}}}`)))
		app := git.application("instance")
		Expect(cluster.Get(ctx, client.ObjectKeyFromObject(app), app)).To(Succeed())
		Expect(app.GetFinalizers()).NotTo(ContainElement("resources-finalizer.argocd.argoproj.io"))
		git.lands(ctx, "root", commit("root/chart.yaml", ""))
		eventually(ctx, func() error { return cluster.Get(ctx, client.ObjectKeyFromObject(app), git.application("instance")) }).Should(Satisfy(apierrors.IsNotFound))
		intact()
		handOver(ctx, values.MapsAt(app.Object, "status", "resources"))
		files["gitlab/gitlab.yaml"], files["gitlab/values.yaml"] = core, valuesConfigMap(ns, configSource, valuesOf9)
		revision = commit("root/gitlab.yaml", git.manifest("gitlab", git.folder("gitlab")))
		git.lands(ctx, "root", revision)
		git.lands(ctx, "gitlab", revision)
		uid := readyNow(ctx, ns, "instance", "9.11.4").UID
		runs := func(version string) {
			GinkgoHelper()
			live := readyNow(ctx, ns, "instance", version)
			Expect(live.UID).To(Equal(uid))
			Expect(live.DeletionTimestamp).To(BeNil())
			intact()
		}
		runs("9.11.4")

		By("refusing a bad value and a downgrade, although they come with Force=true")
		const gitlab = "gitlab/gitlab.yaml"
		templates := podTemplates(ctx, ns)
		forced := patched(core, `metadata: {annotations: {argocd.argoproj.io/sync-options: "Force=true,ServerSideApply=false"}}`)
		git.fails(ctx, "gitlab", commit(gitlab, patched(forced, `spec: {chart: {values: {gitlab: {webservice: {minReplicas: many}}}}}`)), "minReplicas")
		git.fails(ctx, "gitlab", commit(gitlab, patched(forced, `spec: {version: {version: 9.11.3}}`)), "VersionDowngrade")
		Expect(podTemplates(ctx, ns)).To(BeComparableTo(templates))
		runs("9.11.4")

		By("upgrading, together with the edit of the ConfigMap that this needs")
		core = patched(core, `spec: {version: {version: 10.3.0}}`)
		files["gitlab/values.yaml"] = valuesConfigMap(ns, configSource, valuesOf10)
		git.lands(ctx, "gitlab", commit(gitlab, core))
		runs("10.3.0")

		By("suspending it, and committing more")
		git.lands(ctx, "gitlab", commit(gitlab, patched(core, `spec: {suspend: true}`)))
		core = patched(core, `spec: {chart: {values: {global: {extraEnv: {AFTER_RESUME: "yes"}}}}}`)
		git.lands(ctx, "gitlab", commit(gitlab, patched(core, `spec: {suspend: true}`)))
		eventually(ctx, func(g Gomega) {
			live := instance(ns)
			g.Expect(cluster.Get(ctx, client.ObjectKeyFromObject(live), live)).To(Succeed())
			g.Expect(apimeta.IsStatusConditionTrue(live.Status.Conditions, v2alpha1.ConditionSuspended)).To(BeTrue())
		}).Should(Succeed())
		Expect(fmt.Sprint(podTemplates(ctx, ns))).NotTo(ContainSubstring("AFTER_RESUME"))

		By("resuming it")
		git.lands(ctx, "gitlab", commit(gitlab, core))
		runs("10.3.0")
		Expect(fmt.Sprint(podTemplates(ctx, ns))).To(ContainSubstring("AFTER_RESUME"))
	}, NodeTimeout(30*time.Minute))
})
