package compare

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/go-openapi/jsonpointer"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
)

// IgnoredDifferences returns a test for the fields of an object that its Argo CD Application lists in
// spec.ignoreDifferences. The diff hides changes of these fields. For any other object, the test matches no field.
func IgnoredDifferences(n *Node) func(diff.Field) bool {
	patterns := ignoredPatterns(n)

	return func(field diff.Field) bool {
		return slices.ContainsFunc(patterns, func(pattern fieldPattern) bool { return pattern.matches(field) })
	}
}

func ignoredPatterns(n *Node) []fieldPattern {
	if !n.OwnedBy(argocd.KindApplication) {
		return nil
	}

	items, _ := n.Owner.ValueAt("spec", "ignoreDifferences").([]any)

	var patterns []fieldPattern
	for _, item := range items {
		content, _ := item.(map[string]any)

		var rule ignoreRule
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(content, &rule); err != nil {
			continue // A malformed rule hides nothing.
		}
		if !rule.selects(n) {
			continue
		}

		for _, pointer := range rule.JSONPointers {
			patterns = append(patterns, parseJSONPointer(pointer))
		}
		for _, expression := range rule.JQPathExpressions {
			patterns = append(patterns, parseJQPath(expression))
		}
	}

	return patterns
}

// ignoreRule is an item of spec.ignoreDifferences of an Application.
type ignoreRule struct {
	Group             string   `json:"group"`
	Kind              string   `json:"kind"`
	Name              string   `json:"name"`
	Namespace         string   `json:"namespace"`
	JSONPointers      []string `json:"jsonPointers"`
	JQPathExpressions []string `json:"jqPathExpressions"`
}

// selects reports whether the rule applies to an object. Group and Kind are globs; a malformed glob matches nothing.
func (r ignoreRule) selects(n *Node) bool {
	groupMatches, _ := path.Match(r.Group, n.GroupVersionKind().Group)
	kindMatches, _ := path.Match(r.Kind, n.GetKind())
	nameMatches := r.Name == "" || r.Name == n.ID.Name
	namespaceMatches := r.Namespace == "" || r.Namespace == n.ID.Namespace

	return groupMatches && kindMatches && nameMatches && namespaceMatches
}

// anyKey is the key of a fieldPattern that matches every map key and list index.
const anyKey = "[]"

// fieldPattern selects the fields at and below a path. The zero value matches nothing.
type fieldPattern struct {
	// keys are the map keys and list indexes of the path.
	keys []string
	// selectors are merge keys that the name of the field must contain, such as [name=app].
	selectors []string
}

func (p fieldPattern) matches(field diff.Field) bool {
	if len(p.keys) == 0 || len(p.keys) > len(field.Path) {
		return false
	}

	for i, key := range p.keys {
		if key != anyKey && key != field.Path[i] {
			return false
		}
	}

	for _, selector := range p.selectors {
		if !strings.Contains(field.Name, selector) {
			return false
		}
	}

	return true
}

// parseJSONPointer parses a pointer of RFC 6901, such as /spec/replicas.
func parseJSONPointer(pointer string) fieldPattern {
	keys := strings.Split(pointer, "/")[1:]
	for i, key := range keys {
		keys[i] = jsonpointer.Unescape(key)
	}

	return fieldPattern{keys: keys}
}

// jqToken matches the next token of a jq path. Groups 1 and 2 capture the key and the value of a select.
// Each later group captures one way to write a key of the path.
var jqToken = regexp.MustCompile(`^(?:` +
	`[\s|?]+` + // spaces, pipes and "?", which are skipped
	`|select\(\s*\.(\w+)\s*==\s*"([^"]*)"\s*\)` + // select(.name == "app")
	`|\.(\w+)` + // .key
	`|\."([^"]*)"` + // ."key"
	`|\.?\["([^"]*)"\]` + // ["key"]
	`|\.?\[(\d+)\]` + // [0]
	`|\.?(\[\])` + // []
	`)`)

// parseJQPath parses a jq expression that consists of paths, pipes and simple selects, such as:
//
//	.spec.template.spec.containers[] | select(.name == "app").image
//
// Any other expression matches nothing, so its fields stay visible in the diff.
func parseJQPath(expression string) fieldPattern {
	var pattern fieldPattern
	for expression != "" {
		match := jqToken.FindStringSubmatch(expression)
		if match == nil {
			return fieldPattern{}
		}

		selectKey := match[1]
		selectValue := match[2]
		pathKey := strings.Join(match[3:], "") // At most one of these groups has matched.
		if pathKey != "" {
			pattern.keys = append(pattern.keys, pathKey)
		} else if selectKey != "" {
			pattern.selectors = append(pattern.selectors, "["+selectKey+"="+selectValue+"]")
		}

		expression = expression[len(match[0]):]
	}

	return pattern
}
