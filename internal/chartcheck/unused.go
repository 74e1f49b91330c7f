package chartcheck

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"

	helmchart "helm.sh/helm/v3/pkg/chart"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// maxProbes is the budget of renders for each kind of warning of one release.
	// A warning that is not confirmed within the budget is not reported.
	maxProbes = 48
	// probeText is added to a key or value to make it different.
	probeText = "probe"
)

// Prober renders a chart and returns a digest of the output, which shows whether two requests render the same.
// See render.Prepared.Probe.
type Prober interface {
	Probe(ctx context.Context, req render.Request) (digest string, err error)
}

// Confirmed replaces the warnings of CheckValues about unused keys and quoted booleans, which come from reading the
// templates, by warnings that a render has confirmed. A key is unused if editing it leaves the output the same.
// The string "false" is misread if the boolean false changes the output.
//
// The faults are returned unchanged if the release does not render.
func (r Release) Confirmed(
	ctx context.Context,
	tools Tools,
	prober Prober,
	faults []finding.Fault,
) ([]finding.Fault, error) {
	unusedKeys, err := tools.Schemas.Suspects(ctx, r.Chart, r.Effective, r.UnknownSources...)
	if _, isChartUnusable := errors.AsType[*chart.Problem](err); isChartUnusable {
		return faults, nil // The faults already report the chart.
	}
	if err != nil {
		return faults, err
	}

	unusedKeys = withoutSchemaViolations(unusedKeys, faults)
	unusedKeys = slices.DeleteFunc(unusedKeys, r.isForAnotherTool)
	unusedKeys = r.prependLostKeys(ctx, tools, unusedKeys)
	quotedBooleans := withoutSchemaViolations(r.quotedFalse(tools), faults)
	if len(unusedKeys) == 0 && len(quotedBooleans) == 0 {
		return faults, nil
	}

	baseline, err := prober.Probe(ctx, r.Request())
	if err != nil {
		return faults, nil //nolint:nilerr // Release.Render reports why the chart does not render
	}

	keyExperiment := experiment{release: r, prober: prober, baseline: baseline, probesLeft: maxProbes}
	booleanExperiment := keyExperiment // The copy has its own budget.

	faults = slices.DeleteFunc(faults, needsConfirmation)
	faults = append(faults, keyExperiment.confirmUnusedKeys(ctx, unusedKeys)...)
	faults = append(faults, booleanExperiment.confirmQuotedBooleans(ctx, quotedBooleans)...)
	return faults, nil
}

// needsConfirmation reports whether a finding is about an unknown key, or about a misread value that was not seen in a
// rendered object.
func needsConfirmation(fault finding.Fault) bool {
	if fault.Code == finding.ValueMisread {
		return fault.Object == finding.Object{}
	}

	return fault.Code == finding.UnknownValue
}

// withoutSchemaViolations drops the suspects that the chart's schema already rejects.
func withoutSchemaViolations(suspects []schema.Suspect, faults []finding.Fault) []schema.Suspect {
	return slices.DeleteFunc(suspects, func(suspect schema.Suspect) bool {
		return slices.ContainsFunc(faults, func(fault finding.Fault) bool {
			return fault.Code == finding.SchemaViolation && fault.Field == suspect.Fault.Field
		})
	})
}

// isForAnotherTool reports whether a weak suspect seems to be read by a tool other than Helm. That is so if a top-level
// YAML file of the chart, which Helm does not evaluate, has the key's whole path as a value.
func (r Release) isForAnotherTool(suspect schema.Suspect) bool {
	if suspect.Likely {
		return false
	}

	loaded, err := r.Chart.Shared()
	if err != nil {
		return false // CheckValues reports a chart that does not load.
	}

	reference := []byte(": " + suspect.Path.String() + "\n")
	return slices.ContainsFunc(loaded.Files, func(file *helmchart.File) bool {
		isTopLevelYAML := strings.HasSuffix(file.Name, ".yaml") && !strings.Contains(file.Name, "/")
		return isTopLevelYAML && bytes.Contains(file.Data, reference)
	})
}

// prependLostKeys puts the keys that templates copy and then ignore before the other suspects, without duplicates.
func (r Release) prependLostKeys(ctx context.Context, tools Tools, suspects []schema.Suspect) []schema.Suspect {
	lostKeys := r.findLostKeys(ctx, tools)
	for _, lost := range lostKeys {
		suspects = slices.DeleteFunc(suspects, func(suspect schema.Suspect) bool {
			return slices.Equal(suspect.Path, lost.Path)
		})
	}

	return append(lostKeys, suspects...)
}

// experiment renders a release with edited values, and compares the output with the original output.
type experiment struct {
	release Release
	prober  Prober
	// baseline is the digest of the original output.
	baseline   string
	probesLeft int
}

// keyEdit changes one entry of a map in place.
type keyEdit func(parent map[string]any, key string)

// confirmUnusedKeys returns the warnings about the keys that have no effect on the output.
// It edits a whole batch at once, and halves the batch if the output changes.
func (e *experiment) confirmUnusedKeys(ctx context.Context, batch []schema.Suspect) []finding.Fault {
	if len(batch) == 0 || e.probesLeft <= 0 {
		return nil
	}

	// Both edits are needed. A new value misses a key that only has to be set, and a new name misses a key whose value
	// equals the template's fallback.
	if e.rendersSame(ctx, batch, changeValue) && e.rendersSame(ctx, batch, renameKey) {
		warnings := make([]finding.Fault, len(batch))
		for i, suspect := range batch {
			warnings[i] = suspect.Fault
		}
		return warnings
	}
	if len(batch) == 1 {
		return nil
	}

	half := len(batch) / 2
	warnings := e.confirmUnusedKeys(ctx, batch[:half])
	return append(warnings, e.confirmUnusedKeys(ctx, batch[half:])...)
}

// confirmQuotedBooleans returns the warnings about the strings that render differently from the boolean false.
func (e *experiment) confirmQuotedBooleans(ctx context.Context, suspects []schema.Suspect) []finding.Fault {
	var warnings []finding.Fault
	for _, suspect := range suspects {
		if e.probesLeft <= 0 {
			break
		}
		if !e.rendersSame(ctx, []schema.Suspect{suspect}, setFalse) {
			warnings = append(warnings, suspect.Fault)
		}
	}

	return warnings
}

// rendersSame spends one probe to see whether the output stays the same after an edit of each key in the batch.
// A failed render counts as a change.
func (e *experiment) rendersSame(ctx context.Context, batch []schema.Suspect, edit keyEdit) bool {
	e.probesLeft--

	request := e.release.Request()
	for _, suspect := range batch {
		if parent := parentMap(request.Values, suspect.Path); parent != nil {
			edit(parent, lastKey(suspect.Path))
		}
	}

	digest, err := e.prober.Probe(ctx, request)
	return err == nil && digest == e.baseline
}

// renameKey hides a key from the templates. Removing the key could leave an empty map, which templates do notice.
func renameKey(parent map[string]any, key string) {
	parent[key+probeText] = parent[key]
	delete(parent, key)
}

func setFalse(parent map[string]any, key string) {
	parent[key] = false
}

func changeValue(parent map[string]any, key string) {
	parent[key] = differentValue(parent[key])
}

// differentValue returns another value of the same type, or a string for null. It changes maps and lists in place.
func differentValue(value any) any {
	switch v := value.(type) {
	case bool:
		return !v
	case float64:
		return v + 1
	case string:
		return probeText + v
	case []any:
		for i, item := range v {
			v[i] = differentValue(item)
		}
		return append(v, probeText)
	case map[string]any:
		for key := range v {
			changeValue(v, key)
		}
		v[probeText] = probeText
		return v
	default:
		return probeText
	}
}

// quotedFalse finds strings such as "false" where the chart expects a boolean.
// The user wants to turn something off, but a template takes every non-empty string for true.
func (r Release) quotedFalse(tools Tools) []schema.Suspect {
	const message = "is a string where the chart expects a boolean, and any string counts as true"

	var suspects []schema.Suspect
	for _, leaf := range r.Effective.Leaves() {
		text, _ := leaf.Value.(string)
		isFromUser := leaf.Origin.Field != ""
		if !isFromUser || !meansFalse(text) {
			continue
		}

		defaultValue := values.At(tools.Schemas.Known(r.Chart), leaf.Path...)
		_, hasBoolDefault := defaultValue.(bool)
		isCondition := tools.Schemas.Tests(r.Chart, leaf.Path)
		isUndeclaredFlag := defaultValue == nil && lastKey(leaf.Path) == "enabled" && isCondition
		if !hasBoolDefault && !isUndeclaredFlag {
			continue
		}

		warning := Fault(finding.Warning, finding.ValueMisread, "", message).At(leaf.Origin)
		warning.Remedy = "write false without quotes"

		// A chart that checks the type may accept a string. GitLab's charts only check it to see if the value is set.
		mayAcceptString := !r.StrictTypes && tools.Schemas.AsksType(r.Chart, leaf.Path)
		isLikely := isCondition && !mayAcceptString
		suspects = append(suspects, schema.Suspect{Path: leaf.Path, Fault: warning, Likely: isLikely})
	}

	return suspects
}

func meansFalse(text string) bool {
	if len(text) > len("false") {
		return false // This avoids converting long strings to lower case.
	}

	return slices.Contains([]string{"false", "no", "off", "0"}, strings.ToLower(text))
}
