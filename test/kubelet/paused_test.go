package kubelet_test

import (
	"regexp"

	. "github.com/onsi/gomega"
)

// restartPausedPods leaves the instance with a failed migration, and with old pods that have restarted.
func restartPausedPods(i instance) {
	i.setFault("migrate", "exit 1")
	i.kubectl("create", "secret", "generic", "oidc", "--from-literal=provider=name: openid_connect")
	i.setSpec("version: {version: " + newVersion + "}, chart: {values: {global: {appConfig: {" +
		"omniauth: {enabled: true, providers: [{secret: oidc, key: provider}]}}}}}")
	i.awaitCause("gitlab-migrations")

	// The new configuration reads the provider's file, which the old pods do not mount.
	i.replacePods("app=webservice")
	i.replacePods("app=sidekiq")
}

func crashPausedPods(i instance) {
	i.setFault("wait-sidekiq", "echo 'no route to the database'; exit 1")
	i.kubectl("delete", "pods", "-l", "app=sidekiq")

	crash := i.awaitCause("container dependencies of pod gitlab-sidekiq")
	i.Expect(crash.Severity).To(Equal("error"))
	i.Expect(crash.Commands).To(ConsistOf(ContainSubstring(" logs ")))
	i.setFault("wait-sidekiq", "")
}

func moveDatabaseOfPausedPods(i instance) {
	i.kubectl("expose", "deployment/servers", "--name", "standby", "--port", "5432")
	i.kubectl("patch", "service", "servers", "-p", `{"spec":{"ports":[{"port":5432,"$patch":"delete"}]}}`)

	i.setSpec("postgresql: {host: standby." + i.namespace + ".svc.cluster.local}")
	i.Eventually(i.kubectl).WithArguments("get", "configmap", "gitlab-sidekiq", "-o", "yaml").
		Should(ContainSubstring("standby."))
	i.replacePods("app=sidekiq")
}

func changePasswordOfPausedPods(i instance) {
	// GitLab strips the newline, so the Secret changes and the password stays valid.
	i.kubectl("patch", "secret", "servers", "-p", `{"stringData":{"password":"password-for-a-test\n"}}`)

	advice := func() string {
		const path = `jsonpath={.status.conditions[?(@.type=="RestartRequired")].message}`
		message := i.kubectl("get", "gitlabcore", "gitlab", "-o", path)
		return regexp.MustCompile(`kubectl delete pod [^;]*`).FindString(message)
	}
	for _, component := range []string{"sidekiq", "webservice"} {
		i.Eventually(advice).Should(ContainSubstring(component))
		i.run("bash", "-c", advice())
		i.awaitReadyPod("app=" + component)
	}
	i.Eventually(advice).Should(BeEmpty())
}

func finishMigration(i instance) {
	i.setFault("migrate", "")
	i.kubectl("delete", "jobs", "-l", "app=migrations")
	i.awaitReady(newVersion)
}

func (i instance) replacePods(selector string) {
	i.t.Helper()
	i.kubectl("delete", "pods", "-l", selector)
	i.awaitReadyPod(selector)
}

func (i instance) awaitReadyPod(selector string) {
	i.t.Helper()
	i.Eventually(i.fields).WithArguments("pods", selector, `.status.conditions[?(@.type=="Ready")].status`).
		Should(ConsistOf("True"))
}
