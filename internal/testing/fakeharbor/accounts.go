package fakeharbor

import (
	"net/http"
	"slices"
	"time"
)

// prefix is the current value of robot_name_prefix.
func (h *Harbor) prefix() string { return text(h.sorted("configurations")[0], "robot_name_prefix") }

// checkLogin also accepts the users and robots that were created here.
func (h *Harbor) checkLogin(w http.ResponseWriter, r *http.Request) {
	name, password, _ := r.BasicAuth()
	user := h.requestingUser(r) != nil
	robot := slices.ContainsFunc(h.sorted("robots"), func(o Object) bool {
		expiry := whole(o, "expires_at")
		return o["name"] == name && o["secret"] == password && o["disable"] != true && (expiry <= 0 || expiry > time.Now().Unix())
	})
	if !h.loggedIn(r) && !user && !robot {
		refuse(w, http.StatusUnauthorized, "unauthorized")
		return
	}
	send(w, []Object{})
}

// requestingUser returns the created user whose login a request has, or nil.
func (h *Harbor) requestingUser(r *http.Request) Object {
	name, password, _ := r.BasicAuth()
	for _, user := range h.objects["users"] {
		if user["username"] == name && user["password"] == password {
			return user
		}
	}
	return nil
}
