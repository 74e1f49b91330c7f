package chartcheck

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// problem is one thing that keeps a release from being rendered or applied.
type problem struct {
	severity finding.Severity
	code     finding.Code
	// text is the reason; template is the one that said it, or that rendered the object.
	text, template string
	// fixes is empty where only the chart's own text can say what to do.
	fixes []finding.Fix
	// cause says why a render did not finish.
	cause string
	// noMapAt is that of render.Error.
	noMapAt string
	// field is where it lies when no value is found: the spec as a whole, or the version.
	field string
	// traceable says that a written value may be behind it.
	traceable bool
	// unparsable says that none can be.
	unparsable bool
	// paths are values that the template reads where it failed, and named those that the chart's own words name.
	paths, named []values.Path
	// said is what the chart itself says.
	said string
	// shows reports whether another render of the chart has the problem as well, or is no witness.
	shows func(render.Result, error) bool
	// failure is the error of a template that broke. It is nil for a chart that refuses values in its own words.
	failure *render.Error
}

// fault is the problem at a field.
func (x problem) fault(r Release, at values.Origin) finding.Fault {
	source := fmt.Sprintf("chart %s %s", r.Chart.Ref.Name, r.Chart.Ref.Version)
	if x.template != "" {
		source += ", " + x.template
	}

	label := "Source"
	if x.said != "" {
		label = "Rejected by"
	}

	f := Fault(x.severity, x.code, "", x.text).WithDetail(label, source).At(at)
	f.Value = finding.Digest(x.text + " (" + source + ")") // Two templates can fail with the same text.
	f.OfTemplate, f.Template = x.unparsable, x.template
	return f.WithNote(x.cause).WithFix(x.fixes...)
}

// problems returns what is wrong with a render.
func (r Release) problems(tools Tools, err error) []problem {
	if err == nil {
		return nil
	}
	e, ok := errors.AsType[*render.Error](err)
	if !ok {
		return []problem{{
			severity: finding.Warning, code: finding.RenderSkipped, field: r.Fields.Spec,
			text: "not rendered, so the templates are not checked", cause: err.Error(),
		}}
	}
	one := problem{
		severity: finding.Error, code: CodeOf(e), template: e.Template, field: r.Fields.Spec, text: e.Text, noMapAt: e.NoMapAt,
		paths: e.Paths, unparsable: e.Unparsable,
	}
	switch e.Kind {
	case render.Failed:
		return r.refusals(tools, one)
	case render.Canceled, render.Internal:
		one.severity, one.text = finding.Warning, "not rendered completely, so the templates are not checked"
		one.cause = e.Text
	case render.Limit:
		one.text = "render limit exceeded: " + e.Text
		one.fixes = []finding.Fix{{Do: "reduce the value that multiplies the output"}, {Do: "split the release"}}
	case render.Chart:
		one.field = r.Fields.Chart
		one.fixes = []finding.Fix{{Do: "use another chart or version"}, {Do: "correct this one"}}
	case render.Template, render.Values, render.Input:
		one.traceable = e.Kind != render.Input
		one.failure = e
		one.shows = func(_ render.Result, err error) bool { return err != nil && !getsFurther(err, e) }
	}
	return []problem{one}
}

// persists reports whether another render has failed for the same reason.
func (x problem) persists(err error) bool {
	if x.failure == nil {
		return repeats(err, x.said)
	}
	other, ok := errors.AsType[*render.Error](err)
	return ok && other.Kind == x.failure.Kind && other.Template == x.failure.Template && withoutPlace(other.Text) == withoutPlace(x.failure.Text)
}

// getsFurther reports whether a failed render has got past the place of an earlier failure. Any other failure proves nothing.
// Values are merged first, then all templates run, and then their outputs are read in the order of their names.
func getsFurther(err error, first *render.Error) bool {
	other, ok := errors.AsType[*render.Error](err)
	switch {
	case !ok || !chartSpoke(err):
		return false
	case first.Kind == render.Values:
		return other.Kind != render.Values || other.Text != first.Text
	case isInOutput(first):
		return isInOutput(other) && other.Template > first.Template
	}
	return isInOutput(other)
}

// isInOutput reports whether the templates ran, and one of them wrote invalid YAML.
func isInOutput(e *render.Error) bool {
	return e.Kind == render.Template && placeInOutput.MatchString(e.Text)
}

// placeInOutput is where a fault of YAML stands in what a template renders.
var placeInOutput = regexp.MustCompile(`^(?:document \d+ of \d+: )?invalid YAML: (?:line \d+: )?`)

// withoutPlace returns what stays of a reason when an unrelated value adds or removes lines before the fault.
func withoutPlace(text string) string { return placeInOutput.ReplaceAllString(text, "") }

// CodeOf is the code of a failed render.
func CodeOf(e *render.Error) finding.Code {
	switch e.Kind {
	case render.Limit:
		return finding.RenderLimit
	case render.Canceled, render.Internal:
		return finding.RenderSkipped
	case render.Chart:
		return finding.ChartFault
	case render.Failed, render.Template, render.Values, render.Input:
	}
	return finding.RenderFailed
}

// refusals are the findings of a chart that refuses its values in its own words.
func (r Release) refusals(tools Tools, whole problem) []problem {
	all := findings(whole.text)
	out := make([]problem, 0, len(all))
	for _, text := range all {
		one := whole
		one.text, one.said, one.traceable = text, text, true
		one.named = r.namedIn(tools, text, whole.template)
		if len(one.named) == 0 {
			one.named = slices.DeleteFunc(slices.Clone(whole.paths), func(path values.Path) bool { return !tools.Schemas.Knows(r.Chart, path) })
		}
		if r.FixesFor != nil {
			one.fixes = r.FixesFor(dottedNames(text))
		}
		one.shows = func(_ render.Result, err error) bool {
			other, ok := errors.AsType[*render.Error](err)
			if !ok || other.Kind != render.Failed {
				return err != nil
			}
			// What a chart refuses only now is missing because it was taken away.
			said := findings(other.Text)
			return slices.Contains(said, text) || slices.ContainsFunc(said, func(s string) bool { return !slices.Contains(all, s) })
		}
		out = append(out, one)
	}
	return out
}

// findings takes the text of a chart apart that lists several, each below a heading of its own:
//
//	CONFIGURATION CHECKS:
//
//	toolbox:
//	    what is wrong
//
// The title is dropped, so that each begins with its reason.
func findings(text string) []string {
	lines := strings.Split(text, "\n")
	for len(lines) > 1 && (lines[0] == "" || (strings.HasSuffix(lines[0], ":") && strings.ToUpper(lines[0]) == lines[0])) {
		lines = lines[1:]
	}
	var out []string
	for i, line := range lines {
		heads := line != "" && !indented(line) && i+1 < len(lines) && indented(lines[i+1])
		switch {
		case heads && strings.HasSuffix(line, ":"):
			out = append(out, line)
		case heads || len(out) == 0:
			out = append(out, line+"\n")
		case strings.HasSuffix(out[len(out)-1], ":"):
			out[len(out)-1] += " " + strings.TrimSpace(line) + "\n"
		default:
			out[len(out)-1] += line + "\n"
		}
	}
	for i := range out {
		out[i] = strings.TrimSpace(out[i])
	}
	return out
}

func indented(line string) bool { return strings.HasPrefix(line, " ") || strings.HasPrefix(line, "\t") }

// namedIn returns the values that a text names, from the root on or as the chart of the template calls them.
func (r Release) namedIn(tools Tools, text, template string) []values.Path {
	var out []values.Path
	for _, found := range dottedNames(text) {
		path := values.Path(strings.Split(found, "."))
		heading, _, _ := strings.Cut(text, ":")
		for _, full := range []values.Path{path, render.InSubchart(template, path), append(values.Path{heading}, path...)} {
			if tools.Schemas.Knows(r.Chart, full) {
				out = append(out, full)
				break
			}
		}
	}
	return out
}

var dottedName = regexp.MustCompile(`(?:\B\.|\b[A-Za-z][\w-]*\.)[A-Za-z][\w-]*(?:\.[A-Za-z][\w-]*)*`)

// dottedNames returns the words of a text that look like paths of values, such as "global.psql.host".
func dottedNames(text string) []string {
	names := dottedName.FindAllString(withoutAddresses(text), -1)
	for i, name := range names {
		names[i] = strings.TrimPrefix(strings.TrimPrefix(name, "."), "Values.")
	}
	return names
}
