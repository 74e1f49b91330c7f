package fakeharbor

import (
	"net/http"
	"regexp"
	"strconv"
)

func (h *Harbor) projects() {
	h.artifacts()
	h.scanning()
	h.open("GET /projects", func(w http.ResponseWriter, r *http.Request) {
		shown := h.sorted("projects")
		for i, o := range shown {
			shown[i] = h.shown(o)
		}
		list(w, r, shown, func(o Object) bool { return h.loggedIn(r) || isPublic(o) })
	})
	h.handle("HEAD /projects", func(w http.ResponseWriter, r *http.Request) {
		if !h.taken("projects", Object{"name": r.URL.Query().Get("project_name")}, 0, "name") {
			w.WriteHeader(http.StatusNotFound)
		}
	})
	h.handle("POST /projects", h.createProject)
	h.handle("GET /users/current", func(w http.ResponseWriter, r *http.Request) {
		if name, _, _ := r.BasicAuth(); name == Robot {
			refuse(w, http.StatusPreconditionFailed, "get current user not available for security context: robot")
			return
		}
		send(w, Object{"user_id": 1.0, "username": Admin})
	})
	h.handle("GET /projects/{project}", func(w http.ResponseWriter, r *http.Request) {
		if o, _, ok := h.project(w, r); ok {
			shown := h.shown(o)
			shown["repo_count"] = h.repositories(o)
			send(w, shown)
		}
	})
	h.handle("PUT /projects/{project}", func(w http.ResponseWriter, r *http.Request) {
		o, _, ok := h.project(w, r)
		if !ok {
			return
		}
		change, ok := body(w, r)
		if !ok {
			return
		}
		metadata, _ := o["metadata"].(Object)
		written, _ := change["metadata"].(Object)
		for key, value := range written {
			if _, isText := value.(string); !isText {
				refuse(w, http.StatusUnprocessableEntity, "metadata must be text")
				return
			}
			metadata[key] = value
		}
		if list, ok := change["cve_allowlist"]; ok {
			o["cve_allowlist"] = list
		}
	})
	h.handle("DELETE /projects/{project}", func(w http.ResponseWriter, r *http.Request) {
		o, id, ok := h.project(w, r)
		if !ok {
			return
		}
		if h.repositories(o) > 0 {
			refuse(w, http.StatusPreconditionFailed, "the project "+text(o, "name")+" contains repositories, can not be deleted")
			return
		}
		delete(h.objects["projects"], id)
		h.projectDeleted(id)
	})
}

func isPublic(o Object) bool {
	metadata, _ := o["metadata"].(Object)
	return text(metadata, "public") == "true"
}

func (h *Harbor) createProject(w http.ResponseWriter, r *http.Request) {
	o, ok := body(w, r)
	if !ok {
		return
	}
	name := text(o, "project_name")
	switch {
	case !regexp.MustCompile(`^[a-z0-9]+(?:[._-][a-z0-9]+)*$`).MatchString(name) || len(name) > 255:
		refuse(w, http.StatusBadRequest, "project name is not in lower case or contains illegal characters")
		return
	case h.taken("projects", Object{"name": name}, 0, "name"):
		refuse(w, http.StatusConflict, "The project named "+name+" already exists")
		return
	}
	metadata, _ := o["metadata"].(Object)
	if metadata == nil {
		metadata = Object{}
	}
	if _, refused := metadata["retention_id"]; refused {
		refuse(w, http.StatusBadRequest, "retention_id is not allowed")
		return
	}
	if _, set := metadata["public"]; !set {
		metadata["public"] = strconv.FormatBool(o["public"] == true)
	}
	id := h.add("projects", Object{"name": name, "metadata": metadata, "repo_count": 0.0, "registry_id": o["registry_id"], "cve_allowlist": Object{"items": []any{}}})
	h.objects["projects"][id]["project_id"] = float64(id)
	h.objects["projects"][id]["owner_id"] = 1.0
	h.projectCreated(id, o)
	created(w, r, id)
}

// project returns the one that a path names: by its id, or by its name where that is no number or the header says so.
func (h *Harbor) project(w http.ResponseWriter, r *http.Request) (Object, int64, bool) {
	asked := r.PathValue("project")
	byID, err := strconv.ParseInt(asked, 10, 64)
	isName := err != nil || r.Header.Get("X-Is-Resource-Name") == "true"
	for id, o := range h.objects["projects"] {
		if isName && text(o, "name") == asked || !isName && id == byID {
			return o, id, true
		}
	}
	if name, _, _ := r.BasicAuth(); name == Robot {
		refuse(w, http.StatusForbidden, "forbidden")
		return nil, 0, false
	}
	refuse(w, http.StatusNotFound, "project "+asked+" not found")
	return nil, 0, false
}
