package schema

import (
	"context"
	"slices"
	"strconv"
	"sync"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Suspect is a key in the user's values that may have no effect. Rendering the chart can confirm or refute that.
type Suspect struct {
	// Path is the path of the key in the values.
	Path values.Path
	// Fault is the warning to report for the key.
	Fault finding.Fault
	// Likely is true if the warning is worth reporting even without a render.
	Likely bool
	// Suggested is the key of the same map that the warning suggests instead. It may be empty.
	Suggested string
	// Siblings are the keys that the chart knows in the same map. Only InCopiedMaps sets them.
	Siblings []string
	// InMapOfSettings is true if the templates copy the key's map only to read single settings from the copy, so that
	// no render has to show that the map is in use. Only InCopiedMaps sets it.
	InMapOfSettings bool
	// WithoutSuggestion replaces Fault if the suggested key has no effect either. Only InCopiedMaps sets it.
	WithoutSuggestion finding.Fault

	// isMentioned is true if a template in the user's values has the key in its text. Such a key gives way to a
	// warning about a map around it, which an ignore may name.
	isMentioned bool
}

// Unknown warns about values that Helm silently ignores: keys that no default, schema or template of the chart knows,
// such as "replica" for "replicas", and nulls that delete nothing. Maps that take any key, such as labels, are skipped.
//
// The violations are the result of Check, and keep a value from being reported twice.
// A subchart that one of the unknownSources can enable counts as enabled.
// An error means that the chart cannot be loaded, or that ctx has ended.
func (k *Checker) Unknown(
	ctx context.Context,
	c *chart.Chart,
	effective values.Effective,
	violations []finding.Fault,
	unknownSources ...values.UnknownSource,
) ([]finding.Fault, error) {
	finder, err := k.newUnknownFinder(c, effective)
	if err != nil {
		return []finding.Fault{}, err
	}
	finder.unknownSources = unknownSources

	// If ctx ends, the warnings found so far are returned with the error.
	err = finder.checkMap(ctx, finder.written, finder.known.defaults, nil)

	warnings := make([]finding.Fault, len(finder.suspects))
	for i, suspect := range finder.suspects {
		warnings[i] = suspect.Fault
	}
	return withoutRejectedFields(warnings, violations), err
}

// Suspects returns the keys that may have no effect, for a caller that confirms them by rendering.
// The keys that Unknown reports come first. Weaker suspects follow, such as declared keys that no template seems to
// read, and top-level keys that no template names in a chart that passes its values around as a whole.
func (k *Checker) Suspects(
	ctx context.Context,
	c *chart.Chart,
	effective values.Effective,
	unknownSources ...values.UnknownSource,
) ([]Suspect, error) {
	finder, err := k.newUnknownFinder(c, effective)
	if err != nil {
		return nil, err
	}
	finder.confirmedByRender = true
	finder.unknownSources = unknownSources

	// If ctx ends, the suspects found so far are returned with the error.
	err = finder.checkMap(ctx, finder.written, finder.known.defaults, nil)

	var likely, weaker []Suspect
	for _, suspect := range finder.suspects {
		if suspect.Fault.Code != finding.UnknownValue {
			continue
		}

		if suspect.Likely {
			likely = append(likely, suspect)
		} else {
			weaker = append(weaker, suspect)
		}
	}
	return append(likely, weaker...), err
}

// withoutRejectedFields drops the warnings about values that violate the schema, which have an error already.
func withoutRejectedFields(warnings, violations []finding.Fault) []finding.Fault {
	rejectedFields := map[string]bool{}
	for _, violation := range violations {
		if violation.Severity == finding.Error {
			rejectedFields[violation.Field] = true
		}
	}

	return slices.DeleteFunc(warnings, func(warning finding.Fault) bool {
		return rejectedFields[warning.Field]
	})
}

// unknownFinder walks the user's values and the chart's defaults side by side, and collects the keys without effect.
type unknownFinder struct {
	reporter
	// known holds the values that the chart declares.
	known *known
	// written holds the values that the user wrote.
	written map[string]any
	// userTemplates returns the templates in the user's values. It is lazy, because most keys are read by the chart.
	userTemplates func() []userTemplate
	// confirmedByRender is true if the caller confirms each suspect by rendering, so that weaker evidence is enough.
	confirmedByRender bool
	// unknownSources are the sources of values that cannot be read.
	unknownSources values.UnknownSources
	// suspects is the result of the walk.
	suspects []Suspect
	// searches counts the keys that the rules have been tried on.
	searches int
	// keysOfMaps holds the results of knownKeysAt by the path of the map.
	keysOfMaps map[string][]string
	// keyLists holds the results of keysReadAt by the path of the map.
	keyLists map[string]keyList
	// visibleSelection holds the result of visibleVariant.
	visibleSelection *variant
	// actualSelection holds the result of actualVariant.
	actualSelection *variant
}

func (k *Checker) newUnknownFinder(c *chart.Chart, effective values.Effective) (*unknownFinder, error) {
	chartPlan, err := k.plan(c)
	if err != nil {
		return nil, err
	}

	return chartPlan.newUnknownFinder(effective), nil
}

func (p *plan) newUnknownFinder(effective values.Effective) *unknownFinder {
	written := effective.Written()
	return &unknownFinder{
		plan: p, effective: effective,
		known:         p.known(),
		written:       written,
		userTemplates: sync.OnceValue(func() []userTemplate { return p.findUserTemplates(written) }),
		keysOfMaps:    map[string][]string{},
		keyLists:      map[string]keyList{},
	}
}

// mapDeclaration is the chart's description of one map in the values.
type mapDeclaration struct {
	path     values.Path
	defaults map[string]any
	// isChart is true for the top-level map of the chart or of a subchart.
	isChart bool
	// schemaKeys returns the keys that the schemas allow. It is lazy, because most keys have a default.
	schemaKeys func() keyRules
}

// checkMap checks each key of the user's map at a path.
func (s *unknownFinder) checkMap(ctx context.Context, written, defaults map[string]any, path values.Path) error {
	if err := canceled(ctx); err != nil {
		return err
	}

	declaration := mapDeclaration{
		path:       path,
		defaults:   defaults,
		isChart:    s.isChart(path),
		schemaKeys: sync.OnceValue(func() keyRules { return keyRulesOf(s.schemasAt(path)) }),
	}
	for _, key := range sortedKeys(written) {
		if len(s.suspects) >= maxFindings {
			return nil
		}
		if err := s.checkKey(ctx, declaration, key, written[key]); err != nil {
			return err
		}
	}

	return nil
}

// checkKey reports a key that has no effect, or else goes on to the keys below it.
func (s *unknownFinder) checkKey(ctx context.Context, parent mapDeclaration, key string, value any) error {
	path := join(parent.path, key)
	defaultValue, hasDefault := parent.defaults[key]
	if key == chartutil.GlobalKey && parent.isChart {
		defaultValue = s.known.globals
		hasDefault = true
	}

	isDeclared := hasDefault || parent.schemaKeys().allows(key)
	// If the schema has a rule for additional keys, or refers to another file, they are left to Check.
	mayBeUnknown := !isDeclared && !isAnchorHolder(key) && !parent.schemaKeys().closed
	isWrongSwitch := !isDeclared && parent.isChart && s.failsToEnableSubchart(path, value)
	isUselessNull := value == nil && !hasDefault && !s.canTemplateSeeNull(path)
	// A null that a template mentions keeps the code NullWithoutEffect, which an ignore may name.
	staysUselessNull := isUselessNull && s.isMentioned(key)
	isUnknown := mayBeUnknown && !staysUselessNull && !s.isRead(path, parent.defaults)
	if isWrongSwitch || isUnknown {
		suspect := s.newUnknownKeySuspect(path)
		suspect.Likely = true
		suspect.isMentioned = !isWrongSwitch && s.isMentioned(key)
		s.suspects = append(s.suspects, suspect)
		return nil
	}

	writtenMap, valueIsMap := value.(map[string]any)
	_, valueIsList := value.([]any)
	isUnread := s.confirmedByRender && isDeclared && s.isUnreadOverride(path, value, defaultValue)
	suspectsBefore := len(s.suspects)

	var err error
	switch {
	case isUnread && !s.isMentioned(path...):
		s.reportUnreadKey(path)
	case isUselessNull:
		s.reportNullWithoutEffect(path)
	case valueIsMap:
		defaults, _ := defaultValue.(map[string]any)
		hasFixedKeys := len(defaults) > 0 && !isFreeFormKey(key)
		if hasFixedKeys || s.isReadOnlyByName(path) {
			err = s.checkMap(ctx, writtenMap, defaults, path)
		}
	case valueIsList && len(s.defaultsAt(path)) == 0: // A list in place of a map gets a finding of its own.
		hasDefaultItems := len(values.MapsAt(defaultValue)) > 0
		s.checkListItems(ctx, value, path, hasDefaultItems)
		err = canceled(ctx)
	}
	if err != nil {
		return err
	}

	// A wrong key inside the value keeps its own warning, which an ignore may name.
	if slices.ContainsFunc(s.suspects[suspectsBefore:], func(inner Suspect) bool { return !inner.isMentioned }) {
		return nil
	}

	suspectsAfter := len(s.suspects)
	isLeftToRender := s.confirmedByRender && parent.isChart && !hasDefault
	switch {
	case isUnread:
		s.reportUnreadKey(path)
		s.suspects[suspectsAfter].isMentioned = true
	case s.isOnlyForDisabledSubcharts(path, value, defaultValue):
		s.reportKeyOfDisabledSubcharts(path)
	case isLeftToRender && isDeclared && s.onlySeemsRead(path, value):
		s.reportUnreadKey(path)
	case isLeftToRender && mayBeUnknown && s.onlySeemsRead(path, value):
		s.suspects = append(s.suspects, s.newUnknownKeySuspect(path))
	default:
		return nil
	}

	// The warning about the whole value covers the keys inside it.
	s.suspects = slices.Delete(s.suspects, suspectsBefore, suspectsAfter)
	return nil
}

// checkListItems looks for unknown keys at any depth inside a list.
// Defaults rarely show a list item, so the keys are compared with the keys that templates read.
func (s *unknownFinder) checkListItems(ctx context.Context, value any, path values.Path, hasDefaultItems bool) {
	if values.IsScalar(value) || s.plan.reads().PassesOn(path) {
		return
	}

	items, _ := value.([]any)
	for i, item := range items {
		s.checkListItems(ctx, item, join(path, strconv.Itoa(i)), hasDefaultItems)
	}

	fields, _ := value.(map[string]any)
	for _, key := range sortedKeys(fields) {
		if len(s.suspects) >= maxHints || ctx.Err() != nil {
			return
		}

		keyPath := join(path, key)
		if s.isItemKeyRead(keyPath, hasDefaultItems) {
			s.checkListItems(ctx, fields[key], keyPath, hasDefaultItems)
			continue
		}

		// People label their items, whether or not the chart reads the label.
		isLabel := slices.Contains([]string{"name", "comment", "description"}, key)
		if isLabel || isAnchorHolder(key) || len(s.keysReadByName(path)) == 0 {
			continue
		}

		suspect := s.newUnknownKeySuspect(keyPath)
		suspect.isMentioned = s.isMentioned(key)
		s.suspects = append(s.suspects, suspect)
	}
}
