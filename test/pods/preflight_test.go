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

// lateProxy forwards to a port, except for the first two connections.
func lateProxy(t *testing.T, port int) int {
	t.Helper()
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for count := 0; ; count++ {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer func() { _ = client.Close() }()
				if count < 2 {
					return
				}
				if server, err := net.DialTCP("tcp", nil, &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port}); err == nil {
					go func() { _, _ = io.Copy(server, client); _ = server.Close() }()
					_, _ = io.Copy(client, server)
				}
			}()
		}
	}()
	return listener.Addr().(*net.TCPAddr).Port
}

// clickHouse stands in for the HTTP interface of ClickHouse.
func clickHouse(w http.ResponseWriter, r *http.Request) {
	if _, password, _ := r.BasicAuth(); password != servers.Password {
		http.Error(w, "Code: 516. DB::Exception: Authentication failed", http.StatusForbidden)
	} else if r.URL.Query().Get("database") != "gitlab" {
		http.Error(w, "Code: 81. DB::Exception: Database does not exist", http.StatusNotFound)
	}
}

func TestThePreflightPod(t *testing.T) {
	needsPods(t)
	r := published(t)
	old, current := servers.StartPostgreSQL(t, 16, servers.FreePort(t)), servers.StartPostgreSQL(t, 17, servers.FreePort(t))
	pooler, redis := servers.StartPgBouncer(t, current), servers.StartRedis(t)
	analytics := httptest.NewServer(http.HandlerFunc(clickHouse))
	t.Cleanup(analytics.Close)
	at := func(postgresql, redis int) string {
		return fmt.Sprintf(`chart: {values: {global: {psql: {port: %d}, redis: {port: %d}}}}`, postgresql, redis)
	}
	withClickHouse := func(url, database, key string) string {
		return fmt.Sprintf(`clickhouse: {url: %q, database: %s, username: gitlab, passwordSecretRef: {name: servers, key: %s}}`, url, database, key)
	}
	others := func(registry, praefect, openBao int, key string) string {
		return fmt.Sprintf(`chart: {values: {openbao: {install: true, config: {storage: {postgresql: {connection: {port: %[3]d}}}}},
  registry: {enabled: true, storage: {secret: servers, key: registry}, database: {enabled: true, host: 127.0.0.1, port: %[1]d, user: gitlab, name: postgres, password: {secret: servers, key: password}}},
  global: {praefect: {enabled: true, psql: {host: 127.0.0.1, port: %[2]d, user: gitlab, dbName: postgres}, dbSecret: {secret: servers, key: password}},
    openbao: {enabled: true, psql: {host: 127.0.0.1, port: %[3]d, username: gitlab, database: postgres, password: {secret: servers, key: %[4]s}}}}}}`,
			registry, praefect, openBao, key)
	}
	const once = `chart: {values: {global: {extraEnv: {WAIT_FOR_TIMEOUT: "0"}}}}`
	type preflightCase struct {
		version                    string
		parts, failures, unchecked []string
	}
	cases := map[string]preflightCase{
		"all is well":      {"10.3.0", []string{withClickHouse(analytics.URL, "gitlab", "password"), others(current.Port, current.Port, old.Port, "password")}, nil, nil},
		"late connections": {"10.0.2", []string{at(lateProxy(t, pooler), lateProxy(t, redis))}, nil, nil},
		"servers that are down": {
			"10.0.2", []string{once, at(servers.FreePort(t), redis), withClickHouse(fmt.Sprint("http://127.0.0.1:", servers.FreePort(t)), "gitlab", "password")},
			[]string{"PostgreSQL does not answer", "ClickHouse does not answer"}, nil,
		},
		"wrong passwords": {
			"10.3.0", []string{once, withClickHouse(analytics.URL, "gitlab", "other"), others(servers.FreePort(t), current.Port, current.Port, "other")},
			[]string{"ClickHouse refuses the login", "PostgreSQL (openbao) refuses the login"}, []string{"PostgreSQL (registry)"},
		},
		"other databases that are too old or missing": {
			"10.3.0", []string{withClickHouse(analytics.URL, "typo", "password"), others(old.Port, old.Port, old.Port, "password")},
			[]string{"ClickHouse has no database", "PostgreSQL (praefect) has version 16", "PostgreSQL (registry) has version 16"}, nil,
		},
	}
	if program := os.Getenv("REDIS_6"); program != "" {
		part := at(pooler, servers.StartRedisFrom(t, program))
		cases["GitLab 19 on Redis 6"] = preflightCase{"10.0.2", []string{part}, []string{"Redis has version 6, and the new GitLab needs 7"}, nil}
		cases["GitLab 18 on Redis 6"] = preflightCase{"9.11.4", []string{part}, nil, nil}
	} else {
		t.Log("REDIS_6 names no redis-server of version 6, so its cases are left out")
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			k := install(t, r, "", core(t, tc.version, append([]string{storage, at(pooler, redis)}, tc.parts...)...))
			job, err := upgrade.Preflight{GitLabVersion: k.gitLabVersion}.Job(k.objects)
			k.must(err)
			if strings.Contains(fmt.Sprint(job), `"port":"5432"`) {
				t.Fatal("a database has the default port, where no server of this test listens")
			}
			got, log := k.job(job)
			if !slices.EqualFunc(got.Failures, tc.failures, strings.HasPrefix) || !slices.Equal(got.Unchecked, tc.unchecked) || (got.State == readiness.Complete) != (tc.failures == nil) {
				t.Errorf("state %v, failures %q, not checked %q\n%s", got.State, got.Failures, got.Unchecked, log)
			}
			if strings.Contains(log, servers.Password[:4]) {
				t.Errorf("the log has the password:\n%s", log)
			}
		})
	}
}
