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

// Step is an intermediate state between the base and the head revision, in which one resource has the spec of one
// revision and reads the files of the other.
//
// An object can be in both revisions and still be deleted in a step. For example, a commit moves a PVC from the folder
// base to prod, and changes the path of its Kustomization to match. The Kustomization can read that commit before it
// gets its new path. It then finds no PVC in base, and prunes the PVC.
type Step struct {
	// Applier is the resource in the base revision, such as the Kustomization.
	Applier *Node
	// Spec is the revision of that resource whose spec is in effect: Applier itself, or its node in the head.
	Spec *Node
	// PinnedInputs are the ConfigMaps and Secrets that are taken from the revision of Spec, instead of from the files.
	PinnedInputs []*Node
	// Certainty names the conditions that would keep the cluster from passing through the step.
	Certainty Certainty

	// EarlyInput is an input of the Applier that already has its change. It is nil unless several owners apply the
	// changed inputs.
	EarlyInput *Node
	// LateInput is an input that does not have its change yet. It is set together with EarlyInput.
	LateInput *Node
	// opposite is the step in which the early and late inputs are swapped, or nil. It is built on demand.
	opposite *Step

	// Comparison leads from the Applier in the base to this step. It has nodes of its own.
	Comparison *Comparison
	// baseNodes has the base nodes of that Comparison by their pathBelow the Applier.
	baseNodes map[string]*Node
	// checked is true if the Comparison has the findings of all checks.
	checked bool
}

// checkMode says whether the build of a step also runs the cluster checks and policies. They matter only once the step
// is known to destroy something.
type checkMode int

const (
	withoutChecks checkMode = iota
	withChecks
)

// build builds and renders the Applier in the base and in the step, and compares the two.
func (s *Step) build(ctx context.Context, mode checkMode) error {
	before, err := s.Applier.reapply(ctx, s.Applier.Side, nil, mode)
	if err != nil {
		return err
	}

	after, err := s.Spec.reapply(ctx, s.Spec.Side.Other, s.PinnedInputs, mode)
	if err != nil {
		return err
	}

	clusters := map[string]bool{}
	for _, document := range slices.Concat(before.Snapshot.Documents, after.Snapshot.Documents) {
		clusters[document.Cluster] = true
	}

	s.Comparison, err = compareClusters(ctx, before, after, clusters)
	if err != nil {
		return err
	}

	s.Comparison.HideExisting()
	s.checked = mode == withChecks

	s.baseNodes = make(map[string]*Node, len(s.Comparison.Base.Nodes))
	for _, n := range s.Comparison.Base.Nodes {
		s.baseNodes[n.pathBelow(s.Applier.ID)] = n
	}

	return nil
}

// reapply returns a revision that has only the resource and the objects that it applies from the files of a side.
// The pinned ConfigMaps and Secrets replace those of the files.
func (n *Node) reapply(ctx context.Context, files *Side, pinned []*Node, mode checkMode) (Revision, error) {
	pinnedDocuments := make([]*repo.Document, len(pinned))
	for i, input := range pinned {
		pinnedDocuments[i] = input.Entry.Document
	}

	snapshot, err := files.Snapshot.Reapply(ctx, n.asBuildResource(), pinnedDocuments)
	if err != nil {
		return Revision{}, fmt.Errorf("build the step of %s: %w", n, err)
	}

	options := files.Options
	options.Roots = nil
	options.Progress = nil
	if len(n.Releases) > 0 {
		options.Checkers = n.Side.Options.Checkers // Each revision may have its own chart archives.
	}
	if mode == withoutChecks {
		options.Checks = nil
		options.Policies = nil
	}

	snapshot, err = files.Assembler.FollowRendered(ctx, snapshot, options)
	if err != nil {
		return Revision{}, fmt.Errorf("build the step of %s: %w", n, err)
	}

	revision := Revision{
		Snapshot:  snapshot,
		Options:   options,
		Assembler: files.Assembler,
		CRDs:      files.CRDs,
		scopes:    files.scopes,
	}

	return revision.open(), nil
}

// asBuildResource converts an owner into the input of a build. It prefers the form that one of its objects remembers
// from the first build, because that has the positions of the owner's fields.
func (n *Node) asBuildResource() build.Resource {
	for _, child := range n.Children() {
		applier := child.Entry.Document.AppliedBy()
		if applier == nil || child.Release != nil || deploy.KindIn(applier.Object) != n.Kind {
			continue
		}

		resource := *applier
		resource.Object = n.Object
		if n.Kind == flux.KindKustomization {
			resource.Cluster = child.Cluster() // The first Kustomization of a cluster may be defined outside of it.
		} else {
			resource.Cluster = n.Cluster()
		}

		return resource
	}

	return build.Resource{Object: n.Object, Cluster: n.Cluster()}
}

// pathBelow returns a key that names an object and its owners up to an ancestor. The key is the same in the main
// comparison and in the comparison of a step.
func (n *Node) pathBelow(ancestor object.ID) string {
	var path []string
	for current := n; current != nil && current.ID != ancestor; current = current.Owner {
		path = append(path, current.ID.Group, current.ID.String())
	}

	return fmt.Sprintf("%q", path)
}

// Find translates a base node of the main comparison into the base node of the step's Comparison.
// It returns nil if the state of the object in the step is not known, or if the step is nil.
func (s *Step) Find(n *Node) *Node {
	if s == nil {
		return nil
	}

	found := s.baseNodes[n.pathBelow(s.Applier.ID)]
	if found == nil || !found.IsKnownInBothRevisions() {
		return nil
	}

	return found
}

// UpdatedNode returns a copy of a base node with the content that the step applies, or nil if it applies none.
func (s *Step) UpdatedNode(n *Node) *Node {
	found := s.Find(n)
	if found == nil || found.InOtherRevision == nil {
		return nil
	}

	updated := *n
	updated.Unstructured = found.InOtherRevision.Unstructured

	return &updated
}

// drops reports whether a base object is certainly missing from the step. It is false for a nil step.
func (s *Step) drops(n *Node) bool {
	found := s.Find(n)

	return found != nil && found.InOtherRevision == nil
}

// applies reports whether the step has an object. It is false for a nil step.
func (s *Step) applies(id object.ID) bool {
	return s != nil && len(s.Comparison.Head.NodesByID[id]) > 0
}

// rebuiltApplier returns the node of the Applier within the step. Snapshot.Reapply puts it first.
func (s *Step) rebuiltApplier() *Node { return s.Comparison.Head.Nodes[0] }

// RunChecks rebuilds the step with all checks, unless they have already run. It returns false if that build fails.
func (s *Step) RunChecks(ctx context.Context) bool {
	return s.checked || s.build(ctx, withChecks) == nil
}

// Reversed builds the step of the opposite order, in which the spec and the files swap their revisions.
// It returns nil if that step cannot be built.
func (s *Step) Reversed(ctx context.Context) *Step {
	reversed := s.planReversed()
	if reversed == nil {
		return nil
	}

	if err := reversed.build(ctx, withoutChecks); err != nil {
		return nil
	}

	return reversed
}

func (s *Step) planReversed() *Step {
	if s.EarlyInput != nil {
		return s.opposite
	}

	reversed := &Step{Applier: s.Applier, Spec: s.Spec.InOtherRevision}
	for _, input := range s.PinnedInputs {
		if input.InOtherRevision != nil {
			reversed.PinnedInputs = append(reversed.PinnedInputs, input.InOtherRevision)
		}
	}

	return reversed
}

// BreaksBuild reports whether the Applier has objects in the base, and has none in the step because its build fails.
func (s *Step) BreaksBuild() bool {
	before := s.Comparison.Base
	after := s.Comparison.Head

	// One node of each side is the Applier itself.
	losesAllObjects := len(before.Nodes) > 1 && len(after.Nodes) == 1
	if !losesAllObjects {
		return false
	}

	isNotBuilt := func(f lint.Finding) bool { return f.Code == finding.NotBuilt }
	// The controller may well reach a repository that is not available here, such as this one under its former URL.
	mayWorkInCluster := func(f lint.Finding) bool {
		return f.Unchecked == remote.Cause && after.hasFilesIn(s.Spec.sourcePath())
	}

	return slices.ContainsFunc(after.Entries, func(entry *lint.Entry) bool {
		if entry.HasError() {
			return true
		}

		isUnbuilt := entry.Document.Problem != nil || slices.ContainsFunc(entry.Findings, isNotBuilt)

		return isUnbuilt && !slices.ContainsFunc(entry.Findings, mayWorkInCluster)
	})
}

// hasFailedBuild reports whether any part of the Applier's own build fails in the step, so that its controller applies
// and prunes nothing. It is false for a nil step.
func (s *Step) hasFailedBuild() bool {
	if s == nil {
		return false
	}

	applier := s.rebuiltApplier()

	return slices.ContainsFunc(s.Comparison.Head.Snapshot.Documents, func(document *repo.Document) bool {
		if document.FailedBuild == "" {
			return false
		}
		if isOwnerBuild(document.FailedBuild) {
			return applier.OwnsBuild(document.FailedBuild)
		}

		usesFailedFile := func(child *Node) bool { return child.isBuiltFrom(document.Problem.File) }

		return document.FailedBuild == applier.sourcePath() || slices.ContainsFunc(applier.Children(), usesFailedFile)
	})
}
