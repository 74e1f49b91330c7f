package definition_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/config/crd"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/corpus"
)

func TestTheLargestGitLabSecretsIsGood(t *testing.T) {
	set, largest := build.Definitions(t), corpus.LargestGitLabSecrets()
	if faults := append(set.Check(t.Context(), largest, nil), set.Unknown(largest)...); len(faults) > 0 {
		t.Errorf("%d faults, the first: %+v", len(faults), faults[0])
	}
}

// TestEveryRuleOfAGitLabSecretsIsHeldByAnExample takes the rules, bounds and lists of words out of the definition, one at
// a time: a broken file must notice each.
func TestEveryRuleOfAGitLabSecretsIsHeldByAnExample(t *testing.T) {
	files, err := crd.Files()
	if err != nil {
		t.Fatal(err)
	}
	broken, err := corpus.Examples("gitlabsecrets")
	if err != nil {
		t.Fatal(err)
	}
	document := secretsDefinition(t, files)
	found := cuts(specOf(document), "spec")
	if len(found) < 100 {
		t.Fatalf("only %d rules were found", len(found))
	}
	// The short ones first: they are checked faster, and most rules need no other.
	slices.SortFunc(broken, func(a, b corpus.Example) int { return cmp.Compare(len(a.File), len(b.File)) })
	whole, said := compiled(t, document), map[string][]corpus.Fault{}
	for _, e := range broken {
		said[e.Name] = told(whole.Check(t.Context(), e.Object, nil))
	}
	for _, name := range slices.Sorted(maps.Keys(found)) {
		restore := found[name]()
		set := compiled(t, document)
		if !slices.ContainsFunc(likelyFirst(broken, said, name), func(e corpus.Example) bool {
			return !reflect.DeepEqual(told(set.Check(t.Context(), e.Object, nil)), said[e.Name])
		}) {
			t.Errorf("no broken file notices that %s is gone", name)
		}
		restore()
	}
}

var listIndex = regexp.MustCompile(`\[\d+\]`)

// likelyFirst moves the examples to the front that have a fault at or below the field of a cut.
func likelyFirst(all []corpus.Example, said map[string][]corpus.Fault, cut string) []corpus.Example {
	field, _, _ := strings.Cut(cut, " ")
	isBelow := func(f corpus.Fault) bool { return strings.HasPrefix(listIndex.ReplaceAllString(f.Field, "[]"), field) }
	var likely, others []corpus.Example
	for _, e := range all {
		if slices.ContainsFunc(said[e.Name], isBelow) {
			likely = append(likely, e)
		} else {
			others = append(others, e)
		}
	}
	return append(likely, others...)
}

func secretsDefinition(t *testing.T, files [][]byte) map[string]any {
	t.Helper()
	for _, data := range files {
		var document map[string]any
		if err := yaml.Unmarshal(data, &document); err != nil {
			t.Fatal(err)
		}
		if document["metadata"].(map[string]any)["name"] == "gitlabsecrets.apps.gitlab.com" {
			return document
		}
	}
	t.Fatal("there is no definition of GitLabSecrets")
	return nil
}

func specOf(document map[string]any) map[string]any {
	version := document["spec"].(map[string]any)["versions"].([]any)[0].(map[string]any)
	root := version["schema"].(map[string]any)["openAPIV3Schema"].(map[string]any)
	return root["properties"].(map[string]any)["spec"].(map[string]any)
}

func compiled(t *testing.T, document map[string]any) *definition.Set {
	t.Helper()
	data, err := json.Marshal(document)
	if err != nil {
		t.Fatal(err)
	}
	set, err := definition.New(data)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// cuts returns what can be taken out of a schema: each entry takes one thing out and returns how to put it back.
func cuts(schema map[string]any, path string) map[string]func() func() {
	out := map[string]func() func(){}
	for _, word := range []string{"enum", "minimum", "maximum", "minLength", "maxLength", "maxItems"} {
		if value, ok := schema[word]; ok {
			out[path+" "+word] = func() func() {
				delete(schema, word)
				return func() { schema[word] = value }
			}
		}
	}
	for _, word := range []string{"required", "x-kubernetes-validations"} {
		list, _ := schema[word].([]any)
		for i, entry := range list {
			out[fmt.Sprintf("%s %s %v", path, word, entry)] = func() func() {
				schema[word] = slices.Concat(list[:i], list[i+1:])
				return func() { schema[word] = list }
			}
		}
	}
	if schema["x-kubernetes-list-type"] == "map" {
		out[path+" list type"] = func() func() {
			keys := schema["x-kubernetes-list-map-keys"]
			delete(schema, "x-kubernetes-list-type")
			delete(schema, "x-kubernetes-list-map-keys")
			return func() { schema["x-kubernetes-list-type"], schema["x-kubernetes-list-map-keys"] = "map", keys }
		}
	}
	properties, _ := schema["properties"].(map[string]any)
	for name, child := range properties {
		maps.Copy(out, cuts(child.(map[string]any), path+"."+name))
	}
	if items, ok := schema["items"].(map[string]any); ok {
		maps.Copy(out, cuts(items, path+"[]"))
	}
	return out
}

func TestEveryTextOfAGitLabSecretsIsBounded(t *testing.T) {
	files, err := crd.Files()
	if err != nil {
		t.Fatal(err)
	}
	bounded(t, specOf(secretsDefinition(t, files)), "spec")
}

func bounded(t *testing.T, schema map[string]any, path string) {
	t.Helper()
	switch {
	case schema["type"] == "string" && schema["enum"] == nil && schema["maxLength"] == nil:
		t.Errorf("%s has no maximum length", path)
	case schema["type"] == "array" && schema["maxItems"] == nil:
		t.Errorf("%s has no maximum number of items", path)
	}
	properties, _ := schema["properties"].(map[string]any)
	for name, child := range properties {
		bounded(t, child.(map[string]any), path+"."+name)
	}
	if items, ok := schema["items"].(map[string]any); ok {
		bounded(t, items, path+"[]")
	}
}
