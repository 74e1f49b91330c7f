package v2alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Phase is the one-word summary of a resource.
//
// +kubebuilder:validation:Enum=Preparing;Running;Failed
type Phase string

const (
	// PhasePreparing says that the release does not serve yet, or no longer: it is not applied, waits for its Secrets, or has a
	// workload without an available pod.
	PhasePreparing Phase = "Preparing"
	// PhaseRunning says that a release is applied and every workload has a pod that serves. An upgrade keeps this phase, with
	// Progressing True.
	PhaseRunning Phase = "Running"
	// PhaseFailed says that a person has to look: a condition names what failed.
	PhaseFailed Phase = "Failed"
)

// ReleaseStatus is what every chart-backed kind reports of its release. Every field describes what was applied, not what
// was asked for. HooksVersion, HooksGeneration, RenderedKinds, Policies and Version are records the reconcilers read back.
type ReleaseStatus struct {
	// ObservedGeneration is the last generation that was reconciled.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// LastHandledReconcileAt is the value of the annotation reconcile.fluxcd.io/requestedAt that was last acted on.
	// +optional
	LastHandledReconcileAt string `json:"lastHandledReconcileAt,omitempty"`
	// Phase is the one-word summary.
	// +optional
	Phase Phase `json:"phase,omitempty"`
	// Serving says that every workload that users need serves, also while a change is refused or rolls out.
	// +optional
	Serving bool `json:"serving,omitempty"`
	// Interruption is set while a release that has served does not serve.
	// +optional
	Interruption *Interruption `json:"interruption,omitempty"`
	// Version is the chart version that is applied.
	// +optional
	Version string `json:"version,omitempty"`
	// GitLabVersion is the version of GitLab, such as 19.4.1: the one the chart deploys, or the one of the instance an
	// add-on belongs to.
	// +optional
	GitLabVersion string `json:"gitlabVersion,omitempty"`
	// TargetVersion is the chart version the resource converges to.
	// +optional
	TargetVersion string `json:"targetVersion,omitempty"`
	// LastAttemptedVersion is the chart version that was begun to be applied last, whether or not all of it arrived. Its
	// migrations may have changed the database, so nothing below it is applied. It is written after the hooks and before the first object.
	// +optional
	LastAttemptedVersion string `json:"lastAttemptedVersion,omitempty"`
	// HooksVersion is the chart version whose pre-install hooks completed. The reconciler reads it back.
	// +optional
	HooksVersion string `json:"hooksVersion,omitempty"`
	// HooksGeneration is the generation those hooks completed for; a failed reconcile resets it, so that they run again.
	// Waiting for a dependency does not.
	// +optional
	HooksGeneration int64 `json:"hooksGeneration,omitempty"`
	// HooksValuesDigest is the effectiveValuesDigest that the hooks of a GitLabCore completed for. Other values run them again, also
	// if they come from valuesFrom.
	// +optional
	HooksValuesDigest string `json:"hooksValuesDigest,omitempty"`
	// WrittenValuesDigest is effectiveValuesDigest without the operator's defaults, for a GitLabCore. Only a change of these values
	// can be postponed with a version.
	// +optional
	WrittenValuesDigest string `json:"writtenValuesDigest,omitempty"`
	// EffectiveValuesDigest tells one set of effective values from another. It is built over references and their
	// resource versions where Secrets are involved, never over their content.
	// +optional
	EffectiveValuesDigest string `json:"effectiveValuesDigest,omitempty"`
	// RenderedKinds lists what the release may own, as <apiVersion>/<Kind> in order. It is written before the first
	// object of a kind is applied, and a kind leaves it only after a clean list. The prune and the finalizer read it.
	// +listType=set
	// +optional
	RenderedKinds []string `json:"renderedKinds,omitempty"`
	// SkippedObjectsDigest tells one list of rendered RBAC and CRDs, which an administrator creates, from another. It is
	// compared so that the warning about them comes once.
	// +optional
	SkippedObjectsDigest string `json:"skippedObjectsDigest,omitempty"`
	// Policies records how the ReleasePolicies evaluated the applied release, so that a rule added later is reported and does not
	// stop it.
	// +optional
	Policies *PolicyStatus `json:"policies,omitempty"`
	// Conditions are Ready, Initialized, Available and what else the kind has, with Reconciling and Stalled while they
	// apply.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
	// CompletedJobs are the Jobs of the release that have succeeded. The reconciler does not create them again after they are deleted.
	// +listType=atomic
	// +optional
	CompletedJobs []CompletedJob `json:"completedJobs,omitempty"`
}

// Interruption is a time in which a release does not serve its users. It can be an ordinary restart.
type Interruption struct {
	// Since is when the operator first saw it. It is absent while a suspended release is scaled to zero.
	// +optional
	Since *metav1.Time `json:"since,omitempty"`
	// Outage says what is down, and why. It is absent during an ordinary restart.
	// +optional
	Outage string `json:"outage,omitempty"`
}

// CompletedJob is a Job that has succeeded.
type CompletedJob struct {
	// Name is the name of the Job.
	// +optional
	Name string `json:"name,omitempty"`
	// Digest identifies its rendered spec. Without it, the name alone counts.
	// +optional
	Digest string `json:"digest,omitempty"`
}

// PolicyStatus records how the ReleasePolicies evaluated the applied release.
type PolicyStatus struct {
	// Evaluated are the policies that were evaluated, each with what tells its states apart.
	// +listType=set
	Evaluated []string `json:"evaluated"`
	// Broken are the rules that what is applied breaks, each with the name of its policy: production/spec.validations[0].
	// +listType=set
	// +optional
	Broken []string `json:"broken,omitempty"`
	// Refused are the rules that keep the spec, or what it refers to, from being applied.
	// +listType=set
	// +optional
	Refused []string `json:"refused,omitempty"`
	// Offenders identifies, as RULE#DIGEST, each object or value of the applied release that breaks a rule.
	// +listType=atomic
	// +optional
	Offenders []string `json:"offenders,omitempty"`
}

// RanVersion is the chart version below which a release does not go, empty while none was applied.
func (s *ReleaseStatus) RanVersion() string {
	if s.LastAttemptedVersion != "" {
		return s.LastAttemptedVersion
	}
	return s.Version
}
