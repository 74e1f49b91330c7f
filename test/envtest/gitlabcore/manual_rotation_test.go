package gitlabcore_test

import (
	"context"
	"os/exec"
	"regexp"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// The procedures in docs/gitlab/secrets.md that replace keys work as written. runManualSection runs all shell blocks
// under a heading, with pairs of a placeholder and its value.
var _ = Describe("By the manual, a person", Label("manual"), func() {
	It("replaces the SSH host keys", Label("slow"), func(ctx context.Context) {
		if _, err := exec.LookPath("ssh-keygen"); err != nil {
			Skip("the PATH has no ssh-keygen")
		}
		admin := newAdminWithInstance(ctx, "10.2.1")

		admin.runManualSection(ctx, "secrets.md", "The SSH host keys")
		admin.expectTrue(ctx, v2alpha1.ConditionKeysPresent, v2alpha1.ReasonKeysFound)

		recorded := &instance{events: admin.events}
		recorded.expectEvents(v2alpha1.ReasonSecretChanged, ContainElement(ContainSubstring("SSH clients report")))
		admin.expectDeletedServiceToReturn(ctx)

		admin.restartPodsAsAdvised(ctx)
	})

	// secrets.yml starts with "active_record_encryption_primary_key: [firstkey]". Adding a key is safe. Removing one
	// counts as a loss, which the user has to accept.
	It("rotates one Rails key and removes another, without losing the rest", Label("slow"), func(ctx context.Context) {
		admin := newAdminWithInstance(ctx, "10.3.0")
		keys := admin.railsKeysInPod()
		scripts := shellBlocksOf("secrets.md", "The Rails keys")
		downloadKeys, uploadKeys := scripts[0], scripts[1]
		replaceInKeys := func(pattern, replacement string) {
			GinkgoHelper()
			admin.runShell(ctx, downloadKeys)
			keys = regexp.MustCompile(pattern).ReplaceAllString(keys, replacement)
			admin.writeFile("secrets.yml", keys)
			admin.runShell(ctx, uploadKeys)
		}

		By("adding a second Active Record key")
		replaceInKeys("firstkey", "firstkey, secondkey")
		admin.restartPodsAsAdvised(ctx)

		By("switching off the hook, which fails on two keys")
		admin.patchAndSettle(ctx, "spec: {chart: {values: {global: {time_zone: Europe/Berlin}}}}")
		message := admin.expectFalse(ctx, v2alpha1.ConditionReady, v2alpha1.ReasonHooksFailed)
		Expect(message).To(HaveSuffix(
			"second active_record_encryption_primary_key in Secret gitlab-rails-secret ... (see condition Initialized)",
		))
		report := admin.status(ctx).Text(time.Now())
		Expect(report).To(ContainSubstring("in that case, set shared-secrets.enabled to false"))
		admin.patchAndSettle(ctx, "spec: {chart: {values: {shared-secrets: {enabled: false}}}}")
		admin.expectReady(ctx)

		By("removing the first key, and accepting its loss")
		replaceInKeys("firstkey, ", "")
		message = admin.expectKeysLost(ctx)
		Expect(message).To(ContainSubstring("than before in active_record_encryption_primary_key."))
		Expect(message).NotTo(ContainSubstring("delete"))
		admin.runAdvisedCommand(ctx, message)
		admin.restartPodsAsAdvised(ctx)
		Expect(admin.railsKeysInPod()).To(Equal(keys))

		By("removing otp_key_base, which the hook generates anew")
		admin.patchAndSettle(ctx, "spec: {chart: {values: {shared-secrets: null}}}")
		replaceInKeys("  otp_key_base: .*\n", "")
		advice := admin.expectKeysLost(ctx)
		admin.runAdvisedCommand(ctx, advice)
		admin.restartPodsAsAdvised(ctx)
		newKeys := admin.railsKeysInPod()
		Expect(newKeys).To(HavePrefix(keys))
		Expect(newKeys).To(ContainSubstring("otp_key_base"))
	})

	It("regenerates a value and renews a certificate of a GitLabSecrets", Label("slow"), func(ctx context.Context) {
		admin := newAdmin(ctx)
		admin.writeFile("secrets.json", string(toJSON(`
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabSecrets
metadata: {name: gitlab}
spec:
  secrets:
    - name: root
      type: Opaque
      generators: [{type: random, key: password, charset: alphanumeric, length: 32, persistent: true}]
    - name: registry
      type: Opaque
      generators: [{type: x509, commonName: a, bits: 2048, days: 365, certKey: registry-auth.crt, keyKey: key}]
`)))
		applyAndWait := func() {
			GinkgoHelper()
			admin.runShell(ctx, "kubectl -n gitlab apply -f secrets.json; "+
				"kubectl -n gitlab wait --for=condition=Ready gitlabsecrets/gitlab --timeout=2m")
		}
		applyAndWait()
		password := admin.secret(ctx, "root")
		certificate := admin.secret(ctx, "registry")

		By("regenerating the password")
		output := admin.runManualSection(ctx, "secrets.md", "Regenerate a value", "SECRET", "root")
		Expect(output).To(ContainSubstring("ReadyUnitMissing"))
		applyAndWait() // There is no GitLabCore here that would apply it again.
		regenerated := admin.secret(ctx, "root")
		Expect(regenerated).To(HaveKey("password"))
		Expect(regenerated).NotTo(Equal(password))

		By("renewing the certificate with the same key")
		admin.runManualSection(ctx, "secrets.md", "Renew a certificate", "NAME", "registry")
		applyAndWait()
		renewed := admin.secret(ctx, "registry")
		Expect(renewed).To(HaveKeyWithValue("key", certificate["key"]))
		Expect(renewed).To(HaveKey("registry-auth.crt"))
		Expect(renewed).NotTo(Equal(certificate))
	})
})
