package gitops

import (
	"context"
	"reflect"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/strvals"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file handles unknown sources: sources of Helm values that cannot be read here, such as a Secret that exists only
// in the cluster. An error that such a source could resolve becomes a warning, and every other error stays an error.

// maxCombinations limits the number of renders in failsWithAnyContent.
const maxCombinations = 16

// lacks records an unknown source, such as "Secret app", that may set any value.
func (l *layers) lacks(name string) {
	l.anyKey = true
	if !slices.Contains(l.missing, name) {
		l.missing = append(l.missing, name)
	}

	// Later layers override a values file, so remember its index for overrideUnknown.
	if l.readsFiles {
		l.overridable = append(l.overridable, len(l.unknown))
	}

	l.unknown = append(l.unknown, values.UnknownSource{Name: name})
}

// overrideUnknown records that a layer takes precedence over all unknown values files that were recorded before it.
func (l *layers) overrideUnknown(layer values.Layer) {
	for _, i := range l.overridable {
		l.unknown[i].Overrides = append(l.unknown[i].Overrides, layer)
	}
}

// limitUnknownToPath replaces l.unknown[first:] with a single source that can set only the value at a Flux targetPath.
func (l *layers) limitUnknownToPath(first int, targetPath string) {
	if first == len(l.unknown) {
		return
	}

	path, ok := parseTargetPath(targetPath)
	if !ok {
		return // The path is unknown too, so the source may still set any value.
	}

	l.unknown = l.unknown[:first+1]
	l.unknown[first].Path = path
}

// parseTargetPath splits a path such as env[0].value into keys. It returns false for an invalid path or a variable.
func parseTargetPath(targetPath string) (values.Path, bool) {
	// Indexes are parsed as keys, so that a large index does not allocate a large list.
	dottedPath := strings.NewReplacer("[", ".", "]", "").Replace(targetPath)
	tree, err := strvals.Parse(dottedPath + "=x")
	if err != nil || values.HasVariable(targetPath) {
		return nil, false
	}

	leaves := values.Merge(values.Tree(values.FreeForm, "", tree)).Leaves()
	if len(leaves) != 1 {
		return nil, false
	}
	return leaves[0].Path, true
}

// DecisiveSources returns the names of the unknown sources that can change the rendered objects by more than the text
// of a placeholder. A whole values file is always decisive. A password that the chart only copies is not.
func (c Checked) DecisiveSources() []string {
	var names []string
	for _, source := range c.Unknown {
		if !slices.Contains(names, source.Name) && isDecisive(c.Tools, c.Input, source) {
			names = append(names, source.Name)
		}
	}

	return names
}

func isDecisive(tools chartcheck.Tools, release chartcheck.Release, source values.UnknownSource) bool {
	if source.IsFile() {
		return true
	}

	usage := chartcheck.UseOf(tools, release.Chart, source.Path)
	if value, _ := release.Effective.Lookup(source.Path); value == values.UnknownText {
		return usage.Inspected
	}

	// Without the placeholder, copies of the value cannot be recognised in the output, so any use counts.
	return usage.Mentioned
}

// lowerForUnknownSources turns the errors that an unknown source could resolve into warnings. It modifies faults.
func (c Checked) lowerForUnknownSources(faults []finding.Fault) []finding.Fault {
	if !finding.Refused(faults) {
		return faults
	}

	sources := c.DecisiveSources()
	for i, fault := range faults {
		// If every unknown value has a placeholder, no source can add the field that an invalid object is missing.
		if fault.Code == finding.ObjectInvalid && !c.AnyKey {
			continue
		}
		Provisional(faults[i:i+1], sources) // This updates faults[i] in place.
	}

	return faults
}

// failsWithAnyContent reports whether a render failure is certain, whatever the unknown sources contain.
// It renders every combination of the values that the chart distinguishes, such as true and false for a switch.
// It returns false if those combinations cannot be listed.
func (r Release) failsWithAnyContent(ctx context.Context, req Request, failed attempt, vals Values) bool {
	hasRenderError := slices.ContainsFunc(failed.faults, func(fault finding.Fault) bool {
		return fault.Code == finding.RenderFailed && fault.Severity == finding.Error
	})
	if !hasRenderError || vals.AnyKey || len(vals.Unknown) == 0 {
		return false
	}

	combinations, ok := r.listCombinations(req, failed, vals.Unknown)
	return ok && failsIdentically(ctx, req.Tools, failed.release, combinations)
}

// listCombinations returns the release's values with each combination of choices for the unknown values.
// It returns false if the choices are open-ended or give more than maxCombinations.
func (r Release) listCombinations(
	req Request, failed attempt, unknown values.UnknownSources,
) ([]values.Effective, bool) {
	// Unless another missing value explains the failure, the chart may be refusing the form of an unknown string.
	missesOtherValue := r.findUnsetValue(req, failed) != nil

	combinations := []values.Effective{failed.release.Effective}
	for _, source := range unknown {
		usage := chartcheck.UseOf(req.Tools, req.Chart, source.Path)
		if !usage.Inspected {
			continue
		}

		isSwitch := slices.Contains(usage.Choices, any(true))
		hasKnownChoices := isSwitch || missesOtherValue
		newCount := len(combinations) * (1 + len(usage.Choices))
		if source.IsFile() || !hasKnownChoices || newCount > maxCombinations {
			return nil, false
		}

		for _, effective := range slices.Clone(combinations) {
			for _, choice := range usage.Choices {
				combinations = append(combinations, effective.With(source.Path, choice))
			}
		}
	}

	return combinations, true
}

// failsIdentically reports whether a release fails to render with the same error for every combination of values.
func failsIdentically(
	ctx context.Context, tools chartcheck.Tools, release chartcheck.Release, combinations []values.Effective,
) bool {
	var firstErr error
	for _, effective := range combinations {
		release.Effective = effective
		_, err := tools.Renderer.Render(ctx, release.Request())
		if err == nil {
			return false
		}

		if firstErr == nil {
			firstErr = err
		}
		if !reflect.DeepEqual(err, firstErr) {
			return false
		}
	}

	return true
}

// correctBlame corrects the render failures in failed.faults that are wrongly blamed on an unknown value.
// baseline holds the findings of a render without the unknown values. If it has the same failure, its finding is used.
//
// For example, "inbox.email: ${ADDRESS}" looks like a misplaced issuer.email, but the chart misses issuer.email
// whatever the address is.
func correctBlame(tools chartcheck.Tools, failed attempt, baseline []finding.Fault, unknown unknownPaths) {
	effective := failed.release.Effective
	for i, fault := range failed.faults {
		match := slices.IndexFunc(baseline, func(other finding.Fault) bool {
			return other.Code == finding.RenderFailed && other.Statement() == fault.Statement()
		})
		if match < 0 || slices.ContainsFunc(baseline, fault.Equal) {
			continue
		}
		replacement := baseline[match]

		// A chart that checks the form of a value may refuse a placeholder and an absent value with the same message.
		mayCauseFailure := func(path values.Path) bool {
			if effective.FieldFor(path) == replacement.Field {
				return true
			}

			isBlamed := strings.HasPrefix(effective.Origin(path).Field, fault.Field)
			return isBlamed && chartcheck.UseOf(tools, failed.release.Chart, path).Inspected
		}
		if !slices.ContainsFunc(unknown.leaves, mayCauseFailure) {
			failed.faults[i] = replacement
		}
	}
}
