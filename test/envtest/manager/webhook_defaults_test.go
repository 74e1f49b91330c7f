//go:build bridge

package manager_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/envtest/managers"
)

// The manifest has a GitLabCore, a Siphon and an Orbit that leave out the fields with defaults.
const defaultsManifest = "../../e2e/testdata/defaults.yaml"

var _ = DescribeTable("Stored defaults under kubectl apply",
	func(ctx SpecContext, namespace, mode string) {
		user := newKubectlUser(ctx, namespace)

		By("showing them in a dry run, and storing them")
		Expect(user.run(ctx, "apply", mode, "--dry-run=server", "-o", "yaml")).To(ContainSubstring("edition: ee"))
		user.run(ctx, "apply", mode)
		Expect(user.run(ctx, "get", "-o", "yaml")).To(And(
			ContainSubstring("edition: ee"),
			ContainSubstring("kind: Issuer"),
			ContainSubstring("timeZone: UTC"),
			ContainSubstring("port: 5432"),
			ContainSubstring("caCertKey: ca.crt"),
			ContainSubstring("port: 8123"),
		))

		By("showing no drift")
		user.run(ctx, "diff", mode)
		user.run(ctx, "apply", mode)
		Expect(user.stored(ctx, "metadata.generation")).To(Equal("1 1 1"), "the second apply changed a resource")

		By("removing a default with its parent, and warning of one that the values override")
		user.edit(`gatewayClass: {name: envoy, certManager: {issuerRef: {name: acme}}}`, `gateway: {name: edge}`)
		user.edit(
			`upgrade: {window: {schedule: "0 2 * * SAT", duration: 4h}}`,
			`chart: {values: {global: {edition: ce}}}`,
		)
		user.edit(`, tls: {secretName: nats}`, ``)
		Expect(user.run(ctx, "apply", mode)).To(ContainSubstring("set spec.edition instead of this value"))
		Expect(user.stored(ctx, "spec.networking")).To(MatchJSON(`{"gateway": {"name": "edge"}}`))
		Expect(user.stored(ctx, "spec.queue")).To(MatchJSON(`{"url": "nats://nats:4222"}`))
		Expect(user.stored(ctx, "spec.upgrade")).To(BeEmpty())
		Expect(user.stored(ctx, "spec.edition")).To(Equal("ee"))

		By("letting the manifest take a default over, without a conflict")
		user.edit(`chart: {values: {global: {edition: ce}}}`, `edition: ce`)
		Expect(user.run(ctx, "apply", mode)).NotTo(ContainSubstring("spec.edition"))
		Expect(user.stored(ctx, "spec.edition")).To(Equal("ce"))

		By("adding nothing to an update")
		user.edit(`edition: ce`, ``)
		user.run(ctx, "replace")
		Expect(user.stored(ctx, "spec.edition")).To(BeEmpty())
		Expect(user.stored(ctx, "spec.source.port")).To(BeEmpty())
	},
	Entry("client-side", "defaults-client-side", "--server-side=false"),
	Entry("server-side", "defaults-server-side", "--server-side"),
)

// kubectlUser keeps a manifest, and runs the real kubectl on it in one namespace.
type kubectlUser struct {
	namespace, home, kubeconfig string
	manifest                    string
}

// newKubectlUser creates the namespace, and starts with defaultsManifest.
func newKubectlUser(ctx context.Context, namespace string) *kubectlUser {
	GinkgoHelper()
	return &kubectlUser{
		namespace:  webhookSuite.namespace(ctx, namespace),
		home:       GinkgoT().TempDir(),
		kubeconfig: managers.Kubeconfig(GinkgoTB(), webhookSuite.Server),
		manifest:   testfile.Text(GinkgoTB(), defaultsManifest),
	}
}

// run returns all that kubectl prints. It must succeed, which for kubectl diff means that there is no difference.
func (u *kubectlUser) run(ctx context.Context, arguments ...string) string {
	GinkgoHelper()
	kubectl := filepath.Join(os.Getenv("KUBEBUILDER_ASSETS"), "kubectl")
	command := exec.CommandContext(ctx, kubectl, append(arguments, "-n", u.namespace, "-f", "-")...)
	command.Env = []string{"KUBECONFIG=" + u.kubeconfig, "HOME=" + u.home, "PATH=" + os.Getenv("PATH")}
	command.Stdin = strings.NewReader(u.manifest)

	output, err := command.CombinedOutput()
	Expect(err).NotTo(HaveOccurred(), "kubectl %s\n%s", arguments, output)
	return string(output)
}

// edit replaces a text that the manifest must have.
func (u *kubectlUser) edit(before, after string) {
	GinkgoHelper()
	Expect(u.manifest).To(ContainSubstring(before))
	u.manifest = strings.Replace(u.manifest, before, after, 1)
}

// stored returns a field of the stored resources that have it.
func (u *kubectlUser) stored(ctx context.Context, field string) string {
	GinkgoHelper()
	return u.run(ctx, "get", "-o", "jsonpath={.items[*]."+field+"}")
}
