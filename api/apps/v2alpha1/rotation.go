package v2alpha1

// SecretChangePolicy says what happens when a Secret that running pods use has changed.
//
// +kubebuilder:validation:Enum=Report;Restart
type SecretChangePolicy string

const (
	// SecretChangeReport names the workloads that need a restart.
	SecretChangeReport SecretChangePolicy = "Report"
	// SecretChangeRestart also restarts them, as kubectl rollout restart does.
	SecretChangeRestart SecretChangePolicy = "Restart"
)

// ConditionRestartRequired is True while pods run that started before a Secret they use changed, and absent otherwise. It has no
// part in Ready.
const ConditionRestartRequired = "RestartRequired"

// The reasons of the condition RestartRequired, which are also those of its events.
const (
	// ReasonSecretChanged (Warning) names the Secrets and the command that restarts their workloads.
	ReasonSecretChanged = "SecretChanged"
	// ReasonRestarting (Normal) says that the operator has restarted the workloads, and that old pods are left.
	ReasonRestarting = "Restarting"
)
