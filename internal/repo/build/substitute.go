package build

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// variables are what a Kustomization replaces in its resources.
type variables struct {
	known map[string]string
	// unknown are variables that exist, but whose value only the cluster has.
	unknown map[string]bool
	// open says that a source is not in the repository, so that a variable without a default may have a value there.
	open bool
	// always is the strategy that replaces defaults even without a variable.
	always bool
}

func (v variables) apply() bool { return v.always || v.open || len(v.known)+len(v.unknown) > 0 }

// substituted is what the replacement of variables did to one resource.
type substituted struct {
	object map[string]any
	// undefined are the variables without a value and a default.
	undefined []string
	// err says that Flux cannot replace variables in the resource.
	err error
}

// Guesses stand for an unknown variable. The first two have no character in common and differ in length, so that whatever an
// expression does with the variable, its two results differ. The third keeps the variable in the text.
func firstGuess(string) string  { return strings.Repeat("q", 31) }
func secondGuess(string) string { return strings.Repeat("z", 43) }
func itself(name string) string { return "${" + name + "}" }

// replace puts variables into a resource as Flux does: into its text, which is then read again. The quotes of the file are
// gone by then, so a value may change its type.
func (v variables) replace(object map[string]any) substituted {
	out := substituted{object: object}
	if !v.apply() || !mentions(object, "${") || disabled(object) {
		return out
	}
	text, err := yaml.Marshal(object)
	if err != nil {
		out.err = fmt.Errorf("write the resource: %w", err)
		return out
	}
	e := &evaluation{variables: v, text: string(text), missing: map[string]bool{}}
	first, err := e.run(firstGuess)
	var second map[string]any
	if err == nil && e.guessed {
		second, err = e.run(secondGuess)
	}
	if !v.open {
		out.undefined = slices.Sorted(maps.Keys(e.missing))
	}
	if err != nil {
		if !e.guessed { // a guess can be what makes the text invalid
			out.err = err
		}
		return out
	}
	if out.object = first; !e.guessed {
		return out
	}
	third, err := e.run(itself)
	if err != nil {
		third = object
	}
	out.object, _ = differences(first, second, readable(third, object)).(map[string]any)
	return out
}

// readable returns a tree with the variables it still has, and the text of the file where an expression has torn one apart.
func readable(replaced, written any) any {
	switch r := replaced.(type) {
	case string:
		whole := regexp.MustCompile(`\$\{[A-Za-z_][A-Za-z0-9_]*\}`).FindAllString(r, -1)
		if len(whole) > 0 && len(whole) == strings.Count(r, "${") {
			return r
		}
	case map[string]any:
		if w, ok := written.(map[string]any); ok && sameKeys(r, w) {
			out := map[string]any{}
			for key := range r {
				out[key] = readable(r[key], w[key])
			}
			return out
		}
	case []any:
		if w, ok := written.([]any); ok && len(r) == len(w) {
			out := make([]any, len(r))
			for i := range r {
				out[i] = readable(r[i], w[i])
			}
			return out
		}
	}
	return written
}

// errSubstitute is behind every error of the replacement.
var errSubstitute = errors.New("variable substitution failed")

// differences returns the first tree with the text of the file wherever the two differ.
func differences(first, second, written any) any {
	if reflect.DeepEqual(first, second) {
		return first
	}
	a, isMap := first.(map[string]any)
	b, sameKind := second.(map[string]any)
	w, wasMap := written.(map[string]any)
	if isMap && sameKind && wasMap && sameKeys(a, b) && sameKeys(a, w) {
		for key := range a {
			a[key] = differences(a[key], b[key], w[key])
		}
		return a
	}
	la, isList := first.([]any)
	lb, sameList := second.([]any)
	lw, wasList := written.([]any)
	if isList && sameList && wasList && len(la) == len(lb) && len(la) == len(lw) {
		for i := range la {
			la[i] = differences(la[i], lb[i], lw[i])
		}
		return la
	}
	return written
}

func disabled(object map[string]any) bool {
	u := &unstructured.Unstructured{Object: object}
	// Flux's own CRD has variables only as examples in its descriptions.
	return u.GetName() == "kustomizations."+flux.GroupKustomize || !flux.Substitutes(u)
}

// uses reports whether a text refers to a variable.
func uses(text, name string) bool {
	for rest := text; ; {
		_, after, found := strings.Cut(rest, "${")
		if !found {
			return false
		}
		after = strings.TrimPrefix(after, "#")
		if tail, ok := strings.CutPrefix(after, name); ok && (tail == "" || !isNameCharacter(tail[0])) {
			return true
		}
		rest = after
	}
}

func isNameCharacter(c byte) bool {
	return c == '_' || c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z'
}

// variablePosition returns the line that uses a variable in a field, whose text may have many lines or be a whole file.
func (r Resource) variablePosition(field values.Path, name string) Position {
	o := r.origins.origin(field)
	if o == nil {
		return Position{}
	}
	at := o.position()
	for i, line := range strings.Split(string(o.source), "\n") {
		if i+1 >= at.Line && uses(line, name) {
			return Position{File: at.File, Line: i + 1, Column: 1}
		}
	}
	return at
}
