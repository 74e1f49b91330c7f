package docs_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/docs"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

var (
	// pagePath matches docs/PAGE.md or docs/PAGE.md#ANCHOR.
	pagePath = regexp.MustCompile(`docs/([\w/-]+\.md)(?:#([\w-]+))?`)
	// metadataKey matches a quoted label or annotation in one of our domains.
	metadataKey = regexp.MustCompile(`"((?:[a-z]+\.)*(?:` + ownDomains + `)/[a-z][a-z-]*[a-z])"`)
	webhookName = regexp.MustCompile(`(?m)^ +name: ((?:mutate|validate)\.\S+)$`)
)

const ownDomains = `operator\.gitlab\.com|apps\.gitlab\.com|portcullis\.dev|harbor-operator\.io`

func TestEveryPageThatTheProductNamesExists(t *testing.T) {
	sources := productFiles(t)
	for _, code := range docs.Codes() {
		sources["explain "+code] = docs.Entry(code)
	}

	count := 0
	for source, text := range sources {
		for _, match := range pagePath.FindAllStringSubmatch(text, -1) {
			count++
			page, anchor := match[1], match[2]
			if _, err := os.Stat(page); err != nil {
				t.Errorf("%s names docs/%s, which does not exist", source, page)
			} else if anchor != "" && !anchors(t, page)[anchor] {
				t.Errorf("%s names docs/%s#%s, but no heading has this anchor", source, page, anchor)
			}
		}
	}
	if count < 100 {
		t.Errorf("found %d references to pages, want at least 100", count)
	}
}

func TestEveryLabelAndAnnotationIsListed(t *testing.T) {
	page := testfile.Text(t, "reference/labels.md")

	count := 0
	for file, text := range productFiles(t) {
		if filepath.Ext(file) != ".go" {
			continue
		}
		for _, match := range metadataKey.FindAllStringSubmatch(text, -1) {
			count++
			if key := match[1]; !strings.Contains(page, "`"+key+"`") {
				t.Errorf("reference/labels.md does not list %s of %s", key, file)
			}
		}
	}
	if count == 0 {
		t.Error("found no label or annotation in the Go code")
	}
}

func TestEveryWebhookIsListed(t *testing.T) {
	page := testfile.Text(t, "reference/webhooks.md")

	count := 0
	for _, file := range []string{"webhooks.yaml", "configmap-webhook.yaml", "release-webhook.yaml"} {
		manifest := testfile.Text(t, "../charts/portcullis/files/"+file)
		for _, match := range webhookName.FindAllStringSubmatch(manifest, -1) {
			count++
			if name := match[1]; !strings.Contains(page, "`"+name+"`") {
				t.Errorf("reference/webhooks.md does not list %s of %s", name, file)
			}
		}
	}
	if count < 9 {
		t.Errorf("found %d webhooks, want at least 9", count)
	}
}

// productFiles returns the text of each file that can hold a message, by path. It leaves out tests and their data.
func productFiles(t *testing.T) map[string]string {
	t.Helper()
	folders := []string{"api", "charts", "ci", "cmd", "config", "internal", "scripts", "templates", "webhooks"}
	extensions := []string{".go", ".yaml", ".yml", ".tpl", ".txt", ".sh"}

	texts := map[string]string{}
	for _, folder := range folders {
		err := filepath.WalkDir("../"+folder, func(file string, entry fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			if entry.Name() == "testdata" {
				return filepath.SkipDir
			}
			if slices.Contains(extensions, filepath.Ext(file)) && !strings.HasSuffix(file, "_test.go") {
				texts[file] = testfile.Text(t, file)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return texts
}
