package v2alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// The annotations of a GitLabCore that steer an upgrade. Each names a chart version, so that one that is left behind does not
// affect a later upgrade.
const (
	// AnnotationApproveUpgrade lists, separated by commas, the chart versions whose hops may begin under spec.upgrade.requireApproval.
	AnnotationApproveUpgrade = "operator.gitlab.com/approve-upgrade"
	// AnnotationUpgradeNow names a chart version of the upgrade. The hops up to it begin outside the maintenance window too.
	AnnotationUpgradeNow = "operator.gitlab.com/upgrade-now"
	// AnnotationIgnoreHealth names, as VERSION/STEP, the one step that goes on although a workload or a Job is unhealthy.
	AnnotationIgnoreHealth = "operator.gitlab.com/ignore-health"
	// AnnotationReplaceHop names a later patch that takes the place of the hop under way, without approval, window, preflight and backup.
	AnnotationReplaceHop = "operator.gitlab.com/replace-hop"
)

const (
	// ReasonWaitingForApproval is a wait, in the step Window: spec.upgrade.requireApproval is set and the hop is not approved.
	ReasonWaitingForApproval = "WaitingForApproval"
	// ReasonInstanceUnhealthy is a wait, in the step Preflight: a workload of the running version is not rolled out, or a Job has failed.
	ReasonInstanceUnhealthy = "InstanceUnhealthy"
	// ReasonValuesHeld is that of Progressing while changed values wait with a version that is rejected or not available.
	ReasonValuesHeld = "ValuesHeld"
	// ReasonObjectsMissing says that objects of the running version were deleted and cannot be recreated while a change or a Secret is waited for.
	ReasonObjectsMissing = "ObjectsMissing"
	// ReasonMountedSecretMissing says that a Secret, a ConfigMap or a key which new pods must mount is missing.
	ReasonMountedSecretMissing = "MountedSecretMissing"
)

// BackupRecord describes the backup that was made before an upgrade.
type BackupRecord struct {
	// Archive is the address of the archive in the object store. It is absent where an earlier operator started the backup.
	// +optional
	Archive string `json:"archive,omitempty"`
	// Missing is what the archive leaves out, such as artifacts.
	// +listType=atomic
	// +optional
	Missing []string `json:"missing,omitempty"`
	// Version is the chart version that made the archive and can restore it.
	Version string `json:"version"`
	// GitLabVersion is the version of GitLab in that chart.
	// +optional
	GitLabVersion string `json:"gitlabVersion,omitempty"`
	// FinishedAt is when the backup ended.
	FinishedAt metav1.Time `json:"finishedAt"`
}
