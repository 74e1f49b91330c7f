package kubelet_test

import (
	"slices"
	"strings"

	. "github.com/onsi/gomega"
)

// These are the steps of TestFailures/limits, in order. In each, Kubernetes does not create a pod that GitLab needs.

// installUnderQuota installs under a quota that requires limits. The status must advise a LimitRange.
func installUnderQuota(gitlab instance) {
	gitlab.kubectl("create", "quota", "team", "--hard=limits.cpu=100,limits.memory=100Gi")
	gitlab.create(oldVersion)

	gitlab.awaitNotReady("must specify limits.cpu")
	firstProblem := gitlab.awaitCause("must specify limits.cpu")
	gitlab.Expect(firstProblem.Remedy).To(HavePrefix("Add a LimitRange"))
	describeOutput := gitlab.runAdvised(firstProblem, "describe")
	gitlab.Expect(describeOutput).To(ContainSubstring("limits.cpu"))

	gitlab.setDefaultLimits("1Gi")
	gitlab.awaitReady(oldVersion)
}

// lowerDefaultLimit puts the default limit below Gitaly's request. The status must name both amounts.
func lowerDefaultLimit(gitlab instance) {
	gitlab.setDefaultLimits("8Mi")
	gitlab.kubectl("delete", "pod", "gitlab-gitaly-0")

	gitlab.awaitNotReady("LimitRange")
	firstProblem := gitlab.awaitCause("memory request of 10Mi is above the default limit of 8Mi")
	gitlab.Expect(firstProblem.Remedy).To(HavePrefix("Raise the default limit"))
	describeOutput := gitlab.runAdvised(firstProblem, "describe")
	gitlab.Expect(describeOutput).To(ContainSubstring("8Mi"))

	gitlab.setDefaultLimits("1Gi")
	gitlab.awaitReady(oldVersion)
}

// blockToolboxRollout edits the toolbox while an evicted pod of it remains. The status must advise deleting that pod.
func blockToolboxRollout(gitlab instance) {
	evicted := gitlab.podFields("app=toolbox", ".metadata.name")[0]
	gitlab.kubectl("exec", evicted, "-c", "toolbox", "--", "sh", "-c", fillDisk)
	gitlab.Eventually(gitlab.podFields).WithArguments("app=toolbox", ".status.phase").
		Should(ConsistOf("Running", BeElementOf("Failed", "Succeeded")))
	gitlab.awaitReady(oldVersion)

	gitlab.setValues("gitlab: {toolbox: {resources: {limits: {memory: 200Mi}}}}")
	isUpdated := func() bool {
		return slices.Contains(gitlab.podFields("app=toolbox", ".spec.containers[0].resources.limits.memory"), "200Mi")
	}
	gitlab.Eventually(func(g Gomega) bool {
		return isUpdated() || strings.Contains(gitlab.status(g).Message, "kubectl delete pod")
	}).Should(BeTrue(), "the toolbox is not updated, and the status gives no advice")
	if isUpdated() {
		gitlab.t.Skip("this Kubernetes has continued the rollout despite the evicted pod")
	}

	firstProblem := gitlab.awaitCause("blocks the rollout")
	deleteOutput := gitlab.runAdvised(firstProblem, "delete")
	gitlab.Expect(deleteOutput).To(ContainSubstring(evicted))
	gitlab.Eventually(isUpdated, "1m").Should(BeTrue(), "the toolbox is not updated after the advice")
	gitlab.awaitReady(oldVersion)
}

// setDefaultLimits applies a LimitRange with a default memory limit for containers.
func (i instance) setDefaultLimits(memory string) {
	i.t.Helper()
	i.apply(`
apiVersion: v1
kind: LimitRange
metadata: {name: team}
spec:
  limits:
  - type: Container
    default: {cpu: 1, memory: ` + memory + `}
    defaultRequest: {cpu: 10m, memory: 1Mi}`)
}
