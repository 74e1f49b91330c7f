package v1alpha1

import (
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// RetentionPolicy says which tags of a project are kept when others are deleted.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=harbor
// +kubebuilder:printcolumn:name="PROJECT",type=string,JSONPath=`.spec.projectRef.name`
// +kubebuilder:printcolumn:name="CRON",type=string,JSONPath=`.status.schedule`
// +kubebuilder:printcolumn:name="DELETES",type=integer,JSONPath=`.status.forecast.wouldDelete`
// +kubebuilder:printcolumn:name="READY",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="REASON",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="MESSAGE",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
// +kubebuilder:printcolumn:name="AGE",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="WARNING",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="SpecWarning")].reason`
type RetentionPolicy struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec RetentionPolicySpec `json:"spec"`
	// +optional
	// +kubebuilder:default={"observedGeneration":-1}
	Status RetentionPolicyStatus `json:"status,omitempty"`
}

// RetentionPolicyList is a list of RetentionPolicy resources.
//
// +kubebuilder:object:root=true
type RetentionPolicyList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []RetentionPolicy `json:"items"`
}

// RetentionPolicySpec are rules and when they are applied. What no rule keeps is deleted.
type RetentionPolicySpec struct {
	SettingsSpec `json:",inline"`
	// CreationPolicy must be Adopt or CreateOrAdopt to replace anything but Harbor's defaults. Absent means the Operator's default.
	// +optional
	CreationPolicy CreationPolicy `json:"creationPolicy,omitempty"`
	// ProjectRef names the Project it belongs to.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="cannot be changed: create another resource for another project"
	ProjectRef ResourceReference `json:"projectRef"`
	// Rules say what is kept.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=15
	// +listType=atomic
	Rules []RetentionRule `json:"rules"`
	// Trigger says when. Absent means by hand.
	// +optional
	Trigger *RetentionTrigger `json:"trigger,omitempty"`
	// DryRun starts Harbor's dry run of the rules once per generation, and reports in status.dryRun what they would delete. The project
	// keeps the rules and the schedule that it had, unless the trigger is removed.
	// +optional
	DryRun bool `json:"dryRun,omitempty"`
	// AcceptRules applies a change that is blocked because it deletes more, or may do so. Copy the value from the message of the blocked
	// resource. It accepts that one change in that project, so a later change or a copy is checked again.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	AcceptRules string `json:"acceptRules,omitempty"`
	// MaxDeletions is the most artifacts that one scheduled run may delete. While the forecast is higher, a change that deletes more is
	// blocked, and the schedule is removed in Harbor. It is also removed before a run that cannot be forecast. Absent means no limit, so that
	// a change that deletes more needs acceptRules.
	// +kubebuilder:validation:Minimum=0
	// +optional
	MaxDeletions *int64 `json:"maxDeletions,omitempty"`
}

// RetentionRule keeps some tags.
type RetentionRule struct {
	// Disabled keeps the rule without effect.
	// +optional
	Disabled bool `json:"disabled,omitempty"`
	// Action is retain.
	// +kubebuilder:validation:Enum=retain
	// +optional
	Action string `json:"action,omitempty"`
	// Template says what is counted.
	// +kubebuilder:validation:Enum=latestPushedK;latestPulledN;nDaysSinceLastPush;nDaysSinceLastPull;always;latestActiveK;lastXDays
	Template string `json:"template"`
	// Params has the number under the name of the template, such as latestPushedK: 10.
	// +kubebuilder:validation:MaxProperties=1
	// +optional
	Params map[string]apiextensionsv1.JSON `json:"params,omitempty"`
	// TagSelectors choose the tags. Absent means all.
	// +kubebuilder:validation:MaxItems=15
	// +listType=atomic
	// +optional
	TagSelectors []Selector `json:"tagSelectors,omitempty"`
	// ScopeSelectors choose the repositories, under the key repository. Absent means all.
	// +kubebuilder:validation:MaxProperties=1
	// +kubebuilder:validation:XValidation:rule="self.all(k, k == 'repository')",message="knows one key: repository"
	// +optional
	ScopeSelectors map[string][]Selector `json:"scopeSelectors,omitempty"`
}

// RetentionTrigger says when rules are applied.
type RetentionTrigger struct {
	// Kind is Schedule.
	// +kubebuilder:validation:Enum=Schedule
	// +optional
	Kind string `json:"kind,omitempty"`
	// Settings has the schedule.
	// +optional
	Settings RetentionSettings `json:"settings,omitempty"`
}

// RetentionSettings are the settings of a trigger.
type RetentionSettings struct {
	// Cron has six fields, seconds first. Empty means by hand.
	// +kubebuilder:validation:MaxLength=255
	// +optional
	Cron string `json:"cron,omitempty"`
}

// RetentionPolicyStatus is what a RetentionPolicy reports.
type RetentionPolicyStatus struct {
	HarborStatus `json:",inline"`
	// HarborProjectID is the id of the project in Harbor.
	// +optional
	HarborProjectID int64 `json:"harborProjectID,omitempty"`
	// HarborRetentionID is the id of the policy.
	// +optional
	HarborRetentionID int64 `json:"harborRetentionID,omitempty"`
	// DryRun is the latest dry run, while spec.dryRun is set.
	// +optional
	DryRun *RetentionDryRun `json:"dryRun,omitempty"`
	// Schedule is the cron on which Harbor runs the policy. Absent means none.
	// +optional
	Schedule string `json:"schedule,omitempty"`
	// AdoptedSchedule is the schedule of an adopted policy whose spec has never had a trigger. spec.maxDeletions limits it too.
	// +optional
	AdoptedSchedule *AdoptedSchedule `json:"adoptedSchedule,omitempty"`
	// Forecast is what the next run of the rules in Harbor would delete. A policy without a schedule has one only after a change that deletes more.
	// +optional
	Forecast *RetentionForecast `json:"forecast,omitempty"`
	// NextForecast is when the forecast is renewed.
	// +optional
	NextForecast *metav1.Time `json:"nextForecast,omitempty"`
	// Pending is a change that was sent to Harbor and is not confirmed yet. Harbor may have it.
	// +optional
	Pending *RetentionChange `json:"pending,omitempty"`
	// EarlierRules are the first and the last rules that were replaced since the last scheduled run, as JSON. The forecast counts as newly
	// deleted what they kept.
	// +listType=atomic
	// +optional
	EarlierRules []string `json:"earlierRules,omitempty"`
	// Held describes a change that is not applied: it waits for spec.acceptRules, or a run would exceed spec.maxDeletions.
	// +optional
	Held *RetentionHold `json:"held,omitempty"`
	// PreviewOnly says that the resource has only made dry runs on a policy that existed before. Deleting it leaves that policy.
	// +optional
	PreviewOnly bool `json:"previewOnly,omitempty"`
}

// AdoptedSchedule is a schedule that was set in Harbor.
type AdoptedSchedule struct {
	// Cron is the schedule. Absent means none.
	// +optional
	Cron string `json:"cron,omitempty"`
	// Removed says that the Operator has removed the schedule because of spec.maxDeletions, and restores it later.
	// +optional
	Removed bool `json:"removed,omitempty"`
}

// ReasonRetentionHeld says that the rules of a RetentionPolicy wait for spec.acceptRules, or would exceed spec.maxDeletions.
// An ImmutableTagRule has it while a change of the rule waits for the same fields of that policy.
const ReasonRetentionHeld = "RetentionHeld"

// RetentionHold says why retention rules are not applied.
type RetentionHold struct {
	RetentionResult `json:",inline"`
	// Digest is the value of spec.acceptRules that applies the rules.
	Digest string `json:"digest"`
	// UnmatchedRules are the indexes in spec.rules of the rules that match no artifact.
	// +listType=atomic
	// +optional
	UnmatchedRules []int32 `json:"unmatchedRules,omitempty"`
}

// RetentionDryRun is one dry run in Harbor.
type RetentionDryRun struct {
	// ObservedGeneration is the generation whose rules were run.
	ObservedGeneration int64 `json:"observedGeneration"`
	// ExecutionID is the id of the run in Harbor, whose logs list every artifact. It is 0 until the run has started.
	ExecutionID int64 `json:"executionID"`
	// Result is absent until the run has succeeded.
	// +optional
	Result *RetentionResult `json:"result,omitempty"`
}

// RetentionResult says what retention rules would delete.
type RetentionResult struct {
	// Total is the number of artifacts in the repositories that the rules select.
	Total int64 `json:"total"`
	// WouldDelete is how many of them would be deleted.
	WouldDelete int64 `json:"wouldDelete"`
	// Artifacts names up to 100 of those, as REPOSITORY:TAGS or REPOSITORY@DIGEST.
	// +listType=atomic
	// +optional
	Artifacts []string `json:"artifacts,omitempty"`
}
