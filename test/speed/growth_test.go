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
  syncPolicy: {automated: {prune: true}, retry: {limit: %d}}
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
data: {tag: "%[2]d"}
`
	claim = `---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: %s, namespace: default}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`
)

// applications commits a repository with a root Application and one for each workload. Then it changes each workload. With steps, each
// has a claim and its Application changes too, so that the states between the revisions are built.
func applications(tb testing.TB, count int, configMap string, withSteps bool) string {
	tb.Helper()
	dir := tb.TempDir()
	writeAll := func(tag int) {
		for i := range count {
			name := fmt.Sprint("app", i)
			retries, manifests := 1, fmt.Sprintf(workload, name, tag, configMap)
			if withSteps {
				retries, manifests = tag, manifests+fmt.Sprintf(claim, name)
			}
			write(tb, filepath.Join(dir, "argo", name+".yaml"), fmt.Sprintf(application, name, "apps/"+name, retries))
			write(tb, filepath.Join(dir, "apps", name, "web.yaml"), manifests)
		}
	}
	write(tb, filepath.Join(dir, "root.yaml"), fmt.Sprintf(application, "root", "argo", 1))
	writeAll(1)
	commit(tb, dir)
	run(tb, dir, dir, "git", "remote", "add", "origin", origin)
	writeAll(2)
	return dir
}

func BenchmarkGrowthInChangedOwners(b *testing.B) {
	measure := func(count int, withSteps bool) cost {
		dir := applications(b, count, "settings", withSteps)
		return median(3, func() cost { return run(b, dir, dir, *portcullis, "validate", "--no-cache", "--base", "HEAD", ".") })
	}
	row(b, "1000 Applications", measure(1000, false), map[string]cost{"200": measure(200, false)})
	row(b, "1000 Applications with claims", measure(1000, true), map[string]cost{"200": measure(200, true)})
}

// BenchmarkAliases has 100 KB of YAML aliases in valuesFrom refused, and compares that with as much text in a comment.
func BenchmarkAliases(b *testing.B) {
	const manifests = `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: apps}
spec:
  interval: 1h
  chart: {spec: {chart: web, version: 1.0.0, sourceRef: {kind: HelmRepository, name: charts}}}
  valuesFrom: [{kind: ConfigMap, name: web}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: web, namespace: apps}
data: {values.yaml: %q}
`
	charts, err := filepath.Abs("../../examples/charts")
	must(b, err)
	measure := func(values, want string) cost {
		dir := b.TempDir()
		write(b, filepath.Join(dir, "web.yaml"), fmt.Sprintf(manifests, values))
		c := runAccepting(b, 1, dir, dir, *portcullis, "validate", "--no-cache", "--charts", charts, "web.yaml")
		if !strings.Contains(c.output, want) {
			b.Fatalf("the run does not report %q:\n%s", want, c.output)
		}
		return c
	}
	comment := median(3, func() cost { return measure("# "+strings.Repeat("x", 100_000), " 0 failed") })
	for name, anchored := range map[string]string{"a text": strings.Repeat("x", 50_000), "a list": "[" + strings.Repeat("x,", 25_000) + "]"} {
		refused := measure("token: &a "+anchored+"\nb: ["+strings.Repeat("*a,", 16_000)+"]", "YAML aliases")
		row(b, name, refused, map[string]cost{"comment": comment})
	}
}

func BenchmarkGrowthInFindings(b *testing.B) {
	measure := func(count int) cost {
		dir := applications(b, count, "settinsg", false)
		c := median(3, func() cost { return run(b, dir, dir, *portcullis, "validate", "--no-cache", ".") })
		if want := fmt.Sprint(" ", count, " warnings"); !strings.Contains(c.output, want) {
			b.Fatalf("the run does not report%s:\n%s", want, c.output[max(0, len(c.output)-1000):])
		}
		return c
	}
	row(b, "2000 reference warnings", measure(2000), map[string]cost{"200": measure(200)})
}
