package schema

import (
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema/reads"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file keeps a disabled subchart from hiding a value without effect, and from attracting a suggestion.

// maxNamedSubcharts is how many disabled subcharts a warning names.
const maxNamedSubcharts = 3

// InDisabledSubchart reports whether a path of the values leads into a subchart that the values leave disabled.
func (k *Checker) InDisabledSubchart(c *chart.Chart, effective values.Effective, path values.Path) bool {
	p, err := k.plan(c)
	return err == nil && p.firstDisabled(p.variant(effective.Values()), path) != nil
}

// firstDisabled returns the outermost disabled subchart on a path of the values, or nil.
func (p *plan) firstDisabled(selection *variant, path values.Path) values.Path {
	current := selection.root
	if current == nil { // Helm cannot process the chart at all.
		return nil
	}

	for depth, name := range path {
		if i := slices.IndexFunc(current.subcharts, func(child *node) bool { return child.name == name }); i >= 0 {
			current = current.subcharts[i]
			continue
		}
		if _, isSubchart := p.find(path[:depth+1]); isSubchart {
			return path[:depth+1]
		}
		break
	}

	return nil
}

// visibleVariant returns the subcharts that are enabled by the values that the reader of a finding can see.
// The text of a finding must not depend on other values; see isHiddenFromReader.
func (s *unknownFinder) visibleVariant() *variant {
	if s.visibleSelection != nil {
		return s.visibleSelection
	}

	visible := s.effective
	if !visible.Origin(nil).ForOwner {
		visible, _ = visible.WithoutLayers(values.Reference)
	}
	s.visibleSelection = s.plan.variant(visible.Values())
	return s.visibleSelection
}

// actualVariant returns the subcharts that are enabled by all known values.
func (s *unknownFinder) actualVariant() *variant {
	if s.actualSelection == nil {
		s.actualSelection = s.plan.variant(s.effective.Values())
	}
	return s.actualSelection
}

// failsToEnableSubchart reports whether an undeclared key of a subchart, such as certmanager.install, asks for the
// subchart while it is disabled. Helm does not apply the schema of a disabled subchart, so nothing refuses the key.
// A subchart that the operator forces off is left to the operator's own check, because no switch enables it.
func (s *unknownFinder) failsToEnableSubchart(path values.Path, value any) bool {
	subchartPath, key := splitPath(path)
	if value != true || !isSwitchWord(key) {
		return false
	}

	// The key has an effect if an enabled chart prints the subchart's map.
	use := s.plan.reads().Of(path)
	if use == reads.ByName || use == reads.AsAny && len(s.readersIfAllDisabled(path)) == 0 {
		return false
	}

	sub, _ := s.plan.find(subchartPath)
	isForcedOff := slices.ContainsFunc(sub.switches, func(condition string) bool {
		return s.effective.Origin(strings.Split(condition, ".")).Kind == values.Override
	})
	disabled := s.plan.firstDisabled(s.visibleVariant(), path)
	return !isForcedOff && disabled != nil && !s.mayBeEnabledElsewhere(disabled)
}

// disabledReaders returns the disabled subcharts that read a global value. It returns nil if an enabled chart reads
// the value too, or if the value is not global.
func (s *unknownFinder) disabledReaders(path values.Path) []values.Path {
	if len(path) <= 1 || path[0] != chartutil.GlobalKey {
		return nil
	}
	return s.readersIfAllDisabled(path)
}

// readersIfAllDisabled returns the disabled subcharts that read a value, or nil if an enabled chart reads it too.
func (s *unknownFinder) readersIfAllDisabled(path values.Path) []values.Path {
	readers := s.plan.reads().OptionalReaders(path)
	disabled := make([]values.Path, len(readers))
	for i, reader := range readers {
		disabled[i] = s.plan.firstDisabled(s.visibleVariant(), reader)
		if disabled[i] == nil {
			return nil
		}
	}

	return slices.CompactFunc(disabled, slices.Equal)
}

// isOnlyForDisabledSubcharts reports whether the user changes a global value that certainly no enabled chart reads.
// A map gets one warning, so this holds only for the outermost such key.
func (s *unknownFinder) isOnlyForDisabledSubcharts(path values.Path, value, defaultValue any) bool {
	readers := s.disabledReaders(path)
	if len(readers) == 0 || !changesDefault(value, defaultValue) {
		return false
	}
	if mapPath, _ := splitPath(path); len(s.disabledReaders(mapPath)) > 0 {
		return false
	}
	if s.isInUserTemplate(path, path[1:]...) {
		return false
	}

	return !slices.ContainsFunc(readers, s.mayBeEnabledElsewhere)
}

// mayBeEnabledElsewhere reports whether a referenced object enables a subchart, or an unreadable source can do so.
func (s *unknownFinder) mayBeEnabledElsewhere(subchartPath values.Path) bool {
	if s.plan.firstDisabled(s.actualVariant(), subchartPath) == nil {
		return true
	}

	sub, _ := s.plan.find(subchartPath)
	for _, condition := range sub.switches {
		if s.unknownSources.CanSet(strings.Split(condition, ".")) {
			return true
		}
	}

	return s.plan.root.hasTags() && s.unknownSources.CanSet(values.Path{"tags"})
}

// reportKeyOfDisabledSubcharts reports a global value for which isOnlyForDisabledSubcharts holds.
func (s *unknownFinder) reportKeyOfDisabledSubcharts(path values.Path) {
	readers := s.disabledReaders(path)
	names := make([]string, len(readers))
	for i, reader := range readers {
		names[i] = reader.String()
	}

	suspect := s.newUnknownKeySuspect(path)
	suspect.Likely = true
	suspect.Fault.Message = "only disabled subcharts (" + finding.List(names, maxNamedSubcharts) +
		") read this key, so the setting is not applied"
	s.suspects = append(s.suspects, suspect)
}

// needsUnnamedSubchart reports whether only disabled subcharts read a target, and the wrong key names none of them.
func (s *unknownFinder) needsUnnamedSubchart(wrong wrongKey, target values.Path) bool {
	if subchartPath := s.plan.firstDisabled(s.visibleVariant(), target); subchartPath != nil {
		return !wrong.namesSubchart(subchartPath)
	}

	readers := s.disabledReaders(target)
	return len(readers) > 0 && !slices.ContainsFunc(readers, wrong.namesSubchart)
}

// namesSubchart reports whether a written key has a subchart's name, as installPrometheus and promethus do.
func (w wrongKey) namesSubchart(subchartPath values.Path) bool {
	_, name := splitPath(subchartPath)
	containsName := strings.Contains(finding.WithoutSeparators(dotted(w.path)), finding.WithoutSeparators(name))
	return containsName || finding.Nearest(name, w.path) != ""
}
