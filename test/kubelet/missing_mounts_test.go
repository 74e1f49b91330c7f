package kubelet_test

import (
	. "github.com/onsi/gomega"
)

// These are the steps of TestFailures/secrets and TestFailures/kept. If a new pod could not mount a Secret or
// a ConfigMap, the operator must keep the running pod, name what is missing, and go on once that exists.

// mountMissingSecret adds a CA from a Secret that is created only later.
func mountMissingSecret(gitlab instance) {
	gitaly := gitlab.podFields("app=gitaly", ".metadata.uid")
	gitlab.setValues("global: {certificates: {customCAs: [{secret: partner-ca}]}}")

	gitlab.awaitNotReady("partner-ca")
	gitlab.expectPodKept("app=gitaly", gitaly)
	gitlab.awaitCause("partner-ca")

	gitlab.kubectl("create", "secret", "generic", "partner-ca", "--from-literal=partner.crt=unused")
	gitlab.awaitReady(oldVersion)
	gitlab.Expect(gitlab.podFields("app=gitaly", ".spec.volumes..secret.name")).To(ContainElement("partner-ca"))
}

// removeMountedKey removes a key that the toolbox mounts, in an edit of the Secret that would restart the toolbox.
func removeMountedKey(gitlab instance) {
	toolbox := gitlab.podFields("app=toolbox", ".metadata.uid")
	gitlab.kubectl("patch", "secret", "buckets", "--type", "merge", "-p",
		`{"data": {"s3cfg": null}, "stringData": {"connection": "provider: AWS\nregion: eu-west-1\n"}}`)

	gitlab.awaitNotReady("s3cfg")
	gitlab.expectPodKept("app=toolbox", toolbox)
	gitlab.awaitCause("s3cfg")
	problems := gitlab.status(gitlab).Problems
	gitlab.Expect(problems).To(ContainElement(HaveField("Cause", ContainSubstring("toolbox mounts Secret"))))

	// The restart for the new connection follows as soon as the key is back.
	gitlab.kubectl("patch", "secret", "buckets", "--type", "merge", "-p", `{"stringData": {"s3cfg": "[default]"}}`)
	gitlab.Eventually(gitlab.podFields).WithArguments("app=toolbox", ".metadata.uid").ShouldNot(Equal(toolbox))
	gitlab.awaitReady(oldVersion)
}

// mountMissingConfigMap adds a CA from a ConfigMap that is created only later.
func mountMissingConfigMap(gitlab instance) {
	gitaly := gitlab.podFields("app=gitaly", ".metadata.uid")
	gitlab.setValues("global: {certificates: {customCAs: [{configMap: company-ca}]}}")

	gitlab.awaitNotReady("ConfigMap company-ca")
	gitlab.expectPodKept("app=gitaly", gitaly)
	gitlab.awaitCause("ConfigMap company-ca")

	gitlab.kubectl("create", "configmap", "company-ca", "--from-literal=company.crt=unused")
	gitlab.awaitReady(oldVersion)
	gitlab.Expect(gitlab.podFields("app=gitaly", ".spec.volumes..configMap.name")).To(ContainElement("company-ca"))
}

// restartKeptPods expects deleted pods to come back while the Secret "oidc" is missing. It leaves the Secret missing.
func restartKeptPods(gitlab instance) {
	gitlab.setValues("global: {appConfig: {omniauth: {enabled: true, providers: [{secret: oidc, key: provider}]}}}")
	gitlab.awaitNotReady("Secret oidc")

	// New pods get the current ConfigMaps at once, and crash if those read the provider's file.
	gitlab.replacePods("app=webservice")
	gitlab.replacePods("app=sidekiq")
}

// upgradeWithKeptPods expects an upgrade to wait for the Secret "oidc".
func upgradeWithKeptPods(gitlab instance) {
	gitaly := gitlab.podFields("app=gitaly", ".metadata.uid")
	gitlab.setVersion(newVersion)
	gitlab.expectPodKept("app=gitaly", gitaly)
	gitlab.awaitCause("Secret oidc")

	gitlab.kubectl("create", "secret", "generic", "oidc", "--from-literal=provider=name: openid_connect")
	gitlab.awaitReady(newVersion)
}

// expectPodKept expects that the only pod of a component is neither replaced nor stopping.
func (i instance) expectPodKept(selector string, uids []string) {
	i.t.Helper()
	i.Expect(uids).To(HaveLen(1))
	i.Consistently(i.podFields, "45s", "5s").WithArguments(selector, ".metadata.uid").
		Should(Equal(uids), "the pod with %s was replaced", selector)
	deletionTimes := i.podFields(selector, ".metadata.deletionTimestamp")
	i.Expect(deletionTimes).To(BeEmpty(), "the pod with %s is stopping", selector)
}
