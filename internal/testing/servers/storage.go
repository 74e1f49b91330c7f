package servers

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// StartPgBouncer puts PgBouncer in transaction mode in front of a server, and returns its port.
func StartPgBouncer(tb testing.TB, server *PostgreSQL) int {
	tb.Helper()
	port := FreePort(tb)
	dir, err := os.MkdirTemp("", "pgbouncer") // Another user cannot enter the directory of a test.
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = os.RemoveAll(dir) })
	write(tb, filepath.Join(dir, "users"), `"`+User+`" "`+strings.ReplaceAll(Password, `"`, `""`)+`"`+"\n")
	write(tb, filepath.Join(dir, "pgbouncer.ini"), fmt.Sprintf(`[databases]
* = host=127.0.0.1 port=%d
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = %d
unix_socket_dir =
pool_mode = transaction
auth_type = scram-sha-256
auth_file = users
`, server.Port, port))
	cmd := exec.Command("pgbouncer", "pgbouncer.ini")
	cmd.Dir = dir
	if os.Geteuid() == 0 { // PgBouncer does not run as root.
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
		for _, name := range []string{"", "users", "pgbouncer.ini"} {
			_ = os.Chown(filepath.Join(dir, name), nobody, nobody)
		}
	}

	serve(tb, cmd, listens(port))
	return port
}

// S3 is a MinIO server.
type S3 struct {
	// Config is the configuration of s3cmd for it.
	Config string

	tb   testing.TB
	file string
}

// StartS3 starts a server with empty buckets.
func StartS3(tb testing.TB, buckets ...string) *S3 {
	tb.Helper()
	const key = "example-only"
	dir, port := tb.TempDir(), FreePort(tb)
	address := "127.0.0.1:" + strconv.Itoa(port)
	config := fmt.Sprintf(`[default]
access_key = %[1]s
secret_key = %[1]s
host_base = %[2]s
host_bucket = %[2]s
bucket_location = us-east-1
use_https = False
`, key, address)
	s := &S3{tb: tb, file: filepath.Join(dir, "s3cfg"), Config: config}
	write(tb, s.file, s.Config)

	cmd := exec.Command("minio", "server", "--quiet", "--address", address, filepath.Join(dir, "data"))
	cmd.Env = []string{
		"HOME=" + dir,
		"MINIO_ROOT_USER=" + key,
		"MINIO_ROOT_PASSWORD=" + key,
		"MINIO_BROWSER=off",
		"MINIO_UPDATE=off",
	}
	serve(tb, cmd, func() bool { return listens(port)() && s.command("ls").Run() == nil })

	args := []string{"mb"} // Make buckets.
	for _, bucket := range buckets {
		args = append(args, "s3://"+bucket)
	}

	s.Run(args...)
	return s
}

// command returns an s3cmd command for this server.
func (s *S3) command(args ...string) *exec.Cmd {
	cmd := exec.Command("s3cmd", append([]string{"--config", s.file}, args...)...)
	cmd.Env = []string{"PATH=/usr/bin:/bin"} // No proxy and no credentials of the caller.
	return cmd
}

// Run runs s3cmd and returns what it prints.
func (s *S3) Run(args ...string) string {
	s.tb.Helper()
	out, err := s.command(args...).CombinedOutput()
	if err != nil {
		s.tb.Fatalf("s3cmd %s: %v\n%s", args, err, out)
	}
	return string(out)
}
