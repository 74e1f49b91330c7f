package v1alpha1

// The reasons of the condition Ready, of Stalled and Reconciling beside it, and of events.
const (
	// ReasonReconciled says that Harbor has what the spec asks for.
	ReasonReconciled = "Reconciled"
	// ReasonReachable and ReasonAuthenticated are those of a connection without and with credentials.
	ReasonReachable     = "Reachable"
	ReasonAuthenticated = "Authenticated"

	// ReasonInvalidSpec says that Harbor refuses the spec. Only a change of it helps.
	ReasonInvalidSpec = "InvalidSpec"
	// ReasonFieldsNotStored says that Harbor accepted a write without storing some fields, usually because it is too old.
	ReasonFieldsNotStored = "FieldsNotStored"
	// ReasonConflict says that Harbor already has an object of that name; creationPolicy decides whether it is taken over.
	ReasonConflict = "Conflict"
	// ReasonNotFound says that the object to adopt does not exist yet.
	ReasonNotFound = "NotFound"
	// ReasonOwnedByAnother says that another resource, which is older, manages the same object in Harbor.
	ReasonOwnedByAnother = "OwnedByAnother"
	// ReasonDependencyNotReady says that a referenced resource or Secret is missing, or not in Harbor yet.
	ReasonDependencyNotReady = "DependencyNotReady"
	// ReasonReferenceRefused says that a reference leads into another namespace or to another Harbor.
	ReasonReferenceRefused = "ReferenceRefused"
	// ReasonConnectionNotFound says that the connection does not exist, or none is named.
	ReasonConnectionNotFound = "ConnectionNotFound"
	// ReasonConnectionInvalid says that the connection cannot be used: its Secret, certificate or address.
	ReasonConnectionInvalid = "ConnectionInvalid"
	// ReasonConnectionRefused says that the connection does not allow this to the namespace.
	ReasonConnectionRefused = "ConnectionRefused"
	// ReasonHarborConnectionChanged says that the spec names another connection than the one the object was made with.
	ReasonHarborConnectionChanged = "HarborConnectionChanged"
	// ReasonUnauthorized and ReasonForbidden say what Harbor thinks of the credentials.
	ReasonUnauthorized = "Unauthorized"
	ReasonForbidden    = "Forbidden"
	// ReasonHarborUnavailable says that Harbor does not answer, or answers with an error of its own. It is tried again.
	ReasonHarborUnavailable = "HarborUnavailable"
	// ReasonDeletionBlocked says why Harbor does not delete the object yet.
	ReasonDeletionBlocked = "DeletionBlocked"

	// EventCreated, EventAdopted, EventUpdated and EventDeleted (Normal) say what was done in Harbor; EventDriftCorrected that it had
	// been changed there.
	EventCreated        = "Created"
	EventAdopted        = "Adopted"
	EventUpdated        = "Updated"
	EventDeleted        = "Deleted"
	EventDriftCorrected = "DriftCorrected"
	// EventTokenRotated (Normal) says that a robot account has another token, which is in its Secret.
	EventTokenRotated = "TokenRotated"
)

// Conditions that are present, and then True, only while they apply. They do not affect Ready.
const (
	// ConditionSuspended says that spec.suspend is set.
	ConditionSuspended = "Suspended"
	// ConditionSpecWarning lists the findings about the spec, one to a line. Its reason is a finding code.
	ConditionSpecWarning = "SpecWarning"
	// ConditionTokenUnavailable says that the Secret of a Robot has no working token.
	ConditionTokenUnavailable = "TokenUnavailable"
	// ConditionUnmanagedFields names fields that are absent from the spec and do not have their default in Harbor.
	ConditionUnmanagedFields = "UnmanagedFields"
	// ConditionInactive says that an adopted policy is disabled or has no schedule, and that the spec leaves it so.
	ConditionInactive = "Inactive"
	// ConditionGroupMismatch says that Harbor stores an LDAP group under another DN than a login uses, so that it grants nothing.
	ConditionGroupMismatch = "GroupMismatch"
)

// Further reasons of conditions and events.
const (
	// ReasonReconciling says that a new generation has not been compared with Harbor yet.
	ReasonReconciling = "Reconciling"
	// ReasonSuspended says that spec.suspend is set.
	ReasonSuspended = "Suspended"
	// ReasonDryRunRunning says that Harbor has not finished the dry run of a RetentionPolicy.
	ReasonDryRunRunning = "DryRunRunning"
	// ReasonDryRunFailed says that the dry run failed or was stopped.
	ReasonDryRunFailed = "DryRunFailed"
	// ReasonTokenKept says that an adopted robot account keeps a token that the Operator does not know.
	ReasonTokenKept = "TokenKept"
	// ReasonTokenRefused says that Harbor refuses a token, and that replacing it does not help.
	ReasonTokenRefused = "TokenRefused"
	// ReasonTokenRevoked says that the value of spec.tokenFrom was replaced in Harbor, and is not set again.
	ReasonTokenRevoked = "TokenRevoked"
	// ReasonOffInHarbor is the reason of Inactive.
	ReasonOffInHarbor = "OffInHarbor"
	// ReasonNotDefault is the reason of UnmanagedFields.
	ReasonNotDefault = "NotDefault"
	// ReasonDNNotNormalized is the reason of GroupMismatch.
	ReasonDNNotNormalized = "DNNotNormalized"

	// EventRecovered (Normal) says that a resource without status found its own object again.
	EventRecovered = "Recovered"
	// EventDryRunFinished (Normal) says how many artifacts a RetentionPolicy would delete.
	EventDryRunFinished = "DryRunFinished"
	// EventLeftInHarbor (Warning) says that a resource is gone and its object could not be deleted. It is Normal for an adopted object that is meant to stay.
	EventLeftInHarbor = "LeftInHarbor"
	// EventDefaultScannerDeleted (Warning) says that Harbor is left without a default scanner.
	EventDefaultScannerDeleted = "DefaultScannerDeleted"
	// EventTokenRestored (Warning) says that a robot account has a value of spec.tokenFrom again that it had lost.
	EventTokenRestored = "TokenRestored"
	// EventOwnershipNotSaved (Warning) says that the ownership Secret could not be written.
	EventOwnershipNotSaved = "OwnershipNotSaved"
)
