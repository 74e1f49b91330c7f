//go:build bridge

package cases_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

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

	return slices.SortedFunc(
		maps.Values(byLabel),
		func(a, b caseValue) int { return strings.Compare(a.label, b.label) },
	)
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

// setTo returns the edit that gives the value another content.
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

// waysToHide returns the edits that make the value unknown, by name.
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
