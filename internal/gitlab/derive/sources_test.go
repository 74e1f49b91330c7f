package derive_test

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chart/loader"

	"github.com/portcullis-operator/portcullis/internal/chart/schema/reads"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// TestEveryValueTheOperatorWritesHasASource: a chart ignores a value it does not read, and no test with a chart of our own
// would notice. So sources.md says for each where the published chart is known to read it.
func TestEveryValueTheOperatorWritesHasASource(t *testing.T) {
	text, err := os.ReadFile("sources.md")
	if err != nil {
		t.Fatal(err)
	}
	_, chapters, _ := strings.Cut(string(text), "\n## GitLab\n")
	gitlab, addOns, _ := strings.Cut(chapters, "\n## Siphon\n")
	siphon, orbit, _ := strings.Cut(addOns, "\n## Orbit\n")
	for chart, chapter := range map[string]string{"siphon": siphon, "orbit": orbit, "gitlab": gitlab} {
		t.Run(chart, func(t *testing.T) {
			rows := map[string]*regexp.Regexp{}
			for _, row := range regexp.MustCompile("(?m)^\\| `([^`]+)` \\| \\S").FindAllStringSubmatch(chapter, -1) {
				pattern := strings.NewReplacer(`\*\*`, `.+`, `\*`, `[^.]+`).Replace(regexp.QuoteMeta(row[1]))
				rows[row[1]] = regexp.MustCompile("^" + pattern + "$")
			}
			used := map[string]bool{}
			for _, path := range written(t, chart) {
				known := false
				for row, pattern := range rows {
					if pattern.MatchString(path) {
						known, used[row] = true, true
					}
				}
				if !known {
					t.Errorf("%s has no source", path)
				}
			}
			for row := range rows {
				if !used[row] {
					t.Errorf("%s has a source and is not written", row)
				}
			}
		})
	}
}

// TestTheStandInsReadWhatTheOperatorWrites: the charts of our own follow the table, not the code. A value that they would not read
// would prove nothing.
func TestTheStandInsReadWhatTheOperatorWrites(t *testing.T) {
	for _, standIn := range charts.All() {
		versions := standIn.Versions()
		archive, err := standIn.Archive(versions[len(versions)-1])
		if err != nil {
			t.Fatal(err)
		}
		loaded, err := loader.LoadArchive(bytes.NewReader(archive))
		if err != nil {
			t.Fatal(err)
		}
		templates := reads.Of(loaded)
		for _, path := range written(t, standIn.Name()) {
			if !strings.Contains(path, "[") && templates.Of(strings.Split(path, ".")) == reads.Never {
				t.Errorf("%s: no template of the stand-in reads %s", standIn.Name(), path)
			}
		}
	}
}

// written lists the paths that the golden files of a chart show as derived or overridden.
func written(t *testing.T, chart string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("testdata", "*", "want.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	var out []string
	for _, file := range files {
		of, _, _ := strings.Cut(filepath.Base(filepath.Dir(file)), "-")
		if of != "siphon" && of != "orbit" {
			of = "gitlab"
		}
		if of != chart {
			continue
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, line := range regexp.MustCompile(`(?m)^([^#\s]+): .*# (?:derived|Operator override): `).FindAllStringSubmatch(string(text), -1) {
			out = append(out, line[1])
		}
	}
	if len(out) == 0 {
		t.Fatalf("no golden file shows values of %s", chart)
	}
	return out
}
