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

// fleet returns a copy of a repository with two clusters, and with further files.
func fleet(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	if err := casefile.Unpack("../../test/cases/cluster/images-flux", dir); err != nil {
		t.Fatal(err)
	}
	for name, text := range files {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func runOnFleet(t *testing.T, dir, args string) (stdout, stderr string, code int) {
	t.Helper()
	at := func(name string) string {
		if filepath.IsAbs(name) {
			return name
		}
		return filepath.Join(dir, name)
	}
	var out, log strings.Builder
	code = cli.Run(t.Context(), cli.Env{
		Name: "portcullis", Stdout: &out, Stderr: &log, WorkingDir: dir, Lookup: func(string) (string, bool) { return "", false },
		DirFS:      func(name string) fs.FS { return os.DirFS(at(name)) },
		MakeDir:    func(name string, mode fs.FileMode) error { return os.MkdirAll(at(name), mode) },
		CreateFile: func(name string, content []byte) error { return os.WriteFile(at(name), content, 0o600) },
	}, strings.Fields(args))
	return out.String(), log.String(), code
}

// builtObjects returns the objects of a build by cluster, kind, namespace and name.
func builtObjects(t *testing.T, dir, args string) map[string]map[string]any {
	t.Helper()
	stdout, stderr, _ := runOnFleet(t, dir, "build -o json "+args)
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

func TestBuildPrintsWhatFluxSends(t *testing.T) {
	objects := builtObjects(t, fleet(t, nil), "--cluster clusters/prod .")
	for _, c := range []struct {
		object string
		field  values.Path
		want   any
	}{
		{"Kustomization flux-system/apps", values.Path{"spec", "path"}, "./apps"},
		{"Secret shop/database", values.Path{"metadata", "labels"}, map[string]any{
			"team": "shop", "kustomize.toolkit.fluxcd.io/name": "apps", "kustomize.toolkit.fluxcd.io/namespace": "flux-system",
		}},
		{"Secret shop/database", values.Path{"data", "uri"}, "W21hc2tlZF0="},
		{"Namespace /web", values.Path{"metadata", "labels", "name"}, "web"},
		{"Cart /prod", values.Path{"metadata", "annotations"}, map[string]any{
			"owner": "shop", "meta.helm.sh/release-name": "web-web", "meta.helm.sh/release-namespace": "web",
		}},
		{"CustomResourceDefinition /carts.example.com", values.Path{"metadata", "labels"}, map[string]any{
			"helm.toolkit.fluxcd.io/name": "web", "helm.toolkit.fluxcd.io/namespace": "shop",
		}},
		{"Pod web/migrate", values.Path{"metadata", "labels", "app.kubernetes.io/managed-by"}, nil},
		{"Pod web/migrate", values.Path{"spec", "containers", "0", "image"}, "registry.example.com/web:2"},
		{"Pod web/migrate", values.Path{"spec", "containers", "0", "envFrom", "0", "secretRef", "name"}, "database"},
	} {
		object := objects["clusters/prod "+c.object]
		if diff := cmp.Diff(c.want, values.At(object, c.field...)); object == nil || diff != "" {
			t.Errorf("%s %s (-want +got):\n%s", c.object, c.field, diff)
		}
	}
	for key := range objects {
		if !strings.HasPrefix(key, "clusters/prod ") {
			t.Errorf("%s is not of the chosen cluster", key)
		}
	}
}

func TestBuildPrintsAFolderForEachApplication(t *testing.T) {
	application := func(name, destination string) string {
		return "---\n{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: " + name + ", namespace: argocd}, spec: {project: default, " +
			"destination: {" + destination + "}, source: {repoURL: 'https://git.example.com/team/fleet.git', targetRevision: main, path: argo/common}}}\n"
	}
	dir := fleet(t, map[string]string{
		"argo/apps.yaml":            application("east", "name: east, namespace: a") + application("west", "name: west, namespace: b"),
		"argo/common/settings.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\n",
	})
	for cluster, namespace := range map[string]string{"east": "a", "west": "b"} {
		objects := builtObjects(t, dir, "--cluster "+cluster+" argo")
		got := values.StringAt(objects[cluster+" ConfigMap "+namespace+"/settings"], "metadata", "annotations", "argocd.argoproj.io/tracking-id")
		if want := cluster + ":/ConfigMap:" + namespace + "/settings"; got != want || len(objects) != 1 {
			t.Errorf("%s is tracked as %q, want %q, among %q", cluster, got, want, slices.Collect(maps.Keys(objects)))
		}
	}
}

func TestBuildCommandLines(t *testing.T) {
	dir := fleet(t, map[string]string{".portcullis.yaml": "version: 1\nignores: [{code: ChartPending, reason: accepted}]\n"})
	const missing = "incomplete (chart not available): HelmRelease shop/cache of clusters/prod"
	for _, c := range []struct {
		args, stdout, stderr string
		code                 int
	}{
		{"build .", "# Cluster: clusters/stage\n# Applied by: HelmRelease shop/web\n# Runs as: pre-install hook, weight 0\n", missing, cli.ExitFailure},
		{"build --allow-unchecked --show-secrets .", "- hunter2-hunter2\n", missing, cli.ExitOK},
		{"build --cluster prod .", "", `cluster "prod" not found; available: ["clusters/prod" "clusters/stage"]`, cli.ExitFailure},
		{"build --output-dir apps .", "", `"apps" is not empty`, cli.ExitFailure},
		{"images -o name .", "busybox\nregistry.example.com/postgresql:17\nregistry.example.com/web:2\n", missing, cli.ExitFailure},
		{"images --allow-unchecked --cluster clusters/stage .", "web:2          clusters/stage  web-web  HelmRelease shop/web\n", "", cli.ExitOK},
	} {
		stdout, stderr, code := runOnFleet(t, dir, c.args)
		if code != c.code || !strings.Contains(stdout, c.stdout) || !strings.Contains(stderr, c.stderr) {
			t.Errorf("%s exits with %d, want %d, %q and %q:\n%s%s", c.args, code, c.code, c.stdout, c.stderr, stdout, stderr)
		}
		if leaks := strings.Contains(stdout, "hunter") || strings.Contains(stdout, "aHVudGVyMw"); leaks && !strings.Contains(c.args, "--show-secrets") {
			t.Errorf("%s prints a secret:\n%s", c.args, stdout)
		}
	}
}

func TestBuildWritesSafeFileNames(t *testing.T) {
	role := func(name string) string {
		return "---\napiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata: {name: '" + name + "'}\n"
	}
	dir := fleet(t, map[string]string{"roles/all.yaml": role("../../escape") + role("system:view") + role("System:View") + role(strings.Repeat("x", 300))})
	runOnFleet(t, dir, "build --output-dir out roles")
	got, err := fs.Glob(os.DirFS(dir), "out/*/*")
	want := []string{
		"out/cluster/clusterrole_.._.._escape.yaml", "out/cluster/clusterrole_system_view.yaml", "out/cluster/clusterrole_system_view_2.yaml",
		"out/cluster/clusterrole_" + strings.Repeat("x", 187) + ".yaml",
	}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("%v (-want +got):\n%s", err, diff)
	}
}
