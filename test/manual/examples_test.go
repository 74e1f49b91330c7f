package manual_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	kustomize "sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/test/charts"
)

// header has the keys that tell one kind of example from another.
type header struct {
	APIVersion string `json:"apiVersion"`
	Version    int    `json:"version"`
	Metadata   struct {
		Name string `json:"name"`
	} `json:"metadata"`
}

// validateExamples checks resources with the command, and configuration and kustomization files against their schemas.
// Files of other programs, such as CI systems, must be valid YAML. TestManual calls it once the command is installed.
func validateExamples(t *testing.T) {
	chartFolder := t.TempDir()
	for _, chart := range charts.All() {
		must(t, chart.WriteArchives(chartFolder, chart.Versions()...))
	}
	pages, err := fs.Glob(os.DirFS(root), "docs/*/*.md")
	must(t, err)

	resources := 0
	for _, page := range pages {
		for n, example := range codeBlocks(t, page, "yaml") {
			t.Run(fmt.Sprint(page, "#", n+1), func(t *testing.T) {
				document, err := yaml.YAMLToJSONStrict([]byte(example))
				must(t, err)
				if isList := strings.HasPrefix(string(document), "["); isList {
					return // Only a map can be a resource or a configuration.
				}

				var keys header
				must(t, yaml.Unmarshal(document, &keys))

				switch {
				case keys.Metadata.Name != "":
					resources++
					validateResource(t, example, chartFolder)
				case keys.APIVersion == kustomize.KustomizationVersion:
					must(t, new(kustomize.Kustomization).Unmarshal(document))
				case keys.Version > 0:
					validateConfiguration(t, string(document))
				}
			})
		}
	}
	if resources == 0 {
		t.Error("found no resource in the documentation")
	}
}

// validateResource checks that a manifest passes "portcullis validate" and has no unknown field.
func validateResource(t *testing.T, example, chartFolder string) {
	t.Helper()
	dir := t.TempDir()
	// With an origin, the sources that an example names are other repositories, whose paths need not exist here.
	mustSucceed(t, dir, "bash", "-c", "git init -q && git remote add origin https://git.example.com/manual")
	must(t, os.WriteFile(filepath.Join(dir, "example.yaml"), []byte(example), 0o600))

	output, exitCode := runProgram(t, dir, "portcullis",
		"validate", "--no-cache", "--allow-unchecked", "--charts", chartFolder, "example.yaml")

	if exitCode != 0 {
		t.Errorf("exit code = %d, want 0:\n%s", exitCode, output)
	}
	if strings.Contains(output, "[FieldUnknown]") {
		t.Errorf("the example has an unknown field:\n%s", output)
	}
}

// validateConfiguration checks a .portcullis.yaml, given as JSON, against the schema that the command prints.
func validateConfiguration(t *testing.T, document string) {
	t.Helper()
	text := mustSucceed(t, t.TempDir(), "portcullis", "schema", "config")
	definition, err := jsonschema.UnmarshalJSON(strings.NewReader(text))
	must(t, err)
	compiler := jsonschema.NewCompiler()
	must(t, compiler.AddResource("config.json", definition))
	schema, err := compiler.Compile("config.json")
	must(t, err)

	value, err := jsonschema.UnmarshalJSON(strings.NewReader(document))
	must(t, err)
	must(t, schema.Validate(value))
}
