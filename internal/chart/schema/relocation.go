package schema

import (
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// maxLevels is how many maps a value may leave or enter.
	maxLevels = 2
	// minTopicLength is the shortest first word that identifies the topic of a key. It rules out "tls".
	minTopicLength = 4
)

// relocation compares the path of a wrong key with a known path that ends in the same key.
// Maps that only group others, such as global, count as neither left nor entered.
type relocation struct {
	wrongKey
	target values.Path
	// left are the written maps that the target is not in.
	left []values.Path
	// entered are the maps around the target that the user did not write.
	entered []values.Path
	// entersSubchart is true if an entered map has the name of a subchart.
	entersSubchart bool
}

func (s *unknownFinder) newRelocation(wrong wrongKey, target values.Path) relocation {
	r := relocation{wrongKey: wrong, target: target}
	writtenMaps, _ := splitPath(wrong.path)
	targetMaps, _ := splitPath(target)

	next := 0
	for i, written := range writtenMaps {
		if s.onlyGroups(writtenMaps[:i+1]) {
			continue
		}

		skipped := slices.IndexFunc(targetMaps[next:], func(known string) bool {
			return written == known || i >= wrong.knownDepth && misspelled(written, known)
		})
		if skipped < 0 {
			r.left = append(r.left, writtenMaps[:i+1])
			continue
		}
		s.enterMaps(&r, next, next+skipped)
		next += skipped + 1
	}
	s.enterMaps(&r, next, len(targetMaps))

	return r
}

// enterMaps records that the user did not write the target's keys from start to end.
func (s *unknownFinder) enterMaps(r *relocation, start, end int) {
	for i := start; i < end; i++ {
		path := r.target[:i+1]
		if s.onlyGroups(path) {
			continue
		}

		r.entered = append(r.entered, path)
		if s.isNamedAfterSubchart(path) && !s.isWrappedChart(path) {
			r.entersSubchart = true
		}
	}
}

// compare orders relocations, the likeliest first.
func (r relocation) compare(other relocation) int {
	return slices.Compare(r.rank(), other.rank())
}

func (r relocation) rank() []int {
	_, key := splitPath(r.path)
	_, targetKey := splitPath(r.target)

	var renames, changesSection int
	if key != targetKey {
		renames = 1
	}
	if r.path[0] != r.target[0] && len(r.path) > 1 {
		changesSection = 1
	}

	// A subchart comes before the global map that has the subchart's name.
	var global int
	if r.target[0] == chartutil.GlobalKey {
		global = 1
	}
	return []int{len(r.left) + len(r.entered), renames, len(r.left), changesSection, global}
}

// keepsMeaning reports whether the value would still configure what the user meant.
func (s *unknownFinder) keepsMeaning(r relocation) bool {
	_, key := splitPath(r.path)
	_, targetKey := splitPath(r.target)
	if len(r.left) > maxLevels || len(r.entered) > maxLevels || !keepsBound(key, targetKey) {
		return false
	}

	for _, path := range r.left {
		if !s.mayLeave(r, path) {
			return false
		}
	}
	for _, path := range r.entered {
		if !s.mayEnter(r, path) || s.passesNearerMap(r, path) {
			return false
		}
	}

	// A map that only groups is never left, and yet global reaches further than it does.
	entersGlobals := r.knownDepth > 0 && r.path[0] != chartutil.GlobalKey && r.target[0] == chartutil.GlobalKey
	if entersGlobals && s.isMeantForItsSection(r) {
		return false
	}

	// A shared helper seems to read its keys wherever it is called, so a key only moves up to a declared key.
	leavesSection := slices.ContainsFunc(r.left, func(path values.Path) bool { return !s.isWrapper(path) })
	leavesGlobals := r.path[0] == chartutil.GlobalKey && len(r.target) == 1
	if (leavesSection || leavesGlobals) && !s.hasDefault(r.target) {
		return false
	}

	// Between two sections, as from redis.timeout to psql.timeout, a key configures something else.
	return !leavesSection || len(r.entered) == 0 || r.entersSectionOfTopic()
}

// mayLeave reports whether the value can do without a map that the user wrote around it.
func (s *unknownFinder) mayLeave(r relocation, path values.Path) bool {
	isOwnMap := len(path) == len(r.path)-1
	if _, key := splitPath(r.path); isOwnMap && isCommonKey(key) {
		return false
	}
	if s.isComponent(path) || s.isNamedAfterSubchart(path) {
		return false
	}
	if s.isWrapper(path) {
		return true
	}

	// Only the unknown key moves up, as after wrong indentation. The known keys before it stay together.
	isAboveUnknownKey := len(path) <= r.knownDepth && len(path) > r.knownDepth-len(r.left)
	unknownKey := r.path[r.knownDepth]
	if !isAboveUnknownKey || !s.hasDefault(path) || isPodSetting(unknownKey) {
		return false
	}

	if s.isMeantForItsSection(r) {
		return false
	}

	// A single word, such as host or service, occurs in many features by chance.
	isFeature := s.hasDefault(join(path, "enabled"))
	return hasSeveralWords(unknownKey) || r.holdsMap() && !isFeature
}

// isMeantForItsSection reports whether an unknown map looks like an exception for the section that it is in, and not
// like wrong indentation: it turns something off, or the user has written the map that it would move onto too.
// For example, "global.shell.ingress.enabled: false" would remove every Ingress as global.ingress.enabled.
func (s *unknownFinder) isMeantForItsSection(r relocation) bool {
	if !r.holdsMap() || r.mayLeaveSection {
		return false
	}

	unknownMap := slices.Clone(r.path[:r.knownDepth+1]) // values.Any appends to its path.
	turnsOff := values.Any(values.At(s.written, unknownMap...), unknownMap, func(path values.Path, value any) bool {
		_, key := splitPath(path)
		return value == false && isSwitchWord(key)
	})
	if turnsOff {
		return true
	}

	// An entry that moves by itself must not enter the user's map either.
	entryDepth := len(r.path) - len(unknownMap)
	targetMap := slices.Clone(r.target[:max(1, len(r.target)-entryDepth)])
	return values.Any(values.At(s.written, targetMap...), targetMap, func(path values.Path, value any) bool {
		return value != nil && !isMap(value) && !s.isHiddenFromReader(path)
	})
}

// mayEnter reports whether the user may have forgotten a map around the target.
func (s *unknownFinder) mayEnter(r relocation, path values.Path) bool {
	_, key := splitPath(r.path)
	_, name := splitPath(path)

	isOwnMap := len(path) == len(r.target)-1
	if isOwnMap && isCommonKey(key) {
		return key == "port" && name == "service" && len(r.entered) == 1
	}
	if r.isSingleWord() && len(r.entered) > 1 {
		return false
	}

	// A component's own map stays where it is. The map serviceAccounts.server is not about the server's pods.
	knownMap := r.path[:r.knownDepth]
	if !s.onlyGroups(knownMap) && s.isComponent(knownMap) && !slices.Contains(path, knownMap[len(knownMap)-1]) {
		return false
	}

	// A setting of all components, such as global.resources, does not go to one of them.
	isForAll := len(knownMap) > 0 && s.onlyGroups(knownMap)
	if isForAll && len(path) == 1 {
		return false
	}

	// An exporter or an optional component repeats the keys of the main workload.
	isOptionalComponent := s.isComponent(path) && !s.isInEnabledMap(join(path, key))
	return name != "metrics" && !isOptionalComponent
}

// passesNearerMap reports whether a written map also exists next to a map that the move would enter.
// An entry of worker.resources does not go to worker.init.resources, even if only that map declares the entry.
func (s *unknownFinder) passesNearerMap(r relocation, entered values.Path) bool {
	writtenMaps, _ := splitPath(r.path)
	above, _ := splitPath(entered)

	for _, name := range r.target[len(entered):] {
		if slices.Contains(writtenMaps, name) {
			return s.isSetting(join(above, name))
		}
	}
	return false
}

// entersSectionOfTopic reports whether the only entered map is named after the key's first word, as in a move from
// settings.backupTarget to backup.backupTarget. A storage class belongs to the volume next to it, so it never moves.
func (r relocation) entersSectionOfTopic() bool {
	_, key := splitPath(r.path)
	words := splitWords(key)
	if len(words) <= 1 || len(r.entered) != 1 {
		return false
	}

	topic := words[0]
	_, section := splitPath(r.entered[0])
	return len(topic) >= minTopicLength && topic != "storage" && strings.Contains(strings.ToLower(section), topic)
}

// isWrapper reports whether a map adds no meaning to its keys, as "deployment" or the chart's own name.
func (s *unknownFinder) isWrapper(path values.Path) bool {
	_, name := splitPath(path)
	isChartName := len(path) == 1 && name == s.plan.root.meta.Name
	isAutoscaler := name == "autoscaling" || name == "hpa"
	return isWorkloadKey(name) || isAutoscaler || isChartName && !s.hasDefault(path)
}

// isCommonKey reports whether so many maps have a key that only its map says what it means.
func isCommonKey(key string) bool {
	return isSwitchWord(key) || key == "create" || key == "name" || key == "port"
}

// isWorkloadSetting tells a setting of the workload, such as deployment.livenessProbe, from a setting of a sidecar.
func isWorkloadSetting(path values.Path) bool {
	return slices.ContainsFunc(path, isWorkloadKey)
}

func isWorkloadKey(key string) bool {
	return slices.Contains([]string{"deployment", "statefulset", "daemonset"}, strings.ToLower(key))
}

func isPodSetting(key string) bool {
	podKeys := []string{"resources", "image", "affinity", "tolerations", "securityContext"}
	return slices.Contains(podKeys, key) || isFreeFormKey(key)
}
