package plan

import (
	"cmp"
	"slices"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// The actions of a resource that the operator would not bring into effect, beside those of package lifecycle.
const (
	// Hold is a retention policy that waits for acceptance.
	Hold lifecycle.Action = "hold"
	// Blocked is refused by admission, would not become Ready, or has no certain result.
	Blocked lifecycle.Action = "blocked"
	// Skipped is suspended or belongs to another Harbor.
	Skipped lifecycle.Action = "skipped"
	// Failed could not be planned.
	Failed lifecycle.Action = "failed"
)

// Plan is the output of portcullis plan harbor.
type Plan struct {
	URL     string  `json:"url" mask:"-"`
	Entries []Entry `json:"resources"`
	// Summary counts the entries by action.
	Summary map[lifecycle.Action]int `json:"summary"`
	// NotPruned are the namespaces with existing resources that the paths do not have, and whose
	// deletion was not planned.
	NotPruned []string `json:"namespacesNotPruned,omitempty"`
	// Notes say what was assumed.
	Notes []string `json:"notes,omitempty"`
}

// Entry is what happens for one resource.
type Entry struct {
	Kind      string           `json:"kind" mask:"-"`
	Namespace string           `json:"namespace,omitempty"`
	Name      string           `json:"name"`
	Action    lifecycle.Action `json:"action"`
	// Fields would change. NotCompared depend on what only the cluster has.
	Fields      []string `json:"fields,omitempty"`
	NotCompared []string `json:"notCompared,omitempty"`
	// Changes have the old and new values of the fields, or the values of a new object. Secret ones are masked.
	Changes []lifecycle.Change `json:"changes,omitempty"`
	// Assumed says that the resource is taken to manage its object already.
	Assumed bool `json:"assumed,omitempty"`
	// Successor names the resource that gets the object.
	Successor string `json:"successor,omitempty"`
	// Reason and Message are those of the condition Ready, or of the finding that refuses the resource.
	Reason   string   `json:"reason,omitempty" mask:"-"`
	Message  string   `json:"message,omitempty"`
	Warnings []string `json:"warnings,omitempty"`
	// Forecast is what the next run of a retention policy would delete. ForecastFailed says that
	// the artifacts could not be read.
	Forecast       *v1alpha1.RetentionForecast `json:"forecast,omitempty"`
	ForecastFailed bool                        `json:"forecastFailed,omitempty"`

	// edited says that the cluster has the resource with another spec.
	edited bool
	// deletionBlocked says that the cluster has deleted the resource already, and that the operator cannot finish that.
	deletionBlocked bool
}

func (e *Entry) describe(planned lifecycle.Planned) {
	e.Action = planned.Action
	e.Fields = planned.Fields
	e.NotCompared = planned.NotCompared
	e.Assumed = planned.Assumed
	e.Successor = planned.Successor
	e.Warnings = slices.Concat(e.Warnings, planned.Warnings)
	e.Forecast = planned.Forecast
	e.ForecastFailed = planned.ForecastFailed
	e.Changes = slices.SortedFunc(slices.Values(planned.Changes), func(a, b lifecycle.Change) int {
		return cmp.Compare(a.Field, b.Field)
	})
	switch o := planned.Outcome.(type) {
	case outcome.Continue:
		return
	case outcome.Fail:
		e.Action, e.Reason, e.Message = Failed, string(o.Reason), o.Err.Error()
		return
	case outcome.Wait:
		e.Reason = string(o.Reason)
		e.Message = o.Message
	case outcome.Refuse:
		e.Reason = string(o.Reason)
		e.Message = o.Message
	}

	switch e.Reason {
	case v1alpha1.ReasonRetentionHeld:
		e.Action = Hold
	case v1alpha1.ReasonSuspended:
		e.Action = Skipped
	case v1alpha1.ReasonHarborUnavailable, v1alpha1.ReasonUnauthorized, v1alpha1.ReasonForbidden:
		e.Action = Failed
	default:
		e.Action = Blocked
		e.NotCompared = nil
	}
}

func (e *Entry) title() string {
	if e.Namespace == "" {
		return e.Kind + " " + e.Name
	}
	return e.Kind + " " + e.Namespace + "/" + e.Name
}

// Incomplete reports whether Harbor kept a resource or a forecast from being planned.
func (p *Plan) Incomplete() bool {
	return slices.ContainsFunc(p.Entries, func(e Entry) bool { return e.Action == Failed || e.ForecastFailed })
}

// HasChanges reports whether the operator would write to Harbor, or begin or cease to manage an
// object. An edited resource with a field that was not compared counts.
func (p *Plan) HasChanges() bool {
	return slices.ContainsFunc(p.Entries, func(e Entry) bool {
		return (e.Action != lifecycle.Unchanged && e.Action != Skipped) || (e.edited && len(e.NotCompared) > 0)
	})
}
