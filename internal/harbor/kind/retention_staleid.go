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

// Before 2.14, Harbor deletes a retention policy but leaves its id in the project's metadata.
// It refuses a new policy for that project until the stale id is removed.

func retentionIDPath(project string) string {
	return "/projects/" + project + "/metadatas/retention_id"
}

// recordedPolicies returns Harbor's ids of the policies that a resource manages or has managed.
func recordedPolicies(o *v1alpha1.RetentionPolicy) []string {
	records := []v1alpha1.PreviousObject{{ID: o.GetRemoteID()}}
	if o.Status.Ownership != nil {
		records = append(records, o.Status.Ownership.Previous...)
	}

	var policies []string
	for _, record := range records {
		if _, policy, _ := strings.Cut(record.ID, "/"); policy != "" {
			policies = append(policies, policy)
		}
	}

	return policies
}

// CleanUp removes the id of the resource's deleted policy from its project.
func (r retentions) CleanUp(ctx context.Context, want retentionBody) error {
	return r.removeStaleID(ctx, want.project, want.recorded)
}

// removeStaleID removes a project's retention_id if it names one of the policies, and that policy is deleted.
// A policy that still exists keeps its id: without it, the policy would go on deleting images unseen.
func (r retentions) removeStaleID(ctx context.Context, project string, policies []string) error {
	if project == "" || len(policies) == 0 {
		return nil
	}

	current, err := r.current(ctx, project)
	if harborclient.Is(err, harborclient.NotFound) {
		return nil
	}
	if err != nil || !slices.Contains(policies, current) {
		return err
	}

	deleted, err := r.harbor.RetentionPolicyDeleted(ctx, current)
	if err != nil || !deleted {
		return err
	}

	err = r.harbor.Delete(ctx, retentionIDPath(project))
	if harborclient.Is(err, harborclient.Forbidden) {
		err = fmt.Errorf("%w; the Harbor account needs the permission to delete project metadata", err)
	}
	if err != nil {
		return fmt.Errorf("remove the id of the deleted policy %s from its project: %w", current, err)
	}

	return nil
}

// isStale reports whether a policy could not be read because it is deleted.
func (r retentions) isStale(ctx context.Context, policy string, readErr error) bool {
	if !harborclient.Is(readErr, harborclient.Unavailable) {
		return false
	}

	deleted, _ := r.harbor.RetentionPolicyDeleted(ctx, policy) // The caller reports readErr.
	return deleted
}

// staleIDError is NotFound for a policy of the resource, whose id Create removes.
// For the policy of another client, it says how to remove the id.
func staleIDError(policy string, want retentionBody) error {
	path := "/retentions/" + policy
	if slices.Contains(want.recorded, policy) {
		return harborclient.Missing(path)
	}

	message := fmt.Sprintf(
		"the policy is deleted, but project %q still has retention_id %s and can get no new policy; "+
			"remove the id with DELETE /api/v2.0%s",
		want.projectName,
		policy,
		retentionIDPath(want.project),
	)

	return &harborclient.Error{Method: http.MethodGet, Path: path, Class: harborclient.Blocked, Message: message}
}
