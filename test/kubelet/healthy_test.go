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
	gitlab := newInstance(t)
	gitlab.installOperator()
	gitlab.SetDefaultEventuallyTimeout(*readyTimeout)
	checkPostgreSQL(gitlab)

	t.Log("installing chart", *fromChart)
	applyExample(gitlab, *fromChart)
	gitlab.awaitReady(*fromChart)
	verifyInstance(gitlab)
	fetchSignInPage(gitlab)

	t.Log("upgrading to chart", *toChart)
	applyExample(gitlab, *toChart)
	awaitUpgrade(gitlab)
	checkBackup(gitlab)
	verifyInstance(gitlab)
	fetchSignInPage(gitlab)
	gitlab.logStatus()
}

// checkPostgreSQL expects the server to meet the manual's requirements, which the stand-in would not notice.
func checkPostgreSQL(gitlab instance) {
	query := testfile.Text(gitlab.t, "../../examples/check-postgresql.sql")
	output := gitlab.kubectl("exec", "deployment/servers", "--",
		"psql", "-h", "127.0.0.1", "-U", "gitlab", "-d", "gitlabhq_production", "-Atx", "-c", query)
	gitlab.Expect(strings.Fields(output)).To(HaveEach(HaveSuffix("|t")), "each check must give t for true")
}

// applyExample applies examples/gitlab.yaml with the minor of a chart version.
func applyExample(gitlab instance, version string) {
	minor := version[:strings.LastIndex(version, ".")]
	template := testfile.Text(gitlab.t, "testdata/healthy.yaml")
	patch := strings.NewReplacer("MINOR", minor, "NAMESPACE", gitlab.namespace).Replace(template)
	const example = "../../examples/gitlab.yaml"
	manifest := gitlab.kubectl("patch", "--local", "-f", example, "--type", "merge", "-p", patch, "-o", "yaml")
	gitlab.apply(manifest)
}

// awaitUpgrade waits for the sign that docs/gitlab/upgrade.md names. An instance can be Ready before the last stage.
func awaitUpgrade(gitlab instance) {
	gitlab.Eventually(gitlab.try, *upgradeTimeout).
		WithArguments("portcullis", "status", "gitlab", "-n", gitlab.namespace).
		Should(MatchRegexp(`Last upgrade:\s+Complete`))
	gitlab.SetDefaultEventuallyTimeout(10 * time.Minute)
	gitlab.awaitReady(*toChart)

	// Later commands must not reach a pod of the old version.
	gitlab.Eventually(gitlab.podFields, "5m").
		WithArguments("app in (toolbox,webservice)", ".metadata.deletionTimestamp").
		Should(BeEmpty())
}

// verifyInstance runs step 1 of "Verify the instance" from the manual.
func verifyInstance(gitlab instance) {
	steps := manual.Procedures(gitlab.t, "../../docs/gitlab/run.md")["Verify the instance"]
	gitlab.Expect(steps).NotTo(BeEmpty())
	script := strings.ReplaceAll(steps[0], "-n gitlab ", "-n "+gitlab.namespace+" ")

	// These tasks also exit with 0 when they find a fault, so their output decides.
	output := gitlab.run("bash", "-e", "-c", script)
	gitlab.diagnostics().save("verification.txt", output)
	lines := strings.Split(output, "\n")
	gitlab.Expect(lines).To(ContainElement(MatchRegexp(`^\s*up\s+\d+`)), "no migration is up")
	gitlab.Expect(lines).NotTo(ContainElement(MatchRegexp(`^\s*down\s+\d+`)), "a migration is down")
	gitlab.Expect(lines).To(ContainElement(MatchRegexp(`default \.\.\. \S*OK`)), "Gitaly's storage is not OK")
	gitlab.Expect(lines).To(ContainElement(ContainSubstring("Total: 0 row(s) affected")), "a value fails to decrypt")
}

// fetchSignInPage sends the request that an ingress controller would send to the backend of the Ingress.
func fetchSignInPage(gitlab instance) {
	ingress := func(template string) string {
		return gitlab.kubectl("get", "ingress", "gitlab-webservice-default", "-o", "jsonpath="+template)
	}
	host := ingress("{.spec.rules[0].host}")
	backend := ingress(`{range .spec.rules[0].http.paths[?(@.path=="/")].backend.service}{.name}:{.port.number}{end}`)

	// The first request to a new Rails process can time out.
	page := gitlab.kubectl("exec", "deployment/servers", "--",
		"curl", "--silent", "--show-error", "--fail", "--max-time", "90", "--retry", "3",
		"--header", "Host: "+host, "--header", "X-Forwarded-Proto: https", "http://"+backend+"/users/sign_in")
	gitlab.Expect(page).To(ContainSubstring(`data-page="sessions:new"`))
}

// checkBackup expects that the status names an archive of the old version, and that the S3 server has it.
func checkBackup(gitlab instance) {
	lastBackup := func(field string) string {
		return gitlab.kubectl("get", "gitlabcore", "gitlab", "-o", "jsonpath={.status.lastBackup."+field+"}")
	}
	gitlab.Expect(lastBackup("version")).To(Equal(*fromChart))
	archive := lastBackup("archive")
	gitlab.Expect(archive).To(HavePrefix("s3://example-gitlab-backups/"))

	file := "/tmp/buckets/" + strings.TrimPrefix(archive, "s3://")
	archivedFiles := gitlab.kubectl("exec", "deployment/servers", "--", "tar", "-tf", file)
	gitlab.Expect(archivedFiles).To(ContainSubstring("database.sql"))
}
