package fakeharbor

import "net/http"

const (
	// retentionKey is the key of a project's metadata that names its retention policy.
	retentionKey = "retention_id"
	// unlinked marks a retention policy that still exists although its project no longer names it.
	unlinked = "unlinked"
)

// deleteMetadata removes one key of a project's metadata. An absent key is no error.
func (h *Harbor) deleteMetadata(w http.ResponseWriter, r *http.Request) {
	project, id, ok := h.project(w, r)
	if !ok {
		return
	}

	key := r.PathValue("key")
	delete(metadataOf(project), key)

	for _, policy := range h.objects["retentions"] {
		if key == retentionKey && whole(policy, "project") == id {
			policy[unlinked] = true
		}
	}
}

// deleteRetention deletes a policy. Before 2.14, its project goes on naming it.
func (h *Harbor) deleteRetention(policy Object) {
	id := whole(policy, "id")
	delete(h.objects["retentions"], id)

	project, exists := h.objects["projects"][whole(policy, "project")]
	if exists && policy[unlinked] != true && h.olderThan("2.14.0") {
		metadataOf(project)[retentionKey] = decimal(id)
	}
}

// retentionOf returns the id of the policy that a project names, empty for none.
func (h *Harbor) retentionOf(project Object) string {
	return text(metadataOf(h.shown(project)), retentionKey)
}

func metadataOf(project Object) Object {
	metadata, _ := project["metadata"].(Object)
	return metadata
}
