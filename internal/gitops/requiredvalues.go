package gitops

import (
	"context"
	"fmt"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxAssumedValues limits how many required values fillRequired makes up, because each costs a render.
const maxAssumedValues = 16

// fillRequired retries a failed render of a release that has concealed values files: files that exist but are encrypted
// or ignored by Git. Such a file may set the values that the chart requires, so each missing value gets a stand-in and
// a minor warning. If the chart still does not render, fillRequired returns the original failure with advice.
func (r Release) fillRequired(ctx context.Context, req Request, failed attempt, concealed []string) (attempt, error) {
	sources := strings.Join(concealed, " or ")
	current := failed

	// Helm stops at the first failure, so the required values are discovered one render at a time.
	var warnings []finding.Fault
	for current.rendered == nil && len(warnings) < maxAssumedValues {
		path := r.findUnsetValue(req, current)
		if path == nil {
			break
		}
		warnings = append(warnings, requiredValueWarning(path.Under(r.ValuesField), sources))

		next, err := r.attemptWith(ctx, req, current, standIn{Path: path, Value: values.UnknownText})
		if err != nil {
			return failed, err
		}
		current = next
	}

	// The chart may also check the form of a value, so try more plausible stand-ins.
	if finding.Refused(current.faults) {
		next, err := r.replaceUnknown(ctx, req, current)
		if err != nil {
			return failed, err
		}
		current = next
	}

	if current.rendered == nil {
		adviseExampleValue(failed.faults, sources)
		return failed, nil
	}

	current.faults = append(current.faults, warnings...)
	return current, nil
}

// findUnsetValue returns the path of a value that is involved in a render failure, and that neither the release nor the
// chart's defaults set. It returns nil if there is no such value.
func (r Release) findUnsetValue(req Request, failed attempt) values.Path {
	// Values that a finding blames come before values that the failing template merely reads.
	var candidates []values.Path
	for _, fault := range failed.faults {
		field, isValue := strings.CutPrefix(fault.Field, r.ValuesField+".")
		isDottedPath := !strings.Contains(field, "[")
		if fault.Code == finding.RenderFailed && isValue && isDottedPath {
			candidates = append(candidates, strings.Split(field, "."))
		}
	}
	candidates = append(candidates, failed.failurePaths...)

	defaults, _ := req.Tools.Schemas.Defaults(req.Chart) // A chart that got as far as rendering has valid defaults.
	for _, path := range candidates {
		value, inRelease := failed.release.Effective.Lookup(path)
		isSet := inRelease && value != nil

		chartDefault, inChart := values.Lookup(defaults, path)
		hasDefault := inChart && chartDefault != nil && chartDefault != ""

		if len(path) > 0 && !isSet && !hasDefault {
			return path
		}
	}

	return nil
}

// requiredValueWarning tells the user that the concealed sources are assumed to set a required value.
func requiredValueWarning(field, sources string) finding.Fault {
	warning := chartcheck.Fault(finding.Warning, finding.ReferenceMissing, field, "the chart needs this value")
	warning.Remedy = "make sure that " + sources + " sets it"
	warning.Minor = true
	return warning
}

// adviseExampleValue adds a fix to each render failure that has no advice yet, unless the template itself is at fault.
func adviseExampleValue(faults []finding.Fault, sources string) {
	fix := finding.Fix{
		When: fmt.Sprintf("if %s sets the value", sources),
		Do:   "give it an example in a source of values that comes before",
	}

	for i, fault := range faults {
		if fault.Code == finding.RenderFailed && !fault.OfTemplate && fault.RemedyText() == "" {
			faults[i] = fault.WithFix(fix)
		}
	}
}
