package compare

import (
	"cmp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// With more owners than this, only one of them at a time is ahead or behind. The number of steps doubles with each.
const maxMixedOwners = 4

// input is a resource of Flux, or a ConfigMap or Secret with its values or variables, in both
// revisions. One of the two may be nil.
type input struct{ before, after *Node }

// owner returns the resource that brings the change of the input, preferably as the base has it. It may be nil.
func (in input) owner() *Node {
	if in.after == nil || in.after.Owner == nil {
		return cmp.Or(in.before, in.after).Owner
	}
	return cmp.Or(in.after.Owner.InOtherRevision, in.after.Owner)
}

// mixedSteps returns the steps of a resource whose spec and sources are changed by several owners,
// of which only some have applied the commit.
func mixedSteps(n *Node) []*Step {
	inputs := n.changedInputs()
	var owners []*Node
	for _, in := range inputs {
		if !slices.Contains(owners, in.owner()) {
			owners = append(owners, in.owner())
		}
	}

	if slices.Contains(owners, nil) {
		return nil
	}

	var out []*Step
	for _, ahead := range subsets(len(owners)) {
		var early, late []input
		for _, in := range inputs {
			if ahead[slices.Index(owners, in.owner())] {
				early = append(early, in)
			} else {
				late = append(late, in)
			}
		}
		if s := mixedStep(n, early, late); s != nil && s.reachable(early, late) {
			s.opposite = mixedStep(n, late, early)
			out = append(out, s)
		}
	}

	return out
}

// subsets returns the ways to choose some, but not all, of a number of items.
func subsets(count int) [][]bool {
	var out [][]bool
	if count > maxMixedOwners {
		for i := range count {
			only := make([]bool, count)
			allBut := slices.Repeat([]bool{true}, count)
			only[i], allBut[i] = true, false
			out = append(out, only, allBut)
		}
		return out
	}

	for set := 1; set < 1<<count-1; set++ {
		chosen := make([]bool, count)
		for i := range chosen {
			chosen[i] = set>>i&1 == 1
		}
		out = append(out, chosen)
	}

	return out
}

// inputListField returns the field in which a resource of Flux names its ConfigMaps and Secrets, or nil.
func (n *Node) inputListField() []string {
	switch n.Kind { //nolint:exhaustive // any kind may occur
	case flux.KindHelmRelease:
		return []string{"spec", "valuesFrom"}
	case flux.KindKustomization:
		return []string{"spec", "postBuild", "substituteFrom"}
	}
	return nil
}

// changedInputs leaves out the required sources that come or go: without one, the resource waits.
func (n *Node) changedInputs() []input {
	if n.inputListField() == nil || n.InOtherRevision == nil || n.OnlyRelease().ReinstallField() != "" {
		return nil
	}

	var out []input
	for _, resource := range []*Node{n, n.InOtherRevision} {
		for _, source := range resource.referencedInputs(n.inputListField()...) {
			in := input{source, source.InOtherRevision}
			if resource != n {
				in = input{source.InOtherRevision, source}
			}
			comesOrGoes := source.InOtherRevision == nil
			if source.IsUnchanged() || slices.Contains(out, in) || (comesOrGoes && !resource.worksWithout(source)) {
				continue
			}
			out = append(out, in)
		}
	}

	if n.SpecChanged() {
		out = append(out, input{n, n.InOtherRevision})
	}

	return out
}

func (n *Node) worksWithout(source *Node) bool {
	return slices.ContainsFunc(values.MapsAt(n.Object, n.inputListField()...), func(ref map[string]any) bool {
		return ref["name"] == source.ID.Name && ref["optional"] == true
	})
}

// mixedStep returns the step in which some inputs are new and the others old. It is nil if that
// cannot be built: a step reads the files of the revision that its spec is not from, and can only
// add sources to those.
func mixedStep(n *Node, early, late []input) *Step {
	s := &Step{
		Applier:    n,
		Spec:       n,
		EarlyInput: cmp.Or(early[0].after, early[0].before),
		LateInput:  cmp.Or(late[0].after, late[0].before),
	}
	newSpec := slices.Contains(early, input{n, n.InOtherRevision})
	notYetAdded := slices.ContainsFunc(late, func(in input) bool { return in.before == nil })
	if newSpec || (notYetAdded && !n.SpecChanged()) {
		s.Spec = n.InOtherRevision
	}
	if !s.Spec.ReconcilesAutomatically() || (s.Spec != n && n.Kind == flux.KindKustomization) {
		return nil
	}

	for _, source := range s.Spec.referencedInputs(n.inputListField()...) {
		fromFiles := late
		if s.Spec == n {
			fromFiles = early
		}
		if !slices.ContainsFunc(fromFiles, func(in input) bool { return in.before == source || in.after == source }) {
			s.PinnedInputs = append(s.PinnedInputs, source)
		}
	}

	s.Certainty.Race = s.LateInput.String() + " is updated first"
	reconciled := newSpec || n.Kind == flux.KindKustomization || slices.ContainsFunc(early, func(in input) bool {
		return flux.IsWatched(cmp.Or(in.after, in.before).Unstructured)
	})
	if !reconciled {
		s.Certainty.Unless = s.LateInput.String() + " is updated before the release is next reconciled"
	}

	return s
}

// reachable reports whether the owners allow the order of a step.
func (s *Step) reachable(early, late []input) bool {
	for _, first := range early {
		waits := slices.ContainsFunc(late, func(second input) bool {
			return second.owner().finishesBefore(first.owner()) || second.owner().finishesBefore(s.Applier)
		})
		if waits || !first.owner().ReconcilesAutomatically() {
			return false
		}
	}
	return true
}
