//go:build bridge

package offline

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
)

// writeUpgrades prints the plans. As text, the faults of resources without one go to standard error.
func (c Planner) writeUpgrades(r *upgradeReport) error {
	if c.JSON {
		return report.WriteJSON(c.Stdout, struct {
			Plans   []upgradePlan `json:"plans"`
			Results []report.Line `json:"results"`
		}{append([]upgradePlan{}, r.plans...), report.Lines(c.Result.Entries...)})
	}
	report.WriteLines(c.Stderr, report.Lines(c.Result.Entries...), false)
	for _, version := range r.notCompared {
		c.Logf("warning: chart %s, which runs, was not found, so it is not known what the next one changes", version)
	}
	for i, p := range r.plans {
		if i > 0 {
			printf(c.Stdout, "\n")
		}
		c.writeUpgrade(p)
	}
	if r.standIn {
		c.Logf("note: these charts are stand-ins for demos and tests; check your own values with the published charts")
	}
	return nil
}

// writeUpgrade prints the answer first, then a line for each chart, then the details.
func (c Planner) writeUpgrade(p upgradePlan) {
	switch {
	case len(p.Hops) == 0:
		printf(c.Stdout, "# %s runs chart %s, nothing to upgrade\n", p.Resource, p.From)
		return
	case p.RefusedBy != "":
		printf(c.Stdout, "# %s, chart %s to %s: refused by chart %s\n", p.Resource, p.From, p.To, p.RefusedBy)
	default:
		printf(c.Stdout, "# %s, chart %s to %s: accepted by every chart\n", p.Resource, p.From, p.To)
	}
	table := tabwriter.NewWriter(c.Stdout, 0, 0, 2, ' ', 0)
	printf(table, "CHART\tGITLAB\tVALUES\tOBJECTS\n")
	for _, hop := range p.Hops {
		printf(table, "%s\t%s\t%s\t%s\n", hop.Chart, hop.GitLab, hop.verdict(), hop.difference())
	}
	_ = table.Flush() // standard output is checked at the end
	told := map[string]string{}
	for _, hop := range p.Hops {
		lines := hop.news(told)
		if len(lines)+len(hop.Objects) == 0 {
			continue
		}
		printf(c.Stdout, "\nchart %s\n", hop.Chart)
		report.WriteLines(c.Stdout, lines, false)
		for _, line := range grouped(hop.Objects) {
			printf(c.Stdout, "  %s\n", line)
		}
	}
}

// news returns the results as lines of text: what an earlier chart says as well is not repeated.
func (h plannedHop) news(told map[string]string) []report.Line {
	var out []report.Line
	for _, r := range h.Results {
		key := r.Severity + " " + string(r.Code) + " " + r.Field
		earlier, repeated := told[key]
		switch {
		case repeated && r.Severity == finding.Warning.String():
			continue
		case repeated && earlier != h.Chart:
			r = r.WithExplanation(finding.Explanation{Message: "as for chart " + earlier})
		default:
			told[key] = h.Chart
		}
		r.Resource = nil // The title names it.
		out = append(out, r)
	}
	return out
}

func (h plannedHop) verdict() string {
	count := map[string]int{}
	for _, r := range h.Results {
		count[r.Severity]++
	}
	var parts []string
	for _, severity := range []string{finding.Error.String(), finding.Warning.String()} {
		if n := count[severity]; n == 1 {
			parts = append(parts, "1 "+severity)
		} else if n > 1 {
			parts = append(parts, fmt.Sprintf("%d %ss", n, severity))
		}
	}
	if len(parts) == 0 {
		return "ok"
	}
	return strings.Join(parts, ", ")
}

func (h plannedHop) difference() string {
	if h.ComparedWith == "" {
		return "not compared"
	}
	count := map[string]int{}
	for _, o := range h.Objects {
		if matters(o) {
			count[o.Change]++
		}
	}
	return fmt.Sprintf("%d added, %d changed, %d removed", count[diff.Added], count[diff.Changed], count[diff.Removed]+count[diff.Kept])
}

// grouped returns a line for each kind of change, with all objects that it happens to.
func grouped(objects []diff.Change) []string {
	var order []diff.Change
	names, others := map[string]map[string][]string{}, 0
	for _, o := range objects {
		if !matters(o) {
			others++
			continue
		}
		key := o.Change + detail(o)
		if names[key] == nil {
			order, names[key] = append(order, o), map[string][]string{}
		}
		names[key][o.Kind] = append(names[key][o.Kind], o.Name)
	}
	lines := make([]string, 0, len(order)+1)
	for _, o := range order {
		var kinds []string
		for kind, all := range names[o.Change+detail(o)] {
			kinds = append(kinds, kind+" "+strings.Join(all, ", "))
		}
		slices.Sort(kinds)
		lines = append(lines, fmt.Sprintf("%-7s  %s%s", o.Change, strings.Join(kinds, "; "), detail(o)))
	}
	if others > 0 {
		lines = append(lines, fmt.Sprintf("changed in labels or annotations only: %d more", others))
	}
	return lines
}

// matters reports whether more changes than labels and annotations of the object itself.
func matters(o diff.Change) bool { return o.Change != diff.Changed || len(told(o)) > 0 }

// told returns the fields worth telling. Labels and annotations of pods restart them, which any other change of theirs does as well.
func told(o diff.Change) []string {
	if fields := slices.DeleteFunc(slices.Clone(o.Fields), diff.IsMetadata); len(fields) > 0 {
		return fields
	}
	return slices.DeleteFunc(slices.Clone(o.Fields), func(field string) bool { return strings.HasPrefix(field, "metadata.") })
}

// maxFields is how many changed fields a line names.
const maxFields = 3

// detail is what follows the names of the objects.
func detail(o diff.Change) string {
	if o.Change == diff.Kept {
		return ": no longer in the chart, stays in the cluster"
	}
	detail, fields := "", told(o)
	if len(fields) > 0 {
		detail = ": " + strings.Join(fields[:min(len(fields), maxFields)], ", ")
	}
	if more := len(fields) - maxFields; more > 0 {
		detail += fmt.Sprintf(" and %d more", more)
	}
	if o.ByAdministrator {
		detail += " (by an administrator, see render --rbac)"
	}
	return detail
}
