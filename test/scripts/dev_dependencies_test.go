//go:build bridge

// Package scripts_test runs the scripts of the project that people start by hand.
package scripts_test

import (
	"bytes"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/Masterminds/semver/v3"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/testing/servers"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
)

const root = "../.."

// kubectl plays a cluster in which nothing exists yet, and keeps what it is given.
const kubectl = `#!/usr/bin/env bash
[[ " $* " == *" get "* ]] && exit 1
for argument in "$@"; do
  [[ $argument == --from-file=* ]] || continue
  pair=${argument#--from-file=}
  cat "${pair#*=}" >"$PLAYED/${pair%%=*}"
done
echo "$*" >>"$PLAYED/calls"
`

// defaultChart returns the first line of CHART_VERSIONS at patch 0, because later patches have no stand-in.
func defaultChart(t *testing.T) string {
	t.Helper()
	line, _, _ := strings.Cut(testfile.Text(t, root+"/CHART_VERSIONS"), "\n")
	version, err := semver.StrictNewVersion(line)
	if err != nil {
		t.Fatalf("the first line of CHART_VERSIONS: %v", err)
	}
	return semver.New(version.Major(), version.Minor(), 0, "", "").String()
}

// setup runs the script in a copy of the checkout and returns what kubectl was given, and the file that was written.
func setup(t *testing.T) (played, written string) {
	t.Helper()
	checkout, played := t.TempDir(), t.TempDir()
	for _, file := range []string{"scripts/dev_dependencies.sh", "scripts/dev_dependencies.yaml"} {
		write(t, filepath.Join(checkout, file), testfile.Text(t, filepath.Join(root, file)))
	}
	write(t, filepath.Join(checkout, "CHART_VERSIONS"), defaultChart(t)+"\n")
	write(t, filepath.Join(played, "kubectl"), kubectl)
	script := exec.CommandContext(t.Context(), "bash", filepath.Join(checkout, "scripts/dev_dependencies.sh"), "setup")
	script.Env = append(os.Environ(), "PATH="+played+":"+os.Getenv("PATH"), "PLAYED="+played)
	if output, err := script.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	return played, filepath.Join(checkout, "external-deps-v2alpha1.yaml")
}

// nameCertificate follows the advice of the one warning that the tutorial accepts, a self-signed certificate.
func nameCertificate(t *testing.T, file string) {
	t.Helper()
	write(t, file, strings.Replace(testfile.Text(t, file), "class: nginx", "class: nginx, tls: {secretName: gitlab-tls}", 1))
}

func write(t *testing.T, file, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o700); err != nil {
		t.Fatal(err)
	}
}

func TestTheResourceOfTheDevelopmentServersIsValid(t *testing.T) {
	played, written := setup(t)
	nameCertificate(t, written)
	shelf := t.TempDir()
	if err := charts.GitLab().WriteArchives(shelf, defaultChart(t)); err != nil {
		t.Fatal(err)
	}
	var stdout, stderr bytes.Buffer
	code := cli.Run(t.Context(), cli.Env{
		Name: "portcullis", Stdout: &stdout, Stderr: &stderr, DirFS: os.DirFS,
		Lookup: func(string) (string, bool) { return "", false },
	}, []string{"validate", "--fail-on-warning", "--charts", shelf, written})
	if code != 0 {
		t.Errorf("exits with %d: %s%s", code, stdout.String(), stderr.String())
	}
	var connection map[string]any
	if err := yaml.UnmarshalStrict([]byte(testfile.Text(t, played+"/connection")), &connection); err != nil {
		t.Fatal(err)
	}
	if connection["aws_secret_access_key"] != testfile.Text(t, played+"/secretkey") {
		t.Error("GitLab and the object storage have two keys")
	}
}

// An instance without a route gets a warning. PUBLISHED_CHARTS replaces the stand-ins.
func TestTheResourceOfTheDevelopmentServersIsReachableOnChart10(t *testing.T) {
	shelf := os.Getenv("PUBLISHED_CHARTS")
	if shelf == "" {
		shelf = t.TempDir()
		if err := charts.GitLab().WriteArchives(shelf, charts.Published()...); err != nil {
			t.Fatal(err)
		}
	}
	for _, version := range charts.Published() {
		if !strings.HasPrefix(version, "10.") {
			continue
		}
		t.Setenv("CHART_VERSION", version)
		_, written := setup(t)
		nameCertificate(t, written)
		// Beside newer charts, an old one gets the warning MinorUnmaintained.
		alone, archive := t.TempDir(), "gitlab-"+version+".tgz"
		err := os.WriteFile(filepath.Join(alone, archive), []byte(testfile.Text(t, filepath.Join(shelf, archive))), 0o600)
		if err != nil {
			t.Fatal(err)
		}
		var output bytes.Buffer
		code := cli.Run(t.Context(), cli.Env{
			Name: "portcullis", Stdout: &output, Stderr: &output, DirFS: os.DirFS,
			Lookup: func(string) (string, bool) { return "", false },
		}, []string{"validate", "--fail-on-warning", "--charts", alone, written})
		if code != 0 {
			t.Errorf("chart %s: exits with %d: %s", version, code, &output)
		}
	}
}

// TestTheDevelopmentServersStart starts the installed programs with the settings of the pods.
func TestTheDevelopmentServersStart(t *testing.T) {
	t.Run("PostgreSQL", func(t *testing.T) {
		programs, err := filepath.Glob("/usr/lib/postgresql/*/bin")
		if err != nil || len(programs) == 0 {
			t.Skip("PostgreSQL is not installed")
		}
		data := t.TempDir()
		for _, folder := range []string{filepath.Dir(data), data} {
			if err := os.Chmod(folder, 0o777); err != nil {
				t.Fatal(err)
			}
		}
		if output, err := unprivileged(t, programs[0]+"/initdb", "-D", data+"/data").CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, output)
		}
		port := strconv.Itoa(servers.FreePort(t))
		starts(t, port, unprivileged(t, programs[0]+"/postgres", append(settings(t, "postgresql"), "-D", data+"/data", "-k", data, "-p", port)...))
	})
	t.Run("Valkey", func(t *testing.T) {
		program, err := exec.LookPath("redis-server")
		if err != nil {
			t.Skip("redis-server is not installed")
		}
		port, data := strconv.Itoa(servers.FreePort(t)), t.TempDir()
		with := settings(t, "valkey")
		for i, setting := range with {
			with[i] = strings.ReplaceAll(setting, "/data", data)
		}
		starts(t, port, exec.CommandContext(t.Context(), program, append(with[1:], "--port", port)...))
	})
}

// settings are the arguments of a pod of the development servers.
func settings(t *testing.T, name string) []string {
	t.Helper()
	var found []string
	for _, o := range testfile.Objects(t, root+"/scripts/dev_dependencies.yaml") {
		var service corev1.Service
		var set appsv1.StatefulSet
		into := any(&service)
		if o.GetKind() == "StatefulSet" {
			into = &set
		}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(o.Object, into, true); err != nil {
			t.Errorf("%s %s: %v", o.GetKind(), o.GetName(), err)
		}
		if set.Name == name {
			found = set.Spec.Template.Spec.Containers[0].Args
		}
	}
	if len(found) == 0 {
		t.Fatalf("there is no StatefulSet %s with arguments", name)
	}
	return found
}

// unprivileged returns a command of somebody who is not root: PostgreSQL refuses to run as root.
func unprivileged(t *testing.T, program string, arguments ...string) *exec.Cmd {
	t.Helper()
	if os.Getuid() == 0 {
		arguments = append([]string{"-u", "postgres", "--", program}, arguments...)
		program = "runuser"
	}
	return exec.CommandContext(t.Context(), program, arguments...)
}

// starts expects a server to listen, and ends it.
func starts(t *testing.T, port string, server *exec.Cmd) {
	t.Helper()
	var output bytes.Buffer
	server.Stdout, server.Stderr = &output, &output
	server.Cancel = func() error { return server.Process.Signal(syscall.SIGTERM) }
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = server.Cancel()
		_ = server.Wait()
	}()
	for deadline := time.Now().Add(2 * time.Minute); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		if connection, err := net.Dial("tcp", "127.0.0.1:"+port); err == nil {
			_ = connection.Close()
			return
		}
	}
	t.Errorf("nothing listens: %s", output.String())
}
