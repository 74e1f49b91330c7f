package manual_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/manual"
	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/internal/testing/servers"
	"github.com/portcullis-operator/portcullis/test/charts"
)

const (
	addOnsPage  = "docs/gitlab/addons.md"
	inNamespace = "metadata: {namespace: gitlab}"
)

func TestTheExamplesOfSiphonAndOrbitGetNoFinding(t *testing.T) {
	command, chartFolder := program.Command(t), t.TempDir()
	must(t, charts.GitLab().WriteArchives(chartFolder, "10.4.1"))
	must(t, charts.Siphon().WriteArchives(chartFolder, "1.18.0"))
	must(t, charts.Orbit().WriteArchives(chartFolder, "4.1.0"))

	// Only the stand-in has a Role for webservice.
	const onStandIn = `spec: {version: {minor: "10.4"}, chart: {values: {gitlab: {webservice: {rbac: {create: false}}}}}}`
	const withClickHouse = `spec: {clickhouse: {url: "https://clickhouse.example.com:8443", username: gitlab,
  database: gitlab_clickhouse_main_production, passwordSecretRef: {name: gitlab-postgresql, key: password}}}`
	connection := exampleWith(t, addOnsPage, "orbitRef")
	core := withPatches(t, read(t, exampleInstance), inNamespace, onStandIn, withClickHouse, connection)
	secrets := createdSecrets(t, read(t, runPage)+read(t, addOnsPage))

	siphon := withPatches(t, exampleWith(t, addOnsPage, "kind: Siphon"), inNamespace)
	orbit := withPatches(t, exampleWith(t, addOnsPage, "kind: Orbit"), inNamespace)
	const otherHost = "spec: {graph: {host: graph.example.com}}"

	for name, orbit := range map[string]string{
		"with one ClickHouse":            orbit,
		"with the graph on another host": withPatches(t, orbit, otherHost, exampleWith(t, addOnsPage, "httpPort")),
	} {
		t.Run(name, func(t *testing.T) {
			manifests := strings.Join([]string{core, siphon, orbit}, "---\n") + secrets

			rendered := renderWithoutFindings(t, command, chartFolder, manifests)

			if strings.Contains(rendered, "http://clickhouse.example.com") {
				t.Error("a component reaches ClickHouse over plain HTTP")
			}
		})
	}
}

func TestTheRoleOfASiphonCanReplicate(t *testing.T) {
	requireVariables(t, "POSTGRESQL_17")
	settings := strings.Fields(strings.ReplaceAll(blocks(t, addOnsPage, "properties")[0], " = ", "="))
	server := servers.StartManagedPostgreSQL(t, 17, servers.FreePort(t), settings...)
	shell := databaseShell{dir: t.TempDir(), port: server.Port}
	shell.run(
		t,
		manual.Script(t, filepath.Join(root, runPage), "psql -h postgresql.example.com -U postgres -d postgres"),
	)
	server.Exec("ALTER ROLE postgres SUPERUSER")

	shell.run(t, manual.Procedures(t, filepath.Join(root, addOnsPage))["Create a Siphon"][0])
	// This stands in for GitLab's migrations and its Rake task.
	server.Exec("SET ROLE gitlab; CREATE TABLE projects (name text PRIMARY KEY); " +
		"CREATE PUBLICATION siphon_publication_main_1 FOR TABLE projects")

	const receive = `PGPASSWORD=$SIPHON_PASSWORD pg_recvlogical -h postgresql.example.com -U siphon ` +
		`-d gitlabhq_production --slot siphon --no-loop `
	shell.run(t, receive+"--create-slot --plugin pgoutput")
	server.Exec("INSERT INTO projects VALUES ('replicated-project')")
	end := server.Exec("SELECT pg_current_wal_lsn()")
	got := shell.run(
		t,
		receive+"--start -f - -o proto_version=1 -o publication_names=siphon_publication_main_1 -E "+end,
	)

	if !strings.Contains(got, "replicated-project") {
		t.Errorf("replication stream = %q, want the inserted row", got)
	}
}

// databaseShell runs the manual's commands with a local server in place of postgresql.example.com.
type databaseShell struct {
	dir  string
	port int
	// prelude runs before each script.
	prelude string
}

func (s databaseShell) run(t *testing.T, script string) string {
	t.Helper()
	variables := fmt.Sprintf(`export PATH="$POSTGRESQL_17:$PATH" PGPASSWORD='%s'
POSTGRESQL_PASSWORD="gitlab $PGPASSWORD" SIPHON_PASSWORD="siphon $PGPASSWORD" OPENBAO_PASSWORD="openbao $PGPASSWORD"
`, servers.Password)
	script = strings.ReplaceAll(script, "-h postgresql.example.com", fmt.Sprint("-h 127.0.0.1 -p ", s.port))
	return mustSucceed(t, s.dir, "bash", "-euo", "pipefail", "-c", variables+s.prelude+script)
}

func requireVariables(t *testing.T, names ...string) {
	t.Helper()
	for _, name := range names {
		if os.Getenv(name) == "" {
			t.Skip(name, "is not set")
		}
	}
}

// exampleWith returns the first YAML block of a page that has the text.
func exampleWith(t *testing.T, page, text string) string {
	t.Helper()
	for _, block := range blocks(t, page, "yaml") {
		if strings.Contains(block, text) {
			return block
		}
	}
	t.Fatalf("no example of %s has %q", page, text)
	return ""
}

func withPatches(t *testing.T, manifest string, patches ...string) string {
	t.Helper()
	for _, patch := range patches {
		manifest = string(patched(t, []byte(manifest), patch))
	}
	return manifest
}

// renderWithoutFindings returns the rendered objects, and fails the test if the manifests get an error or a warning.
func renderWithoutFindings(t *testing.T, command, chartFolder, manifests string) string {
	t.Helper()
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "gitlab.yaml"), []byte(manifests), 0o600))
	mustSucceed(t, dir, command, "validate", "--no-cache", "--fail-on-warning", "--charts", chartFolder, "gitlab.yaml")
	return mustSucceed(t, dir, command, "render", "--charts", chartFolder, "gitlab.yaml")
}
