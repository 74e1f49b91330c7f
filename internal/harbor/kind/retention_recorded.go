package kind

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// errPolicyGone means that Harbor no longer has the resource's policy, so there is no schedule to guard.
var errPolicyGone = errors.New("the policy in the status is no longer in Harbor")

// findRecordedPolicy connects to Harbor and reads the retention policy that the status records.
// The deletion limit uses it after a failed reconcile, so it needs neither the Project resource nor a valid spec.
// It returns errPolicyGone if the policy was deleted or replaced.
func findRecordedPolicy(
	ctx context.Context, scope *retentionScope, connect connectFunc,
) (id string, stored retentionBody, err error) {
	if result := connect(ctx); result.Stops() {
		return "", retentionBody{}, outcomeError(result)
	}

	id, stored, err = readRecordedPolicy(ctx, scope.Harbor.Client, scope.Object)
	if harborclient.Is(err, harborclient.NotFound) {
		return "", retentionBody{}, errPolicyGone
	}
	return id, stored, err
}

// readRecordedPolicy reads the recorded policy, and returns NotFound if its id now belongs to another policy.
// That can happen because a restored Harbor reuses ids.
func readRecordedPolicy(
	ctx context.Context, harbor *harborclient.Client, policy *v1alpha1.RetentionPolicy,
) (id string, stored retentionBody, err error) {
	projectID, err := recordedProjectID(ctx, harbor, policy)
	if err != nil {
		return "", retentionBody{}, err
	}

	specRules, _ := retentionRules(policy.Spec.Rules) // The rules only help to recognize a policy without a marker.
	want := retentionBody{
		Rules:       specRules,
		Scope:       retentionScopeBody{Ref: number(projectID)},
		project:     projectID,
		projectName: policy.Status.Ownership.Project,
		owner:       string(policy.UID),
	}

	adapter := retentions{harbor: harbor}
	id, stored, err = adapter.Find(ctx, policy.GetRemoteID(), want)
	if err != nil {
		return "", retentionBody{}, err
	}
	if !adapter.isRecordedPolicy(policy, stored, want) {
		return "", retentionBody{}, harborclient.Missing("/retentions")
	}

	stored.project = want.project
	stored.projectName = want.projectName
	return id, stored, nil
}

// recordedProjectID returns the id of the project that contains the recorded policy.
//
// A policy that the operator wrote carries a marker, the UID of a resource, which identifies it on its own.
// For any other policy, the project must still have its recorded creation time, or else the result is NotFound.
func recordedProjectID(
	ctx context.Context, harbor *harborclient.Client, policy *v1alpha1.RetentionPolicy,
) (string, error) {
	record := policy.Status.Ownership
	recordedID, _, _ := strings.Cut(policy.GetRemoteID(), "/") // The remote id is "<project>/<policy>".
	if isMarker(record.Fingerprint) {
		return recordedID, nil
	}

	adapter := projects{harbor: harbor}
	projectID, live, err := adapter.Find(ctx, recordedID, projectBody{ProjectName: record.Project})
	if err != nil {
		return "", err
	}
	if record.ProjectFingerprint != "" && live.fingerprint() != record.ProjectFingerprint {
		return "", harborclient.Missing("/projects/" + projectID)
	}

	return projectID, nil
}

// isRecordedPolicy reports whether the stored policy has the resource's marker or the recorded fingerprint.
func (r retentions) isRecordedPolicy(policy *v1alpha1.RetentionPolicy, stored, want retentionBody) bool {
	// Without an id, the response to the create request was lost, and the marker is the only evidence.
	if policy.GetRemoteID() == "" {
		return r.Marked(stored, want)
	}

	fingerprint := cmp.Or(policy.Status.Ownership.Fingerprint, unmarked)
	return r.Recognizes(fingerprint, stored, want)
}
