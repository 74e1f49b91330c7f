package pods_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/testing/servers"
)

// Before an upgrade, the preflight pod checks the servers that the new GitLab needs. Here they are real, apart from
// ClickHouse. Only the Secret key "password" has the right password.
func TestThePreflightPod(t *testing.T) {
	skipUnlessPodsCanRun(t)
	reviewer := publishedReviewer(t)
	postgres16 := servers.StartPostgreSQL(t, 16, servers.FreePort(t))
	postgres17 := servers.StartPostgreSQL(t, 17, servers.FreePort(t))
	pooler := servers.StartPgBouncer(t, postgres17)
	redis := servers.StartRedis(t)
	clickHouse := httptest.NewServer(http.HandlerFunc(serveClickHouse))
	t.Cleanup(clickHouse.Close)

	const noRetries = `chart: {values: {global: {extraEnv: {WAIT_FOR_TIMEOUT: "0"}}}}`
	type preflightCase struct {
		name          string
		version       string
		spec          []string
		wantFailures  []string // The start of each failure.
		wantUnchecked []string
	}
	tests := []preflightCase{
		{
			name:    "passes if all servers are usable",
			version: "10.3.0",
			spec: []string{
				withClickHouse(clickHouse.URL, "gitlab", "password"),
				otherDatabases{
					registryPort:       postgres17.Port,
					praefectPort:       postgres17.Port,
					openBaoPort:        postgres16.Port,
					openBaoPasswordKey: "password",
				}.spec(),
			},
		},
		{
			name:    "retries connections that are dropped at first",
			version: "10.0.2",
			spec:    []string{serverPorts(lateProxy(t, pooler), lateProxy(t, redis))},
		},
		{
			name:    "fails for servers that are down",
			version: "10.0.2",
			spec: []string{
				noRetries,
				serverPorts(servers.FreePort(t), redis),
				withClickHouse(fmt.Sprint("http://127.0.0.1:", servers.FreePort(t)), "gitlab", "password"),
			},
			wantFailures: []string{"PostgreSQL does not answer", "ClickHouse does not answer"},
		},
		{
			name:    "fails for wrong passwords, and leaves an unreachable registry database unchecked",
			version: "10.3.0",
			spec: []string{
				noRetries,
				withClickHouse(clickHouse.URL, "gitlab", "other"),
				otherDatabases{
					registryPort:       servers.FreePort(t),
					praefectPort:       postgres17.Port,
					openBaoPort:        postgres17.Port,
					openBaoPasswordKey: "other",
				}.spec(),
			},
			wantFailures:  []string{"ClickHouse refuses the login", "PostgreSQL (openbao) refuses the login"},
			wantUnchecked: []string{"PostgreSQL (registry)"},
		},
		{
			name:    "fails for databases that are missing or too old",
			version: "10.3.0",
			spec: []string{
				withClickHouse(clickHouse.URL, "typo", "password"),
				otherDatabases{
					registryPort:       postgres16.Port,
					praefectPort:       postgres16.Port,
					openBaoPort:        postgres16.Port,
					openBaoPasswordKey: "password",
				}.spec(),
			},
			wantFailures: []string{
				"ClickHouse has no database",
				"PostgreSQL (praefect) has version 16",
				"PostgreSQL (registry) has version 16",
			},
		},
	}
	if program := os.Getenv("REDIS_6"); program != "" {
		onRedis6 := []string{serverPorts(pooler, servers.StartRedisFrom(t, program))}
		tests = append(tests, []preflightCase{
			{
				name:         "fails for GitLab 19 on Redis 6",
				version:      "10.0.2",
				spec:         onRedis6,
				wantFailures: []string{"Redis has version 6, and the new GitLab needs 7"},
			},
			{
				name:    "passes for GitLab 18 on Redis 6",
				version: "9.11.4",
				spec:    onRedis6,
			},
		}...)
	} else {
		t.Log("REDIS_6 names no redis-server of version 6, so its cases are left out")
	}

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			spec := append([]string{backupStorage, serverPorts(pooler, redis)}, tt.spec...)
			k := install(t, reviewer, "", coreWithBackups(t, tt.version, spec...))
			job, err := upgrade.Preflight{GitLabVersion: k.gitLabVersion}.Job(k.objects)
			k.must(err)
			if strings.Contains(fmt.Sprint(job), `"port":"5432"`) {
				t.Fatal("a database has the default port, where no server of this test listens")
			}

			got, log := k.runJob(job)

			if !slices.EqualFunc(got.Failures, tt.wantFailures, strings.HasPrefix) {
				t.Errorf("Failures = %q, want them to start with %q\n%s", got.Failures, tt.wantFailures, log)
			}
			if !slices.Equal(got.Unchecked, tt.wantUnchecked) {
				t.Errorf("Unchecked = %q, want %q\n%s", got.Unchecked, tt.wantUnchecked, log)
			}
			wantComplete := len(tt.wantFailures) == 0
			if complete := got.State == readiness.Complete; complete != wantComplete {
				t.Errorf("complete = %t, want %t; state: %v\n%s", complete, wantComplete, got.State, log)
			}
			if strings.Contains(log, servers.Password[:4]) {
				t.Errorf("the log has the password:\n%s", log)
			}
		})
	}
}

// serverPorts returns a part of a spec with the ports of GitLab's own PostgreSQL and Redis.
func serverPorts(postgresql, redis int) string {
	return fmt.Sprintf(`chart: {values: {global: {psql: {port: %d}, redis: {port: %d}}}}`, postgresql, redis)
}

// withClickHouse returns a part of a spec that turns ClickHouse on.
func withClickHouse(url, database, passwordKey string) string {
	return fmt.Sprintf(`
clickhouse:
  url: %q
  database: %s
  username: gitlab
  passwordSecretRef: {name: servers, key: %s}`, url, database, passwordKey)
}

// otherDatabases says where the components with a database of their own connect to.
type otherDatabases struct {
	registryPort, praefectPort, openBaoPort int
	openBaoPasswordKey                      string
}

// spec returns a part of a spec that turns those components on.
func (d otherDatabases) spec() string {
	return fmt.Sprintf(`
chart:
  values:
    openbao:
      install: true
      config: {storage: {postgresql: {connection: {port: %[3]d}}}}
    registry:
      enabled: true
      storage: {secret: servers, key: registry}
      database:
        enabled: true
        host: 127.0.0.1
        port: %[1]d
        user: gitlab
        name: postgres
        password: {secret: servers, key: password}
    global:
      praefect:
        enabled: true
        psql:
          host: 127.0.0.1
          port: %[2]d
          user: gitlab
          dbName: postgres
        dbSecret: {secret: servers, key: password}
      openbao:
        enabled: true
        psql:
          host: 127.0.0.1
          port: %[3]d
          username: gitlab
          database: postgres
          password: {secret: servers, key: %[4]s}`,
		d.registryPort, d.praefectPort, d.openBaoPort, d.openBaoPasswordKey)
}

// serveClickHouse stands in for the HTTP interface of ClickHouse.
func serveClickHouse(w http.ResponseWriter, request *http.Request) {
	if _, password, _ := request.BasicAuth(); password != servers.Password {
		http.Error(w, "Code: 516. DB::Exception: Authentication failed", http.StatusForbidden)
	} else if request.URL.Query().Get("database") != "gitlab" {
		http.Error(w, "Code: 81. DB::Exception: Database does not exist", http.StatusNotFound)
	}
}

// lateProxy returns the port of a proxy that drops its first two connections, and forwards the others.
func lateProxy(t *testing.T, port int) int {
	t.Helper()

	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	must(t, err)
	t.Cleanup(func() { _ = listener.Close() })

	go func() {
		for count := 0; ; count++ {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			if count < 2 {
				_ = client.Close()
				continue
			}
			go forward(client, port)
		}
	}()
	return listener.Addr().(*net.TCPAddr).Port
}

// forward connects a client to a port on loopback, until either side closes.
func forward(client net.Conn, port int) {
	defer func() { _ = client.Close() }()

	server, err := net.DialTCP("tcp", nil, &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port})
	if err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(server, client)
		_ = server.Close()
	}()
	_, _ = io.Copy(client, server)
}
