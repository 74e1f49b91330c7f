package checks

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/fluxchecks"
)

// startup models how an empty cluster comes up, as a graph of steps that wait for each other.
// Each owner, such as a Flux Kustomization, a HelmRelease or an Argo CD Application, contributes one chain:
//
//	start -> stage 1 -> ... -> stage n -> ready
//
// A stage is a set of objects that are applied together, such as a sync wave. The chains are linked by dependsOn,
// by health checks, and by owners that apply other owners. These edges together are called the declared order.
type startup struct {
	steps        []*step
	stepsByOwner map[*lint.Owner]*ownerSteps
	// stepByObject maps each object to the step that applies it.
	stepByObject map[objectInEntry]*step
	// startByResource maps the resource of each owner to the owner's first step.
	startByResource map[*unstructured.Unstructured]*step
}

// objectInEntry identifies an object. The pointer alone does not, since releases with equal inputs share objects.
type objectInEntry struct {
	object *unstructured.Unstructured
	entry  *lint.Entry
}

// step is a point that an owner passes on a new cluster: its start, the end of a stage, or becoming ready.
type step struct {
	owner *lint.Owner
	// stage is nil for the start and for becoming ready.
	stage *lint.Stage
	// predecessors are the steps that come directly before this step in the declared order.
	predecessors []*step
	// requirements are the objects that must also exist, such as the CRD of a custom resource.
	requirements []*requirement
}

// ownerSteps is the chain of steps of one owner.
type ownerSteps struct {
	plan  lint.Plan
	start *step
	// stages has the step at the end of each stage of the plan.
	stages []*step
	ready  *step
}

// newStartup returns the steps of all owners of a cluster in their declared order, without any requirements.
func newStartup(cluster *lint.Cluster) *startup {
	s := &startup{
		stepsByOwner:    map[*lint.Owner]*ownerSteps{},
		stepByObject:    map[objectInEntry]*step{},
		startByResource: map[*unstructured.Unstructured]*step{},
	}

	installedTools := cluster.Tools()
	for _, owner := range cluster.Owners.All {
		plan := owner.Plan(installedTools)
		if flux.IsOwner(owner.Kind) {
			plan.Inputs = fluxchecks.AwaitedInputs(owner)
			plan.Checked = fluxchecks.HealthChecks(owner)
		}
		s.addOwner(owner, plan)
	}

	s.linkOwners(cluster.Owners)
	for _, owner := range cluster.Owners.All {
		s.linkAwaitedChildren(owner)
	}

	return s
}

// addOwner adds the chain of steps for the plan of one owner.
func (s *startup) addOwner(owner *lint.Owner, plan lint.Plan) {
	start := &step{owner: owner}
	s.steps = append(s.steps, start)
	chain := &ownerSteps{plan: plan, start: start}

	last := start
	for i := range plan.Stages {
		last = s.addStepAfter(last, &plan.Stages[i])
		chain.stages = append(chain.stages, last)
	}
	chain.ready = s.addStepAfter(last, nil)

	// Objects such as upgrade hooks can only exist after the first install has succeeded.
	s.addStepAfter(chain.ready, &lint.Stage{Name: "as a hook that the first run leaves out", Objects: plan.Later})

	s.stepsByOwner[owner] = chain
	s.startByResource[owner.Object.Unstructured] = start
}

// addStepAfter extends an owner's chain by one step. The stage is nil for a step that applies nothing.
func (s *startup) addStepAfter(previous *step, stage *lint.Stage) *step {
	added := &step{owner: previous.owner, stage: stage, predecessors: []*step{previous}}
	s.steps = append(s.steps, added)

	if stage != nil {
		for _, obj := range stage.Objects {
			s.stepByObject[objectInEntry{object: obj.Unstructured, entry: obj.Entry}] = added
		}
	}

	return added
}

// linkOwners makes each owner wait for its dependencies, the owners in its health checks, and its parent.
func (s *startup) linkOwners(owners *lint.Owners) {
	milestones := allMilestones(owners)
	graph := findComponents(milestones, lint.Milestone.Prerequisites)

	for _, milestone := range milestones {
		waiting := s.stepsByOwner[milestone.Owner].start
		if milestone.Ready {
			waiting = s.stepsByOwner[milestone.Owner].ready
		}

		for _, prerequisite := range milestone.Prerequisites() {
			// An owner's own steps are already linked, and checkDependencies reports the cycles between owners.
			if prerequisite.Owner == milestone.Owner || graph.isEdgeOnCycle(milestone, prerequisite) {
				continue
			}
			waiting.predecessors = append(waiting.predecessors, s.stepOfPrerequisite(milestone.Owner, prerequisite))
		}
	}
}

// stepOfPrerequisite returns the step of another owner at which a prerequisite of the given owner is met.
func (s *startup) stepOfPrerequisite(owner *lint.Owner, prerequisite lint.Milestone) *step {
	if prerequisite.Ready {
		return s.stepsByOwner[prerequisite.Owner].ready
	}

	// The prerequisite is the parent, which only has to get as far as applying the owner's resource.
	if applying := s.stepThatApplies(owner.Object); applying != nil {
		return applying
	}
	return s.stepsByOwner[prerequisite.Owner].start
}

// linkAwaitedChildren handles an owner, such as an app of apps, that continues only when the child owners of a stage
// are ready.
func (s *startup) linkAwaitedChildren(owner *lint.Owner) {
	chain := s.stepsByOwner[owner]
	if !chain.plan.AwaitsChildren {
		return
	}

	for _, child := range owner.Children {
		stageIndex := slices.Index(chain.stages, s.stepThatApplies(child.Object))
		if stageIndex >= 0 && child.Kind == owner.Kind && !child.Shared {
			waiting := chain.stepAfterStage(stageIndex)
			waiting.predecessors = append(waiting.predecessors, s.stepsByOwner[child].ready)
		}
	}
}

// stepThatApplies returns the step that applies an object, or nil if no owner's plan has the object.
func (s *startup) stepThatApplies(obj lint.Object) *step {
	return s.stepByObject[objectInEntry{object: obj.Unstructured, entry: obj.Entry}]
}

// stepAfterStage returns the step that waits for the objects of a stage.
func (s *ownerSteps) stepAfterStage(stageIndex int) *step {
	if stageIndex+1 < len(s.stages) {
		return s.stages[stageIndex+1]
	}
	return s.ready
}
