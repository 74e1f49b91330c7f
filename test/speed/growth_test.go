//go:build linux

package speed_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

const (
	origin      = "https://git.example.com/fleet.git"
	application = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: %s, namespace: argocd}
spec:
  project: default
  source: {repoURL: "` + origin + `", path: %s, targetRevision: HEAD}
  destination: {server: "https://kubernetes.default.svc", namespace: default}
  syncPolicy: {automated: {prune: true}}
`
	// workload has a name, an image tag, and the last word of the ConfigMap that it refers to.
	workload = `apiVersion: apps/v1
kind: Deployment
metadata: {name: %[1]s, namespace: default}
spec:
  selector: {matchLabels: {app: %[1]s}}
  template:
    metadata: {labels: {app: %[1]s}}
    spec:
      containers: [{name: web, image: "web:%[2]d", envFrom: [{configMapRef: {name: %[1]s-%[3]s}}]}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: %[1]s-settings, namespace: default}
`
)

// applications commits a repository with a root Application and one for each workload. Then it changes each workload.
func applications(tb testing.TB, count int, configMap string) string {
	tb.Helper()
	dir := tb.TempDir()
	writeAll := func(tag int) {
		for i := range count {
			name := fmt.Sprint("app", i)
			write(tb, filepath.Join(dir, "argo", name+".yaml"), fmt.Sprintf(application, name, "apps/"+name))
			write(tb, filepath.Join(dir, "apps", name, "web.yaml"), fmt.Sprintf(workload, name, tag, configMap))
		}
	}
	write(tb, filepath.Join(dir, "root.yaml"), fmt.Sprintf(application, "root", "argo"))
	writeAll(1)
	commit(tb, dir)
	run(tb, dir, dir, "git", "remote", "add", "origin", origin)
	writeAll(2)
	return dir
}

func BenchmarkGrowthInChangedOwners(b *testing.B) {
	measure := func(count int) cost {
		dir := applications(b, count, "settings")
		return median(3, func() cost { return run(b, dir, dir, *portcullis, "validate", "--no-cache", "--base", "HEAD", ".") })
	}
	row(b, "1000 Applications", measure(1000), map[string]cost{"200": measure(200)})
}

func BenchmarkGrowthInFindings(b *testing.B) {
	measure := func(count int) cost {
		dir := applications(b, count, "settinsg")
		c := median(3, func() cost { return run(b, dir, dir, *portcullis, "validate", "--no-cache", ".") })
		if want := fmt.Sprint(" ", count, " warnings"); !strings.Contains(c.output, want) {
			b.Fatalf("the run does not report%s:\n%s", want, c.output[max(0, len(c.output)-1000):])
		}
		return c
	}
	row(b, "2000 reference warnings", measure(2000), map[string]cost{"200": measure(200)})
}
