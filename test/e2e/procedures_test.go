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

// reader is a person with the manual and a shell, whose GitLabCore is called gitlab.
type reader struct{ namespace, dir string }

// No container runs on a simulated node.
const withoutExec = `kubectl() { case "$*" in *" exec "*) ;; *) command kubectl "$@" ;; esac; }` + "\n"

func (r reader) run(ctx context.Context, scripts ...string) string {
	GinkgoHelper()
	script := strings.NewReplacer(
		"-n gitlab", "-n "+r.namespace, "namespace gitlab", "namespace "+r.namespace, "=gitlab:", "="+r.namespace+":", "CLAIM", "repo-data-gitlab-gitaly-0",
		"WORKLOAD", "statefulset/gitlab-gitaly",
	).Replace(strings.Join(scripts, "\n"))
	cmd := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", withoutExec+script)
	cmd.Env = append(cmd.Environ(), "namespace="+r.namespace, "name=gitlab", "archive=1767225600")
	cmd.Dir = r.dir
	cmd.Stderr = GinkgoWriter
	out, err := cmd.Output()
	Expect(err).NotTo(HaveOccurred(), "%s\n%s", script, out)
	return string(out)
}

// awaits waits until the condition Ready has a reason.
func (r reader) awaits(ctx context.Context, reason string) {
	GinkgoHelper()
	eventually(ctx, func(g Gomega) {
		core := &v2alpha1.GitLabCore{}
		g.Expect(cluster.Get(ctx, client.ObjectKey{Namespace: r.namespace, Name: "gitlab"}, core)).To(Succeed())
		g.Expect(core.Status.Conditions).To(ContainElement(And(
			HaveField("Type", v2alpha1.ConditionReady), HaveField("Reason", reason), HaveField("ObservedGeneration", core.Generation))))
	}).Should(Succeed())
}

func procedure(page, heading string) []string {
	GinkgoHelper()
	scripts := manual.Procedures(GinkgoTB(), "../../docs/gitlab/"+page)[heading]
	Expect(scripts).NotTo(BeEmpty(), "%s has no commands under %q", page, heading)
	return scripts
}

// Law G9.
var _ = Describe("The manual's procedures", Label("flux"), func() {
	It("restore data, enlarge and save a volume, and restore the namespace of a GitLabCore that Flux owns", func(ctx context.Context) {
		server := fluxServer()
		folder := chartsFrom9()
		home := namespace(ctx)
		r := reader{namespace: home + "-gitlab", dir: GinkgoT().TempDir()}
		r.run(ctx, manual.Script(GinkgoTB(), "../../docs/gitlab/run.md", "kubectl create namespace gitlab"), `
			for name in postgresql redis smtp tls; do kubectl -n gitlab create secret generic gitlab-$name --from-literal=password=for-a-test; done
			kubectl -n gitlab create secret generic gitlab-object-storage --from-literal=connection='provider: AWS' --from-literal=s3cfg='[default]'
			kubectl patch storageclass simulated -p '{"allowVolumeExpansion":true}'`)
		serveWebhooks(ctx, folder, home)
		DeferCleanup(kill, managerWith([]string{"--webhook-port", "0", "--watch-namespaces", r.namespace}, "HELM_CHARTS="+folder))
		DeferCleanup(func(ctx context.Context) {
			r.run(ctx, "kubectl delete namespace gitlab --ignore-not-found --timeout=10m")
		})
		git := newGitOps(ctx, server, r.namespace, "")
		core := patched(testfile.Text(GinkgoTB(), "../../examples/gitlab.yaml"),
			"{metadata: {namespace: "+r.namespace+"}, spec: {version: {type: Static, minor: null, version: 10.3.0}}}")
		commits := 0
		// commit returns when Flux has applied the GitLabCore again.
		commit := func() {
			GinkgoHelper()
			commits++
			core = patched(core, fmt.Sprintf("metadata: {labels: {commit: n%d}}", commits))
			git.commit(ctx, flux.Files{"gitlab.yaml": core})
			eventually(ctx, func() string {
				return r.run(ctx, fmt.Sprintf("kubectl -n gitlab get gitlabcores -l commit=n%d -o name", commits))
			}).WithPolling(2 * time.Second).ShouldNot(BeEmpty())
		}
		const (
			suspended = "kubectl -n gitlab get gitlabcore gitlab -o jsonpath={.spec.suspend}"
			volume    = "kubectl -n gitlab get pvc CLAIM -o jsonpath={.spec.volumeName}"
		)
		commit()
		r.awaits(ctx, v2alpha1.ReasonReconcileSucceeded)
		data := r.run(ctx, volume)

		By("losing a suspension that kubectl's own field manager has written")
		r.run(ctx, `kubectl -n gitlab patch gitlabcore gitlab --type merge -p '{"spec":{"suspend":true}}'`)
		commit()
		Expect(r.run(ctx, suspended)).To(BeEmpty())
		r.awaits(ctx, v2alpha1.ReasonReconcileSucceeded)

		By("restoring data")
		steps := procedure("backup.md", "Restore data at the same version")
		r.run(ctx, steps[1])
		commit()
		Expect(r.run(ctx, suspended)).To(Equal("true"))
		r.run(ctx, steps[3], steps[4], steps[6]) // The other steps are for KEDA.
		r.awaits(ctx, v2alpha1.ReasonReconcileSucceeded)

		By("enlarging the volume")
		steps = procedure("operate.md", "Enlarge Gitaly's volumes")
		r.run(ctx, steps[:3]...)
		core = patched(core, "spec: {chart: {values: {gitlab: {gitaly: {persistence: {size: 100Gi}}}}}}")
		commit()
		Expect(r.run(ctx, suspended)).To(Equal("true"))
		r.run(ctx, steps[4])
		r.awaits(ctx, v2alpha1.ReasonReconcileSucceeded)
		Expect(r.run(ctx, "kubectl -n gitlab get statefulset gitlab-gitaly -o jsonpath={.spec.volumeClaimTemplates..storage}")).To(Equal("100Gi"))

		By("saving the volume of a deleted claim, while an edit would restart Gitaly")
		r.run(ctx, "kubectl -n gitlab delete pvc CLAIM --wait=false")
		r.awaits(ctx, v2alpha1.ReasonClaimTerminating)
		core = patched(core, "spec: {chart: {values: {gitlab: {gitaly: {resources: {requests: {memory: 300Mi}}}}}}}")
		commit()
		r.awaits(ctx, v2alpha1.ReasonClaimTerminating)
		r.run(ctx, procedure("backup.md", "Save the volume of a deleted claim")...)
		r.awaits(ctx, v2alpha1.ReasonReconcileSucceeded)
		Expect(r.run(ctx, volume)).To(Equal(data))

		By("restoring the namespace")
		r.run(ctx, procedure("backup.md", "Back up an instance")...)
		r.run(ctx, "kubectl delete namespace gitlab --timeout=10m")
		r.run(ctx, procedure("backup.md", "Restore a namespace")...)
		r.awaits(ctx, v2alpha1.ReasonReconcileSucceeded)
		Expect(r.run(ctx, volume)).To(Equal(data))
	}, NodeTimeout(30*time.Minute))
})
