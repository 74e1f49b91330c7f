package kind

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// Before 2.14, Harbor deletes a retention policy but leaves its id in the project's metadata, as retention_id.
// Harbor refuses a new policy for that project until this stale id is removed.

// CleanUp implements lifecycle.Cleaner. It removes the id of the resource's deleted policy from the project.
func (r retentions) CleanUp(ctx context.Context, want retentionBody) error {
	return r.removeStaleID(ctx, want.project, want.recorded)
}

// removeStaleID removes a project's retention_id if it is one of ownPolicyIDs and that policy is deleted.
// A policy that still exists keeps its id: without it, the policy would go on deleting images unseen.
func (r retentions) removeStaleID(ctx context.Context, projectID string, ownPolicyIDs []string) error {
	if projectID == "" || len(ownPolicyIDs) == 0 {
		return nil
	}

	policyID, err := r.current(ctx, projectID)
	if harborclient.Is(err, harborclient.NotFound) {
		return nil // The project was deleted, together with its metadata.
	}
	if err != nil {
		return err
	}
	if !slices.Contains(ownPolicyIDs, policyID) {
		return nil
	}

	deleted, err := r.harbor.RetentionPolicyDeleted(ctx, policyID)
	if err != nil || !deleted {
		return err
	}

	err = r.harbor.Delete(ctx, retentionIDPath(projectID))
	if harborclient.Is(err, harborclient.Forbidden) {
		err = fmt.Errorf("%w; the Harbor account needs the permission to delete project metadata", err)
	}
	if err != nil {
		return fmt.Errorf("remove the id of the deleted policy %s from its project: %w", policyID, err)
	}

	return nil
}

// isStale reports whether a policy could not be read because it is deleted.
// Harbor answers with status 500 both for a deleted policy and in an outage, so this takes a second request.
func (r retentions) isStale(ctx context.Context, policyID string, readErr error) bool {
	if !harborclient.Is(readErr, harborclient.Unavailable) {
		return false
	}

	deleted, _ := r.harbor.RetentionPolicyDeleted(ctx, policyID) // If this fails too, the caller reports readErr.
	return deleted
}

// staleIDError returns the error for a project with a stale id. For a policy of this resource, the error is NotFound,
// and Create then removes the id. For another client's policy, the error tells the user how to remove the id.
func staleIDError(policyID string, want retentionBody) error {
	path := "/retentions/" + policyID
	if slices.Contains(want.recorded, policyID) {
		return harborclient.Missing(path)
	}

	message := fmt.Sprintf(
		"the policy is deleted, but project %q still has retention_id %s and can get no new policy; "+
			"remove the id with DELETE /api/v2.0%s",
		want.projectName, policyID, retentionIDPath(want.project))

	return &harborclient.Error{Method: http.MethodGet, Path: path, Class: harborclient.Blocked, Message: message}
}

// recordedPolicies returns Harbor's ids of the policies that a resource manages or has managed.
func recordedPolicies(policy *v1alpha1.RetentionPolicy) []string {
	records := []v1alpha1.PreviousObject{{ID: policy.GetRemoteID()}}
	if policy.Status.Ownership != nil {
		records = append(records, policy.Status.Ownership.Previous...)
	}

	var policyIDs []string
	for _, record := range records {
		// A recorded id has the form "<project>/<policy>".
		if _, policyID, _ := strings.Cut(record.ID, "/"); policyID != "" {
			policyIDs = append(policyIDs, policyID)
		}
	}

	return policyIDs
}

func retentionIDPath(projectID string) string {
	return "/projects/" + projectID + "/metadatas/retention_id"
}
