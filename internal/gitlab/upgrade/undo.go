package upgrade

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Renders show what an edit of the values does to the running chart, and what the upgrade then makes of it.
type Renders struct {
	// Applied are the objects that run.
	Applied []*unstructured.Unstructured
	// Edited are the objects of the running chart with the changed values.
	Edited []*unstructured.Unstructured
	// Upgraded are the objects of the requested chart with the changed values.
	Upgraded []*unstructured.Unstructured

	// Refused is true if the requested chart refuses some keys, so that Upgraded shows its defaults for those keys.
	Refused bool
	// NewValues are the values that the edit has added or changed. They are needed only if Refused is true.
	NewValues []values.Leaf
}

// UndoneEffect describes an effect of the edit that the upgrade would undo, such as "create StatefulSet demo-redis,
// which the upgrade removes". It names an object, never a value, and returns "" if there is no such effect.
func (r Renders) UndoneEffect() string {
	applied, edited, upgraded := factsByObject(r.Applied), factsByObject(r.Edited), factsByObject(r.Upgraded)

	// Workloads come late in the order of installation, and tell the user more than their ConfigMaps do.
	for _, obj := range slices.Backward(r.Edited) {
		name := kindAndName(obj)
		existsOnlyUntilUpgrade := edited[name] != nil && applied[name] == nil && upgraded[name] == nil
		if existsOnlyUntilUpgrade && r.addsComponent(obj.GetKind()) {
			return "create " + name + ", which the upgrade removes"
		}
	}

	for _, obj := range r.Applied {
		name := kindAndName(obj)
		for f := range applied[name] {
			isBroughtBack := !edited[name][f] && upgraded[name][f]
			if isBroughtBack && r.isIntended(f) {
				return "take a setting from " + name + ", which the upgrade brings back"
			}
		}
	}

	return ""
}

// addsComponent reports whether a new object of a kind is more than a part of what runs. One more Ingress is such a
// part, although the requested chart may be about to remove all Ingresses.
func (r Renders) addsComponent(kind string) bool {
	switch kind {
	case "Deployment", "StatefulSet", "DaemonSet":
		return true
	case "Secret": // The applied objects lack the Secrets that a chart generates.
		return false
	default:
		hasKind := func(obj *unstructured.Unstructured) bool { return obj.GetKind() == kind }
		return !slices.ContainsFunc(r.Applied, hasKind)
	}
}

// isIntended reports whether the upgrade is meant to have a fact. With refused keys, the fact may only be a default
// that stands in for one of them, so the fact has to contain a value that the edit has written.
func (r Renders) isIntended(f fact) bool {
	if !r.Refused {
		return true
	}

	written := factSet{}
	for _, leaf := range r.NewValues {
		written.add("", leaf.Value)
	}
	for value := range written {
		if containsWords(f.text, value.text) {
			return true
		}
	}
	return false
}

// containsWords reports whether a text has the words of a value in a row. "port: 12" does not contain the value "2".
func containsWords(text, value string) bool {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	spaced := func(s string) string { return " " + strings.Join(strings.FieldsFunc(s, isSeparator), " ") + " " }

	words := spaced(value)
	return strings.TrimSpace(words) != "" && strings.Contains(spaced(text), words)
}

// fact is a scalar of an object, or one line of a scalar.
type fact struct {
	// path locates the fact. It identifies a list item by its name, and a line by the lines that it is indented under.
	path string
	text string
}

type factSet map[fact]bool

// factsByObject returns the facts of each object that the operator applies, by kind and name.
// It leaves out Jobs, whose names change with the values.
func factsByObject(objects []*unstructured.Unstructured) map[string]factSet {
	byObject := map[string]factSet{}
	for _, obj := range objects {
		if _, neverApplied := object.NeverApplied(obj); neverApplied || obj.GetKind() == "Job" {
			continue
		}

		facts := factSet{}
		facts.add("", obj.Object)
		byObject[kindAndName(obj)] = facts
	}
	return byObject
}

// add adds the facts of a part of an object. It leaves out checksums, which only repeat other objects.
func (s factSet) add(path string, node any) {
	switch node := node.(type) {
	case map[string]any:
		for key, child := range node {
			if !strings.HasPrefix(key, "checksum/") {
				s.add(path+"."+key, child)
			}
		}
	case []any:
		for _, item := range node {
			name, _ := values.At(item, "name").(string)
			s.add(path+"["+name+"]", item)
		}
	default:
		s.addLines(path, fmt.Sprint(node))
	}
}

// addLines adds each line of a text. A line such as "enabled: false" occurs many times in GitLab's configuration, and
// only the lines that it is indented under tell which setting it is.
func (s factSet) addLines(path, text string) {
	type section struct {
		indent int
		path   string
	}
	open := []section{{indent: -1, path: path}}

	for line := range strings.SplitSeq(text, "\n") {
		content := strings.TrimSpace(line)
		if content == "" {
			continue
		}

		indent := len(line) - len(strings.TrimLeft(line, " \t"))
		for open[len(open)-1].indent >= indent {
			open = open[:len(open)-1]
		}

		parent := open[len(open)-1].path
		s[fact{path: parent, text: content}] = true
		open = append(open, section{indent: indent, path: parent + "\n" + content})
	}
}

func kindAndName(obj *unstructured.Unstructured) string { return obj.GetKind() + " " + obj.GetName() }
