package gitlabchart

import (
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/budget"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// templateToken matches a string literal, field, variable or function name in a Go template action. A token keeps its
// quotes, dot or dollar sign, so that "now", .now and $now are not mistaken for the function now.
var templateToken = regexp.MustCompile("\"[^\"]*\"|`[^`]*`|[.$]?\\w+")

// checkJobNameSuffix warns about a suffix for Job names that differs in every render, such as
//
//	nameSuffixOverride: '{{ dateInZone "2006-01-02-15-04-05" (now) "UTC" }}'
//
// That works with Helm, which renders once per upgrade. The operator renders many times, and would rerun the Jobs.
func checkJobNameSuffix(r *review) []finding.Fault {
	const suffixPath = "global.job.nameSuffixOverride"
	suffix, _ := r.Settings.Value(suffixPath).(string)
	if !r.Operator || !callsVolatileFunction(suffix) {
		return nil
	}

	const message = "depends on the time or on chance, so the Jobs get new names without a change and run again"
	fault := r.warn(warning{
		code:    finding.RenderUnstable,
		id:      message,
		origin:  r.originOf(suffixPath),
		message: message,
		remedy:  "remove it, and the chart renames its Jobs whenever the version or a value changes",
	})
	return []finding.Fault{fault}
}

// callsVolatileFunction reports whether a template calls a function whose result differs between calls, such as now
// or randInt. Only the text between "{{" and "}}" is searched.
func callsVolatileFunction(template string) bool {
	for _, afterOpening := range strings.Split(template, "{{")[1:] {
		action, _, _ := strings.Cut(afterOpening, "}}")
		tokens := templateToken.FindAllString(action, -1)
		if slices.ContainsFunc(tokens, budget.IsVolatile) {
			return true
		}
	}
	return false
}
