package crosscheck

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

type label struct{ key, value string }

// labelIndex finds objects by their labels.
type labelIndex struct {
	all     []*node
	byLabel map[label][]*node
	// vague are those with a placeholder in a label.
	vague []*node
}

func (x *labelIndex) add(n *node) {
	if x.byLabel == nil {
		x.byLabel = map[label][]*node{}
	}
	x.all = append(x.all, n)
	vague := false
	for key, value := range n.labels {
		x.byLabel[label{key, value}], vague = append(
			x.byLabel[label{key, value}],
			n,
		), vague || unknown(key) ||
			unknown(value)
	}
	if vague {
		x.vague = append(x.vague, n)
	}
}

// selector is a label selector of an object.
type selector struct {
	// path leads to the labels.
	path   values.Path
	labels map[string]string
	// expressions is nil if it has none.
	expressions labels.Selector
}

// readSelector reads a map of labels, or matchLabels with matchExpressions. It returns false if
// that is missing, invalid or not known.
func readSelector(root any, structured bool, path ...string) (selector, bool) {
	written, ok := values.At(root, path...).(map[string]any)
	if !ok || values.AnyString(written, unknown) {
		return selector{}, false
	}
	if !structured {
		return selector{path: path, labels: references.Labels(written)}, true
	}

	s := selector{path: append(slices.Clip(path), "matchLabels"), labels: references.Labels(written["matchLabels"])}
	if written["matchExpressions"] == nil {
		return s, true
	}

	var typed metav1.LabelSelector
	err := runtime.DefaultUnstructuredConverter.FromUnstructured(
		map[string]any{"matchExpressions": written["matchExpressions"]},
		&typed,
	)
	if err == nil {
		s.expressions, err = metav1.LabelSelectorAsSelector(&typed)
	}

	return s, err == nil
}

// differences returns the keys of the selector's labels that some labels do not satisfy, sorted.
// Those that controllers add to pods do.
func (s selector) differences(have map[string]string) []string {
	var out []string
	for key, want := range s.labels {
		got, found := have[key]
		missing := !found && !addedToPods(key)
		different := found && got != want && !unknown(got)
		if missing || different {
			out = append(out, key)
		}
	}
	slices.Sort(out)
	return out
}

func (s selector) matches(have map[string]string) bool {
	if len(s.differences(have)) > 0 {
		return false
	}
	return s.expressions == nil || s.expressions.Matches(labels.Set(have))
}

func (s selector) String() string { return labels.Set(s.labels).String() }

func addedToPods(key string) bool {
	switch key {
	case "statefulset.kubernetes.io/pod-name",
		"apps.kubernetes.io/pod-index",
		"controller-revision-hash",
		"pod-template-hash",
		"rollouts-pod-template-hash",
		"job-name",
		"batch.kubernetes.io/job-name":
		return true
	}
	return false
}

// find returns the objects that a selector matches, or may match.
func (x *labelIndex) find(s selector) []*node {
	fewest := x.all
	for key, value := range s.labels {
		if with := x.byLabel[label{key, value}]; len(with) < len(fewest) && !addedToPods(key) {
			fewest = with
		}
	}

	var out []*node
	for _, n := range fewest {
		if s.matches(n.labels) {
			out = append(out, n)
		}
	}

	for _, n := range x.vague {
		if len(s.differences(n.labels)) == 0 && !slices.Contains(out, n) {
			out = append(out, n)
		}
	}

	return out
}

// maxCompared bounds the objects among which the one that a selector was meant for is looked for.
const maxCompared = 2000

// unmatched reports a selector that matches nothing, if an object that it was meant for shows that.
// What names the kind of the objects.
func (c *Cluster) unmatched(n *node, s selector, among []*node, what, effect string) []Problem {
	var meant *node
	var differing []string
	for _, other := range among[:min(len(among), maxCompared)] {
		keys := s.differences(other.labels)
		if len(keys) == 1 && setAtRunTime(keys[0], s.labels[keys[0]]) && len(s.labels) > 1 {
			return nil
		}
		if len(keys) == 0 || !c.meantFor(n, s, other, keys) {
			continue
		}
		closer := len(keys) == len(differing) && closeness(n, s, other, keys) > closeness(n, s, meant, differing)
		if meant == nil || len(keys) < len(differing) || closer {
			meant = other
			differing = keys
		}
	}

	if meant == nil {
		return nil
	}

	key := differing[0]
	remedy := fmt.Sprintf("%s has %s=%s", meant, key, meant.labels[key])
	if _, has := meant.labels[key]; !has {
		remedy = fmt.Sprintf("%s has no label %q", meant, key)
	}
	if meant.pod.Spec != nil && !meant.is("Pod") {
		remedy = "the pod template of " + remedy
	}

	remedy = "correct the selector: " + remedy

	return []Problem{{
		Code:    finding.SelectorUnmatched,
		Path:    append(slices.Clip(s.path), key),
		Subject: what,
		Other:   meant.Unstructured,
		Remedy:  remedy,
		Gap:     c.gapAgainst(n, s, meant, differing),
		Rule:    fmt.Sprintf("is %q, and the selector matches no %s, so %s", s.labels[key], what, effect),
	}}
}

// meantFor reports whether a selector that differs from the labels of an object in some keys was written for it.
func (c *Cluster) meantFor(n *node, s selector, other *node, differing []string) bool {
	together := other.Group == n.Group
	space := c.in(other.id.Namespace)
	if len(differing) == 1 && together && misspelledLabel(s, other, differing[0]) {
		return true
	}
	if other.is("Job.batch") || other.is("CronJob.batch") || mayBeOperated(s, space) {
		return false
	}

	namesake := other.id.Name == n.id.Name
	nearly := len(differing) == 1 && len(s.labels) > 1
	if !namesake && !sharesLabel(s, other) {
		return false // Some controllers label their pods only once they are ready.
	}
	if !c.input.Complete {
		return together && namesake
	}

	resembles := references.NewName(n.id.Name).Resembles(references.NewName(other.id.Name))
	switch {
	case namesake:
		return true
	case together && !n.is("Service") && len(space.operated) > 0: // Monitors and budgets are often for what an operator makes.
		return resembles || nearly
	case together:
		return resembles || len(differing) == 1
	}

	return nearly && resembles && other.Scope == n.Scope
}

// sharesLabel reports whether an object has a key or a value of a selector.
func sharesLabel(s selector, other *node) bool {
	for key, value := range s.labels {
		if _, has := other.labels[key]; has || slices.Contains(slices.Collect(maps.Values(other.labels)), value) {
			return true
		}
	}
	return false
}

func misspelledLabel(s selector, other *node, key string) bool {
	if value, has := other.labels[key]; has {
		return references.NewName(s.labels[key]).Misspells(references.NewName(value), 1)
	}
	return slices.ContainsFunc(slices.Collect(maps.Keys(other.labels)), func(has string) bool {
		return other.labels[has] == s.labels[key] && references.NewName(key).Misspells(references.NewName(has), 1)
	})
}

// closeness ranks objects that differ from a selector in as many labels.
func closeness(n *node, s selector, other *node, differing []string) int {
	score := references.NewName(n.id.Name).CountSharedWords(references.NewName(other.id.Name))
	if other.id.Name == n.id.Name {
		score += 100
	}
	if misspelledLabel(s, other, differing[0]) {
		score += 1000
	}
	return score
}

// setAtRunTime reports whether a label looks like one that a pod or its operator sets after an election.
func setAtRunTime(key, value string) bool {
	words := references.NewName(strings.ReplaceAll(key, "/", "-") + "-" + value).Words
	return slices.ContainsFunc(
		[]string{"true", "false", "role", "active", "leader", "master", "primary", "ismaster"},
		func(word string) bool {
			return slices.Contains(words, word) && !strings.HasSuffix(key, "component")
		},
	)
}

// mayBeOperated reports whether a selector may mean what an operator, or Kubernetes itself, makes.
func mayBeOperated(s selector, in *space) bool {
	text := strings.ToLower(s.String())
	if strings.Contains(text, "k8s-app=kube") || strings.Contains(text, "component=kube-") ||
		strings.Contains(text, "component=etcd") {
		return true
	}
	return slices.ContainsFunc(in.operated, func(n *node) bool {
		product, _, _ := strings.Cut(n.id.Group, ".")
		return strings.Contains(text, n.id.Name) || strings.Contains(text, strings.ToLower(n.id.Kind)) ||
			strings.Contains(text, product)
	})
}

// gapAgainst returns a gap that may have what a selector was written for, in place of the object
// that it nearly matches.
func (c *Cluster) gapAgainst(n *node, s selector, meant *node, differing []string) *references.Gap {
	switch together := meant.Group == n.Group; {
	case together && len(differing) == 1 && misspelledLabel(s, meant, differing[0]):
		return nil
	case together && meant.id.Name == n.id.Name:
		return c.releaseNamedBy(s, meant.id.Namespace)
	}
	return c.input.Gaps.First(func(g *references.Gap) bool { return g.MayCoverNamespace(meant.id.Namespace) })
}

// releaseNamedBy returns a release of a namespace that was not rendered and that a selector names, or nil.
func (c *Cluster) releaseNamedBy(s selector, namespace string) *references.Gap {
	text := s.String()
	selected := func(name string) bool { return unknown(name) || strings.Contains(text, name) }
	return c.input.Gaps.First(func(g *references.Gap) bool {
		return g.MayCoverNamespace(namespace) && slices.ContainsFunc(g.Names, selected)
	})
}

// behind marks problems as those that a gap may resolve, unless it is nil.
func behind(gap *references.Gap, problems []Problem) []Problem {
	for i := range problems {
		problems[i].Gap = cmp.Or(problems[i].Gap, gap)
	}
	return problems
}
