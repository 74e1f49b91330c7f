package fakeharbor

import (
	"maps"
	"net/http"
)

// ofAllHarbor answers what concerns all of Harbor, and robots.
func (h *Harbor) ofAllHarbor() {
	h.robots()
	h.registries()
	h.replications()
	h.scanners()
	h.schedules()
	h.configurations()
	h.open("GET /systeminfo", func(w http.ResponseWriter, r *http.Request) {
		info := Object{"auth_mode": "db_auth"}
		if h.loggedIn(r) {
			info["registry_url"] = RegistryURL
			info["harbor_version"] = "v" + string(h.version) + "-0a1b2c3d"
		}
		send(w, info)
	})
}

// RegistryURL is the address that images have.
const RegistryURL = "registry.example.com"

// without is an object as it is shown: without some of its fields.
func without(o Object, fields ...string) Object {
	out := Object{}
	maps.Copy(out, o)
	for _, field := range fields {
		delete(out, field)
	}
	return out
}
