package pods_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/servers"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const storage = `chart: {values: {gitlab: {toolbox: {backups: {objectStorage: {config: {secret: servers, key: s3cfg}}}}}}}`

func published(t *testing.T) *admit.Reviewer {
	t.Helper()
	folder := os.Getenv("PUBLISHED_CHARTS")
	if folder == "" {
		t.Skip("PUBLISHED_CHARTS names no folder with published archives of the GitLab chart")
	}
	return reviewerOf(t, folder)
}

func reviewerOf(t *testing.T, folder string) *admit.Reviewer {
	t.Helper()
	catalogue, _ := chart.OpenCatalogue(os.DirFS(folder), chart.DefaultLimits()) // A chart that is needed and unusable fails its case.
	return build.Reviewer(t, build.Facts{Charts: catalogue}, render.NewInProcess().Render)
}

// needsPods skips a test unless pods can be played.
func needsPods(t *testing.T) {
	t.Helper()
	if os.Getenv("IMAGE_SCRIPTS") == "" {
		t.Skip("IMAGE_SCRIPTS names no checkout of GitLab's CNG repository, with gitlab-base/scripts and gitlab-toolbox/scripts")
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

// core returns a GitLabCore with backups and servers on loopback, and the parts merged into its spec.
func core(t *testing.T, version string, parts ...string) *unstructured.Unstructured {
	t.Helper()
	decode := func(text string) (tree map[string]any) {
		if err := yaml.Unmarshal([]byte(text), &tree); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		return tree
	}
	var layers []values.Layer
	for _, part := range append([]string{`
version: {type: Static, version: ` + version + `}
hostname: gitlab.example.com
postgresql: {host: 127.0.0.1, passwordSecretRef: {name: servers, key: password}}
redis: {host: 127.0.0.1, passwordSecretRef: {name: servers, key: password}}
objectStorage: {connectionSecretRef: {name: servers, key: connection}}
upgrade: {backup: {enabled: true}}
chart: {values: {prometheus: {install: false}, global: {ingress: {enabled: true, class: nginx, configureCertmanager: false, tls: {secretName: tls}}}}}`}, parts...) {
		layers = append(layers, values.Tree(values.FreeForm, "spec", decode(part)))
	}
	u := &unstructured.Unstructured{Object: decode("{apiVersion: apps.gitlab.com/v2alpha1, kind: GitLabCore, metadata: {name: gitlab, namespace: prod}}")}
	u.Object["spec"] = values.Merge(layers...).Values()
	return u
}

// install renders a GitLabCore and returns the kubelet for its pods.
func install(t *testing.T, r *admit.Reviewer, s3cfg string, core *unstructured.Unstructured) kubelet {
	t.Helper()
	found, err := r.Review(t.Context(), admit.Request{New: core})
	if err != nil || found.Plan.Rendered == nil {
		t.Fatalf("no render: %v, %v", err, found.Verdict.Errors())
	}
	return kubelet{t: t, gitLabVersion: found.Plan.Rendered.AppVersion, objects: found.Plan.Rendered.Objects, secret: func(name, key string) (string, bool) {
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
	}}
}
