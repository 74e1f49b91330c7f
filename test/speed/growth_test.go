//go:build linux

package speed_test

import (
	"fmt"
	"path/filepath"
	"testing"
)

// BenchmarkGrowth checks 2,000 and 200 HelmReleases. Linear growth gives a ratio of at most 10.
func BenchmarkGrowth(b *testing.B) {
	dir := b.TempDir()
	chartDir := filepath.Join(dir, "web")
	workspace{dir: ".", cache: dir}.run(b, *helm, "package", "../../examples/charts/web", "-d", chartDir)
	for i := range 2000 {
		writeFile(b, filepath.Join(chartDir, fmt.Sprint(i, ".yaml")), fmt.Sprint("replicaCount: ", i))
	}
	releases := readReleases(b, dir)
	url := serveCharts(b, releases)

	measure := func(count int) cost {
		fleet := writeFleet(b, url, releases[:count], "a")
		return median(3, func() cost { return runValidate(b, workspace{dir: fleet, cache: b.TempDir()}) })
	}

	report(b, "2000 releases", measure(2000), baselines{"200": measure(200)})
}

// BenchmarkGrowthInChangedOwners checks a change to 1,000 and to 200 Applications. Linear growth gives at most 5.
func BenchmarkGrowthInChangedOwners(b *testing.B) {
	measure := func(repository argoRepository) cost {
		work := workspace{dir: repository.commitAndEdit(b)}
		return work.medianRun(b, 3, *portcullis, "validate", "--no-cache", "--base", "HEAD", ".")
	}

	many := measure(argoRepository{applications: 1000})
	few := measure(argoRepository{applications: 200})
	report(b, "1000 Applications", many, baselines{"200": few})

	many = measure(argoRepository{applications: 1000, withClaims: true})
	few = measure(argoRepository{applications: 200, withClaims: true})
	report(b, "1000 Applications with claims", many, baselines{"200": few})
}

// BenchmarkGrowthInFindings checks 2,000 and 200 workloads with a warning each. Linear growth gives at most 10.
func BenchmarkGrowthInFindings(b *testing.B) {
	measure := func(count int) cost {
		repository := argoRepository{applications: count, misspellConfigMap: true}
		work := workspace{dir: repository.commitAndEdit(b)}

		spent := work.medianRun(b, 3, *portcullis, "validate", "--no-cache", ".")
		expectOutput(b, spent, fmt.Sprintf(" %d warnings", count))
		return spent
	}

	report(b, "2000 reference warnings", measure(2000), baselines{"200": measure(200)})
}

// BenchmarkGrowthInRenames checks a change that renames 300 and 30 HelmReleases. Linear growth gives at most 10.
func BenchmarkGrowthInRenames(b *testing.B) {
	measure := func(count int) cost {
		work := workspace{dir: commitAndRenameReleases(b, count), maxExitCode: 1}

		spent := work.medianRun(b, 3, *portcullis, "validate", "--no-cache", "--base", "HEAD", ".")
		expectOutput(b, spent, fmt.Sprintf(" %d failed", count))
		return spent
	}

	report(b, "300 renamed releases", measure(300), baselines{"30": measure(30)})
}

// commitAndRenameReleases commits releases of a chart with a workload and a claim, renames them all, and returns the
// folder. Each rename deletes a claim.
func commitAndRenameReleases(tb testing.TB, count int) string {
	tb.Helper()

	dir := tb.TempDir()
	const releaseName = "web-{{ .Release.Name }}"
	templates := fmt.Sprintf(workload, releaseName, 1, "settings") + fmt.Sprintf(claim, releaseName)
	writeFile(tb, filepath.Join(dir, "charts/web/Chart.yaml"), "apiVersion: v2\nname: web\nversion: 1.0.0\n")
	writeFile(tb, filepath.Join(dir, "charts/web/templates/web.yaml"), templates)
	writeFile(tb, filepath.Join(dir, "clusters/a/sync.yaml"), fmt.Sprintf(kustomization, "flux-system", "clusters/a"))

	writeReleases := func(prefix string) {
		for i := range count {
			file := filepath.Join(dir, "clusters/a", fmt.Sprint("app", i, ".yaml"))
			writeFile(tb, file, fmt.Sprintf(releaseFromGit, fmt.Sprint(prefix, i)))
		}
	}

	writeReleases("old")
	commitAll(tb, dir)
	writeReleases("new")
	return dir
}

// argoRepository has a root Application, and below it Applications with one Deployment each.
type argoRepository struct {
	applications int
	// misspellConfigMap makes each Deployment refer to a ConfigMap that does not exist.
	misspellConfigMap bool
	// withClaims gives each Application a claim, and edits the Application too. The command must then also build
	// the states between the two revisions.
	withClaims bool
}

// commitAndEdit commits the repository, edits every Deployment, and returns the folder.
func (r argoRepository) commitAndEdit(tb testing.TB) string {
	tb.Helper()

	dir := tb.TempDir()
	writeFile(tb, filepath.Join(dir, "root.yaml"), fmt.Sprintf(application, "root", "argo", 1))
	r.writeRevision(tb, dir, 1)
	commitAll(tb, dir)
	runGit(tb, dir, "remote", "add", "origin", origin)

	r.writeRevision(tb, dir, 2)
	return dir
}

// writeRevision writes the Applications and their manifests, with the revision as the image tag.
func (r argoRepository) writeRevision(tb testing.TB, dir string, revision int) {
	tb.Helper()

	configMap := "settings"
	if r.misspellConfigMap {
		configMap = "settinsg"
	}

	for i := range r.applications {
		name := fmt.Sprint("app", i)
		manifests := fmt.Sprintf(workload, name, revision, configMap)
		retryLimit := 1
		if r.withClaims {
			manifests += fmt.Sprintf(claim, name)
			retryLimit = revision
		}

		writeFile(tb, filepath.Join(dir, "argo", name+".yaml"),
			fmt.Sprintf(application, name, "apps/"+name, retryLimit))
		writeFile(tb, filepath.Join(dir, "apps", name, "web.yaml"), manifests)
	}
}

const (
	origin = "https://git.example.com/fleet.git"

	// application takes a name, a path and a retry limit.
	application = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: %s, namespace: argocd}
spec:
  project: default
  source: {repoURL: "` + origin + `", path: %s, targetRevision: HEAD}
  destination: {server: "https://kubernetes.default.svc", namespace: default}
  syncPolicy: {automated: {prune: true}, retry: {limit: %d}}
`
	// releaseFromGit takes a name.
	releaseFromGit = `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: %s, namespace: default}
spec:
  interval: 1h
  chart:
    spec: {chart: charts/web, sourceRef: {kind: GitRepository, name: flux-system, namespace: flux-system}}
`
	// workload takes a name, an image tag, and the last word of the ConfigMap that it refers to.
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
	// claim takes a name.
	claim = `---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: %s, namespace: default}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`
)
