package fakeharbor

import (
	"maps"
	"net/http"
	"regexp"
	"strings"
)

func (h *Harbor) people() {
	h.handle("GET /users", func(w http.ResponseWriter, r *http.Request) {
		all := []Object{}
		for _, o := range h.sorted("users") {
			all = append(all, person(o))
		}
		list(w, r, all, func(Object) bool { return true })
	})
	h.handle("GET /users/search", func(w http.ResponseWriter, r *http.Request) {
		found := []Object{}
		for _, o := range h.sorted("users") {
			found = append(found, Object{"user_id": o["user_id"], "username": o["username"]})
		}
		search(w, r, found, "username", r.URL.Query().Get("username"))
	})
	h.handle("POST /users", h.addPerson)
	h.handle("GET /users/{id}", func(w http.ResponseWriter, r *http.Request) {
		if o, _, ok := h.find(w, r, "users"); ok {
			send(w, person(o))
		}
	})
	h.handle("PUT /users/{id}", h.changePerson(func(w http.ResponseWriter, o, change Object) {
		if refuseProfile(w, change) {
			return
		}
		if h.taken("users", change, whole(o, "id"), "email") {
			refuse(w, http.StatusInternalServerError, "internal server error")
			return
		}
		for _, field := range []string{"email", "realname", "comment"} {
			o[field] = text(change, field)
		}
	}))
	h.handle("PUT /users/{id}/sysadmin", h.setSysAdmin)
	h.handle("PUT /users/{id}/password", h.changePerson(func(w http.ResponseWriter, o, change Object) {
		switch {
		case refusePassword(w, text(change, "new_password")):
		case o["password"] == change["new_password"]:
			refuse(w, http.StatusBadRequest, "New password is identical to old password")
		default:
			o["password"] = change["new_password"]
		}
	}))
	h.handle("DELETE /users/{id}", func(w http.ResponseWriter, r *http.Request) {
		if r.PathValue("id") == "1" {
			refuse(w, http.StatusForbidden, "User with ID 1 cannot be deleted")
			return
		}
		if _, id, ok := h.find(w, r, "users"); ok {
			delete(h.objects["users"], id)
			maps.DeleteFunc(h.objects["members"], func(_ int64, o Object) bool {
				return o["entity_type"] == "u" && whole(o, "entity_id") == id
			})
		}
	})
}

// setSysAdmin grants or revokes the administrator role. No permission lets a robot do that on a patched Harbor.
func (h *Harbor) setSysAdmin(w http.ResponseWriter, r *http.Request) {
	if name, _, _ := r.BasicAuth(); name == Robot && !h.olderThan(securityPatch) {
		refuse(w, http.StatusForbidden, "forbidden")
		return
	}

	h.changePerson(func(_ http.ResponseWriter, o, change Object) {
		o["sysadmin_flag"] = change["sysadmin_flag"] == true
	})(w, r)
}

// person is an account as Harbor shows it: without its password.
func person(o Object) Object {
	out := maps.Clone(o)
	delete(out, "password")
	delete(out, "id")
	return out
}

func (h *Harbor) changePerson(change func(http.ResponseWriter, Object, Object)) func(http.ResponseWriter, *http.Request) {
	return func(w http.ResponseWriter, r *http.Request) {
		o, _, ok := h.find(w, r, "users")
		if !ok {
			return
		}
		if asked, ok := body(w, r); ok {
			change(w, o, asked)
		}
	}
}

func (h *Harbor) addPerson(w http.ResponseWriter, r *http.Request) {
	o, ok := body(w, r)
	switch {
	case !ok, refusePassword(w, text(o, "password")), refuseProfile(w, o):
	case text(o, "username") == "" || strings.ContainsAny(text(o, "username"), `,"~#%$`):
		refuse(w, http.StatusBadRequest, "username contains illegal characters")
	case text(o, "username") == Admin, h.taken("users", o, 0, "username"), h.taken("users", o, 0, "email"):
		refuse(w, http.StatusConflict, "user "+text(o, "username")+" or its e-mail address already exists")
	default:
		o["sysadmin_flag"] = false
		id := h.add("users", o)
		o["user_id"] = float64(id)
		created(w, r, id)
	}
}

func refusePassword(w http.ResponseWriter, password string) bool {
	for _, needed := range []string{"[a-z]", "[A-Z]", "[0-9]", "^.{8,128}$"} {
		if !regexp.MustCompile(needed).MatchString(password) {
			refuse(w, http.StatusBadRequest, "the password or secret must be longer than 8 chars with at least 1 uppercase letter, 1 lowercase letter and 1 number")
			return true
		}
	}
	return false
}

func refuseProfile(w http.ResponseWriter, o Object) bool {
	var message string
	switch {
	case !regexp.MustCompile(`^[^@\s]+@([a-zA-Z0-9-]+\.)+[a-zA-Z]{2,}$`).MatchString(text(o, "email")):
		message = "email with illegal format"
	case text(o, "realname") == "" || strings.ContainsAny(text(o, "realname"), ",~#$%"):
		message = "realname with illegal length or characters"
	case len(text(o, "comment")) > 30:
		message = "comment with illegal length"
	default:
		return false
	}
	refuse(w, http.StatusBadRequest, message)
	return true
}
