package fakeharbor

import (
	"maps"
	"net/http"
	"regexp"
	"strings"
)

// fuzzy matches as Harbor's search does: in any case, and never for a term with a percent sign.
func fuzzy(name, term string) bool {
	return !strings.Contains(term, "%") && strings.Contains(strings.ToLower(name), strings.ToLower(term))
}

func (h *Harbor) groups() {
	h.handle("GET /usergroups/search", func(w http.ResponseWriter, r *http.Request) {
		search(w, r, h.sorted("groups"), "group_name", r.URL.Query().Get("groupname"))
	})
	h.handle("GET /usergroups", func(w http.ResponseWriter, r *http.Request) {
		name, dn := r.URL.Query().Get("group_name"), r.URL.Query().Get("ldap_group_dn")
		list(w, r, h.sorted("groups"), func(o Object) bool {
			return fuzzy(text(o, "group_name"), name) && (dn == "" || dn == o["ldap_group_dn"])
		})
	})
	h.handle("POST /usergroups", h.addGroup)
	// A single group is shown without its id.
	h.handle("GET /usergroups/{id}", func(w http.ResponseWriter, r *http.Request) {
		if o, _, ok := h.find(w, r, "groups"); ok {
			shown := maps.Clone(o)
			delete(shown, "id")
			send(w, shown)
		}
	})
	// The simulated directory has every group. As OpenLDAP does, it spells a DN without spaces around the separators.
	h.handle("GET /ldap/groups/search", func(w http.ResponseWriter, r *http.Request) {
		send(w, []Object{{"ldap_group_dn": regexp.MustCompile(` *([,=]) *`).ReplaceAllString(r.URL.Query().Get("groupdn"), "$1")}})
	})
}

func (h *Harbor) addGroup(w http.ResponseWriter, r *http.Request) {
	o, ok := body(w, r)
	switch {
	case !ok:
	case text(o, "group_name") == "" || whole(o, "group_type") == 1 && text(o, "ldap_group_dn") == "":
		refuse(w, http.StatusBadRequest, "LDAP Group DN is not found, or no name")
	case h.taken("groups", o, 0, "group_name"):
		refuse(w, http.StatusConflict, "duplicate user group, group name:"+text(o, "group_name"))
	default:
		if dn := text(o, "ldap_group_dn"); dn != "" {
			o["ldap_group_dn"] = strings.TrimSpace(strings.ToLower(dn))
		}
		created(w, r, h.add("groups", o))
	}
}
