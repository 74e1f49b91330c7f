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
	pagePath     = regexp.MustCompile(`docs/([\w/-]+\.md)(?:#([\w-]+))?`)
	metadataKey  = regexp.MustCompile(`"((?:[a-z]+\.)*(?:operator\.gitlab\.com|apps\.gitlab\.com|portcullis\.dev|harbor-operator\.io)/[a-z][a-z-]*[a-z])"`)
	webhookEntry = regexp.MustCompile(`(?m)^ +name: ((?:mutate|validate)\.\S+)$`)
)

// eachSource calls visit with the text of each file of the product that can hold a message, which leaves out tests and their data.
func eachSource(t *testing.T, visit func(file, text string)) {
	t.Helper()
	for _, folder := range []string{"api", "charts", "ci", "cmd", "config", "internal", "scripts", "templates", "webhooks"} {
		err := filepath.WalkDir("../"+folder, func(file string, d fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			if d.Name() == "testdata" {
				return filepath.SkipDir
			}
			if slices.Contains([]string{".go", ".yaml", ".yml", ".tpl", ".txt", ".sh"}, filepath.Ext(file)) && !strings.HasSuffix(file, "_test.go") {
				visit(file, testfile.Text(t, file))
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestEveryPageThatTheProductNamesExists(t *testing.T) {
	named := 0
	check := func(source, text string) {
		for _, m := range pagePath.FindAllStringSubmatch(text, -1) {
			named++
			if _, err := os.Stat(m[1]); err != nil || m[2] != "" && !anchors(t, m[1])[m[2]] {
				t.Errorf("%s names %s, which does not exist", source, m[0])
			}
		}
	}
	eachSource(t, check)
	for _, code := range docs.Codes() {
		check("explain "+code, docs.Entry(code))
	}
	if named < 100 {
		t.Errorf("found only %d pages", named)
	}
}

func TestEveryLabelAndAnnotationIsListed(t *testing.T) {
	page := testfile.Text(t, "reference/labels.md")
	eachSource(t, func(file, text string) {
		for _, m := range metadataKey.FindAllStringSubmatch(text, -1) {
			if filepath.Ext(file) == ".go" && !strings.Contains(page, "`"+m[1]+"`") {
				t.Errorf("reference/labels.md does not list %s of %s", m[1], file)
			}
		}
	})
}

func TestEveryWebhookIsListed(t *testing.T) {
	page, entries := testfile.Text(t, "operator/admission.md"), 0
	for _, file := range []string{"webhooks", "configmap-webhook", "release-webhook"} {
		for _, m := range webhookEntry.FindAllStringSubmatch(testfile.Text(t, "../charts/portcullis/files/"+file+".yaml"), -1) {
			if entries++; !strings.Contains(page, "`"+m[1]+"`") {
				t.Errorf("operator/admission.md does not list %s", m[1])
			}
		}
	}
	if entries < 9 {
		t.Errorf("found only %d entries", entries)
	}
}
