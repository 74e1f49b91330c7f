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
	"testing/fstest"

	"sigs.k8s.io/yaml"
)

const (
	// unknownVariable is a variable that no repository defines.
	unknownVariable = "${ZQ_UNKNOWN}"
	// valuesPerCase is the number of values that a run without ALL_TRIALS makes unknown in one case.
	valuesPerCase = 3
	// mistakesPerTrial says that such a run takes one in this many mistakes in GitLab's values.
	mistakesPerTrial = 8
)

// dependsOnUntriedContent has the cases in which a value matters in a way that otherContents does not show.
var dependsOnUntriedContent = map[string]string{
	"repositories/flux-post-renderer":    "some number of replicas may render the target of the patch",
	"repositories/false-turns-block-off": "a targetPath cannot set the map that the chart expects",
}

// Law C11: when one value of a case becomes unknown, each error and warning that does not depend on it stays, and no
// finding is added. The values are those of HelmReleases, and the names of objects that a change adds or removes.
func TestEachValueUnknownInTurn(t *testing.T) {
	always := []string{"unknown-inputs/unknown-", "unknown-inputs/variable-"}
	if os.Getenv("ALL_TRIALS") != "" {
		always = []string{""}
	}

	for _, name := range sampled(t, testCase.reportsFindings, always...) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			if reason := dependsOnUntriedContent[name]; reason != "" {
				t.Skip(reason)
			}

			work := filepath.Join(t.TempDir(), "case")
			checkEachValue(t, name, checkout(t, name, work), work)
		})
	}
}

// The same law on the mistakes in GitLab's values. PUBLISHED_CHARTS takes the place of the stand-ins.
func TestEachValueOfGitLabUnknownInTurn(t *testing.T) {
	folder := gitLabChartFolder(t)

	for name, m := range mistakes {
		if os.Getenv("ALL_TRIALS") == "" && randomFor(name).IntN(mistakesPerTrial) > 0 {
			continue
		}

		t.Run(name, func(t *testing.T) {
			t.Parallel()

			files := fstest.MapFS{"new/release.yaml": gitLabRelease(t, m.to, m.edit)}
			c := testCase{Args: []string{"validate", "--charts", folder, "new"}}
			if m.from != "" {
				files["old/release.yaml"] = gitLabRelease(t, m.from, "")
				c.Args = append(c.Args, "--base", "old")
			}

			work := t.TempDir()
			must(t, os.CopyFS(work, files))
			checkEachValue(t, name, c, work)
		})
	}
}

// gitLabRelease is a HelmRelease with working values and an edit of them.
func gitLabRelease(t *testing.T, version, edit string) *fstest.MapFile {
	t.Helper()

	edits := []string{workingValues, withIngress, otherGitLabValues}
	if strings.HasPrefix(version, "9.") {
		edits = append(edits, noServers)
	}
	inline := mergedValues(t, append(edits, edit))

	return &fstest.MapFile{Data: fmt.Appendf(nil, resources[byFlux], "gitlab", "code", version, inline)}
}

// checkEachValue tests the law on the files in work, which it rewrites. name seeds the choice of values.
func checkEachValue(t *testing.T, name string, c testCase, work string) {
	t.Helper()

	repository := readEditable(t, c, work)
	all := repository.values()
	if os.Getenv("ALL_TRIALS") == "" {
		randomFor(name).Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		all = all[:min(len(all), valuesPerCase)]
	}
	if len(all) == 0 {
		t.Skip("no value to make unknown")
	}

	original := repository.findingsWith(t, func(manifest) {})
	for _, value := range all {
		for way, hide := range value.waysToHide(repository.substitutes) {
			t.Run(value.label+" "+way, func(t *testing.T) {
				got := repository.findingsWith(t, hide)
				if !maps.Equal(got, original) {
					repository.explainDifference(t, value, original, got)
				}
			})
		}
	}
}

// explainDifference fails unless other known contents of the value cause the same difference as hiding it did.
func (r editableCase) explainDifference(t *testing.T, value caseValue, original, got findingCounts) {
	t.Helper()

	known := []findingCounts{original}
	for _, content := range value.otherContents {
		known = append(known, r.findingsWith(t, value.setTo(content)))
	}

	for finding, count := range original {
		if finding.Field == strings.Join(value.path, ".") {
			continue // The right content may be none of those that were tried.
		}

		for _, other := range known {
			count = min(count, other[finding])
		}
		if got[finding] < count {
			t.Errorf("hidden: %+v, which also holds with %v; got %v", finding, value.otherContents, got)
		}
	}

	for finding := range got {
		hasCode := func(other findingCounts) bool { return other.has(finding.Code) }
		saysNotChecked := finding.Code == "PolicyUndecided" || finding.Code == "RenderSkipped"
		if !saysNotChecked && !slices.ContainsFunc(known, hasCode) {
			t.Errorf("added: %+v, which no known content causes", finding)
		}
	}
}

type findingCounts map[reportedFinding]int

func (c findingCounts) has(code string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(c)), func(f reportedFinding) bool { return f.Code == code })
}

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

func readEditable(t *testing.T, c testCase, work string) editableCase {
	t.Helper()

	r := editableCase{testCase: c, work: work, documents: map[string][]string{}}
	must(t, fs.WalkDir(os.DirFS(work), ".", func(name string, file fs.DirEntry, err error) error {
		isManifest := filepath.Ext(name) == ".yaml" && !strings.Contains(name, "templates/")
		if err != nil || !file.Type().IsRegular() || !isManifest {
			return err
		}

		text, err := os.ReadFile(filepath.Join(work, name))
		r.documents[name] = strings.Split(string(text), "\n---\n")

		return err
	}))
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

// caseValue is one field of the manifests with some kind and name.
type caseValue struct {
	label      string
	kind, name string
	path       []string
	// otherContents are tried to find out which findings depend on the value.
	otherContents []any
}

// values lists the values that can be made unknown.
func (r editableCase) values() []caseValue {
	manifests := r.manifests()

	byLabel := map[string]caseValue{}
	for _, m := range manifests {
		var found []caseValue
		if m.kind() == "HelmRelease" {
			found = unchangedValues(m, manifests, "spec", "values")
		}
		if value, ok := nameInOneRevision(m, manifests); ok && r.substitutes {
			found = append(found, value)
		}

		for _, value := range found {
			value.kind, value.name = m.kind(), m.name()
			value.label = value.name + ":" + strings.Join(value.path, ".")
			byLabel[value.label] = value
		}
	}

	return slices.SortedFunc(maps.Values(byLabel), func(a, b caseValue) int { return strings.Compare(a.label, b.label) })
}

// unchangedValues returns the scalars below a path that are equal in all manifests of the same object.
func unchangedValues(m manifest, manifests []manifest, path ...string) []caseValue {
	var found []caseValue
	for key, content := range m.mapAt(path...) {
		keyPath := append(slices.Clip(path), key)
		if _, isMap := content.(map[string]any); isMap {
			found = append(found, unchangedValues(m, manifests, keyPath...)...)
			continue
		}

		others := otherContents(key, content)
		differs := func(other manifest) bool {
			return other.kind() == m.kind() && other.name() == m.name() && other.mapAt(path...)[key] != content
		}
		fitsTargetPath := !strings.ContainsAny(key, "[],=")
		if others != nil && fitsTargetPath && !slices.ContainsFunc(manifests, differs) {
			found = append(found, caseValue{path: keyPath, otherContents: others})
		}
	}

	return found
}

// otherContents returns nil for a value that is no scalar, or that is already unknown.
func otherContents(key string, content any) []any {
	switch content := content.(type) {
	case bool:
		return []any{!content}
	case float64:
		return []any{0, 1, content + 1}
	case string:
		if strings.Contains(content, "${") || strings.Contains(content, "ENC[") {
			return nil
		}
		if key == "type" {
			return []any{"ClusterIP", "LoadBalancer", "other"}
		}

		return []any{"other", "other.example.com"}
	default:
		return nil
	}
}

// nameInOneRevision returns the name of an object that a change adds or removes. In the cluster, it could be the name
// of any object of that kind in the other revision.
func nameInOneRevision(m manifest, manifests []manifest) (caseValue, bool) {
	names := []any{"other"}
	for _, other := range manifests {
		if other.revision == m.revision || other.kind() != m.kind() {
			continue
		}
		if other.name() == m.name() {
			return caseValue{}, false
		}
		names = append(names, other.name())
	}

	// Nothing substitutes the name of a root, and other kinds name the objects that they own or contain.
	isLeaf := !strings.Contains(fmt.Sprint(m.object["apiVersion"]), "fluxcd") &&
		!slices.Contains([]string{"Namespace", "CustomResourceDefinition"}, m.kind())
	isLeaf = isLeaf && !m.isOfOperator()
	isKnown := !strings.Contains(m.name(), "${")

	return caseValue{path: []string{"metadata", "name"}, otherContents: names}, m.revision != "" && isLeaf && isKnown
}

// parentIn returns the map that holds the value, or nil if the manifest is another object.
func (v caseValue) parentIn(m manifest) map[string]any {
	if m.kind() != v.kind || m.name() != v.name {
		return nil
	}

	return m.mapAt(v.path[:len(v.path)-1]...)
}

func (v caseValue) key() string { return v.path[len(v.path)-1] }

func (v caseValue) setTo(content any) func(manifest) {
	return func(m manifest) {
		if parent := v.parentIn(m); parent != nil {
			parent[v.key()] = content
		}
	}
}

// moveToSecret replaces a value of a HelmRelease with an entry of valuesFrom that no repository provides.
func (v caseValue) moveToSecret(m manifest) {
	parent := v.parentIn(m)
	if parent == nil {
		return
	}

	var keys []string
	for _, key := range v.path[len([]string{"spec", "values"}):] {
		keys = append(keys, strings.ReplaceAll(key, ".", `\.`))
	}

	delete(parent, v.key())
	appendTo(m.mapAt("spec"), "valuesFrom", map[string]any{
		"kind": "Secret", "name": "zq-site", "valuesKey": "value", "targetPath": strings.Join(keys, "."),
	})
}

func (v caseValue) waysToHide(substitutes bool) map[string]func(manifest) {
	ways := map[string]func(manifest){}
	if substitutes {
		ways["in a variable"] = v.setTo(unknownVariable)
	}
	if v.kind == "HelmRelease" {
		ways["in a Secret"] = v.moveToSecret
	}

	return ways
}
