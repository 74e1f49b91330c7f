package fakeharbor

import (
	"net/http"
	"slices"
	"time"
)

// prefix is the current value of robot_name_prefix.
func (h *Harbor) prefix() string { return text(h.sorted("configurations")[0], "robot_name_prefix") }

// checkLogin also accepts the users and robots that were created here. They have no rights beyond that.
func (h *Harbor) checkLogin(w http.ResponseWriter, r *http.Request) {
	name, password, _ := r.BasicAuth()
	user := slices.ContainsFunc(h.sorted("users"), func(o Object) bool { return o["username"] == name && o["password"] == password })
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
