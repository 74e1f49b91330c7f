package compare

import (
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// step is a state between the two revisions: one resource has the spec of one revision, and reads the files of the other.
type step struct {
	// applier is the resource in the base, and spec is it or its twin.
	applier, spec *node
	// held are the ConfigMaps and Secrets that have the revision of the spec.
	held []*node
	// unless names what may keep the cluster from passing through the step.
	unless string

	// change leads from the applier in the base to the step. It has nodes of its own, which before finds by their path.
	change *Comparison
	before map[string]*node
	// checked says that the change has the findings of all checks.
	checked bool
}

// build builds and renders the step. The checks of its clusters only matter once it destroys something.
func (s *step) build(ctx context.Context, withChecks bool) error {
	files := s.spec.side.other
	before, err := s.applier.reapplied(ctx, s.applier.side, nil, withChecks)
	if err != nil {
		return err
	}
	after, err := s.spec.reapplied(ctx, files, s.held, withChecks)
	if err != nil {
		return err
	}
	all := map[string]bool{}
	for _, d := range slices.Concat(before.Snapshot.Documents, after.Snapshot.Documents) {
		all[d.Cluster] = true
	}
	if s.change, err = check(ctx, before, after, all); err != nil {
		return err
	}
	s.change.dropExisting(ctx)
	s.before, s.checked = make(map[string]*node, len(s.change.base.nodes)), withChecks
	for _, n := range s.change.base.withSourced() {
		s.before[n.pathBelow(s.applier.id)] = n
	}
	return nil
}

// reapplied returns a revision that has only the resource and what it applies from the files of a side.
func (n *node) reapplied(ctx context.Context, files *side, held []*node, withChecks bool) (Revision, error) {
	documents := make([]*repo.Document, len(held))
	for i, h := range held {
		documents[i] = h.entry.Document
	}
	snapshot, err := files.Snapshot.Reapply(ctx, n.asResource(), documents)
	if err != nil {
		return Revision{}, fmt.Errorf("build the step of %s: %w", n, err)
	}
	options := files.Options
	if len(n.installs) > 0 {
		options.Checkers = n.side.Options.Checkers // Each revision may have its own archives of charts.
	}
	if options.Roots, options.Progress = nil, nil; !withChecks {
		options.Checks, options.Policies = nil, nil
	}
	return Revision{Snapshot: snapshot, Options: options, CRDs: files.CRDs}.opened(), nil
}

// asResource returns an applier as its build knew it, which has its cluster and the positions of its fields.
func (n *node) asResource() build.Resource {
	out := build.Resource{Cluster: n.cluster()}
	for _, child := range n.children() {
		if by := child.entry.Document.AppliedBy(); by != nil && child.release == nil && identify(by.Object).kind == n.id.kind {
			if out = *by; n.id.kind == kindKustomization {
				out.Cluster = child.cluster()
			} else {
				out.Cluster = n.cluster()
			}
			break
		}
	}
	out.Object = n.Object
	return out
}

// pathBelow names an object by the owners between it and a resource.
func (n *node) pathBelow(top identity) string {
	var path []identity
	for at := n; at != nil && at.id != top; at = at.owner {
		path = append(path, at.id)
	}
	return fmt.Sprintf("%q", path)
}

// find returns an object of the base as a part of the step's change. It is nil if its state in the step is not known.
func (s *step) find(n *node) *node {
	if s == nil {
		return nil
	}
	if found := s.before[n.pathBelow(s.applier.id)]; found != nil && found.known() {
		return found
	}
	return nil
}

// applied returns an object of the base with the content that the step gives it, or nil.
func (s *step) applied(n *node) *node {
	found := s.find(n)
	if found == nil || found.twin == nil {
		return nil
	}
	updated := *n
	updated.Unstructured = found.twin.Unstructured
	return &updated
}

// drops reports whether the step no longer has an object of the base.
func (s *step) drops(n *node) bool {
	found := s.find(n)
	return found != nil && found.twin == nil
}

// has reports whether the step applies an object.
func (s *step) has(id identity) bool { return s != nil && len(s.change.head.named[id]) > 0 }

// stepLoss is how a step destroys an object.
type stepLoss struct {
	step *step
	// trigger is the object of the base that the step prunes or replaces: the lost one, or one of its owners.
	trigger *node
	// effect is what the applier does, such as "prunes it".
	effect       string
	keep, unless string
}

// destroys returns nil if an object of the base survives the step.
func (s *step) destroys(ctx context.Context, n *node) *stepLoss {
	loss := s.uncheckedLoss(ctx, n)
	if loss == nil || !s.checked && s.build(ctx, true) != nil {
		return nil
	}
	for owner := range s.find(loss.trigger.owner).chain() {
		if owner.twin == nil {
			continue
		}
		if owner.twin.failsBeforePruning(ctx) {
			return nil
		}
		if namespace := n.side.undeclaredNamespace(owner.twin); namespace != "" && loss.unless == "" {
			loss.unless = fmt.Sprintf("that fails because the namespace %q does not exist", namespace)
		}
	}
	return loss
}

func (s *step) uncheckedLoss(ctx context.Context, n *node) *stepLoss {
	found := s.find(n)
	if found == nil {
		return nil
	}
	if d := deletionOf(found); d != nil {
		if d.byHand() {
			return nil // A manual prune does not happen in the moment between two syncs.
		}
		loss := &stepLoss{step: s, trigger: n, effect: "deletes it", keep: d.keep, unless: d.unless}
		for at := found; at != d.trigger; at = at.owner {
			loss.trigger = loss.trigger.owner
		}
		if d.reinstall != "" {
			loss.effect = "changes " + d.reinstall + " of " + loss.trigger.String() + ", which uninstalls the release"
		} else if loss.trigger != n {
			loss.effect = "deletes " + loss.trigger.String()
		}
		return loss
	}
	if field := forcedBy(ctx, found); field != "" && forcedBy(ctx, n) == "" {
		return &stepLoss{step: s, trigger: n, effect: "replaces it by force, because " + field + " is immutable"}
	}
	return nil
}

// forcedBy returns the immutable field for which an object of the base is deleted and created again.
func forcedBy(ctx context.Context, n *node) string {
	if n.twin == nil || !treat(n.twin.owner, n.twin).recreates {
		return ""
	}
	return refusedField(ctx, n)
}

func refusedField(ctx context.Context, n *node) string {
	t := treat(n.twin.owner, n.twin)
	for _, r := range hazard.Refusals(ctx, n.Unstructured, n.twin.Unstructured, t.serverSide) {
		if r.Unless == "" && !t.frozen {
			return r.Field
		}
	}
	return ""
}
