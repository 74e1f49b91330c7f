package compare

import (
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// Step is a state between the two revisions: one resource has the spec of one revision, and reads
// the files of the other.
type Step struct {
	// Applier is the resource in the base, and spec is it or its counterpart.
	Applier, Spec *Node
	// PinnedInputs are the ConfigMaps and Secrets that have the revision of the spec.
	PinnedInputs []*Node
	// Certainty names the conditions that would keep the cluster from passing through the step.
	Certainty Certainty

	// EarlyInput and Late are inputs of the applier, of which only the first has its change. They are
	// nil unless several owners bring those.
	EarlyInput, LateInput *Node
	opposite              *Step

	// Comparison leads from the applier in the base to the step. It has nodes of its own, which before finds by their path.
	Comparison *Comparison
	before     map[string]*Node
	// checked says that the change has the findings of all checks.
	checked bool
}

// build builds and renders the step. The checks of its clusters only matter once it destroys something.
func (s *Step) build(ctx context.Context, withChecks bool) error {
	files := s.Spec.Side.Other
	before, err := s.Applier.reapplied(ctx, s.Applier.Side, nil, withChecks)
	if err != nil {
		return err
	}

	after, err := s.Spec.reapplied(ctx, files, s.PinnedInputs, withChecks)
	if err != nil {
		return err
	}

	all := map[string]bool{}
	for _, d := range slices.Concat(before.Snapshot.Documents, after.Snapshot.Documents) {
		all[d.Cluster] = true
	}

	if s.Comparison, err = check(ctx, before, after, all); err != nil {
		return err
	}

	s.Comparison.HideExisting()
	s.before = make(map[string]*Node, len(s.Comparison.Base.Nodes))
	s.checked = withChecks
	for _, n := range s.Comparison.Base.Nodes {
		s.before[n.pathBelow(s.Applier.ID)] = n
	}

	return nil
}

// reapplied returns a revision that has only the resource and what it applies from the files of a side.
func (n *Node) reapplied(ctx context.Context, files *Side, held []*Node, withChecks bool) (Revision, error) {
	documents := make([]*repo.Document, len(held))
	for i, h := range held {
		documents[i] = h.Entry.Document
	}

	snapshot, err := files.Snapshot.Reapply(ctx, n.asResource(), documents)
	if err != nil {
		return Revision{}, fmt.Errorf("build the step of %s: %w", n, err)
	}

	options := files.Options
	if len(n.Releases) > 0 {
		options.Checkers = n.Side.Options.Checkers // Each revision may have its own archives of charts.
	}

	options.Roots = nil
	options.Progress = nil
	if !withChecks {
		options.Checks = nil
		options.Policies = nil
	}
	if snapshot, err = files.Assembler.FollowRendered(ctx, snapshot, options); err != nil {
		return Revision{}, fmt.Errorf("build the step of %s: %w", n, err)
	}

	return Revision{
		Snapshot:  snapshot,
		Options:   options,
		Assembler: files.Assembler,
		CRDs:      files.CRDs,
		scopes:    files.scopes,
	}.opened(), nil
}

// asResource returns an applier as its build knew it, which has its cluster and the positions of its fields.
func (n *Node) asResource() build.Resource {
	out := build.Resource{Cluster: n.Cluster()}
	for _, child := range n.Children() {
		by := child.Entry.Document.AppliedBy()
		if by != nil && child.Release == nil && deploy.KindIn(by.Object) == n.Kind {
			out = *by
			if n.Kind == flux.KindKustomization {
				out.Cluster = child.Cluster()
			} else {
				out.Cluster = n.Cluster()
			}
			break
		}
	}

	out.Object = n.Object
	return out
}

// pathBelow names an object by the owners between it and a resource.
func (n *Node) pathBelow(top object.ID) string {
	var path []string
	for at := n; at != nil && at.ID != top; at = at.Owner {
		path = append(path, at.ID.Group, at.ID.String())
	}
	return fmt.Sprintf("%q", path)
}

// Find returns an object of the base as a part of the step's change. It is nil if its state in the step is not known.
func (s *Step) Find(n *Node) *Node {
	if s == nil {
		return nil
	}
	if found := s.before[n.pathBelow(s.Applier.ID)]; found != nil && found.IsKnownInBothRevisions() {
		return found
	}
	return nil
}

// UpdatedNode returns an object of the base with the content that the step gives it, or nil.
func (s *Step) UpdatedNode(n *Node) *Node {
	found := s.Find(n)
	if found == nil || found.InOtherRevision == nil {
		return nil
	}
	updated := *n
	updated.Unstructured = found.InOtherRevision.Unstructured
	return &updated
}

// drops reports whether the step no longer has an object of the base.
func (s *Step) drops(n *Node) bool {
	found := s.Find(n)
	return found != nil && found.InOtherRevision == nil
}

// has reports whether the step applies an object.
func (s *Step) has(id object.ID) bool { return s != nil && len(s.Comparison.Head.NodesByID[id]) > 0 }

// RunChecks runs the checks of the step's clusters, unless that is done, and reports whether it worked.
func (s *Step) RunChecks(ctx context.Context) bool { return s.checked || s.build(ctx, true) == nil }

// Reversed returns the step of the other order, in which spec and files have the opposite
// revisions. It is nil if it cannot be built.
func (s *Step) Reversed(ctx context.Context) *Step {
	other := &Step{Applier: s.Applier, Spec: s.Spec.InOtherRevision}
	for _, source := range s.PinnedInputs {
		if source.InOtherRevision != nil {
			other.PinnedInputs = append(other.PinnedInputs, source.InOtherRevision)
		}
	}
	if s.EarlyInput != nil {
		other = s.opposite
	}
	if other == nil || other.build(ctx, false) != nil {
		return nil
	}
	return other
}

// BreaksBuild reports whether the build of the step's applier fails, although that of the base works.
func (s *Step) BreaksBuild() bool {
	before := s.Comparison.Base
	after := s.Comparison.Head
	if len(before.Nodes) < 2 || len(after.Nodes) != 1 {
		return false
	}

	// The controller may well reach a repository that is not available here, such as this one under its former URL.
	unavailable := func(f lint.Finding) bool {
		return f.Unchecked == remote.Cause && after.hasFilesIn(s.Spec.sourcePath())
	}
	return slices.ContainsFunc(after.Entries, func(e *lint.Entry) bool {
		notBuilt := e.Document.Problem != nil || slices.ContainsFunc(e.Findings, func(f lint.Finding) bool {
			return f.Code == finding.NotBuilt
		})
		return e.HasError() || (notBuilt && !slices.ContainsFunc(e.Findings, unavailable))
	})
}
