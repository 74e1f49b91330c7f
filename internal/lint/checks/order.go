package checks

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// order reports what can only arrive after the object that needs it. A running cluster may have it already, so each is a warning.
func order(_ context.Context, c *lint.Cluster) error {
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
			r.by.Report(s.problem(r))
		}
	}
	return nil
}

func (s *startup) problem(r *requirement) objectcheck.Problem {
	waiter, provider, own := r.blocks.owner, r.providers[0], s.stepOf(r.by)
	p := objectcheck.Problem{
		Severity: finding.Warning, Code: finding.AppliedTooLate, Path: r.path,
		Note: "this works only while that exists already, and fails on a new cluster", Remedy: "apply it separately and earlier",
	}
	steps, how := s.owners[waiter], ""
	switch {
	case r.mutual:
		how = fmt.Sprintf("%s applies that, and needs something of %s first", provider.owner, waiter)
	case provider.owner == waiter && r.blocks == steps.start:
		how = waiter.String() + " applies that itself, and cannot start without it"
	case provider.owner == waiter && own != nil && own.owner == waiter && provider.stage != nil:
		how, p.Remedy = withinOwner(r, own, provider), steps.plan.Remedy
	case r.blocks == steps.ready:
		how = fmt.Sprintf("%s applies that only after %s is ready, which waits for this", provider.owner, waiter)
	case provider.owner.Below(waiter):
		how = fmt.Sprintf("that comes from %s, which %s does not apply until this works", provider.owner, waiter)
	default:
		how = fmt.Sprintf("that comes from %s, which waits for %s", provider.owner, waiter)
	}
	if r.binds {
		p.Note, p.Remedy = "this works only while the claim is bound already, and fails on a new cluster", "apply the claim together with its pod"
		p.Rule = fmt.Sprintf("leaves %s pending until a pod mounts it, but %s", r.what, how)
	} else {
		p.Rule = fmt.Sprintf("needs %s, but %s", r.what, how)
	}
	return p
}

// withinOwner explains why one owner applies two of its objects in the wrong order.
func withinOwner(r *requirement, own, provider *step) string {
	switch {
	case r.path[0] == "kind" && r.blocks != own && len(r.blocks.stage.Objects) == 0:
		return own.owner.String() + " resolves the kinds of " + r.blocks.stage.Name + " before it applies that"
	case own.stage.Name == provider.stage.Name:
		return "each is " + own.stage.Name + ", and this one comes first by its name"
	}
	return fmt.Sprintf("that is applied with %s, and this before it with %s", provider.stage.Name, own.stage.Name)
}
