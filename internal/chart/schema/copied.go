package schema

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema/reads"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// InCopiedMaps returns the written keys that nothing declares and no template names, in maps that the templates copy or
// walk, and of which they do name other keys. Only a render can tell whether such a key has an effect.
func (k *Checker) InCopiedMaps(ctx context.Context, c *chart.Chart, e values.Effective) ([]Suspect, error) {
	s, err := k.finder(c, e, true)
	if err != nil {
		return nil, err
	}
	err = s.copiedTable(ctx, s.written, s.known.defaults, nil)
	return s.found, err
}

func (s *unknownFinder) copiedTable(ctx context.Context, written, defaults map[string]any, at values.Path) error {
	if err := canceled(ctx); err != nil {
		return err
	}

	offByDefault := written["enabled"] == nil && defaults["enabled"] == false
	switchedOff := written["enabled"] == false || offByDefault
	if switchedOff {
		return nil
	}

	schemaKeys := keyRulesOf(s.schemasAt(at))
	names := s.namesRead(at)
	for _, key := range sortedKeys(written) {
		path := join(at, key)
		fallback, declared := defaults[key]
		below, isTable := written[key].(map[string]any)
		isKnown := declared || schemaKeys.closed || slices.Contains(schemaKeys.names, key) ||
			slices.Contains(names, key)
		switch {
		case len(s.found) >= maxHints:
			return nil
		case freeFormKey(key), written[key] == nil, s.inTexts(key):
		case isKnown && isTable:
			known, _ := fallback.(map[string]any)
			if err := s.copiedTable(ctx, below, known, path); err != nil {
				return err
			}
		case !isKnown && len(names) > 0 && !s.isChart(at) && s.plan.reads().Of(path) == reads.AsAny:
			s.copiedKey(path, slices.Concat(sortedKeys(defaults), names))
		}
	}

	return nil
}

func (s *unknownFinder) copiedKey(path values.Path, siblings []string) {
	s.unknown(path, false, func() []string { return siblings })
	suspect := &s.found[len(s.found)-1]
	suspect.Siblings = siblings
	suspect.Fault.Minor = false // Its map is in use, so it is seldom a leftover.
	suspect.WithoutSuggestion = s.warning(finding.UnknownValue, path, "unknown key; it has no effect", unknownKeyRemedy)
}
