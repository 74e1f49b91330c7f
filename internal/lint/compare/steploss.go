package compare

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
)

// lossInSteps returns the most certain way in which a step destroys an object of the base, or nil. End is its deletion by the
// difference between the two revisions, if there is one.
func lossInSteps(ctx context.Context, n *node, end *deletion) *stepLoss {
	var found *stepLoss
	for owner := range n.owner.chain() {
		for _, s := range owner.steps {
			loss := s.destroys(ctx, n)
			if loss == nil && end == nil {
				loss = s.unprotects(n)
			} else if loss != nil && !loss.stands(end) {
				continue
			}
			if loss == nil {
				continue
			}
			if loss.unless = cmp.Or(loss.unless, s.unless); found == nil || found.unless != "" && loss.unless == "" {
				found = loss
			}
		}
	}
	return found
}

// stands judges a loss by what lies outside its step: the resources further down have steps of their own, and another owner may come first.
func (l *stepLoss) stands(end *deletion) bool {
	if end != nil && l.trigger.owner != l.step.applier {
		return false
	}
	h, moves := handoverOf(l.trigger)
	if moves {
		l.unless = cmp.Or(l.unless, h.condition())
	}
	return !moves || !h.safe()
}

// unprotects returns the loss of an object that is kept only by a setting which the step removes from it, or from one of its owners.
func (s *step) unprotects(n *node) *stepLoss {
	if s.spec != s.applier || n.owner != s.applier {
		return nil
	}
	updated := s.applied(n)
	if updated == nil {
		return nil
	}
	d := deletionOf(updated)
	if d == nil || d.byHand() {
		return nil
	}
	return &stepLoss{step: s, trigger: n, effect: "removes the setting that keeps it", unless: d.unless}
}

func (c *Comparison) reportStepLoss(ctx context.Context, n *node, loss *stepLoss) {
	s := loss.step
	at, what := c.changeOfSpec(ctx, s)
	f := finding.Fault{
		Code:    finding.DataLoss,
		Message: n.String() + " is deleted with " + hazard.Data(n.Unstructured) + ": " + s.describe(what) + ", and " + loss.effect,
		Remedy:  s.safeOrder(ctx, n, what),
	}
	if f.Remedy == "" {
		f.Remedy = "to keep it, first deploy " + cmp.Or(loss.keep, "a commit that turns the force setting off")
	}
	c.reportHazard(n, at, f, cmp.Or(loss.unless, retained(n), s.change.doubt(s.find(loss.trigger), nil)))
}

func (s *step) describe(what string) string {
	name := s.applier.String()
	switch {
	case s.applier.id.kind == kindHelmRelease && s.spec == s.applier:
		return name + " is upgraded to the new chart with its old values"
	case s.applier.id.kind == kindHelmRelease && s.applier.chartArrivesAlone():
		return name + " is upgraded with its new values before the new chart arrives"
	case s.applier.id.kind == kindHelmRelease:
		return name + " is upgraded with its new spec and the old content of spec.valuesFrom"
	case s.applier.twin == nil:
		return name + " applies this commit before it is removed"
	case s.applier.neverUpdated():
		return name + " is never updated, so it applies this commit with its old spec"
	}
	return name + " applies this commit before it gets the change to " + what
}

// safeOrder says which part of the change to commit first. It is empty if the other order destroys the object too.
func (s *step) safeOrder(ctx context.Context, n *node, what string) string {
	switch {
	case s.applier.twin == nil:
		return "remove " + s.applier.String() + " in a commit of its own, and change its files in a later one"
	case s.applier.neverUpdated():
		return ""
	}
	other := &step{applier: s.applier, spec: s.spec.twin}
	for _, source := range s.held {
		if source.twin != nil {
			other.held = append(other.held, source.twin)
		}
	}
	if other.build(ctx, false) != nil || other.destroys(ctx, n) != nil {
		return ""
	}
	return s.otherOrder(what)
}

// otherOrder says how to split the change so that the cluster does not pass through the step.
func (s *step) otherOrder(what string) string {
	switch {
	case s.applier.id.kind != kindHelmRelease:
		return "commit the change to " + what + " first, and the rest once that is applied"
	case s.spec == s.applier:
		return "commit the new values first, and the chart once they are applied"
	case s.applier.chartArrivesAlone():
		return "commit the chart first, and the new values once it is deployed"
	}
	return "commit the content of spec.valuesFrom first, and the spec once that is applied"
}

// changeOfSpec returns the edit that the applier of a step gets too early or too late, and names what it changes.
func (c *Comparison) changeOfSpec(ctx context.Context, s *step) (at edit, what string) {
	changed := s.applier
	if changed.twin == nil {
		return c.causes(ctx, &change{before: changed}, nil)[0], ""
	}
	if i := slices.IndexFunc(s.held, func(source *node) bool { return !source.unchanged() }); i >= 0 && !changed.specChanged() {
		if changed = s.held[i]; !changed.side.isBase {
			changed = cmp.Or(changed.twin, s.applier)
		}
		if changed.twin == nil {
			return changed.whole(), changed.String()
		}
		at, _ = c.firstEdit(ctx, changed.twin)
		return at, changed.String()
	}
	return c.firstEdit(ctx, changed.twin)
}

// firstEdit returns the edit of the first changed field of a resource of the new revision, and the names of all such fields.
func (c *Comparison) firstEdit(ctx context.Context, n *node) (at edit, names string) {
	ch := changeOf(n)
	fields := prefer(ch.fields, func(f diff.Field) bool { return diff.Within(f.Name, "spec") })
	if len(fields) == 0 {
		return n.whole(), "its spec"
	}
	var all []string
	for _, f := range fields {
		all = appendNew(all, strings.Join(f.Path[:min(len(f.Path), fieldDepth(f))], "."))
	}
	switch {
	case !n.implied:
		at = c.causes(ctx, ch, &fields[0])[0]
	case n.ownedBy(kindApplicationSet) && n.owner.twin != nil && n.owner.specChanged():
		at, _ = c.firstEdit(ctx, n.owner)
	default:
		at = editAt(n.entry.Document.Position("spec"), false)
	}
	return at, listed(all)
}

// fieldDepth is how many keys name a setting of a resource. Further ones are values, which may be secret or many.
func fieldDepth(f diff.Field) int {
	if len(f.Path) > 1 && slices.Contains([]string{"source", "destination", "syncPolicy", "postBuild"}, f.Path[1]) {
		return 3
	}
	return 2
}
