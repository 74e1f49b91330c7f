package checks

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/fluxchecks"
)

// step is a point that an owner passes on a new cluster: its start, the end of a stage, or readiness.
type step struct {
	owner *lint.Owner
	// stage is nil for the start and for readiness.
	stage *lint.Stage
	// after are the steps that come before it by the plans and by what the owners declare.
	after []*step
	// needs are what its objects add to that.
	needs []*requirement
}

// ownerSteps are those of one owner. Stages has the step at the end of each stage of the plan.
type ownerSteps struct {
	plan                lint.Plan
	start, ready, later *step
	stages              []*step
}

// next returns the step that waits for the objects of a stage.
func (s *ownerSteps) next(stage int) *step {
	if stage+1 < len(s.stages) {
		return s.stages[stage+1]
	}
	return s.ready
}

// startup is how a cluster comes up from nothing.
type startup struct {
	steps  []*step
	owners map[*lint.Owner]*ownerSteps
	// applies has the step that applies an object. Releases with equal inputs share their objects,
	// so the entry is a part of the key.
	applies map[placed]*step
	// starts has the start of each owner, by its resource.
	starts map[*unstructured.Unstructured]*step
}

type placed struct {
	object *unstructured.Unstructured
	entry  *lint.Entry
}

func (s *startup) stepOf(o lint.Object) *step { return s.applies[placed{o.Unstructured, o.Entry}] }

func newStartup(c *lint.Cluster) *startup {
	s := &startup{
		owners:  map[*lint.Owner]*ownerSteps{},
		applies: map[placed]*step{},
		starts:  map[*unstructured.Unstructured]*step{},
	}
	installed := c.Tools()
	for _, o := range c.Owners.All {
		plan := o.Plan(installed)
		if flux.IsOwner(o.Kind) {
			plan.Inputs, plan.Checked = fluxchecks.AwaitedInputs(o), fluxchecks.HealthChecks(o)
		}
		s.owners[o] = s.addOwner(o, plan)
		s.starts[o.Object.Unstructured] = s.owners[o].start
	}

	declared := cyclesOf(milestones(c.Owners), lint.Milestone.Prerequisites)
	for _, m := range milestones(c.Owners) {
		at := s.owners[m.Owner].start
		if m.Ready {
			at = s.owners[m.Owner].ready
		}

		for _, before := range m.Prerequisites() {
			switch {
			case before.Owner == m.Owner, declared.joins(m, before): // The check of dependencies reports such a cycle.
			case before.Ready:
				at.after = append(at.after, s.owners[before.Owner].ready)
			case s.stepOf(m.Owner.Object) != nil:
				at.after = append(at.after, s.stepOf(m.Owner.Object))
			default:
				at.after = append(at.after, s.owners[before.Owner].start)
			}
		}
	}

	for _, o := range c.Owners.All {
		s.awaitChildren(o)
	}

	return s
}

func (s *startup) awaitChildren(o *lint.Owner) {
	steps := s.owners[o]
	if !steps.plan.AwaitsChildren {
		return
	}
	for _, child := range o.Children {
		stage := slices.Index(steps.stages, s.stepOf(child.Object))
		if stage >= 0 && child.Kind == o.Kind && !child.Shared {
			steps.next(stage).after = append(steps.next(stage).after, s.owners[child].ready)
		}
	}
}

func (s *startup) addOwner(o *lint.Owner, plan lint.Plan) *ownerSteps {
	var last *step
	add := func(stage *lint.Stage) *step {
		next := &step{owner: o, stage: stage}
		if last != nil {
			next.after = []*step{last}
		}
		if stage != nil {
			for _, applied := range stage.Objects {
				s.applies[placed{applied.Unstructured, applied.Entry}] = next
			}
		}
		s.steps = append(s.steps, next)
		last = next
		return next
	}
	out := &ownerSteps{plan: plan, start: add(nil)}
	for i := range plan.Stages {
		out.stages = append(out.stages, add(&plan.Stages[i]))
	}

	out.ready = add(nil)
	out.later = add(&lint.Stage{Name: "as a hook that the first run leaves out", Objects: plan.Later})
	return out
}

// deadlocks returns the requirements that keep their own providers from being applied.
func (s *startup) deadlocks(reached map[*step]bool) []*requirement {
	blocking := func(at *step) []*requirement {
		return slices.DeleteFunc(slices.Clone(at.needs), func(r *requirement) bool {
			return slices.ContainsFunc(r.providers, func(p *step) bool { return reached[p] })
		})
	}
	stuck := slices.DeleteFunc(slices.Clone(s.steps), func(at *step) bool { return reached[at] })
	cycles := cyclesOf(stuck, func(at *step) []*step {
		next := slices.Clone(at.after)
		for _, r := range blocking(at) {
			next = append(next, r.providers...)
		}
		return next
	})
	// A cycle also holds requirements that are in the right order. Those against the declared order
	// are the cause, if there are any.
	var against, unordered []*requirement
	explained := map[int]bool{}
	earlier := map[*step]map[*step]bool{}
	precedes := func(a, b *step) bool {
		if earlier[b] == nil {
			earlier[b] = b.earlier()
		}
		return earlier[b][a]
	}
	for _, at := range stuck {
		for _, r := range blocking(at) {
			switch {
			case slices.ContainsFunc(r.providers, func(p *step) bool {
				return !cycles.joins(at, p) || precedes(p, at)
			}):
			case !slices.ContainsFunc(r.providers, func(p *step) bool { return p != at && !precedes(at, p) }):
				against = append(against, r)
				explained[cycles[at]] = true
			default:
				r.mutual, unordered = true, append(unordered, r)
			}
		}
	}

	return append(against, slices.DeleteFunc(unordered, func(r *requirement) bool {
		return explained[cycles[r.blocks]]
	})...)
}

// reached returns the steps that the cluster gets to if every failed attempt is repeated.
func (s *startup) reached() map[*step]bool {
	open := map[*step]int{}
	waiting := map[*step][]*requirement{}
	var todo []*step
	for _, at := range s.steps {
		conditions := slices.Clone(at.needs)
		for _, before := range at.after {
			conditions = append(conditions, &requirement{blocks: at, providers: []*step{before}})
		}
		for _, r := range conditions {
			for _, p := range r.providers {
				waiting[p] = append(waiting[p], r)
			}
		}
		open[at] = len(conditions)
		if open[at] == 0 {
			todo = append(todo, at)
		}
	}

	reached := map[*step]bool{}
	met := map[*requirement]bool{}
	for ; len(todo) > 0; todo = todo[1:] {
		reached[todo[0]] = true
		for _, r := range waiting[todo[0]] {
			if met[r] {
				continue
			}
			met[r] = true
			open[r.blocks]--
			if open[r.blocks] == 0 {
				todo = append(todo, r.blocks)
			}
		}
	}

	return reached
}

// earlier returns the steps that come before one by the declared order.
func (at *step) earlier() map[*step]bool {
	found := map[*step]bool{}
	for todo := slices.Clone(at.after); len(todo) > 0; todo = todo[1:] {
		if !found[todo[0]] {
			found[todo[0]], todo = true, append(todo, todo[0].after...)
		}
	}
	return found
}
