package cli_test

import (
	"encoding/json"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/testing/casefile"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// In the example fleet, the Kustomization apps adds the label team to the Secret database and the HelmRelease
// shop/web. That release creates the namespace web, adds the annotation owner, and sets the image tag 2. Its chart has
// a CRD, a Cart and the hook migrate.
func TestBuildPrintsWhatFluxSends(t *testing.T) {
	objects := builtObjects(t, writeExampleFleet(t, nil), "--cluster clusters/prod .")

	tests := []struct {
		name   string
		object string
		field  values.Path
		want   any
	}{
		{
			name:   "prints the Kustomization itself",
			object: "Kustomization flux-system/apps",
			field:  values.Path{"spec", "path"},
			want:   "./apps",
		},
		{
			name:   "adds the labels of the Kustomization",
			object: "Secret shop/database",
			field:  values.Path{"metadata", "labels"},
			want: map[string]any{
				"team":                                  "shop",
				"kustomize.toolkit.fluxcd.io/name":      "apps",
				"kustomize.toolkit.fluxcd.io/namespace": "flux-system",
			},
		},
		{
			name:   "replaces the data of a Secret with [masked] in base64",
			object: "Secret shop/database",
			field:  values.Path{"data", "uri"},
			want:   "W21hc2tlZF0=",
		},
		{
			name:   "prints the Namespace that Helm creates",
			object: "Namespace /web",
			field:  values.Path{"metadata", "labels", "name"},
			want:   "web",
		},
		{
			name:   "adds the annotations of Helm",
			object: "Cart /prod",
			field:  values.Path{"metadata", "annotations"},
			want: map[string]any{
				"owner": "shop", "meta.helm.sh/release-name": "web-web", "meta.helm.sh/release-namespace": "web",
			},
		},
		{
			name:   "adds the labels of the HelmRelease to a CRD",
			object: "CustomResourceDefinition /carts.example.com",
			field:  values.Path{"metadata", "labels"},
			want: map[string]any{
				"helm.toolkit.fluxcd.io/name": "web", "helm.toolkit.fluxcd.io/namespace": "shop",
			},
		},
		{
			name:   "does not mark a hook as managed by Helm",
			object: "Pod web/migrate",
			field:  values.Path{"metadata", "labels", "app.kubernetes.io/managed-by"},
			want:   nil,
		},
		{
			name:   "prints the image of a hook",
			object: "Pod web/migrate",
			field:  values.Path{"spec", "containers", "0", "image"},
			want:   "registry.example.com/web:2",
		},
		{
			name:   "does not mask the name of a Secret",
			object: "Pod web/migrate",
			field:  values.Path{"spec", "containers", "0", "envFrom", "0", "secretRef", "name"},
			want:   "database",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			object := objects["clusters/prod "+tt.object]
			if object == nil {
				t.Fatalf("%s is not printed", tt.object)
			}
			if diff := cmp.Diff(tt.want, values.At(object, tt.field...)); diff != "" {
				t.Errorf("%s of %s (-want +got):\n%s", tt.field, tt.object, diff)
			}
		})
	}

	for key := range objects {
		if !strings.HasPrefix(key, "clusters/prod ") {
			t.Errorf("%s is not of the chosen cluster", key)
		}
	}
}

// Two Applications deploy one folder to different clusters. Each gets its own copy, with its tracking ID.
func TestBuildPrintsAFolderForEachApplication(t *testing.T) {
	application := func(name, destination string) string {
		return `---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: ` + name + `, namespace: argocd}
spec:
  project: default
  destination: {` + destination + `}
  source: {repoURL: 'https://git.example.com/team/fleet.git', targetRevision: main, path: argo/common}
`
	}

	dir := writeExampleFleet(t, repoFiles{
		"argo/apps.yaml": application("east", "name: east, namespace: a") +
			application("west", "name: west, namespace: b"),
		"argo/common/settings.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\n",
	})
	for cluster, namespace := range map[string]string{"east": "a", "west": "b"} {
		objects := builtObjects(t, dir, "--cluster "+cluster+" argo")

		if len(objects) != 1 {
			t.Errorf("objects of %s = %q, want only the ConfigMap", cluster, slices.Collect(maps.Keys(objects)))
		}

		settings := objects[cluster+" ConfigMap "+namespace+"/settings"]
		got := values.StringAt(settings, "metadata", "annotations", "argocd.argoproj.io/tracking-id")
		if want := cluster + ":/ConfigMap:" + namespace + "/settings"; got != want {
			t.Errorf("tracking ID = %q, want %q", got, want)
		}
	}
}

// The chart of the HelmRelease shop/cache is not available. An ignore of that does not make the output complete.
func TestBuildAndImagesWithAMissingChart(t *testing.T) {
	const config = "version: 1\nignores: [{code: ChartPending, reason: accepted}]\n"
	dir := writeExampleFleet(t, repoFiles{".portcullis.yaml": config})
	const missing = "incomplete (chart not available): HelmRelease shop/cache of clusters/prod"

	tests := []struct {
		name         string
		args         string
		wantStdout   string
		wantStderr   string
		wantExitCode int
	}{
		{
			name: "build prints the other objects and fails",
			args: "build .",
			wantStdout: "# Cluster: clusters/stage\n# Applied by: HelmRelease shop/web\n" +
				"# Runs as: pre-install hook, weight 0\n",
			wantStderr:   missing,
			wantExitCode: cli.ExitFailure,
		},
		{
			name:       "build passes and shows secrets on request",
			args:       "build --allow-unchecked --show-secrets .",
			wantStdout: "- hunter2-hunter2\n",
			wantStderr: missing,
		},
		{
			name:         "build refuses an unknown cluster",
			args:         "build --cluster prod .",
			wantStderr:   `cluster "prod" not found; available: ["clusters/prod" "clusters/stage"]`,
			wantExitCode: cli.ExitFailure,
		},
		{
			name:         "build refuses a folder that is not empty",
			args:         "build --output-dir apps .",
			wantStderr:   `"apps" is not empty`,
			wantExitCode: cli.ExitFailure,
		},
		{
			name:         "images prints the other images and fails",
			args:         "images -o name .",
			wantStdout:   "busybox\nregistry.example.com/postgresql:17\nregistry.example.com/web:2\n",
			wantStderr:   missing,
			wantExitCode: cli.ExitFailure,
		},
		{
			name:       "images names the cluster and release of an image",
			args:       "images --allow-unchecked --cluster clusters/stage .",
			wantStdout: "web:2          clusters/stage  web-web  HelmRelease shop/web\n",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			stdout, stderr, exitCode := runInFolder(t, dir, tt.args)

			expectExitCode(t, exitCode, tt.wantExitCode, stderr)
			expectContains(t, stdout, tt.wantStdout)
			expectContains(t, stderr, tt.wantStderr)
			if !strings.Contains(tt.args, "--show-secrets") {
				expectOmits(t, stdout, "hunter", "aHVudGVyMw") // The passwords, plain and in base64.
			}
		})
	}
}

// A file name has no slash or colon, is unique whatever its case, and is cut if it is long.
func TestBuildWritesSafeFileNames(t *testing.T) {
	role := func(name string) string {
		return `---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: '` + name + "'}\n"
	}

	roles := role("../../escape") + role("system:view") + role("System:View") + role(strings.Repeat("x", 300))
	dir := writeExampleFleet(t, repoFiles{"roles/all.yaml": roles})

	_, stderr, exitCode := runInFolder(t, dir, "build --output-dir out roles")

	expectExitCode(t, exitCode, cli.ExitOK, stderr)
	got, err := fs.Glob(os.DirFS(dir), "out/*/*")
	noError(t, err)
	want := []string{
		"out/cluster/clusterrole_.._.._escape.yaml",
		"out/cluster/clusterrole_system_view.yaml",
		"out/cluster/clusterrole_system_view_2.yaml",
		"out/cluster/clusterrole_" + strings.Repeat("x", 187) + ".yaml",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("written files (-want +got):\n%s", diff)
	}
}

// writeExampleFleet writes the case cluster/images-flux, which has the clusters prod and stage, and further files.
func writeExampleFleet(t *testing.T, files repoFiles) string {
	t.Helper()

	dir := t.TempDir()
	noError(t, casefile.Unpack("../../test/cases/cluster/images-flux", dir))
	files.writeTo(t, dir)
	return dir
}

// runInFolder runs a command line in a folder on disk.
func runInFolder(t *testing.T, dir, args string) (stdout, stderr string, code int) {
	t.Helper()

	absolute := func(name string) string {
		if filepath.IsAbs(name) {
			return name
		}
		return filepath.Join(dir, name)
	}

	var out, log strings.Builder
	code = cli.Run(t.Context(), cli.Env{
		Name:       "portcullis",
		Stdout:     &out,
		Stderr:     &log,
		WorkingDir: dir,
		Lookup:     func(string) (string, bool) { return "", false },
		DirFS:      func(name string) fs.FS { return os.DirFS(absolute(name)) },
		MakeDir:    func(name string, mode fs.FileMode) error { return os.MkdirAll(absolute(name), mode) },
		CreateFile: func(name string, content []byte) error { return os.WriteFile(absolute(name), content, 0o600) },
	}, strings.Fields(args))
	return out.String(), log.String(), code
}

// builtObjects returns the objects of a build by cluster, kind, namespace and name.
func builtObjects(t *testing.T, dir, args string) map[string]map[string]any {
	t.Helper()

	stdout, stderr, _ := runInFolder(t, dir, "build -o json "+args)
	var built struct{ Objects []report.BuiltObject }
	if err := json.Unmarshal([]byte(stdout), &built); err != nil {
		t.Fatalf("%v: %s", err, stderr)
	}

	out := map[string]map[string]any{}
	for _, o := range built.Objects {
		u := unstructured.Unstructured{Object: o.Object}
		key := o.Cluster + " " + u.GetKind() + " " + u.GetNamespace() + "/" + u.GetName()
		if out[key] != nil {
			t.Errorf("%s is printed twice", key)
		}

		out[key] = o.Object
	}

	return out
}
