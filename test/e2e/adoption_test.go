//go:build e2e

package e2e

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
	"github.com/portcullis-operator/portcullis/webhooks"
)

// journey is the charts that an instance goes through, and the values that Helm installs the first one with.
type journey struct {
	folder, lower, values string
	versions              []string
}

func chosenJourney() journey {
	if folder := os.Getenv("PUBLISHED_CHARTS"); folder != "" {
		needsArchive(folder, "9.7.1")
		// The chart's own PostgreSQL, Redis, MinIO and registry stay on, as in an installation by GitLab's quick start.
		return journey{folder: folder, lower: "9.6.2", versions: []string{"9.7.1", "9.8.2", "9.9.3", "9.10.0"}, values: `
installCertmanager: false
nginx-ingress: {enabled: false}
gitlab-runner: {install: false}
prometheus: {install: false}
global:
  hosts: {domain: example.com}
  ingress: {configureCertmanager: false, tls: {secretName: tls}}
  extraEnv: {FROM_HELM: "yes"}
`}
	}
	return journey{folder: os.Getenv("HELM_CHARTS"), lower: "10.2.1", versions: []string{"10.3.0", "10.4.1", "10.5.0"}, values: `
installCertmanager: false
gitlab-runner: {install: false}
prometheus: {install: false}
registry: {enabled: false}
global:
  hosts: {domain: example.com}
  gatewayApi: {enabled: false, installEnvoy: false, configureCertmanager: false}
  psql: {host: postgresql, password: {secret: postgresql, key: password}}
  redis: {host: redis, auth: {secret: redis, key: password}}
  appConfig: {object_store: {enabled: true, connection: {secret: storage, key: connection}}}
  extraEnv: {FROM_HELM: "yes"}
`}
}

// needsArchive skips a spec whose chart is not among the published ones of a folder.
func needsArchive(folder, version string) {
	if _, err := os.Stat(filepath.Join(folder, "gitlab-"+version+".tgz")); err != nil {
		Skip("PUBLISHED_CHARTS has no chart " + version)
	}
}

// output runs the program that an environment variable names.
func output(ctx context.Context, variable string, args ...string) []byte {
	GinkgoHelper()
	cmd := exec.CommandContext(ctx, os.Getenv(variable), args...)
	cmd.Stderr = GinkgoWriter
	out, err := cmd.Output()
	Expect(err).NotTo(HaveOccurred(), "%s %v: %s", variable, args, out)
	return out
}

// serveWebhooks runs the webhooks in a process of their own until the spec ends.
func serveWebhooks(ctx context.Context, folder, ns string) {
	GinkgoHelper()
	listens := port(freeAddress())
	mutating, validating := webhooks.Configurations(webhooks.Target{URL: "https://localhost:" + listens}, kinds.Checked()...)
	for _, o := range []client.Object{mutating, validating} {
		Expect(cluster.Create(ctx, o)).To(Succeed())
		DeferCleanup(func(ctx context.Context) error { return cluster.Delete(ctx, o) })
	}
	DeferCleanup(kill, managerWith([]string{
		"--controllers=false", "--namespace", ns, "--webhook-host", "127.0.0.1", "--webhook-port", listens, "--webhook-dns-names", "localhost",
	}, "HELM_CHARTS="+folder))
}

// eventually is for whatever waits on another process.
func eventually(ctx context.Context, poll any) AsyncAssertion {
	return Eventually(poll).WithContext(ctx).WithTimeout(10 * time.Minute).WithPolling(500 * time.Millisecond)
}

// answer returns the verdict on a write. It tries again while the webhook is starting or too busy, and never after a refusal.
func answer(ctx context.Context, write func() error) (err error) {
	GinkgoHelper()
	eventually(ctx, func() error { err = write(); return err }).Should(Or(Succeed(), Satisfy(apierrors.IsInvalid), Satisfy(apierrors.IsForbidden)))
	return err
}

func patchSpec(ctx context.Context, ns, spec string, options ...client.PatchOption) error {
	GinkgoHelper()
	return answer(ctx, func() error {
		return cluster.Patch(ctx, instance(ns), client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`)), options...)
	})
}

// reports waits for a condition of the current generation.
func reports(ctx context.Context, ns, conditionType, reason string) *v2alpha1.GitLabCore {
	GinkgoHelper()
	var core *v2alpha1.GitLabCore
	eventually(ctx, func(g Gomega) {
		core = &v2alpha1.GitLabCore{}
		g.Expect(cluster.Get(ctx, client.ObjectKey{Namespace: ns, Name: "instance"}, core)).To(Succeed())
		g.Expect(core.Status.Conditions).To(ContainElement(And(
			HaveField("Type", conditionType), HaveField("Reason", reason), HaveField("ObservedGeneration", core.Generation))))
	}).Should(Succeed())
	return core
}

// secretDigests identifies the value of every key of every Secret but the records of Helm and of the operator.
func secretDigests(ctx context.Context, ns string) map[string]string {
	GinkgoHelper()
	var list corev1.SecretList
	Expect(cluster.List(ctx, &list, client.InNamespace(ns))).To(Succeed())
	out := map[string]string{}
	for _, s := range list.Items {
		for key, value := range s.Data {
			if s.Labels["owner"] != "helm" && s.Labels["operator.gitlab.com/record-of"] == "" {
				out[s.Name+"/"+key] = fmt.Sprintf("%x", sha256.Sum256(value))
			}
		}
	}
	return out
}

// podTemplates has the pod template of each workload, by name and UID: while they are equal, nothing restarts.
func podTemplates(ctx context.Context, ns string) map[string]corev1.PodTemplateSpec {
	GinkgoHelper()
	var deployments appsv1.DeploymentList
	var sets appsv1.StatefulSetList
	Expect(cluster.List(ctx, &deployments, client.InNamespace(ns))).To(Succeed())
	Expect(cluster.List(ctx, &sets, client.InNamespace(ns))).To(Succeed())
	out := map[string]corev1.PodTemplateSpec{}
	for _, d := range deployments.Items {
		// The stand-in's toolbox has the checksum of a generated token, which changes with any second render, also Helm's.
		delete(d.Spec.Template.Annotations, "checksum/token")
		out[d.Name+" "+string(d.UID)] = d.Spec.Template
	}
	for _, s := range sets.Items {
		out[s.Name+" "+string(s.UID)] = s.Spec.Template
	}
	Expect(out).NotTo(BeEmpty())
	return out
}

var _ = Describe("An instance that Helm installed", func() {
	It("is imported, adopted, upgraded across a restore, suspended, orphaned and re-created", func(ctx context.Context) {
		if os.Getenv("HELM") == "" || os.Getenv("PORTCULLIS") == "" {
			Skip("HELM and PORTCULLIS name these two commands (task test:e2e)")
		}
		j, ns, file := chosenJourney(), namespace(ctx), filepath.Join(GinkgoT().TempDir(), "values.yaml")
		first, last := j.versions[0], j.versions[len(j.versions)-1]
		serveWebhooks(ctx, j.folder, namespace(ctx))
		start := func() *exec.Cmd {
			return managerWith([]string{"--webhook-port", "0", "--watch-namespaces", ns}, "HELM_CHARTS="+j.folder)
		}
		process := start()
		DeferCleanup(func() { _ = process.Process.Kill(); _ = process.Wait() })
		settled := func() *v2alpha1.GitLabCore {
			return reports(ctx, ns, v2alpha1.ConditionReady, v2alpha1.ReasonReconcileSucceeded)
		}
		downgrade := MatchError(And(ContainSubstring("cannot downgrade GitLab"), ContainSubstring("explain VersionDowngrade")))
		refusesUpdate := func(to string) {
			GinkgoHelper()
			Expect(patchSpec(ctx, ns, `{"version":{"version":"`+to+`"}}`, client.DryRunAll)).Should(downgrade)
		}
		create := func(spec v2alpha1.GitLabCoreSpec, at string, options ...client.CreateOption) Assertion {
			core := instance(ns)
			core.Spec = *spec.DeepCopy()
			core.Spec.Version.Version = at
			return Expect(answer(ctx, func() error { return cluster.Create(ctx, core.DeepCopy(), options...) }))
		}

		By("helm install " + first)
		Expect(os.WriteFile(file, []byte(j.values), 0o600)).To(Succeed())
		output(ctx, "HELM", "install", "instance", filepath.Join(j.folder, "gitlab-"+first+".tgz"), "-n", ns, "-f", file)
		// No container runs here, so this stands for what the chart's Job generates.
		Expect(cluster.Create(ctx, &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "instance-gitlab-initial-root-password"}, StringData: map[string]string{"password": "from-the-job"},
		})).To(Succeed())
		serverSecrets(ctx, ns)
		secrets, templates := secretDigests(ctx, ns), podTemplates(ctx, ns)

		By("importing and adopting it")
		Expect(os.WriteFile(file, output(ctx, "HELM", "get", "values", "instance", "-n", ns), 0o600)).To(Succeed())
		imported := &v2alpha1.GitLabCore{}
		Expect(yaml.UnmarshalStrict(output(ctx, "PORTCULLIS", "import", "gitlab", "--values", file, "--chart-version", first,
			"--name", "instance", "--namespace", ns, "--charts", j.folder), imported)).To(Succeed())
		create(imported.Spec, j.lower, client.DryRunAll).Should(downgrade)
		create(imported.Spec, first).Should(Succeed())
		Expect(settled().Status.Version).To(Equal(first))
		Expect(podTemplates(ctx, ns)).To(BeComparableTo(templates))
		reports(ctx, ns, v2alpha1.ConditionAdopted, v2alpha1.ReasonHelmRecordRemains)
		Expect(cluster.DeleteAllOf(ctx, &corev1.Secret{}, client.InNamespace(ns), client.MatchingLabels{"owner": "helm", "name": "instance"})).To(Succeed())
		refusesUpdate(j.lower)

		By("starting the upgrade, with a migrations image that cannot be pulled")
		seen := watchJobs(ctx, ns)
		Expect(patchSpec(ctx, ns, `{"version":{"version":"`+last+`"},"chart":{"values":{"global":{"extraEnv":null},
			"gitlab":{"migrations":{"podAnnotations":{"portcullis.dev/simulate":"image"}}}}}}`)).Should(Succeed())
		reports(ctx, ns, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightFailed)
		Expect(podTemplates(ctx, ns)).To(BeComparableTo(templates))
		Expect(patchSpec(ctx, ns, `{"version":{"version":"`+first+`"}}`, client.DryRunAll)).To(Succeed())
		Expect(patchSpec(ctx, ns, `{"upgrade":{"skipPreflight":true}}`)).To(Succeed())
		core := reports(ctx, ns, v2alpha1.ConditionProgressing, string(v2alpha1.UpgradePreMigrations))
		Expect(fmt.Sprint(podTemplates(ctx, ns))).NotTo(ContainSubstring("FROM_HELM"))
		refusesUpdate(first)

		By("restoring a backup of the first hop")
		kill(process)
		Expect(world.Restore(ctx, cluster, ns, append(core.Status.RenderedKinds, "v1/Secret", "apps.gitlab.com/v2alpha1/GitLabCore"),
			func(u *unstructured.Unstructured) bool { return u.GetKind() != v2alpha1.KindGitLabCore })).To(Succeed())
		create(core.Spec, first, client.DryRunAll).Should(downgrade)
		create(core.Spec, last).Should(Succeed())
		process = start()
		Expect(reports(ctx, ns, v2alpha1.ConditionProgressing, string(v2alpha1.UpgradePreMigrations)).Status.Upgrade.Version).To(Equal(j.versions[1]))

		By("fixing the values, so that the upgrade goes on")
		Expect(patchSpec(ctx, ns, `{"chart":{"values":{"gitlab":{"migrations":{"podAnnotations":null}}}}}`)).Should(Succeed())
		for _, hop := range j.versions[1:] {
			for _, step := range minorSteps {
				eventually(ctx, seen.all).Should(ContainElement(fmt.Sprintf("%s %s", hop, step)))
			}
		}
		core = settled()
		Expect(core.Status.Version).To(Equal(last))
		reports(ctx, ns, v2alpha1.ConditionAdopted, v2alpha1.ReasonHelmRecordRemoved)

		By("suspending it and scaling webservice to zero")
		Expect(patchSpec(ctx, ns, `{"suspend":true}`)).Should(Succeed())
		reports(ctx, ns, v2alpha1.ConditionSuspended, v2alpha1.ReasonSuspended)
		webservice := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "instance-webservice-default"}}
		Expect(cluster.Patch(ctx, webservice, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"replicas":0}}`)))).To(Succeed())
		Expect(webservice.Spec.Paused).To(BeFalse())
		Expect(reports(ctx, ns, v2alpha1.ConditionAvailable, v2alpha1.ReasonScaledToZero).Status.Phase).To(Equal(v2alpha1.PhasePreparing))
		Expect(cluster.Patch(ctx, webservice, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"replicas":2}}`)))).To(Succeed())

		By("orphaning and re-creating it")
		templates = podTemplates(ctx, ns)
		Expect(cluster.Delete(ctx, instance(ns), client.PropagationPolicy(metav1.DeletePropagationOrphan))).To(Succeed())
		awaitGone(ctx, instance(ns))
		create(core.Spec, j.versions[len(j.versions)-2], client.DryRunAll).Should(downgrade)
		create(core.Spec, last).Should(Succeed())
		Expect(settled().Status.Version).To(Equal(last))
		Expect(podTemplates(ctx, ns)).To(BeComparableTo(templates))
		after := secretDigests(ctx, ns)
		for key, digest := range secrets {
			Expect(after).To(HaveKeyWithValue(key, digest))
		}
	}, NodeTimeout(30*time.Minute))
})

var _ = Describe("The first GitLabCore of the README", func() {
	It("reaches Ready", func(ctx context.Context) {
		example, err := os.ReadFile("../../examples/gitlab.yaml") // The README links to it.
		Expect(err).NotTo(HaveOccurred())
		found := regexp.MustCompile(`(?m)^kind: GitLabCore\n(?:(?:metadata|spec| ).*\n)+`).Find(example)
		Expect(found).NotTo(BeEmpty())
		j, core := chosenJourney(), &v2alpha1.GitLabCore{}
		Expect(yaml.UnmarshalStrict(found, core)).To(Succeed())
		core.Namespace, core.Name = namespace(ctx), "instance"
		core.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: j.versions[len(j.versions)-1]}
		DeferCleanup(kill, managerWith([]string{"--webhook-port", "0", "--watch-namespaces", core.Namespace}, "HELM_CHARTS="+j.folder))
		Expect(cluster.Create(ctx, core)).To(Succeed())
		Expect(ready(ctx, core.Namespace).Status.Phase).To(Equal(v2alpha1.PhaseRunning))
	}, NodeTimeout(6*time.Minute))
})
