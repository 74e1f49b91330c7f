// Package servers runs real PostgreSQL, PgBouncer, Redis and MinIO on loopback, and the pods of an upgrade's Jobs
// against them. It also finds ports for other servers. Test only.
package servers

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"
)

const (
	// Password is that of both servers. It has characters that need quoting in a URL, in YAML and in a shell.
	Password = `p@ss: w/"%41#$x`
	// User is the chart's default.
	User = "gitlab"
	// Database is the chart's default.
	Database = "gitlabhq_production"

	// nobody is the user and group of the servers that refuse to run as root.
	nobody = 65534
)

// Missing says which program is not installed, empty where all are.
func Missing() string {
	for _, program := range []string{"ruby", "redis-server"} {
		if _, err := exec.LookPath(program); err != nil {
			return program + " is not on the PATH"
		}
	}

	for _, major := range []int{16, 17} {
		if _, err := os.Stat(filepath.Join(programs(major), "postgres")); err != nil || programs(major) == "" {
			return fmt.Sprintf("POSTGRESQL_%d does not name the bin directory of PostgreSQL %d", major, major)
		}
	}
	return ""
}

// programs returns the bin directory of a major version of PostgreSQL, or "" if no variable names it.
func programs(major int) string { return os.Getenv("POSTGRESQL_" + strconv.Itoa(major)) }

// PostgreSQL is a server with GitLab's user and database, and its table of batched background migrations.
type PostgreSQL struct {
	Port int
	// Stop ends it before the test does.
	Stop func()

	tb             testing.TB
	bin, superuser string
}

// StartPostgreSQL starts a server of a major version.
func StartPostgreSQL(tb testing.TB, major, port int) *PostgreSQL {
	tb.Helper()
	s := startPostgreSQL(tb, major, port, User, "CREATE DATABASE "+Database)
	s.Exec("CREATE TABLE batched_background_migrations (id bigserial PRIMARY KEY, status smallint NOT NULL DEFAULT 0)")
	return s
}

// StartManagedPostgreSQL starts a server as providers do: it has no database of GitLab, and its administrator postgres
// is no superuser. Each setting is NAME=VALUE. Exec acts as the provider.
func StartManagedPostgreSQL(tb testing.TB, major, port int, settings ...string) *PostgreSQL {
	tb.Helper()
	const createAdministrator = "CREATE ROLE postgres LOGIN CREATEDB CREATEROLE NOSUPERUSER PASSWORD '" + Password + "'"
	return startPostgreSQL(tb, major, port, "provider", createAdministrator, settings...)
}

// startPostgreSQL returns once a first statement has succeeded.
func startPostgreSQL(tb testing.TB, major, port int, superuser, first string, settings ...string) *PostgreSQL {
	tb.Helper()
	s := &PostgreSQL{Port: port, tb: tb, bin: programs(major), superuser: superuser}
	dir, err := os.MkdirTemp("", "postgresql") // Another user cannot enter the directory of a test.
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = os.RemoveAll(dir) })
	write(tb, filepath.Join(dir, "password"), Password)
	command := func(program string, args ...string) *exec.Cmd {
		args = append([]string{"-D", filepath.Join(dir, "data")}, args...)
		cmd := exec.Command(filepath.Join(s.bin, program), args...)
		cmd.Dir = dir
		if os.Geteuid() == 0 { // PostgreSQL does not run as root.
			cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
			_ = os.Chown(dir, nobody, nobody)
			_ = os.Chown(filepath.Join(dir, "password"), nobody, nobody)
		}
		return cmd
	}

	initdb := command("initdb", "--no-sync", "--no-locale",
		"--auth=scram-sha-256", "--username="+superuser, "--pwfile=password")
	if out, err := initdb.CombinedOutput(); err != nil {
		tb.Fatalf("initdb: %v\n%s", err, out)
	}

	args := []string{"-F", "-h", "127.0.0.1", "-p", strconv.Itoa(port), "-k", "", "-c", "shared_buffers=16MB"}
	for _, setting := range settings {
		args = append(args, "-c", setting)
	}

	s.Stop = serve(tb, command("postgres", args...), func() bool {
		return s.psql("postgres", first).Run() == nil
	})
	return s
}

// psql returns a command that runs statements as the superuser.
func (s *PostgreSQL) psql(database, sql string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(s.bin, "psql"), "-XqtA",
		"-h", "127.0.0.1", "-p", strconv.Itoa(s.Port), "-U", s.superuser, "-d", database, "-c", sql)
	cmd.Env = []string{"PGPASSWORD=" + Password}
	return cmd
}

// Exec runs statements in GitLab's database and returns what they print.
func (s *PostgreSQL) Exec(sql string) string {
	s.tb.Helper()
	out, err := s.psql(Database, sql).CombinedOutput()
	if err != nil {
		s.tb.Fatalf("%s: %v\n%s", sql, err, out)
	}
	return string(out)
}

// StartRedis starts a server that demands the password, and returns its port.
func StartRedis(tb testing.TB) int {
	tb.Helper()
	return StartRedisFrom(tb, "redis-server")
}

// StartRedisFrom is StartRedis with another program, such as an older version.
func StartRedisFrom(tb testing.TB, program string) int {
	tb.Helper()
	port := FreePort(tb)
	cmd := exec.Command(program, "--bind", "127.0.0.1", "--port", strconv.Itoa(port),
		"--save", "", "--dir", tb.TempDir(), "--requirepass", Password)
	serve(tb, cmd, listens(port))
	return port
}

// listens returns a check of whether a port of loopback accepts connections.
func listens(port int) func() bool {
	return func() bool {
		conn, err := net.DialTCP("tcp", nil, &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port})
		return err == nil && conn.Close() == nil
	}
}

// serve starts a server, waits until it is ready, and returns what stops it.
func serve(tb testing.TB, cmd *exec.Cmd, ready func() bool) func() {
	tb.Helper()
	if err := cmd.Start(); err != nil {
		tb.Fatal(err)
	}

	stop := func() {
		_ = cmd.Process.Signal(syscall.SIGINT)
		_ = cmd.Wait()
	}
	tb.Cleanup(stop)
	for deadline := time.Now().Add(2 * time.Minute); !ready(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			tb.Fatalf("%s does not answer", cmd.Path)
		}
	}
	return stop
}

// write creates a private file, and the folders above it.
func write(tb testing.TB, name, text string) {
	tb.Helper()
	if err := os.MkdirAll(filepath.Dir(name), 0o750); err != nil {
		tb.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		tb.Fatal(err)
	}
}
