package admit

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// check is what the check of one object found, part by part, since a stored object is compared with each of them alone.
type check struct {
	// defined are the faults of its definition, ruled those of the rules of its kind, planned those of its facts and
	// values, shown those of its rendered chart, and judged what the policies say.
	defined, ruled, planned, shown, judged []finding.Fault
	// object is the one that is checked, and stored what is stored of it, nil for a new one.
	object, stored *unstructured.Unstructured
	// plan is the one it was judged on.
	plan plan.Plan
	// renders says that its chart is to be rendered.
	renders bool
	// reconciling says that the GitLabSecrets is applied next, so that the API server's own answer reaches the status.
	reconciling bool
	// reviewer makes the check; nil until there is a plan.
	reviewer *Reviewer
}

// check checks one object in front of what is stored, short of rendering its chart.
func (r *Reviewer) check(ctx context.Context, req Request, u, stored *unstructured.Unstructured) (check, error) {
	defined, err := r.define(ctx, u, stored)
	if err != nil {
		return check{}, err
	}
	c := check{defined: defined, object: withStatusOf(stored, u), stored: stored}
	if req.Strict {
		c.defined = append(c.defined, r.Definitions.Unknown(u)...)
	}
	resource, whole, err := read(c.object)
	if err != nil || resource == nil {
		return c, err
	}
	c.renders = whole && !req.NoRender
	var before plan.Object
	if stored != nil {
		old, _, err := read(stored)
		if err != nil {
			return check{}, err
		}
		if old != nil { // A stored object of another group is ignored.
			before = old.Object()
		}
	}
	if before, err = r.recoverVersion(ctx, &c, resource.Object(), before); err != nil {
		return check{}, err
	}
	in, err := plan.Gather(ctx, r.Facts, resource, r.Settings)
	if err != nil {
		return check{}, fmt.Errorf("gather what the check needs: %w", err)
	}
	return c, r.evaluate(ctx, &c, in, before)
}

// withStatusOf returns an object with the status that is stored: that of the object in a review can be forged.
func withStatusOf(stored, u *unstructured.Unstructured) *unstructured.Unstructured {
	if stored == nil {
		return u
	}
	content := maps.Clone(u.Object)
	content["status"] = stored.Object["status"]
	return &unstructured.Unstructured{Object: content}
}

// define returns the faults of an object against its definition. The error says that ctx ended before they were all found.
func (r *Reviewer) define(ctx context.Context, u, stored *unstructured.Unstructured) ([]finding.Fault, error) {
	faults := r.Definitions.Check(ctx, u, stored)
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("check against the CRD: %w", err)
	}
	return faults, nil
}

// evaluate adds what the rules and the plan say.
func (r *Reviewer) evaluate(ctx context.Context, c *check, in plan.Inputs, stored plan.Object) error {
	var err error
	if c.plan, err = plan.Compose(ctx, r.Tools, in, plan.Options{}); err != nil {
		return fmt.Errorf("check %s: %w", in.Resource.Release(), err)
	}
	c.reviewer = r
	c.ruled, c.planned = append(c.ruled, in.Rules(stored)...), c.plan.Faults
	return nil
}

// render renders the chart, unless its values are refused already: what its templates say of those is the same in other
// words.
func (c *check) render(ctx context.Context, tools chartcheck.Tools) {
	if !c.renders || finding.StopsRender(c.planned) {
		return
	}
	c.shown = c.plan.Render(ctx, tools)
	if !c.reconciling {
		c.shown = append(c.shown, c.plan.CheckDeclaredSecrets(ctx, tools, func(u *unstructured.Unstructured) []finding.Fault {
			return append(c.reviewer.Definitions.Check(ctx, u, nil), c.reviewer.Definitions.Unknown(u)...)
		})...)
	}
	if !slices.ContainsFunc(c.defined, func(f finding.Fault) bool { return f.Severity == finding.Error && f.Value == finding.Absent }) {
		return
	}
	finding.Soften(c.shown, "; this may change once the missing fields are there", func(f finding.Fault) bool { return f.Code == finding.RenderFailed })
}

// judge asks the policies. They are about the values as well, so that they are asked whether the chart was rendered or not.
func (c *check) judge(ctx context.Context, tools chartcheck.Tools) {
	c.judged = c.plan.CheckPolicies(ctx, tools, c.object, c.stored)
}

// review puts the parts together.
func (c *check) review() Review {
	said := finding.Verdict{Faults: slices.Concat(c.defined, c.ruled)}
	said.Add(withoutRepeats(said, slices.Concat(c.planned, c.shown, c.judged))...)
	return Review{Verdict: said, Plan: c.plan}
}

// withoutRepeats returns the faults of a plan that say something new. Where the definition or a rule already refuses a structured
// field, what the chart has to say about the value derived from it is the same mistake in other words: at that field,
// below it, or above it, where a value is derived from several fields or the field was left out as unreadable.
func withoutRepeats(said finding.Verdict, faults []finding.Fault) []finding.Fault {
	refused, above := map[string]bool{}, map[string]bool{}
	for _, f := range said.Errors() {
		refused[f.Field] = f.Field != ""
		for field := range parents(f.Field) {
			above[field] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(faults), func(f finding.Fault) bool {
		if f.Field == "" || (f.Code != finding.SchemaViolation && f.Code != finding.FieldInvalid && f.Code != finding.RenderFailed) {
			return false
		}
		for field := range parents(f.Field) {
			if refused[field] {
				return true
			}
		}
		return f.Code == finding.SchemaViolation && above[f.Field]
	})
}

// parents returns a field and those it lies in: spec.networking.gateway, spec.networking, spec.
func parents(field string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for end := len(field); end > 0 && yield(field[:end]); {
			end = strings.LastIndexAny(field[:end], ".[")
		}
	}
}
