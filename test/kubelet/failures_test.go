package kubelet_test

import (
	"testing"

	. "github.com/onsi/gomega"
)

// These faults exceed the limits in testdata/gitlab.yaml, and leave the node alone.
const (
	fillDisk   = "head -c 40M /dev/zero >/srv/gitlab/tmp/large"
	fillMemory = `ruby -e '"x" * 200_000_000'`
)

// When GitLab fails, the first problem in portcullis status is the cause, and its advice works at the first try.
// Each step breaks something, checks the status, and follows its advice.
func TestFailures(t *testing.T) {
	connect(t).installOperator()

	// This scenario runs alone, because it takes the default StorageClass from the whole cluster.
	t.Run("storage", func(t *testing.T) { installWithoutStorageClass(newInstance(t)) })

	// The steps of a scenario run in order on one instance, which saves installations.
	type step func(instance)
	scenarios := []struct {
		name  string
		steps []step
	}{
		{name: "pods", steps: []step{failFirstMigrations, failReadinessProbe, evictSidekiq}},
		{name: "upgrade", steps: []step{installWithShortDeadline, evictBackup, exceedMigrationsDeadline}},
		{name: "postponed", steps: []step{install, fixBackupWhileValuesArePostponed}},
		{name: "secrets", steps: []step{install, mountMissingSecret, removeMountedKey}},
		{name: "kept", steps: []step{install, mountMissingConfigMap, restartKeptPods, upgradeWithKeptPods}},
		{name: "password", steps: []step{correctMistypedPassword}},
		{name: "limits", steps: []step{installUnderQuota, lowerDefaultLimit, blockToolboxRollout}},
		{name: "paused", steps: []step{
			install,
			restartPausedPods,
			crashPausedPods,
			moveDatabaseOfPausedPods,
			changePasswordOfPausedPods,
			finishMigration,
		}},
	}
	for _, scenario := range scenarios {
		t.Run(scenario.name, func(t *testing.T) {
			t.Parallel()
			gitlab := newInstance(t)
			for _, runStep := range scenario.steps {
				runStep(gitlab)
			}
		})
	}
}

// install brings up a healthy instance of the old version.
func install(gitlab instance) {
	gitlab.create(oldVersion)
	gitlab.awaitReady(oldVersion)
}

// failFirstMigrations expects the failed Job as the cause, not the pods that wait for it. Deleting the Job helps.
func failFirstMigrations(gitlab instance) {
	gitlab.setFault("migrate", "echo 'out of shared memory'; exit 1")
	gitlab.create(oldVersion)

	// Sidekiq waits for the schema, so it crashes too.
	gitlab.Eventually(gitlab.podFields).WithArguments("app=sidekiq", ".status.initContainerStatuses[*].restartCount").
		Should(ContainElement(Not(Equal("0"))))
	gitlab.Eventually(gitlab.fields).WithArguments("jobs", "app=migrations", ".status.conditions[*].type").
		Should(ContainElement("Failed"))

	gitlab.awaitNotReady("gitlab-migrations")
	firstProblem := gitlab.awaitCause("exit code 1")
	gitlab.Expect(firstProblem.Cause).To(ContainSubstring("Job gitlab-migrations"))
	gitlab.Expect(firstProblem.Severity).To(Equal("error"))
	logsOutput := gitlab.runAdvised(firstProblem, "logs")
	gitlab.Expect(logsOutput).To(ContainSubstring("out of shared memory"))

	gitlab.setFault("migrate", "")
	deleteOutput := gitlab.runAdvised(firstProblem, "delete")
	gitlab.Expect(deleteOutput).To(ContainSubstring("deleted"))
	gitlab.awaitReady(oldVersion)
}

// failReadinessProbe expects the status to name the probe and its container.
func failReadinessProbe(gitlab instance) {
	const webservice = "deployment/gitlab-webservice-default"
	gitlab.kubectl("exec", webservice, "-c", "webservice", "--", "touch", "/tmp/no-readiness")

	gitlab.awaitNotReady("readiness probe")
	firstProblem := gitlab.awaitCause("readiness probe")
	gitlab.Expect(firstProblem.Cause).To(ContainSubstring("container webservice"))
	gitlab.runAdvised(firstProblem, "logs") // Any advised command must succeed.

	gitlab.kubectl("exec", webservice, "-c", "webservice", "--", "rm", "/tmp/no-readiness")
	gitlab.awaitReady(oldVersion)
}

// evictSidekiq expects the eviction as the cause, but only until a successor is ready.
func evictSidekiq(gitlab instance) {
	// No successor gets ready before its own eviction, so the failure lasts.
	gitlab.setFault("sidekiq", fillDisk+"; touch /tmp/no-readiness")
	gitlab.kubectl("exec", "deployment/gitlab-sidekiq-all-in-1-v2", "-c", "sidekiq", "--", "sh", "-c", fillDisk)

	gitlab.awaitNotReady("(?i)evicted")
	firstProblem := gitlab.awaitCause("(?i)evicted")
	gitlab.Expect(firstProblem.Name).To(ContainSubstring("sidekiq"))
	gitlab.runAdvised(firstProblem, "logs") // Any advised command must succeed.

	// The evicted pods stay, and do not count.
	gitlab.setFault("sidekiq", "")
	gitlab.awaitReady(oldVersion)
	phases := gitlab.podFields("app=sidekiq", ".status.phase")
	gitlab.Expect(phases).To(ContainElement(BeElementOf("Failed", "Succeeded")))
	gitlab.Expect(gitlab.status(gitlab).Problems).NotTo(ContainElement(HaveField("Name", ContainSubstring("sidekiq"))))
}
