package v1alpha1

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Conditions about the artifacts of a project. They are present, and then True, only while they apply, and do not affect Ready.
const (
	// ConditionDeletesMore says that the next run of a RetentionPolicy deletes artifacts that were kept before a change.
	ConditionDeletesMore = "DeletesMore"
	// ConditionRuleUnmatched says that a retention rule or an immutable tag rule matches no artifact.
	ConditionRuleUnmatched = "RuleUnmatched"
	// ConditionArtifactsUnchecked says that the rules could not be matched against the project's artifacts.
	ConditionArtifactsUnchecked = "ArtifactsUnchecked"
	// ConditionScheduleArmed says that Harbor runs the earlier rules on a schedule during a dry run.
	ConditionScheduleArmed = "ScheduleArmed"
	// ConditionLimitUnchecked says that the next run could not be checked against spec.maxDeletions. Unlike the others, it keeps a resource from being Ready.
	ConditionLimitUnchecked = "LimitUnchecked"
)

// Reasons of those conditions.
const (
	// ReasonScheduledRun and ReasonManualRun say which run deletes more.
	ReasonScheduledRun = "ScheduledRun"
	ReasonManualRun    = "ManualRun"
	// ReasonNoMatch is the reason of RuleUnmatched.
	ReasonNoMatch = "NoMatch"
	// ReasonReadFailed is the reason of ArtifactsUnchecked.
	ReasonReadFailed = "ReadFailed"
	// ReasonDryRun is the reason of ScheduleArmed.
	ReasonDryRun = "DryRun"
	// ReasonScheduleRemoved and ReasonScheduleNotRemoved are those of LimitUnchecked. The second says that Harbor may run without the limit.
	ReasonScheduleRemoved    = "ScheduleRemoved"
	ReasonScheduleNotRemoved = "ScheduleNotRemoved"
)

// Events about a scheduled run that exceeds spec.maxDeletions. Both are warnings.
const (
	// EventRunStopped says that Harbor was told to stop the run.
	EventRunStopped = "RunStopped"
	// EventRunNotStopped says that the account may not list or stop runs.
	EventRunNotStopped = "RunNotStopped"
)

// RetentionForecast is what a run of retention rules would delete at one time.
type RetentionForecast struct {
	RetentionResult `json:",inline"`
	// TiesRetained is how many of the artifacts in wouldDelete stay at least. They tie for the last places of a rule that counts, and Harbor
	// chooses among them. maxDeletions is compared with the difference.
	// +optional
	TiesRetained int64 `json:"tiesRetained,omitempty"`
	// NewlyDeleted is how many of the deleted artifacts the earlier rules kept.
	// +optional
	NewlyDeleted int64 `json:"newlyDeleted,omitempty"`
	// NewlyDeletedArtifacts names up to 100 of those.
	// +listType=atomic
	// +optional
	NewlyDeletedArtifacts []string `json:"newlyDeletedArtifacts,omitempty"`
	// UnmatchedRules are the indexes of the rules that match no artifact.
	// +listType=atomic
	// +optional
	UnmatchedRules []int32 `json:"unmatchedRules,omitempty"`
	// Digest identifies the rules. The forecast of a change has the whole value of spec.acceptRules for that change.
	Digest string `json:"digest"`
	// Schedule is the cron of the run. Absent means by hand.
	// +optional
	Schedule string `json:"schedule,omitempty"`
	// NextRun is when the schedule runs next.
	// +optional
	NextRun *metav1.Time `json:"nextRun,omitempty"`
	// Time is when the artifacts were read.
	Time metav1.Time `json:"time"`
	// ReadSeconds is how long that took.
	// +optional
	ReadSeconds int64 `json:"readSeconds,omitempty"`
	// ObservedGeneration is the generation of the resource at that time.
	ObservedGeneration int64 `json:"observedGeneration"`
}

// MostDeleted is the most artifacts that the run deletes, however Harbor breaks ties.
func (f *RetentionForecast) MostDeleted() int64 { return f.WouldDelete - f.TiesRetained }

// Share says how much the run deletes, as in "4 of 9 artifacts".
func (f *RetentionForecast) Share() string {
	if f.TiesRetained > 0 {
		return fmt.Sprintf("up to %d of %d artifacts, chosen among %d because of ties", f.MostDeleted(), f.Total, f.WouldDelete)
	}
	return fmt.Sprintf("%d of %d artifacts", f.WouldDelete, f.Total)
}

// RetentionChange is a write to a retention policy.
type RetentionChange struct {
	// Schedule is its cron. Absent means none.
	// +optional
	Schedule string `json:"schedule,omitempty"`
	// Forecast is what its rules would delete. It is absent if the rules alone show that they delete nothing more.
	// +optional
	Forecast *RetentionForecast `json:"forecast,omitempty"`
}

// forgetSchedule drops what the status says of a policy that is not the resource's any more.
func (s *RetentionPolicyStatus) forgetSchedule() {
	s.Schedule, s.Forecast, s.NextForecast, s.Pending, s.EarlierRules = "", nil, nil, nil, nil
	s.AdoptedSchedule = nil
	s.Conditions = slices.DeleteFunc(s.Conditions, func(c metav1.Condition) bool {
		return slices.Contains([]string{
			ConditionDeletesMore, ConditionRuleUnmatched, ConditionArtifactsUnchecked, ConditionScheduleArmed, ConditionLimitUnchecked,
		}, c.Type)
	})
}
