package schema

import (
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// keyRules is what schemas say of the keys of one map, worked out once for all of them.
type keyRules struct {
	named    map[string]struct{}
	names    []string // the same, in order, without those whose schema is false
	patterns []*regexp.Regexp
	// closed says that a key that is not named is no surprise here or refused: the map is of a kind of its own, takes no
	// other key, or is described elsewhere.
	closed bool
}

func keyRulesOf(schemas []map[string]any) keyRules {
	s := keyRules{named: map[string]struct{}{}}
	for _, schema := range schemas {
		properties, _ := schema["properties"].(map[string]any)
		for _, name := range sortedKeys(properties) {
			s.named[name] = struct{}{}
			if properties[name] != false {
				s.names = append(s.names, name)
			}
		}
		patterns, _ := schema["patternProperties"].(map[string]any)
		for _, pattern := range sortedKeys(patterns) {
			if re, err := regexp.Compile(pattern); err == nil {
				s.patterns = append(s.patterns, re)
			}
		}
		additional, written := schema["additionalProperties"]
		ref, _ := schema["$ref"].(string)
		s.closed = s.closed || written && additional != true || ref != "" && !strings.HasPrefix(ref, "#")
	}
	return s
}

// allows reports whether a key is named, itself or by a pattern.
func (s keyRules) allows(name string) bool {
	if _, ok := s.named[name]; ok {
		return true
	}
	for _, pattern := range s.patterns {
		if pattern.MatchString(name) {
			return true
		}
	}
	return false
}

// hint says which key was probably meant, or which ones there are.
func (s keyRules) hint(name string) (note, remedy string) {
	if remedy = finding.DidYouMean(finding.Nearest(name, s.names)); remedy != "" {
		return "", remedy
	}
	return keyList{settings: s.names}.note(name), ""
}
