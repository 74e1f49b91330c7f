package compare

import (
	"cmp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxMixedOwners is the most owners for which every order is built. The number of orders doubles with each owner.
const maxMixedOwners = 4

// mixedSteps returns the intermediate states in which only some inputs of a Flux resource of the base are updated.
//
// For example, one Kustomization applies a HelmRelease, and another applies the ConfigMap with its values. If a commit
// changes both, the release can run with the new spec and the old values, or the other way round.
func mixedSteps(resource *Node) []*Step {
	inputs := resource.changedInputs()

	var owners []*Node
	for _, input := range inputs {
		owner := input.owner()
		if owner == nil {
			return nil // The repository does not say when this input arrives.
		}
		owners = appendDistinct(owners, owner)
	}

	var steps []*Step
	for _, isOwnerEarly := range properSubsets(len(owners)) {
		var early, late []changedInput
		for _, input := range inputs {
			if isOwnerEarly[slices.Index(owners, input.owner())] {
				early = append(early, input)
			} else {
				late = append(late, input)
			}
		}

		step := newMixedStep(resource, early, late)
		if step != nil && isPossibleOrder(resource, early, late) {
			step.opposite = newMixedStep(resource, late, early)
			steps = append(steps, step)
		}
	}

	return steps
}

// changedInput is a changed object that decides the output of a Flux resource. It is the resource itself, or a
// ConfigMap or Secret with the resource's values or variables.
type changedInput struct {
	// before is the object in the base revision, or nil if it is added.
	before *Node
	// after is the object in the head revision, or nil if it is removed.
	after *Node
}

// changedInputOf returns the input for an object of either revision.
func changedInputOf(n *Node) changedInput {
	if n.Side.IsBase {
		return changedInput{before: n, after: n.InOtherRevision}
	}

	return changedInput{before: n.InOtherRevision, after: n}
}

// node returns the object in the head, or in the base if it is removed.
func (in changedInput) node() *Node { return cmp.Or(in.after, in.before) }

func (in changedInput) isAdded() bool { return in.before == nil }

// isWatched reports whether a change of the ConfigMap or Secret makes Flux reconcile the resource at once.
func (in changedInput) isWatched() bool { return flux.IsWatched(in.node().Unstructured) }

// owner returns the resource that applies the change of the input, or nil. It prefers that resource's node in the base.
func (in changedInput) owner() *Node {
	if in.after != nil && in.after.Owner != nil {
		return cmp.Or(in.after.Owner.InOtherRevision, in.after.Owner)
	}
	if in.before != nil {
		return in.before.Owner
	}

	return nil
}

// changedInputs returns the changed inputs of a HelmRelease or Kustomization of the base that is updated in place.
func (n *Node) changedInputs() []changedInput {
	if n.inputListField() == nil || n.InOtherRevision == nil || n.OnlyRelease().ReinstallField() != "" {
		return nil
	}

	var inputs []changedInput
	for _, resource := range []*Node{n, n.InOtherRevision} {
		for _, source := range resource.referencedInputs() {
			// Flux waits while a required source is missing, so adding or removing it gives no intermediate state.
			isAddedOrRemoved := source.InOtherRevision == nil
			blocksWhileMissing := isAddedOrRemoved && !resource.hasOptionalInput(source)
			if blocksWhileMissing || source.IsUnchanged() {
				continue
			}

			inputs = appendDistinct(inputs, changedInputOf(source))
		}
	}

	if n.SpecChanged() {
		inputs = append(inputs, changedInputOf(n))
	}

	return inputs
}

// hasOptionalInput reports whether a Flux resource refers to a ConfigMap or Secret with "optional: true".
func (n *Node) hasOptionalInput(source *Node) bool {
	refs := values.MapsAt(n.Object, n.inputListField()...)

	return slices.ContainsFunc(refs, func(ref map[string]any) bool {
		return ref["name"] == source.ID.Name && ref["optional"] == true
	})
}

// properSubsets returns the ways to choose some, but not all, of count items. Each subset has one flag per item.
// Above maxMixedOwners, it returns only the subsets with a single item, and with all but a single item.
func properSubsets(count int) [][]bool {
	var subsets [][]bool
	if count > maxMixedOwners {
		for i := range count {
			onlyOne := make([]bool, count)
			onlyOne[i] = true

			allButOne := slices.Repeat([]bool{true}, count)
			allButOne[i] = false

			subsets = append(subsets, onlyOne, allButOne)
		}

		return subsets
	}

	fullMask := (1 << count) - 1
	for mask := 1; mask < fullMask; mask++ {
		subset := make([]bool, count)
		for i := range subset {
			subset[i] = mask&(1<<i) != 0
		}
		subsets = append(subsets, subset)
	}

	return subsets
}

// newMixedStep returns the step in which the early inputs of a resource are updated, and the late inputs are not.
// It returns nil if the resource does not reconcile in that state, or if a Step cannot express the state.
func newMixedStep(resource *Node, early, late []changedInput) *Step {
	step := &Step{Applier: resource, Spec: resource, EarlyInput: early[0].node(), LateInput: late[0].node()}
	isKustomization := resource.Kind == flux.KindKustomization
	hasNewSpec := slices.Contains(early, changedInputOf(resource))

	// A step combines the spec of one revision with the files of the other, and can only add sources to those files.
	// So a source that does not exist yet calls for the files of the base.
	lacksAddedSource := slices.ContainsFunc(late, changedInput.isAdded) && !resource.SpecChanged()
	readsBaseFiles := hasNewSpec || lacksAddedSource
	if readsBaseFiles && isKustomization {
		return nil
	}

	inputsFromFiles := early
	if readsBaseFiles {
		step.Spec = resource.InOtherRevision
		inputsFromFiles = late
	}
	if !step.Spec.ReconcilesAutomatically() {
		return nil
	}

	for _, source := range step.Spec.referencedInputs() {
		if !slices.Contains(inputsFromFiles, changedInputOf(source)) {
			step.PinnedInputs = append(step.PinnedInputs, source)
		}
	}

	step.Certainty.Race = step.LateInput.String() + " is updated first"

	reconcilesAtOnce := hasNewSpec || isKustomization || slices.ContainsFunc(early, changedInput.isWatched)
	if !reconcilesAtOnce {
		step.Certainty.Unless = step.LateInput.String() + " is updated before the release is next reconciled"
	}

	return step
}

// isPossibleOrder reports whether a resource can see the early inputs without the late inputs. A suspended owner or a
// dependsOn can rule that out.
func isPossibleOrder(resource *Node, early, late []changedInput) bool {
	for _, earlyInput := range early {
		earlyOwner := earlyInput.owner()
		if !earlyOwner.ReconcilesAutomatically() {
			return false
		}

		for _, lateInput := range late {
			lateOwner := lateInput.owner()
			if lateOwner.finishesBefore(earlyOwner) || lateOwner.finishesBefore(resource) {
				return false
			}
		}
	}

	return true
}
