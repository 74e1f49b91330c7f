package build

import (
	"os"
	"strconv"
	"testing"
	"time"
)

// BenchmarkGrowth reports the cost of 2,000 Flux Kustomizations over that of 200. Linear growth is 10.
func BenchmarkGrowth(b *testing.B) {
	const small, large = 200, 2000
	dirs := map[int]string{small: writeFluxRepository(b, small), large: writeFluxRepository(b, large)}

	spent := map[int]time.Duration{}
	for b.Loop() {
		for count, dir := range dirs {
			start := time.Now()
			result, err := Build(b.Context(), os.DirFS(dir), []string{"."}, Options{})
			spent[count] += time.Since(start)

			if err != nil {
				b.Fatalf("building %d Kustomizations: %v", count, err)
			}
			// Each app is a Kustomization and a HelmRelease. The root adds a GitRepository and a Kustomization.
			if got, want := len(result.Resources), 2*count+2; got != want {
				b.Fatalf("built %d resources, want %d", got, want)
			}
		}
	}

	b.ReportMetric(float64(spent[large])/float64(spent[small]), "ratio")
}

// writeFluxRepository returns a directory with one cluster, in which each app has its own Flux Kustomization.
func writeFluxRepository(b *testing.B, appCount int) string {
	b.Helper()

	files := map[string]string{"clusters/a/sync.yaml": syncOf("a")}
	for i := range appCount {
		name := "app" + strconv.Itoa(i)
		files["clusters/a/"+name+".yaml"] = fluxKustomizationOf(name, "./apps/"+name)
		files["apps/"+name+"/kustomization.yaml"] = "resources: [web.yaml]\nnamespace: " + name
		files["apps/"+name+"/web.yaml"] = base
	}

	dir := b.TempDir()
	if err := os.CopyFS(dir, repositoryOf(files)); err != nil {
		b.Fatalf("writing the repository: %v", err)
	}

	return dir
}
