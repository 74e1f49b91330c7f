package kubelet_test

import (
	. "github.com/onsi/gomega"
)

// installWithoutStorageClass is TestFailures/storage. Gitaly's claim stays Pending for two reasons in turn, and the
// status must give the right remedy for each.
func installWithoutStorageClass(gitlab instance) {
	const isDefault = "storageclass.kubernetes.io/is-default-class"
	const defaultFilter = `?(@.metadata.annotations.storageclass\.kubernetes\.io/is-default-class=="true")`

	// The cluster loses its default class.
	class := gitlab.kubectl("get", "storageclasses", "-o", "jsonpath={.items["+defaultFilter+"].metadata.name}")
	restoreDefault := func() { gitlab.kubectl("annotate", "storageclass", class, isDefault+"=true") }
	gitlab.kubectl("annotate", "storageclass", class, isDefault+"-")
	gitlab.t.Cleanup(restoreDefault)

	// Gitaly names a class that does not exist.
	gitlab.create(oldVersion, manifestEdit{
		from: "  gitaly:\n",
		to:   "  gitaly:\n          persistence: {storageClass: mistyped}\n",
	})
	firstProblem := gitlab.awaitCause(`"mistyped" not found \(PVC repo-data-gitlab-gitaly-0\)`)
	gitlab.Expect(firstProblem.Remedy).To(ContainSubstring("delete this workload and its Pending PVC"))
	describeOutput := gitlab.runAdvised(firstProblem, "describe")
	gitlab.Expect(describeOutput).To(ContainSubstring("Pending"))

	// The administrator deletes both, as advised, and removes the class from the values.
	gitlab.setSpec("suspend: true")
	gitlab.kubectl("wait", "--for=condition=Suspended", "gitlabcore/gitlab", "--timeout=5m")
	gitlab.kubectl("delete", firstProblem.Kind+"/"+firstProblem.Name, "pvc/repo-data-gitlab-gitaly-0")
	gitlab.setSpec("suspend: false, chart: {values: {gitlab: {gitaly: {persistence: null}}}}")

	// Now the claim needs a default class.
	gitlab.awaitNotReady("no storage class is set")
	firstProblem = gitlab.awaitCause("no storage class is set")
	gitlab.Expect(firstProblem.Remedy).To(ContainSubstring(isDefault + "=true"))
	describeOutput = gitlab.runAdvised(firstProblem, "describe")
	gitlab.Expect(describeOutput).To(ContainSubstring("no storage class is set"))

	restoreDefault()
	gitlab.awaitReady(oldVersion)
	gitlab.Expect(gitlab.fields("pvc", "app=gitaly", ".spec.storageClassName")).To(ConsistOf(class))
}
