package gitops_test

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"testing"

	helmvalues "helm.sh/helm/v4/pkg/cli/values"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/gitops"
)

// TestHelmCommandMergesAsHelm compares the values and their types with those of Helm's flags, for seeded command lines.
func TestHelmCommandMergesAsHelm(t *testing.T) {
	dir := t.TempDir()
	var files []chart.File
	for i, text := range []string{"a: {b: 1, c: [x, z]}", "a: {b: null}\n---\nd: 1000000", "a: text", "a: null\nl: [{k: 1}, {k: 2}]", ""} {
		files = append(files, chart.File{Name: filepath.Join(dir, strconv.Itoa(i)), Data: []byte(text)})
		if err := os.WriteFile(files[i].Name, files[i].Data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for seed := range uint64(2000) {
		random := rand.New(rand.NewPCG(seed, 0))
		pick := func(from ...string) string { return from[random.IntN(len(from))] }
		some := func(texts ...string) (out []string) {
			for random.IntN(3) == 0 {
				out = append(out, pick("a", "a.b", "a.c[1]", "d", "l[1].j", `e\.f`)+"="+pick(texts...))
			}
			return out
		}
		set := gitops.SetFlags{
			JSON: some("1", `{"z":2}`, `{"b":{}}`, "{}", "[1]", "null"), Plain: some("1000000", "true", "null", "{x,9007199254740993}", "x,g=007", "", "x,y"),
			String: some("1", "null"), File: some(files[0].Name), Literal: some("x,y"),
		}
		if random.IntN(5) == 0 {
			set.JSON = append(set.JSON, `{"a":{"c":[3]}}`)
		}
		command := gitops.HelmCommand{Resource: helm.Flags{}.Resource("shop", "shop"), Set: set, ReadFile: os.ReadFile}
		flags := helmvalues.Options{JSONValues: set.JSON, Values: set.Plain, StringValues: set.String, FileValues: set.File, LiteralValues: set.Literal}
		for range random.IntN(3) {
			file := files[random.IntN(len(files))]
			command.Files = append(command.Files, file)
			flags.ValueFiles = append(flags.ValueFiles, file.Name)
		}
		want, refused := flags.MergeValues(nil)
		release, err := command.Release()
		if (err == nil) != (refused == nil) {
			t.Fatalf("seed %d: %+v: got the error %v, and Helm %v", seed, flags, err, refused)
		}
		if err != nil {
			continue
		}
		got := release.Values(nil).Effective.Values()
		for _, integer := range set.Integers() {
			integer.RestoreIn(got)
		}
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("seed %d: %+v:\ngot  %#v\nwant %#v", seed, flags, got, want)
		}
	}
}
