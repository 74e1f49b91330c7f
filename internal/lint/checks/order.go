package checks

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// order reports what can only arrive after the object that needs it. A running cluster may have it already, so each is a warning.
func order(ctx context.Context, c *lint.Cluster) error {
	if len(c.Owners.All) == 0 {
		return nil
	}
	s := newStartup(c)
	addRequirements(c, s)
	type subject struct {
		owner *lint.Owner
		what  string
	}
	reported := map[subject]bool{}
	for _, r := range s.deadlocks() {
		if key := (subject{r.blocks.owner, r.what}); !reported[key] {
			reported[key] = true
			reportAtCause(ctx, r.by, s.problem(r))
		}
	}
	return nil
}

// reportAtCause puts the finding of a rendered object at the value without which its template does not give that field.
func reportAtCause(ctx context.Context, o lint.Object, p objectcheck.Problem) {
	if !o.Rendered {
		o.Report(p)
		return
	}
	r := o.Entry.Release
	template := r.Rendered.Templates[object.RefOf(o.Unstructured)]
	persists := func(other render.Result) bool {
		return slices.ContainsFunc(other.WithHooks(), func(u *unstructured.Unstructured) bool {
			_, depth := values.Nearest(u.Object, p.Path)
			_, written := values.Nearest(o.Object, p.Path)
			return u.GetKind() == o.GetKind() && other.Templates[object.RefOf(u)] == template && depth == written
		})
	}
	f := r.Check.FaultOf(o.Unstructured, p, *r.Rendered)
	if cause := r.Check.Locate(ctx, r.Tools, []chartcheck.Symptom{{Object: o.Unstructured, Field: p.Path, Persists: persists}})[0]; cause != nil {
		f = f.At(r.Effective.Origin(cause))
	}
	o.Entry.AddRendered(f)
}

func (s *startup) problem(r *requirement) objectcheck.Problem {
	reason, remedy := s.explain(r)
	p := objectcheck.Problem{
		Severity: finding.Warning, Code: finding.AppliedTooLate, Path: r.path, Remedy: remedy,
		Rule: fmt.Sprintf("needs %s, which comes too late: %s", r.what, reason), Note: "a cluster that has it already works, but a new cluster fails",
	}
	if r.binds {
		p.Rule = fmt.Sprintf("leaves %s pending until its pod comes, which is too late: %s", r.what, reason)
		p.Note, p.Remedy = "a cluster in which the claim is bound works, but a new cluster fails", "apply the claim together with its pod"
	}
	return p
}

// explain says why the provider of a requirement comes after it, and what to do.
func (s *startup) explain(r *requirement) (reason, remedy string) {
	const earlier = "apply it separately and earlier"
	waiter, provider, own := r.blocks.owner, r.providers[0], s.stepOf(r.by)
	steps := s.owners[waiter]
	switch {
	case r.mutual:
		return fmt.Sprintf("it comes from %s, which in turn needs something of %s", provider.owner, waiter), earlier
	case provider.owner != waiter && provider.owner.Below(waiter) && r.blocks != steps.ready:
		return fmt.Sprintf("it comes from %s, which %s does not create until this object works", provider.owner, waiter), earlier
	case provider.owner != waiter:
		return fmt.Sprintf("it comes from %s, which waits for %s", provider.owner, waiter), earlier
	case r.blocks == steps.start || own == nil || provider.stage == nil:
		return waiter.String() + " applies it itself, and cannot start without it", earlier
	case r.blocks.stage != nil && len(r.blocks.stage.Objects) == 0:
		return waiter.String() + " looks up the kinds of its objects before it applies the CRD", "apply the CRD separately and earlier, or from a chart's crds folder"
	case own.stage.Name == provider.stage.Name:
		return fmt.Sprintf("both are applied %s, and this object comes first by its name", own.stage.Name), steps.plan.Remedy
	}
	return fmt.Sprintf("it is applied %s, and this object before it, %s", provider.stage.Name, own.stage.Name), steps.plan.Remedy
}
