package v1alpha1

import (
	"strconv"
	"strings"
)

// What the lifecycle of a remote object reads and records of each kind. An id is the text that Harbor's API takes in a path; where the object
// belongs to a project, it is that of the project and its own, with a slash between them. An object that Harbor has one of has the id "0".

func number(id string) int64 {
	n, err := strconv.ParseInt(id, 10, 64)
	if err != nil {
		return 0
	}
	return n
}

func text(id int64) string {
	if id == 0 {
		return ""
	}
	return strconv.FormatInt(id, 10)
}

func pair(project, id int64) string {
	if id == 0 {
		return ""
	}
	return text(project) + "/" + text(id)
}

func parts(id string) (project, own int64) {
	first, second, _ := strings.Cut(id, "/")
	return number(first), number(second)
}

// GetPolicy returns what the lifecycle depends on.
func (o *Project) GetPolicy() Policy { return o.Spec.Policy() }

// GetHarborStatus returns what every resource reports.
func (o *Project) GetHarborStatus() *HarborStatus { return &o.Status.HarborStatus }

// GetRemoteID returns the id in Harbor, empty for none.
func (o *Project) GetRemoteID() string { return text(o.Status.HarborProjectID) }

// SetRemoteID records it.
func (o *Project) SetRemoteID(id string) { o.Status.HarborProjectID = number(id) }

// GetPolicy returns what the lifecycle depends on.
func (o *Registry) GetPolicy() Policy { return o.Spec.Policy() }

// GetHarborStatus returns what every resource reports.
func (o *Registry) GetHarborStatus() *HarborStatus { return &o.Status.HarborStatus }

// GetRemoteID returns the id in Harbor, empty for none.
func (o *Registry) GetRemoteID() string { return text(o.Status.HarborRegistryID) }

// SetRemoteID records it.
func (o *Registry) SetRemoteID(id string) { o.Status.HarborRegistryID = number(id) }

// GetPolicy returns what the lifecycle depends on.
func (o *User) GetPolicy() Policy { return o.Spec.Policy() }

// GetHarborStatus returns what every resource reports.
func (o *User) GetHarborStatus() *HarborStatus { return &o.Status.HarborStatus }

// GetRemoteID returns the id in Harbor, empty for none.
func (o *User) GetRemoteID() string { return text(o.Status.HarborUserID) }

// SetRemoteID records it.
func (o *User) SetRemoteID(id string) { o.Status.HarborUserID = number(id) }

// GetPolicy returns what the lifecycle depends on.
func (o *UserGroupClaim) GetPolicy() Policy { return o.Spec.Policy() }

// GetHarborStatus returns what every resource reports.
func (o *UserGroupClaim) GetHarborStatus() *HarborStatus { return &o.Status.HarborStatus }

// GetRemoteID returns the id in Harbor, empty for none.
func (o *UserGroupClaim) GetRemoteID() string { return text(o.Status.HarborGroupID) }

// SetRemoteID records it.
func (o *UserGroupClaim) SetRemoteID(id string) { o.Status.HarborGroupID = number(id) }

// GetPolicy returns what the lifecycle depends on.
func (o *Member) GetPolicy() Policy { return o.Spec.Policy() }

// GetHarborStatus returns what every resource reports.
func (o *Member) GetHarborStatus() *HarborStatus { return &o.Status.HarborStatus }

// GetRemoteID returns the ids of the project and of the object in Harbor, empty for none.
func (o *Member) GetRemoteID() string { return pair(o.Status.HarborProjectID, o.Status.HarborMemberID) }

// SetRemoteID records them.
func (o *Member) SetRemoteID(id string) {
	o.Status.HarborProjectID, o.Status.HarborMemberID = parts(id)
}

// GetPolicy returns what the lifecycle depends on.
func (o *Robot) GetPolicy() Policy { return o.Spec.Policy() }

// GetHarborStatus returns what every resource reports.
func (o *Robot) GetHarborStatus() *HarborStatus { return &o.Status.HarborStatus }

// GetRemoteID returns the id in Harbor, empty for none.
func (o *Robot) GetRemoteID() string { return text(o.Status.HarborRobotID) }

// SetRemoteID records it. Another account has another token.
func (o *Robot) SetRemoteID(id string) {
	if next := number(id); next != o.Status.HarborRobotID {
		o.Status.HarborRobotID, o.Status.LastRotatedAt, o.Status.ExpiresAt = next, nil, nil
	}
}

// GetPolicy returns what the lifecycle depends on.
func (o *Label) GetPolicy() Policy { return o.Spec.Policy() }

// GetHarborStatus returns what every resource reports.
func (o *Label) GetHarborStatus() *HarborStatus { return &o.Status.HarborStatus }

// GetRemoteID returns the id in Harbor, empty for none.
func (o *Label) GetRemoteID() string { return text(o.Status.HarborLabelID) }

// SetRemoteID records it.
func (o *Label) SetRemoteID(id string) { o.Status.HarborLabelID = number(id) }

// GetPolicy returns what the lifecycle depends on.
func (o *Quota) GetPolicy() Policy { return o.Spec.policyWith(o.Spec.CreationPolicy) }

// GetHarborStatus returns what every resource reports.
func (o *Quota) GetHarborStatus() *HarborStatus { return &o.Status.HarborStatus }

// GetRemoteID returns the id in Harbor, empty for none.
func (o *Quota) GetRemoteID() string { return text(o.Status.HarborQuotaID) }

// SetRemoteID records it.
func (o *Quota) SetRemoteID(id string) { o.Status.HarborQuotaID = number(id) }

// GetPolicy returns what the lifecycle depends on.
func (o *ImmutableTagRule) GetPolicy() Policy { return o.Spec.Policy() }

// GetHarborStatus returns what every resource reports.
func (o *ImmutableTagRule) GetHarborStatus() *HarborStatus { return &o.Status.HarborStatus }

// GetRemoteID returns the ids of the project and of the object in Harbor, empty for none.
func (o *ImmutableTagRule) GetRemoteID() string {
	return pair(o.Status.HarborProjectID, o.Status.HarborImmutableRuleID)
}

// SetRemoteID records them.
func (o *ImmutableTagRule) SetRemoteID(id string) {
	o.Status.HarborProjectID, o.Status.HarborImmutableRuleID = parts(id)
}

// GetPolicy returns what the lifecycle depends on.
func (o *WebhookPolicy) GetPolicy() Policy { return o.Spec.Policy() }

// GetHarborStatus returns what every resource reports.
func (o *WebhookPolicy) GetHarborStatus() *HarborStatus { return &o.Status.HarborStatus }

// GetRemoteID returns the ids of the project and of the object in Harbor, empty for none.
func (o *WebhookPolicy) GetRemoteID() string {
	return pair(o.Status.HarborProjectID, o.Status.HarborWebhookPolicyID)
}

// SetRemoteID records them.
func (o *WebhookPolicy) SetRemoteID(id string) {
	o.Status.HarborProjectID, o.Status.HarborWebhookPolicyID = parts(id)
}

// GetPolicy returns what the lifecycle depends on.
func (o *RetentionPolicy) GetPolicy() Policy { return o.Spec.policyWith(o.Spec.CreationPolicy) }

// GetHarborStatus returns what every resource reports.
func (o *RetentionPolicy) GetHarborStatus() *HarborStatus { return &o.Status.HarborStatus }

// GetRemoteID returns the ids of the project and of the object in Harbor, empty for none.
func (o *RetentionPolicy) GetRemoteID() string {
	return pair(o.Status.HarborProjectID, o.Status.HarborRetentionID)
}

// SetRemoteID records them.
func (o *RetentionPolicy) SetRemoteID(id string) {
	if id != o.GetRemoteID() {
		o.Status.DryRun = nil
	}
	if id == "" {
		o.Status.forgetSchedule()
	}
	o.Status.HarborProjectID, o.Status.HarborRetentionID = parts(id)
}

// GetPolicy returns what the lifecycle depends on.
func (o *ReplicationPolicy) GetPolicy() Policy { return o.Spec.Policy() }

// GetHarborStatus returns what every resource reports.
func (o *ReplicationPolicy) GetHarborStatus() *HarborStatus { return &o.Status.HarborStatus }

// GetRemoteID returns the id in Harbor, empty for none.
func (o *ReplicationPolicy) GetRemoteID() string { return text(o.Status.HarborReplicationPolicyID) }

// SetRemoteID records it.
func (o *ReplicationPolicy) SetRemoteID(id string) { o.Status.HarborReplicationPolicyID = number(id) }

// GetPolicy returns what the lifecycle depends on.
func (o *ScannerRegistration) GetPolicy() Policy { return o.Spec.Policy() }

// GetHarborStatus returns what every resource reports.
func (o *ScannerRegistration) GetHarborStatus() *HarborStatus { return &o.Status.HarborStatus }

// GetRemoteID returns the id in Harbor, empty for none.
func (o *ScannerRegistration) GetRemoteID() string { return o.Status.HarborScannerID }

// SetRemoteID records it.
func (o *ScannerRegistration) SetRemoteID(id string) { o.Status.HarborScannerID = id }

// GetPolicy returns what the lifecycle depends on.
func (o *Configuration) GetPolicy() Policy { return o.Spec.policyWith(o.Spec.CreationPolicy) }

// GetHarborStatus returns what every resource reports.
func (o *Configuration) GetHarborStatus() *HarborStatus { return &o.Status.HarborStatus }

// GetRemoteID returns "0": Harbor has one.
func (o *Configuration) GetRemoteID() string { return "0" }

// SetRemoteID records nothing.
func (o *Configuration) SetRemoteID(string) {}

// GetPolicy returns what the lifecycle depends on.
func (o *GCSchedule) GetPolicy() Policy { return o.Spec.policyWith(o.Spec.CreationPolicy) }

// GetHarborStatus returns what every resource reports.
func (o *GCSchedule) GetHarborStatus() *HarborStatus { return &o.Status.HarborStatus }

// GetRemoteID returns "0": Harbor has one.
func (o *GCSchedule) GetRemoteID() string { return "0" }

// SetRemoteID records nothing.
func (o *GCSchedule) SetRemoteID(string) {}

// GetPolicy returns what the lifecycle depends on.
func (o *PurgeAuditSchedule) GetPolicy() Policy { return o.Spec.policyWith(o.Spec.CreationPolicy) }

// GetHarborStatus returns what every resource reports.
func (o *PurgeAuditSchedule) GetHarborStatus() *HarborStatus { return &o.Status.HarborStatus }

// GetRemoteID returns "0": Harbor has one.
func (o *PurgeAuditSchedule) GetRemoteID() string { return "0" }

// SetRemoteID records nothing.
func (o *PurgeAuditSchedule) SetRemoteID(string) {}

// GetPolicy returns what the lifecycle depends on.
func (o *ScanAllSchedule) GetPolicy() Policy { return o.Spec.policyWith(o.Spec.CreationPolicy) }

// GetHarborStatus returns what every resource reports.
func (o *ScanAllSchedule) GetHarborStatus() *HarborStatus { return &o.Status.HarborStatus }

// GetRemoteID returns "0": Harbor has one.
func (o *ScanAllSchedule) GetRemoteID() string { return "0" }

// SetRemoteID records nothing.
func (o *ScanAllSchedule) SetRemoteID(string) {}
