package gitops

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/strvals"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// lacks notes a source of values that cannot be read here.
func (l *layers) lacks(name string) {
	l.anyKey = true
	if !slices.Contains(l.missing, name) {
		l.missing = append(l.missing, name)
	}

	if l.readsFiles {
		l.overridable = append(l.overridable, len(l.unknown))
	}

	l.unknown = append(l.unknown, values.UnknownSource{Name: name})
}

// overrideUnknown notes that a layer wins over the unknown files so far.
func (l *layers) overrideUnknown(layer values.Layer) {
	for _, i := range l.overridable {
		l.unknown[i].Overrides = append(l.unknown[i].Overrides, layer)
	}
}

// limitUnknown replaces the unknown sources from an index on with one source that sets only a targetPath.
func (l *layers) limitUnknown(first int, targetPath string) {
	if first == len(l.unknown) {
		return
	}

	// An index is read as a key, so that a large index allocates no list.
	tree, err := strvals.Parse(strings.NewReplacer("[", ".", "]", "").Replace(targetPath) + "=x")
	leaves := values.Merge(values.Tree(values.FreeForm, "", tree)).Leaves()
	if err != nil || len(leaves) != 1 || values.HasVariable(targetPath) {
		return // The path is not known either.
	}

	l.unknown = l.unknown[:first+1]
	l.unknown[first].Path = leaves[0].Path
}

// DecisiveSources names the unknown sources that can change a render by more than the text of a stand-in: the files,
// and the single values that the chart inspects or that have no recognisable stand-in.
func (c Checked) DecisiveSources() []string {
	return decisiveSources(c.Tools, c.Input, c.Unknown)
}

func decisiveSources(tools chartcheck.Tools, release chartcheck.Release, unknown values.UnknownSources) []string {
	var names []string
	for _, source := range unknown {
		if !slices.Contains(names, source.Name) && isDecisive(tools, release, source) {
			names = append(names, source.Name)
		}
	}

	return names
}

func isDecisive(tools chartcheck.Tools, release chartcheck.Release, source values.UnknownSource) bool {
	if source.IsFile() {
		return true
	}

	use := chartcheck.UseOf(tools, release.Chart, source.Path)
	if value, _ := release.Effective.Lookup(source.Path); value == values.UnknownText {
		return use.Inspected
	}

	return use.Mentioned
}

// lowerForUnknownSources turns into warnings the errors of a release that its unknown sources can resolve.
func (c Checked) lowerForUnknownSources(faults []finding.Fault) []finding.Fault {
	if !finding.Refused(faults) {
		return faults
	}

	decisive := c.DecisiveSources()
	for i, f := range faults {
		// Where every unknown value has a stand-in, no source adds a field to an object.
		if c.AnyKey || f.Code != finding.ObjectInvalid {
			Provisional(faults[i:i+1], decisive)
		}
	}

	return faults
}

// maxCombinations bounds the renders of failsWithAnyContent.
const maxCombinations = 16

// failsWithAnyContent reports whether a render fails in the same way with each combination of the contents that the
// chart tells apart in its unknown values. It is false if those contents cannot be listed.
func (r Release) failsWithAnyContent(ctx context.Context, req Request, failed attempt, known Values) bool {
	hasFailed := slices.ContainsFunc(failed.faults, func(f finding.Fault) bool {
		return f.Code == finding.RenderFailed && f.Severity == finding.Error
	})
	if !hasFailed || known.AnyKey || len(known.Unknown) == 0 {
		return false
	}

	// Unless the chart misses another value, it may refuse the form of an unknown text.
	missesValue := r.unsetValue(req, failed) != nil

	combinations := []values.Effective{failed.release.Effective}
	for _, source := range known.Unknown {
		use := chartcheck.UseOf(req.Tools, req.Chart, source.Path)
		if !use.Inspected {
			continue
		}

		isSwitch := slices.Contains(use.Choices, any(true))
		canBeListed := !source.IsFile() && (isSwitch || missesValue)
		if !canBeListed || len(combinations)*(1+len(use.Choices)) > maxCombinations {
			return false
		}

		for _, effective := range slices.Clone(combinations) {
			for _, choice := range use.Choices {
				combinations = append(combinations, effective.With(source.Path, choice))
			}
		}
	}

	return failAlike(ctx, req.Tools, failed.release, combinations)
}

// failAlike reports whether a release fails to render with each of some values, and always at the same place.
func failAlike(ctx context.Context, tools chartcheck.Tools, release chartcheck.Release, all []values.Effective) bool {
	var first error
	for _, effective := range all {
		release.Effective = effective

		_, err := tools.Renderer.Render(ctx, release.Request())
		first = cmp.Or(first, err)
		if err == nil || !reflect.DeepEqual(err, first) {
			return false
		}
	}

	return true
}

// correctBlame replaces each render failure that is blamed on an unknown value, if the render fails in the same way
// without the unknown values. For example, inbox.email: ${ADDRESS} looks like a misplaced issuer.email, but the chart
// misses issuer.email whatever the address is.
func correctBlame(tools chartcheck.Tools, failed attempt, without []finding.Fault, unknown unknownPaths) {
	for i, f := range failed.faults {
		same := slices.IndexFunc(without, func(other finding.Fault) bool {
			return other.Code == finding.RenderFailed && other.Statement() == f.Statement()
		})
		if same < 0 || slices.ContainsFunc(without, f.Equal) {
			continue
		}

		// A chart that checks the form of a value may refuse the placeholder and the absence with the same words.
		mayBeRefused := slices.ContainsFunc(unknown.leaves, func(leaf values.Path) bool {
			effective := failed.release.Effective
			if effective.FieldFor(leaf) == without[same].Field {
				return true
			}

			isBlamed := strings.HasPrefix(effective.Origin(leaf).Field, f.Field)

			return isBlamed && chartcheck.UseOf(tools, failed.release.Chart, leaf).Inspected
		})
		if !mayBeRefused {
			failed.faults[i] = without[same]
		}
	}
}
