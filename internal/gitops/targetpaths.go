package gitops

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// targetPathsWin is the minor version of Flux from which a targetPath wins over all other values.
const targetPathsWin = 10

// target is a single value of spec.valuesFrom, with the number of the files before it.
type target struct {
	field string
	layer values.Layer
	files int
	// inList says that its path leads into an item of a list, whose other content stays.
	inList bool
	// unknown says that its value is a stand-in. The release then often repeats the key, to show what the Secret sets.
	unknown bool
}

// fluxLayers are the values of a HelmRelease: the files of spec.valuesFrom, then spec.values, and
// among or above those the single values of spec.valuesFrom that have a target path.
func fluxLayers(spec fields, namespace string, facts Facts) layers {
	out := layers{readsFiles: true}
	refs := spec.maps("valuesFrom")
	filesBefore := make([]int, len(refs))
	for i, ref := range refs {
		filesBefore[i] = len(out.list)
		if ref.text("targetPath") == "" {
			out.addReference(item("spec.valuesFrom", i), ref, namespace, facts)
		}
	}

	out.readsFiles = false

	files := slices.Clone(out.list)
	out.add(values.Tree(values.FreeForm, "spec.values", spec.sub("values")))
	var targets []target
	for i, ref := range refs {
		if ref.text("targetPath") == "" {
			continue
		}

		field := item("spec.valuesFrom", i)
		firstUnknown := len(out.unknown)
		added, unknown := out.addTarget(field, ref, namespace, facts)
		out.limitUnknown(firstUnknown, ref.text("targetPath"))
		if !added {
			continue
		}

		layer := out.list[len(out.list)-1]
		inList := strings.Contains(ref.text("targetPath"), "[")
		targets = append(targets, target{field, layer, filesBefore[i], inList, unknown})

		// In an older Flux, a later file wins over the target path.
		fileFollows := slices.ContainsFunc(refs[i:], func(later fields) bool { return later.text("targetPath") == "" })
		if !inList && !fileFollows {
			out.overrideUnknown(layer)
		}
	}

	if len(targets) > 0 {
		out.orderTargets(files, out.list[len(files)], targets, fluxOf(facts))
	}
	if spec.sub("upgrade").is("preserveValues") {
		out.lacks("the previous release")
		out.unknown[len(out.unknown)-1].Overrides = slices.Clone(out.list)
	}

	return out
}

// orderTargets reports the values that two sources set, and leaves the target paths on top unless
// an older Flux is known to take the other value.
func (l *layers) orderTargets(files []values.Layer, written values.Layer, targets []target, version flux.Version) {
	inline := values.Merge(written)
	older := version.Before(targetPathsWin)
	var below, above []values.Layer
	placed := 0
	for i, t := range targets {
		below = append(below, files[placed:t.files]...)
		placed = t.files
		wins := !older
		later := values.Merge(files[t.files:]...)
		for _, leaf := range values.Merge(t.layer).Leaves() {
			_, isInline := inline.Lookup(leaf.Path)
			_, inLaterFile := later.Lookup(leaf.Path)
			wins = wins || (version.AtLeast(1) && changesInline(leaf.Path, inline, values.Merge(below...), i == 0))
			switch {
			case t.unknown, isInline && wins && t.inList:
			case isInline && wins:
				l.fault(
					finding.Warning,
					finding.ShadowedField,
					leaf.Path.Under("spec.values"),
					"has no effect, since "+t.field+" sets the same value",
				)
				l.addNote(unlessOlder(version, "this one"))
				l.advise("set the value in only one of the two places")
			case isInline:
				l.fault(
					finding.Warning,
					finding.ShadowedField,
					t.field,
					fmt.Sprintf("has no effect, since %s prefers %s", version, leaf.Path.Under("spec.values")),
				)
				l.advise("set the value in only one of the two places")
			case inLaterFile && !wins:
				l.fault(
					finding.Warning,
					finding.ShadowedField,
					t.field,
					fmt.Sprintf("has no effect, since a later file sets %s too", leaf.Path),
				)
				l.advise("move it to the end of valuesFrom")
			case inLaterFile && version.Since(targetPathsWin) == flux.Unknown:
				l.fault(
					finding.Warning,
					finding.ShadowedField,
					t.field,
					fmt.Sprintf("a later file sets %s too", leaf.Path),
				)
				l.addNote(unlessOlder(version, "that value"))
				l.advise("move this entry to the end of valuesFrom")
			}
		}

		below = append(below, t.layer)
		if wins {
			above = append(above, t.layer)
		}
	}

	if older {
		l.list = slices.Concat(below, files[placed:], []values.Layer{written}, above)
	}
}

func unlessOlder(version flux.Version, other string) string {
	if version.Since(targetPathsWin) != flux.Unknown {
		return ""
	}
	return "helm-controller before 1.7 may take " + other + " instead"
}

// changesInline reports whether helm-controller 1.1 to 1.6 writes a target path into spec.values
// itself, which it merges last. It shares their lists, and those of their maps that it has not
// merged with another: none after the first target path.
func changesInline(path values.Path, inline, before values.Effective, first bool) bool {
	for depth := 1; depth <= len(path); depth++ {
		switch values.At(inline.Values(), path[:depth]...).(type) {
		case []any:
			return true
		case map[string]any:
			_, merged := values.At(before.Values(), path[:depth]...).(map[string]any)
			if first && !merged && depth < len(path) {
				return true
			}
		default:
			return false
		}
	}

	return false
}
