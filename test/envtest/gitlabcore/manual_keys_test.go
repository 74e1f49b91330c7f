package gitlabcore_test

import (
	"context"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

func (a *admin) lost(ctx context.Context) string {
	GinkgoHelper()
	return a.says(ctx, v2alpha1.ConditionKeysPresent, metav1.ConditionFalse, v2alpha1.ReasonSecretLost)
}

func (a *admin) restartsByHand(ctx context.Context) {
	GinkgoHelper()
	a.obey(ctx, a.says(ctx, v2alpha1.ConditionRestartRequired, metav1.ConditionTrue, v2alpha1.ReasonSecretChanged))
	a.isReady(ctx)
}

// repairsService deletes the Service of webservice, and expects it back.
func (a *admin) repairsService(ctx context.Context) {
	GinkgoHelper()
	service := &corev1.Service{}
	a.object(ctx, "gitlab-webservice-default", service)
	Expect(w.Live.Delete(ctx, service)).To(Succeed())
	a.settle(ctx)
	a.object(ctx, "gitlab-webservice-default", service)
}

// Law G9 for keys and Secrets.
var _ = Describe("By the manual, a person", Label("manual"), func() {
	const rename = "Rename the Rails Secret"

	It("renames the Rails Secret", Label("slow"), func(ctx context.Context) {
		a := installed(ctx, "10.3.0")
		keys := a.podKeys()
		Expect(a.follow(ctx, "data.md", rename)).To(ContainSubstring("2 Secrets, identical: true"))
		a.isReady(ctx)
		Expect(mountedSecrets(a.webservice(ctx))).To(ContainElement("gitlab-keys"))
		Expect(a.podKeys()).To(Equal(keys))
	})

	It("renames the Rails Secret before its copy exists", func(ctx context.Context) {
		a := installed(ctx, "10.3.0")
		keys, hooks, pods := a.podKeys(), a.hooksRun, a.podsStarted
		a.run(ctx, scriptsOf("data.md", rename)[3])
		Expect(a.says(ctx, v2alpha1.ConditionReady, metav1.ConditionFalse, v2alpha1.ReasonWaitingForSecrets)).To(
			HavePrefix("Secret gitlab-keys is missing or has no keys. Copy Secret gitlab-rails-secret to that name"))
		a.repairsService(ctx)
		a.writeSecret(ctx, "gitlab-keys", "secrets.yml", withRailsKeys(""))
		a.startOperator()
		a.settle(ctx)
		Expect(a.says(ctx, v2alpha1.ConditionReady, metav1.ConditionFalse, v2alpha1.ReasonWaitingForSecrets)).To(ContainSubstring("has different keys"))
		Expect([]int{a.hooksRun, a.podsStarted}).To(Equal([]int{hooks, pods}))

		By("deleting the original as the copy arrives")
		a.writeSecret(ctx, "gitlab-keys", "secrets.yml", keys)
		Expect(w.Live.Delete(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: a.namespace, Name: "gitlab-rails-secret"}})).To(Succeed())
		for !slices.Contains(mountedSecrets(a.webservice(ctx)), "gitlab-keys") {
			Expect(a.round(ctx)).To(BeTrue(), "%+v", a.core(ctx).Status.Conditions)
			a.says(ctx, v2alpha1.ConditionKeysPresent, metav1.ConditionTrue, v2alpha1.ReasonKeysFound)
		}
		Expect(a.podKeys()).To(Equal(keys))

		By("overwriting the copy before the next reconcile")
		a.writeSecret(ctx, "gitlab-keys", "secrets.yml", withRailsKeys(""))
		a.settle(ctx)
		Expect(a.lost(ctx)).To(HavePrefix("Secret gitlab-keys has different keys than before in db_key_base, otp_key_base, secret_key_base."))
	})

	It("gives up the Rails keys together with their Secret", Label("slow"), func(ctx context.Context) {
		a := installed(ctx, "10.3.0")
		keys := a.podKeys()
		a.run(ctx, scriptsOf("data.md", rename)[3])
		a.obey(ctx, strings.TrimSpace(a.follow(ctx, "data.md", "Values from ConfigMaps and Secrets")))
		a.isReady(ctx)
		Expect(a.podKeys()).NotTo(Equal(keys))
	})

	It("recovers lost Secrets from the pods, and is told nothing that would destroy them", Label("slow"), func(ctx context.Context) {
		a := installed(ctx, "10.3.0")
		keys, hostKeys := a.podKeys(), a.secret(ctx, "gitlab-gitlab-shell-host-keys")
		a.follow(ctx, "secrets.md", "Check the generated Secrets")
		a.run(ctx, scriptsOf("secrets.md", "Rotate a password")[0])
		a.run(ctx, "kubectl -n gitlab delete secret gitlab-rails-secret")
		a.lost(ctx)
		report := a.follow(ctx, "status.md", "Find out why an instance is not Ready")
		Expect(report).To(And(ContainSubstring("SecretLost\n  Cause:"), Not(ContainSubstring("rollout restart"))))
		Expect(strings.Count(report, "Cause:")).To(Equal(1))
		Expect(a.follow(ctx, "status.md", "Without the CLI")).NotTo(ContainSubstring("RestartRequired"))
		Expect(a.follow(ctx, "status.md", "In a script")).To(Equal(a.namespace + "/gitlab\n"))
		a.repairsService(ctx)

		scripts := scriptsOf("secrets.md", "Recover a lost Secret")
		for _, script := range scripts[:3] {
			a.run(ctx, script)
		}
		a.run(ctx, "kubectl -n gitlab delete secret gitlab-gitlab-shell-host-keys")
		a.says(ctx, v2alpha1.ConditionKeysPresent, metav1.ConditionFalse, v2alpha1.ReasonSecretMissing)
		a.run(ctx, scripts[3])
		a.restartsByHand(ctx)
		Expect(a.podKeys()).To(Equal(keys))
		Expect(a.secret(ctx, "gitlab-gitlab-shell-host-keys")).To(Equal(hostKeys))

		By("going on without a copy")
		a.run(ctx, "kubectl -n gitlab delete secret gitlab-rails-secret")
		a.obey(ctx, a.follow(ctx, "secrets.md", "If no copy is left"))
		a.restartsByHand(ctx)
		Expect(a.podKeys()).NotTo(Equal(keys))
	})

	It("replaces the SSH host keys", Label("slow"), func(ctx context.Context) {
		if _, err := exec.LookPath("ssh-keygen"); err != nil {
			Skip("the PATH has no ssh-keygen")
		}
		a := installed(ctx, "10.2.1")
		a.follow(ctx, "secrets.md", "The SSH host keys")
		a.says(ctx, v2alpha1.ConditionKeysPresent, metav1.ConditionTrue, v2alpha1.ReasonKeysFound)
		Expect((&instance{events: a.events}).told(v2alpha1.ReasonSecretChanged)).To(ContainElement(ContainSubstring("SSH clients report")))
		a.repairsService(ctx)
		a.restartsByHand(ctx)
	})

	It("rotates an Active Record key, and removes another key, without losing the rest", Label("slow"), func(ctx context.Context) {
		a := installed(ctx, "10.3.0")
		keys, scripts := a.podKeys(), scriptsOf("secrets.md", "The Rails keys")
		edit := func(old, next string) {
			GinkgoHelper()
			a.run(ctx, scripts[0])
			keys = regexp.MustCompile(old).ReplaceAllString(keys, next)
			a.writeFile("secrets.yml", keys)
			a.run(ctx, scripts[1])
		}
		edit("firstkey", "firstkey, secondkey")
		a.restartsByHand(ctx)
		a.patch(ctx, "spec: {chart: {values: {global: {time_zone: Europe/Berlin}}}}")
		Expect(a.says(ctx, v2alpha1.ConditionReady, metav1.ConditionFalse, v2alpha1.ReasonHooksFailed)).To(
			HaveSuffix("second active_record_encryption_primary_key in Secret gitlab-rails-secret ... (see condition Initialized)"))
		Expect(a.status(ctx).Text(time.Now())).To(ContainSubstring("in that case, set shared-secrets.enabled to false"))
		a.patch(ctx, "spec: {chart: {values: {shared-secrets: {enabled: false}}}}")
		a.isReady(ctx)

		edit("firstkey, ", "")
		Expect(a.lost(ctx)).To(And(ContainSubstring("than before in active_record_encryption_primary_key."), Not(ContainSubstring("delete"))))
		a.obey(ctx, a.lost(ctx))
		a.restartsByHand(ctx)
		Expect(a.podKeys()).To(Equal(keys))

		a.patch(ctx, "spec: {chart: {values: {shared-secrets: null}}}")
		edit("  otp_key_base: .*\n", "")
		a.obey(ctx, a.lost(ctx))
		a.restartsByHand(ctx)
		Expect(a.podKeys()).To(And(HavePrefix(keys), ContainSubstring("otp_key_base")))
	})

	It("regenerates a value and renews a certificate of a GitLabSecrets", Label("slow"), func(ctx context.Context) {
		a := newAdmin(ctx)
		a.writeFile("secrets.json", string(merged(`{apiVersion: apps.gitlab.com/v2alpha1, kind: GitLabSecrets, metadata: {name: gitlab}, spec: {secrets: [
			{name: root, type: Opaque, generators: [{type: random, key: password, charset: alphanumeric, length: 32, persistent: true}]},
			{name: registry, type: Opaque, generators: [{type: x509, commonName: a, bits: 2048, days: 365, certKey: registry-auth.crt, keyKey: key}]}]}}`)))
		generate := func() {
			GinkgoHelper()
			a.run(ctx, "kubectl -n gitlab apply -f secrets.json; kubectl -n gitlab wait --for=condition=Ready gitlabsecrets/gitlab --timeout=2m")
		}
		generate()
		password, certificate := a.secret(ctx, "root"), a.secret(ctx, "registry")
		Expect(a.follow(ctx, "secrets.md", "Regenerate a value", "SECRET", "root")).To(ContainSubstring("ReadyUnitMissing"))
		generate() // The GitLabCore's reconcile would.
		Expect(a.secret(ctx, "root")).To(And(HaveKey("password"), Not(Equal(password))))
		a.follow(ctx, "secrets.md", "Renew a certificate", "NAME", "registry")
		generate()
		Expect(a.secret(ctx, "registry")).To(And(HaveKeyWithValue("key", certificate["key"]), HaveKey("registry-auth.crt"), Not(Equal(certificate))))
	})
})
