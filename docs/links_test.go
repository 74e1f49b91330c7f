package docs_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

var (
	link        = regexp.MustCompile(`\]\(([^)#\s]*)(?:#([^)\s]*))?\)`)
	heading     = regexp.MustCompile(`(?m)^#+ (.+)$`)
	notInAnchor = regexp.MustCompile(`[^\p{L}\p{N} _-]`)
)

// TestEveryLinkLeadsSomewhere follows the relative links of every Markdown file, with their anchors.
func TestEveryLinkLeadsSomewhere(t *testing.T) {
	links := 0
	err := filepath.WalkDir("..", func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && (d.Name() == ".cache" || d.Name() == ".git") {
			return filepath.SkipDir
		}
		if filepath.Ext(path) != ".md" {
			return nil
		}
		for _, m := range link.FindAllStringSubmatch(testfile.Text(t, path), -1) {
			if strings.Contains(m[1], "://") {
				continue
			}
			links++
			target := path
			if m[1] != "" {
				target = filepath.Join(filepath.Dir(path), m[1])
			}
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s links to %s, which does not exist", path, m[1])
			} else if m[2] != "" && !anchors(t, target)[m[2]] {
				t.Errorf("%s links to %s#%s, but no heading has this anchor", path, m[1], m[2])
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if links < 50 {
		t.Errorf("found only %d links", links)
	}
}

// anchors returns the anchors of a file's headings as GitHub and GitLab make them.
func anchors(t *testing.T, file string) map[string]bool {
	t.Helper()
	found := map[string]bool{}
	for _, m := range heading.FindAllStringSubmatch(testfile.Text(t, file), -1) {
		found[strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-")] = true
	}
	return found
}

// TestEveryPageIsInTheNavigation fails where the strict build of the site would, without needing MkDocs.
func TestEveryPageIsInTheNavigation(t *testing.T) {
	config := testfile.Text(t, "../mkdocs.yml")
	for _, pattern := range []string{"*/*.md", "reference/*/*.md"} {
		pages, err := filepath.Glob(pattern)
		if err != nil || len(pages) == 0 {
			t.Fatalf("no page matches %s: %v", pattern, err)
		}
		for _, page := range pages {
			if !strings.Contains(config, " "+page+"\n") {
				t.Errorf("mkdocs.yml does not list %s", page)
			}
		}
	}
}

// GitHub prints MkDocs' admonitions and indented call-outs raw, and the site would download a script to draw Mermaid.
func TestPagesRenderOnGitHubAndWithoutANetwork(t *testing.T) {
	unportable := regexp.MustCompile("(?m)^(?: *!!! | +> \\[!| *```mermaid).*")
	err := filepath.WalkDir(".", func(page string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(page) != ".md" {
			return err
		}
		for _, line := range unportable.FindAllString(testfile.Text(t, page), -1) {
			t.Errorf("%s has %q; write a call-out as \"> [!NOTE]\" outside any list, and a diagram as an SVG file", page, line)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
