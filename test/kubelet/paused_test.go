package kubelet_test

import (
	"regexp"

	. "github.com/onsi/gomega"
)

// These are the steps of TestFailures/paused, in order. A migration fails during an upgrade, so webservice and Sidekiq
// stay paused at the old version. Their pods must remain able to start until the upgrade goes on.

// restartPausedPods fails the migration of an upgrade that adds a login provider, and expects deleted pods to return.
func restartPausedPods(gitlab instance) {
	gitlab.setFault("migrate", "exit 1")
	gitlab.kubectl("create", "secret", "generic", "oidc", "--from-literal=provider=name: openid_connect")
	const newValues = "global: {appConfig: {omniauth: {enabled: true, providers: [{secret: oidc, key: provider}]}}}"
	gitlab.setSpec("version: {version: " + newVersion + "}, chart: {values: {" + newValues + "}}")
	gitlab.awaitCause("gitlab-migrations")

	// The new configuration reads the provider's file, which the old pods do not mount.
	gitlab.replacePods("app=webservice")
	gitlab.replacePods("app=sidekiq")
}

// crashPausedPods expects a crashing old pod to come before the failed migration, with its log as the only advice.
func crashPausedPods(gitlab instance) {
	gitlab.setFault("wait-sidekiq", "echo 'no route to the database'; exit 1")
	gitlab.kubectl("delete", "pods", "-l", "app=sidekiq")

	crash := gitlab.awaitCause("container dependencies of pod gitlab-sidekiq")
	gitlab.Expect(crash.Severity).To(Equal("error"))
	gitlab.Expect(crash.Commands).To(ConsistOf(ContainSubstring(" logs ")))
	gitlab.setFault("wait-sidekiq", "")
}

// moveDatabaseOfPausedPods expects a new address of PostgreSQL to reach the old pods.
func moveDatabaseOfPausedPods(gitlab instance) {
	gitlab.kubectl("expose", "deployment/servers", "--name", "standby", "--port", "5432")
	gitlab.kubectl("patch", "service", "servers", "-p", `{"spec":{"ports":[{"port":5432,"$patch":"delete"}]}}`)

	gitlab.setSpec("postgresql: {host: standby." + gitlab.namespace + ".svc.cluster.local}")
	gitlab.Eventually(gitlab.kubectl).WithArguments("get", "configmap", "gitlab-sidekiq", "-o", "yaml").
		Should(ContainSubstring("standby."))
	gitlab.replacePods("app=sidekiq")
}

// changePasswordOfPausedPods expects RestartRequired to advise deleting the pods of one component after the other.
func changePasswordOfPausedPods(gitlab instance) {
	// GitLab strips the newline, so the Secret changes and the password stays valid.
	gitlab.kubectl("patch", "secret", "servers", "-p", `{"stringData":{"password":"password-for-a-test\n"}}`)

	advice := func() string {
		const path = `jsonpath={.status.conditions[?(@.type=="RestartRequired")].message}`
		message := gitlab.kubectl("get", "gitlabcore", "gitlab", "-o", path)
		return regexp.MustCompile(`kubectl delete pod [^;]*`).FindString(message)
	}
	for _, component := range []string{"sidekiq", "webservice"} {
		gitlab.Eventually(advice).Should(ContainSubstring(component))
		gitlab.run("bash", "-c", advice())
		gitlab.awaitReadyPod("app=" + component)
	}
	gitlab.Eventually(advice).Should(BeEmpty())
}

// finishMigration expects the upgrade to complete once the fault and the failed Job are gone.
func finishMigration(gitlab instance) {
	gitlab.setFault("migrate", "")
	gitlab.kubectl("delete", "jobs", "-l", "app=migrations")
	gitlab.awaitReady(newVersion)
}

// replacePods deletes the pod of a component, and waits until its successor is ready.
func (i instance) replacePods(selector string) {
	i.t.Helper()
	i.kubectl("delete", "pods", "-l", selector)
	i.awaitReadyPod(selector)
}

// awaitReadyPod waits until exactly one pod matches a selector, and is ready.
func (i instance) awaitReadyPod(selector string) {
	i.t.Helper()
	i.Eventually(i.podFields).WithArguments(selector, `.status.conditions[?(@.type=="Ready")].status`).
		Should(ConsistOf("True"))
}
