package v1alpha1

const (
	// ReasonAwaitingSuccessor says that a deleted resource waits briefly for one that names the same object, as after a rename in Git.
	ReasonAwaitingSuccessor = "AwaitingSuccessor"
	// EventHandedOver (Normal) says that a deleted resource left its object to another one.
	EventHandedOver = "HandedOver"
	// EventSecretTakenOver (Normal) says that a Robot now writes a Secret that was written for a deleted one.
	EventSecretTakenOver = "SecretTakenOver"
	// EventTokenMoved (Normal) says that the token of a Robot was copied into its new Secret or key.
	EventTokenMoved = "TokenMoved"
)

// AnnotationTokenMovedTo on an earlier Secret of a Robot names the Secret that took its place. The earlier one is no longer updated.
const AnnotationTokenMovedTo = "harbor.harbor-operator.io/token-moved-to"

// AnnotationTokenRevoked on a Secret of a deleted Robot says that its account was deleted too, so that another Robot may take it over.
const AnnotationTokenRevoked = "harbor.harbor-operator.io/token-revoked"
