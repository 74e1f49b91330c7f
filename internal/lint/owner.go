package lint

import (
	"cmp"
	"iter"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Owner is a resource that applies other objects, such as a Flux Kustomization, a HelmRelease or an Argo CD
// Application. It is unrelated to metadata.ownerReferences. Owners form a graph, from which checks learn the
// order in which objects reach the cluster.
type Owner struct {
	// Object is the resource itself. Its Entry is nil if the resource is only known because it applies
	// something else, as with an Application that is declared outside the cluster.
	Object Object
	Kind   deploy.Kind
	// Namespace is the namespace that the resource is created in, even if its manifest names none.
	Namespace string
	Name      string
	// Parent is the owner that applies this resource. It is nil if none is known, or if the resource applies itself.
	Parent *Owner
	// Children are the owners that have this owner as their Parent.
	Children []*Owner
	// Shared is true if an owner other than Parent applies this resource too.
	Shared bool
	// DependsOn has one item for each item of spec.dependsOn.
	DependsOn []Dependency
	// Awaits are the Flux resources that must be ready before this owner is, because of spec.wait or spec.healthChecks.
	Awaits []*Owner
	// Objects are the objects that the owner applies.
	Objects []Object
	// Releases are the entries of the charts that the owner installs.
	Releases []*Entry

	location ownerLocation
}

// ownerLocation is equal for owners that can refer to each other by name.
type ownerLocation struct {
	cluster string
	// scope separates the environments among the files outside any cluster. See Entry.Scope.
	scope string
	// server names the API server that stores the owner.
	server string
}

// Dependency is an item of spec.dependsOn.
type Dependency struct {
	// Kind is empty if the item names a kind that is not an owner of Flux.
	Kind      deploy.Kind
	Namespace string
	Name      string
	// Owner is the named resource, or nil if it is not in the graph.
	Owner *Owner
	// Ready is true if the item waits for the Ready condition. Otherwise it waits for existence or for an expression.
	Ready bool
}

// String returns "Kind namespace/name".
func (o *Owner) String() string { return o.Object.GetKind() + " " + o.Key() }

// Key returns "namespace/name".
func (o *Owner) Key() string { return o.Namespace + "/" + o.Name }

// Spec returns the value at a path below spec.
func (o *Owner) Spec(path ...string) any { return values.At(o.Object.Object["spec"], path...) }

// Ancestors yields the parent, then its parent, and so on. The receiver may be nil.
func (o *Owner) Ancestors() iter.Seq[*Owner] {
	return func(yield func(*Owner) bool) {
		if o == nil {
			return
		}

		for ancestor := o.Parent; ancestor != nil; ancestor = ancestor.Parent {
			if !yield(ancestor) {
				return
			}
		}
	}
}

// IsDescendantOf reports whether other applies this owner, directly or indirectly.
func (o *Owner) IsDescendantOf(other *Owner) bool {
	for ancestor := range o.Ancestors() {
		if ancestor == other {
			return true
		}
	}

	return false
}

// FinishesBefore reports whether, on a running cluster, this owner has applied and pruned a new commit before
// other starts to apply it. Either owner may be nil.
//
// Only dependsOn between Kustomizations of the same source guarantees that. Flux compares no other revisions,
// and the sync waves of Argo CD do not keep a child Application from syncing by itself.
func (o *Owner) FinishesBefore(other *Owner) bool {
	if o == nil || other == nil || o == other || o.Kind != flux.KindKustomization {
		return false
	}

	reached := map[*Owner]bool{other: true}
	queue := []*Owner{other}
	for len(queue) > 0 {
		current := queue[0]
		queue = queue[1:]

		for _, dependency := range current.DependsOn {
			if !reached[dependency.Owner] && current.waitsForSameRevision(dependency) {
				reached[dependency.Owner] = true
				queue = append(queue, dependency.Owner)
			}
		}
	}

	return reached[o]
}

// waitsForSameRevision reports whether the owner waits for a dependency of its own kind and source to be ready.
func (o *Owner) waitsForSameRevision(dependency Dependency) bool {
	if dependency.Owner == nil || !dependency.Ready {
		return false
	}

	return dependency.Owner.Kind == o.Kind && dependency.Owner.source() == o.source()
}

// sourceRef is the spec.sourceRef of a Flux resource, with its namespace defaulted.
type sourceRef struct{ kind, namespace, name string }

func (o *Owner) source() sourceRef {
	ref := o.Spec("sourceRef")
	return sourceRef{
		kind:      values.StringAt(ref, "kind"),
		namespace: cmp.Or(values.StringAt(ref, "namespace"), o.Namespace),
		name:      values.StringAt(ref, "name"),
	}
}

// StartsAfter reports whether this owner, when it is new, applies nothing until other has applied its objects.
// That holds if other creates it, or if it waits for other through dependsOn, wait and health checks.
// Either owner may be nil.
func (o *Owner) StartsAfter(other *Owner) bool {
	if o == nil || other == nil || o == other {
		return false
	}

	return Milestone{Owner: o}.PathTo(Milestone{Owner: other}) != nil
}

// Milestone is a point in the first reconciliation of an owner. Each owner passes two milestones:
// first it has applied its objects, and then it is ready.
type Milestone struct {
	Owner *Owner
	// Ready is false for the first milestone and true for the second.
	Ready bool
}

// Prerequisites returns the milestones that must be reached directly before this milestone.
func (m Milestone) Prerequisites() []Milestone {
	owner := m.Owner
	prerequisites := make([]Milestone, 0, len(owner.Awaits)+len(owner.DependsOn)+1)

	if m.Ready {
		prerequisites = append(prerequisites, Milestone{Owner: owner})
		for _, awaited := range owner.Awaits {
			prerequisites = append(prerequisites, Milestone{Owner: awaited, Ready: true})
		}
		return prerequisites
	}

	for _, dependency := range owner.DependsOn {
		if dependency.Owner != nil && dependency.Ready {
			prerequisites = append(prerequisites, Milestone{Owner: dependency.Owner, Ready: true})
		}
	}

	// A shared resource need not wait for its parent, since another owner may create it first.
	if owner.Parent != nil && !owner.Shared {
		prerequisites = append(prerequisites, Milestone{Owner: owner.Parent})
	}

	return prerequisites
}

// PathTo returns the shortest chain of prerequisites from this milestone to goal, including both ends.
// It returns nil if there is no such chain.
func (m Milestone) PathTo(goal Milestone) []Milestone {
	reachedFrom := map[Milestone]Milestone{m: m}
	queue := []Milestone{m}
	for len(queue) > 0 {
		current := queue[0]
		queue = queue[1:]
		if current == goal {
			return tracePath(reachedFrom, m, goal)
		}

		for _, next := range current.Prerequisites() {
			if _, seen := reachedFrom[next]; !seen {
				reachedFrom[next] = current
				queue = append(queue, next)
			}
		}
	}

	return nil
}

// tracePath reconstructs the path from start to goal after a breadth-first search.
func tracePath(reachedFrom map[Milestone]Milestone, start, goal Milestone) []Milestone {
	chain := []Milestone{goal}
	for current := goal; current != start; current = reachedFrom[current] {
		chain = append(chain, reachedFrom[current])
	}

	slices.Reverse(chain)
	return chain
}
