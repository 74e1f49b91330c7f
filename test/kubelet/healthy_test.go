package kubelet_test

import (
	"flag"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/testing/manual"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

var (
	fromChart = flag.String("from-chart", oldVersion, "the chart version that TestHealthy installs")
	toChart   = flag.String("to-chart", newVersion, "the chart version that TestHealthy upgrades to")

	// The default is below the hour for which Kubernetes keeps events.
	readyTimeout   = flag.Duration("ready-timeout", 50*time.Minute, "how long TestHealthy waits for the installation")
	upgradeTimeout = flag.Duration("upgrade-timeout", 90*time.Minute, "how long TestHealthy waits for the upgrade")
)

// The manual's example installs, works, and upgrades with a backup.
// The node's images decide whether GitLab or the stand-in runs. The steps are the same for both.
func TestHealthy(t *testing.T) {
	// The instance comes first, so that its diagnostics also cover an operator that does not start.
	i := newInstance(t)
	i.installOperator()
	i.SetDefaultEventuallyTimeout(*readyTimeout)
	checkPostgreSQL(i)

	t.Log("installing chart", *fromChart)
	applyExample(i, *fromChart)
	i.awaitReady(*fromChart)
	verifyInstance(i)
	fetchSignInPage(i)

	t.Log("upgrading to chart", *toChart)
	applyExample(i, *toChart)
	awaitUpgrade(i)
	checkBackup(i)
	verifyInstance(i)
	fetchSignInPage(i)
	i.logStatus()
}

// checkPostgreSQL expects the server to meet the manual's requirements, which the stand-in would not notice.
func checkPostgreSQL(i instance) {
	query := testfile.Text(i.t, "../../examples/check-postgresql.sql")
	output := i.kubectl("exec", "deployment/servers", "--",
		"psql", "-h", "127.0.0.1", "-U", "gitlab", "-d", "gitlabhq_production", "-Atx", "-c", query)
	i.Expect(strings.Fields(output)).To(HaveEach(HaveSuffix("|t")))
}

// applyExample applies examples/gitlab.yaml with the minor of a chart version.
func applyExample(i instance, version string) {
	minor := version[:strings.LastIndex(version, ".")]
	template := testfile.Text(i.t, "testdata/healthy.yaml")
	patch := strings.NewReplacer("MINOR", minor, "NAMESPACE", i.namespace).Replace(template)
	i.apply(
		i.kubectl("patch", "--local", "-f", "../../examples/gitlab.yaml", "--type", "merge", "-p", patch, "-o", "yaml"),
	)
}

// awaitUpgrade waits for the sign that docs/gitlab/upgrade.md names. An instance can be Ready before the last stage.
func awaitUpgrade(i instance) {
	i.Eventually(i.try, *upgradeTimeout).WithArguments("portcullis", "status", "gitlab", "-n", i.namespace).
		Should(MatchRegexp(`Last upgrade:\s+Complete`))
	i.SetDefaultEventuallyTimeout(10 * time.Minute)
	i.awaitReady(*toChart)

	// Later commands must not reach a pod of the old version.
	i.Eventually(i.fields, "5m").WithArguments("pods", "app in (toolbox,webservice)", ".metadata.deletionTimestamp").
		Should(BeEmpty())
}

// verifyInstance runs step 1 of "Verify the instance" from the manual.
func verifyInstance(i instance) {
	steps := manual.Procedures(i.t, "../../docs/gitlab/run.md")["Verify the instance"]
	i.Expect(steps).NotTo(BeEmpty())
	script := strings.ReplaceAll(steps[0], "-n gitlab ", "-n "+i.namespace+" ")

	// These tasks also exit with 0 when they find a fault, so their output decides.
	output := i.run("bash", "-e", "-c", script)
	i.diagnostics().save("verification.txt", output)
	lines := strings.Split(output, "\n")
	i.Expect(lines).To(ContainElement(MatchRegexp(`^\s*up\s+\d+`)), "no migration is up")
	i.Expect(lines).NotTo(ContainElement(MatchRegexp(`^\s*down\s+\d+`)), "a migration is down")
	i.Expect(lines).To(ContainElement(MatchRegexp(`default \.\.\. \S*OK`)), "Gitaly's storage is not OK")
	i.Expect(lines).To(ContainElement(ContainSubstring("Total: 0 row(s) affected")), "a value fails to decrypt")
}

// fetchSignInPage sends the request that an ingress controller would send to the backend of the Ingress.
func fetchSignInPage(i instance) {
	ingress := func(template string) string {
		return i.kubectl("get", "ingress", "gitlab-webservice-default", "-o", "jsonpath="+template)
	}
	host := ingress("{.spec.rules[0].host}")
	backend := ingress(`{range .spec.rules[0].http.paths[?(@.path=="/")].backend.service}{.name}:{.port.number}{end}`)

	// The first request to a new Rails process can time out.
	page := i.kubectl("exec", "deployment/servers", "--",
		"curl", "--silent", "--show-error", "--fail", "--max-time", "90", "--retry", "3",
		"--header", "Host: "+host, "--header", "X-Forwarded-Proto: https", "http://"+backend+"/users/sign_in")
	i.Expect(page).To(ContainSubstring(`data-page="sessions:new"`))
}

// checkBackup expects that the status names an archive of the old version, and that the S3 server has it.
func checkBackup(i instance) {
	lastBackup := func(field string) string {
		return i.kubectl("get", "gitlabcore", "gitlab", "-o", "jsonpath={.status.lastBackup."+field+"}")
	}
	i.Expect(lastBackup("version")).To(Equal(*fromChart))
	archive := lastBackup("archive")
	i.Expect(archive).To(HavePrefix("s3://example-gitlab-backups/"))

	file := "/tmp/buckets/" + strings.TrimPrefix(archive, "s3://")
	i.Expect(i.kubectl("exec", "deployment/servers", "--", "tar", "-tf", file)).To(ContainSubstring("database.sql"))
}
