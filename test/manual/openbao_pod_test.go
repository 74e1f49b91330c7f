//go:build bridge

package manual_test

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/servers"
)

// openBaoPod is the program OPENBAO on loopback, with the configuration and the Secrets of the rendered pod.
type openBaoPod struct {
	site    openBaoSite
	address string
	// files is the root of the pod's file system.
	files   string
	process *exec.Cmd
}

// startPod renders a GitLabCore, and starts OpenBao as its Deployment describes it.
func (s openBaoSite) startPod(t *testing.T, instance string) openBaoPod {
	t.Helper()
	rendered := renderWithoutFindings(t, s.command, os.Getenv("PUBLISHED_CHARTS"), instance)
	settings := openBaoObject[corev1.ConfigMap](t, rendered, "ConfigMap").Data["config.json"]
	deployment := openBaoObject[appsv1.Deployment](t, rendered, "Deployment")
	deployment.Namespace = "gitlab"
	must(t, client.IgnoreAlreadyExists(s.cluster.Live.Create(t.Context(), deployment)))

	// Outside a cluster, OpenBao cannot label its pod. The API server says whether the pod would be allowed to.
	spec := deployment.Spec.Template.Spec
	account := "system:serviceaccount:gitlab:" + spec.ServiceAccountName
	for _, verb := range []string{"get", "patch"} {
		s.shell.run(t, "kubectl -n gitlab auth can-i "+verb+" pods --as="+account)
	}

	pod := openBaoPod{site: s, address: fmt.Sprint("127.0.0.1:", servers.FreePort(t)), files: t.TempDir()}
	pod.mountSecrets(t, spec)
	pod.write(t, "config.json", pod.onLoopback(t, settings))

	pod.process = exec.Command(os.Getenv("OPENBAO"), "server", "-config", filepath.Join(pod.files, "config.json"))
	pod.process.Dir = pod.files
	pod.process.Env = pod.environment(t, spec.Containers[0])
	pod.process.Stdout = t.Output()
	pod.process.Stderr = t.Output()
	must(t, pod.process.Start())
	t.Cleanup(pod.stop)
	return pod
}

// stop ignores errors, because the process may have ended already.
func (p openBaoPod) stop() {
	_ = p.process.Process.Signal(os.Interrupt)
	_ = p.process.Wait()
}

// awaitLoginAnswer logs in as GitLab until the answer has the text.
func (p openBaoPod) awaitLoginAnswer(t *testing.T, want string) {
	t.Helper()
	url := "http://" + p.address + "/v1/auth/gitlab_rails_jwt/login"
	body := fmt.Sprintf(`{"role": "app", "jwt": %q}`, p.site.gitLab.token(t))
	logIn := func() (string, error) {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url, strings.NewReader(body))
		must(t, err)
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return "", err
		}
		defer func() { must(t, response.Body.Close()) }()

		answer, err := io.ReadAll(response.Body)
		return string(answer), err
	}
	gomega.NewWithT(t).Eventually(logIn, time.Minute, time.Second).Should(gomega.ContainSubstring(want))
}

// onLoopback replaces the addresses and paths in OpenBao's configuration. The audit address stays in the path of the
// mock's URL, so that it still changes with the name of the instance.
func (p openBaoPod) onLoopback(t *testing.T, settings string) []byte {
	t.Helper()
	local := strings.NewReplacer(
		"postgresql.example.com:5432", fmt.Sprint("127.0.0.1:", p.site.shell.port),
		"https://gitlab.example.com", p.site.gitLab.issuer.URL,
		"http://", p.site.gitLab.auditSink.URL+"/",
		"file:///", "file://",
		// OpenBao changes the mode of its audit file, which here would be the host's /dev/null.
		"/dev/stdout", filepath.Join(p.site.shell.dir, "audit.log"),
	).Replace(settings)
	listeners := fmt.Sprintf(`
api_addr: http://%[1]s
cluster_addr: https://127.0.0.1:%[2]d
listener: [{tcp: {address: "%[1]s", cluster_address: "127.0.0.1:%[2]d", tls_disable: true}}]
service_registration: null
telemetry: null`, p.address, servers.FreePort(t))

	content, err := yaml.YAMLToJSON(patched(t, []byte(local), listeners))
	must(t, err)
	return content
}

// mountSecrets writes the keys of Secrets to the paths at which the container mounts them.
func (p openBaoPod) mountSecrets(t *testing.T, spec corev1.PodSpec) {
	t.Helper()
	for _, volume := range spec.Volumes {
		for _, mount := range spec.Containers[0].VolumeMounts {
			if volume.Secret != nil && mount.Name == volume.Name {
				p.write(t, mount.MountPath, p.secretValue(t, volume.Secret.SecretName, mount.SubPath))
			}
		}
	}
}

// environment returns the container's variables that come from Secrets, and points OpenBao to the pod's files.
func (p openBaoPod) environment(t *testing.T, container corev1.Container) []string {
	t.Helper()
	variables := []string{"HOME=" + p.files, "SSL_CERT_DIR=" + filepath.Join(p.files, "etc/ssl/certs")}
	for _, variable := range container.Env {
		if from := variable.ValueFrom; from != nil && from.SecretKeyRef != nil {
			value := p.secretValue(t, from.SecretKeyRef.Name, from.SecretKeyRef.Key)
			variables = append(variables, variable.Name+"="+string(value))
		}
	}
	return variables
}

// secretValue reads a key, which must not be empty, from the API server.
func (p openBaoPod) secretValue(t *testing.T, name, key string) []byte {
	t.Helper()
	var secret corev1.Secret
	must(t, p.site.cluster.Live.Get(t.Context(), client.ObjectKey{Namespace: "gitlab", Name: name}, &secret))
	if len(secret.Data[key]) == 0 {
		t.Fatalf("Secret %s has no key %s", name, key)
	}
	return secret.Data[key]
}

// write creates a file in the pod's file system.
func (p openBaoPod) write(t *testing.T, path string, content []byte) {
	t.Helper()
	file := filepath.Join(p.files, path)
	must(t, os.MkdirAll(filepath.Dir(file), 0o750))
	must(t, os.WriteFile(file, content, 0o600))
}

// openBaoObject returns the rendered object of a kind that belongs to OpenBao.
func openBaoObject[T any](t *testing.T, rendered, kind string) *T {
	t.Helper()
	for document := range strings.SplitSeq(rendered, "\n---\n") {
		var head metav1.PartialObjectMetadata
		must(t, yaml.Unmarshal([]byte(document), &head))
		if head.Kind == kind && head.Labels["app.kubernetes.io/name"] == "openbao" {
			object := new(T)
			must(t, yaml.Unmarshal([]byte(document), object))
			return object
		}
	}
	t.Fatalf("the chart renders no %s for OpenBao", kind)
	return nil
}
