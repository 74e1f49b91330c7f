package manual_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"sigs.k8s.io/yaml"
)

const root = "../.."

// fenced matches a code block, with its indentation, language and text.
var fenced = regexp.MustCompile("(?ms)^( *)```(\\w*)\n(.*?)^ *```$")

// readFile returns the text of a file, by its path from the root of the repository.
func readFile(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, file))
	must(t, err)
	return string(text)
}

// codeBlocks returns the fenced blocks of a language in a page, without their indentation.
func codeBlocks(t *testing.T, page, language string) []string {
	t.Helper()
	var out []string
	for _, match := range fenced.FindAllStringSubmatch(readFile(t, page), -1) {
		indent, blockLanguage, text := match[1], match[2], match[3]
		if blockLanguage == language {
			out = append(out, strings.ReplaceAll("\n"+text, "\n"+indent, "\n")[1:])
		}
	}
	return out
}

// exampleWith returns the first YAML block of a page that has the text.
func exampleWith(t *testing.T, page, text string) string {
	t.Helper()
	for _, block := range codeBlocks(t, page, "yaml") {
		if strings.Contains(block, text) {
			return block
		}
	}
	t.Fatalf("no example of %s has %q", page, text)
	return ""
}

// withPatches applies merge patches to a manifest, in order.
func withPatches(t *testing.T, manifest string, patches ...string) string {
	t.Helper()
	for _, patch := range patches {
		manifest = string(patched(t, []byte(manifest), patch))
	}
	return manifest
}

// patched applies a merge patch to a document. Both are YAML.
func patched(t *testing.T, document []byte, patch string) []byte {
	t.Helper()
	original, err := yaml.YAMLToJSON(document)
	must(t, err)
	change, err := yaml.YAMLToJSON([]byte(patch))
	must(t, err)
	merged, err := jsonpatch.MergePatch(original, change)
	must(t, err)
	text, err := yaml.JSONToYAML(merged)
	must(t, err)
	return text
}

var indentedBreak = regexp.MustCompile(`\n +`)

// unwrapped joins each indented line to the line before it, so that it does not matter where a page wraps its output.
func unwrapped(text string) string { return indentedBreak.ReplaceAllString(text, " ") }
