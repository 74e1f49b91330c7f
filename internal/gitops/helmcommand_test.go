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

// For random --values and --set flags, the values and their types must be those that Helm's own code gives.
func TestHelmCommandMergesValuesAsHelmDoes(t *testing.T) {
	files := writeValuesFiles(t,
		"a: {b: 1, c: [x, z]}",
		"a: {b: null}\n---\nd: 1000000",
		"a: text",
		"a: null\nl: [{k: 1}, {k: 2}]",
		"",
	)

	for seed := range uint64(2000) {
		random := rand.New(rand.NewPCG(seed, 0))
		set := randomSetFlags(random, files[0].Name)
		command := gitops.HelmCommand{Resource: helm.Flags{}.Resource("shop", "shop"), Set: set, ReadFile: os.ReadFile}
		helmFlags := helmvalues.Options{
			JSONValues:    set.JSON,
			Values:        set.Plain,
			StringValues:  set.String,
			FileValues:    set.File,
			LiteralValues: set.Literal,
		}
		for range random.IntN(3) {
			file := files[random.IntN(len(files))]
			command.Files = append(command.Files, file)
			helmFlags.ValueFiles = append(helmFlags.ValueFiles, file.Name)
		}

		want, helmErr := helmFlags.MergeValues(nil)
		release, err := command.Release()

		if (err == nil) != (helmErr == nil) {
			t.Fatalf("seed %d: flags %+v: error = %v, want Helm's outcome: %v", seed, helmFlags, err, helmErr)
		}
		if err != nil {
			continue
		}

		got := release.Values(nil).Effective.Values()
		for _, integer := range set.Integers() {
			integer.RestoreIn(got)
		}
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("seed %d: values of the flags %+v:\ngot  %#v\nwant %#v", seed, helmFlags, got, want)
		}
	}
}

// randomSetFlags returns assignments to overlapping keys for each form of --set. Some are malformed.
func randomSetFlags(random *rand.Rand, file string) gitops.SetFlags {
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	assignmentsOf := func(values ...string) []string {
		var assignments []string
		for random.IntN(3) == 0 {
			key := pick("a", "a.b", "a.c[1]", "d", "l[1].j", `e\.f`)
			assignments = append(assignments, key+"="+pick(values...))
		}
		return assignments
	}

	set := gitops.SetFlags{
		JSON:    assignmentsOf("1", `{"z":2}`, `{"b":{}}`, "{}", "[1]", "null"),
		Plain:   assignmentsOf("1000000", "true", "null", "{x,9007199254740993}", "x,g=007", "", "x,y"),
		String:  assignmentsOf("1", "null"),
		File:    assignmentsOf(file),
		Literal: assignmentsOf("x,y"),
	}
	if random.IntN(5) == 0 {
		set.JSON = append(set.JSON, `{"a":{"c":[3]}}`)
	}

	return set
}

// writeValuesFiles writes each text to a temporary file.
func writeValuesFiles(t *testing.T, texts ...string) []chart.File {
	t.Helper()

	dir := t.TempDir()
	files := make([]chart.File, len(texts))
	for i, text := range texts {
		files[i] = chart.File{Name: filepath.Join(dir, strconv.Itoa(i)), Data: []byte(text)}
		if err := os.WriteFile(files[i].Name, files[i].Data, 0o600); err != nil {
			t.Fatalf("writing a values file: %v", err)
		}
	}

	return files
}
