// Package admit is the check all three doors make: definition, rules, version, values, schema and render, every fault
// collected, in one verdict.
//
// Pure but for the facts and the renderer it is given. The webhook answers with the verdict, the offline
// command prints it, and the reconciler makes the same check before it acts, so that a webhook that was away changes
// nothing about what runs.
package admit

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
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
	// Strict adds faults for structured fields the definition does not have. The API server answers those itself
	// before it asks a webhook; an offline check has to.
	Strict bool
}

// Review is a verdict and the plan it was made on.
type Review struct {
	Verdict finding.Verdict
	Plan    plan.Plan

	// invalid says that the definition refuses the object, and unrenderable that its values or its templates do.
	invalid, unrenderable bool
}

// Review checks one object against everything that can be known. The error says that the check could not be made.
func (r *Reviewer) Review(ctx context.Context, req Request) (Review, error) {
	sizes := tooLarge(req.New, req.Old)
	if finding.Refused(sizes) {
		return Review{Verdict: finding.Verdict{Faults: sizes}}, nil
	}
	review, err := r.reviewWithRatchet(ctx, req)
	review.Verdict.Add(sizes...)
	review.Verdict.Add(definition.Recreation(req.New.GetAnnotations())...)
	return review.listed(), err
}

// reviewWithRatchet makes the check and lets the faults pass that the stored object has as well. Those of the definition have been
// let pass already, exactly where the API server does it, which refuses every other one in its own words.
func (r *Reviewer) reviewWithRatchet(ctx context.Context, req Request) (Review, error) {
	next, err := r.check(ctx, req, req.New, req.Old)
	if err != nil {
		return Review{}, err
	}
	stored := sync.OnceValues(func() (check, error) { return r.check(ctx, req, req.Old, nil) })
	rendered := sync.OnceValues(func() (check, error) {
		old, err := stored()
		if err == nil {
			old.planned = nil // What is wrong with the stored values keeps nothing from being said of their templates.
			old.render(ctx, r.Tools)
		}
		return old, err
	})
	if req.Old != nil && finding.Refused(slices.Concat(next.ruled, next.planned)) {
		// Where the stored object cannot be checked in time nothing is known of its age, and the refusal stands.
		if old, err := stored(); err == nil {
			next.ruled, next.planned = finding.Ratchet(old.ruled, next.ruled), finding.Ratchet(old.planned, next.planned)
		}
	}
	next.renders = next.renders && (req.SkipRender == nil || !req.SkipRender(next.plan))
	next.render(ctx, r.Tools)
	if req.Old != nil && finding.Refused(next.shown) {
		if old, err := rendered(); err == nil {
			next.shown = finding.Ratchet(old.shown, next.shown)
		}
	}
	unrenderable := finding.Refused(slices.Concat(next.planned, next.shown))
	next.judge(ctx, r.Tools)
	if req.Old != nil && finding.Refused(next.judged) {
		if old, err := rendered(); err == nil {
			old.judge(ctx, r.Tools)
			next.judged = finding.Ratchet(old.judged, next.judged)
		}
	}
	r.checkHazards(ctx, &next, rendered)
	r.checkBindings(ctx, &next, rendered)
	r.checkRollback(ctx, &next)
	if err := r.checkHandOver(ctx, &next); err != nil {
		return Review{}, err
	}
	next.checkPath(ctx, r.Tools, rendered)
	if req.Old != nil {
		known, _, _ := unstructured.NestedString(req.Old.Object, "status", "skippedObjectsDigest")
		next.shown = plan.WithoutKnownSkipped(next.shown, known)
	}
	review := next.review()
	review.invalid, review.unrenderable = finding.Refused(next.defined), unrenderable
	return review, nil
}

// Plan checks a stored object on facts that were gathered already, for the reconciler.
func (r *Reviewer) Plan(ctx context.Context, in plan.Inputs) (Review, error) {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(in.Resource.Object())
	if err != nil {
		return Review{}, fmt.Errorf("read %s: %w", in.Resource.Release(), err)
	}
	u := &unstructured.Unstructured{Object: content}
	u.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(kinds.Of(in.Resource.Object())))
	defined, err := r.define(ctx, u, nil)
	if err != nil {
		return Review{}, err
	}
	c := check{defined: defined, renders: true, reconciling: true, object: u}
	if err := r.evaluate(ctx, &c, in, nil); err != nil {
		return Review{}, err
	}
	c.render(ctx, r.Tools)
	c.judge(ctx, r.Tools)
	r.checkRollback(ctx, &c)
	if err := r.checkHandOver(ctx, &c); err != nil {
		return Review{}, err
	}
	c.checkRoutes(ctx, r.Tools)
	return c.review().listed(), nil
}

// listed puts a verdict into the form every door prints.
func (r Review) listed() Review {
	r.Verdict = capped(r.Verdict.Sorted())
	return r
}

// capped cuts a list of faults, and each message, at its limit and says how many more there are.
func capped(v finding.Verdict) finding.Verdict {
	faults := slices.Clone(v.Faults[:min(len(v.Faults), MaxFaults)])
	for i, f := range faults {
		faults[i].Field = clip(f.Field)
		if text := f.Text(); len(text) > maxText {
			faults[i].Message, faults[i].Remedy = clip(text), ""
		}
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
	return finding.Verdict{Faults: append(faults, finding.Fault{Severity: severity, Code: finding.TooManyFaults, Message: message})}
}

// clip shortens a text to maxText bytes.
func clip(text string) string {
	if len(text) <= maxText {
		return text
	}
	return strings.ToValidUTF8(text[:maxText], "") + "..."
}

// Handles reports whether the check knows a kind.
func (r *Reviewer) Handles(gvk schema.GroupVersionKind) bool { return r.Definitions.Knows(gvk) }

// Verdict checks an object in front of what is stored, for the webhooks.
func (r *Reviewer) Verdict(ctx context.Context, next, stored *unstructured.Unstructured) (finding.Verdict, error) {
	review, err := r.Review(ctx, Request{New: next, Old: stored})
	return review.Verdict, err
}
