//go:build bridge

package offline

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
)

// What the Operator does with a unit: a key, or keys that belong together.
const (
	actionKeep     = "keep"
	actionGenerate = "generate"
	actionDerive   = "derive"
	actionReport   = "report"
)

// secretsReport collects the plans of a run, and the faults of its files.
type secretsReport struct {
	plans   []secretsPlan
	summary secretsSummary
}

// secretsPlan is the plan for one GitLabSecrets as --output json prints it. Fields may be added, never changed.
type secretsPlan struct {
	File     string         `json:"file"`
	Line     int            `json:"line"`
	Resource *lint.Resource `json:"resource"`
	// Recorded says that the status in the file lists units that were ready.
	Recorded bool            `json:"recorded"`
	Secrets  []plannedSecret `json:"secrets"`
}

type plannedSecret struct {
	Name   string `json:"name"`
	Type   string `json:"type"`
	Exists bool   `json:"exists"`
	// ExistingType is the type that the Secret keeps if it differs.
	ExistingType string        `json:"existingType,omitempty"`
	Ready        bool          `json:"ready"`
	Units        []plannedUnit `json:"units"`
}

type plannedUnit struct {
	Name        string `json:"name"`
	DataBearing bool   `json:"dataBearing"`
	Action      string `json:"action"`
	// Keys are those the Operator would write.
	Keys    []string `json:"keys,omitempty"`
	Reason  string   `json:"reason,omitempty"`
	Message string   `json:"message,omitempty"`
}

// secretsSummary counts units by action.
type secretsSummary struct {
	Kept      int `json:"kept"`
	Generated int `json:"generated"`
	Derived   int `json:"derived"`
	Reported  int `json:"reported"`
}

func (r *secretsReport) add(p secretsPlan) {
	r.plans = append(r.plans, p)
	for _, s := range p.Secrets {
		for _, u := range s.Units {
			switch u.Action {
			case actionKeep:
				r.summary.Kept++
			case actionGenerate:
				r.summary.Generated++
			case actionDerive:
				r.summary.Derived++
			case actionReport:
				r.summary.Reported++
			}
		}
	}
}

// writePlans prints the plans. As text, faults go to standard error.
func (c Planner) writePlans(r *secretsReport) error {
	if c.JSON {
		return report.WriteJSON(c.Stdout, struct {
			Plans   []secretsPlan  `json:"plans"`
			Results []report.Line  `json:"results"`
			Summary secretsSummary `json:"summary"`
		}{append([]secretsPlan{}, r.plans...), report.Lines(c.Result.Entries...), r.summary})
	}
	report.WriteLines(c.Stderr, report.Lines(c.Result.Entries...), false)
	for _, p := range r.plans {
		c.writePlan(p)
	}
	if len(r.plans) > 0 {
		printf(c.Stdout, "%d kept, %d generated, %d derived, %d reported\n", r.summary.Kept, r.summary.Generated, r.summary.Derived, r.summary.Reported)
	}
	return nil
}

func (c Planner) writePlan(p secretsPlan) {
	status := ""
	if !p.Recorded {
		status = ", without a status: every missing key counts as new"
	}
	printf(c.Stdout, "# %s%s\n", p.Resource, status)
	for _, s := range p.Secrets {
		printf(c.Stdout, "Secret %s (%s) %s\n", s.Name, s.Type, s.state())
		previous := ""
		for _, u := range s.Units {
			printf(c.Stdout, "  %-8s  %s\n", u.Action, u.text(previous))
			previous = u.Message
		}
	}
}

func (s plannedSecret) state() string {
	reported := slices.ContainsFunc(s.Units, func(u plannedUnit) bool { return u.Action == actionReport })
	switch {
	case !s.Exists && reported:
		return "is missing and is not created"
	case !s.Exists:
		return "is missing and is created"
	case s.ExistingType != "":
		return "exists and keeps its type " + s.ExistingType
	}
	return "exists"
}

// text describes the unit. A message that is the same as the previous one is not repeated.
func (u plannedUnit) text(previous string) string {
	switch {
	case u.Action == actionDerive:
		return u.Name + ", writes " + strings.Join(u.Keys, ", ")
	case u.Action != actionReport:
		return u.Name
	case u.Message == previous:
		return u.Name + ": as above [" + u.Reason + "]"
	}
	return u.Name + ": " + u.Message + " [" + u.Reason + "]"
}
