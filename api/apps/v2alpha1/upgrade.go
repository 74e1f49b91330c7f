package v2alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// UpgradeStep is one step of the upgrade to one chart version. They come in the order below.
//
// +kubebuilder:validation:Enum=PreMigrations;Rollout;Migrations;Restart;BatchedMigrations;Window;Preflight;Backup
type UpgradeStep string

const (
	// UpgradeWindow waits for the maintenance window or for approval. It can last for weeks, and nothing is wrong meanwhile.
	UpgradeWindow UpgradeStep = "Window"
	// UpgradePreflight waits for a healthy instance, then runs a read-only Job on the new image, which checks PostgreSQL and Redis.
	UpgradePreflight UpgradeStep = "Preflight"
	// UpgradeBackup backs up the running version with its toolbox.
	UpgradeBackup UpgradeStep = "Backup"
	// UpgradePreMigrations runs the migrations that the new version needs before its first pod starts. The old pods serve.
	UpgradePreMigrations UpgradeStep = "PreMigrations"
	// UpgradeRollout replaces the pods of webservice and Sidekiq. The new ones start although migrations are left.
	UpgradeRollout UpgradeStep = "Rollout"
	// UpgradeMigrations runs all migrations, with those that need every pod to be new.
	UpgradeMigrations UpgradeStep = "Migrations"
	// UpgradeRestart replaces the pods once more: from now on they start only with a complete database schema.
	UpgradeRestart UpgradeStep = "Restart"
	// UpgradeBatchedMigrations waits until GitLab has finished its batched background migrations.
	UpgradeBatchedMigrations UpgradeStep = "BatchedMigrations"
)

// Prepares reports whether a step comes before the first change of its hop, so that the hop can still be canceled.
func (s UpgradeStep) Prepares() bool {
	return s == UpgradeWindow || s == UpgradePreflight || s == UpgradeBackup
}

// UpgradeStatus is how far an upgrade is. It goes through one chart version after the other.
type UpgradeStatus struct {
	// Version is the chart version that is being applied, or that waits in the stages Window, Preflight and Backup.
	Version string `json:"version"`
	// GitLabVersion is the version of GitLab it deploys.
	// +optional
	GitLabVersion string `json:"gitlabVersion,omitempty"`
	// Hop is the number of the current upgrade step, from 1. Each chart version on the way to the target is one upgrade step.
	Hop int32 `json:"hop"`
	// Hops is the number of upgrade steps.
	Hops int32 `json:"hops"`
	// Step is the current stage of the upgrade step.
	Step UpgradeStep `json:"step"`
	// StepStartedAt is when the stage began.
	StepStartedAt metav1.Time `json:"stepStartedAt"`
	// NextWindow is when the maintenance window opens next. It is absent while the window is open, and once the upgrade step has begun.
	// +optional
	NextWindow *metav1.Time `json:"nextWindow,omitempty"`
	// ValuesHeld says that changed values are postponed until the upgrade begins, because they came with the version or are written for its chart.
	// +optional
	ValuesHeld bool `json:"valuesHeld,omitempty"`
}

// UpgradeHop is one chart version of an upgrade.
type UpgradeHop struct {
	// From is the chart version that the upgrade step starts from.
	// +optional
	From string `json:"from,omitempty"`
	// Version is the chart version that it applies.
	Version string `json:"version"`
	// Steps lists the stages that were started, in order. It is empty until the upgrade step starts.
	// +listType=atomic
	// +optional
	Steps []UpgradeStepRecord `json:"steps,omitempty"`
}

// UpgradeStepRecord says when a step ran.
type UpgradeStepRecord struct {
	// Step is the name of the stage.
	Step UpgradeStep `json:"step"`
	// StartedAt is when it began.
	StartedAt metav1.Time `json:"startedAt"`
	// FinishedAt is when it succeeded.
	// +optional
	FinishedAt *metav1.Time `json:"finishedAt,omitempty"`
	// Warning names what the preflight could not check.
	// +optional
	Warning string `json:"warning,omitempty"`
}

// MaintenanceWindow is a recurring period in which an upgrade step may begin. An upgrade step that has begun runs to its end.
type MaintenanceWindow struct {
	// Schedule says when the window opens, as a cron expression of five fields: "0 2 * * SAT". The weekday SAT#1 is the
	// first Saturday of the month, and SAT#L the last.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=256
	Schedule string `json:"schedule"`
	// Duration is how long it stays open, such as 4h or 90m: at least one minute.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=32
	Duration string `json:"duration"`
	// TimeZone is the IANA time zone of the schedule, such as Europe/Berlin. Absent means UTC.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	TimeZone string `json:"timeZone,omitempty"`
}

// BackupBeforeUpgrade runs the backup-utility of the chart's toolbox before an upgrade changes anything.
type BackupBeforeUpgrade struct {
	// Enabled makes the upgrade wait until the backup has succeeded.
	Enabled bool `json:"enabled"`
	// ExtraArgs are passed to backup-utility, such as ["--skip", "registry"].
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=1024
	// +listType=atomic
	// +optional
	ExtraArgs []string `json:"extraArgs,omitempty"`
}

// BegunHop returns status.upgrade unless its hop has changed nothing yet.
func (s *GitLabCoreStatus) BegunHop() *UpgradeStatus {
	if s.Upgrade == nil || s.Upgrade.Step.Prepares() {
		return nil
	}
	return s.Upgrade
}

// Upgrading reports whether the first hop of an upgrade has begun and its last one has not ended.
func (s *GitLabCoreStatus) Upgrading() bool {
	return s.BegunHop() != nil || s.Upgrade != nil && s.Upgrade.Hop > 1
}

// The reasons of the conditions Upgradeable and Progressing while a hop waits to begin. While the Job of the step Preflight or Backup
// runs, Progressing is True with the step as its reason.
const (
	// ReasonWaitingForWindow is a wait: the maintenance window is closed.
	ReasonWaitingForWindow = "WaitingForWindow"
	// ReasonPreflightFailed says that the preflight Job found a problem or cannot start, or that a reference is not resolved. It is tried
	// again. It is also the reason of the event (Warning).
	ReasonPreflightFailed = "PreflightFailed"
	// ReasonBackupFailed says that the backup before the upgrade failed or cannot start. It is also the reason of the event (Warning).
	ReasonBackupFailed = "BackupFailed"
)

// The reasons of the events about a hop that has not begun.
const (
	// EventPreflightIncomplete (Warning) names what the preflight could not check. The upgrade goes on.
	EventPreflightIncomplete = "PreflightIncomplete"
	// EventBackupComplete (Normal) says that the backup before the upgrade succeeded.
	EventBackupComplete = "BackupComplete"
	// EventUpgradeCanceled (Normal) says that a hop that had changed nothing is no longer asked for.
	EventUpgradeCanceled = "UpgradeCanceled"
)
