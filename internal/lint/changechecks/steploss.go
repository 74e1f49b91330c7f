package changechecks

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// lossInSteps returns the most certain way in which a step destroys an object of the base, or nil.
// End is its deletion by the difference between the two revisions, if there is one.
func lossInSteps(ctx context.Context, n *compare.Node, end *compare.Deletion) *stepLoss {
	var surest *stepLoss
	for owner := range n.Owner.SelfAndOwners() {
		for _, s := range owner.Steps {
			found := lossInStep(ctx, s, n)
			if found == nil && end == nil {
				found = lossOfKeepSetting(s, n)
			} else if found != nil && !found.confirmOutsideStep(end) {
				continue
			}
			if found == nil {
				continue
			}

			found.certainty = found.certainty.Merge(s.Certainty)
			if found.certainty.IsCertain() {
				return found
			}
			if surest == nil || found.certainty.Exceeds(surest.certainty) {
				surest = found
			}
		}
	}

	return surest
}

// confirmOutsideStep judges a loss by what lies outside its step: the resources further down have steps of
// their own, and another owner may come first.
func (l *stepLoss) confirmOutsideStep(end *compare.Deletion) bool {
	if end != nil && l.trigger.Owner != l.step.Applier {
		return false
	}
	h, moves := compare.HandoverOf(l.trigger)
	if moves {
		l.certainty.Race = cmp.Or(l.certainty.Race, h.RequiredOrder())
	}
	return !moves || !h.IsSafe()
}

// lossOfKeepSetting returns the loss of an object that is kept only by a setting which the step removes
// from it, or from one of its owners.
func lossOfKeepSetting(s *compare.Step, n *compare.Node) *stepLoss {
	if s.Spec != s.Applier || n.Owner != s.Applier {
		return nil
	}
	updated := s.UpdatedNode(n)
	if updated == nil {
		return nil
	}
	d := updated.Deletion()
	if d == nil || d.Manual {
		return nil
	}
	return &stepLoss{step: s, trigger: n, effect: "removes the setting that keeps it", certainty: d.Certainty}
}

// isMoreCertainThan reports whether the loss is to be reported in place of an uncertain deletion, which may be nil.
func (l *stepLoss) isMoreCertainThan(end *compare.Deletion) bool {
	return end == nil || l.certainty.Exceeds(end.Certainty)
}

func (l *stepLoss) finding(ctx context.Context, c *compare.Comparison, k keepAdvisor, n *compare.Node) Finding {
	s := l.step
	at, what := specEditOfStep(ctx, c, s)
	order := safeOrder(ctx, s, n, what)
	kept := n
	// A removed applier may stay in the cluster, so its workloads go on as the step leaves them.
	if inStep := s.Find(n); order == "" && s.Applier.InOtherRevision == nil && inStep != nil {
		k.workloads = continuedWorkloads(s.Comparison)
		kept = inStep
	}

	purpose := ""
	step := finding.Step{Do: order}
	if order == "" {
		purpose = toKeep
		step = deployFirstStep("a commit that turns the force setting off")
		if l.keep.Exists() {
			step = keepStep("first deploy", l.keep)
		}
	}

	fix := k.completeFix(kept, cmp.Or(l.keep, n.KeepSetting()), purpose, step)
	certainty := l.certainty.Merge(compare.CertainUnless(dataRetainedCondition(n), unknownInputCondition(s.Comparison, s.Find(l.trigger), nil)))
	return objectFinding(n, at, dataLossFault(n, describeStep(s, what)+", and "+l.effect).WithFix(fix), certainty)
}

func describeStep(s *compare.Step, what string) string {
	name := s.Applier.String()
	switch {
	case s.EarlyInput != nil:
		return name + " is reconciled with the change to " + inputName(
			s,
			s.EarlyInput,
		) + " and without that to " + inputName(
			s,
			s.LateInput,
		)
	case s.Applier.Kind == flux.KindHelmRelease && s.Spec == s.Applier:
		return name + " is upgraded to the new chart with its old values"
	case s.Applier.Kind == flux.KindHelmRelease:
		return name + " is upgraded with its new values before the new chart arrives"
	case s.Applier.InOtherRevision == nil:
		return name + " applies this commit before it is removed"
	case s.Applier.IsNeverUpdated():
		return name + " is never updated, so it applies this commit with its old spec"
	}

	return name + " applies this commit before it gets the change to " + what
}

func inputName(s *compare.Step, input *compare.Node) string {
	if input == s.Applier.InOtherRevision {
		return "its spec"
	}
	return input.String()
}

// safeOrder says which part of the change to commit first. It is empty if the other order destroys the object too.
func safeOrder(ctx context.Context, s *compare.Step, n *compare.Node, what string) string {
	switch {
	case s.Applier.InOtherRevision == nil && isDeletedWithOwner(n, s.Applier):
		return ""
	case s.Applier.InOtherRevision == nil:
		return "remove " + s.Applier.String() + " in a commit of its own, and change its files in a later one"
	case s.Applier.IsNeverUpdated():
		return ""
	}
	if other := s.Reversed(ctx); other == nil || lossInStep(ctx, other, n) != nil {
		return ""
	}
	return splitCommitAdvice(s, what)
}

// splitCommitAdvice says how to split the change so that the cluster does not pass through the step.
func splitCommitAdvice(s *compare.Step, what string) string {
	switch {
	case s.EarlyInput != nil:
		return "commit the change to " + s.LateInput.String() + " first, and the rest once that is applied"
	case s.Applier.Kind != flux.KindHelmRelease:
		return "commit the change to " + what + " first, and the rest once that is applied"
	case s.Spec == s.Applier:
		return "commit the new values first, and the chart once they are applied"
	}
	return "commit the chart first, and the new values once it is deployed"
}

// specEditOfStep returns the edit that the applier of a step gets too early or too late, and names what it changes.
func specEditOfStep(ctx context.Context, c *compare.Comparison, s *compare.Step) (at compare.Edit, what string) {
	if s.EarlyInput != nil {
		if s.EarlyInput.InOtherRevision == nil {
			return s.EarlyInput.WholeObjectEdit(), s.EarlyInput.String()
		}
		return firstEdit(ctx, c, s.EarlyInput)
	}

	changed := s.Applier
	if changed.InOtherRevision == nil {
		return c.CausingEdits(ctx, &compare.Change{Before: changed}, nil)[0], ""
	}

	i := slices.IndexFunc(s.PinnedInputs, func(source *compare.Node) bool { return !source.IsUnchanged() })
	if i >= 0 && !changed.SpecChanged() {
		changed = s.PinnedInputs[i]
		if !changed.Side.IsBase {
			changed = cmp.Or(changed.InOtherRevision, s.Applier)
		}
		if changed.InOtherRevision == nil {
			return changed.WholeObjectEdit(), changed.String()
		}
		at, _ = firstEdit(ctx, c, changed.InOtherRevision)
		return at, changed.String()
	}

	return firstEdit(ctx, c, changed.InOtherRevision)
}

// firstEdit returns the edit of the first changed field of a resource of the new revision, and the
// names of all such fields.
func firstEdit(ctx context.Context, c *compare.Comparison, n *compare.Node) (at compare.Edit, names string) {
	ch := compare.ChangeOf(n)
	fields := compare.FilterOrAll(ch.Fields, func(f diff.Field) bool { return diff.IsWithin(f.Name, "spec") })
	if len(fields) == 0 {
		return n.WholeObjectEdit(), "its spec"
	}

	var all []string
	for _, f := range fields {
		if name := strings.Join(f.Path[:min(len(f.Path), fieldDepth(f))], "."); !slices.Contains(all, name) {
			all = append(all, name)
		}
	}

	switch {
	case !n.Implied:
		at = c.CausingEdits(ctx, ch, &fields[0])[0]
	case n.OwnedBy(argocd.KindApplicationSet) && n.Owner.InOtherRevision != nil && n.Owner.SpecChanged():
		at, _ = firstEdit(ctx, c, n.Owner)
	default:
		at = compare.EditAt(n.Entry.Document.Position("spec"), false)
	}

	return at, joinNames(all)
}

// fieldDepth is how many keys name a setting of a resource. Further ones are values, which may be secret or many.
func fieldDepth(f diff.Field) int {
	if len(f.Path) > 1 && slices.Contains([]string{"source", "destination", "syncPolicy", "postBuild"}, f.Path[1]) {
		return 3
	}
	return 2
}

// stepLoss is how a step destroys an object.
type stepLoss struct {
	step *compare.Step
	// trigger is the object of the base that the step prunes or replaces: the lost one, or one of its owners.
	trigger *compare.Node
	// effect is what the applier does, such as "prunes it".
	effect    string
	certainty compare.Certainty
	keep      compare.KeepSetting
}

// lossInStep returns nil if an object of the base survives the step.
func lossInStep(ctx context.Context, s *compare.Step, n *compare.Node) *stepLoss {
	loss := uncheckedLoss(ctx, s, n)
	if loss == nil || !s.RunChecks(ctx) {
		return nil
	}

	for owner := range s.Find(loss.trigger.Owner).SelfAndOwners() {
		if owner.InOtherRevision == nil {
			continue
		}
		if failsBeforePruning(ctx, owner.InOtherRevision) {
			return nil
		}
		namespace := undeclaredNamespace(n.Side, owner.InOtherRevision)
		if namespace != "" && !loss.certainty.DependsOnCluster() {
			loss.certainty.Unless = fmt.Sprintf("that fails because the namespace %q does not exist", namespace)
		}
	}

	return loss
}

func uncheckedLoss(ctx context.Context, s *compare.Step, n *compare.Node) *stepLoss {
	found := s.Find(n)
	if found == nil {
		return nil
	}
	if d := found.Deletion(); d != nil {
		if d.Manual {
			return nil // A manual prune does not happen in the moment between two syncs.
		}
		loss := &stepLoss{step: s, trigger: n, effect: "deletes it", keep: d.Keep, certainty: d.Certainty}
		for at := found; at != d.Trigger; at = at.Owner {
			loss.trigger = loss.trigger.Owner
		}
		if d.ReinstallField != "" {
			loss.effect = "changes " + d.ReinstallField + " of " + loss.trigger.String() + ", which uninstalls the release"
		} else if loss.trigger != n {
			loss.effect = "deletes " + loss.trigger.String()
		}
		return loss
	}
	if field := forceRecreatedField(ctx, found); field != "" && forceRecreatedField(ctx, n) == "" {
		return &stepLoss{step: s, trigger: n, effect: "replaces it by force, because " + field + " cannot be changed"}
	}

	return nil
}

// forceRecreatedField returns the immutable field for which an object of the base is deleted and created again.
func forceRecreatedField(ctx context.Context, n *compare.Node) string {
	if n.InOtherRevision == nil || !n.InOtherRevision.ApplyRule().RecreatesRefused {
		return ""
	}
	return refusedField(ctx, n)
}

func refusedField(ctx context.Context, n *compare.Node) string {
	apply := n.InOtherRevision.ApplyRule()
	for _, r := range hazard.Refusals(ctx, n.Unstructured, n.InOtherRevision.Unstructured, apply.KeepsDefaults()) {
		if r.Unless == "" && !apply.CreateOnly {
			return r.Field
		}
	}
	return ""
}
