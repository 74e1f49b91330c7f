package crosscheck

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Problem is a field of an object that does not fit the rest of the cluster.
type Problem struct {
	Object *unstructured.Unstructured
	Code   finding.Code
	// Path leads to the field, which may be missing.
	Path values.Path
	// Rule says what is wrong, as a predicate of the field, and Remedy what to do.
	Rule, Remedy string
	// Fixes are further ways out, after the Remedy.
	Fixes []finding.Fix
	// Suggestion is the name that was probably meant, if the Remedy only asks whether it was.
	Suggestion string
	// Unless is a clause that may be true of the running cluster, and would make the Rule void.
	Unless string
	// Subject tells it from the other problems of its object. It holds no position in a list, and
	// no name of the object itself.
	Subject string
	// Other is the object that it does not fit, or the one that was probably meant. It may be nil.
	Other *unstructured.Unstructured
	// Missing is the object that nothing provides, if that is the problem.
	Missing object.ID
	// Effect is what happens while that object is missing, as the Rule says it.
	Effect string
	// Key is the key that Other does not have, if that is the problem.
	Key string
	// Unproven says that nothing shows the absence to be a mistake. Report it only with evidence of
	// your own. Other then has at most a similar name, or other ports.
	Unproven bool
	// Gap may have the object that resolves it. Only Input.OnHiddenByGap gets such a problem.
	Gap *references.Gap
	// IsUnusedSidePort says that it is about a port for a side purpose, such as metrics, which nothing is known to use.
	IsUnusedSidePort bool
	// Used says that it is about a port of a Service that something routes to or scrapes.
	Used bool
}

// RemedyText returns all ways out on one line.
func (p Problem) RemedyText() string {
	return finding.Fault{Remedy: p.Remedy, Fixes: p.Fixes}.RemedyText()
}

// Needed names what would resolve the problem.
func (p Problem) Needed() string {
	if p.Missing.Name != "" {
		return p.Missing.String()
	}
	return fmt.Sprintf("what %s of %s refers to", p.Path, object.RefOf(p.Object))
}

// maxProblems is how many problems of one object are returned, and maxListed how many names a message lists.
const (
	maxProblems = 20
	maxListed   = 5
)

// Check returns the problems of an object of the cluster, one for each subject.
func (c *Cluster) Check(u *unstructured.Unstructured) []Problem {
	n := c.nodes[u]
	if n == nil || unknown(n.id.Namespace) {
		return nil
	}

	var out []Problem
	for _, check := range []func(*node) []Problem{
		c.missingNamespace, c.references, c.subPaths, c.runsAsRoot, c.singleWriter, c.limitRanges, c.quotas, c.quotaTotals,
		c.service, c.parents, c.grants, c.monitor, c.budget, scaleTargetKind,
	} {
		for _, p := range check(n) {
			repeated := slices.ContainsFunc(out, func(old Problem) bool {
				return old.Code == p.Code && old.Subject == p.Subject
			})
			switch p.Object = u; {
			case p.Gap != nil && c.input.OnHiddenByGap != nil:
				c.input.OnHiddenByGap(p)
			case p.Gap == nil && !repeated && len(out) < maxProblems:
				out = append(out, p)
			}
		}
	}

	return out
}

// is reports whether the object has a kind, given as Kind.group.
func (n *node) is(kind string) bool {
	name, group, _ := strings.Cut(kind, ".")
	return n.id.Kind == name && n.id.Group == group
}

func (n *node) at(path ...string) any { return values.At(n.Object.Object, path...) }

// String returns `Kind "name"`.
func (n *node) String() string { return fmt.Sprintf("%s %q", n.id.Kind, n.id.Name) }

// item is a map in a list.
type item struct {
	path   values.Path
	fields map[string]any
}

func (i item) text(path ...string) string { return references.Text(values.At(i.fields, path...)) }

func (i item) at(field ...string) values.Path { return slices.Concat(i.path, field) }

// items returns the maps of the list at a path of the object.
func (n *node) items(path ...string) []item {
	list, _ := n.at(path...).([]any)
	out := make([]item, 0, len(list))
	for i, value := range list {
		if fields, ok := value.(map[string]any); ok {
			out = append(out, item{append(slices.Clip(path), strconv.Itoa(i)), fields})
		}
	}
	return out
}

// unknown reports whether a text has a placeholder, also one of a tool that the repository does not describe.
func unknown(text string) bool { return references.HasPlaceholder(text) }

func isNumber(text string) bool { return strings.Trim(text, "0123456789") == "" }

// quoted lists some names, sorted and each once.
func quoted(names []string) string {
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	for i, name := range names {
		if !isNumber(name) {
			names[i] = strconv.Quote(name)
		}
	}
	return finding.List(names, maxListed)
}

// choose returns the remedy for a name that is not among some others, and the one of them that it suggests, if any.
func choose(wrong string, names []string, otherwise string) (remedy, suggestion string) {
	if meant := nearest(wrong, names); meant != "" {
		return finding.DidYouMean(meant), meant
	}
	if len(names) == 0 {
		return otherwise, ""
	}
	return "use one that it has: " + quoted(names), ""
}

// nearest returns the name that a wrong one is a slip of, if any.
func nearest(wrong string, names []string) string {
	names = slices.Sorted(slices.Values(names))
	for most := 1; most <= min(references.MaxEdits, len(wrong)/3) && !isNumber(wrong); most++ {
		i := slices.IndexFunc(names, func(name string) bool { return references.EditDistance(wrong, name) <= most })
		if i >= 0 {
			return names[i]
		}
	}
	return ""
}
