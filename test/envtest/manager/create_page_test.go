//go:build bridge

package manager_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/internal/testing/servers"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/managers"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// pageBlock matches a block of commands, or a file with the sentence that names it.
var pageBlock = regexp.MustCompile("(?s)(?:Save this as `([^`]+)`(?:[^`]|`[^`]+`[^`])*?)?\n```(sh|yaml|ini)\n(.*?)```")

// TestCreateAnInstanceWorksAsWritten runs the commands of that section against PostgreSQL, Redis, an API server and the built manager.
// Played are the object storage, helm show, and the controllers of workloads and Jobs.
func TestCreateAnInstanceWorksAsWritten(t *testing.T) {
	if _, err := exec.LookPath("s3cmd"); err != nil || servers.Missing() != "" {
		t.Skip("needs s3cmd, Redis and PostgreSQL: ", err, servers.Missing())
	}
	t.Parallel()
	g, ctx, dir := NewWithT(t), t.Context(), t.TempDir()
	server := world.Start(t, world.Own(t), world.Routing(t))
	archives := build.Archives(t, charts.GitLab(), "10.3.0")
	managers.RunProgram(t, server, program.Manager(t), archives)
	var buckets sync.Map
	storage := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut {
			buckets.Store(strings.Trim(r.URL.Path, "/"), true)
		}
	}))
	defer storage.Close()
	_, section, _ := strings.Cut(testfile.Text(t, "../../../docs/gitlab/run.md"), "\n## Create an instance\n")
	section, _, _ = strings.Cut(section, "\n## ")
	_, settings, _ := strings.Cut(section, "```properties\n")
	settings, _, _ = strings.Cut(settings, "```")
	postgresql := servers.StartManagedPostgreSQL(t, 17, servers.FreePort(t), strings.Fields(strings.ReplaceAll(settings, " = ", "="))...)
	local := strings.NewReplacer(
		"-h postgresql.example.com", "-h 127.0.0.1 -p "+strconv.Itoa(postgresql.Port),
		"-h redis.example.com", "-h 127.0.0.1 -p "+strconv.Itoa(servers.StartRedis(t)),
		"host_base = s3.example.com", "use_https = False\nhost_base = "+storage.Listener.Addr().String(),
		"host_bucket = s3.example.com", "host_bucket = "+storage.Listener.Addr().String(),
		// Only the stand-in has this Role. test/pods requires that the published chart renders none for the example.
		"        toolbox:\n", "        webservice: {rbac: {create: false}}\n        toolbox:\n",
	)
	must(t, os.WriteFile(filepath.Join(dir, "check-postgresql.sql"), []byte(testfile.Text(t, "../../../examples/check-postgresql.sql")), 0o600))
	run := func(script string) (string, error) {
		const prelude = `helm() { echo "version: 10.3.0"; }` + "\n"
		cmd := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", prelude+local.Replace(script))
		cmd.Dir, cmd.Env = dir, []string{
			"PATH=" + strings.Join([]string{os.Getenv("KUBEBUILDER_ASSETS"), os.Getenv("POSTGRESQL_17"), os.Getenv("PATH")}, ":"), "HOME=" + dir,
			"KUBECONFIG=" + managers.Kubeconfig(t, server), "PGPASSWORD=" + servers.Password,
			"POSTGRESQL_PASSWORD=another " + servers.Password, "REDIS_PASSWORD=" + servers.Password, "SMTP_PASSWORD=" + servers.Password,
		}
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	out, err := run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.crt -subj /CN=gitlab " +
		"-addext subjectAltName=DNS:gitlab.example.com,DNS:kas.example.com")
	g.Expect(err).NotTo(HaveOccurred(), out)
	// Until the manager listens, the API server answers that it cannot reach the webhook.
	example := testfile.Object(t, testfile.Text(t, "../../../examples/gitlab.yaml"))
	example.SetNamespace("default")
	g.Eventually(func() error { return server.Live.Create(ctx, example.DeepCopy(), client.DryRunAll) }, patience, poll).Should(Succeed())

	var transcript strings.Builder
	for _, block := range pageBlock.FindAllStringSubmatch(section, -1) {
		file, language, content := block[1], block[2], block[3]
		if language != "sh" {
			g.Expect(file).NotTo(BeEmpty(), content)
			must(t, os.WriteFile(filepath.Join(dir, file), []byte(local.Replace(content)), 0o600))
			continue
		}
		if strings.Contains(content, "--for=condition=Ready") {
			playControllers(t, server)
		}
		if strings.Contains(content, "CREATE USER") {
			out, err := run(content) // The page says that it can be run again.
			g.Expect(err).NotTo(HaveOccurred(), out)
		}
		if strings.Contains(content, "EXISTS amcheck") {
			out, _ := run(content)
			g.Expect(out).To(ContainSubstring("permission denied"))
			postgresql.Exec("ALTER ROLE postgres SUPERUSER") // In place of the provider's role, which plain PostgreSQL lacks.
		}
		if strings.Contains(content, "check-postgresql.sql") {
			untuned := servers.StartPostgreSQL(t, 16, servers.FreePort(t))
			out, err := run("POSTGRESQL_PASSWORD=$PGPASSWORD\n" + strings.Replace(content, "postgresql.example.com", "127.0.0.1 -p "+strconv.Itoa(untuned.Port), 1))
			g.Expect(out, err).To(And(ContainSubstring("|f"), Not(ContainSubstring("|t"))))
		}
		out, err := run(content)
		g.Expect(err).NotTo(HaveOccurred(), "%s\n%s", content, out)
		transcript.WriteString(out)
	}

	g.Expect(strings.Count(transcript.String(), "does match certificate")).To(Equal(2))
	g.Expect(transcript.String()).To(ContainSubstring("gitlabcore.apps.gitlab.com/gitlab condition met"))
	g.Expect(strings.Count(transcript.String(), "|t\n")).To(Equal(7), "the settings of PostgreSQL")
	g.Expect(transcript.String()).To(ContainSubstring("redis_version:"))
	g.Expect(transcript.String()).NotTo(ContainSubstring("Warning: "))
	out, err = run(`kubectl -n gitlab get gitlabcore gitlab -o jsonpath='{range .status.conditions[*]}{.type}={.status} {end}'`)
	g.Expect(out, err).To(And(ContainSubstring("ReferencesResolved=True"), Not(ContainSubstring("Warning"))))
	for _, named := range regexp.MustCompile(`[bB]ucket: ([\w-]+)`).FindAllStringSubmatch(section, -1) {
		_, created := buckets.Load(named[1])
		g.Expect(created).To(BeTrue(), "bucket %s", named[1])
	}

	out, err = run(databaseForARestore(t, section))
	g.Expect(err).NotTo(HaveOccurred(), out)
	g.Expect(out).To(ContainSubstring("CREATE DATABASE"))
	g.Expect(strings.Count(out, "|t\n")).To(Equal(7), out)
}

// databaseForARestore returns step 3 of "Restore an older database": its SQL, and then the section's commands for the database again.
func databaseForARestore(t *testing.T, section string) string {
	t.Helper()
	_, sql, _ := strings.Cut(testfile.Text(t, "../../../docs/gitlab/backup.md"), "```sql\n")
	sql, _, _ = strings.Cut(sql, "```")
	commands := []string{"psql -h postgresql.example.com -U postgres -d postgres -c '" + sql + "'"}
	for _, block := range pageBlock.FindAllStringSubmatch(section, -1) {
		if strings.Contains(block[3], "psql ") {
			commands = append(commands, block[3])
		}
	}
	return strings.Join(commands, "\n")
}

// playControllers ends Jobs and rolls workloads out until the test ends, and makes the one Secret of the hook that the page reads.
func playControllers(t *testing.T, server *world.Server) {
	t.Helper()
	password := &corev1.Secret{StringData: map[string]string{"password": "example-only"}}
	password.Namespace, password.Name = "gitlab", "gitlab-gitlab-initial-root-password"
	must(t, server.Live.Create(t.Context(), password))
	var playing sync.WaitGroup
	t.Cleanup(playing.Wait)
	playing.Go(func() {
		for ; t.Context().Err() == nil; time.Sleep(poll) {
			// A conflict with the manager is tried again.
			_ = world.EndJobs(t.Context(), server.Live, "gitlab")
			_ = world.RollOut(t.Context(), server.Live, "gitlab")
		}
	})
}
