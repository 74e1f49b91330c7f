//go:build bridge

package cases_test

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// manifest is one YAML document of a case.
type manifest struct {
	// revision is "old" or "new" in a change, and otherwise empty.
	revision string
	object   map[string]any
}

func (m manifest) kind() string { return fmt.Sprint(m.object["kind"]) }

func (m manifest) name() string { return fmt.Sprint(m.mapAt("metadata")["name"]) }

func (m manifest) isIn(group string) bool {
	return strings.HasPrefix(fmt.Sprint(m.object["apiVersion"]), group+"/")
}

// isOfOperator reports whether the manifest has one of the operator's kinds, in which a variable is ordinary text.
func (m manifest) isOfOperator() bool {
	return m.isIn("apps.gitlab.com") || strings.Contains(fmt.Sprint(m.object["apiVersion"]), "harbor")
}

// mapAt returns nil if there is no map at the path.
func (m manifest) mapAt(path ...string) map[string]any {
	table := m.object
	for _, key := range path {
		table, _ = table[key].(map[string]any)
	}

	return table
}

// editableCase is a checked-out case whose manifests are written anew for each run.
type editableCase struct {
	testCase

	work string
	// documents has the original documents of each YAML file.
	documents map[string][]string
	// substitutes is false if Argo CD applies manifests, because it leaves their variables as they are.
	substitutes bool
}

// readEditable splits the YAML files of a case into their documents.
func readEditable(t *testing.T, c testCase, files fs.FS) editableCase {
	t.Helper()

	r := editableCase{testCase: c, documents: map[string][]string{}}
	for name, text := range readTexts(t, files) {
		if filepath.Ext(name) == ".yaml" && !strings.Contains(name, "templates/") {
			r.documents[name] = strings.Split(text, "\n---\n")
		}
	}

	r.substitutes = !slices.ContainsFunc(r.manifests(), func(m manifest) bool { return m.isIn("argoproj.io") })

	return r
}

// parseManifest returns false for a document that is no object, or that must keep its text.
func parseManifest(file, document string) (manifest, bool) {
	var m manifest
	if folder, _, _ := strings.Cut(file, "/"); folder == "old" || folder == "new" {
		m.revision = folder
	}

	err := yaml.UnmarshalStrict([]byte(document), &m.object)
	hasName := m.mapAt("metadata")["name"] != nil

	return m, err == nil && hasName && m.object["sops"] == nil && !strings.Contains(document, "\n---")
}

func (r editableCase) manifests() []manifest {
	var all []manifest
	for _, file := range slices.Sorted(maps.Keys(r.documents)) {
		for _, document := range r.documents[file] {
			if m, ok := parseManifest(file, document); ok {
				all = append(all, m)
			}
		}
	}

	return all
}

// findingsWith runs the case after an edit of each original manifest.
func (r editableCase) findingsWith(t *testing.T, edit func(manifest)) findingCounts {
	t.Helper()

	for file, documents := range r.documents {
		documents = slices.Clone(documents)
		for i, document := range documents {
			if m, ok := parseManifest(file, document); ok {
				substituteFromCluster(m)
				edit(m)

				text, err := yaml.Marshal(m.object)
				must(t, err)
				documents[i] = string(text)
			}
		}

		must(t, os.WriteFile(filepath.Join(r.work, file), []byte(strings.Join(documents, "\n---\n")), 0o644))
	}

	counts := findingCounts{}
	for _, finding := range r.findingsIn(t, r.work) {
		counts[finding]++
	}

	return counts
}

// substituteFromCluster makes a Flux Kustomization take variables from a ConfigMap that only the cluster has.
func substituteFromCluster(m manifest) {
	spec := m.mapAt("spec")
	if !m.isIn("kustomize.toolkit.fluxcd.io") || spec == nil {
		return
	}

	if m.mapAt("spec", "postBuild") == nil {
		spec["postBuild"] = map[string]any{}
	}

	appendTo(m.mapAt("spec", "postBuild"), "substituteFrom", map[string]any{"kind": "ConfigMap", "name": "zq-facts"})
}

func appendTo(table map[string]any, key string, item any) {
	items, _ := table[key].([]any)
	table[key] = append(items, item)
}
