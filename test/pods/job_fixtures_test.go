package pods_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/testing/servers"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// backupStorage is a part of a spec that sends backups to the S3 server of the test.
const backupStorage = `
chart:
  values:
    gitlab:
      toolbox:
        backups:
          objectStorage: {config: {secret: servers, key: s3cfg}}`

// skipUnlessPodsCanRun skips a test unless this machine has the scripts and servers for the preflight and the backup.
func skipUnlessPodsCanRun(t *testing.T) {
	t.Helper()

	if os.Getenv("IMAGE_SCRIPTS") == "" {
		t.Skip("IMAGE_SCRIPTS names no checkout of GitLab's CNG repository, " +
			"with gitlab-base/scripts and gitlab-toolbox/scripts")
	}
	if missing := servers.Missing(); missing != "" {
		t.Skip(missing)
	}
	for _, program := range []string{"bwrap", "pgbouncer", "minio", "s3cmd"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip(program + " is not on the PATH")
		}
	}
}

// coreWithBackups returns a GitLabCore with backups and servers on loopback, and the parts merged into its spec.
func coreWithBackups(t *testing.T, version string, parts ...string) *unstructured.Unstructured {
	t.Helper()

	base := `
version: {type: Static, version: ` + version + `}
hostname: gitlab.example.com
postgresql: {host: 127.0.0.1, passwordSecretRef: {name: servers, key: password}}
redis: {host: 127.0.0.1, passwordSecretRef: {name: servers, key: password}}
objectStorage: {connectionSecretRef: {name: servers, key: connection}}
upgrade: {backup: {enabled: true}}
chart:
  values:
    prometheus: {install: false}
    global:
      ingress: {enabled: true, class: nginx, configureCertmanager: false, tls: {secretName: tls}}`

	var layers []values.Layer
	for _, part := range append([]string{base}, parts...) {
		layers = append(layers, values.Tree(values.FreeForm, "spec", parseYAML(t, part)))
	}

	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "apps.gitlab.com/v2alpha1",
		"kind":       "GitLabCore",
		"metadata":   map[string]any{"name": "gitlab", "namespace": "prod"},
		"spec":       values.Merge(layers...).Values(),
	}}
}

// install renders a GitLabCore and returns a kubelet for its pods, which gives them s3cfg as the settings of s3cmd.
func install(t *testing.T, reviewer *admit.Reviewer, s3cfg string, instance *unstructured.Unstructured) kubelet {
	t.Helper()

	review, err := reviewer.Review(t.Context(), admit.Request{New: instance})
	must(t, err)
	if review.Plan.Rendered == nil {
		t.Fatalf("the chart does not render: %v", review.Verdict.Errors())
	}

	return kubelet{
		t:             t,
		gitLabVersion: review.Plan.Rendered.AppVersion,
		objects:       review.Plan.Rendered.Objects,
		secret:        func(name, key string) (string, bool) { return secretContent(name, key, s3cfg) },
	}
}

// secretContent returns the content of a key of a Secret. Only the key "password" has the password of the servers.
func secretContent(name, key, s3cfg string) (content string, exists bool) {
	switch {
	case strings.Contains(name, "-toolbox-"): // The chart's names for credentials that a user may create.
		return "", false
	case key == "password":
		return servers.Password, true
	case key == "s3cfg":
		return s3cfg, true
	case key == "connection":
		return "{provider: AWS, region: local}", true
	case strings.HasSuffix(name, "-notification"):
		return `["example-only"]`, true
	}
	return "example-only", true
}
