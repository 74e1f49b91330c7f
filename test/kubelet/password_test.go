package kubelet_test

import (
	. "github.com/onsi/gomega"
)

// correctMistypedPassword is TestFailures/password. Without automatic restarts, pods keep the password that they
// started with. After its correction, the status must advise a restart instead of reporting only the crash.
func correctMistypedPassword(gitlab instance) {
	setPassword := func(password string) {
		gitlab.apply(`
apiVersion: v1
kind: Secret
metadata: {name: redis}
stringData: {password: ` + password + `}`)
	}
	setPassword("password-for-a-test")
	noAutomaticRestarts := manifestEdit{from: "onSecretChange: Restart", to: ""}
	ownSecretForRedis := manifestEdit{
		from: "{name: servers, key: password}\n  objectStorage",
		to:   "{name: redis, key: password}\n  objectStorage",
	}
	gitlab.create(oldVersion, noAutomaticRestarts, ownSecretForRedis)
	gitlab.awaitReady(oldVersion)

	// GitLab's own init container logs in to Redis too.
	gitlab.setFault("wait-sidekiq", `REDISCLI_AUTH=$(cat /etc/gitlab/redis/redis-password) redis-cli -h servers ping |
		grep -q PONG || { echo "Redis refuses the login"; exit 1; }`)

	// The advised restart gives Sidekiq the wrong password, and it crashes.
	setPassword("mistyped")
	staleSecret := gitlab.awaitCause("last change of Secret redis")
	restartOutput := gitlab.runAdvised(staleSecret, "restart")
	gitlab.Expect(restartOutput).To(ContainSubstring("sidekiq"))
	crash := gitlab.awaitCause("CrashLoopBackOff: container dependencies of pod gitlab-sidekiq")
	logsOutput := gitlab.runAdvised(crash, "logs")
	gitlab.Expect(logsOutput).To(ContainSubstring("Redis refuses the login"))

	// After the correction, another restart is the remedy.
	setPassword("password-for-a-test")
	gitlab.awaitNotReady("^pods started before the last change of Secret redis")
	firstProblem := gitlab.awaitCause("last change of Secret redis")
	gitlab.Expect(firstProblem.Severity).To(Equal("error"))
	restartOutput = gitlab.runAdvised(firstProblem, "restart")
	gitlab.Expect(restartOutput).To(ContainSubstring("sidekiq"))
	gitlab.awaitReady(oldVersion)
}
