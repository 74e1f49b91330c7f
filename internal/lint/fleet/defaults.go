package fleet

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// A chart that no known release installs is rendered with its default values. The deployed values may be
// different, so the functions in this file keep problems of the defaults from being reported as errors.

// noLiteralPattern matches a YAML line without a literal value. The value is computed, empty or on later lines,
// as in `host: {{ .Values.host }}`, `host: ""` and `config: |`.
var noLiteralPattern = regexp.MustCompile(`\{\{|:\s*(""|''|null|~|[|>]-?)?\s*(#.*)?$`)

// lowerErrorsFromDefaults turns the errors of an uninstalled chart into warnings if other values could resolve them.
func (f *Fleet) lowerErrorsFromDefaults(entry *lint.Entry) {
	if entry.Failure != nil {
		return
	}

	for i := range entry.Findings {
		found := &entry.Findings[i]
		if found.Severity != finding.Error {
			continue
		}

		// The check of the chart itself already allows for missing values. The checks of its output do not.
		isAboutObject := found.Code == finding.ObjectInvalid || found.Object != finding.Object{}
		isAboutOutput := isAboutObject || entry.Parent != nil
		if !isAboutOutput || f.isAtFixedLiteral(entry, *found) {
			continue
		}

		reason := finding.Because("this follows from the default values of chart " + entry.Document.ChartFolder)
		found.Fault = found.Lower(reason)
		found.Fault = f.asRootChartGap(found.Fault, entry.Document.ChartFolder)
	}
}

// isAtFixedLiteral reports whether a finding points at text that no environment is expected to override,
// such as a misspelled field in a template.
func (f *Fleet) isAtFixedLiteral(entry *lint.Entry, found lint.Finding) bool {
	file, _ := f.snapshot.Inside(found.File)
	chartFolder := entry.Document.ChartFolder

	if found.NeedsMoreValues() || found.Code == finding.RenderFailed || file == path.Join(chartFolder, "Chart.yaml") {
		return false
	}

	// A default is likely to be overridden if it names a missing object, or if the chart has environments.
	if file == path.Join(chartFolder, "values.yaml") {
		if found.Code == finding.ReferenceMissing || hasEnvironmentFiles(f.snapshot.Files, chartFolder) {
			return false
		}
	}

	line, ok := f.sourceLine(found)
	if !ok {
		return false
	}
	if !lint.IsAtOrBelow(file, chartFolder) {
		return true
	}

	// In a values file, a key that violates the schema is a literal even if its value is on later lines.
	isKeyInValuesFile := !strings.Contains(file, "templates/") && strings.HasSuffix(line, ":")
	if found.Code == finding.SchemaViolation && isKeyInValuesFile {
		return true
	}

	return !isAboutWholeRelease(entry, found) && !noLiteralPattern.MatchString(line)
}

// isAboutWholeRelease reports whether a finding names no particular field of its resource.
func isAboutWholeRelease(entry *lint.Entry, found lint.Finding) bool {
	field := found.OriginalFault().Field
	if field == "" {
		return true
	}

	return entry.Release != nil && field == entry.Release.GitOps.Fields.Spec
}

// skipUndeployedDefaults rewrites findings to "not checked" if they only follow from defaults that are evidently
// not deployed. It runs after lowerErrorsFromDefaults.
//
// Each finding stays with its entry, so that comparisons and ignore rules still match it. Reports merge them.
func (f *Fleet) skipUndeployedDefaults(entry *lint.Entry) {
	const reason = "no known release installs the chart"

	for i := range entry.Findings {
		found := &entry.Findings[i]
		if !f.isCausedByUnsetValue(entry, *found) || !expectsValues(f.snapshot.Files, entry.Document.ChartFolder) {
			continue
		}

		found.Fault = f.asRootChartGap(found.WithoutReason().WithoutFixes(), entry.Document.ChartFolder)
		found.Code = finding.RenderSkipped
		found.Message = "not checked, because " + reason + " and it fails with its default values: " + found.Message
		found.Lowered = reason
	}
}

// isCausedByUnsetValue reports whether a lowered finding is about a value that the chart leaves to its user,
// rather than about a value that is written in the chart.
func (f *Fleet) isCausedByUnsetValue(entry *lint.Entry, found lint.Finding) bool {
	fieldCodes := []finding.Code{finding.ReferenceMissing, finding.FieldInvalid, finding.ObjectInvalid}
	isFieldProblem := slices.Contains(fieldCodes, found.Code) && found.Unchecked == lint.RootValuesUnknown
	isRenderFailure := found.Code == finding.RenderFailed && found.Severity == finding.Warning && !found.OfTemplate
	if !isFieldProblem && !isRenderFailure {
		return false
	}

	file, _ := f.snapshot.Inside(found.File)
	chartFolder := entry.Document.ChartFolder
	isInChartCode := file == path.Join(chartFolder, "Chart.yaml") ||
		lint.IsAtOrBelow(file, path.Join(chartFolder, "templates"))
	hasMissingValues := entry.Release != nil && len(entry.Release.Missing) > 0
	if isRenderFailure && isInChartCode && hasMissingValues {
		return true
	}

	line, ok := f.sourceLine(found)
	return ok && lint.IsAtOrBelow(file, chartFolder) && noLiteralPattern.MatchString(line)
}

// expectsValues reports whether a chart is evidently not deployed with its defaults alone.
// It then has a file such as values-prod.yaml, or a values.yaml in which every value is empty.
func expectsValues(files fs.FS, chartFolder string) bool {
	if hasEnvironmentFiles(files, chartFolder) {
		return true
	}

	text, _ := fs.ReadFile(files, path.Join(chartFolder, "values.yaml")) // The file is optional.
	if len(text) == 0 {
		return false
	}

	defaults, _ := values.DecodeFile(text) // The check of the release reports a syntax error.
	isSet := func(_ values.Path, value any) bool { return values.IsScalar(value) && value != nil && value != "" }
	return !values.Any(defaults, nil, isSet)
}

// sourceLine returns the trimmed line that a finding points at, or false if there is no such line.
func (f *Fleet) sourceLine(found lint.Finding) (string, bool) {
	file, _ := f.snapshot.Inside(found.File)
	text, _ := fs.ReadFile(f.snapshot.Files, file) // An unreadable file counts as empty.
	lines := strings.Split(string(text), "\n")

	number := found.Position.Line
	if number < 1 || number > len(lines) {
		return "", false
	}

	return strings.TrimSpace(lines[number-1]), true
}
