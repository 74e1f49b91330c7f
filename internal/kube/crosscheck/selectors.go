package crosscheck

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// selector is a label selector that is matched against manifests instead of live objects. It therefore tolerates
// label values with a placeholder such as ${APP}, and the labels that controllers add to pods at run time.
type selector struct {
	// path leads to the required labels in the manifest.
	path values.Path
	// labels are the matchLabels, or the whole selector of a Service.
	labels map[string]string
	// expressions are the matchExpressions, or nil.
	expressions labels.Selector
}

// serviceSelector reads spec.selector of a Service, which is a plain map of labels.
// It returns false if the selector is missing, is empty or has a placeholder.
func (n *node) serviceSelector() (selector, bool) {
	path := values.Path{"spec", "selector"}

	content, _ := n.valueAt(path...).(map[string]any)
	if len(content) == 0 || values.AnyString(content, hasPlaceholder) {
		return selector{}, false
	}
	return selector{path: path, labels: references.Labels(content)}, true
}

// labelSelector reads spec.selector of a monitor or a PodDisruptionBudget with parseLabelSelector.
func (n *node) labelSelector() (selector, bool) {
	return parseLabelSelector(n.Unstructured.Object, "spec", "selector")
}

// parseLabelSelector reads the metav1.LabelSelector at a path, such as {matchLabels: {app: web}}.
// It returns false if the selector is missing, is invalid or has a placeholder.
func parseLabelSelector(root any, path ...string) (selector, bool) {
	content, ok := values.At(root, path...).(map[string]any)
	if !ok || values.AnyString(content, hasPlaceholder) {
		return selector{}, false
	}

	sel := selector{path: joinPath(path, "matchLabels"), labels: references.Labels(content["matchLabels"])}
	if content["matchExpressions"] == nil {
		return sel, true
	}

	var typed metav1.LabelSelector
	onlyExpressions := map[string]any{"matchExpressions": content["matchExpressions"]}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(onlyExpressions, &typed); err != nil {
		return selector{}, false
	}

	expressions, err := metav1.LabelSelectorAsSelector(&typed)
	if err != nil {
		return selector{}, false
	}

	sel.expressions = expressions
	return sel, true
}

// String formats the required labels, as in "app=web,tier=front". It leaves out the expressions.
func (s selector) String() string { return labels.Set(s.labels).String() }

// matches reports whether an object with these labels may be selected at run time.
func (s selector) matches(objectLabels map[string]string) bool {
	if len(s.mismatchedKeys(objectLabels)) > 0 {
		return false
	}
	return s.expressions == nil || s.expressions.Matches(labels.Set(objectLabels))
}

// mismatchedKeys returns the sorted keys of the required labels that an object does not have, or has with another
// value.
func (s selector) mismatchedKeys(objectLabels map[string]string) []string {
	var keys []string
	for key, wanted := range s.labels {
		actual, found := objectLabels[key]
		isMissing := !found && !isAddedByController(key)
		isDifferent := found && actual != wanted && !hasPlaceholder(actual)
		if isMissing || isDifferent {
			keys = append(keys, key)
		}
	}

	slices.Sort(keys)
	return keys
}

// isAddedByController reports whether pods get a label from their controller instead of their template.
func isAddedByController(key string) bool {
	switch key {
	case "statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index", "controller-revision-hash",
		"pod-template-hash", "rollouts-pod-template-hash",
		"job-name", "batch.kubernetes.io/job-name":
		return true
	}
	return false
}

type label struct{ key, value string }

// labelIndex finds the objects that a selector matches without testing every object. The zero value is ready to use.
type labelIndex struct {
	objects []*node
	byLabel map[label][]*node
	// withPlaceholders lists the objects that have a placeholder in a label, so that byLabel may miss them.
	withPlaceholders []*node
}

func (x *labelIndex) add(obj *node) {
	if x.byLabel == nil {
		x.byLabel = map[label][]*node{}
	}
	x.objects = append(x.objects, obj)

	hasUnknownLabel := false
	for key, value := range obj.labels {
		pair := label{key: key, value: value}
		x.byLabel[pair] = append(x.byLabel[pair], obj)
		if hasPlaceholder(key) || hasPlaceholder(value) {
			hasUnknownLabel = true
		}
	}

	if hasUnknownLabel {
		x.withPlaceholders = append(x.withPlaceholders, obj)
	}
}

// find returns the objects that a selector matches, or may match once their placeholders are resolved.
func (x *labelIndex) find(sel selector) []*node {
	// A match has all required labels, so it is enough to test the objects with the rarest of them.
	candidates := x.objects
	for key, value := range sel.labels {
		withLabel := x.byLabel[label{key: key, value: value}]
		if len(withLabel) < len(candidates) && !isAddedByController(key) {
			candidates = withLabel
		}
	}

	var selected []*node
	for _, obj := range candidates {
		if sel.matches(obj.labels) {
			selected = append(selected, obj)
		}
	}

	// Expressions cannot be evaluated against placeholders, so only the required labels decide here.
	for _, obj := range x.withPlaceholders {
		if len(sel.mismatchedKeys(obj.labels)) == 0 && !slices.Contains(selected, obj) {
			selected = append(selected, obj)
		}
	}

	return selected
}
