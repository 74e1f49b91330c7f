//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/manual"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/flux"
)

const (
	getSuspend = "kubectl -n gitlab get gitlabcore gitlab -o jsonpath={.spec.suspend}"
	getVolume  = "kubectl -n gitlab get pvc CLAIM -o jsonpath={.spec.volumeName}"
	getSize    = "kubectl -n gitlab get statefulset gitlab-gitaly -o jsonpath={.spec.volumeClaimTemplates..storage}"
)

// createPrerequisites creates the Secrets that examples/gitlab.yaml names, and lets volumes grow.
const createPrerequisites = `
for name in postgresql redis smtp tls; do
  kubectl -n gitlab create secret generic gitlab-$name --from-literal=password=for-a-test
done
kubectl -n gitlab create secret generic gitlab-object-storage \
  --from-literal=connection='provider: AWS' --from-literal=s3cfg='[default]'
kubectl patch storageclass simulated -p '{"allowVolumeExpansion":true}'`

// Each procedure must work as it is printed, even if Flux applies the GitLabCore again in the middle of it.
var _ = Describe("The manual's procedures, for a GitLabCore that Flux owns,", Label("flux"), func() {
	It("restore data, enlarge and save a volume, and restore the namespace", func(ctx context.Context) {
		admin := newAdministrator(ctx)
		admin.commitCore(ctx)
		admin.awaitReadyReason(ctx, v2alpha1.ReasonReconcileSucceeded)
		originalVolume := admin.run(ctx, getVolume)
		Expect(originalVolume).NotTo(BeEmpty(), "Gitaly's claim has no volume")

		By("losing a suspension that kubectl's own field manager has written")
		admin.run(ctx, `kubectl -n gitlab patch gitlabcore gitlab --type merge -p '{"spec":{"suspend":true}}'`)
		admin.commitCore(ctx)
		Expect(admin.run(ctx, getSuspend)).To(BeEmpty())
		admin.awaitReadyReason(ctx, v2alpha1.ReasonReconcileSucceeded)

		By("restoring data")
		steps := procedure("backup.md", "Restore data at the same version")
		suspend := steps[1]
		restoreAndResume := []string{steps[3], steps[4], steps[6]} // The other steps are for KEDA.
		admin.run(ctx, suspend)
		admin.commitCore(ctx)
		Expect(admin.run(ctx, getSuspend)).To(Equal("true"), "Flux ended the suspension")
		admin.run(ctx, restoreAndResume...)
		admin.awaitReadyReason(ctx, v2alpha1.ReasonReconcileSucceeded)

		By("enlarging the volume, with a commit in place of the step that edits the GitLabCore")
		steps = procedure("operate.md", "Enlarge Gitaly's volumes")
		beforeEdit, afterEdit := steps[:3], steps[4]
		admin.run(ctx, beforeEdit...)
		admin.editValues("gitlab: {gitaly: {persistence: {size: 100Gi}}}")
		admin.commitCore(ctx)
		Expect(admin.run(ctx, getSuspend)).To(Equal("true"), "Flux ended the suspension")
		admin.run(ctx, afterEdit)
		admin.awaitReadyReason(ctx, v2alpha1.ReasonReconcileSucceeded)
		Expect(admin.run(ctx, getSize)).To(Equal("100Gi"))

		By("saving the volume of a deleted claim, while an edit would restart Gitaly")
		admin.run(ctx, "kubectl -n gitlab delete pvc CLAIM --wait=false")
		admin.awaitReadyReason(ctx, v2alpha1.ReasonClaimTerminating)
		admin.editValues("gitlab: {gitaly: {resources: {requests: {memory: 300Mi}}}}")
		admin.commitCore(ctx)
		admin.awaitReadyReason(ctx, v2alpha1.ReasonClaimTerminating)
		admin.run(ctx, procedure("backup.md", "Save the volume of a deleted claim")...)
		admin.awaitReadyReason(ctx, v2alpha1.ReasonReconcileSucceeded)
		Expect(admin.run(ctx, getVolume)).To(Equal(originalVolume))

		By("restoring the namespace")
		admin.run(ctx, procedure("backup.md", "Back up an instance")...)
		admin.run(ctx, "kubectl delete namespace gitlab --timeout=10m")
		admin.run(ctx, procedure("backup.md", "Restore a namespace")...)
		admin.awaitReadyReason(ctx, v2alpha1.ReasonReconcileSucceeded)
		Expect(admin.run(ctx, getVolume)).To(Equal(originalVolume))
	}, NodeTimeout(30*time.Minute))
})

// procedure returns the shell blocks under a heading of a page in docs/gitlab.
func procedure(page, heading string) []string {
	GinkgoHelper()
	scripts := manual.Procedures(GinkgoTB(), "../../docs/gitlab/"+page)[heading]
	Expect(scripts).NotTo(BeEmpty(), "%s has no commands under %q", page, heading)
	return scripts
}

// administrator has a shell, and a Git repository with the GitLabCore "gitlab".
type administrator struct {
	namespace string
	dir       string
	git       gitOps
	coreYAML  string
	commits   int
}

// newAdministrator prepares a namespace, the operator and Flux for examples/gitlab.yaml.
func newAdministrator(ctx context.Context) *administrator {
	GinkgoHelper()
	server := startGitServerForFlux()
	chartFolder := chartsFrom9()
	operatorNamespace := namespace(ctx)
	admin := &administrator{namespace: operatorNamespace + "-gitlab", dir: GinkgoT().TempDir()}

	createNamespace := manual.Script(GinkgoTB(), "../../docs/gitlab/run.md", "kubectl create namespace gitlab")
	admin.run(ctx, createNamespace, createPrerequisites)
	serveWebhooks(ctx, chartFolder, operatorNamespace)
	runControllers(chartFolder, admin.namespace)
	DeferCleanup(func(ctx context.Context) {
		admin.run(ctx, "kubectl delete namespace gitlab --ignore-not-found --timeout=10m")
	})

	admin.git = newGitOps(ctx, server, admin.namespace, "")
	admin.coreYAML = mergeYAML(testfile.Text(GinkgoTB(), "../../examples/gitlab.yaml"), `
metadata: {namespace: `+admin.namespace+`}
spec: {version: {type: Static, minor: null, version: 10.3.0}}`)
	return admin
}

// editValues merges chart values into the GitLabCore of the next commit.
func (a *administrator) editValues(chartValues string) {
	GinkgoHelper()
	a.coreYAML = mergeYAML(a.coreYAML, "spec: {chart: {values: {"+chartValues+"}}}")
}

// commitCore commits the GitLabCore with a new label, and waits until Flux has applied it.
func (a *administrator) commitCore(ctx context.Context) {
	GinkgoHelper()
	a.commits++
	a.coreYAML = mergeYAML(a.coreYAML, fmt.Sprintf("metadata: {labels: {commit: n%d}}", a.commits))
	a.git.commit(ctx, flux.Files{"gitlab.yaml": a.coreYAML})

	eventually(ctx, func() string {
		return a.run(ctx, fmt.Sprintf("kubectl -n gitlab get gitlabcores -l commit=n%d -o name", a.commits))
	}).WithPolling(2 * time.Second).ShouldNot(BeEmpty())
}

// withoutExec makes kubectl exec do nothing, because no container runs on a simulated node.
const withoutExec = `kubectl() { case "$*" in *" exec "*) ;; *) command kubectl "$@" ;; esac; }` + "\n"

// run fills in the manual's namespace and placeholders, runs the scripts in one shell, and returns their output.
func (a *administrator) run(ctx context.Context, scripts ...string) string {
	GinkgoHelper()
	script := strings.NewReplacer(
		"-n gitlab", "-n "+a.namespace,
		"namespace gitlab", "namespace "+a.namespace,
		"=gitlab:", "="+a.namespace+":",
		"CLAIM", "repo-data-gitlab-gitaly-0",
		"WORKLOAD", "statefulset/gitlab-gitaly",
	).Replace(strings.Join(scripts, "\n"))

	cmd := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", withoutExec+script)
	cmd.Env = append(cmd.Environ(), "namespace="+a.namespace, "name=gitlab", "archive=1767225600")
	cmd.Dir = a.dir
	cmd.Stderr = GinkgoWriter
	out, err := cmd.Output()
	Expect(err).NotTo(HaveOccurred(), "%s\n%s", script, out)
	return string(out)
}

// awaitReadyReason waits until the condition Ready has a reason.
func (a *administrator) awaitReadyReason(ctx context.Context, reason string) {
	GinkgoHelper()
	eventually(ctx, func(g Gomega) {
		core := &v2alpha1.GitLabCore{}
		g.Expect(cluster.Get(ctx, client.ObjectKey{Namespace: a.namespace, Name: "gitlab"}, core)).To(Succeed())
		g.Expect(core.Status.Conditions).To(containCondition(v2alpha1.ConditionReady, reason, core.Generation))
	}).Should(Succeed())
}
