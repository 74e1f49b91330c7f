package checks

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// numberAfterKeyPattern matches the text after a YAML key and captures an unquoted number.
// It allows a quoted key and an anchor, so it finds 4.10 in both `tag: 4.10` and `"tag": &version 4.10`.
const numberAfterKeyPattern = `["']?\s*:\s*(?:&\S+\s+)?([\d.][\w.+-]*)`

// checkMisreadNumbers warns of an unquoted number where a chart expects a string.
// For example, YAML reads "tag: 4.10" as a number, which the chart's templates print as 4.1.
func checkMisreadNumbers(ctx context.Context, cluster *lint.Cluster) error {
	return cluster.ForEachRendered(ctx, func(entry *lint.Entry) {
		if entry.Release.Tools.Schemas == nil {
			return
		}
		for _, leaf := range findNumbersForStrings(cluster.Cache, entry.Release) {
			reportMisreadNumber(cluster, entry, leaf)
		}
	})
}

// reportMisreadNumber adds a warning if one value of a release is printed differently from how it is written.
func reportMisreadNumber(cluster *lint.Cluster, entry *lint.Entry, leaf values.Leaf) {
	release := entry.Release
	number, _ := leaf.Value.(float64)

	position := entry.Locate(finding.Fault{}.At(leaf.Origin))
	key := leaf.Path[len(leaf.Path)-1]
	written := findNumberLiteral(cluster.LinesFrom(position), key, number)
	printed := fmt.Sprint(number)
	if written == "" || written == printed {
		return
	}

	// Templates often convert a large number, so a form such as 1e+06 matters only if it is in the output.
	if strings.Contains(printed, "e+") && !outputContains(release, printed) {
		return
	}
	if isNumberNamedLikeTag(release, leaf.Path, written, printed) {
		return
	}

	message := fmt.Sprintf("%s is a number, which templates print as %s", written, printed)
	fault := chartcheck.Fault(finding.Warning, finding.ValueMisread, "", message)
	fault.Remedy = fmt.Sprintf("write %q, with the quotes", written)
	entry.Add(fault.At(leaf.Origin))
}

// findNumbersForStrings returns the numbers that the user sets where the chart expects a string. That is so for a key
// such as imageTag or version, and for a key whose default is a string.
func findNumbersForStrings(cache *memo.Cache, release *lint.Release) []values.Leaf {
	stringDefaults := sync.OnceValue(func() map[string]bool { return findStringDefaults(cache, release) })

	var numbers []values.Leaf
	for _, leaf := range release.Effective.Leaves() {
		if mayBeMisread(leaf) && (isTagOrVersion(leaf.Path) || stringDefaults()[leaf.Path.String()]) {
			numbers = append(numbers, leaf)
		}
	}
	return numbers
}

// mayBeMisread reports whether a value is a number of the user's whose notation can matter, and can be shown.
func mayBeMisread(leaf values.Leaf) bool {
	if _, isNumber := leaf.Value.(float64); !isNumber || leaf.Origin.Field == "" {
		return false
	}

	// The message quotes the number, so it would reveal a masked value.
	isMasked := strings.HasPrefix(leaf.Text(), "[")
	// A CPU quantity means the same in any notation.
	isCPU := strings.Contains(strings.ToLower(leaf.Path[len(leaf.Path)-1]), "cpu") && !isTagOrVersion(leaf.Path)
	return !isMasked && !isCPU
}

func isTagOrVersion(path values.Path) bool {
	key := strings.ToLower(path[len(path)-1])
	return strings.HasSuffix(key, "tag") || strings.HasSuffix(key, "version")
}

// findStringDefaults returns the set of the paths whose default in a release's chart is a string. They share one entry
// of the cache, because each entry is a file.
func findStringDefaults(cache *memo.Cache, release *lint.Release) map[string]bool {
	cacheKey := memo.Sum("paths with a string default", release.Chart.Digest)
	return memo.Value(cache, cacheKey, func() (paths map[string]bool, repeatable bool) {
		paths = map[string]bool{}
		addStringPaths(paths, nil, release.Tools.Schemas.Known(release.Chart))
		return paths, true
	})
}

// addStringPaths adds the path of each string in the maps of a tree.
func addStringPaths(paths map[string]bool, parent values.Path, tree map[string]any) {
	for key, value := range tree {
		path := append(slices.Clip(parent), key)
		switch value := value.(type) {
		case string:
			paths[path.String()] = true
		case map[string]any:
			addStringPaths(paths, path, value)
		}
	}
}

// findNumberLiteral returns how the first of the lines spells the number at a key, or "" if it has no such number.
func findNumberLiteral(lines []string, key string, number float64) string {
	if len(lines) == 0 {
		return ""
	}

	pattern := regexp.MustCompile(regexp.QuoteMeta(key) + numberAfterKeyPattern)
	for _, match := range pattern.FindAllStringSubmatch(lines[0], -1) {
		literal := match[1]
		decoded, err := values.Decode([]byte("v: " + literal))
		if err == nil && decoded["v"] == number {
			return literal
		}
	}

	return ""
}

// isNumberNamedLikeTag recognizes a variable such as SpamAssassin's "SA_TAG: 2.0", which is a real number despite
// its name. Such a value loses only ".0", has a number as its default, and is not part of an image reference.
func isNumberNamedLikeTag(release *lint.Release, path values.Path, written, printed string) bool {
	if !strings.HasSuffix(path[len(path)-1], "_TAG") || written != printed+".0" {
		return false
	}
	if strings.Contains(strings.ToLower(path.String()), "image") {
		return false
	}

	switch values.At(release.Tools.Schemas.Known(release.Chart), path...).(type) {
	case float64, int64:
		return !isPartOfImage(release, printed)
	default:
		return false
	}
}

// isPartOfImage reports whether a number is a word in the name or tag of a rendered image, as 2 is in "app:v2-slim".
func isPartOfImage(release *lint.Release, number string) bool {
	isSeparator := func(r rune) bool { return strings.ContainsRune(":-_v", r) }

	for _, rendered := range release.Manifest().Objects {
		for _, image := range object.Images(rendered.Object) {
			repository, tag, _ := object.SplitImage(image)
			nameAndTag := repository[strings.LastIndex(repository, "/")+1:] + ":" + tag
			if slices.Contains(strings.FieldsFunc(nameAndTag, isSeparator), number) {
				return true
			}
		}
	}

	return false
}

func outputContains(release *lint.Release, text string) bool {
	return slices.ContainsFunc(release.Manifest().Objects, func(rendered lint.Staged) bool {
		return strings.Contains(fmt.Sprint(rendered.Object.Object), text)
	})
}
