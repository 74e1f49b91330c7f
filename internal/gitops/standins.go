package gitops

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// plainText stands in where a chart refuses values.UnknownText. It is a valid name and valid
	// base64, and long enough for a key.
	plainText = "unknownunknownunknownunknown0000"
	// otherText differs from it in content and length.
	otherText = "another0"
	// maxFilled is how many required values may be assumed to come from a concealed file. Each costs a render.
	maxFilled = 16
)

// standIn is what a release is rendered with in place of a value that only the cluster knows.
type standIn struct {
	Path  values.Path
	Value any
}

func withStandIns(effective values.Effective, standIns []standIn) values.Effective {
	for _, s := range standIns {
		effective = effective.With(s.Path, s.Value)
	}
	return effective
}

// attempt is one render of a release.
type attempt struct {
	release  chartcheck.Release
	standIns []standIn
	rendered *render.Result
	faults   []finding.Fault
	// read are the values that a template reads where it fails.
	read []values.Path
}

// attemptWith renders a release with further stand-ins. The error says that the check was interrupted.
func (r Release) attemptWith(ctx context.Context, req Request, from attempt, more ...standIn) (attempt, error) {
	out := attempt{release: from.release, standIns: slices.Concat(from.standIns, more)}
	out.release.Effective = withStandIns(from.release.Effective, more)
	var err error
	if out.rendered, out.faults, err = r.render(ctx, req, &out.release); err != nil && ctx.Err() != nil {
		return out, err
	}
	if failure, ok := errors.AsType[*render.Error](err); ok {
		out.read = failure.Paths
	}
	out.faults = r.tolerated(out.faults)
	return out, nil
}

// faultsOfKnownValues returns the findings that stand at a written value, and that other stand-ins lead to as well.
func (r Release) faultsOfKnownValues(
	ctx context.Context,
	req Request,
	rendered attempt,
	unknown unknownPaths,
) ([]finding.Fault, error) {
	others := make([]standIn, 0, len(unknown.leaves))
	for _, at := range unknown.leaves {
		value, _ := rendered.release.Effective.Lookup(at)
		if _, isText := value.(string); !isText {
			return nil, nil
		}
		others = append(others, standIn{at, otherText})
	}
	again, err := r.attemptWith(ctx, req, rendered, others...)
	return slices.DeleteFunc(again.faults, func(f finding.Fault) bool {
		isTraced := f.Source.Path != "" || strings.HasPrefix(f.Field, r.ValuesField+".")
		return !isTraced || slices.Contains(unknown.fields, f.Field)
	}), err
}

// replaceUnknown returns a render without errors in which other values stand in for the unknown
// ones, or else the failed one.
func (r Release) replaceUnknown(ctx context.Context, req Request, failed attempt) (attempt, error) {
	defaults, _ := req.Tools.Schemas.Defaults(req.Chart) // Without them the stand-ins only fit less well.
	placeholders := values.Placeholders{
		Variables: !failed.release.Target.Literal,
		NoPlugins: failed.release.Target.NoPlugins,
	}
	var tried [][]standIn
	for _, way := range []struct {
		examples bool
		choose   func(text string, byDefault any) any
	}{{true, ofSameType}, {false, ofSameType}, {true, asByDefault}, {false, asByDefault}, {false, asNumber}} {
		var standIns []standIn
		for at, text := range values.All[string](failed.release.Effective.Values(), nil) {
			if !values.IsPlaceholder(text) || !placeholders.In(text) {
				continue
			}
			byDefault, _ := values.Lookup(defaults, at)
			value := way.choose(text, byDefault)
			if example, found := exampleAt(failed.release.Effective, at); found && way.examples {
				value = example
			}
			standIns = append(standIns, standIn{slices.Clone(at), value})
		}

		slices.SortFunc(standIns, func(a, b standIn) int { return slices.Compare(a.Path, b.Path) })
		isRepeated := slices.ContainsFunc(tried, func(other []standIn) bool {
			return reflect.DeepEqual(other, standIns)
		})
		tried = append(tried, standIns)
		if len(standIns) == 0 || isRepeated {
			continue
		}

		// A render by itself is much cheaper than the search for the cause of its failure.
		trial := failed.release
		trial.Effective = withStandIns(trial.Effective, standIns)
		if _, err := req.Tools.Renderer.Render(ctx, trial.Request()); err != nil {
			continue
		}
		if next, err := r.attemptWith(ctx, req, failed, standIns...); err != nil || !finding.Refused(next.faults) {
			return next, err
		}
	}

	return failed, nil
}

// exampleAt returns the value that an unknown one replaces. Its author chose it, so it is the
// likeliest to have the right form.
func exampleAt(effective values.Effective, at values.Path) (any, bool) {
	example, found := effective.Without(at).Lookup(at)
	return example, found && example != nil && example != ""
}

// askForExample completes the faults of a render that failed with every stand-in for the value of a target path.
func (r Release) askForExample(
	faults []finding.Fault,
	effective values.Effective,
	unknown unknownPaths,
) []finding.Fault {
	var names []string
	for _, leaf := range unknown.leaves {
		if value, _ := effective.Lookup(leaf); value == values.UnknownText {
			names = append(names, leaf.String())
		}
	}

	if len(names) == 0 || r.Applier != chartcheck.Flux {
		return faults
	}

	fix := finding.Fix{
		When: "if the chart checks the form of " + strings.Join(names, " or "),
		Do:   "give it an example in a ConfigMap that comes first in valuesFrom",
	}

	i := slices.IndexFunc(faults, func(f finding.Fault) bool { return f.Code == finding.RenderFailed })
	if i < 0 && !finding.Refused(faults) {
		f := chartcheck.Fault(
			finding.Warning,
			finding.RenderSkipped,
			r.Fields.Spec,
			"not rendered: the chart refuses the placeholder for a value that is not known here",
		)
		f.Unchecked = finding.DependsOnCluster
		return append(faults, f.WithFix(fix))
	}
	if i >= 0 && faults[i].RemedyText() == "" && !strings.HasPrefix(faults[i].Field, r.ValuesField+".") {
		faults[i] = faults[i].WithFix(fix)
	}

	return faults
}

// ofSameType goes by the chart's default, or else by the type that SOPS notes beside a ciphertext.
func ofSameType(text string, byDefault any) any {
	_, isText := byDefault.(string)
	switch {
	case byDefault != nil && !isText:
		return byDefault
	case strings.HasSuffix(text, ",type:int]"), strings.HasSuffix(text, ",type:float]"):
		return float64(1)
	case strings.HasSuffix(text, ",type:bool]"):
		return true
	}
	return plainText
}

func asByDefault(text string, byDefault any) any {
	if byDefault != nil {
		return byDefault
	}
	if typed := ofSameType(text, nil); typed != plainText {
		return typed
	}
	return ""
}

func asNumber(_ string, byDefault any) any {
	if byDefault != nil && byDefault != "" {
		return byDefault
	}
	return float64(1)
}

// fillRequired gives a stand-in to each value whose absence fails a render, since a concealed file
// may set it. If that does not help, it returns the failed render with a remedy.
func (r Release) fillRequired(ctx context.Context, req Request, failed attempt, concealed []string) (attempt, error) {
	next := failed
	sources := strings.Join(concealed, " or ")
	var assumed []finding.Fault
	for next.rendered == nil && len(assumed) < maxFilled {
		at := r.unsetValue(req, next)
		if at == nil {
			break
		}
		note := chartcheck.Fault(
			finding.Warning,
			finding.ReferenceMissing,
			at.Under(r.ValuesField),
			"the chart needs this value",
		)
		note.Remedy = "make sure that " + sources + " sets it"
		note.Minor = true
		assumed = append(assumed, note)
		var err error
		if next, err = r.attemptWith(ctx, req, next, standIn{at, values.UnknownText}); err != nil {
			return failed, err
		}
	}

	var err error
	if finding.Refused(next.faults) {
		next, err = r.replaceUnknown(ctx, req, next)
	}
	if next.rendered != nil {
		next.faults = append(next.faults, assumed...)
		return next, err
	}

	for i, f := range failed.faults {
		if f.Code == finding.RenderFailed && !f.OfTemplate && f.RemedyText() == "" {
			failed.faults[i] = f.WithFix(finding.Fix{
				When: fmt.Sprintf("if %s sets the value", sources),
				Do:   "give it an example in a source of values that comes before",
			})
		}
	}

	return failed, err
}

// unsetValue returns a value that a failed render names, and that neither the release nor the chart
// sets. It returns nil otherwise.
func (r Release) unsetValue(req Request, failed attempt) values.Path {
	var named []values.Path
	for _, f := range failed.faults {
		field, below := strings.CutPrefix(f.Field, r.ValuesField+".")
		if below && f.Code == finding.RenderFailed && !strings.Contains(field, "[") {
			named = append(named, strings.Split(field, "."))
		}
	}

	defaults, _ := req.Tools.Schemas.Defaults(req.Chart) // A chart that renders has them.
	for _, at := range append(named, failed.read...) {
		written, isWritten := failed.release.Effective.Lookup(at)
		byDefault, hasDefault := values.Lookup(defaults, at)
		isSet := isWritten && written != nil
		isPreset := hasDefault && byDefault != nil && byDefault != ""
		if len(at) > 0 && !isSet && !isPreset {
			return at
		}
	}

	return nil
}
