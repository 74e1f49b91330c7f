package schema

import (
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file has the rules that find the key that does the job of a key that the chart does not read.
// They use only what every chart has: its dependencies' conditions, its defaults, its schemas and its templates.

const (
	// maxTargets is how many equally likely keys a finding may suggest. More would only be a guess.
	maxTargets = 3
	// maxMoves is how many entries of one wrong map get advice. The next check advises on the remaining entries.
	maxMoves = 5
	// maxSearches is how many keys, with the entries of wrong maps, one check tries the rules on.
	maxSearches = 10 * maxHints
)

// wrongKey is a value that the chart does not read.
type wrongKey struct {
	path  values.Path
	value any
	// knownDepth is the number of leading keys of the path that the chart knows.
	knownDepth int
	// mayLeaveSection lets a map move although it looks like an exception for its section.
	mayLeaveSection bool
}

// holdsMap reports whether the unknown key has a map, of which the value may be an entry.
func (w wrongKey) holdsMap() bool {
	return isMap(w.value) || len(w.path) > w.knownDepth+1
}

// isSingleWord reports whether only one word, such as "timeout", says what the value means.
func (w wrongKey) isSingleWord() bool {
	_, key := splitPath(w.path)
	return !isMap(w.value) && !hasSeveralWords(key)
}

// overlaps reports whether a path lies inside the unknown key, or is a map around the value.
func (w wrongKey) overlaps(path values.Path) bool {
	unknownKey := w.path[:w.knownDepth+1]
	return path.Within(unknownKey) || w.path.Within(path)
}

// move says where the chart reads a value that the user wrote elsewhere.
type move struct {
	wrongKey
	// targets are equally likely.
	targets []values.Path
}

// keyRule returns the paths where a value may belong.
type keyRule func(wrongKey) []values.Path

// rules returns the rules in the order in which they are tried.
func (s *unknownFinder) rules() []keyRule {
	return []keyRule{
		s.misspelledSibling,
		s.subchartSwitch,
		s.siblingWithSameWords,
		s.pathsWithSameWords,
		s.sameKeysElsewhere,
		s.similarSibling,
	}
}

// findMoves returns the moves that make the chart read the value of an unknown key.
func (s *unknownFinder) findMoves(path values.Path) []move {
	value, _ := s.effective.Lookup(path)
	moves := s.applyRules(wrongKey{path: path, value: value, knownDepth: len(path) - 1})
	return moves[:min(len(moves), maxMoves)]
}

// findWithheldPlace returns where the chart reads an unknown map that findMoves keeps in its section, or nil.
func (s *unknownFinder) findWithheldPlace(path values.Path) values.Path {
	value, _ := s.effective.Lookup(path)
	if !isMap(value) {
		return nil
	}

	// This repeats a search, and must not use up those of later keys.
	searches := s.searches
	moves := s.applyRules(wrongKey{path: path, value: value, knownDepth: len(path) - 1, mayLeaveSection: true})
	s.searches = searches
	if len(moves) == 0 {
		return nil
	}

	target := moves[0].targets[0]
	entryDepth := len(moves[0].path) - len(path)
	return target[:max(1, len(target)-entryDepth)]
}

// applyRules returns the move of the first rule that knows a place for the whole value.
// If a map has no such place, each of its entries is placed separately.
func (s *unknownFinder) applyRules(wrong wrongKey) []move {
	s.searches++
	if s.searches > maxSearches {
		return nil
	}

	for _, rule := range s.rules() {
		targets := rule(wrong)
		if len(targets) == 0 {
			continue
		}

		targets = slices.DeleteFunc(targets, func(target values.Path) bool {
			return s.needsUnnamedSubchart(wrong, target) || s.isRemoved(target)
		})
		if len(targets) == 0 || len(targets) > maxTargets {
			return nil // A later rule could only find a less likely key.
		}
		return []move{{wrongKey: wrong, targets: targets}}
	}

	// The entries of a map such as podLabels are data, and only resemble settings by chance.
	if _, key := splitPath(wrong.path); isFreeFormKey(key) {
		return nil
	}

	var moves []move
	entries, _ := wrong.value.(map[string]any)
	for _, key := range sortedKeys(entries) {
		entry := wrong
		entry.path, entry.value = join(wrong.path, key), entries[key]
		moves = append(moves, s.applyRules(entry)...)
	}
	return moves
}

// misspelledSibling finds "replicas" for "replica". One letter is such strong evidence that the entries of a map need
// not be right too.
func (s *unknownFinder) misspelledSibling(wrong wrongKey) []values.Path {
	parent, key := splitPath(wrong.path)
	sibling := finding.Nearest(key, s.siblingKeys(wrong))
	if sibling == "" || !misspelled(key, sibling) {
		return nil
	}

	target := join(parent, sibling)
	if !s.hasShapeOf(target, wrong.value) || s.isDeclaredOneLevelUp(target) {
		return nil
	}
	return []values.Path{target}
}

// subchartSwitch finds the value that turns a subchart on and off, such as installCertmanager for certmanager.install.
// That is the dependency's condition, or else the "enabled" that the templates test.
func (s *unknownFinder) subchartSwitch(wrong wrongKey) []values.Path {
	parent, key := splitPath(wrong.path)
	if _, isBool := wrong.value.(bool); !isBool || !isSwitchWord(key) || len(parent) == 0 {
		return nil
	}

	// In web.metrics.prometheus.enabled, "prometheus" is a feature of web, and not the subchart of that name.
	above, name := splitPath(parent)
	subchartPath := parent
	if !s.isChart(parent) {
		named := s.plan.index().subcharts[finding.WithoutSeparators(name)]
		if len(named) != 1 || !s.onlyGroups(above) {
			return nil
		}
		subchartPath = named[0]
	}

	if sub, _ := s.plan.find(subchartPath); len(sub.switches) > 0 {
		condition := strings.Split(sub.switches[0], ".")
		return s.accepting(wrong, []values.Path{condition})
	}

	for _, guard := range []values.Path{join(subchartPath, "enabled"), {chartutil.GlobalKey, name, "enabled"}} {
		if s.hasDefault(guard) && s.plan.reads().Tests(guard) {
			return s.accepting(wrong, []values.Path{guard})
		}
	}
	return nil
}

// siblingWithSameWords finds a longer or shorter name in the same map, such as storageClass for storageClassName, or
// minReplicas and maxReplicas for replicas.
func (s *unknownFinder) siblingWithSameWords(wrong wrongKey) []values.Path {
	parent, key := splitPath(wrong.path)

	// A key may repeat the name of its map, as ingress.ingressClassName does.
	var mapName string
	if len(parent) > 0 {
		_, mapName = splitPath(parent)
	}
	subject := subjectOf(mapName, key)

	var targets []values.Path
	for _, sibling := range s.siblingKeys(wrong) {
		// The reverse does not hold: "persistence.create: false" keeps a volume that "enabled: false" would drop.
		isSwitch := isSwitchWord(key) && sibling == "create"
		if isSwitch || subjectOf(mapName, sibling) == subject && keepsBound(key, sibling) {
			targets = append(targets, join(parent, sibling))
		}
	}

	targets = preferPaths(s.accepting(wrong, targets), s.hasDefault)
	return preferPaths(targets, func(target values.Path) bool { return boundOf(target[len(parent)]) == "" })
}

// pathsWithSameWords finds the same words in another nesting, such as global.gitlabVersion for global.gitlab.version.
func (s *unknownFinder) pathsWithSameWords(wrong wrongKey) []values.Path {
	targets := s.accepting(wrong, s.plan.index().byWords[wordSet(wrong.path...)])
	return preferPaths(targets, s.hasDefault)
}

// sameKeysElsewhere finds the written keys at another depth, such as registry.hpa.minReplicas for
// gitlab.registry.minReplicas. The shortest move that keeps the value's meaning wins.
// If the value does not fit there, a longer move does not take its place.
func (s *unknownFinder) sameKeysElsewhere(wrong wrongKey) []values.Path {
	_, key := splitPath(wrong.path)

	var best []relocation
	for _, target := range s.plan.index().bySubject[subjectOf(key)] {
		candidate := s.newRelocation(wrong, target)
		if wrong.overlaps(target) || !s.keepsMeaning(candidate) {
			continue
		}
		isDeclaredSetting := s.hasDefault(target) && s.isSetting(target)
		if !isDeclaredSetting && !s.accepts(wrong, target) {
			continue
		}

		switch {
		case len(best) == 0 || candidate.compare(best[0]) < 0:
			best = append(best[:0], candidate)
		case candidate.compare(best[0]) == 0:
			best = append(best, candidate)
		}
	}

	targets := make([]values.Path, len(best))
	for i, candidate := range best {
		if candidate.entersSubchart {
			return nil // The user meant the whole release, and each subchart has a key of its own.
		}
		targets[i] = candidate.target
	}

	targets = preferPaths(s.accepting(wrong, targets), s.hasDefault)
	targets = preferPaths(targets, s.isInEnabledMap)
	targets = preferPaths(targets, isWorkloadSetting)

	isInSeveralMaps := slices.ContainsFunc(targets, func(other values.Path) bool {
		return !areSiblings(other, targets[0])
	})
	if isInSeveralMaps && wrong.isSingleWord() {
		return nil
	}
	return targets
}

// similarSibling finds a key of the same map that differs in two letters, or in one letter and in its type.
func (s *unknownFinder) similarSibling(wrong wrongKey) []values.Path {
	parent, key := splitPath(wrong.path)
	sibling := finding.Nearest(key, s.siblingKeys(wrong))
	if sibling == "" || !keepsBound(key, sibling) {
		return nil
	}

	target := join(parent, sibling)
	if !misspelled(key, sibling) && !s.hasShapeOf(target, wrong.value) {
		return nil
	}
	return []values.Path{target}
}

// preferPaths narrows the paths to the preferred paths, if there are any.
func preferPaths(paths []values.Path, isPreferred func(values.Path) bool) []values.Path {
	if !slices.ContainsFunc(paths, isPreferred) {
		return paths
	}

	return slices.DeleteFunc(paths, func(path values.Path) bool { return !isPreferred(path) })
}

// splitPath splits a path, which must not be empty, before its last key.
func splitPath(path values.Path) (parent values.Path, key string) {
	return path[:len(path)-1], path[len(path)-1]
}
