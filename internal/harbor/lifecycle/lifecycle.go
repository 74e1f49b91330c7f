// Package lifecycle keeps an object in Harbor as a resource asks for it: found or created, compared, changed, and deleted with it.
//
// It knows no kind. A kind is an Adapter, which speaks with Harbor about one sort of object and sees no status, and a row of traits.
//
//	connection ► bound? ► what is wanted ► what is there ► the only owner? ─┬─ nothing: create ─┬► same? ► change ► read back ► publish ► report
//	                                                                        └─ not ours: adopt ─┘
package lifecycle

import (
	"context"

	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Managed is a resource with an object in Harbor.
type Managed interface {
	client.Object
	// GetPolicy returns what the lifecycle depends on.
	GetPolicy() v1alpha1.Policy
	// GetHarborStatus returns what every resource reports, to read and to change.
	GetHarborStatus() *v1alpha1.HarborStatus
	// GetRemoteID returns the id in Harbor, empty for none, and SetRemoteID records it.
	GetRemoteID() string
	SetRemoteID(id string)
}

// Adapter speaks with Harbor about objects of one sort. R is what it sends and reads back. Each method may be called again after any failure.
type Adapter[P Managed, R any] interface {
	// Desired returns what Harbor should have. It is the only method that sees the resource, and may read what it refers to.
	Desired(ctx context.Context, refs *References, o P) (R, outcome.Outcome)
	// Find returns the object with this id, or, where that is empty, the one that is what is wanted by its name. The error is of class
	// NotFound where there is none. It changes nothing.
	Find(ctx context.Context, id string, want R) (found string, live R, err error)
	// Create makes the object. What creation cannot set is set by the Update after it.
	Create(ctx context.Context, want R) (id string, err error)
	// Update makes an object what is wanted.
	Update(ctx context.Context, id string, live, want R) error
	// Delete deletes an object that was just identified; one that is gone is no error.
	Delete(ctx context.Context, id string) error
	// Diff names the fields of the spec in which an object, as far as Harbor shows it, is not what is wanted.
	Diff(live, want R) []string
}

// Describer is an Adapter that shows people the values of the fields that Diff names.
type Describer[R any] interface {
	// Describe returns the value of a field in Harbor and the wanted one, each without what may be secret. It returns false for another field.
	Describe(field string, live, want R) (old, next string, known bool)
}

// Preserver is an Adapter whose Desired fills in fields that the spec leaves out.
type Preserver[R any] interface {
	// Preserve returns what is wanted of an adopted object: Harbor's value in every field that is not named.
	Preserve(live, want R, named Fields) R
}

// Defaulted is an Adapter for objects that Harbor makes itself. Replacing a default needs no adoption.
type Defaulted[R any] interface {
	// Foreign describes what the resource would replace that is neither a default nor in a field it manages, empty for nothing.
	Foreign(ctx context.Context, live, want R, managed Fields) (string, error)
}

// Resetter is an Adapter whose Desired leaves fields open that the spec leaves out.
type Resetter[R any] interface {
	// Reset returns what is wanted with Harbor's default in each open field that reset selects. It does not modify want.
	Reset(live, want R, reset func(field string) bool) R
}

// Keeper is a Resetter with fields that are too dangerous to reset. Their removal is only reported.
type Keeper interface {
	// KeepsRemoved reports whether a field is one of them.
	KeepsRemoved(field string) bool
}

// Marker is an Adapter whose Create marks the object. The mark is then the only evidence that a request with a lost answer created it.
type Marker[R any] interface {
	// Marked reports whether the object has the mark of this resource.
	Marked(live, want R) bool
}

// Witness is an Adapter whose objects show more about their creation than the fields that a spec names.
type Witness[R any] interface {
	// OnlyAsRequested reports whether nothing else about the object contradicts that the request for want created it.
	OnlyAsRequested(ctx context.Context, live, want R) (bool, error)
}

// Staged is an Adapter whose Create leaves fields to the Update after it.
type Staged interface {
	// SetAfterCreation names those fields as Diff does.
	SetAfterCreation() []string
}

// Recognizer is an Adapter whose objects may have more than one fingerprint.
type Recognizer[R any] interface {
	// Recognizes reports whether a recorded fingerprint, which is never empty, is that of the object.
	Recognizes(recorded string, live, want R) bool
}

// Renamable is an Adapter whose objects can be renamed in Harbor. They keep their id and fingerprint, and Update renames them back.
type Renamable[R any] interface {
	// FindRenamed is Find with an id, whatever name the object has.
	FindRenamed(ctx context.Context, id string, want R) (found string, live R, err error)
}

// Kind is one kind of resource: a row of the table of kinds.
type Kind[P Managed, R any] struct {
	// Name is the kind, such as Project.
	Name string
	// New returns an empty resource, and List an empty list.
	New  func() P
	List func() client.ObjectList
	// Adapter speaks with one Harbor.
	Adapter func(*harborclient.Client) Adapter[P, R]
	// Identity is what the object is called in Harbor, within its project. Two resources with one identity on one Harbor cannot both manage it: the older one
	// does. Nil means that no two can be meant.
	Identity func(P) string
	// Names reports whether a resource names the object of a fingerprint, for kinds whose Identity has names of other resources. It may be nil.
	Names func(ctx context.Context, resources client.Reader, o P, fingerprint string) bool
	// Replaces says that next needs a new object although it has the identity of old. It may be nil.
	Replaces func(old, next P) bool
	// Depart passes on what Publish wrote, once the object is handed over or deleted. It may be nil.
	Depart func(ctx context.Context, d Departure[P]) error
	// Fingerprint tells an object from another with the same id and name. Nil means that Harbor shows nothing that does.
	Fingerprint func(R) string
	// Incompatible says why an existing object can never become what is wanted, empty if it can.
	Incompatible func(live, want R) string
	// Shared says that each field of the object is adopted on its own.
	Shared bool
	// ManagedOnceApplied are the fields that count as managed only after Publish has called Scope.MarkApplied.
	ManagedOnceApplied Fields
	// OutlivesProject says that Harbor keeps the object when its project is deleted.
	OutlivesProject bool
	// Interval is the drift detection interval where neither the resource nor the operator has one.
	Interval Again
	// Project names the project that an object is part of, empty for none. What is in the project of a resource may be adopted by everyone who
	// may write the resource. Nil means that no object is part of one.
	Project func(P) string
	// Keeps says that the object stays in Harbor when its resource goes, as it was not made for it.
	Keeps bool
	// ReadOnly says that a resource never changes an existing object, so that it needs no adoption.
	ReadOnly bool
	// EndsWithResource says that an adopted object must not stay in effect if a resource without deletionPolicy is deleted. It may be nil.
	EndsWithResource func(P) bool
	// Automation is set for a kind whose objects make Harbor delete or send on its own. It takes the place of EndsWithResource.
	Automation *Automation[P, R]
	// Disable takes such an object out of effect. Nil means that the object is deleted.
	Disable func(ctx context.Context, s *Scope[P, R], id string, want R) error
	// DeletesIfRefused says that the object is deleted if Harbor refuses Disable, because a revocation must not wait.
	DeletesIfRefused bool
	// DisabledState describes the object after Disable, for events.
	DisabledState string
	// Protects says that an object protects the images of its project, so that it is not deleted ahead of the project. It may be nil.
	Protects func(live R) bool
	// MustStay says why deleting an object would lose data, so that only its resource goes. It is empty otherwise, and only reads. It may be nil.
	// An error means that Harbor is unavailable, so that the deletion is tried again.
	MustStay func(ctx context.Context, s *Scope[P, R], want R) (string, error)
	// Undeletable says why Harbor refuses to delete an object for now, empty if that is not known. Only a plan asks. It may be nil.
	Undeletable func(live R) string
	// ExplainDropped says why Harbor does not store one of the fields, empty if that is not known. It may be nil.
	ExplainDropped func(stored, want R, dropped Fields) string
	// DeletionWarning returns the Warning event for an object that was deleted, with an empty message for none. It may be nil.
	DeletionWarning func(live R) (reason, message string)
	// Secrets are the parts of what is wanted that Harbor never shows. They are sent again when they change.
	Secrets func(R) []string
	// SecretField names them in events.
	SecretField string
	// HasSecrets reports whether the object has secrets that still fit what is wanted. Adoption keeps those. Nil means no.
	HasSecrets func(live, want R) bool
	// WithoutSecrets returns what is wanted without them. Update gets that where Harbor has them already; nil means that it always gets them.
	WithoutSecrets func(R) R
	// CachedByHarbor reports whether Harbor may still show the old value of a field after an update. It may be nil.
	CachedByHarbor func(field string) bool
	// BeforeWrite may stop the creation or an update of the object. The id is empty for a creation. It may be nil.
	BeforeWrite func(ctx context.Context, s *Scope[P, R], id string, want R) outcome.Outcome
	// AfterUpdate gets the object as Harbor shows it after an update. It may be nil.
	AfterUpdate func(s *Scope[P, R], stored R)
	// Preview adds to a plan what BeforeWrite and Publish would do, and only reads. The id is empty for a creation. It may be nil.
	Preview func(ctx context.Context, s *Scope[P, R], id string, want R, planned *Planned) outcome.Outcome
	// Borrowed says that the resource has not changed its object for good, so that deleting it leaves the object. It may be nil.
	Borrowed func(P) bool
	// Unfinished says that the object may have a temporary change, which Undo takes back before the object is left in Harbor. Both may be nil.
	Unfinished func(P) bool
	Undo       func(ctx context.Context, harbor *harborclient.Client, id string, live R) error
	// Publish writes what Harbor gave into the cluster; nil for nothing. It returns when it wants to be called again, zero for never.
	Publish func(ctx context.Context, s *Scope[P, R], id string, want R) (again Again, o outcome.Outcome)
	// Urgent returns the part of the spec that is applied while the rest is blocked. The adapter must be a Preserver. It may be nil.
	Urgent func(ctx context.Context, refs *References, o P) Urgent[R]
	// Safeguard runs after every reconcile, also after one that failed. It may be nil.
	Safeguard Safeguard[P, R]
}

// Scope is what BeforeWrite, Publish and a Safeguard may use.
type Scope[P Managed, R any] struct {
	// Object is the resource, whose status it may change.
	Object P
	// Live is the object as it was read at the start of the pass, zero for none.
	Live R
	// Created says that this reconcile has created the object.
	Created bool
	// Adopted says that this reconcile has adopted the object. A restored or renamed resource adopts nothing.
	Adopted bool
	// Planning says that this reconcile is only a plan.
	Planning bool
	// StoredInstead is the object in Harbor if an update did not store all of its fields. It is nil otherwise.
	StoredInstead *R
	// Record writes the status at once.
	Record func(context.Context) outcome.Outcome
	// Harbor is the connection.
	Harbor connection.Connection
	// Client reads live and writes.
	Client client.Client
	// Adapter is that of the pass.
	Adapter Adapter[P, R]
	// References must be verified before a write to Harbor.
	References *References
	// Flag sets a condition to True, or removes it for an empty message.
	Flag func(conditionType, reason, message string)
	// MarkApplied records that Harbor has accepted a field of Kind.ManagedOnceApplied.
	MarkApplied func(field string)
	// Now is the clock.
	Now Clock
	// Tell makes an event of something that was done.
	Tell func(reason, format string, args ...any)
	// Warn sends a warning event at once.
	Warn func(reason, message string)
	// RetryAfter says when to try again if the pass ends in a wait or a refusal.
	RetryAfter func(Again)
	// RetryAtNextCheck is RetryAfter with the time of the next drift detection.
	RetryAtNextCheck func()
}

// Settings are those of the operator.
type Settings struct {
	// Client reads live and writes; Cached reads resources of this group.
	Client client.Client
	Cached client.Reader
	// Connections finds the Harbor of a resource.
	Connections *connection.Resolver
	// Events tells people what happened.
	Events events.EventRecorder
	// Wake follows Secrets and referenced resources. It may be nil.
	Wake *wake.Tracker
	// Namespace is the operator's, where objects that are left in Harbor are reported. CountLeft counts them, and may be nil.
	Namespace string
	CountLeft func(kind string)
	// CreationPolicy is that of resources that name none.
	CreationPolicy v1alpha1.CreationPolicy
	// Drift is how often Harbor is compared with resources that do not say it; 0 is never.
	Drift Again
	// RenameGrace is how long a deleted resource waits for one that names the same object.
	RenameGrace Again
	// Concurrency is how many resources of one kind are reconciled at once. Setup sets it.
	Concurrency int
	// CrossNamespace lets resources refer to projects and registries of other namespaces.
	CrossNamespace bool
	// Spread gives each resource its own moment in the drift detection interval. Otherwise the interval starts with each reconcile.
	Spread bool
	// Now is the clock.
	Now Clock
}
