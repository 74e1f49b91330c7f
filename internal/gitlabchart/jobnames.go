package gitlabchart

import (
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/budget"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// templateWord matches a quoted text, a field, a variable or a function.
var templateWord = regexp.MustCompile("\"[^\"]*\"|`[^`]*`|[.$]?\\w+")

// jobSuffixFaults warns of a suffix from the clock. Helm renders once for each upgrade, and the operator many times.
func jobSuffixFaults(r *review) []finding.Fault {
	const path = "global.job.nameSuffixOverride"
	suffix, _ := r.Settings.Value(path).(string)
	if !r.Operator || !callsVolatileFunction(suffix) {
		return nil
	}
	const problem = "depends on the time or on chance, so the Jobs get new names without a change and run again"
	return []finding.Fault{r.warn(finding.RenderUnstable, problem, r.originOf(path), problem,
		"remove it, and the chart renames its Jobs whenever the version or a value changes")}
}

func callsVolatileFunction(template string) bool {
	for _, rest := range strings.Split(template, "{{")[1:] {
		action, _, _ := strings.Cut(rest, "}}")
		if slices.ContainsFunc(templateWord.FindAllString(action, -1), budget.IsVolatile) {
			return true
		}
	}
	return false
}
