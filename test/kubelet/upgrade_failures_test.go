package kubelet_test

import (
	"slices"
	"strings"

	. "github.com/onsi/gomega"
)

// These are the steps of TestFailures/upgrade and TestFailures/postponed, in which a Job of an upgrade fails.

// evictBackup fills the disk of an upgrade's backup. The status must advise a volume, and the next backup must get it.
// It returns while that backup starts.
func evictBackup(gitlab instance) {
	gitlab.setFault("backup", fillDisk+"; sleep 1000")
	gitlab.setVersion(newVersion)

	gitlab.Eventually(gitlab.status).Should(HaveField("Problems", ContainElement(HaveField("Reason", "BackupFailed"))))
	firstProblem := gitlab.awaitCause("(?i)evicted")
	gitlab.Expect(firstProblem.causeAndRemedy()).To(ContainSubstring("gitlab.toolbox.persistence"))
	gitlab.runAdvised(firstProblem, "logs") // Any advised command must succeed.
	evicted := gitlab.backupPods()
	gitlab.Expect(evicted).To(HaveLen(1), "one eviction ends the backup")

	gitlab.setFault("backup", fillDisk+"; sleep 20")
	gitlab.setValues("gitlab: {toolbox: {persistence: {enabled: true}}}")
	next := gitlab.awaitNextBackup(evicted)
	volume := gitlab.kubectl("get", "pod", next, "-o", `jsonpath={.spec.volumes[?(@.name=="toolbox-tmp")]}`)
	gitlab.Expect(volume).To(MatchRegexp("persistentVolumeClaim|volumeClaimTemplate"))
}

// installWithShortDeadline brings up an instance whose migrations may not hang for the default hour.
// The other scenarios keep that default, because a pod's wait for a missing Secret counts against its deadline.
func installWithShortDeadline(gitlab instance) {
	gitlab.create(oldVersion, manifestEdit{
		from: "  migrations:\n",
		to:   "  migrations:\n          activeDeadlineSeconds: 150\n",
	})
	gitlab.awaitReady(oldVersion)
}

// exceedMigrationsDeadline lets the pre-migrations hang. The status must name the value that raises their deadline.
func exceedMigrationsDeadline(gitlab instance) {
	gitlab.setFault("migrate", `[ -z "$SKIP_POST_DEPLOYMENT_MIGRATIONS" ] || sleep 1000`)

	firstProblem := gitlab.awaitCause("(?i)deadline")
	gitlab.Expect(firstProblem.causeAndRemedy()).To(ContainSubstring("gitlab.migrations.activeDeadlineSeconds"))
	gitlab.runAdvised(firstProblem, "logs") // Any advised command must succeed.

	gitlab.setFault("migrate", "")
	gitlab.setValues("gitlab: {migrations: {activeDeadlineSeconds: 3600}}")
	gitlab.awaitReady(newVersion)
	gitlab.Expect(gitlab.fields("jobs", "app=migrations", ".spec..activeDeadlineSeconds")).To(ContainElement("3600"))
}

// fixBackupWhileValuesArePostponed lets a backup run out of memory, in an upgrade that also changes the values.
// A higher limit is postponed along with those values, so the status must advise to go back to the old version first.
func fixBackupWhileValuesArePostponed(gitlab instance) {
	gitlab.setFault("backup", fillMemory)
	const newValues = "gitlab: {toolbox: {extraEnv: {NEW: value}}}"
	gitlab.setSpec("version: {version: " + newVersion + "}, chart: {values: {" + newValues + "}}")

	gitlab.Eventually(gitlab.status).Should(HaveField("Problems", ContainElement(HaveField("Reason", "BackupFailed"))))
	firstProblem := gitlab.awaitCause("OOMKilled")
	gitlab.Expect(firstProblem.causeAndRemedy()).To(MatchRegexp("spec.version.* " + oldVersion))
	failed := gitlab.backupPods()

	gitlab.setValues("gitlab: {toolbox: {resources: {limits: {memory: 1Gi}}}}")
	gitlab.Consistently(gitlab.backupPods, "45s", "5s").Should(Equal(failed), "a postponed fix starts no backup")

	// The fault stays, so only a backup with the new limit can pass.
	gitlab.setVersion(oldVersion)
	gitlab.awaitReady(oldVersion)
	gitlab.setVersion(newVersion)
	gitlab.awaitReady(newVersion)
}

// causeAndRemedy returns both texts, because a hint may stand in either.
func (p problem) causeAndRemedy() string { return p.Cause + p.Remedy }

// backupPods returns the names of the pods of all backup Jobs.
func (i instance) backupPods() []string {
	i.t.Helper()
	return slices.DeleteFunc(i.podFields("job-name", ".metadata.name"), func(name string) bool {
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
