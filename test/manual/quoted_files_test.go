package manual_test

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var commentOrBlank = regexp.MustCompile(`(?m)^ *(#.*)?\n`)

func TestPagesShowTheExampleFilesAsTheyAre(t *testing.T) {
	for file, page := range map[string]string{
		exampleInstance: "docs/gitlab/run.md",

		"config/samples/harbor/project.yaml":            "docs/start/harbor.md",
		"config/samples/policies/replicas_test.yaml":    "docs/operator/policies.md",
		"examples/install/argocd-health.yaml":           "docs/operator/flux-and-argocd.md",
		"examples/install/argocd.yaml":                  "docs/operator/install.md",
		"examples/install/flux.yaml":                    "docs/operator/install.md",
		"examples/install/kustomize/kustomization.yaml": "docs/operator/install.md",
		"examples/retention.yaml":                       "docs/start/harbor.md",
		"examples/testdata/webhook_test.go":             "docs/operator/webhooktest.md",
	} {
		language := strings.TrimPrefix(filepath.Ext(file), ".")
		if !slices.Contains(codeBlocks(t, page, language), readFile(t, file)) {
			t.Errorf("no code block of %s equals %s; copy the file into the page", page, file)
		}
	}
}

// These pages explain the files in their own text, so they may leave out comments and blank lines.
func TestPagesShowTheExampleFilesApartFromComments(t *testing.T) {
	for file, page := range map[string]string{
		"config/samples/orbit_v2alpha1.yaml":  "docs/gitlab/addons.md",
		"config/samples/siphon_v2alpha1.yaml": "docs/gitlab/addons.md",
		"examples/bundled/cert-manager.yaml":  "docs/gitlab/from-helm.md",
		"examples/bundled/envoy-gateway.yaml": "docs/gitlab/from-helm.md",
		"examples/bundled/nginx.yaml":         "docs/gitlab/from-helm.md",
		"examples/bundled/runner.yaml":        "docs/gitlab/from-helm.md",
		"examples/envoy-gatewayclass.yaml":    "docs/gitlab/networking.md",
		"examples/envoy-policies.yaml":        "docs/gitlab/networking.md",
	} {
		want := commentOrBlank.ReplaceAllString(readFile(t, file), "")
		showsFile := func(block string) bool { return commentOrBlank.ReplaceAllString(block, "") == want }

		if !slices.ContainsFunc(codeBlocks(t, page, "yaml"), showsFile) {
			t.Errorf("no code block of %s equals %s; copy the file into the page", page, file)
		}
	}
}

func TestTheREADMEShowsAnExcerptOfTheExample(t *testing.T) {
	example := []byte(readFile(t, exampleInstance))
	excerpt := codeBlocks(t, "README.md", "yaml")[0]

	// Merging an excerpt changes nothing. The empty patch only normalises the YAML.
	if !slices.Equal(patched(t, example, excerpt), patched(t, example, "{}")) {
		t.Errorf("the README's GitLabCore has a value that %s lacks:\n%s", exampleInstance, excerpt)
	}
}
