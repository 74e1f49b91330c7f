// Package changes builds small repositories in two revisions and runs the command on them.
// Expected results are model-labelled; test/envtest/objects confirms those about Helm with a real upgrade.
package changes

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// Files maps names to contents. In both, <<old|new>> stands for text that the change replaces.
// An empty file does not exist.
type Files map[string]string

// With returns the files with some added or replaced.
func (f Files) With(more Files) Files {
	out := maps.Clone(f)
	maps.Copy(out, more)
	return out
}

// Write returns a directory with the two revisions in old and new.
func (f Files) Write(tb testing.TB) string {
	tb.Helper()

	dir := tb.TempDir()
	change := regexp.MustCompile(`(?s)<<(?P<old>.*?)\|(?P<new>.*?)>>`)
	for _, revision := range []string{"old", "new"} {
		for name, text := range f {
			file := filepath.Join(dir, revision, change.ReplaceAllString(name, "$"+revision))
			if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
				tb.Fatal(err)
			}

			content := change.ReplaceAllString(text, "$"+revision)
			if content == "" {
				continue
			}
			if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
				tb.Fatal(err)
			}
		}
	}

	return dir
}

// Run runs a command on a directory from Write, and returns its output and exit code.
func Run(tb testing.TB, dir string, args ...string) (string, int) {
	tb.Helper()
	var out strings.Builder
	code := cli.Run(tb.Context(), cli.Env{
		Name:       "portcullis",
		Stdout:     &out,
		Stderr:     &out,
		WorkingDir: dir,
		Lookup:     func(string) (string, bool) { return "", false },
		DirFS: func(name string) fs.FS {
			if !filepath.IsAbs(name) {
				name = filepath.Join(dir, name)
			}
			return os.DirFS(name)
		},
	}, append(args, "--base", "old", "new"))
	return out.String(), code
}

// Kustomization returns a Flux Kustomization with further fields of its spec.
func Kustomization(name, path, spec string) string {
	return fmt.Sprintf(`---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: %s, namespace: flux-system}
spec: {interval: 1m, path: %s, sourceRef: {kind: GitRepository, name: flux-system}, %s}
`, name, path, spec)
}

// Cluster returns the source and the first Kustomization of a cluster.
func Cluster(name string) string {
	const source = `apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: flux-system, namespace: flux-system}
spec: {interval: 1m, url: https://git.example.com/fleet.git, ref: {branch: main}}
`

	return source + Kustomization("flux-system", "./clusters/"+name, "prune: true")
}

// HelmRelease returns a release of every revision of charts/web. The further fields of its spec start at line 7.
func HelmRelease(name, spec string) string {
	const sourceRef = "{kind: GitRepository, name: flux-system, namespace: flux-system}"

	return fmt.Sprintf(`apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: %s, namespace: web}
spec:
  interval: 1m
  chart: {spec: {chart: ./charts/web, reconcileStrategy: Revision, sourceRef: %s}}
  %s
`, name, sourceRef, spec)
}

// Chart returns charts/web with one template.
func Chart(template string) Files {
	return Files{
		"charts/web/Chart.yaml":         "apiVersion: v2\nname: web\nversion: 1.0.0\n",
		"charts/web/templates/all.yaml": template + "\n",
	}
}

// Flux returns a cluster with one release of a template.
func Flux(template, spec string) Files {
	return Chart(template).With(Files{
		"clusters/prod/sync.yaml": Cluster("prod"),
		"clusters/prod/apps.yaml": Kustomization("apps", "./apps", "prune: true"),
		"apps/web.yaml":           HelmRelease("web", spec),
	})
}

// Object returns a manifest. Metadata follows the name, and rest follows the metadata.
func Object(apiVersion, kind, metadata, rest string) string {
	return "---\napiVersion: " + apiVersion + "\nkind: " + kind + "\nmetadata: {name: " + metadata + "}\n" + rest + "\n"
}

// ClaimSpec returns the spec of a claim.
func ClaimSpec(size, more string) string {
	return "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: " + size + "}}, " + more + "}"
}

// Claim returns a PersistentVolumeClaim.
func Claim(metadata, size, spec string) string {
	return Object("v1", "PersistentVolumeClaim", metadata, ClaimSpec(size, spec))
}

// Workload returns a Deployment, StatefulSet or DaemonSet.
func Workload(kind, metadata, label, image, spec string) string {
	selector := "selector: {matchLabels: {app: " + label + "}}"
	template := "template: {metadata: {labels: {app: " + label + "}}, " +
		"spec: {containers: [{name: app, image: '" + image + "'}]}}"

	return Object("apps/v1", kind, metadata, "spec: {"+selector+", "+template+", "+spec+"}")
}

// Database returns a StatefulSet with a volume.
func Database(name, image, size, spec string) string {
	claims := "volumeClaimTemplates: [{metadata: {name: data}, " + ClaimSpec(size, "") + "}]"

	return Workload("StatefulSet", name, "db", image, claims+", "+spec)
}

// Job returns a Job whose image changes.
func Job(metadata, spec string) string {
	const template = "template: {spec: {restartPolicy: Never, containers: [{name: a, image: 'a:<<1|2>>'}]}}"

	return Object("batch/v1", "Job", metadata, "spec: {"+template+", "+spec+"}")
}

// CRD returns the CRD of the kind Disk in a group. Its field zone is immutable.
func CRD(group, fields string) string {
	const zone = "zone: {type: string, x-kubernetes-validations: [{rule: self == oldSelf, message: zone is immutable}]}"
	schema := "{openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {\n" +
		"        " + zone + ", " + fields + " } } } } }"
	body := fmt.Sprintf(`spec:
  group: %s
  scope: Namespaced
  names: {kind: Disk, plural: disks}
  versions:
    - {name: v1, served: true, storage: true, schema: %s }`, group, schema)

	return Object("apiextensions.k8s.io/v1", "CustomResourceDefinition", "disks."+group, body)
}
