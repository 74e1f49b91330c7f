package kubelet_test

import (
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

// These faults exceed the limits in testdata/gitlab.yaml, and leave the node alone.
const (
	fillDisk   = "head -c 40M /dev/zero >/srv/gitlab/tmp/large"
	fillMemory = `ruby -e '"x" * 200_000_000'`
)

// When GitLab fails, the first problem is the cause, and its advice works at the first try.
func TestFailures(t *testing.T) {
	connect(t).installOperator()

	// This scenario runs alone, because it takes the default StorageClass from the whole cluster.
	t.Run("storage", func(t *testing.T) { installWithoutStorageClass(newInstance(t)) })

	// The other scenarios run side by side. The steps of a scenario share an instance, which saves installations.
	for name, steps := range map[string][]func(instance){
		"pods":      {failFirstMigrations, failReadinessProbe, evictSidekiq},
		"upgrade":   {install, evictBackup, exceedMigrationsDeadline},
		"postponed": {install, fixBackupWhileValuesArePostponed},
		"secrets":   {install, mountMissingSecret, removeMountedKey},
		"kept":      {install, mountMissingConfigMap, restartKeptPods, upgradeWithKeptPods},
		"password":  {correctMistypedPassword},
		"limits":    {installUnderQuota, lowerDefaultLimit, blockToolboxRollout},
		"paused": {
			install, restartPausedPods, crashPausedPods, moveDatabaseOfPausedPods, changePasswordOfPausedPods,
			finishMigration,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			i := newInstance(t)
			for _, step := range steps {
				step(i)
			}
		})
	}
}

func install(i instance) {
	i.create(oldVersion)
	i.awaitReady(oldVersion)
}

func failFirstMigrations(i instance) {
	i.setFault("migrate", "echo 'out of shared memory'; exit 1")
	i.create(oldVersion)

	// Sidekiq waits for the schema, so it crashes too.
	i.Eventually(i.fields).WithArguments("pods", "app=sidekiq", ".status.initContainerStatuses[*].restartCount").
		Should(ContainElement(Not(Equal("0"))))
	i.Eventually(i.fields).WithArguments("jobs", "app=migrations", ".status.conditions[*].type").
		Should(ContainElement("Failed"))

	i.awaitNotReady("gitlab-migrations")
	first := i.awaitCause("exit code 1")
	i.Expect(first.Cause).To(ContainSubstring("Job gitlab-migrations"))
	i.Expect(first.Severity).To(Equal("error"))
	i.Expect(i.follow(first, "logs")).To(ContainSubstring("out of shared memory"))

	i.setFault("migrate", "")
	i.Expect(i.follow(first, "delete")).To(ContainSubstring("deleted"))
	i.awaitReady(oldVersion)
}

func failReadinessProbe(i instance) {
	const webservice = "deployment/gitlab-webservice-default"
	i.kubectl("exec", webservice, "-c", "webservice", "--", "touch", "/tmp/no-readiness")

	i.awaitNotReady("readiness probe")
	first := i.awaitCause("readiness probe")
	i.Expect(first.Cause).To(ContainSubstring("container webservice"))
	i.follow(first, "logs")

	i.kubectl("exec", webservice, "-c", "webservice", "--", "rm", "/tmp/no-readiness")
	i.awaitReady(oldVersion)
}

func evictSidekiq(i instance) {
	// No successor gets ready before its own eviction, so the failure lasts.
	i.setFault("sidekiq", fillDisk+"; touch /tmp/no-readiness")
	i.kubectl("exec", "deployment/gitlab-sidekiq-all-in-1-v2", "-c", "sidekiq", "--", "sh", "-c", fillDisk)

	i.awaitNotReady("(?i)evicted")
	first := i.awaitCause("(?i)evicted")
	i.Expect(first.Name).To(ContainSubstring("sidekiq"))
	i.follow(first, "logs")

	// The evicted pods stay, and do not count.
	i.setFault("sidekiq", "")
	i.awaitReady(oldVersion)
	i.Expect(i.fields("pods", "app=sidekiq", ".status.phase")).To(ContainElement(BeElementOf("Failed", "Succeeded")))
	i.Expect(i.status(i).Problems).NotTo(ContainElement(HaveField("Name", ContainSubstring("sidekiq"))))
}

// backupPods returns the names of the pods of all backup Jobs.
func (i instance) backupPods() []string {
	i.t.Helper()
	return slices.DeleteFunc(i.fields("pods", "job-name", ".metadata.name"), func(name string) bool {
		return !strings.HasPrefix(name, "gitlab-backup-")
	})
}

// awaitNextBackup returns the first pod of a backup that is not among the earlier pods.
func (i instance) awaitNextBackup(earlier []string) string {
	i.t.Helper()
	var next string
	i.Eventually(i.backupPods).Should(ContainElement(Not(BeElementOf(earlier)), &next))
	return next
}

// evictBackup begins an upgrade, and returns while the second backup starts.
func evictBackup(i instance) {
	i.setFault("backup", fillDisk+"; sleep 1000")
	i.setVersion(newVersion)

	i.Eventually(i.status).Should(HaveField("Problems", ContainElement(HaveField("Reason", "BackupFailed"))))
	first := i.awaitCause("(?i)evicted")
	i.Expect(first.Cause + first.Remedy).To(ContainSubstring("gitlab.toolbox.persistence"))
	i.follow(first, "logs")
	evicted := i.backupPods()
	i.Expect(evicted).To(HaveLen(1), "one eviction ends the backup")

	i.setFault("backup", fillDisk+"; sleep 20")
	i.setValues("gitlab: {toolbox: {persistence: {enabled: true}}}")
	next := i.awaitNextBackup(evicted)
	volume := i.kubectl("get", "pod", next, "-o", `jsonpath={.spec.volumes[?(@.name=="toolbox-tmp")]}`)
	i.Expect(volume).To(MatchRegexp("persistentVolumeClaim|volumeClaimTemplate"))
}

func exceedMigrationsDeadline(i instance) {
	i.setFault("migrate", `[ -z "$SKIP_POST_DEPLOYMENT_MIGRATIONS" ] || sleep 1000`)

	first := i.awaitCause("(?i)deadline")
	i.Expect(first.Cause + first.Remedy).To(ContainSubstring("gitlab.migrations.activeDeadlineSeconds"))
	i.follow(first, "logs")

	i.setFault("migrate", "")
	i.setValues("gitlab: {migrations: {activeDeadlineSeconds: 3600}}")
	i.awaitReady(newVersion)
	i.Expect(i.fields("jobs", "app=migrations", ".spec..activeDeadlineSeconds")).To(ContainElement("3600"))
}

func fixBackupWhileValuesArePostponed(i instance) {
	i.setFault("backup", fillMemory)
	i.setSpec("version: {version: " + newVersion + "}, chart: {values: {gitlab: {toolbox: {extraEnv: {NEW: value}}}}}")

	i.Eventually(i.status).Should(HaveField("Problems", ContainElement(HaveField("Reason", "BackupFailed"))))
	first := i.awaitCause("OOMKilled")
	i.Expect(first.Cause + first.Remedy).To(MatchRegexp("spec.version.* " + oldVersion))
	failed := i.backupPods()

	i.setValues("gitlab: {toolbox: {resources: {limits: {memory: 1Gi}}}}")
	i.Consistently(i.backupPods, "45s", "5s").Should(Equal(failed), "a postponed fix starts no backup")

	// The fault stays, so only a backup with the new limit can pass.
	i.setVersion(oldVersion)
	i.awaitReady(oldVersion)
	i.setVersion(newVersion)
	i.awaitReady(newVersion)
}

// keepsPod expects that the only pod of a component is neither replaced nor stopping.
func (i instance) keepsPod(selector string, uids []string) {
	i.t.Helper()
	i.Expect(uids).To(HaveLen(1))
	i.Consistently(i.fields, "45s", "5s").WithArguments("pods", selector, ".metadata.uid").Should(Equal(uids))
	i.Expect(i.fields("pods", selector, ".metadata.deletionTimestamp")).To(BeEmpty())
}

func mountMissingSecret(i instance) {
	gitaly := i.fields("pods", "app=gitaly", ".metadata.uid")
	i.setValues("global: {certificates: {customCAs: [{secret: partner-ca}]}}")

	i.awaitNotReady("partner-ca")
	i.keepsPod("app=gitaly", gitaly)
	i.awaitCause("partner-ca")

	i.kubectl("create", "secret", "generic", "partner-ca", "--from-literal=partner.crt=unused")
	i.awaitReady(oldVersion)
	i.Expect(i.fields("pods", "app=gitaly", ".spec.volumes..secret.name")).To(ContainElement("partner-ca"))
}

func removeMountedKey(i instance) {
	toolbox := i.fields("pods", "app=toolbox", ".metadata.uid")
	i.kubectl("patch", "secret", "buckets", "--type", "merge", "-p",
		`{"data": {"s3cfg": null}, "stringData": {"connection": "provider: AWS\nregion: eu-west-1\n"}}`)

	i.awaitNotReady("s3cfg")
	i.keepsPod("app=toolbox", toolbox)
	i.awaitCause("s3cfg")
	i.Expect(i.status(i).Problems).To(ContainElement(HaveField("Cause", ContainSubstring("toolbox mounts Secret"))))

	// The restart for the new connection follows as soon as the key is back.
	i.kubectl("patch", "secret", "buckets", "--type", "merge", "-p", `{"stringData": {"s3cfg": "[default]"}}`)
	i.Eventually(i.fields).WithArguments("pods", "app=toolbox", ".metadata.uid").ShouldNot(Equal(toolbox))
	i.awaitReady(oldVersion)
}

func mountMissingConfigMap(i instance) {
	gitaly := i.fields("pods", "app=gitaly", ".metadata.uid")
	i.setValues("global: {certificates: {customCAs: [{configMap: company-ca}]}}")

	i.awaitNotReady("ConfigMap company-ca")
	i.keepsPod("app=gitaly", gitaly)
	i.awaitCause("ConfigMap company-ca")

	i.kubectl("create", "configmap", "company-ca", "--from-literal=company.crt=unused")
	i.awaitReady(oldVersion)
	i.Expect(i.fields("pods", "app=gitaly", ".spec.volumes..configMap.name")).To(ContainElement("company-ca"))
}

// restartKeptPods leaves the Secret "oidc" missing.
func restartKeptPods(i instance) {
	i.setValues("global: {appConfig: {omniauth: {enabled: true, providers: [{secret: oidc, key: provider}]}}}")
	i.awaitNotReady("Secret oidc")

	// New pods get the current ConfigMaps at once, and crash if those read the provider's file.
	i.replacePods("app=webservice")
	i.replacePods("app=sidekiq")
}

func upgradeWithKeptPods(i instance) {
	gitaly := i.fields("pods", "app=gitaly", ".metadata.uid")
	i.setVersion(newVersion)
	i.keepsPod("app=gitaly", gitaly)
	i.awaitCause("Secret oidc")

	i.kubectl("create", "secret", "generic", "oidc", "--from-literal=provider=name: openid_connect")
	i.awaitReady(newVersion)
}
