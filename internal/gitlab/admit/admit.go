// Package admit checks a resource of the GitLab kinds: definition, rules, version, values, schema, render and the change from what
// runs, with every fault collected in one verdict. The webhook, the reconcilers and the command all run the table in checks.go.
//
// It is pure but for the facts, the baseline and the renderer it is given.
package admit

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
)

// MaxFaults is how many faults one verdict lists; the rest is counted.
const MaxFaults = 100

// maxCounted is up to where the faults that are not listed are counted: no check looks for all of them in an object that
// has thousands.
const maxCounted = 1000

// maxText is how many bytes a field and a message may have. Some repeat what a person wrote.
const maxText = 8 << 10

// Reviewer makes the check. It is safe for concurrent use.
type Reviewer struct {
	// Definitions are the resource definitions, as the API server has them.
	Definitions *definition.Set
	// Tools are the schema checker and the renderer.
	Tools chartcheck.Tools
	// Facts answers what the check asks about the world.
	Facts plan.Facts
	// Settings are the operator's own.
	Settings derive.Settings
	// Files keeps what earlier reviews have read from rendered files. It may be nil.
	Files *binding.Recent
}

// Request is one object to check.
type Request struct {
	// New is the object as the person wants it.
	New *unstructured.Unstructured
	// Old is the object as it is stored; nil for a new one.
	Old *unstructured.Unstructured
	// NoRender leaves the templates out of the check.
	NoRender bool
	// SkipRender, if not nil, may do so once the values are merged.
	SkipRender func(plan.Plan) bool
	// RenderRefused renders the chart also where its values are refused, for its objects alone.
	RenderRefused bool
	// Strict adds faults for structured fields the definition does not have. The API server answers those itself
	// before it asks a webhook; an offline check has to.
	Strict bool
	// Inputs, if not nil, are a stored resource with facts that were gathered already. They take the place of New.
	Inputs *plan.Inputs
	// Baseline, if not nil, takes the place of Old. The status of the resource then says which version ran.
	Baseline Baseline

	// ofWebhook asks for the errors that are certain when the time ends, in place of no verdict.
	ofWebhook bool
	// staged leaves out what the same commit may change; see plan.GatherStaged.
	staged bool
	// files are shared with the requests that the checks of this one make.
	files *binding.Files
}

// Review is a verdict and the plan it was made on.
type Review struct {
	Verdict finding.Verdict
	Plan    plan.Plan
	// History is the version record of a GitLabCore.
	History plan.History
	// Accepted holds the findings that the resource's annotation accepts, as the checks reported them.
	Accepted []finding.Fault

	// acceptWarnings are the warnings of the verdict about that annotation.
	acceptWarnings []finding.Fault
	// errors are those of the verdict, by when they hold a running release.
	errors map[holding][]finding.Fault
	// emptyKeys are the empty keys that cause other findings.
	emptyKeys emptyKeys
	// unread is why a part of the check was not made.
	unread error
	// untraced says that an error may lack its cause, and so may not match the record of the same error.
	untraced bool
	// invalid says that the definition refuses the object.
	invalid bool
	// breaksOwnRule says that a rule refuses it whatever other objects hold.
	breaksOwnRule bool
}

// Review checks one object against everything that can be known. The error says that the check could not be made.
func (r *Reviewer) Review(ctx context.Context, req Request) (Review, error) {
	var written []finding.Fault
	if req.Inputs == nil {
		if written = tooLarge(req.New, req.Old); finding.Refused(written) {
			return Review{Verdict: finding.Verdict{Faults: written}}, nil
		}
		written = append(written, definition.Recreation(req.New.GetAnnotations())...)
	}
	files, done := r.Files.Borrow()
	defer done()
	req.files = files
	own := *r
	own.Tools.Unfinished = &atomic.Bool{}
	renderer := &interruptionWatcher{Renderer: r.Tools.Renderer}
	own.Tools.Renderer = renderer
	own.Tools.Untraced = &renderer.untraced
	s, err := own.subjectOf(req)
	if err != nil {
		return Review{}, err
	}
	review, err := s.run(ctx)
	if err == nil {
		review = s.applyAccepted(review)
		written = append(written, s.checkWithoutChart(ctx, review.Verdict)...)
	} else if req.ofWebhook && timedOut(ctx, err) {
		review, err = s.refusalSoFar(err)
	}
	unfinished := s.isUnfinished(ctx)
	if err == nil && !unfinished {
		review.emptyKeys = r.traceEmptyKeys(ctx, s, review)
		review.Verdict.Faults = review.emptyKeys.explain(review.Verdict.Faults)
	}
	review.Verdict.Add(written...)
	review = review.listed()
	review.Verdict.Unfinished = unfinished
	if interruption := renderer.interruption.Load(); interruption != nil && err == nil {
		return review.interruptedBy(*interruption, req)
	}
	return review, err
}

// listed puts a verdict into the form every door prints.
func (r Review) listed() Review {
	r.Verdict = capped(r.Verdict.Sorted())
	if len(r.Verdict.Faults) > 1 {
		// Errors and warnings are printed separately.
		r.Verdict.Faults = finding.CausesFirst(
			r.Verdict.Faults,
			func(f finding.Fault) (finding.Fault, finding.Severity) {
				return f, f.Severity
			},
		)
	}
	if r.Plan.Chart != nil && r.Plan.Chart.StandIn {
		for i := range r.Verdict.Faults {
			r.Verdict.Faults[i].StandIn = true
		}
	}
	return r
}

// capped cuts a list of faults, and each message, at its limit and says how many more there are.
func capped(v finding.Verdict) finding.Verdict {
	faults := slices.Clone(v.Faults[:min(len(v.Faults), MaxFaults)])
	for i, f := range faults {
		if text := f.Text(); len(text) > maxText {
			faults[i] = f.WithText(clip(text))
		}
		faults[i].Field = clip(f.Field)
	}
	rest := len(v.Faults) - len(faults)
	if rest == 0 {
		return finding.Verdict{Faults: faults}
	}
	severity := finding.Warning
	if faults[MaxFaults-1].Severity == finding.Error && v.Faults[MaxFaults].Severity == finding.Error {
		severity = finding.Error
	}
	message := fmt.Sprintf("%d more findings are not listed", rest)
	if rest > maxCounted {
		message = fmt.Sprintf("more than %d more findings are not listed", maxCounted)
	}
	return finding.Verdict{
		Faults: append(faults, finding.Fault{Severity: severity, Code: finding.TooManyFaults, Message: message}),
	}
}

// clip shortens a text to maxText bytes.
func clip(text string) string {
	return finding.Shorten(text, maxText, "...")
}

// Handles reports whether the check knows a kind.
func (r *Reviewer) Handles(gvk schema.GroupVersionKind) bool { return r.Definitions.Knows(gvk) }

// Verdict checks an object in front of what is stored, for the webhooks.
func (r *Reviewer) Verdict(ctx context.Context, next, stored *unstructured.Unstructured) (finding.Verdict, error) {
	review, err := r.Review(ctx, Request{New: next, Old: stored, ofWebhook: true})
	return withoutPostponements(review.Verdict), err
}
