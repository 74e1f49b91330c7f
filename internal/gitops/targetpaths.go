package gitops

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// targetPathWinsSince is the minor version of Flux 2 from which a targetPath overrides all other values.
const targetPathWinsSince = 10

// targetValue is an entry of spec.valuesFrom with a targetPath, which sets a single value as "helm --set" does.
// An entry without a targetPath holds a whole values file, and is called a file here.
type targetValue struct {
	// field locates the entry, such as spec.valuesFrom[1].
	field string
	layer values.Layer
	// filesBefore is the number of file layers that precede the entry.
	filesBefore int
	// inList is true if the path leads into a list item. The rest of that list is kept.
	inList bool
	// isUnknown is true if the value cannot be read here, so that the layer holds a placeholder.
	isUnknown bool
}

// fluxLayers returns the values of a HelmRelease in the order in which helm-controller merges them: the files of
// spec.valuesFrom, then spec.values, and then the entries with a targetPath. In an older Flux, a targetPath entry
// usually keeps its position among the files instead.
func fluxLayers(spec fields, namespace string, facts Facts) layers {
	refs := spec.maps("valuesFrom")

	var stack layers
	filesBefore := stack.addFileReferences(refs, namespace, facts)
	files := slices.Clone(stack.list)

	inline := values.Tree(values.FreeForm, "spec.values", spec.sub("values"))
	stack.add(inline)

	targets := stack.addTargetReferences(refs, filesBefore, namespace, facts)
	if len(targets) > 0 {
		stack.orderTargets(files, inline, targets, fluxOf(facts))
	}

	if spec.sub("upgrade").is("preserveValues") {
		// The values of the previous release are unknown, and every layer overrides them.
		stack.lacks("the previous release")
		previousRelease := &stack.unknown[len(stack.unknown)-1]
		previousRelease.Overrides = slices.Clone(stack.list)
	}

	return stack
}

func isFileReference(ref fields) bool { return ref.text("targetPath") == "" }

// addFileReferences adds the files of spec.valuesFrom. For each entry, it returns the number of layers before it.
func (l *layers) addFileReferences(refs []fields, namespace string, facts Facts) []int {
	filesBefore := make([]int, len(refs))

	l.readsFiles = true
	for i, ref := range refs {
		filesBefore[i] = len(l.list)
		if isFileReference(ref) {
			l.addReference(item("spec.valuesFrom", i), ref, namespace, facts)
		}
	}
	l.readsFiles = false

	return filesBefore
}

// addTargetReferences adds the targetPath entries of spec.valuesFrom, and returns the entries that set a value.
func (l *layers) addTargetReferences(refs []fields, filesBefore []int, namespace string, facts Facts) []targetValue {
	var targets []targetValue
	for i, ref := range refs {
		if isFileReference(ref) {
			continue
		}

		field := item("spec.valuesFrom", i)
		targetPath := ref.text("targetPath")
		firstUnknown := len(l.unknown)
		added, isUnknown := l.addTarget(field, ref, namespace, facts)
		l.limitUnknownToPath(firstUnknown, targetPath)
		if !added {
			continue
		}

		target := targetValue{
			field:       field,
			layer:       l.list[len(l.list)-1],
			filesBefore: filesBefore[i],
			inList:      strings.Contains(targetPath, "["),
			isUnknown:   isUnknown,
		}
		targets = append(targets, target)

		// In an older Flux a later file wins, so the entry certainly overrides unknown files only if no file follows.
		fileFollows := slices.ContainsFunc(refs[i:], isFileReference)
		if !target.inList && !fileFollows {
			l.overrideUnknown(target.layer)
		}
	}

	return targets
}

// orderTargets warns about values that both a targetPath and another source set.
// If the cluster is known to run an older Flux, it also reorders the layers as that version merges them.
func (l *layers) orderTargets(files []values.Layer, inline values.Layer, targets []targetValue, version flux.Version) {
	inlineValues := values.Merge(inline)
	isOlderFlux := version.Before(targetPathWinsSince)
	isVersionKnown := version.AtLeast(1)

	var belowInline, aboveInline []values.Layer
	filesPlaced := 0
	for i, target := range targets {
		belowInline = append(belowInline, files[filesPlaced:target.filesBefore]...)
		filesPlaced = target.filesBefore
		laterFiles := values.Merge(files[filesPlaced:]...)

		isFirstTarget := i == 0
		targetWins := !isOlderFlux
		for _, leaf := range values.Merge(target.layer).Leaves() {
			if !targetWins && isVersionKnown {
				earlierValues := values.Merge(belowInline...)
				targetWins = overwritesInlineValues(leaf.Path, inlineValues, earlierValues, isFirstTarget)
			}
			if target.isUnknown {
				continue // Users often repeat such a key on purpose, to show which value the Secret sets.
			}

			if _, isInline := inlineValues.Lookup(leaf.Path); isInline {
				l.reportInlineConflict(target, leaf.Path, targetWins, version)
			} else if _, inLaterFile := laterFiles.Lookup(leaf.Path); inLaterFile {
				l.reportFileConflict(target, leaf.Path, targetWins, version)
			}
		}

		belowInline = append(belowInline, target.layer)
		if targetWins {
			aboveInline = append(aboveInline, target.layer)
		}
	}

	if isOlderFlux {
		l.list = slices.Concat(belowInline, files[filesPlaced:], []values.Layer{inline}, aboveInline)
	}
}

// reportInlineConflict warns at the losing side when a targetPath and spec.values set the same value.
func (l *layers) reportInlineConflict(target targetValue, path values.Path, targetWins bool, version flux.Version) {
	if targetWins && target.inList {
		return // The rest of the list in spec.values still takes effect.
	}

	inlineField := path.Under("spec.values")
	if targetWins {
		l.warnShadowed(inlineField, "has no effect, since "+target.field+" sets the same value")
		l.addNote(olderFluxNote(version, "this one"))
	} else {
		l.warnShadowed(target.field, fmt.Sprintf("has no effect, since %s prefers %s", version, inlineField))
	}
	l.advise("set the value in only one of the two places")
}

// reportFileConflict warns if a later file overrides a targetPath, or may do so because the Flux version is unknown.
func (l *layers) reportFileConflict(target targetValue, path values.Path, targetWins bool, version flux.Version) {
	switch {
	case !targetWins:
		l.warnShadowed(target.field, fmt.Sprintf("has no effect, since a later file sets %s too", path))
		l.advise("move it to the end of valuesFrom")
	case version.Since(targetPathWinsSince) == flux.Unknown:
		l.warnShadowed(target.field, fmt.Sprintf("a later file sets %s too", path))
		l.addNote(olderFluxNote(version, "that value"))
		l.advise("move this entry to the end of valuesFrom")
	}
}

func (l *layers) warnShadowed(field, message string) {
	l.fault(finding.Warning, finding.ShadowedField, field, message)
}

// olderFluxNote says that an older Flux may prefer the other value. It is empty if the version settles the question.
func olderFluxNote(version flux.Version, otherValue string) string {
	if version.Since(targetPathWinsSince) != flux.Unknown {
		return ""
	}
	return "helm-controller before 1.7 may take " + otherValue + " instead"
}

// overwritesInlineValues reports whether a targetPath wins in helm-controller 1.1 to 1.6, although those versions merge
// spec.values last. Their working copy shares memory with spec.values, so setting a path can change spec.values itself.
func overwritesInlineValues(path values.Path, inline, earlier values.Effective, isFirstTarget bool) bool {
	for depth := 1; depth <= len(path); depth++ {
		prefix := path[:depth]
		switch values.At(inline.Values(), prefix...).(type) {
		case []any:
			return true // Lists are always shared.
		case map[string]any:
			// A map is shared until it is merged with another map. After the first targetPath, all maps have been.
			_, wasMerged := values.At(earlier.Values(), prefix...).(map[string]any)
			if isFirstTarget && !wasMerged && depth < len(path) {
				return true
			}
		default:
			return false
		}
	}

	return false
}
