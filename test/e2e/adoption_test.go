//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

var _ = Describe("An instance that Helm installed", func() {
	It("is adopted, upgraded across a restore, suspended, orphaned and re-created", func(ctx context.Context) {
		skipUnlessSet("HELM", "PORTCULLIS")
		path := chooseUpgradePath()
		ns := namespace(ctx)
		serveWebhooks(ctx, path.chartFolder, namespace(ctx))
		operator := managerWith(controllerFlags(ns), "HELM_CHARTS="+path.chartFolder)
		DeferCleanup(func() { killIfRunning(operator) })

		By("installing chart " + path.start + " with Helm")
		installWithHelm(ctx, ns, path)
		secrets := secretDigests(ctx, ns)
		templates := podTemplates(ctx, ns)

		By("refusing to adopt it at a lower version")
		imported := importHelmRelease(ctx, ns, path)
		Expect(createCore(ctx, copyAt(imported, ns, path.belowStart), client.DryRunAll)).To(beRefusedAsDowngrade())

		By("adopting it without a restart")
		Expect(createCore(ctx, copyAt(imported, ns, path.start))).To(Succeed())
		Expect(awaitReconciled(ctx, ns).Status.Version).To(Equal(path.start))
		Expect(podTemplates(ctx, ns)).To(BeComparableTo(templates))
		awaitCondition(ctx, ns, v2alpha1.ConditionAdopted, v2alpha1.ReasonHelmRecordRemoved)

		By("leaving Helm nothing to uninstall, and the old values to read")
		runProgram(ctx, "HELM", "uninstall", "instance", "-n", ns, "--ignore-not-found")
		Expect(podTemplates(ctx, ns)).To(BeComparableTo(templates))
		oldValues := runProgram(ctx, "HELM", "get", "values", "instance", "-n", ns, "--revision", "1")
		Expect(string(oldValues)).To(ContainSubstring("FROM_HELM"))

		By("refusing a downgrade without Helm's record")
		Expect(dryRunVersion(ctx, ns, path.belowStart)).To(beRefusedAsDowngrade())

		By("failing the preflight of an upgrade, which restarts nothing and still allows the old version")
		upgradeJobs := watchJobs(ctx, ns)
		Expect(patchSpec(ctx, ns, toJSON(fmt.Sprintf(upgradeWithUnpullableMigrations, path.target())))).To(Succeed())
		awaitCondition(ctx, ns, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightFailed)
		Expect(podTemplates(ctx, ns)).To(BeComparableTo(templates))
		Expect(dryRunVersion(ctx, ns, path.start)).To(Succeed())

		By("skipping the preflight, after which the old version is refused")
		Expect(patchSpec(ctx, ns, `{"upgrade":{"skipPreflight":true}}`)).To(Succeed())
		core := awaitCondition(ctx, ns, v2alpha1.ConditionProgressing, string(v2alpha1.UpgradePreMigrations))
		Expect(fmt.Sprint(podTemplates(ctx, ns))).NotTo(ContainSubstring("FROM_HELM"))
		Expect(dryRunVersion(ctx, ns, path.start)).To(beRefusedAsDowngrade())

		By("resuming the first hop after the namespace is restored from a backup")
		kill(operator)
		restoreAllButCore(ctx, core)
		Expect(createCore(ctx, copyAt(core, ns, path.start), client.DryRunAll)).To(beRefusedAsDowngrade())
		Expect(createCore(ctx, copyAt(core, ns, path.target()))).To(Succeed())
		operator = managerWith(controllerFlags(ns), "HELM_CHARTS="+path.chartFolder)
		core = awaitCondition(ctx, ns, v2alpha1.ConditionProgressing, string(v2alpha1.UpgradePreMigrations))
		Expect(core.Status.Upgrade.Version).To(Equal(path.hops[0]))

		By("running the Jobs of every hop once the migrations image can be pulled")
		const pullableMigrations = `{"chart":{"values":{"gitlab":{"migrations":{"podAnnotations":null}}}}}`
		Expect(patchSpec(ctx, ns, pullableMigrations)).To(Succeed())
		for _, hop := range path.hops {
			for _, step := range minorSteps {
				eventually(ctx, upgradeJobs.all).Should(ContainElement(fmt.Sprintf("%s %s", hop, step)))
			}
		}
		core = awaitReconciled(ctx, ns)
		Expect(core.Status.Version).To(Equal(path.target()))

		By("reporting a webservice that is scaled to zero while the instance is suspended")
		Expect(patchSpec(ctx, ns, `{"suspend":true}`)).To(Succeed())
		awaitCondition(ctx, ns, v2alpha1.ConditionSuspended, v2alpha1.ReasonSuspended)
		webservice := scaleWebservice(ctx, ns, 0)
		Expect(webservice.Spec.Paused).To(BeFalse(), "the upgrade left webservice paused")
		scaledDown := awaitCondition(ctx, ns, v2alpha1.ConditionAvailable, v2alpha1.ReasonScaledToZero)
		Expect(scaledDown.Status.Phase).To(Equal(v2alpha1.PhasePreparing))
		scaleWebservice(ctx, ns, 2)

		By("orphaning it, and refusing to re-create it at the previous hop")
		templates = podTemplates(ctx, ns)
		orphan := client.PropagationPolicy(metav1.DeletePropagationOrphan)
		Expect(cluster.Delete(ctx, instance(ns), orphan)).To(Succeed())
		awaitGone(ctx, instance(ns))
		previousHop := path.hops[len(path.hops)-2]
		Expect(createCore(ctx, copyAt(core, ns, previousHop), client.DryRunAll)).To(beRefusedAsDowngrade())

		By("re-creating it without a restart, and with the Secrets that it had under Helm")
		Expect(createCore(ctx, copyAt(core, ns, path.target()))).To(Succeed())
		Expect(awaitReconciled(ctx, ns).Status.Version).To(Equal(path.target()))
		Expect(podTemplates(ctx, ns)).To(BeComparableTo(templates))
		expectEntriesKept(secrets, secretDigests(ctx, ns))
	}, NodeTimeout(30*time.Minute))
})

// upgradeWithUnpullableMigrations is a patch of the spec. It also removes the variable FROM_HELM, which Helm had set.
const upgradeWithUnpullableMigrations = `
version: {version: %q}
chart:
  values:
    global: {extraEnv: null}
    gitlab: {migrations: {podAnnotations: {portcullis.dev/simulate: image}}}`

// upgradePath has the chart versions that an instance goes through.
type upgradePath struct {
	chartFolder string
	belowStart  string
	start       string
	hops        []string
	helmValues  string // Helm installs the start version with these.
}

func (p upgradePath) target() string { return p.hops[len(p.hops)-1] }

// chooseUpgradePath returns a path through the published charts if PUBLISHED_CHARTS is set, or else the stand-ins.
func chooseUpgradePath() upgradePath {
	if folder := os.Getenv("PUBLISHED_CHARTS"); folder != "" {
		skipWithoutChart(folder, "9.7.1")
		// The chart's own PostgreSQL, Redis, MinIO and registry stay on, as in GitLab's quick start.
		return upgradePath{
			chartFolder: folder,
			belowStart:  "9.6.2",
			start:       "9.7.1",
			hops:        []string{"9.8.2", "9.9.3", "9.10.0"},
			helmValues: `
installCertmanager: false
nginx-ingress: {enabled: false}
gitlab-runner: {install: false}
prometheus: {install: false}
global:
  hosts: {domain: example.com}
  ingress: {configureCertmanager: false, tls: {secretName: tls}}
  extraEnv: {FROM_HELM: "yes"}
`,
		}
	}

	return upgradePath{
		chartFolder: os.Getenv("HELM_CHARTS"),
		belowStart:  "10.2.1",
		start:       "10.3.0",
		hops:        []string{"10.4.1", "10.5.0"},
		helmValues: `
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
`,
	}
}

// installWithHelm installs the start of a path as the release "instance", with the Secrets that it needs.
func installWithHelm(ctx context.Context, ns string, path upgradePath) {
	GinkgoHelper()
	archive := filepath.Join(path.chartFolder, "gitlab-"+path.start+".tgz")
	runProgram(ctx, "HELM", "install", "instance", archive, "-n", ns, "-f", writeValuesFile(path.helmValues))

	// No container runs here, so this stands for what the chart's Job generates.
	rootPassword := &corev1.Secret{
		Namespace: ns, Name: "instance-gitlab-initial-root-password",
		StringData: map[string]string{"password": "from-the-job"},
	}
	Expect(cluster.Create(ctx, rootPassword)).To(Succeed())
	serverSecrets(ctx, ns)
}

// importHelmRelease returns the GitLabCore that portcullis import makes of the release's values.
func importHelmRelease(ctx context.Context, ns string, path upgradePath) *v2alpha1.GitLabCore {
	GinkgoHelper()
	helmValues := runProgram(ctx, "HELM", "get", "values", "instance", "-n", ns)
	manifest := runProgram(ctx, "PORTCULLIS", "import", "gitlab", "--values", writeValuesFile(string(helmValues)),
		"--chart-version", path.start, "--name", "instance", "--namespace", ns, "--charts", path.chartFolder)

	core := &v2alpha1.GitLabCore{}
	Expect(yaml.UnmarshalStrict(manifest, core)).To(Succeed())
	return core
}

// writeValuesFile writes a temporary values.yaml, and returns its path.
func writeValuesFile(text string) string {
	GinkgoHelper()
	file := filepath.Join(GinkgoT().TempDir(), "values.yaml")
	Expect(os.WriteFile(file, []byte(text), 0o600)).To(Succeed())
	return file
}

// copyAt returns a new GitLabCore with the spec of another, at a chart version.
func copyAt(original *v2alpha1.GitLabCore, ns, version string) *v2alpha1.GitLabCore {
	core := instance(ns)
	core.Spec = *original.Spec.DeepCopy()
	core.Spec.Version.Version = version
	return core
}

// dryRunVersion returns the webhook's refusal of a change to a chart version, if any.
func dryRunVersion(ctx context.Context, ns, version string) error {
	GinkgoHelper()
	return patchSpec(ctx, ns, `{"version":{"version":"`+version+`"}}`, client.DryRunAll)
}

// beRefusedAsDowngrade matches the webhook's refusal of a lower version.
func beRefusedAsDowngrade() OmegaMatcher {
	return MatchError(And(ContainSubstring("cannot downgrade GitLab"), ContainSubstring("explain VersionDowngrade")))
}

// restoreAllButCore deletes an instance, and restores its objects as a backup tool would, except for the GitLabCore.
func restoreAllButCore(ctx context.Context, core *v2alpha1.GitLabCore) {
	GinkgoHelper()
	backedUp := slices.Concat(core.Status.RenderedKinds, []string{"v1/Secret", "apps.gitlab.com/v2alpha1/GitLabCore"})
	isRestored := func(u *unstructured.Unstructured) bool { return u.GetKind() != v2alpha1.KindGitLabCore }
	Expect(world.Restore(ctx, cluster, core.Namespace, backedUp, isRestored)).To(Succeed())
}

// scaleWebservice sets the replicas of webservice, and returns its Deployment.
func scaleWebservice(ctx context.Context, ns string, replicas int) *appsv1.Deployment {
	GinkgoHelper()
	webservice := &appsv1.Deployment{Namespace: ns, Name: "instance-webservice-default"}
	Expect(cluster.Patch(ctx, webservice, mergePatch(fmt.Sprintf(`{"spec":{"replicas":%d}}`, replicas)))).To(Succeed())
	return webservice
}
