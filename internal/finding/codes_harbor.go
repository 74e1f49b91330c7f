package finding

// The codes of the Harbor kinds. docs/reference/codes/harbor.md explains them.
const (
	// RuleMisread is a selector, pattern or parameter that Harbor stores and then applies
	// differently from how it reads.
	RuleMisread Code = "RuleMisread"
	// HarborValueInvalid is a value that the CRD allows and Harbor rejects.
	HarborValueInvalid Code = "HarborValueInvalid"
	// HarborFieldIgnored is a field that has no effect in Harbor.
	HarborFieldIgnored Code = "HarborFieldIgnored"
	// RetentionKeepsLess is a change after which a retention policy deletes artifacts that it kept.
	RetentionKeepsLess Code = "RetentionKeepsLess"
)

// The codes of a change to Harbor resources.
const (
	// TokenRevoked is a change after which a robot account's token no longer works.
	TokenRevoked Code = "TokenRevoked"
	// TokenSecretRenamed is a renamed Robot whose Secret gets another name with it.
	TokenSecretRenamed Code = "TokenSecretRenamed"
	// ProjectMadePublic is a private project that becomes public.
	ProjectMadePublic Code = "ProjectMadePublic"
	// ImmutabilityRemoved is an immutable tag rule that is deleted, disabled or narrowed.
	ImmutabilityRemoved Code = "ImmutabilityRemoved"
	// DeletedByRename is a renamed Project, User or Label whose object is deleted in Harbor, and created again.
	DeletedByRename Code = "DeletedByRename"
	// DeletedByMove is a resource that moves to another namespace in one step, so that its object
	// may be deleted in Harbor.
	DeletedByMove Code = "DeletedByMove"
	// UntaggedDeleted is a garbage collection that begins to delete untagged artifacts.
	UntaggedDeleted Code = "UntaggedDeleted"
)
