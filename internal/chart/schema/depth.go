package schema

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// maxSuggestedPaths is how many equally likely paths a warning may suggest. More would only be a guess.
	maxSuggestedPaths = 3
	// minSubjectLength is the shortest first word that identifies the subject of a key. It rules out "tls".
	minSubjectLength = 4
)

// findIntendedPaths returns the paths where an unknown key probably belongs, assuming that the user wrote it at the
// wrong depth. For example, it suggests web.deployment.livenessProbe for web.livenessProbe.
func (s *unknownFinder) findIntendedPaths(path values.Path) []values.Path {
	parent, _ := splitPath(path)
	if !s.hasDefault(parent) && len(parent) > 1 {
		// The parent is a list item, or an entry whose name the user has chosen.
		return nil
	}

	value, _ := s.effective.Lookup(path)
	for _, candidates := range s.candidateGroups(path, isMap(value)) {
		candidates = slices.DeleteFunc(candidates, func(candidate values.Path) bool {
			return slices.Equal(candidate, path) || !s.acceptsValue(candidate, value)
		})
		if len(candidates) > 0 {
			candidates = preferPaths(candidates, s.hasDefault)
			return preferPaths(candidates, isWorkloadSetting)
		}
	}

	return nil
}

// candidateGroups returns the paths where a key may belong, in groups of equally likely paths, the likeliest first.
// The chart need not know these paths.
func (s *unknownFinder) candidateGroups(path values.Path, valueIsMap bool) [][]values.Path {
	parent, key := splitPath(path)

	var groups [][]values.Path
	if valueIsMap {
		groups = append(groups, s.pathsInSubchart(path))
	}
	if len(parent) == 1 && s.isUmbrellaChart(parent) {
		groups = append(groups, s.pathsInGlobals(path, valueIsMap, 0))
	}

	switch key {
	case "enabled", "name":
		// Too many maps have these keys.
	case "port":
		// Any other map with a port describes another server.
		groups = append(groups, []values.Path{join(parent, "service", key)})
	default:
		groups = append(groups, s.pathsFurtherDown(path, 1))
	}

	// A single word, such as host, occurs in many maps by chance, so the wider search skips it.
	hasSeveralWords := key != strings.ToLower(key) || strings.Contains(key, "_")
	if valueIsMap || hasSeveralWords {
		groups = append(groups, s.pathsFurtherUp(path, 1), s.pathsFurtherDown(path, 2), s.pathsFurtherUp(path, 2))
	}

	// Any ancestor of the key may be the name of a misplaced subchart.
	for i := range slices.Backward(parent) {
		groups = append(groups, s.pathsInSubchart(path[:i+1], path[i+1:]...))
	}

	return append(groups,
		s.pathsInGlobals(path, valueIsMap, 0),
		s.pathsInGlobals(path, valueIsMap, 1),
		s.pathsInRelatedSection(path),
	)
}

// pathsFurtherDown moves a key down by some levels, as from web.className to web.storage.className.
func (s *unknownFinder) pathsFurtherDown(path values.Path, levels int) []values.Path {
	parent, key := splitPath(path)
	return appendToEach(s.defaultMapsBelow(parent, levels), key)
}

// pathsFurtherUp moves a key up by some levels, as from web.ingress.replicaCount to web.replicaCount.
// A key never leaves its component, and a pod setting only leaves a map such as "deployment". Otherwise the key would
// configure other pods.
func (s *unknownFinder) pathsFurtherUp(path values.Path, levels int) []values.Path {
	parent, key := splitPath(path)
	for range levels {
		if s.isComponent(parent) {
			return nil
		}

		grandparent, parentKey := splitPath(parent)
		if isPodSetting(key) && !isWorkloadKey(parentKey) {
			return nil
		}
		parent = grandparent
	}

	return []values.Path{join(parent, key)}
}

// pathsInSubchart takes the last key of a path for the name of a subchart, and returns the real paths of such
// subcharts, followed by innerKeys. For example, web becomes group.web if web is a subchart of group.
func (s *unknownFinder) pathsInSubchart(path values.Path, innerKeys ...string) []values.Path {
	_, name := splitPath(path)
	rootAndSections := slices.Concat(s.defaultMapsBelow(nil, 0), s.defaultMapsBelow(nil, 1))

	var paths []values.Path
	for _, parent := range rootAndSections {
		if subchartPath := join(parent, name); s.isChart(subchartPath) {
			paths = append(paths, join(subchartPath, innerKeys...))
		}
	}

	return paths
}

// pathsInGlobals moves a map into the maps that are some levels below global, as from ldap to global.app.ldap.
// It does not move the settings of one component, such as registry.ingress, because a global reaches all components.
func (s *unknownFinder) pathsInGlobals(path values.Path, valueIsMap bool, levels int) []values.Path {
	var movable []values.Path
	if !s.isChart(path[:1]) {
		movable = append(movable, path)
	}
	if len(path) > 1 && s.isUmbrellaChart(path[:1]) {
		movable = append(movable, path[1:])
	}

	var paths []values.Path
	for _, keys := range movable {
		startsWithMap := valueIsMap || len(keys) > 1
		if startsWithMap {
			globalMaps := s.defaultMapsBelow(values.Path{chartutil.GlobalKey}, levels)
			paths = append(paths, appendToEach(globalMaps, keys...)...)
		}
	}

	return paths
}

// pathsInRelatedSection moves a key to the only top-level section of its chart that declares the key and is named after
// its first word, as from settings.backupTarget to backup.backupTarget. In any other section, the key would configure
// something else. So would a storage class or a key of a component, which are never moved.
func (s *unknownFinder) pathsInRelatedSection(path values.Path) []values.Path {
	parent, key := splitPath(path)
	if len(parent) == 0 {
		return nil
	}

	firstWordEnd := strings.IndexFunc(key, unicode.IsUpper)
	if firstWordEnd < minSubjectLength {
		return nil
	}

	subject := key[:firstWordEnd]
	chartPath, _ := splitPath(parent)
	if subject == "storage" || s.isComponent(parent) || !s.isChart(chartPath) {
		return nil
	}

	var sections []values.Path
	for _, section := range s.defaultMapsBelow(chartPath, 1) {
		_, sectionName := splitPath(section)
		candidate := join(section, key)
		_, isSet := s.effective.Lookup(candidate)
		if s.hasDefault(candidate) && !isSet && strings.Contains(strings.ToLower(sectionName), subject) {
			sections = append(sections, section)
		}
	}
	if len(sections) != 1 || s.isComponent(sections[0]) {
		return nil
	}

	return appendToEach(sections, key)
}

// preferPaths narrows the paths to the preferred paths, if there are any.
func preferPaths(paths []values.Path, isPreferred func(values.Path) bool) []values.Path {
	if !slices.ContainsFunc(paths, isPreferred) {
		return paths
	}

	return slices.DeleteFunc(paths, func(path values.Path) bool { return !isPreferred(path) })
}

// isWorkloadSetting tells a setting of the workload, such as deployment.livenessProbe, from a setting of a sidecar.
func isWorkloadSetting(path values.Path) bool {
	return len(path) > 1 && isWorkloadKey(path[len(path)-2])
}

func isWorkloadKey(key string) bool {
	return slices.Contains([]string{"deployment", "statefulset", "daemonset"}, strings.ToLower(key))
}

func isPodSetting(key string) bool {
	podKeys := []string{"resources", "image", "affinity", "tolerations", "securityContext"}
	return slices.Contains(podKeys, key) || isFreeFormKey(key)
}

// suggestPaths returns advice such as `did you mean "backup.cron" or "vacuum.cron"?`, or "" for no or too many paths.
// The paths are shown relative to parent, the map with the unknown key, unless any of them is outside that map.
func suggestPaths(parent values.Path, paths []values.Path) string {
	if len(paths) == 0 || len(paths) > maxSuggestedPaths {
		return ""
	}

	omittedKeys := len(parent)
	label := ""
	if slices.ContainsFunc(paths, func(path values.Path) bool { return !path.Within(parent) }) {
		omittedKeys = 0
		label = "the full path "
	}

	quotedPaths := make([]string, len(paths))
	for i, path := range paths {
		quotedPaths[i] = strconv.Quote(path[omittedKeys:].String())
	}

	return fmt.Sprintf("did you mean %s%s?", label, strings.Join(quotedPaths, " or "))
}

// splitPath splits a path, which must not be empty, before its last key.
func splitPath(path values.Path) (parent values.Path, key string) {
	return path[:len(path)-1], path[len(path)-1]
}

// appendToEach extends every path by the keys. It changes the slice in place and returns it.
func appendToEach(paths []values.Path, keys ...string) []values.Path {
	for i, path := range paths {
		paths[i] = slices.Concat(path, keys)
	}

	return paths
}
