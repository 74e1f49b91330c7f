package kubelet_test

import (
	"slices"
	"strings"

	. "github.com/onsi/gomega"
)

func correctMistypedPassword(i instance) {
	setPassword := func(password string) {
		i.apply("{apiVersion: v1, kind: Secret, metadata: {name: redis}, stringData: {password: " + password + "}}")
	}
	setPassword("password-for-a-test")
	i.create(oldVersion, "onSecretChange: Restart", "",
		"{name: servers, key: password}\n  objectStorage", "{name: redis, key: password}\n  objectStorage")
	i.awaitReady(oldVersion)

	// GitLab's own init container logs in to Redis too.
	i.setFault("wait-sidekiq", `REDISCLI_AUTH=$(cat /etc/gitlab/redis/redis-password) redis-cli -h servers ping |
		grep -q PONG || { echo "Redis refuses the login"; exit 1; }`)
	setPassword("mistyped")
	i.Expect(i.follow(i.awaitCause("last change of Secret redis"), "restart")).To(ContainSubstring("sidekiq"))
	crash := i.awaitCause("CrashLoopBackOff: container dependencies of pod gitlab-sidekiq")
	i.Expect(i.follow(crash, "logs")).To(ContainSubstring("Redis refuses the login"))

	setPassword("password-for-a-test")
	i.awaitNotReady("^pods started before the last change of Secret redis")
	first := i.awaitCause("last change of Secret redis")
	i.Expect(first.Severity).To(Equal("error"))
	i.Expect(i.follow(first, "restart")).To(ContainSubstring("sidekiq"))
	i.awaitReady(oldVersion)
}

func (i instance) setDefaultLimits(memory string) {
	i.t.Helper()
	i.apply(`{apiVersion: v1, kind: LimitRange, metadata: {name: team}, spec: {limits: [
  {type: Container, default: {cpu: 1, memory: ` + memory + `}, defaultRequest: {cpu: 10m, memory: 1Mi}}]}}`)
}

func installUnderQuota(i instance) {
	i.kubectl("create", "quota", "team", "--hard=limits.cpu=100,limits.memory=100Gi")
	i.create(oldVersion)

	i.awaitNotReady("must specify limits.cpu")
	first := i.awaitCause("must specify limits.cpu")
	i.Expect(first.Remedy).To(HavePrefix("Add a LimitRange"))
	i.Expect(i.follow(first, "describe")).To(ContainSubstring("limits.cpu"))

	i.setDefaultLimits("1Gi")
	i.awaitReady(oldVersion)
}

func lowerDefaultLimit(i instance) {
	i.setDefaultLimits("8Mi")
	i.kubectl("delete", "pod", "gitlab-gitaly-0")

	i.awaitNotReady("LimitRange")
	first := i.awaitCause("memory request of 10Mi is above the default limit of 8Mi")
	i.Expect(first.Remedy).To(HavePrefix("Raise the default limit"))
	i.Expect(i.follow(first, "describe")).To(ContainSubstring("8Mi"))

	i.setDefaultLimits("1Gi")
	i.awaitReady(oldVersion)
}

func blockToolboxRollout(i instance) {
	evicted := i.fields("pods", "app=toolbox", ".metadata.name")[0]
	i.kubectl("exec", evicted, "-c", "toolbox", "--", "sh", "-c", fillDisk)
	i.Eventually(i.fields).WithArguments("pods", "app=toolbox", ".status.phase").
		Should(ConsistOf("Running", BeElementOf("Failed", "Succeeded")))
	i.awaitReady(oldVersion)

	i.setValues("gitlab: {toolbox: {resources: {limits: {memory: 200Mi}}}}")
	isUpdated := func() bool {
		return slices.Contains(i.fields("pods", "app=toolbox", ".spec.containers[0].resources.limits.memory"), "200Mi")
	}
	i.Eventually(func(g Gomega) bool {
		return isUpdated() || strings.Contains(i.status(g).Message, "kubectl delete pod")
	}).Should(BeTrue())
	if isUpdated() {
		i.t.Skip("this Kubernetes has continued the rollout despite the evicted pod")
	}

	first := i.awaitCause("blocks the rollout")
	i.Expect(i.follow(first, "delete")).To(ContainSubstring(evicted))
	i.Eventually(isUpdated, "1m").Should(BeTrue())
	i.awaitReady(oldVersion)
}

// installWithoutStorageClass first names a class that does not exist, and then none, in a cluster without a default.
func installWithoutStorageClass(i instance) {
	const isDefault = "storageclass.kubernetes.io/is-default-class"
	class := i.kubectl("get", "storageclasses", "-o",
		`jsonpath={.items[?(@.metadata.annotations.storageclass\.kubernetes\.io/is-default-class=="true")].metadata.name}`)
	restoreDefault := func() { i.kubectl("annotate", "storageclass", class, isDefault+"=true") }
	i.kubectl("annotate", "storageclass", class, isDefault+"-")
	i.t.Cleanup(restoreDefault)

	i.create(oldVersion, "  gitaly:\n", "  gitaly:\n          persistence: {storageClass: mistyped}\n")
	first := i.awaitCause(`"mistyped" not found \(PVC repo-data-gitlab-gitaly-0\)`)
	i.Expect(first.Remedy).To(ContainSubstring("delete this workload and its Pending PVC"))
	i.Expect(i.follow(first, "describe")).To(ContainSubstring("Pending"))

	i.setSpec("suspend: true")
	i.kubectl("wait", "--for=condition=Suspended", "gitlabcore/gitlab", "--timeout=5m")
	i.kubectl("delete", first.Kind+"/"+first.Name, "pvc/repo-data-gitlab-gitaly-0")
	i.setSpec("suspend: false, chart: {values: {gitlab: {gitaly: {persistence: null}}}}")

	i.awaitNotReady("no storage class is set")
	first = i.awaitCause("no storage class is set")
	i.Expect(first.Remedy).To(ContainSubstring(isDefault + "=true"))
	i.Expect(i.follow(first, "describe")).To(ContainSubstring("no storage class is set"))

	restoreDefault()
	i.awaitReady(oldVersion)
	i.Expect(i.fields("pvc", "app=gitaly", ".spec.storageClassName")).To(ConsistOf(class))
}
