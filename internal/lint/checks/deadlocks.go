package checks

import (
	"slices"
)

// reachableSteps simulates the startup of a new cluster in which controllers retry every failure.
// A step is reached once all its predecessors are reached, and at least one provider of each of its requirements.
func (s *startup) reachableSteps() map[*step]bool {
	unmetCount := map[*step]int{}
	conditionsByProvider := map[*step][]*requirement{}

	var queue []*step
	for _, current := range s.steps {
		conditions := current.conditions()
		for _, condition := range conditions {
			for _, provider := range condition.providers {
				conditionsByProvider[provider] = append(conditionsByProvider[provider], condition)
			}
		}

		unmetCount[current] = len(conditions)
		if len(conditions) == 0 {
			queue = append(queue, current)
		}
	}

	reached := map[*step]bool{}
	met := map[*requirement]bool{}
	for len(queue) > 0 {
		current := queue[0]
		queue = queue[1:]
		reached[current] = true

		for _, condition := range conditionsByProvider[current] {
			if met[condition] {
				continue // Another provider was reached first.
			}
			met[condition] = true

			unmetCount[condition.blockedStep]--
			if unmetCount[condition.blockedStep] == 0 {
				queue = append(queue, condition.blockedStep)
			}
		}
	}

	return reached
}

// conditions returns everything that a step waits for. Each predecessor becomes a requirement with one provider.
func (s *step) conditions() []*requirement {
	conditions := slices.Clone(s.requirements)
	for _, predecessor := range s.predecessors {
		conditions = append(conditions, &requirement{blockedStep: s, providers: []*step{predecessor}})
	}
	return conditions
}

// findDeadlocks returns the requirements that keep their own providers from being applied. For example, a Deployment
// in sync wave 1 that mounts a Secret of wave 2 never becomes healthy, so wave 2 never starts.
//
// A cycle of steps can hold several requirements. Those that contradict the declared order are taken as its cause.
// If there are none, the requirements between steps without a declared order are returned, with isMutual set.
func (s *startup) findDeadlocks(reached map[*step]bool) []*requirement {
	stuckSteps := slices.DeleteFunc(slices.Clone(s.steps), func(current *step) bool { return reached[current] })
	graph := findComponents(stuckSteps, func(current *step) []*step { return current.awaitedSteps(reached) })
	order := declaredOrder{}

	var causes, mutual []*requirement
	componentHasCause := map[int]bool{}
	for _, stuck := range stuckSteps {
		for _, req := range stuck.unmetRequirements(reached) {
			// A provider that is outside the cycle, or correctly ordered, is stuck for another reason.
			isConsequence := slices.ContainsFunc(req.providers, func(provider *step) bool {
				return !graph.isEdgeOnCycle(stuck, provider) || order.precedes(provider, stuck)
			})
			if isConsequence {
				continue
			}

			req.isMutual = slices.ContainsFunc(req.providers, func(provider *step) bool {
				return provider != stuck && !order.precedes(stuck, provider)
			})
			if req.isMutual {
				mutual = append(mutual, req)
			} else {
				causes = append(causes, req)
				componentHasCause[graph[stuck]] = true
			}
		}
	}

	for _, req := range mutual {
		if !componentHasCause[graph[req.blockedStep]] {
			causes = append(causes, req)
		}
	}

	return causes
}

// awaitedSteps returns the predecessors of a step, and the providers of its unmet requirements.
func (s *step) awaitedSteps(reached map[*step]bool) []*step {
	awaited := slices.Clone(s.predecessors)
	for _, req := range s.unmetRequirements(reached) {
		awaited = append(awaited, req.providers...)
	}
	return awaited
}

func (s *step) unmetRequirements(reached map[*step]bool) []*requirement {
	var unmet []*requirement
	for _, req := range s.requirements {
		isMet := slices.ContainsFunc(req.providers, func(provider *step) bool { return reached[provider] })
		if !isMet {
			unmet = append(unmet, req)
		}
	}
	return unmet
}

// declaredOrder answers which steps come first by settings such as sync waves and dependsOn.
// It caches the direct and indirect predecessors of each step.
type declaredOrder map[*step]map[*step]bool

func (o declaredOrder) precedes(first, second *step) bool {
	if o[second] == nil {
		o[second] = second.allPredecessors()
	}
	return o[second][first]
}

func (s *step) allPredecessors() map[*step]bool {
	found := map[*step]bool{}

	queue := slices.Clone(s.predecessors)
	for len(queue) > 0 {
		current := queue[0]
		queue = queue[1:]

		if !found[current] {
			found[current] = true
			queue = append(queue, current.predecessors...)
		}
	}

	return found
}
