package compare

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
)

// ignoreRule is an item of spec.ignoreDifferences of an Application.
type ignoreRule struct {
	Group             string   `json:"group"`
	Kind              string   `json:"kind"`
	Name              string   `json:"name"`
	Namespace         string   `json:"namespace"`
	JSONPointers      []string `json:"jsonPointers"`
	JQPathExpressions []string `json:"jqPathExpressions"`
}

// anyItem is the step of a pattern that matches every key and index.
const anyItem = "[]"

// pattern selects the fields at and below a path.
type pattern struct {
	steps []string
	// items are merge keys that the name of the field must have, such as [name=web].
	items []string
}

// IgnoredDifferences returns a test for the fields of an object that its Application ignores.
func IgnoredDifferences(n *Node) func(diff.Field) bool {
	var rules []any
	if n.OwnedBy(argocd.KindApplication) {
		rules, _ = n.Owner.ValueAt("spec", "ignoreDifferences").([]any)
	}

	var patterns []pattern
	for _, item := range rules {
		var rule ignoreRule
		content, _ := item.(map[string]any)
		if runtime.DefaultUnstructuredConverter.FromUnstructured(content, &rule) != nil || !rule.selects(n) {
			continue
		}
		for _, pointer := range rule.JSONPointers {
			patterns = append(patterns, parsePointer(pointer))
		}
		for _, expression := range rule.JQPathExpressions {
			patterns = append(patterns, parseJQ(expression))
		}
	}

	return func(f diff.Field) bool {
		return slices.ContainsFunc(patterns, func(p pattern) bool { return p.matches(f) })
	}
}

func (r ignoreRule) selects(n *Node) bool {
	group, _ := path.Match(r.Group, n.GroupVersionKind().Group)
	kind, _ := path.Match(r.Kind, n.GetKind())
	name := r.Name == "" || r.Name == n.ID.Name
	namespace := r.Namespace == "" || r.Namespace == n.ID.Namespace
	return group && kind && name && namespace
}

func (p pattern) matches(f diff.Field) bool {
	return len(p.steps) > 0 && len(p.steps) <= len(f.Path) &&
		slices.EqualFunc(p.steps, f.Path[:len(p.steps)], func(step, key string) bool {
			return step == key || step == anyItem
		}) &&
		!slices.ContainsFunc(p.items, func(item string) bool { return !strings.Contains(f.Name, item) })
}

func parsePointer(pointer string) pattern {
	steps := strings.Split(pointer, "/")[1:]
	for i, step := range steps {
		steps[i] = strings.NewReplacer("~1", "/", "~0", "~").Replace(step)
	}
	return pattern{steps: steps}
}

// parseJQ reads paths, pipes and select(.key == "value"). Any other expression matches nothing, so
// its fields stay visible.
func parseJQ(expression string) pattern {
	token := regexp.MustCompile(
		`^(?:[\s|?]+|select\(\s*\.(\w+)\s*==\s*"([^"]*)"\s*\)|\.(\w+)|\."([^"]*)"|\.?\["([^"]*)"\]|\.?\[(\d+)\]|\.?(\[\]))`,
	)
	var p pattern
	for expression != "" {
		found := token.FindStringSubmatch(expression)
		if found == nil {
			return pattern{}
		}
		if step := strings.Join(found[3:], ""); step != "" {
			p.steps = append(p.steps, step)
		} else if found[1] != "" {
			p.items = append(p.items, "["+found[1]+"="+found[2]+"]")
		}
		expression = expression[len(found[0]):]
	}

	return p
}
