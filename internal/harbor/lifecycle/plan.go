package lifecycle

import (
	"cmp"
	"context"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// plannedID is the placeholder id of an object that a plan would create. No object in Harbor has this id.
const plannedID = "2147483647"

// IsPlanned reports whether the project with an id exists only in a plan, so that Harbor cannot be asked about it.
func IsPlanned(projectID string) bool { return projectID == plannedID }

// Plan predicts a reconcile by running its steps up to the first write. It changes neither Harbor nor the cluster.
//
// statusUnknown says that the resource's status in the cluster is not available. A resource that may not adopt
// an existing object is then assumed to manage it already.
func (k Kind[P, R]) Plan(ctx context.Context, settings Settings, key client.ObjectKey, statusUnknown bool) Planned {
	r := &Reconciler[P, R]{Settings: settings, Kind: k}
	resource, named, err := r.read(ctx, key)
	if err != nil {
		return Planned{Outcome: outcome.Fail{Reason: v1alpha1.ReasonInvalidSpec, Err: err}}
	}

	p := &pass[P, R]{before: resource, object: copyOf(resource), named: named, planned: &Planned{}}
	r.migrate(p)

	switch {
	case resource.GetDeletionTimestamp() != nil:
		p.planned.Outcome = r.planDeletion(ctx, p)
	case resource.GetPolicy().Harbor.Suspend:
		p.planned.Outcome = outcome.Wait{Reason: v1alpha1.ReasonSuspended, Message: "spec.suspend is set"}
	default:
		p.planned.Outcome = r.planApply(ctx, p, statusUnknown)
	}

	p.planned.Object = p.object
	p.planned.ID = p.id
	return *p.planned
}

// planApply plans the creation, adoption or update of the resource's object.
func (r *Reconciler[P, R]) planApply(ctx context.Context, p *pass[P, R], statusUnknown bool) outcome.Outcome {
	steps := []func(context.Context, *pass[P, R]) outcome.Outcome{r.connect, r.planDesired, r.planFind, r.arbitrate}
	for _, step := range steps {
		if result := step(ctx, p); result.Stops() {
			return result
		}
	}

	if p.id == "" {
		return r.planCreation(ctx, p)
	}

	result := r.claim(ctx, p)
	refusal, refused := result.(outcome.Refuse)
	if statusUnknown && refused && refusal.Reason != v1alpha1.ReasonInvalidSpec {
		r.assumeOwnership(p)
		result = r.claim(ctx, p)
		p.planned.Assumed = !result.Stops()
	}
	if result.Stops() {
		return result
	}

	return r.planUpdate(ctx, p)
}

// assumeOwnership gives the resource the status that it would have if it had created the live object.
func (r *Reconciler[P, R]) assumeOwnership(p *pass[P, R]) {
	p.own().Origin = v1alpha1.OriginCreated
	p.own().Fields = p.named
	p.object.GetHarborStatus().AppliedSecretsHash = r.hash(p, p.want)
	p.object.SetRemoteID(p.id)
}

// planDesired computes the desired object, with a placeholder value for each Secret that the plan does not have.
func (r *Reconciler[P, R]) planDesired(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	p.refs.standIn = "first"
	if result := r.desired(ctx, p); result.Stops() {
		return result
	}
	if p.refs.usedStandIn {
		p.planned.NotCompared = r.fieldsFromMissingSecrets(ctx, p)
	}

	// Harbor cannot verify a reference to an object that is only planned.
	p.refs.unverified = slices.DeleteFunc(p.refs.unverified, func(ref reference) bool {
		return ref.Into.GetRemoteID() == plannedID
	})
	return outcome.Continue{}
}

// fieldsFromMissingSecrets finds the fields that depend on a missing Secret.
// It computes the desired object again with another placeholder, and returns the fields that change.
func (r *Reconciler[P, R]) fieldsFromMissingSecrets(ctx context.Context, p *pass[P, R]) Fields {
	refs := *p.refs
	refs.standIn = "second"
	variant, _ := p.adapter.Desired(ctx, &refs, p.object) // The same call has succeeded with the first placeholder.

	changed := Fields(p.adapter.Diff(variant, p.want))
	alwaysDifferent := Fields(p.adapter.Diff(p.want, p.want))
	changed = slices.DeleteFunc(changed, alwaysDifferent.Has)

	if r.hash(p, variant) != r.hash(p, p.want) {
		return changed.union(Fields{r.Kind.SecretField})
	}
	return changed
}

// planFind looks for the object in Harbor, unless its project is only planned and therefore empty.
func (r *Reconciler[P, R]) planFind(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	if p.refs.project.ID == plannedID {
		p.forget()
		return outcome.Continue{}
	}
	return r.find(ctx, p)
}

// planCreation plans a new object. The resource gets a placeholder id, so that its dependents can be planned too.
func (r *Reconciler[P, R]) planCreation(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	p.planned.NotCompared = nil

	// Harbor creates some objects, such as a quota, together with their project.
	createdWithProject := r.Kind.Keeps && r.project(p.object) != ""
	if createdWithProject {
		p.planned.Action = Update
	} else {
		if result := r.checkCreation(p); result.Stops() {
			return result
		}
		p.planned.Action = Create
	}

	r.describeCreation(p)
	if result := r.runPreview(ctx, p); result.Stops() {
		return result
	}

	p.own().Origin = v1alpha1.OriginCreated
	p.own().Project = p.refs.project.Name
	p.object.SetRemoteID(plannedID)
	if p.object.GetRemoteID() == "" {
		// This kind accepts only ids of the form "<project>/<object>".
		p.object.SetRemoteID(plannedID + "/" + plannedID)
	}

	return outcome.Continue{}
}

// planUpdate plans the changes to an existing object that the resource owns or adopts.
func (r *Reconciler[P, R]) planUpdate(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	secretsHash := r.hash(p, p.want)
	r.completeDesired(p)

	changed := r.changedFields(p, secretsHash)
	p.planned.Fields = slices.DeleteFunc(changed, p.planned.NotCompared.Has)
	r.describeChanges(p)

	// The preview may add fields, so it runs before the action is chosen.
	result := r.runPreview(ctx, p)

	adopted := slices.ContainsFunc(p.events, func(event notice) bool { return event.reason == v1alpha1.EventAdopted })
	switch {
	case adopted:
		p.planned.Action = Adopt
	case len(p.planned.Fields) > 0:
		p.planned.Action = Update
	default:
		p.planned.Action = Unchanged
	}

	return result
}

// planDeletion plans whether the object of a deleted resource is handed over, left in Harbor or deleted.
func (r *Reconciler[P, R]) planDeletion(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	if result := r.awaitSuccessor(ctx, p); result.Stops() {
		return result
	}
	if p.successor != "" {
		p.planned.Action = HandOver
		p.planned.Successor = p.successor
		return outcome.Continue{}
	}

	// The object stays in Harbor unless it passes all the checks below.
	p.planned.Action = Orphan
	if r.keeps(p) || !p.mayHaveObject() || p.object.GetPolicy().Harbor.Suspend {
		return outcome.Continue{}
	}
	if result := r.connect(ctx, p); result.Stops() {
		return result
	}

	err := r.findForDeletion(ctx, p)
	if harborclient.Is(err, harborclient.NotFound) {
		p.planned.Action = Unchanged
		return outcome.Continue{}
	}
	if err != nil {
		return connection.Outcome(err)
	}

	manager, err := r.otherManager(ctx, p)
	if err != nil {
		return connection.Outcome(err)
	}
	if manager != nil || r.keeps(p) {
		return outcome.Continue{}
	}
	if r.disables(p) {
		p.planned.Action = Disable
		if r.Kind.Automation != nil {
			warning := "the adopted policy stays in Harbor, but " + r.Kind.DisabledState
			p.planned.Warnings = append(p.planned.Warnings, warning)
		}
		if r.Kind.DeletesIfRefused {
			p.planned.Warnings = append(p.planned.Warnings, "the object is deleted if Harbor refuses to disable it")
		}
		return outcome.Continue{}
	}

	// If this check fails, the plan shows the deletion together with the error.
	imageProtection, err := r.protectionOf(ctx, p)
	if imageProtection == notNeeded {
		cause, outage := r.mustStay(ctx, p)
		err = cmp.Or(err, outage)
		if cause != "" {
			p.planned.Warnings = append(p.planned.Warnings, cause)
			return connection.Outcome(err)
		}
	}

	r.describeDeletion(p, imageProtection)
	return connection.Outcome(err)
}

// describeDeletion adds the Delete action to the plan, unless the object stays to protect images.
// It adds a warning if the object stays or its deletion would be blocked.
func (r *Reconciler[P, R]) describeDeletion(p *pass[P, R], imageProtection protection) {
	if imageProtection != withoutResource {
		p.planned.Action = Delete
	}

	warning := imageProtection.explain(p.refs.project.Name)
	if r.Kind.Undeletable != nil {
		warning = r.Kind.Undeletable(p.live)
	}
	if warning != "" {
		p.planned.Warnings = append(p.planned.Warnings, warning)
	}
}

// describeCreation adds to the plan the values in which the new object differs from an empty object.
func (r *Reconciler[P, R]) describeCreation(p *pass[P, R]) {
	if r.Kind.Secrets != nil && len(r.Kind.Secrets(p.want)) > 0 {
		p.planned.Changes = append(p.planned.Changes, Change{Field: r.Kind.SecretField, New: Masked})
	}

	describer, ok := p.adapter.(Describer[R])
	if !ok {
		return
	}

	var empty R
	for _, field := range p.adapter.Diff(empty, p.want) {
		if _, value, known := describer.Describe(field, empty, p.want); known {
			p.planned.Changes = append(p.planned.Changes, Change{Field: field, New: value})
		}
	}
}

// describeChanges adds to the plan the old and new values of the changed fields. Secret values are masked.
func (r *Reconciler[P, R]) describeChanges(p *pass[P, R]) {
	describer, canDescribe := p.adapter.(Describer[R])

	for _, field := range p.planned.Fields {
		if canDescribe {
			if oldValue, newValue, known := describer.Describe(field, p.live, p.want); known {
				p.planned.Changes = append(p.planned.Changes, Change{Field: field, Old: oldValue, New: newValue})
				continue
			}
		}

		if field == r.Kind.SecretField {
			p.planned.Changes = append(p.planned.Changes, Change{Field: field, Old: Masked, New: Masked})
		}
	}
}

// runPreview lets the kind add its own effects to the plan, such as the rotation of a token.
func (r *Reconciler[P, R]) runPreview(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	if result := p.refuseDatelessCron(); result.Stops() {
		return result
	}
	if r.Kind.Preview == nil {
		return outcome.Continue{}
	}
	return r.Kind.Preview(ctx, r.scope(p), p.id, p.want, p.planned)
}
