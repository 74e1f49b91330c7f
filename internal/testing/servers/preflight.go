package servers

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

// Templates are the connection settings in the form of the GitLab chart, whose stand-in has none.
func Templates(postgresql, redis int) map[string]string {
	return map[string]string{
		"database.yml.erb": fmt.Sprintf(`production:
  main:
    database: %s
    username: %s
    password: <%%= File.read("/etc/gitlab/postgres/psql-password-main").strip.to_json %%>
    host: "127.0.0.1"
    port: %d
  ci:
    host: "127.0.0.1"
    database_tasks: false
`, Database, User, postgresql),
		"resque.yml.erb": fmt.Sprintf(`production:
  url: redis://:<%%= ERB::Util::url_encode(File.read("/etc/gitlab/redis/redis-password").strip) %%>@127.0.0.1:%d/0
`, redis),
	}
}

// Files returns what the kubelet would mount from the annotations of a pod.
func Files(pod *corev1.PodTemplateSpec) map[string]string {
	files := map[string]string{}
	for _, v := range pod.Spec.Volumes {
		if v.DownwardAPI == nil {
			continue
		}
		for _, item := range v.DownwardAPI.Items {
			key := strings.TrimPrefix(item.FieldRef.FieldPath, "metadata.annotations['")
			key = strings.TrimSuffix(key, "']")
			files[item.Path] = pod.Annotations[key]
		}
	}
	return files
}

// Container is the main container of a preflight pod with what it mounts.
type Container struct {
	Args                              []string
	Templates                         map[string]string
	PostgreSQLPassword, RedisPassword string
	// Env are further variables. Without WAIT_FOR_TIMEOUT among them, each server is tried once.
	Env []string
	// WithoutPsql takes psql off the PATH.
	WithoutPsql bool
}

// entryPoint renders the templates as that of GitLab's images does.
const entryPoint = `Dir.glob('*.erb') { |name|
  File.write(name.delete_suffix('.erb'), ERB.new(File.read(name)).result)
}`

// Run runs the container as a process, and returns how it ended and its log.
func (c Container) Run(tb testing.TB) (corev1.ContainerStateTerminated, string) {
	tb.Helper()
	dir := tb.TempDir()
	c.writeConfiguration(tb, dir)

	report := filepath.Join(dir, "report")
	args := slices.Clone(c.Args)
	args[slices.Index(args, corev1.TerminationMessagePathDefault)] = report
	path := programs(17)
	if c.WithoutPsql {
		path = dir
	}

	cmd := exec.Command(args[0], args[1:]...)
	cmd.Env = append([]string{"CONFIG_DIRECTORY=" + dir, "PATH=" + path, "WAIT_FOR_TIMEOUT=0"}, c.Env...)
	log, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		tb.Fatalf("start the container: %v", err)
	}

	message, _ := os.ReadFile(report) // A container that crashes leaves none.
	state := corev1.ContainerStateTerminated{ExitCode: int32(cmd.ProcessState.ExitCode()), Message: string(message)}
	return state, string(log)
}

// writeConfiguration puts the passwords and the rendered templates into a folder that stands for /etc/gitlab.
func (c Container) writeConfiguration(tb testing.TB, dir string) {
	tb.Helper()
	for _, database := range []string{"main", "ci"} {
		write(tb, filepath.Join(dir, "postgres", "psql-password-"+database), c.PostgreSQLPassword)
	}

	write(tb, filepath.Join(dir, "redis", "redis-password"), c.RedisPassword)
	for name, text := range c.Templates {
		write(tb, filepath.Join(dir, name), strings.ReplaceAll(text, "/etc/gitlab", dir))
	}

	render := exec.Command("ruby", "-rerb", "-rjson", "-e", entryPoint)
	render.Dir = dir
	if out, err := render.CombinedOutput(); err != nil {
		tb.Fatalf("render the configuration: %v\n%s", err, out)
	}
}
