package v2alpha1

// ConditionChangeWarning has the warnings about the last change of the values or the version, such as a move of the database. It
// stops nothing, and stays until the next change.
const ConditionChangeWarning = "ChangeWarning"

// The reasons of a change that is held although no webhook refused it. Each is the code of its finding.
const (
	// ReasonDataLoss says that a StatefulSet would be replaced by one on empty volumes.
	ReasonDataLoss = "DataLoss"
	// ReasonUpdateRefused says that a field would change which the API server does not let change.
	ReasonUpdateRefused = "UpdateRefused"
)
