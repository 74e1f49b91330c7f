package docs_test

import (
	"os"
	"path"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

func TestNoTwoNavigationEntriesShareATitle(t *testing.T) {
	var config struct {
		Nav yaml.Node `yaml:"nav"`
	}
	if err := yaml.Unmarshal([]byte(testfile.Text(t, "../mkdocs.yml")), &config); err != nil {
		t.Fatal(err)
	}

	titles := navigationTitles(t, &config.Nav)
	if len(titles) == 0 {
		t.Fatal("mkdocs.yml has no navigation")
	}

	seen := map[string]bool{}
	for _, title := range titles {
		if seen[title] {
			t.Errorf("two entries of the navigation in mkdocs.yml have the title %q", title)
		}
		seen[title] = true
	}
}

func TestTheTestGuideNamesEveryFolder(t *testing.T) {
	guide := testfile.Text(t, "../test/README.md")

	entries, err := os.ReadDir("../test")
	if err != nil {
		t.Fatal(err)
	}

	for _, entry := range entries {
		isHidden := strings.HasPrefix(entry.Name(), ".")
		if !entry.IsDir() || isHidden {
			continue
		}

		folderLink := "[`" + entry.Name() + "`](" + entry.Name() + ")"
		if !strings.Contains(guide, folderLink) {
			t.Errorf("the table of folders in test/README.md lacks %s", folderLink)
		}
	}
}

// navigationTitles returns the titles of the sections and pages in a list of entries, at every depth.
// An entry is either "Title: target" or the path of a page, whose first heading is then the title.
func navigationTitles(t *testing.T, entries *yaml.Node) []string {
	t.Helper()

	var titles []string
	for _, entry := range entries.Content {
		if entry.Kind == yaml.MappingNode {
			title, target := entry.Content[0], entry.Content[1]
			titles = append(titles, title.Value)
			titles = append(titles, navigationTitles(t, target)...)
		} else if !isSectionIndex(entry.Value) {
			titles = append(titles, firstHeading(t, entry.Value))
		}
	}
	return titles
}

// isSectionIndex reports whether the site links the page from its section's title, instead of giving it an entry.
func isSectionIndex(page string) bool {
	name := path.Base(page)
	return name == "README.md" || name == "index.md"
}

// firstHeading returns the title of a page.
func firstHeading(t *testing.T, page string) string {
	t.Helper()

	match := heading.FindStringSubmatch(testfile.Text(t, page))
	if match == nil {
		t.Fatalf("%s has no heading", page)
	}
	return match[1]
}
