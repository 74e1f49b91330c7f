package finding

// Codes about the spec of a Harbor resource. docs/reference/codes/harbor.md explains each code.
const (
	// RuleMisread reports a selector, pattern or parameter that Harbor accepts, but interprets differently than a
	// reader would expect.
	RuleMisread Code = "RuleMisread"
	// HarborValueInvalid reports a value that the CRD allows and Harbor rejects.
	HarborValueInvalid Code = "HarborValueInvalid"
	// HarborFieldIgnored reports a field that has no effect in Harbor.
	HarborFieldIgnored Code = "HarborFieldIgnored"
	// ConnectionRefused reports a resource that its ClusterHarborConnection does not allow in its namespace.
	ConnectionRefused Code = "ConnectionRefused"
	// RetentionKeepsLess reports a change after which a retention policy deletes artifacts that it used to keep.
	RetentionKeepsLess Code = "RetentionKeepsLess"
)

// Codes about the side effects that a change to a resource has in Harbor.
const (
	// TokenRevoked reports a change after which a robot account's token no longer works.
	TokenRevoked Code = "TokenRevoked"
	// TokenSecretRenamed reports a renamed Robot whose Secret is renamed too.
	TokenSecretRenamed Code = "TokenSecretRenamed"
	// ProjectMadePublic reports a private project that becomes public.
	ProjectMadePublic Code = "ProjectMadePublic"
	// ImmutabilityRemoved reports an immutable tag rule that is deleted, disabled or narrowed.
	ImmutabilityRemoved Code = "ImmutabilityRemoved"
	// DeletedByRename reports a renamed Project, User or Label whose object is deleted in Harbor, and created again.
	DeletedByRename Code = "DeletedByRename"
	// DeletedByMove reports a resource that moves to another namespace in one step, so that its object may be
	// deleted in Harbor.
	DeletedByMove Code = "DeletedByMove"
	// PolicyStopped reports a deleted retention, webhook or replication policy whose adopted object may stop.
	PolicyStopped Code = "PolicyStopped"
	// UntaggedDeleted reports a garbage collection that begins to delete untagged artifacts.
	UntaggedDeleted Code = "UntaggedDeleted"
)
