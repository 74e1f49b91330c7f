package fakeharbor

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// robotPrefix is the setting robot_name_prefix.
const robotPrefix = "robot$"

// projectRights are what a robot may be allowed in a project. A star is not among them.
const projectRights = `log:list project:read,delete,update metadata:create,read,update,delete,list label:create,read,update,delete,list
	member:create,read,update,delete,list repository:read,update,delete,list,pull,push artifact:read,create,list,delete scan:create,read,stop
	sbom:create,read,stop tag:create,list,delete accessory:list artifact-addition:read artifact-label:create,delete scanner:create,read
	immutable-tag:create,delete,list,update quota:read robot:create,read,list,delete export-cve:create,read
	notification-policy:create,read,update,delete,list tag-retention:create,read,update,delete,list preheat-policy:create,read,update,delete,list`

func (h *Harbor) robots() {
	h.handle("GET /robots", h.listRobots)
	h.handle("POST /robots", h.createRobot)
	h.handle("PUT /robots/{id}", h.updateRobot)
	h.handle("GET /robots/{id}", func(w http.ResponseWriter, r *http.Request) {
		if o, _, ok := h.find(w, r, "robots"); ok {
			send(w, without(o, "secret"))
		}
	})
	h.handle("PATCH /robots/{id}", func(w http.ResponseWriter, r *http.Request) {
		o, _, ok := h.find(w, r, "robots")
		if !ok {
			return
		}
		change, ok := body(w, r)
		if !ok {
			return
		}
		if chosen := text(change, "secret"); chosen != "" {
			if refusePassword(w, chosen) {
				return
			}
			o["secret"], o["update_time"] = chosen, h.uniqueTime()
			send(w, Object{})
			return
		}
		o["secret"], o["update_time"] = newToken(), h.uniqueTime()
		send(w, Object{"secret": o["secret"]})
	})
	h.handle("DELETE /robots/{id}", func(w http.ResponseWriter, r *http.Request) {
		if _, id, ok := h.find(w, r, "robots"); ok {
			delete(h.objects["robots"], id)
		}
	})
}

// newToken returns a token that meets the rules for a chosen one, as Harbor's own tokens do.
func newToken() string { return "Aa1" + rand.Text() }

// listRobots knows names without the prefix, and shows those of a project only where it is named.
func (h *Harbor) listRobots(w http.ResponseWriter, r *http.Request) {
	wanted := map[string]string{"ProjectID": "0"}
	for term := range strings.SplitSeq(r.URL.Query().Get("q"), ",") {
		field, value, _ := strings.Cut(term, "=")
		wanted[field] = strings.ReplaceAll(value, "%2B", "+")
	}
	if wanted["Level"] == "project" && wanted["ProjectID"] == "0" {
		refuse(w, http.StatusBadRequest, "must with project ID when to query project robots")
		return
	}
	var shown []Object
	for _, o := range h.sorted("robots") {
		name := strings.TrimPrefix(text(o, "name"), h.prefix())
		if strconv.FormatInt(whole(o, "project_id"), 10) == wanted["ProjectID"] && (wanted["name"] == "" || wanted["name"] == name) {
			shown = append(shown, without(o, "secret"))
		}
	}
	query := r.URL.Query()
	query.Del("q")
	r.URL.RawQuery = query.Encode()
	list(w, r, shown, func(Object) bool { return true })
}

func (h *Harbor) createRobot(w http.ResponseWriter, r *http.Request) {
	o, ok := body(w, r)
	if !ok {
		return
	}
	name, duration := text(o, "name"), whole(o, "duration")
	if !regexp.MustCompile(`^[a-z0-9]+(?:[._-][a-z0-9]+)*$`).MatchString(name) {
		refuse(w, http.StatusBadRequest, "robot name is not in lower case or contains illegal characters")
		return
	}
	project, ok := h.permitted(w, o)
	if !ok {
		return
	}
	creator, _, _ := r.BasicAuth()
	if creator == Robot && project != nil && h.olderThan("2.14.1") {
		refuse(w, http.StatusForbidden, "denied")
		return
	}
	if duration == 0 {
		refuse(w, http.StatusBadRequest, "bad request error duration input: 0")
		return
	}
	if project != nil {
		o["project_id"], name = project["id"], text(project, "name")+"+"+name
	}
	o["name"] = h.prefix() + name
	if h.taken("robots", o, 0, "name") {
		refuse(w, http.StatusConflict, "robot "+name+" already exists")
		return
	}
	now := h.now().UTC()
	o["secret"], o["disable"], o["editable"], o["creation_time"] = newToken(), false, true, now.Format(time.RFC3339Nano)
	o["update_time"] = h.uniqueTime()
	expire(o)
	id := h.add("robots", o)
	w.Header().Set("Location", r.URL.Path+"/"+strconv.FormatInt(id, 10))
	w.WriteHeader(http.StatusCreated)
	send(w, Object{"id": id, "name": o["name"], "secret": o["secret"], "creation_time": o["creation_time"], "expires_at": o["expires_at"]})
}

// expire sets when the account expires: its duration counts from its creation.
func expire(o Object) {
	made, _ := time.Parse(time.RFC3339Nano, text(o, "creation_time"))
	if o["expires_at"] = -1.0; whole(o, "duration") > 0 {
		o["expires_at"] = float64(made.AddDate(0, 0, int(whole(o, "duration"))).Unix())
	}
}

// permitted checks the level, the duration and the permissions, and returns the project of a robot that belongs to one.
func (h *Harbor) permitted(w http.ResponseWriter, o Object) (project Object, ok bool) {
	level, permissions := text(o, "level"), objectsIn(o, "permissions")
	if d := whole(o, "duration"); d < -1 || d > 2147483646 || level != "system" && level != "project" || len(permissions) == 0 || level == "project" && len(permissions) > 1 {
		refuse(w, http.StatusBadRequest, "bad request: duration, level or permissions")
		return nil, false
	}
	for _, p := range permissions {
		for _, a := range objectsIn(p, "access") {
			if text(p, "kind") == "project" && !allowed(text(a, "resource"), text(a, "action")) {
				refuse(w, http.StatusBadRequest, fmt.Sprintf("bad request permission: %v", a))
				return nil, false
			}
		}
		namespace := text(p, "namespace")
		if len(objectsIn(p, "access")) == 0 || (text(p, "kind") == "system") != (namespace == "/") {
			refuse(w, http.StatusBadRequest, "bad request empty access, or namespace")
			return nil, false
		}
		if namespace == "/" || namespace == "*" {
			continue
		}
		at := slices.IndexFunc(h.sorted("projects"), func(o Object) bool { return text(o, "name") == namespace })
		if at < 0 {
			refuse(w, http.StatusNotFound, "project "+namespace+" not found")
			return nil, false
		}
		if level == "project" {
			project = h.sorted("projects")[at]
		}
	}
	return project, true
}

// dropPermissionsOn takes the permissions on a deleted project from every robot, which may leave a robot without any.
func (h *Harbor) dropPermissionsOn(deleted int64) {
	remains := map[string]bool{"/": true, "*": true}
	for id, project := range h.objects["projects"] {
		remains[text(project, "name")] = id != deleted
	}

	for _, robot := range h.objects["robots"] {
		kept := []any{}
		for _, permission := range objectsIn(robot, "permissions") {
			if remains[text(permission, "namespace")] {
				kept = append(kept, permission)
			}
		}
		robot["permissions"] = kept
	}
}

func allowed(resource, action string) bool {
	for entry := range strings.FieldsSeq(projectRights) {
		name, actions, _ := strings.Cut(entry, ":")
		if name == resource && slices.Contains(strings.Split(actions, ","), action) {
			return true
		}
	}
	return false
}

func (h *Harbor) updateRobot(w http.ResponseWriter, r *http.Request) {
	o, _, ok := h.find(w, r, "robots")
	if !ok {
		return
	}
	change, ok := body(w, r)
	if !ok {
		return
	}
	project, ok := h.permitted(w, change)
	switch {
	case !ok:
		return
	case text(change, "name") != text(o, "name") || text(change, "level") != text(o, "level"):
		refuse(w, http.StatusBadRequest, "cannot update the level or name of robot")
		return
	case project != nil && project["id"] != o["project_id"]:
		refuse(w, http.StatusBadRequest, "cannot update the project id of robot")
		return
	}
	o["description"], o["disable"], o["permissions"] = text(change, "description"), change["disable"] == true, change["permissions"]
	o["update_time"] = h.uniqueTime()
	if d := whole(change, "duration"); d != 0 && d != whole(o, "duration") {
		o["duration"] = change["duration"]
		expire(o)
	}
}

// objectsIn reads a list of objects of a body.
func objectsIn(o Object, field string) []Object {
	values, _ := o[field].([]any)
	out := make([]Object, 0, len(values))
	for _, value := range values {
		entry, _ := value.(Object)
		out = append(out, entry)
	}
	return out
}
