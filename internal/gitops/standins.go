package gitops

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// standInText is a string that most charts accept: a valid name, valid base64, and long enough for a key.
	standInText = "unknownunknownunknownunknown0000"
	// alternativeText differs from standInText in both content and length.
	alternativeText = "another0"
	// standInNumber is used where a chart may expect a number.
	standInNumber = float64(1)
)

// standIn is a made-up value that replaces a value that only the cluster knows, such as an encrypted password.
//
// A release is first rendered with placeholders: the ciphertext, the unresolved variable or values.UnknownText.
// If the chart refuses a placeholder, more plausible stand-ins let the rest of the release be checked anyway.
type standIn struct {
	Path  values.Path
	Value any
}

// attempt is one try at rendering a release.
type attempt struct {
	// release is the input of the render. Its values include the standIns.
	release  chartcheck.Release
	standIns []standIn
	// rendered is nil if the render failed.
	rendered *render.Result
	faults   []finding.Fault
	// failurePaths are the values that the template reads at the point where it fails.
	failurePaths []values.Path
}

// attemptWith repeats an attempt with additional stand-ins.
// A failed render is reported in the attempt's findings. An error means that the check was interrupted.
func (r Release) attemptWith(ctx context.Context, req Request, previous attempt, added ...standIn) (attempt, error) {
	next := attempt{release: previous.release, standIns: slices.Concat(previous.standIns, added)}
	next.release.Effective = withStandIns(previous.release.Effective, added)

	var err error
	next.rendered, next.faults, err = r.render(ctx, req, &next.release)
	if err != nil && ctx.Err() != nil {
		return next, err
	}
	if renderErr, ok := errors.AsType[*render.Error](err); ok {
		next.failurePaths = renderErr.Paths
	}

	next.faults = r.tolerated(next.faults)
	return next, nil
}

func withStandIns(effective values.Effective, standIns []standIn) values.Effective {
	for _, s := range standIns {
		effective = effective.With(s.Path, s.Value)
	}
	return effective
}

// replaceUnknown retries a failed attempt with different stand-ins for its placeholders.
// It returns the first attempt without errors, or the failed attempt if no stand-ins help.
func (r Release) replaceUnknown(ctx context.Context, req Request, failed attempt) (attempt, error) {
	defaults, _ := req.Tools.Schemas.Defaults(req.Chart) // Without defaults, the stand-ins just fit less well.
	strategies := []standInStrategy{
		{choose: valueOfSameType, prefersExamples: true},
		{choose: valueOfSameType},
		{choose: defaultOrEmpty, prefersExamples: true},
		{choose: defaultOrEmpty},
		{choose: defaultOrNumber},
	}

	var tried [][]standIn
	for _, strategy := range strategies {
		standIns := strategy.standInsFor(failed.release, defaults)
		alreadyTried := slices.ContainsFunc(tried, func(earlier []standIn) bool {
			return reflect.DeepEqual(earlier, standIns)
		})
		if len(standIns) == 0 || alreadyTried {
			continue
		}
		tried = append(tried, standIns)

		// Try a plain render first. It is much cheaper than attemptWith, which searches for the cause of a failure.
		trial := failed.release
		trial.Effective = withStandIns(trial.Effective, standIns)
		if _, err := req.Tools.Renderer.Render(ctx, trial.Request()); err != nil {
			continue
		}

		next, err := r.attemptWith(ctx, req, failed, standIns...)
		if err != nil || !finding.Refused(next.faults) {
			return next, err
		}
	}

	return failed, nil
}

// standInStrategy is one way to choose stand-ins.
type standInStrategy struct {
	// choose returns the stand-in for a placeholder. chartDefault is nil if the chart has no default for the value.
	choose func(placeholder string, chartDefault any) any
	// prefersExamples gives a value from findExample priority over choose.
	prefersExamples bool
}

// standInsFor returns a stand-in for each placeholder in the values of a release, sorted by path.
func (s standInStrategy) standInsFor(release chartcheck.Release, defaults map[string]any) []standIn {
	placeholders := values.Placeholders{Variables: !release.Target.Literal, NoPlugins: release.Target.NoPlugins}

	var standIns []standIn
	for path, text := range values.All[string](release.Effective.Values(), nil) {
		if !values.IsPlaceholder(text) || !placeholders.In(text) {
			continue
		}

		chartDefault, _ := values.Lookup(defaults, path)
		value := s.choose(text, chartDefault)
		if example, found := findExample(release.Effective, path); found && s.prefersExamples {
			value = example
		}
		standIns = append(standIns, standIn{Path: slices.Clone(path), Value: value})
	}

	slices.SortFunc(standIns, func(a, b standIn) int { return slices.Compare(a.Path, b.Path) })
	return standIns
}

// findExample returns the value that the placeholder at path overrides.
// The user wrote that value, so it is the most likely to have the form that the chart expects.
func findExample(effective values.Effective, path values.Path) (any, bool) {
	example, found := effective.Without(path).Lookup(path)
	return example, found && example != nil && example != ""
}

// valueOfSameType chooses a default that is not a string, or else a value of the encrypted type, or else standInText.
func valueOfSameType(placeholder string, chartDefault any) any {
	if _, isString := chartDefault.(string); chartDefault != nil && !isString {
		return chartDefault
	}
	if value, ok := valueOfEncryptedType(placeholder); ok {
		return value
	}
	return standInText
}

// defaultOrEmpty chooses the default, or else a value of the encrypted type, or else the empty string.
func defaultOrEmpty(placeholder string, chartDefault any) any {
	if chartDefault != nil {
		return chartDefault
	}
	if value, ok := valueOfEncryptedType(placeholder); ok {
		return value
	}
	return ""
}

// defaultOrNumber chooses a default that is not empty, or else a number.
func defaultOrNumber(_ string, chartDefault any) any {
	if chartDefault != nil && chartDefault != "" {
		return chartDefault
	}
	return standInNumber
}

// valueOfEncryptedType returns a number or a boolean for a SOPS ciphertext of that type, such as ENC[...,type:int].
func valueOfEncryptedType(placeholder string) (value any, ok bool) {
	switch {
	case strings.HasSuffix(placeholder, ",type:int]"), strings.HasSuffix(placeholder, ",type:float]"):
		return standInNumber, true
	case strings.HasSuffix(placeholder, ",type:bool]"):
		return true, true
	default:
		return nil, false
	}
}

// faultsOfKnownValues renders the release again with different stand-ins, to see which findings do not depend on them.
// It returns only findings that point to a known value, and nothing unless all unknown values are strings.
func (r Release) faultsOfKnownValues(
	ctx context.Context, req Request, previous attempt, unknown unknownPaths,
) ([]finding.Fault, error) {
	alternatives := make([]standIn, 0, len(unknown.leaves))
	for _, path := range unknown.leaves {
		value, _ := previous.release.Effective.Lookup(path)
		if _, isString := value.(string); !isString {
			return nil, nil
		}
		alternatives = append(alternatives, standIn{Path: path, Value: alternativeText})
	}

	next, err := r.attemptWith(ctx, req, previous, alternatives...)
	faults := slices.DeleteFunc(next.faults, func(fault finding.Fault) bool {
		pointsToValue := fault.Source.Path != "" || r.isAtInlineValue(fault)
		return !pointsToValue || slices.Contains(unknown.fields, fault.Field)
	})
	return faults, err
}

// askForExample advises the user to supply an example, after a chart has refused every stand-in for a value that a
// HelmRelease sets through a targetPath in spec.valuesFrom.
func (r Release) askForExample(
	faults []finding.Fault, effective values.Effective, unknown unknownPaths,
) []finding.Fault {
	var targetPaths []string
	for _, path := range unknown.leaves {
		if value, _ := effective.Lookup(path); value == values.UnknownText {
			targetPaths = append(targetPaths, path.String())
		}
	}
	if len(targetPaths) == 0 || r.Applier != chartcheck.Flux {
		return faults
	}

	fix := finding.Fix{
		When: "if the chart checks the form of " + strings.Join(targetPaths, " or "),
		Do:   "give it an example in a ConfigMap that comes first in valuesFrom",
	}

	i := slices.IndexFunc(faults, func(fault finding.Fault) bool { return fault.Code == finding.RenderFailed })
	if i >= 0 {
		if faults[i].RemedyText() == "" && !r.isAtInlineValue(faults[i]) {
			faults[i] = faults[i].WithFix(fix)
		}
		return faults
	}
	if finding.Refused(faults) {
		return faults
	}

	// No finding says yet that the chart was not rendered, and the release must not pass silently.
	const message = "not rendered: the chart refuses the placeholder for a value that is not known here"
	warning := chartcheck.Fault(finding.Warning, finding.RenderSkipped, r.Fields.Spec, message)
	warning.Unchecked = finding.DependsOnCluster
	return append(faults, warning.WithFix(fix))
}

// isAtInlineValue reports whether a finding points into the values of the resource itself, such as spec.values.
func (r Release) isAtInlineValue(fault finding.Fault) bool {
	return strings.HasPrefix(fault.Field, r.ValuesField+".")
}
