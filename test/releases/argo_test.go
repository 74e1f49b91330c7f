package releases

import (
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	helmvalues "helm.sh/helm/v4/pkg/cli/values"
	"helm.sh/helm/v4/pkg/getter"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// TestAnApplicationHasTheValuesThatHelmMerges hands Helm the flags that Argo CD makes of an Application.
func TestAnApplicationHasTheValuesThatHelmMerges(t *testing.T) {
	merged, refused := 0, 0
	for seed := range uint64(1000) {
		r := rand.New(rand.NewPCG(seed, 3))
		dir := t.TempDir()
		store(t, dir, "web/Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n")
		flags, helm := randomFlags(t, r, dir)
		want, err := flags.MergeValues(getter.Providers{})
		got := applicationValues(t, dir, helm)
		failed := finding.Verdict{Faults: got.Faults}.Refused()
		if failed != (err != nil) {
			t.Fatalf("seed %d: Helm says %v, and the gate %v\n%s", seed, err, got.Faults, jsonOf(t, helm))
		}
		if failed {
			refused++
			continue
		}
		merged++
		if diff := cmp.Diff(plain(t, want), plain(t, got.Effective.Values())); diff != "" {
			t.Fatalf("seed %d: -Helm +gate:\n%s\n%s", seed, diff, jsonOf(t, helm))
		}
	}
	if merged < 300 || refused < 20 {
		t.Errorf("%d merged and %d refused: the generator is out of balance", merged, refused)
	}
}

// randomFlags returns the part about Helm of an Application, and the flags that Argo CD calls Helm with. Each parameter sets another
// value: Argo CD goes through them in no order.
func randomFlags(t *testing.T, r *rand.Rand, dir string) (flags helmvalues.Options, helm map[string]any) {
	t.Helper()
	helm = map[string]any{}
	var files, parameters, fileParameters []any
	for i := range r.IntN(3) {
		name := fmt.Sprintf("values-%d.yaml", i)
		text, err := yaml.Marshal(randomMap(r, 3))
		if err != nil {
			t.Fatal(err)
		}
		flags.ValueFiles = append(flags.ValueFiles, store(t, dir, "web/"+name, string(text)))
		files = append(files, name)
	}
	switch inline := randomMap(r, 3); r.IntN(3) {
	case 0:
		text, err := yaml.Marshal(inline)
		if err != nil {
			t.Fatal(err)
		}
		helm["values"] = string(text)
		flags.ValueFiles = append(flags.ValueFiles, store(t, t.TempDir(), "inline.yaml", string(text)))
	case 1:
		helm["valuesObject"], helm["values"] = inline, "a: replaced"
		flags.ValueFiles = append(flags.ValueFiles, store(t, t.TempDir(), "inline.yaml", jsonOf(t, inline)))
	}
	names := []string{"single", "deep.er.value", `with\.dot`, "list[0]", "a", "b.c", "d[1].e", "wrong["}
	r.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	for _, name := range names[:r.IntN(3)] {
		value := []string{"5", "true", "null", "", "a,b", `a\,b`, "{x,y}", "a=b", "[1]", "1e3", "$$HOME"}[r.IntN(11)]
		forced := r.IntN(3) == 0
		parameters = append(parameters, map[string]any{"name": name, "value": value, "forceString": forced})
		flag := name + "=" + escaped(strings.ReplaceAll(value, "$$", "$"))
		if forced {
			flags.StringValues = append(flags.StringValues, flag)
		} else {
			flags.Values = append(flags.Values, flag)
		}
	}
	if r.IntN(4) == 0 {
		fileParameters = append(fileParameters, map[string]any{"name": "file.content", "path": "text.txt"})
		flags.FileValues = append(flags.FileValues, "file.content="+store(t, dir, "web/text.txt", "one, two\n"))
	}
	for name, list := range map[string][]any{"valueFiles": files, "parameters": parameters, "fileParameters": fileParameters} {
		if len(list) > 0 {
			helm[name] = list
		}
	}
	return flags, helm
}

// escaped keeps Helm from taking a comma for the start of the next value, as Argo CD does.
func escaped(value string) string {
	if strings.HasPrefix(value, "{") && strings.HasSuffix(value, "}") {
		return value
	}
	return regexp.MustCompile(`([^\\]),`).ReplaceAllString(value, `$1\,`)
}

func applicationValues(t *testing.T, dir string, helm map[string]any) gitops.Values {
	t.Helper()
	u := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "argoproj.io/v1alpha1", "kind": "Application", "metadata": map[string]any{"name": "web", "namespace": "argocd"},
		"spec": map[string]any{"source": map[string]any{"repoURL": "https://git.example.com/fleet", "path": "web", "helm": helm}},
	}}
	releases, _ := gitops.Releases(u, folder{os.DirFS(dir)})
	if len(releases) != 1 {
		t.Fatalf("%d releases", len(releases))
	}
	return releases[0].Values(nil)
}

// folder are the facts of a repository without other resources.
type folder struct{ fs.FS }

// Resource returns none.
func (folder) Resource(string, string, string, string) map[string]any { return nil }

// Repository returns the files.
func (f folder) Repository(string, string) (remote.Tree, error) { return remote.Tree{Files: f.FS}, nil }

func store(t *testing.T, dir, name, text string) string {
	t.Helper()
	file := filepath.Join(dir, name)
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}
