package settings

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// setting is a position in the values of a release, together with the value there. Moving to a key that does not
// exist yields a setting with a nil value, so a rule can navigate without checking each step:
//
//	userName.sibling("user_name_secret").get("secret").isTruthy()
type setting struct {
	release *Release
	// path is relative to GitLab's chart, even if a wrapper chart includes it.
	path values.Path
	// value is the user's value, or else the chart's default, or else nil.
	value any
}

// root returns the setting that holds all values of GitLab's chart.
func (r Release) root() setting {
	return setting{release: &r, value: r.tree}
}

// settingAt returns the setting at a path of GitLab's chart.
func settingAt(release *Release, path values.Path) setting {
	return setting{release: release, path: path, value: values.At(release.tree, path...)}
}

// child returns the setting at one map key or list index. The key may contain dots.
func (s setting) child(key string) setting {
	path := append(slices.Clip(s.path), key)
	return setting{release: s.release, path: path, value: values.At(s.value, key)}
}

// get returns the setting at a dotted path below s, such as "keda.enabled".
func (s setting) get(path string) setting {
	for key := range strings.SplitSeq(path, ".") {
		s = s.child(key)
	}
	return s
}

// fromRoot returns the setting at an absolute dotted path of the same release, such as "global.pages.enabled".
func (s setting) fromRoot(path string) setting {
	return s.release.root().get(path)
}

// parent returns the map or list that contains s, which must not be the root.
func (s setting) parent() setting {
	return settingAt(s.release, s.path[:len(s.path)-1])
}

// sibling returns the setting at another key of the same map.
func (s setting) sibling(key string) setting {
	return s.parent().child(key)
}

// key returns the last element of the path.
func (s setting) key() string {
	return s.path[len(s.path)-1]
}

// dottedPath returns the path in the form that get and fromRoot take.
func (s setting) dottedPath() string {
	return strings.Join(s.path, ".")
}

// defaultValue returns the chart's default, or nil if there is none.
func (s setting) defaultValue() any {
	return values.At(s.release.defaults, s.path...)
}

// children returns the items of a list, or the entries of a map sorted by key.
func (s setting) children() []setting {
	list, _ := s.value.([]any)

	children := make([]setting, 0, len(list))
	for i := range list {
		children = append(children, s.child(strconv.Itoa(i)))
	}
	for _, key := range slices.Sorted(maps.Keys(mapOf(s.value))) {
		children = append(children, s.child(key))
	}
	return children
}

// glob returns the settings below s that match a path pattern, in which "*" stands for every child.
func (s setting) glob(pattern []string) []setting {
	if len(pattern) == 0 {
		return []setting{s}
	}
	if pattern[0] != "*" {
		return s.child(pattern[0]).glob(pattern[1:])
	}

	var matches []setting
	for _, child := range s.children() {
		matches = append(matches, child.glob(pattern[1:])...)
	}
	return matches
}

// text returns a scalar as a string, so that 389 and "389" compare equal. It returns "" for any other value.
func (s setting) text() string {
	switch value := s.value.(type) {
	case string:
		return value
	case bool:
		return strconv.FormatBool(value)
	case float64:
		return strconv.FormatFloat(value, 'f', -1, 64)
	}
	return ""
}

// isTruthy reports whether {{ if }} in a template takes the value for true: it is not nil, false, zero or empty.
func (s setting) isTruthy() bool {
	switch value := s.value.(type) {
	case map[string]any:
		return len(value) > 0
	case []any:
		return len(value) > 0
	}
	return s.value != nil && s.value != false && s.value != "" && s.value != 0.0
}

// isFalse reports whether the value is the boolean false. An unset value is neither truthy nor false.
func (s setting) isFalse() bool {
	return s.value == false
}

// isExplicit reports whether the release sets the value, instead of leaving it to the chart's default.
func (s setting) isExplicit() bool {
	value, found := s.release.effective.Lookup(s.effectivePath())
	return found && value != nil
}

// hasPlaceholder reports whether a part of the value is replaced later: a variable such as ${ZONE} by the GitOps
// tool, {{ }} by Helm, or <% %> by ERB when GitLab starts.
func (s setting) hasPlaceholder() bool {
	isTemplate := func(text string) bool { return strings.Contains(text, "<%") || strings.Contains(text, "{{") }
	return values.Unknown(s.value) || values.AnyString(s.value, isTemplate)
}

// origin returns the field or file that sets the value. For an unset value it is based on the nearest map above it.
func (s setting) origin() values.Origin {
	return s.release.effective.Origin(s.effectivePath())
}

// hasUserField reports whether the setting traces back to a field of the user, which a finding can point to.
func (s setting) hasUserField() bool {
	return s.origin().Field != ""
}

// effectivePath returns the setting's path in the values that are passed to Helm. In a wrapper chart, that path lies
// below the key of GitLab's subchart, except that a global can also be set at the top level.
func (s setting) effectivePath() values.Path {
	prefix := s.release.prefix
	subchartPath := slices.Concat(prefix, s.path)
	if s.path[0] != "global" {
		return subchartPath
	}

	// Choose the place where more of the path exists. On a tie the top level wins, as it does in Helm.
	for depth := len(s.path); depth > 0; depth-- {
		if _, found := s.release.effective.Lookup(s.path[:depth]); found {
			return s.path
		}
		if _, found := s.release.effective.Lookup(subchartPath[:len(prefix)+depth]); found {
			return subchartPath
		}
	}
	return subchartPath
}
