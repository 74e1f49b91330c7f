package fakeharbor

import "net/http"

func (h *Harbor) members() {
	const at = "/projects/{project}/members"
	h.handle("GET "+at, h.partsOf("members"))
	h.handle("GET "+at+"/{id}", h.oneOf("members"))
	h.handle("POST "+at, h.addMember)
	// An unknown id is no error here, and a role that does not exist makes the member disappear.
	h.handle("PUT "+at+"/{id}", func(w http.ResponseWriter, r *http.Request) {
		_, project, ok := h.project(w, r)
		if !ok {
			return
		}
		change, ok := body(w, r)
		if !ok {
			return
		}
		for id, o := range h.objects["members"] {
			if r.PathValue("id") == decimal(id) && whole(o, "project") == project {
				if o["role_id"] = change["role_id"]; !isRole(change) {
					delete(h.objects["members"], id)
				}
			}
		}
	})
	h.handle("DELETE "+at+"/{id}", func(w http.ResponseWriter, r *http.Request) {
		if _, project, ok := h.project(w, r); ok {
			for id, o := range h.objects["members"] {
				if r.PathValue("id") == decimal(id) && whole(o, "project") == project {
					delete(h.objects["members"], id)
				}
			}
		}
	})
}

func isRole(o Object) bool { return whole(o, "role_id") >= 1 && whole(o, "role_id") <= 5 }

func (h *Harbor) addMember(w http.ResponseWriter, r *http.Request) {
	_, project, ok := h.project(w, r)
	if !ok {
		return
	}
	asked, ok := body(w, r)
	if !ok {
		return
	}
	user, _ := asked["member_user"].(Object)
	group, _ := asked["member_group"].(Object)
	member := Object{"project": float64(project), "role_id": asked["role_id"]}
	switch {
	case whole(user, "user_id") > 0: // Harbor does not look whether there is one.
		member["entity_type"], member["entity_id"] = "u", user["user_id"]
	case whole(group, "id") > 0:
		if _, known := h.objects["groups"][whole(group, "id")]; !known {
			refuse(w, http.StatusNotFound, "the user group is not found")
			return
		}
		member["entity_type"], member["entity_id"] = "g", group["id"]
	case text(user, "username") != "":
		for id, o := range h.objects["users"] {
			if o["username"] == user["username"] {
				member["entity_type"], member["entity_id"] = "u", float64(id)
			}
		}
		if member["entity_id"] == nil {
			refuse(w, http.StatusNotFound, "user "+text(user, "username")+" not found")
			return
		}
	default:
		refuse(w, http.StatusBadRequest, "can not get valid member entity")
		return
	}
	if member["entity_name"] = h.objects["users"][whole(member, "entity_id")]["username"]; member["entity_type"] == "g" {
		member["entity_name"] = h.objects["groups"][whole(member, "entity_id")]["group_name"]
	}
	switch {
	case h.taken("members", member, 0, "project", "entity_type", "entity_id"):
		refuse(w, http.StatusConflict, "The project member specified already exist")
	case !isRole(asked):
		refuse(w, http.StatusBadRequest, "Failed to update project member, role is not in 1,2,3")
	default:
		created(w, r, h.add("members", member))
	}
}
