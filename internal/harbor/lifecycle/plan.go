package lifecycle

import (
	"context"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Action is what a reconcile would do with the object of a resource.
type Action string

// The actions of a reconcile that nothing stops. Orphan and HandOver leave the object of a deleted resource as it is.
const (
	Create    Action = "create"
	Adopt     Action = "adopt"
	Update    Action = "update"
	Unchanged Action = "unchanged"
	Delete    Action = "delete"
	Orphan    Action = "orphan"
	HandOver  Action = "handover"
)

// plannedID stands for the id of an object that a plan creates. Harbor has no object with it.
const plannedID = "2147483647"

// Planned is what a reconcile would do.
type Planned struct {
	// Action is empty if Outcome stops the reconcile before it is known.
	Action  Action
	Outcome outcome.Outcome
	// ID is that of the existing object that was found, empty for none.
	ID string
	// Fields would change. NotCompared depend on a Secret that the plan does not have.
	Fields, NotCompared Fields
	// Changes have the values of those Fields that have one, or those of a new object.
	Changes []Change
	// Assumed says that the resource is taken to manage an existing object that it may not adopt.
	Assumed bool
	// Successor names the resource that gets the object in a HandOver.
	Successor string
	// Forecast is what the rules of a retention policy would delete. ForecastFailed says that the
	// artifacts could not be read.
	Forecast       *v1alpha1.RetentionForecast
	ForecastFailed bool
	// Warnings are what conditions would say beside Ready.
	Warnings []string
	// Object is the resource with the status that it would have.
	Object Managed
}

// Masked stands for a value that is secret.
const Masked = "[masked]"

// Change is the value of a field in Harbor, and the one that it would get. Old is empty for a new object.
type Change struct {
	Field string `json:"field"`
	Old   string `json:"old"`
	New   string `json:"new"`
}

// Change adds fields that a Preview finds.
func (p *Planned) Change(fields ...string) { p.Fields = p.Fields.union(fields) }

// ChangeValue adds a field with its values, which replace any that it has.
func (p *Planned) ChangeValue(field, old, next string) {
	p.Change(field)
	p.Changes = slices.DeleteFunc(p.Changes, func(c Change) bool { return c.Field == field })
	p.Changes = append(p.Changes, Change{Field: field, Old: old, New: next})
}

// Plan takes a resource through the steps of a reconcile up to the first write. It writes neither
// to Harbor nor through the settings' client. With statusUnknown, a resource that would be refused
// an existing object is taken to manage it already.
func (k Kind[P, R]) Plan(ctx context.Context, settings Settings, key client.ObjectKey, statusUnknown bool) Planned {
	r := &Reconciler[P, R]{Settings: settings, Kind: k}
	o, named, err := r.read(ctx, key)
	if err != nil {
		return Planned{Outcome: outcome.Fail{Reason: v1alpha1.ReasonInvalidSpec, Err: err}}
	}

	p := &pass[P, R]{before: o, object: copyOf(o), named: named, planned: &Planned{}}
	r.migrate(p)
	switch {
	case o.GetDeletionTimestamp() != nil:
		p.planned.Outcome = r.planDeletion(ctx, p)
	case o.GetPolicy().Harbor.Suspend:
		p.planned.Outcome = outcome.Wait{Reason: v1alpha1.ReasonSuspended, Message: "spec.suspend is set"}
	default:
		p.planned.Outcome = r.plan(ctx, p, statusUnknown)
	}

	p.planned.Object = p.object
	p.planned.ID = p.id
	return *p.planned
}

func (r *Reconciler[P, R]) plan(ctx context.Context, p *pass[P, R], statusUnknown bool) outcome.Outcome {
	for _, step := range []func(context.Context, *pass[P, R]) outcome.Outcome{r.connect, r.planDesired, r.planFind, r.arbitrate} {
		if o := step(ctx, p); o.Stops() {
			return o
		}
	}

	if p.id == "" {
		return r.planCreation(ctx, p)
	}

	o := r.claim(ctx, p)
	if refusal, ok := o.(outcome.Refuse); statusUnknown && (ok && refusal.Reason != v1alpha1.ReasonInvalidSpec) {
		p.own().Origin, p.own().Fields, p.object.GetHarborStatus().AppliedSecretsHash = v1alpha1.OriginCreated, p.named, r.hash(
			p,
			p.want,
		)
		p.object.SetRemoteID(p.id)
		o = r.claim(ctx, p)
		p.planned.Assumed = !o.Stops()
	}
	if o.Stops() {
		return o
	}

	return r.planUpdate(ctx, p)
}

// planDesired finds what is wanted. A Secret that the plan does not have gets two values in turn,
// which shows the fields that depend on it.
func (r *Reconciler[P, R]) planDesired(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	p.refs.standIn = "first"
	if o := r.desired(ctx, p); o.Stops() {
		return o
	}
	if p.refs.usedStandIn {
		refs := *p.refs
		refs.standIn = "second"
		other, _ := p.adapter.Desired(ctx, &refs, p.object)
		p.planned.NotCompared = slices.DeleteFunc(
			p.adapter.Diff(other, p.want),
			Fields(p.adapter.Diff(p.want, p.want)).Has,
		)
		if r.hash(p, other) != r.hash(p, p.want) {
			p.planned.NotCompared = p.planned.NotCompared.union(Fields{r.Kind.SecretField})
		}
	}

	p.refs.unverified = slices.DeleteFunc(p.refs.unverified, func(ref reference) bool {
		return ref.Into.GetRemoteID() == plannedID
	})
	return outcome.Continue{}
}

func (r *Reconciler[P, R]) planFind(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	if p.refs.project.ID == plannedID {
		p.forget()
		return outcome.Continue{} // A new project is empty.
	}
	return r.find(ctx, p)
}

func (r *Reconciler[P, R]) planCreation(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	p.planned.NotCompared = nil
	if r.Kind.Keeps && r.project(p.object) != "" {
		p.planned.Action = Update // Harbor makes the object together with the project.
	} else if o := r.mayCreate(p); o.Stops() {
		return o
	} else {
		p.planned.Action = Create
	}

	r.describeCreation(p)
	if p.refs.project.ID != plannedID {
		if o := r.preview(ctx, p); o.Stops() {
			return o
		}
	}

	p.own().Origin, p.own().Project = v1alpha1.OriginCreated, p.refs.project.Name
	p.object.SetRemoteID(plannedID)
	if p.object.GetRemoteID() == "" {
		p.object.SetRemoteID(plannedID + "/" + plannedID)
	}

	return outcome.Continue{}
}

func (r *Reconciler[P, R]) planUpdate(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	planned := p.planned
	planned.Fields = slices.DeleteFunc(r.differences(p, r.hash(p, p.want)), planned.NotCompared.Has)
	r.describeChanges(p)
	o := r.preview(ctx, p)
	switch {
	case slices.ContainsFunc(p.events, func(e notice) bool { return e.reason == v1alpha1.EventAdopted }):
		planned.Action = Adopt
	case len(planned.Fields) > 0:
		planned.Action = Update
	default:
		planned.Action = Unchanged
	}
	return o
}

// describeCreation adds the values in which a new object differs from an empty one.
func (r *Reconciler[P, R]) describeCreation(p *pass[P, R]) {
	if r.Kind.Secrets != nil && len(r.Kind.Secrets(p.want)) > 0 {
		p.planned.Changes = append(p.planned.Changes, Change{Field: r.Kind.SecretField, New: Masked})
	}
	describer, describes := p.adapter.(Describer[R])
	if !describes {
		return
	}
	var empty R
	for _, field := range p.adapter.Diff(empty, p.want) {
		if _, value, known := describer.Describe(field, empty, p.want); known {
			p.planned.Changes = append(p.planned.Changes, Change{Field: field, New: value})
		}
	}
}

// describeChanges adds the values of the fields that differ.
func (r *Reconciler[P, R]) describeChanges(p *pass[P, R]) {
	describer, describes := p.adapter.(Describer[R])
	for _, field := range p.planned.Fields {
		change := Change{Field: field}
		known := false
		if describes {
			change.Old, change.New, known = describer.Describe(field, p.live, p.want)
		}
		if known {
			p.planned.Changes = append(p.planned.Changes, change)
		} else if field == r.Kind.SecretField {
			p.planned.Changes = append(p.planned.Changes, Change{Field: field, Old: Masked, New: Masked})
		}
	}
}

func (r *Reconciler[P, R]) preview(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	if r.Kind.Preview == nil {
		return outcome.Continue{}
	}
	return r.Kind.Preview(ctx, r.scope(p), p.id, p.want, p.planned)
}

func (r *Reconciler[P, R]) planDeletion(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	if o := r.awaitSuccessor(ctx, p); o.Stops() {
		return o
	}

	p.planned.Action, p.planned.Successor = Orphan, p.successor
	if p.successor != "" {
		p.planned.Action = HandOver
	}
	if r.keeps(p) || !p.mayHaveObject() || p.object.GetPolicy().Harbor.Suspend {
		return outcome.Continue{}
	}
	if o := r.connect(ctx, p); o.Stops() {
		return o
	}
	if err := r.findForDeletion(ctx, p); harborclient.Is(err, harborclient.NotFound) {
		p.planned.Action = Unchanged
		return outcome.Continue{}
	} else if err != nil {
		return connection.Outcome(err)
	}
	if keeper, err := r.otherManager(ctx, p); keeper != nil || err != nil {
		return connection.Outcome(err)
	}

	protection, err := r.protectionOf(ctx, p)
	if protection != withoutResource {
		p.planned.Action = Delete
	}

	why := protection.explain(p.refs.project.Name)
	if r.Kind.Undeletable != nil {
		why = r.Kind.Undeletable(p.live)
	}
	if why != "" {
		p.planned.Warnings = append(p.planned.Warnings, why)
	}

	return connection.Outcome(err)
}
