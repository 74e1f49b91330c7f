package lint

import (
	"cmp"
	"iter"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Owner is a resource that applies objects, as a node of the graph in Owners.
type Owner struct {
	// Object is the resource. Its Entry is nil if the graph knows it only as the applier of
	// something else, as with an Application that is written outside the cluster.
	Object Object
	Kind   deploy.Kind
	// Namespace is the one that it gets, whether or not it is written.
	Namespace, Name string
	// Parent applies it. It is nil if the repository does not say, and for a resource that applies itself.
	Parent   *Owner
	Children []*Owner
	// Shared says that another owner than Parent applies it too.
	Shared bool
	// DependsOn has one item for each of spec.dependsOn.
	DependsOn []Dependency
	// Awaits are the resources of Flux that must be ready before it is, by spec.wait or spec.healthChecks.
	Awaits []*Owner
	// Objects are those that it applies, and Releases the entries of the charts that it installs.
	Objects  []Object
	Releases []*Entry

	place ownerPlace
}

// ownerPlace is equal for owners that can refer to each other by name.
type ownerPlace struct{ cluster, scope, server string }

// Dependency is an item of spec.dependsOn.
type Dependency struct {
	// Kind is empty if the item names something that is not an owner.
	Kind            deploy.Kind
	Namespace, Name string
	// Owner is nil if the graph does not have it.
	Owner *Owner
	// Ready says that the item waits for the Ready condition. Otherwise it waits for existence or for an expression.
	Ready bool
}

// String returns "Kind namespace/name".
func (o *Owner) String() string { return o.Object.GetKind() + " " + o.Key() }

// Key returns "namespace/name".
func (o *Owner) Key() string { return o.Namespace + "/" + o.Name }

// Spec returns the value at a path below spec.
func (o *Owner) Spec(path ...string) any { return values.At(o.Object.Object["spec"], path...) }

// Ancestors yields the parent, then its parent, and so on. The owner may be nil.
func (o *Owner) Ancestors() iter.Seq[*Owner] {
	return func(yield func(*Owner) bool) {
		for at := o; at != nil && at.Parent != nil && yield(at.Parent); {
			at = at.Parent
		}
	}
}

// IsDescendantOf reports whether another owner applies this one, directly or through others.
func (o *Owner) IsDescendantOf(other *Owner) bool {
	for above := range o.Ancestors() {
		if above == other {
			return true
		}
	}
	return false
}

// SharesAPIServer reports whether two owners are on one API server, so that they can name each other.
func (o *Owner) SharesAPIServer(other *Owner) bool { return o.place == other.place }

// FinishesBefore reports whether, on a running cluster, the owner has applied and pruned a commit
// before another one starts on it. Only dependsOn between Kustomizations of one source promises
// that: Flux compares no other revisions, and Argo CD's waves do not keep a child Application from
// syncing by itself. Either owner may be nil.
func (o *Owner) FinishesBefore(other *Owner) bool {
	if o == nil || other == nil || o == other || o.Kind != flux.KindKustomization {
		return false
	}

	seen := map[*Owner]bool{other: true}
	todo := []*Owner{other}
	for len(todo) > 0 {
		at := todo[0]
		todo = todo[1:]
		for _, d := range at.DependsOn {
			if d.Owner != nil && d.Ready && !seen[d.Owner] && d.Owner.Kind == at.Kind &&
				d.Owner.source() == at.source() {
				seen[d.Owner], todo = true, append(todo, d.Owner)
			}
		}
	}

	return seen[o]
}

func (o *Owner) source() [3]string {
	ref := o.Spec("sourceRef")
	return [3]string{
		values.StringAt(ref, "kind"),
		cmp.Or(values.StringAt(ref, "namespace"), o.Namespace),
		values.StringAt(ref, "name"),
	}
}

// StartsAfter reports whether the owner, when it is new, applies nothing until another one has
// applied its objects: that one creates it, or it waits for that one through dependsOn, wait and
// health checks. Either owner may be nil.
func (o *Owner) StartsAfter(other *Owner) bool {
	if o == nil || other == nil || o == other {
		return false
	}
	return Milestone{Owner: o}.PathTo(Milestone{Owner: other}) != nil
}

// Milestone is a point in the first reconciliation of an owner: it has applied its objects or, after that, it is ready.
type Milestone struct {
	Owner *Owner
	Ready bool
}

// Prerequisites returns the milestones that are reached before this one, by what the owners declare.
func (m Milestone) Prerequisites() []Milestone {
	o := m.Owner
	out := make([]Milestone, 0, len(o.Awaits)+len(o.DependsOn)+1)
	if m.Ready {
		out = append(out, Milestone{Owner: o})
		for _, awaited := range o.Awaits {
			out = append(out, Milestone{awaited, true})
		}
		return out
	}

	for _, d := range o.DependsOn {
		if d.Owner != nil && d.Ready {
			out = append(out, Milestone{d.Owner, true})
		}
	}

	if o.Parent != nil && !o.Shared {
		out = append(out, Milestone{Owner: o.Parent})
	}

	return out
}

// PathTo returns the shortest chain of prerequisites from this milestone to another, both included, or nil.
func (m Milestone) PathTo(goal Milestone) []Milestone {
	from := map[Milestone]Milestone{m: m}
	for todo := []Milestone{m}; len(todo) > 0; todo = todo[1:] {
		if todo[0] == goal {
			way := []Milestone{goal}
			for at := goal; at != m; at = from[at] {
				way = append(way, from[at])
			}
			slices.Reverse(way)
			return way
		}
		for _, next := range todo[0].Prerequisites() {
			if _, seen := from[next]; !seen {
				from[next], todo = todo[0], append(todo, next)
			}
		}
	}

	return nil
}
